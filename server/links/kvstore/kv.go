// Package kvstore keeps links in a key-value store like Cloudflare's Workers KV. Such a store answers reads from a
// replica near the client, and a write reaches all replicas within a minute. That suits links, since the content
// of an ID never changes.
package kvstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"parley/server/links"
)

// Namespace is a key-value store. Get returns links.ErrNotFound if the key has no value.
// Put returns links.ErrFull if the quota of writes is used up. A value that Put wrote never expires.
type Namespace interface {
	Get(key string) (value string, err error)
	Put(key, value string) error
}

// The prefixes of keys. The number is the version of the format.
const (
	linkPrefix = "link:1:"
	// Links under this prefix were stored with an expiry date. Get and Put copy such a link to linkPrefix.
	expiringPrefix = "link:1:new:"
	// The operator removes a link by writing this key, with any value. It is a key of its own, because a replica that has
	// not seen the removal yet may still write the link.
	removedPrefix = "link:1:removed:"
)

// Store is a links.Store in a Namespace.
type Store struct {
	Namespace Namespace
	// OnError gets the failed writes that a links.Handler does not report: those over the quota, and those of Get.
	// It may be nil.
	OnError func(error)
}

// Put keeps content under an ID. If two contents get the same ID at the same moment at different
// replicas, one of them is lost, though both calls return nil. IDs are parts of hashes, so this
// almost never happens, and the handler notices it (links.MatchesID).
func (s Store) Put(_ context.Context, id string, content []byte, _ string) error {
	// Read first: most links are submitted more than once, reads are cheap, and writes have a quota.
	stored, isExpiring, err := s.lookUp(id)
	switch {
	case errors.Is(err, links.ErrNotFound), isExpiring && stored == string(content):
		if err = s.write(id, string(content)); errors.Is(err, links.ErrFull) {
			s.reportFailure("store a short link", err)
		}
		return err
	case err != nil:
		return err
	}
	return links.CheckSame([]byte(stored), content)
}

// Get returns what is kept under an ID.
func (s Store) Get(_ context.Context, id string) ([]byte, error) {
	value, isExpiring, err := s.lookUp(id)
	if isExpiring {
		// If today's quota of writes is used up, the next Get tries again.
		if err := s.write(id, value); err != nil {
			s.reportFailure("make a short link permanent", err)
		}
	}
	return []byte(value), err
}

// write stores a link. KV refuses a write to a key that was written within the last second, with status 429. An ID is a hash of
// its content, so somebody has then just stored the same link. Reading cannot confirm that, because KV caches a key's absence.
func (s Store) write(id, content string) error {
	err := s.Namespace.Put(linkPrefix+id, content)
	if err != nil && !errors.Is(err, links.ErrFull) && strings.Contains(err.Error(), "429 Too Many Requests") {
		return nil
	}
	return err
}

func (s Store) reportFailure(action string, err error) {
	if s.OnError != nil {
		s.OnError(fmt.Errorf("%s: %w", action, err))
	}
}

// lookUp looks for an ID among the removed links, the permanent ones, and then the expiring ones.
func (s Store) lookUp(id string) (value string, isExpiring bool, err error) {
	if _, err = s.Namespace.Get(removedPrefix + id); !errors.Is(err, links.ErrNotFound) {
		return "", false, cmp.Or(err, links.ErrRemoved)
	}
	if value, err = s.Namespace.Get(linkPrefix + id); !errors.Is(err, links.ErrNotFound) {
		return value, false, err
	}
	value, err = s.Namespace.Get(expiringPrefix + id)
	return value, err == nil, err
}
