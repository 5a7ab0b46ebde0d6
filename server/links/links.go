// Package links gives recordings short addresses. /s/ID shows the run in the playground, /s/ID.svg
// is a picture of one moment, and /s/ID.json is the recording. /oembed and /embed let other sites
// show the run.
//
// An ID is a part of the SHA-256 of the link. So an address never changes its meaning, and the
// same link has the same address on every server.
//
// A [Handler] needs a [Store] and no files or sockets, so that it also runs on Cloudflare Workers.
//
//	handler.go  the addresses, and what is refused
//	page.go     the playground and the page for iframes, with a run in them
//	oembed.go   oEmbed, by which other sites ask how to show a run
//	picture.go  pictures of runs
//	run.go      the title, the description and the pictures of a recording or a scenario
//	download.go a run as a page that needs no server
//	look.go     the parameters of an address: the moment, the view, the theme
//	send.go     compression, and the limit for answers that are not read
//	cache.go    the pictures that were drawn last
package links

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"strings"
)

// Bounds of what is kept.
const (
	// SizeMax is the largest size of a recording that is kept, in bytes. It bounds what is
	// sent here, and the link that is made of it.
	SizeMax = 64 << 10
	// idMin is the length of nearly all IDs. It holds 66 bits: among a million links, the chance that two share an ID is
	// 1 in 100 million.
	idMin = 11
	// idMax is the length of an ID that holds the whole hash.
	idMax = 43
)

// Store keeps bytes under IDs. It is safe for concurrent use.
type Store interface {
	// Put keeps content under an ID. When it returns nil, the content survives a crash as far as the store can do that.
	// If the ID has other content, Put returns ErrTaken. A full store removes links that nobody has opened before it
	// returns ErrFull. The argument maker names the visitor, so that a store can protect the links of one visitor from
	// all others.
	Put(ctx context.Context, id string, content []byte, maker string) error
	// Get returns the content of an ID, or ErrNone. The link then counts as opened. The caller
	// may change the bytes.
	Get(ctx context.Context, id string) ([]byte, error)
}

// Errors of a Store.
var (
	ErrNone  = errors.New("nothing is kept under this ID")
	ErrTaken = errors.New("another recording is kept under this ID")
	ErrFull  = errors.New("the store is full")
)

// Keep keeps content in a store and returns its ID: the beginning of its hash, long enough to differ from all other
// IDs. The error is that of Store.Put.
func Keep(ctx context.Context, s Store, content []byte, maker string) (id string, err error) {
	hash := longestID(content)
	for n := idMin; n <= idMax; n++ {
		if err = s.Put(ctx, hash[:n], content, maker); !errors.Is(err, ErrTaken) {
			return hash[:n], err
		}
	}
	return "", err
}

// isID reports whether a string has the form of an ID.
func isID(s string) bool {
	const base64URL = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_"
	return len(s) >= idMin && len(s) <= idMax && strings.Trim(s, base64URL) == ""
}

// MatchesID reports whether an ID belongs to this content. It is used for everything that a store
// returns, so that a damaged store never shows another run.
func MatchesID(id string, content []byte) bool {
	return isID(id) && strings.HasPrefix(longestID(content), id)
}

// longestID returns the whole hash of a content, as an ID.
func longestID(content []byte) string {
	sum := sha256.Sum256(content)
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// CheckSame returns nil if two contents are equal, and otherwise ErrTaken. Implementations of Put use
// it.
func CheckSame(kept, content []byte) error {
	if bytes.Equal(kept, content) {
		return nil
	}
	return ErrTaken
}
