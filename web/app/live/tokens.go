package live

import (
	"strings"

	"parley/web/app/player"
	"parley/web/texts"
)

// The storage keys for tokens. A token lets a tab rejoin a room as the same member. The two lists outlive the tab,
// and have the form "ID TOKEN ID TOKEN", with the latest room first.
const (
	tabTokenPrefix   = "run.room." // followed by the ID of a room: the token of this tab
	offeredKeyPrefix = "run.key."  // followed by the ID of a room: see OfferOwnerKey
	memberTokenList  = "places"    // the tokens of all tabs of this browser
	ownerKeyList     = "keys"      // the keys of the rooms that the visitor owns
)

// roomsMax is the largest number of rooms in each list.
const roomsMax = 20

// StoreToken stores this tab's token for a room, "" for none.
func StoreToken(storage player.Storage, roomID, token string) {
	storage.Store(tabTokenPrefix+roomID, token)
	if token != "" && findToken(storage, memberTokenList, roomID) == "" { // only a room's first tab is listed
		addToken(storage, memberTokenList, roomID, token)
	}
}

// StoreOwnerKey stores the key of a room that the visitor owns. If the key is new, the visitor's earlier token for that
// room is forgotten. It reports whether the key was stored.
func StoreOwnerKey(storage player.Storage, roomID, ownerKey string) bool {
	if findToken(storage, ownerKeyList, roomID) != ownerKey {
		storage.Store(tabTokenPrefix+roomID, "")
		removeToken(storage, memberTokenList, roomID, findToken(storage, memberTokenList, roomID))
	}
	return addToken(storage, ownerKeyList, roomID, ownerKey)
}

// OfferOwnerKey remembers a key from an owner link until the relay has checked it. The link may be outdated or forged, so
// it must not replace a token or key that still works. If it reports false, the caller has to use [Room.OfferKey].
func OfferOwnerKey(storage player.Storage, roomID, ownerKey string) bool {
	return findToken(storage, ownerKeyList, roomID) == ownerKey || storage.Store(offeredKeyPrefix+roomID, ownerKey)
}

// OfferKey makes the tab join with a key from an owner link, which the relay has not checked yet.
func (r *Room) OfferKey(ownerKey string) {
	r.Token, r.OwnerKey, r.credential = "", ownerKey, offeredKey
}

// AdoptToken gives the tab its own token, unless the storage had one or an owner link takes precedence.
func (r *Room) AdoptToken(token string) {
	if r.Token == "" && r.credential != offeredKey {
		r.Token = token
	}
}

// AdoptUnsavedKey gives the tab a valid key that the browser could not store.
func (r *Room) AdoptUnsavedKey(ownerKey string) {
	if r.credential != offeredKey {
		r.OwnerKey, r.IsKeyUnsaved = ownerKey, true
	}
}

// noteKeyStored records whether a new key was stored, and warns the owner if not.
func (r *Room) noteKeyStored(ok bool) {
	r.IsKeyUnsaved = !ok
	if !ok {
		r.player.Unsaved.Report(texts.Get("unsaved.owner-key"))
	}
}

// addToken puts a token at the beginning of a list, and removes an older one for that room. It reports whether the list
// was stored.
func addToken(storage player.Storage, list, roomID, token string) bool {
	removeToken(storage, list, roomID, findToken(storage, list, roomID))
	fields := append([]string{roomID, token}, strings.Fields(storage.Load(list))...)
	return storage.Store(list, strings.Join(fields[:min(len(fields), 2*roomsMax)], " "))
}

// findToken returns the token that a list has for a room, "" if it has none.
func findToken(storage player.Storage, list, roomID string) string {
	fields := strings.Fields(storage.Load(list))
	for i := 0; i+1 < len(fields); i += 2 {
		if fields[i] == roomID {
			return fields[i+1]
		}
	}
	return ""
}

func removeToken(storage player.Storage, list, roomID, token string) {
	if token != "" && findToken(storage, list, roomID) == token {
		storage.Store(list, strings.Replace(storage.Load(list), roomID+" "+token, "", 1))
	}
}
