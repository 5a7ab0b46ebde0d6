//go:build js

package kvstore

import (
	"fmt"
	"strings"

	"github.com/syumai/workers/cloudflare/kv"

	"parley/server/links"
)

// Workers returns the KV namespace of the Worker's binding with this name.
func Workers(binding string) (Namespace, error) {
	ns, err := kv.NewNamespace(binding)
	if err != nil {
		return nil, err
	}
	return workersNamespace{ns}, nil
}

// workersNamespace is a Namespace in Workers KV.
type workersNamespace struct{ ns *kv.Namespace }

// missingValue is what the library returns if there is no value. No link looks like that.
const missingValue = "<null>"

// Get returns the value under a key.
func (w workersNamespace) Get(key string) (string, error) {
	value, err := w.ns.GetString(key, nil)
	if err == nil && value == missingValue {
		return "", links.ErrNotFound
	}
	return value, err
}

// Put writes the value under a key.
func (w workersNamespace) Put(key, value string) error {
	err := w.ns.PutString(key, value, nil)
	if err != nil && strings.Contains(err.Error(), "limit exceeded") { // the daily quota of writes
		return fmt.Errorf("%w: %w", links.ErrFull, err)
	}
	return err
}
