package live

import (
	"strings"

	"parley/web/player"
)

// The storage keys for tokens. A token lets a tab return to its place in a room. The two lists outlive the tab, and
// have the form "ID TOKEN ID TOKEN", with the latest room first.
const (
	keptRoom   = "run.room." // followed by the ID of a room: the token of this tab
	keptPlaces = "places"    // the list of this browser's tokens
	keptKeys   = "keys"      // the list of the keys of rooms that the visitor owns
)

// roomsMax is the number of rooms in each list.
const roomsMax = 20

// KeepToken keeps the token of this tab's place in a room, "" for none.
func KeepToken(keep player.Keeper, id, token string) {
	keep.Keep(keptRoom+id, token)
	if token != "" && listedToken(keep, keptPlaces, id) == "" { // of several tabs in a room, the first one counts
		addToken(keep, keptPlaces, id, token)
	}
}

// KeepKey keeps the key of a room that the visitor owns. If the key is new, the visitor's earlier place in that room is
// forgotten.
func KeepKey(keep player.Keeper, id, key string) {
	if listedToken(keep, keptKeys, id) != key {
		keep.Keep(keptRoom+id, "")
		removeToken(keep, keptPlaces, id, listedToken(keep, keptPlaces, id))
	}
	addToken(keep, keptKeys, id, key)
}

// addToken puts a token at the beginning of a list, in the place of an older one for that room.
func addToken(keep player.Keeper, key, id, token string) {
	removeToken(keep, key, id, listedToken(keep, key, id))
	all := append([]string{id, token}, strings.Fields(keep.Kept(key))...)
	keep.Keep(key, strings.Join(all[:min(len(all), 2*roomsMax)], " "))
}

// listedToken returns the token that a list has for a room, "" if it has none.
func listedToken(keep player.Keeper, key, id string) string {
	all := strings.Fields(keep.Kept(key))
	for i := 0; i+1 < len(all); i += 2 {
		if all[i] == id {
			return all[i+1]
		}
	}
	return ""
}

// removeToken removes a token from a list.
func removeToken(keep player.Keeper, key, id, token string) {
	if token != "" && listedToken(keep, key, id) == token {
		keep.Keep(key, strings.Replace(keep.Kept(key), id+" "+token, "", 1))
	}
}
