package live

import (
	"strconv"
	"testing"
)

type storage map[string]string

func (s storage) Store(key, value string) bool {
	s[key] = value
	return true
}

func (s storage) Load(key string) string { return s[key] }

func TestTheKeysOfTwentyRoomsAreKept(t *testing.T) {
	kept := storage{}
	for n := range 21 {
		StoreOwnerKey(kept, "room"+strconv.Itoa(n), "key"+strconv.Itoa(n))
	}
	for id, want := range map[string]string{"room0": "", "room1": "key1", "room20": "key20"} {
		if got := findToken(kept, ownerKeyList, id); got != want {
			t.Errorf("the key of %s is %q, want %q", id, got, want)
		}
	}
}
