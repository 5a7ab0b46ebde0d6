// Package kvstore keeps links in a key-value store like Cloudflare's Workers KV. Such a store answers reads from a
// replica near the client, and a write reaches all replicas within a minute. That suits links, since the content
// of an ID never changes.
package kvstore

import (
	"cmp"
	"context"
	"errors"
	"time"

	"parley/server/links"
)

// Namespace is a key-value store. Get returns links.ErrNotFound if the key has no value.
// Put returns links.ErrFull if the quota of writes is used up. A value expires after its lifetime, unless that is 0.
type Namespace interface {
	Get(key string) (value string, err error)
	Put(key, value string, lifetime time.Duration) error
}

// The prefixes of keys. The number is the version of the format.
const (
	openedPrefix   = "link:1:"     // for links that were opened
	unopenedPrefix = "link:1:new:" // for links that nobody has opened
	// The operator removes a link by writing this key, with any value. It is a key of its own, because a replica that has
	// not seen the removal yet may still write the other two.
	removedPrefix = "link:1:removed:"
)

// UnopenedLifetime is how long a link is kept if nobody opens it. A Namespace reports neither how full it is
// nor what is oldest, so links expire instead of being replaced.
const UnopenedLifetime = 90 * 24 * time.Hour

// Store is a links.Store in a Namespace.
type Store struct{ Namespace Namespace }

// Put keeps content under an ID. If two contents get the same ID at the same moment at different
// replicas, one of them is lost, though both calls return nil. IDs are parts of hashes, so this
// almost never happens, and the handler notices it (links.MatchesID).
func (s Store) Put(_ context.Context, id string, content []byte, _ string) error {
	// Read first: most links are submitted more than once, reads are cheap, and writes have a quota.
	stored, unopened, err := s.lookUp(id)
	if errors.Is(err, links.ErrNotFound) {
		return s.Namespace.Put(unopenedPrefix+id, string(content), UnopenedLifetime)
	}
	if err == nil {
		err = links.CheckSame([]byte(stored), content)
	}
	if err == nil && unopened {
		// Restart the link's lifetime. If that fails, the link is still there.
		_ = s.Namespace.Put(unopenedPrefix+id, stored, UnopenedLifetime)
	}
	return err
}

// Get returns what is kept under an ID. After the first Get, the link no longer expires.
func (s Store) Get(_ context.Context, id string) ([]byte, error) {
	value, unopened, err := s.lookUp(id)
	if unopened {
		// If today's quota of writes is used up, the next Get tries again.
		const unlimitedLifetime = 0
		_ = s.Namespace.Put(openedPrefix+id, value, unlimitedLifetime)
	}
	return []byte(value), err
}

// lookUp looks for an ID among the removed links, the opened ones, and then the others.
func (s Store) lookUp(id string) (value string, unopened bool, err error) {
	if _, err = s.Namespace.Get(removedPrefix + id); !errors.Is(err, links.ErrNotFound) {
		return "", false, cmp.Or(err, links.ErrRemoved)
	}
	if value, err = s.Namespace.Get(openedPrefix + id); !errors.Is(err, links.ErrNotFound) {
		return value, false, err
	}
	value, err = s.Namespace.Get(unopenedPrefix + id)
	return value, err == nil, err
}
