// Package lock is a coordination service modeled on ZooKeeper, etcd and Chubby: sessions that end unless
// they are renewed, named values ("nodes") that can end with a session, and locks with fencing tokens.
package lock

import (
	"errors"
	"strings"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/internal/phrase"
)

// Bounds of the service.
const (
	// NameMax is the largest number of bytes of the name of a session or node.
	NameMax = 64
	// ValueMax is the largest number of bytes of a value.
	ValueMax = 256
	// SessionsMax and NodesMax are the largest numbers of sessions and nodes.
	SessionsMax = 256
	NodesMax    = 4096
	// DefaultTimeout is how long a session lasts if the command names no time.
	DefaultTimeout = 2 * consensus.Second
	// timeoutMillisecondsMax is the longest timeout of a session.
	timeoutMillisecondsMax = 3600_000
	// sequenceZeros pads the number at the end of the name of a sequential node.
	sequenceZeros = "0000000000"
)

// Type returns the service as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return new(Lock) }, ChangeOf: machine.Changes(&info, changeOf),
	}
}

var (
	sessionParam = consensus.ParamInfo{Name: "session", Example: "worker-1", Max: NameMax, Description: "a session"}
	nameParam    = consensus.ParamInfo{Name: "name", Example: "printer", Max: NameMax, Description: "a name"}
)

var info = consensus.MachineInfo{
	Name: "lock", Title: "Coordination service",
	Description: "Grants locks, like ZooKeeper and etcd. A session that is not renewed in time loses its locks. Each lock comes with a fencing token: a number that only increases.",
	Commands: []consensus.CommandInfo{
		{
			Name: "session", Short: "session for {session}",
			Params: []consensus.ParamInfo{
				sessionParam,
				{
					Name: "milliseconds", Keyword: "for", Kind: consensus.ParamNumber, Max: timeoutMillisecondsMax,
					Description: "duration in milliseconds",
				},
			},
			Description: "Starts or renews a session. It lasts 2 seconds unless you specify a duration.",
			Refusals:    "a duration of 0, too many sessions",
		},
		{
			Name: "lock", Params: []consensus.ParamInfo{nameParam, sessionParam}, Short: "lock {name} for {session}",
			Description: "Acquires a lock and returns its fencing token. Tokens increase, so storage can reject an older one.",
			Refusals:    "a lock that another session holds, an expired session",
		},
		{
			Name: "unlock", Params: []consensus.ParamInfo{nameParam, sessionParam}, Short: "unlock {name}",
			Description: "Releases a lock.", Refusals: "a lock that the session does not hold",
		},
		{
			Name: "create", Short: "{name}={value}",
			Params: []consensus.ParamInfo{
				{Name: "name", Example: "task-", Max: NameMax - int64(len(sequenceZeros)), Description: "a name"},
				{Name: "value", Example: "build", Max: ValueMax, Description: "a value"},
				{Name: "session", Keyword: "ephemeral", Max: NameMax, Description: "deleted when this session ends"},
				{
					Name: "numbered", Keyword: "sequential", Kind: consensus.ParamFlag, Example: "yes",
					Description: "append a number to the name",
				},
			},
			Description: "Creates a node and returns its name. An ephemeral node is deleted when its session ends; a sequential one gets a number appended to its name.",
			Refusals:    "a name that is taken",
		},
		{
			Name: "get", Params: []consensus.ParamInfo{nameParam}, ReadOnly: true,
			Description: "Returns a node's value, or a lock's holder and token.",
			Refusals:    "an unknown name",
		},
		{
			Name: "delete", Params: []consensus.ParamInfo{nameParam}, Description: "Deletes a node.",
			Refusals: "an unknown name, a lock",
		},
		{
			Name: "watch", Params: []consensus.ParamInfo{nameParam, sessionParam}, Short: "watch {name}",
			Description: "Notifies a session when a node or lock is freed. The notification comes once, in the response to its next renewal.",
			Refusals:    "an unknown name, an expired session",
		},
		machine.Expire,
	},
	Groups: []consensus.GroupInfo{
		{Name: "nodes", Description: "each node with its value, and the session that owns it"},
		{Name: "locks", Description: "who holds each lock, and its fencing token"},
		{Name: "expiry", Description: "the sessions, with their time to live"},
	},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"session {name} for 60000", "lock {name} {name}"},
	Load: []string{
		"session {client} for {500|2000}", "lock {printer|disk} {client}", "unlock {printer|disk} {client}",
		"session {client} for 1000", "get {printer|disk}",
	},
	Service: consensus.ServiceInfo{
		Name: "storage", GrantCommand: "lock", TokenWord: "token", ReleaseCommand: "unlock", ResourceParam: "name",
		HolderParam: "session",
		Description: "The storage is outside the cluster, and the lock protects it. A client writes to it when it acquires the lock, and again when it wakes up believing it still holds the lock. Each write carries the fencing token.",
	},
}

// The formats of the responses.
var (
	granted         = info.Responses.Declare("token {1}")
	heldBy          = info.Responses.Declare("{1} holds it with token {2}")
	notHolder       = info.Responses.Declare("{1} does not hold {2}")
	wasFreed        = info.Responses.Declare("ok, {1} was freed")
	noNode          = info.Responses.Declare("there is no {1}")
	nodeExists      = info.Responses.Declare("{1} exists already")
	notANode        = info.Responses.Declare("{1} is a lock: say unlock")
	notALock        = info.Responses.Declare("{1} is a node, not a lock")
	noSession       = info.Responses.Declare("there is no session {1}: it never started, or its time is over")
	zeroTimeout     = info.Responses.Declare("a session must last for at least 1 ms")
	tooManySessions = info.Responses.Declare("there are too many sessions: at most {1}")
	tooManyWatches  = info.Responses.Declare("there are too many watches: at most {1}")
	tooManyNodes    = info.Responses.Declare("there are too many nodes and locks: at most {1}")
)

// The formats of the values that Inspect returns.
var (
	ephemeralField = info.FieldValues.Declare("{1} (with {2})")
	lockField      = info.FieldValues.Declare(heldBy)
	tokenField     = info.FieldValues.Declare("token {1}")
	unlockedField  = info.FieldValues.Declare("unlocked")
)

// Lock is the state of the service. The zero value is empty.
type Lock struct {
	machine.ResponseBuffer
	machine.Leases
	Sessions  machine.Table[*uint32] // the ID of each session's deadline, by name
	Nodes     machine.Table[*node]
	Watches   machine.Table[*uint32] // by "SESSION NAME": watchPending or watchTriggered
	LastToken int64                  // the last number given to a lock or a sequential node
}

// node is a named value or a lock.
type node struct {
	Value   string
	Session string // the node is removed when this session ends; "" for a permanent node
	Token   int64  // the fencing token of a lock; 0: the node is not a lock
}

func (n *node) isLock() bool { return n.Token > 0 }

// The states of a watch.
const (
	watchPending   = 0
	watchTriggered = 1 // the node was removed, and the session has not been notified yet
)

// changeOf describes a write. A grant does not replace an earlier one, whose holder still relies on it.
func changeOf(c machine.Command) consensus.Change {
	sessionIn := func(i int) string { return "\x00" + string(c.Words[i]) } // The prefix sets a session apart from any node.
	change := consensus.Change{IsConfirmedBy: machine.IsWord, Item: string(c.Words[0])}
	switch c.Name {
	case "session":
		return consensus.Change{
			IsConfirmedBy: machine.HasFormat(machine.OK, "ok, {names…} was freed"), Item: sessionIn(0), ReplacesIfConfirmed: true,
			ExpiresWith: sessionIn(0), TTL: sessionTimeout(&c),
		}
	case "lock":
		change.IsConfirmedBy = machine.HasFormat(granted)
		change.ExpiresWith = sessionIn(1)
	case "watch":
		change.Item = ""
		change.ExpiresWith = sessionIn(1)
	case "create":
		if c.Words[2] != nil {
			change.ExpiresWith = sessionIn(2)
		}
		if c.Words[3] != nil { // The name of a sequential node is not known yet.
			change.Item = ""
		}
	case "unlock":
		change.ReplacesIfConfirmed = true
		change.ExpiresWith = sessionIn(1)
	case "delete":
		change.ReplacesIfConfirmed = true
	}
	return change
}

// Apply carries out one command.
func (l *Lock) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return l.Reply(problem)
	}
	switch c.Name {
	case "session":
		return l.renewSession(&c)
	case "lock":
		return l.acquireLock(c.Words[0], c.Words[1])
	case "create":
		return l.create(&c)
	case "expire":
		expired, problem := l.ExpireDeadline(c.Words[0])
		if problem != "" {
			return l.Reply(problem)
		}
		l.endSession(expired.Subject)
		return l.Reply(machine.OK)
	}
	return l.applyToNode(&c)
}

// applyToNode carries out a command about a node or lock that must exist: watch, get, delete or unlock.
func (l *Lock) applyToNode(c *machine.Command) []byte {
	i, found := l.Nodes.Find(c.Words[0])
	if !found {
		return l.Reply(noNode, string(c.Words[0]))
	}
	n := l.Nodes.Rows[i].Value
	switch {
	case c.Name == "watch":
		return l.addWatch(c.Words[0], c.Words[1])
	case c.Name == "get" && n.isLock():
		return l.Reply(heldBy, n.Session, machine.FormatNumber(n.Token))
	case c.Name == "get":
		return l.Reply(n.Value)
	case c.Name == "delete" && n.isLock():
		return l.Reply(notANode, string(c.Words[0]))
	case c.Name == "unlock" && (n.Token == 0 || n.Session != string(c.Words[1])):
		return l.Reply(notHolder, string(c.Words[1]), string(c.Words[0]))
	}
	l.Nodes.DeleteRow(i) // The command is delete or unlock.
	l.triggerWatches()
	return l.Reply(machine.OK)
}

// triggerWatches marks the watches of the nodes and locks that were removed.
func (l *Lock) triggerWatches() {
	l.AddWork(2 * len(l.Watches.Rows))
	for _, row := range l.Watches.Rows {
		if _, name, _ := strings.Cut(row.Key, " "); *row.Value != watchTriggered && l.Nodes.Get([]byte(name)) == nil {
			*machine.Edit(&l.Watches, []byte(row.Key)) = watchTriggered
		}
	}
}

// addWatch makes the next renewal of a session report that a node was freed.
func (l *Lock) addWatch(name, session []byte) []byte {
	switch {
	case l.Sessions.Get(session) == nil:
		return l.Reply(noSession, string(session))
	case len(l.Watches.Rows) == NodesMax:
		return l.Reply(tooManyWatches, machine.FormatNumber(NodesMax))
	}
	*machine.Edit(&l.Watches, []byte(string(session)+" "+string(name))) = watchPending
	return l.Reply(machine.OK)
}

// Values for the parameter all of removeWatches.
const allWatches, onlyTriggered = true, false

// removeWatches removes all watches of a session, or only the triggered ones. It returns the names of their nodes.
func (l *Lock) removeWatches(session string, all bool) (names []string) {
	var remaining []machine.Row[*uint32]
	first, _ := l.Watches.Find([]byte(session + " "))
	end, _ := l.Watches.Find([]byte(session + "!")) // '!' follows ' ' in ASCII, so this is the end of the session's rows
	l.AddWork(end - first)
	for _, row := range l.Watches.Rows[first:end] {
		if all || *row.Value == watchTriggered {
			names = append(names, row.Key[len(session)+1:])
		} else {
			remaining = append(remaining, row)
		}
	}
	if names != nil {
		l.Watches.ReplaceRows(first, end, remaining)
	}
	return names
}

// sessionTimeout returns the duration that a session command asks for.
func sessionTimeout(c *machine.Command) consensus.Duration {
	if c.Words[1] == nil {
		return DefaultTimeout
	}
	return consensus.Duration(c.Numbers[1]) * consensus.Millisecond
}

// renewSession starts a session, or gives it a new deadline. The response names the watched nodes that were freed.
func (l *Lock) renewSession(c *machine.Command) []byte {
	session, timeout := c.Words[0], sessionTimeout(c)
	oldDeadline := l.Sessions.Get(session)
	switch {
	case timeout == 0:
		return l.Reply(zeroTimeout)
	case oldDeadline == nil && len(l.Sessions.Rows) == SessionsMax:
		return l.Reply(tooManySessions, machine.FormatNumber(SessionsMax))
	case oldDeadline != nil:
		l.CancelDeadline(*oldDeadline)
	}
	*machine.Edit(&l.Sessions, session) = l.AddDeadline(string(session), timeout)
	if freed := l.removeWatches(string(session), onlyTriggered); freed != nil {
		return l.Reply(wasFreed, strings.Join(freed, " was freed, ")) // with several names, the response has no translation
	}
	return l.Reply(machine.OK)
}

// acquireLock gives a session a lock that is free, and answers with the fencing token.
func (l *Lock) acquireLock(name, session []byte) []byte {
	n := l.Nodes.Get(name)
	switch {
	case l.Sessions.Get(session) == nil:
		return l.Reply(noSession, string(session))
	case n != nil && n.Token == 0:
		return l.Reply(notALock, string(name))
	case n != nil && n.Session == string(session):
		return l.Reply(granted, machine.FormatNumber(n.Token))
	case n != nil:
		return l.Reply(heldBy, n.Session, machine.FormatNumber(n.Token))
	case len(l.Nodes.Rows) == NodesMax:
		return l.Reply(tooManyNodes, machine.FormatNumber(NodesMax))
	}
	l.LastToken++
	*machine.Edit(&l.Nodes, name) = node{Session: string(session), Token: l.LastToken}
	return l.Reply(granted, machine.FormatNumber(l.LastToken))
}

// create adds a node, and answers with its name.
func (l *Lock) create(c *machine.Command) []byte {
	name, value, session := c.Words[0], c.Words[1], c.Words[2]
	sequential := c.Words[3] != nil
	if sequential {
		number := machine.FormatNumber(l.LastToken + 1)
		padding := sequenceZeros[min(len(number), len(sequenceZeros)):]
		name = append(append(name, padding...), number...)
	}
	switch {
	case session != nil && l.Sessions.Get(session) == nil:
		return l.Reply(noSession, string(session))
	case l.Nodes.Get(name) != nil:
		return l.Reply(nodeExists, string(name))
	case len(l.Nodes.Rows) == NodesMax:
		return l.Reply(tooManyNodes, machine.FormatNumber(NodesMax))
	}
	if sequential {
		l.LastToken++
	}
	*machine.Edit(&l.Nodes, name) = node{Value: string(value), Session: string(session)}
	return l.Reply(string(name))
}

// endSession ends a session, and removes its nodes, locks and watches.
func (l *Lock) endSession(session string) {
	if i, found := l.Sessions.Find([]byte(session)); found {
		l.Sessions.DeleteRow(i)
	}
	l.AddWork(len(l.Nodes.Rows) / 16)
	for i := len(l.Nodes.Rows) - 1; i >= 0; i-- {
		if l.Nodes.Rows[i].Value.Session == session {
			l.Nodes.DeleteRow(i)
		}
	}
	l.triggerWatches()
	l.removeWatches(session, allWatches)
}

// Check returns an error if an invariant is broken.
func (l *Lock) Check() error {
	seenTokens := map[int64]bool{}
	for _, row := range l.Nodes.Rows {
		n := row.Value
		switch {
		case n.Session != "" && l.Sessions.Get([]byte(n.Session)) == nil:
			return phrase.Errorf("{1} outlives its session", row.Key)
		case n.Token > l.LastToken, n.isLock() && (seenTokens[n.Token] || n.Session == ""):
			return phrase.Errorf("{1} has a token that was never given, or given twice", row.Key)
		}
		seenTokens[n.Token] = true
	}

	for _, s := range l.Sessions.Rows {
		if !l.HasDeadline(*s.Value, s.Key) {
			return phrase.Errorf("session {1} has no deadline", s.Key)
		}
	}

	for _, row := range l.Watches.Rows {
		session, name, ok := strings.Cut(row.Key, " ")
		isWellFormed := ok && name != ""
		lacksNode := *row.Value != watchTriggered && l.Nodes.Get([]byte(name)) == nil
		if !isWellFormed || l.Sessions.Get([]byte(session)) == nil || lacksNode {
			return phrase.Errorf("there is a watch without a session or without what it watches: {1}", row.Key)
		}
	}

	if len(l.Sessions.Rows) != len(l.Pending) {
		return errors.New("there are deadlines without a session")
	}
	return nil
}

// Clone returns an independent copy.
func (l *Lock) Clone() consensus.Machine {
	return &Lock{
		Leases: l.Leases.Share(), Sessions: l.Sessions.Share(), Nodes: l.Nodes.Share(), Watches: l.Watches.Share(),
		LastToken: l.LastToken,
	}
}

// Save appends the state to data.
func (l *Lock) Save(data []byte) []byte { return machine.Save(data, l) }

// Load replaces the state with what Save wrote.
func (l *Lock) Load(data []byte) bool { return machine.Load(data, l) }

// Inspect returns the nodes, the locks and the sessions.
func (l *Lock) Inspect() []consensus.Field {
	f := consensus.FieldList{Group: "nodes"}
	for _, row := range l.Nodes.Rows {
		switch n := row.Value; {
		case n.isLock(): // listed below
		case n.Session != "":
			f.AddText(row.Key, consensus.FillFormat(ephemeralField, n.Value, n.Session))
		default:
			f.AddText(row.Key, n.Value)
		}
	}
	f.Group = "locks"
	for _, row := range l.Nodes.Rows {
		if n := row.Value; n.isLock() {
			f.AddText(row.Key, consensus.FillFormat(lockField, n.Session, machine.FormatNumber(n.Token)))
		}
	}
	return l.AppendFields("expiry", f.Fields)
}

// Summary implements consensus.Summarizer: locks with their holders, and other nodes with their values.
func (l *Lock) Summary(topics []string, limit int) (lines []consensus.Field) {
	rows := machine.Pick(topics, limit, len(l.Nodes.Rows), l.Nodes.Find)
	for _, i := range rows {
		name, n := l.Nodes.Rows[i].Key, l.Nodes.Rows[i].Value
		if !n.isLock() {
			lines = append(lines, consensus.Field{Name: name, Value: n.Value})
			continue
		}
		lines = append(lines, consensus.Field{Name: name, Value: n.Session})
		if len(rows) == 1 && limit > 1 {
			lines = append(lines, consensus.Field{Value: consensus.FillFormat(tokenField, machine.FormatNumber(n.Token))})
		}
	}
	if len(rows) == 0 && len(l.Sessions.Rows)+int(l.LastToken) > 0 {
		return []consensus.Field{{Value: unlockedField}}
	}
	return lines
}
