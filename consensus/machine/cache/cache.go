// Package cache is a cache modeled on Redis and Memcached: keys can expire, and a full cache evicts
// the least recently used key.
package cache

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/internal/phrase"
	"parley/internal/sorting"
)

// Bounds of the cache.
const (
	// KeyMax and ValueMax are the largest numbers of bytes of a key and of a value.
	KeyMax   = 64
	ValueMax = 256
	// KeysMax is the number of keys that the cache has room for: it is small, so that visitors can see evictions.
	KeysMax = 16
	// ttlSecondsMax is the longest time to live.
	ttlSecondsMax = 3600
)

// None is the response for a key that the cache does not have. Like Redis, it gives no reason: the key may have expired,
// may have been evicted, or may never have existed.
const None = "(nil)"

// Type returns the cache as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return new(Cache) }, ChangeOf: machine.Changes(&info, changeOf),
		WithPureReads: withPureReads,
	}
}

// withPureReads returns a cache whose GET marks nothing, so it evicts the least recently written key.
func withPureReads() consensus.MachineType {
	pure := info
	pure.Commands = slices.Clone(info.Commands)
	get := pure.Command("GET")
	get.ReadOnly, get.Description = true, "Returns the key's value."
	return consensus.MachineType{
		Info: &pure, New: func() consensus.Machine { return &Cache{hasPureReads: true} }, ChangeOf: machine.Changes(&pure, changeOf),
	}
}

var keyParam = consensus.ParamInfo{Name: "key", Example: "x", Max: KeyMax, Description: "a key"}

var info = consensus.MachineInfo{
	Name: "cache", Title: "Cache",
	Description: "Holds values for a limited time, like Redis. Keys expire, and the least recently used key is evicted to make room.",
	Commands: []consensus.CommandInfo{
		{
			Name: "SET", Short: "{key}={value}",
			Params: []consensus.ParamInfo{
				keyParam, {Name: "value", Example: "1", Max: ValueMax, Description: "a value"},
				{
					Name: "seconds", Keyword: "EX", Kind: consensus.ParamNumber, Example: "3", Max: ttlSecondsMax,
					Description: "seconds to live",
				},
				{
					Name: "milliseconds", Keyword: "PX", Kind: consensus.ParamNumber, Max: ttlSecondsMax * 1000,
					Description: "milliseconds to live",
				},
				{Name: "new", Keyword: "NX", Kind: consensus.ParamFlag, Description: "only if the key does not exist"},
			},
			Description: "Stores the value, with or without a time to live. With NX, it returns (nil) and changes nothing if the key exists.",
			Refusals:    "a key or value that is too long, a time to live of 0",
		},
		{
			Name: "GET", Params: []consensus.ParamInfo{keyParam},
			Description: "Returns the value, or (nil), and marks the key as used.",
		},
		{
			Name: "INCR", Params: []consensus.ParamInfo{keyParam},
			Description: "Increments the value and returns it. A missing key counts as 0.",
			Refusals:    "a value that is not a number",
		},
		{
			Name: "DEL", Params: []consensus.ParamInfo{keyParam},
			Description: "Deletes the key. Returns the number of keys deleted, 1 or 0.",
		},
		machine.Expire,
	},
	Groups: []consensus.GroupInfo{
		{Name: "keys", Description: "each key with its value, most recently used first"},
		{Name: "expiry", Description: "the keys that will expire, with their time to live"},
	},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"SET {name} {n}"},
	Load:         []string{"SET {a|b|c|d} {n} PX {500|1000}", "SET {a|b|c|d} {n}", "GET {a|b|c|d}", "INCR {hits|visits}"},
}

// The formats of the responses.
var (
	twoTimesToLive = info.Responses.Declare("say EX or PX, not both")
	zeroTimeToLive = info.Responses.Declare("the time to live must be at least 1")
	notANumber     = info.Responses.Declare("the value is not a whole number, or too large: {1}")
)

// Cache is the state of the cache. The zero value is empty.
type Cache struct {
	machine.ResponseBuffer
	machine.Leases
	Items  []item // the most recently used first
	shared bool   // Items is shared with a copy: copy it before the first write

	hasPureReads bool
}

// item is a key with its value.
type item struct {
	Key, Value string
	DeadlineID uint32 // 0 if the key does not expire
}

// changeOf describes a write. SET with NX replaces nothing: if it succeeds because a key was lost, two clients hold one lock.
func changeOf(c machine.Command) consensus.Change {
	key := string(c.Words[0])
	switch c.Name {
	case "GET":
		return consensus.Change{}
	case "INCR":
		return consensus.Change{IsConfirmedBy: machine.IsWord, Item: key, ExpiresWith: key}
	case "DEL":
		return consensus.Change{IsConfirmedBy: machine.HasFormat("1"), Item: key, Replaces: true}
	}
	ttl, problem := timeToLive(&c)
	if problem != "" {
		return consensus.Change{}
	}
	change := consensus.Change{IsConfirmedBy: machine.IsOK, Item: key, Replaces: c.Words[paramNX] == nil}
	if ttl > 0 {
		change.ExpiresWith, change.TTL = key, ttl
	}
	return change
}

// Apply carries out one command.
func (c *Cache) Apply(command []byte) []byte {
	var parsed machine.Command
	if problem := parsed.Parse(&info, command); problem != "" {
		return c.Reply(problem)
	}
	if parsed.Name == "expire" {
		return c.expire(parsed.Words[0])
	}
	i := c.find(parsed.Words[0])
	switch parsed.Name {
	case "SET":
		return c.set(i, &parsed)
	case "DEL":
		return c.delete(i)
	case "INCR":
		return c.increment(i, string(parsed.Words[0]))
	}
	return c.get(i)
}

// expire removes the key whose deadline the word names.
func (c *Cache) expire(word []byte) []byte {
	expired, problem := c.ExpireDeadline(word)
	if problem != "" {
		return c.Reply(problem)
	}
	c.remove(c.find([]byte(expired.Subject)))
	return c.Reply(machine.OK)
}

// delete carries out DEL. The key is at index i, or i is -1.
func (c *Cache) delete(i int) []byte {
	if i < 0 {
		return c.Reply("0")
	}
	c.CancelDeadline(c.Items[i].DeadlineID)
	c.remove(i)
	return c.Reply("1")
}

// get carries out GET. The key is at index i, or i is -1.
func (c *Cache) get(i int) []byte {
	if i < 0 {
		return c.Reply(None)
	}
	used := c.Items[i]
	if !c.hasPureReads {
		c.putInFront(i, &used)
	}
	return c.Reply(used.Value)
}

// The positions of the optional parameters of SET.
const paramEX, paramPX, paramNX = 2, 3, 4

// timeToLive returns the time limit of a SET, 0 if it has none, or what is wrong with it.
func timeToLive(c *machine.Command) (ttl consensus.Duration, problem string) {
	hasEX := c.Words[paramEX] != nil
	hasPX := c.Words[paramPX] != nil
	ttl = consensus.Duration(c.Numbers[paramEX])*consensus.Second + consensus.Duration(c.Numbers[paramPX])*consensus.Millisecond
	switch {
	case hasEX && hasPX:
		return 0, twoTimesToLive
	case (hasEX || hasPX) && ttl == 0:
		return 0, zeroTimeToLive
	}
	return ttl, ""
}

// set carries out SET. The key is at index i, or i is -1.
func (c *Cache) set(i int, parsed *machine.Command) []byte {
	ttl, problem := timeToLive(parsed)
	switch {
	case problem != "":
		return c.Reply(problem)
	case parsed.Words[paramNX] != nil && i >= 0:
		return c.Reply(None)
	}
	entry := item{Key: string(parsed.Words[0]), Value: string(parsed.Words[1])}
	if i >= 0 {
		c.CancelDeadline(c.Items[i].DeadlineID)
	}
	if ttl > 0 {
		entry.DeadlineID = c.AddDeadline(entry.Key, ttl)
	}
	c.putInFront(i, &entry)
	return c.Reply(machine.OK)
}

// increment carries out INCR. The key keeps its time to live.
func (c *Cache) increment(i int, key string) []byte {
	entry := item{Key: key, Value: "0"}
	if i >= 0 {
		entry = c.Items[i]
	}
	n, err := strconv.ParseInt(entry.Value, 10, 32)
	if err != nil {
		return c.Reply(notANumber, entry.Value)
	}
	entry.Value = machine.FormatNumber(n + 1)
	c.putInFront(i, &entry)
	return c.Reply(entry.Value)
}

// find returns the index of a key, or -1 if there is none.
func (c *Cache) find(key []byte) int {
	return slices.IndexFunc(c.Items, func(other item) bool { return other.Key == string(key) })
}

func (c *Cache) remove(i int) {
	c.unshareItems()
	c.Items = slices.Delete(c.Items, i, i+1)
}

// unshareItems makes Items safe to write.
func (c *Cache) unshareItems() {
	if c.shared || c.Items == nil {
		c.Items = append(make([]item, 0, KeysMax), c.Items...)
		c.shared = false
	}
}

// putInFront makes entry the most recently used item. It replaces the item at index i, or is new if i is -1. If the
// cache has no room for a new item, it evicts the least recently used one.
func (c *Cache) putInFront(i int, entry *item) {
	c.unshareItems()
	if i < 0 && len(c.Items) < KeysMax {
		i = len(c.Items)
		c.Items = append(c.Items, item{})
	} else if i < 0 {
		i = KeysMax - 1
		c.CancelDeadline(c.Items[i].DeadlineID)
	}
	copy(c.Items[1:i+1], c.Items[:i])
	c.Items[0] = *entry
}

// Check returns an error if an invariant is broken.
func (c *Cache) Check() error {
	deadlines := 0
	for i, entry := range c.Items {
		if entry.DeadlineID != 0 {
			deadlines++
			if !c.HasDeadline(entry.DeadlineID, entry.Key) {
				return phrase.Errorf("{1} has no deadline", entry.Key)
			}
		}
		if c.find([]byte(entry.Key)) != i {
			return phrase.Errorf("{1} is there twice", entry.Key)
		}
	}
	if deadlines != len(c.Pending) || len(c.Items) > KeysMax {
		return errors.New("there are deadlines without a key, or too many keys")
	}
	return nil
}

// Clone returns an independent copy.
func (c *Cache) Clone() consensus.Machine {
	c.shared = true
	return &Cache{Leases: c.Share(), Items: c.Items, shared: true, hasPureReads: c.hasPureReads}
}

// Save appends the state to data.
func (c *Cache) Save(data []byte) []byte { return machine.Save(data, c) }

// Load replaces the state with what Save wrote.
func (c *Cache) Load(data []byte) bool {
	hasPureReads := c.hasPureReads
	ok := machine.Load(data, c)
	c.hasPureReads = hasPureReads
	return ok
}

// Inspect returns the keys, the most recently used first, and the times to live.
func (c *Cache) Inspect() []consensus.Field {
	fields := consensus.FieldList{Group: "keys"}
	for _, entry := range c.Items {
		fields.AddText(entry.Key, entry.Value)
	}
	return c.AppendFields("expiry", fields.Fields)
}

// Summary implements consensus.Summarizer: "x = 2".
func (c *Cache) Summary(topics []string, limit int) (lines []consensus.Field) {
	find := func(key []byte) (int, bool) {
		i := slices.IndexFunc(c.Items, func(entry item) bool { return entry.Key == string(key) })
		return i, i >= 0
	}
	for _, i := range machine.Pick(topics, limit, len(c.Items), find) {
		lines = append(lines, consensus.Field{Value: c.Items[i].Key + " = " + c.Items[i].Value})
	}
	// The items are in the order of their use, in which the lines would swap places with every read.
	sorting.Func(lines, func(a, b consensus.Field) int { return strings.Compare(a.Value, b.Value) })
	return lines
}
