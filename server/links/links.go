// Package links gives recordings short addresses. /s/ID shows the run in the playground, /s/ID.svg
// is a picture of one moment, and /s/ID.json is the recording. /oembed and /embed let other sites
// show the run.
//
// An ID is a part of the SHA-256 of the link. So an address never changes its meaning, and the
// same link has the same address on every server.
//
// A [Handler] needs a [Store] and no files or sockets, so that it also runs on Cloudflare Workers.
//
//	handler.go  the routes, and how links are made and looked up
//	page.go     the playground and the page for iframes, with a run in them
//	preview.go  the animations that those pages play while the program loads
//	oembed.go   oEmbed, by which other sites ask how to show a run
//	picture.go  pictures of runs
//	run.go      the title, the description and the pictures of a recording or a scenario
//	download.go a run or a lesson as a page that needs no server
//	static.go   the pages and pictures of scenarios, for a static copy of the site
//	look.go     the parameters of an address: the moment, the view, the theme
//	send.go     compression, and the memory limit for responses to slow readers
//	cache.go    the most recently drawn pictures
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
	// RecordingBytesMax is the largest size of a recording that is kept. It bounds both the body
	// of the request and the link that is made from it.
	RecordingBytesMax = 64 << 10
	// idLengthMin is the length of 31 in 32 IDs. It holds 66 bits: among a million links, the chance that two share an ID is
	// 1 in 100 million.
	idLengthMin = 11
	// idLengthMax is the length of an ID that holds the whole hash.
	idLengthMax = 43
)

// punctuation has the characters in which no new ID ends. GitHub, for one, leaves a final "_" out of a pasted link.
const punctuation = "-_"

// Store keeps bytes under IDs. It is safe for concurrent use.
type Store interface {
	// Put keeps content under an ID. When it returns nil, the content survives a crash as far as the store can do that.
	// If the ID has other content, Put returns ErrIDTaken. A store never deletes a link to make space: it returns ErrFull.
	// creator identifies the client, so that one client cannot take all the space.
	// Put and Get return ErrRemoved for an ID that the operator has removed, which may happen at any time.
	Put(ctx context.Context, id string, content []byte, creator string) error
	// Get returns the content of an ID, or ErrNotFound. The caller may change the bytes.
	Get(ctx context.Context, id string) ([]byte, error)
}

// Errors of a Store.
var (
	ErrNotFound = errors.New("nothing is stored under this ID")
	ErrIDTaken  = errors.New("a different recording is stored under this ID")
	ErrFull     = errors.New("the store is full")
	ErrRemoved  = errors.New("the link was removed")
)

// Save puts content into a store and returns its ID: the beginning of its hash, long enough to differ from all other
// IDs, and to end in a letter or digit. The error is that of the store.
func Save(ctx context.Context, s Store, content []byte, creator string) (id string, err error) {
	hash := longestID(content)
	for n := idLengthMin; n <= idLengthMax; n++ {
		if strings.Contains(punctuation, hash[n-1:n]) {
			// Earlier versions gave out this ID. If the operator has removed it, the run must not return under a longer one.
			if _, err := s.Get(ctx, hash[:n]); err != nil && !errors.Is(err, ErrNotFound) {
				return "", err
			}
			continue
		}

		if err = s.Put(ctx, hash[:n], content, creator); !errors.Is(err, ErrIDTaken) {
			return hash[:n], err
		}
	}
	return "", err
}

// isID reports whether a string has the form of an ID.
func isID(s string) bool {
	const base64URL = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz-_"
	return len(s) >= idLengthMin && len(s) <= idLengthMax && strings.Trim(s, base64URL) == ""
}

// IsUsualID reports whether a string has the form and the length of an ID that has met no collision.
func IsUsualID(s string) bool {
	if !isID(s) {
		return false
	}
	skippedEndings := s[idLengthMin-1 : len(s)-1]
	return strings.Trim(skippedEndings, punctuation) == ""
}

// MatchesID reports whether an ID belongs to this content. The handler checks everything that a store
// returns, so that a damaged store never shows another run.
func MatchesID(id string, content []byte) bool {
	return isID(id) && strings.HasPrefix(longestID(content), id)
}

// longestID returns the whole hash of a content, as an ID.
func longestID(content []byte) string {
	sum := sha256.Sum256(content)
	return base64.RawURLEncoding.EncodeToString(sum[:])
}

// CheckSame returns nil if two contents are equal, and otherwise ErrIDTaken. Implementations of Put use
// it.
func CheckSame(stored, content []byte) error {
	if bytes.Equal(stored, content) {
		return nil
	}
	return ErrIDTaken
}
