package kvstore

import (
	"context"
	"errors"
	"testing"
	"time"

	"parley/server/links"
)

// memory is a Namespace that fails as it is told.
type memory struct {
	kept     map[string]string
	lifetime map[string]time.Duration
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

func (m *memory) Put(key, value string, lifetime time.Duration) error {
	m.writes++
	if m.put == nil {
		m.kept[key] = value
		m.lifetime[key] = lifetime
	}
	return m.put
}

// TestStore checks what a links.Store guarantees.
func TestStore(t *testing.T) {
	ctx := context.Background()
	m := &memory{kept: map[string]string{}, lifetime: map[string]time.Duration{}}
	s := Store{m}
	if _, err := s.Get(ctx, "one"); !errors.Is(err, links.ErrNotFound) {
		t.Errorf("nothing is kept, and Get says %v", err)
	}
	for range 2 {
		if err := s.Put(ctx, "one", []byte("a"), ""); err != nil {
			t.Errorf("Put: %v", err)
		}
	}
	if m.writes != 2 {
		t.Errorf("a link that is made again has to get a new lifetime, and there were %d writes", m.writes)
	}
	if err := s.Put(ctx, "one", []byte("b"), ""); !errors.Is(err, links.ErrIDTaken) {
		t.Errorf("another content under the same ID: %v", err)
	}
	if b, err := s.Get(ctx, "one"); err != nil || string(b) != "a" {
		t.Errorf("kept is %q, %v", b, err)
	}
	// Opened, it is kept for good; before, for some time.
	if m.lifetime["link:1:new:one"] != UnopenedLifetime || m.kept["link:1:one"] != "a" || m.lifetime["link:1:one"] != 0 || m.writes != 3 {
		t.Errorf("kept is %v, for %v, after %d writes", m.kept, m.lifetime, m.writes)
	}
	delete(m.kept, "link:1:new:one")
	if s.Put(ctx, "one", []byte("a"), "") != nil || m.writes != 3 {
		t.Errorf("a link that was opened costs another write")
	}
	if b, err := s.Get(ctx, "one"); err != nil || string(b) != "a" || m.writes != 3 {
		t.Errorf("opened again, it is %q, %v, after %d writes", b, err, m.writes)
	}
}

// A failure of the namespace is a failure of the store. The daily limit of writes is reported as a full store.
func TestFailures(t *testing.T) {
	ctx := context.Background()
	broken := errors.New("the network is gone")
	m := &memory{kept: map[string]string{}, put: links.ErrFull}
	if err := (Store{m}).Put(ctx, "one", []byte("a"), ""); !errors.Is(err, links.ErrFull) {
		t.Errorf("no more writes: %v", err)
	}
	m.put = broken
	if err := (Store{m}).Put(ctx, "one", []byte("a"), ""); !errors.Is(err, broken) {
		t.Errorf("a write failed: %v", err)
	}
	m.get = broken
	if err := (Store{m}).Put(ctx, "one", []byte("a"), ""); !errors.Is(err, broken) || m.writes != 2 {
		t.Errorf("a read before a write failed: %v, %d writes", err, m.writes)
	}
	if _, err := (Store{m}).Get(ctx, "one"); !errors.Is(err, broken) || errors.Is(err, links.ErrNotFound) {
		t.Errorf("a read failed: %v", err)
	}
}
