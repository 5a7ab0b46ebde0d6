// Package lookaside models an application that uses Memcached as a look-aside cache. The state is one row of a database,
// its item in one cache, and what each client has read. Each command is one step of a client, so the order of the commands
// decides every race. Keys don't affect each other, so there is only one.
//
// A reader calls get, and after a miss fetch and fill. A writer calls update and delete. If readers call lease instead
// of get, and the cache doesn't restart, no value that was fetched before an update is stored after its delete.
//
// The cache follows doc/protocol.txt of Memcached, and the tests compare it with a real server. It never evicts the item.
package lookaside

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/machine"
)

const (
	clientsMax = 64
	leaseTTL   = 30 * consensus.Second
	key        = "color"
)

// Type returns the look-aside cache as a kind of machine. The database starts with the value "blue", and the cache empty.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return &State{Database: "blue"} }, ChangeOf: machine.Changes(&info, changeOf),
	}
}

var (
	readParams = []consensus.ParamInfo{{Name: "name", Example: "Alice", Max: 64, Description: "the client's name"}}
	fillParams = []consensus.ParamInfo{
		readParams[0],
		// Memcached counts whole seconds, which are too coarse for a run.
		{Name: "milliseconds", Keyword: "ttl", Kind: consensus.ParamNumber, Max: 3_600_000, Description: "milliseconds to live"},
	}
)

var info = consensus.MachineInfo{
	Name: "lookaside", Title: "Look-aside cache",
	Description: "One value in a database, and its copy in Memcached. Each command is one step of a reader or a writer.",
	Commands: []consensus.CommandInfo{
		{
			Name: "update", Params: []consensus.ParamInfo{{Name: "value", Example: "green", Max: 64, Description: "a value"}},
			Description: "Writes the value to the database. The cache is not told.",
		},
		{Name: "delete", Description: "Removes the item from the cache, which cancels its lease (md)."},
		{Name: "invalidate", Description: "Marks the item as stale and cancels its lease, but keeps the value (md with I)."},
		{Name: "get", Params: readParams, Description: "Reads the cache."},
		{
			Name: "lease", Params: readParams,
			Description: "Reads the cache. If the item is missing or marked as stale, the first client gets a token to fill it (mg with N30).",
		},
		{Name: "fetch", Params: readParams, Description: "Reads the database. The client holds on to the value."},
		{
			Name: "fill", Params: fillParams,
			Description: "Stores the fetched value in the cache (ms). After lease, the client's token must still be valid.",
		},
		{Name: "add", Params: fillParams, Description: "Stores the fetched value only if the cache has no item."},
		{Name: "restart", Description: "Restarts the cache. It is empty, and its tokens start from 1 again."},
		machine.Expire,
	},
	Groups: []consensus.GroupInfo{
		{Name: "data", Description: "the value in the database and in the cache"},
		{Name: "clients", Description: "the value and the token that each client holds"},
		{Name: "expiry", Description: "the keys that will expire, with their time to live"},
	},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"update {name}-{n}"},
	Load: []string{
		"update {green|orange|blue|purple}", "delete", "{get|get|lease} {client}", "fetch {client}", "fill {client} ttl {100|200|2000}",
	},
}

// The formats of the responses, with Memcached's codes and flags.
var (
	miss        = info.Responses.Declare("miss")
	placeholder = info.Responses.Declare("empty value")
	won         = info.Responses.Declare("miss, token {1}")      // W
	wait        = info.Responses.Declare("miss, wait")           // Z
	staleWon    = info.Responses.Declare("stale {1}, token {2}") // X W
	staleWait   = info.Responses.Declare("stale {1}")            // X Z
	stored      = info.Responses.Declare("stored")               // HD
	refused     = info.Responses.Declare("refused ({1})")        // NF, EX or NS
	notFetched  = info.Responses.Declare("fetch a value first")
	noLease     = info.Responses.Declare("get a lease first")
	tooMany     = info.Responses.Declare("too many clients: at most {1}")

	inDatabase = info.FieldValues.Declare("database: {1}")
	inCache    = info.FieldValues.Declare("cache: {1}")
	withToken  = info.FieldValues.Declare("{1}, token {2}")
)

// State is the database, the cache and the clients.
type State struct {
	machine.ResponseBuffer
	machine.Leases
	Database  string
	Item      Item
	LastToken uint32
	Clients   machine.Table[*Client]
}

// Item is what the cache holds. The zero value means that it holds nothing.
type Item struct {
	Value         string // empty in the placeholder that a lease creates
	Token         uint32 // the CAS value
	IsLeased      bool   // a client was given Token and told to fill the item
	IsInvalidated bool
}

// Client is what a client remembers between its steps.
type Client struct {
	Value      string // the last value that it read; empty after a miss
	Token      uint32 // 0 unless it won a lease
	UsesLeases bool
	CanFill    bool // Value is from the database, and has not been sent to the cache
}

// changeOf describes a write. What a client remembers of its reads is not one.
func changeOf(c machine.Command) consensus.Change {
	switch c.Name {
	case "update":
		return consensus.Change{IsConfirmedBy: machine.IsOK, Item: "database", Replaces: true}
	case "delete", "restart", "invalidate":
		return consensus.Change{IsConfirmedBy: machine.IsOK, Item: key, Replaces: c.Name != "invalidate"}
	case "lease":
		return consensus.Change{IsConfirmedBy: machine.HasFormat(won, staleWon), Item: key, ExpiresWith: key, TTL: leaseTTL}
	case "fill", "add":
		return consensus.Change{
			IsConfirmedBy: machine.HasFormat(stored), Item: key, ReplacesIfConfirmed: c.Name == "fill",
			ExpiresWith: key, TTL: consensus.Duration(c.Numbers[1]) * consensus.Millisecond,
		}
	}
	return consensus.Change{}
}

// Apply carries out one command.
func (s *State) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return s.Reply(problem)
	}
	switch c.Name {
	case "update":
		s.Database = string(c.Words[0])
	case "delete":
		s.remove()
	case "invalidate":
		if s.Item.Token != 0 {
			s.LastToken++
			s.Item = Item{Value: s.Item.Value, Token: s.LastToken, IsInvalidated: true}
		}
	case "restart":
		s.remove()
		s.LastToken = 0
	case "expire":
		if _, problem := s.ExpireDeadline(c.Words[0]); problem != "" {
			return s.Reply(problem)
		}
		s.remove()
	default:
		return s.applyForReader(&c)
	}
	return s.Reply(machine.OK)
}

// applyForReader carries out a command that names its client.
func (s *State) applyForReader(c *machine.Command) []byte {
	if _, isKnown := s.Clients.Find(c.Words[0]); !isKnown && len(s.Clients.Rows) >= clientsMax {
		return s.Reply(tooMany, machine.FormatNumber(clientsMax))
	}
	client := machine.Edit(&s.Clients, c.Words[0])
	switch c.Name {
	case "get":
		*client = Client{Value: s.Item.Value}
		if s.Item.Token == 0 {
			return s.Reply(miss)
		}
		return s.Reply(cmp.Or(client.Value, placeholder))
	case "lease":
		return s.lease(client)
	case "fetch":
		client.Value, client.CanFill = s.Database, true
		return s.Reply(client.Value)
	}
	return s.fill(client, c.Name == "add", consensus.Duration(c.Numbers[1])*consensus.Millisecond)
}

func (s *State) lease(client *Client) []byte {
	item := &s.Item
	*client = Client{Value: item.Value, UsesLeases: true}
	switch {
	case item.Token == 0:
		s.store("", leaseTTL)
	case item.IsLeased && item.Value == "":
		return s.Reply(wait)
	case item.IsLeased:
		return s.Reply(staleWait, item.Value)
	case !item.IsInvalidated:
		return s.Reply(item.Value)
	}
	item.IsLeased, client.Token = true, item.Token
	token := machine.FormatNumber(int64(item.Token))
	if item.Value == "" {
		return s.Reply(won, token)
	}
	return s.Reply(staleWon, item.Value, token)
}

func (s *State) fill(client *Client, isAdd bool, ttl consensus.Duration) []byte {
	compares := client.UsesLeases && !isAdd
	switch {
	case !client.CanFill:
		return s.Reply(notFetched)
	case compares && client.Token == 0:
		return s.Reply(noLease)
	}
	client.CanFill = false
	switch {
	case isAdd && s.Item.Token != 0:
		return s.Reply(refused, "NS")
	case compares && s.Item.Token == 0:
		return s.Reply(refused, "NF")
	case compares && s.Item.Token != client.Token:
		return s.Reply(refused, "EX")
	}
	s.store(client.Value, ttl)
	return s.Reply(stored)
}

// store replaces the item. With a ttl of 0, it never expires.
func (s *State) store(value string, ttl consensus.Duration) {
	s.remove()
	s.LastToken++
	s.Item = Item{Value: value, Token: s.LastToken}
	if ttl > 0 {
		s.AddDeadline(key, ttl)
	}
}

func (s *State) remove() {
	s.CancelDeadline(s.LastID) // only the newest deadline can be pending
	s.Item = Item{}
}

// IsRefusal reports whether a response means that the cache refused to store a value.
func IsRefusal(response string) bool {
	format, _, _ := info.Responses.Decode(response)
	return format == refused
}

// Clone returns an independent copy.
func (s *State) Clone() consensus.Machine {
	return &State{Leases: s.Share(), Database: s.Database, Item: s.Item, LastToken: s.LastToken, Clients: s.Clients.Share()}
}

// Save appends the state to data.
func (s *State) Save(data []byte) []byte { return machine.Save(data, s) }

// Load replaces the state with what Save wrote.
func (s *State) Load(data []byte) bool { return machine.Load(data, s) }

// Inspect returns the values of the database, the cache and the clients, and the item's time to live.
func (s *State) Inspect() []consensus.Field {
	describe := func(value string, token uint32) string {
		if value = cmp.Or(value, "–"); token == 0 {
			return value
		}
		return consensus.FillFormat(withToken, value, machine.FormatNumber(int64(token)))
	}
	fields := consensus.FieldList{Group: "data"}
	fields.AddText("DB", s.Database)
	fields.AddText("Memcached", describe(s.Item.Value, s.Item.Token))
	fields.Group = "clients"
	for _, row := range s.Clients.Rows {
		fields.AddText(row.Key, describe(row.Value.Value, row.Value.Token))
	}
	return s.AppendFields("expiry", fields.Fields)
}

// Summary implements consensus.Summarizer: "database: green", and "cache: blue" if the cache has a value.
func (s *State) Summary(_ []string, limit int) []consensus.Field {
	lines := []consensus.Field{{Value: consensus.FillFormat(inDatabase, s.Database)}}
	if s.Item.Value != "" {
		lines = append(lines, consensus.Field{Value: consensus.FillFormat(inCache, s.Item.Value)})
	}
	return lines[:min(limit, len(lines))]
}
