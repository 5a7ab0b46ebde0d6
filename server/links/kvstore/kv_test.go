package kvstore

import (
	"context"
	"errors"
	"testing"

	"parley/server/links"
)

// memory is a Namespace that fails as it is told.
type memory struct {
	kept     map[string]string
	get, put error
	writes   int
}

func (m *memory) Get(key string) (string, error) {
	if m.get != nil {
		return "", m.get
	}
	v, ok := m.kept[key]
	if !ok {
		return "", links.ErrNotFound
	}
	return v, nil
}

func (m *memory) Put(key, value string) error {
	m.writes++
	if m.put == nil {
		m.kept[key] = value
	}
	return m.put
}

// TestStore checks what a links.Store guarantees.
func TestStore(t *testing.T) {
	ctx := context.Background()
	m := &memory{kept: map[string]string{}}
	s := Store{Namespace: m}
	if _, err := s.Get(ctx, "one"); !errors.Is(err, links.ErrNotFound) {
		t.Errorf("nothing is kept, and Get says %v", err)
	}
	for range 2 {
		if err := s.Put(ctx, "one", []byte("a"), ""); err != nil {
			t.Errorf("Put: %v", err)
		}
	}
	if m.writes != 1 || m.kept["link:1:one"] != "a" {
		t.Errorf("a link that is made twice leaves %v, after %d writes", m.kept, m.writes)
	}
	if err := s.Put(ctx, "one", []byte("b"), ""); !errors.Is(err, links.ErrIDTaken) {
		t.Errorf("another content under the same ID: %v", err)
	}
	if b, err := s.Get(ctx, "one"); err != nil || string(b) != "a" {
		t.Errorf("kept is %q, %v", b, err)
	}
}

// A link with an expiry date becomes permanent when it is opened or made again. Making it is acknowledged only then.
func TestAnExpiringLinkStays(t *testing.T) {
	m := &memory{kept: map[string]string{"link:1:new:one": "a", "link:1:new:two": "b"}, put: links.ErrFull}
	s := Store{Namespace: m}
	if b, err := s.Get(t.Context(), "one"); err != nil || string(b) != "a" {
		t.Errorf("without writes, the link is %q, %v", b, err)
	}
	if err := s.Put(t.Context(), "two", []byte("b"), ""); !errors.Is(err, links.ErrFull) {
		t.Errorf("without writes, making the link again gives %v", err)
	}

	m.put = nil
	if err := s.Put(t.Context(), "one", []byte("c"), ""); !errors.Is(err, links.ErrIDTaken) {
		t.Errorf("another content under the same ID: %v", err)
	}
	_, err := s.Get(t.Context(), "one")
	if err := errors.Join(err, s.Put(t.Context(), "two", []byte("b"), "")); err != nil {
		t.Fatal(err)
	}

	delete(m.kept, "link:1:new:one")
	delete(m.kept, "link:1:new:two")
	for id, want := range map[string]string{"one": "a", "two": "b"} {
		if b, err := s.Get(t.Context(), id); err != nil || string(b) != want {
			t.Errorf("after its expiry date, %s is %q, %v", id, b, err)
		}
	}
}

// A failure of the namespace is a failure of the store. The daily limit of writes is reported as a full store.
func TestFailures(t *testing.T) {
	ctx := context.Background()
	broken := errors.New("the network is gone")
	m := &memory{kept: map[string]string{}, put: links.ErrFull}
	if err := (Store{Namespace: m}).Put(ctx, "one", []byte("a"), ""); !errors.Is(err, links.ErrFull) {
		t.Errorf("no more writes: %v", err)
	}
	m.put = broken
	if err := (Store{Namespace: m}).Put(ctx, "one", []byte("a"), ""); !errors.Is(err, broken) {
		t.Errorf("a write failed: %v", err)
	}
	m.get = broken
	if err := (Store{Namespace: m}).Put(ctx, "one", []byte("a"), ""); !errors.Is(err, broken) || m.writes != 2 {
		t.Errorf("a read before a write failed: %v, %d writes", err, m.writes)
	}
	if _, err := (Store{Namespace: m}).Get(ctx, "one"); !errors.Is(err, broken) || errors.Is(err, links.ErrNotFound) {
		t.Errorf("a read failed: %v", err)
	}
}

// The second of two visitors finds no link yet, and the first one's write then comes just before theirs.
func TestTwoVisitorsShareOneRunAtOnce(t *testing.T) {
	for refusal, isStored := range map[string]bool{"KV PUT failed: 429 Too Many Requests": true, "KV PUT failed: 500 Internal Server Error": false} {
		s := Store{Namespace: &memory{put: errors.New(refusal)}}
		if err := s.Put(t.Context(), "one", []byte("a"), ""); (err == nil) != isStored {
			t.Errorf("after %q, Put says %v", refusal, err)
		}
	}
}
