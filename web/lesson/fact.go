package lesson

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
)

// Fact is something that is true or false at a moment of a run: "n2 is leader and a client got 1".
// docs/lessons.md explains the language to authors.
type Fact struct {
	Line int // its line in lesson.txt

	text    string
	clauses []clause
}

// String returns the fact as it was written.
func (f *Fact) String() string { return f.text }

// clause is a part of a fact between "and" and "or".
type clause struct {
	followsOr   bool
	negated     bool
	subject     subject
	verb        *verb
	object      string             // a name, a command or an answer; "" for any
	peer        consensus.NodeID   // voted for, received from, sent to; None: any
	voteCount   int                // for verbVotes
	minDuration consensus.Duration // how long the clause must have been true
}

// subject selects the nodes or clients that a clause is about: "n2", "a client", "3 nodes", "all nodes", "no node".
type subject struct {
	id       consensus.NodeID // None: the subject is a number of nodes or clients
	isClient bool             // false: the subject is one or more nodes
	minCount int              // 0: all nodes or clients
	isNone   bool             // "no node" or "no client"
}

// verb is a word that a clause can have after its subject.
type verb struct {
	name         string
	objectHint   string // what must follow the verb, for error messages; "" for nothing
	preposition  string // the word before a node: "voted for n2"
	isEvent      bool   // the clause is about an event since the step began, and not about the current state
	isForClients bool   // false: the subject must be a node
}

// verbs are the verbs for nodes and clients. evaluator.go evaluates them.
var verbs = []verb{
	{name: "is", objectHint: "a role, up or down"},
	{name: "has", objectHint: "a command in quotation marks, or a number of votes"},
	{name: "committed", objectHint: "a command in quotation marks"},
	{name: "crashed", isEvent: true},
	{name: "restarted", isEvent: true},
	{name: "voted", preposition: "for", isEvent: true},
	{name: "proposed", objectHint: "a command in quotation marks", isEvent: true},
	{name: "accepted", preposition: "from", isEvent: true},
	{name: "refused", preposition: "from", isEvent: true},
	{name: "sent", objectHint: "the name of a message", preposition: "to", isEvent: true},
	{name: "received", objectHint: "the name of a message", preposition: "from", isEvent: true},
	{name: "used", objectHint: "a rule", isEvent: true},
	{name: "asked", objectHint: "a command in quotation marks", isEvent: true, isForClients: true},
	{name: "got", objectHint: "an answer in quotation marks", preposition: "from", isEvent: true, isForClients: true},
	{name: "gave-up", isEvent: true, isForClients: true},
	{name: "waits", isForClients: true},
	{name: "paused", isEvent: true, isForClients: true},
	{name: "woke", isEvent: true, isForClients: true},
}

// verbVotes is "has 3 votes": exactly this number of votes or promises have arrived.
var verbVotes = verb{name: "votes"}

// The verbs of clauses whose subject is neither a node nor a client.
var (
	verbPassed        = verb{name: "passed", isEvent: true} // "50ms passed"
	verbBroke         = verb{name: "broke", isEvent: true}  // "raft.election-safety broke"
	verbOldWrite      = verb{name: "served", isEvent: true} // "an old write was refused"
	verbAllWorks      = verb{name: "works"}                 // "everything works"
	verbLinksWork     = verb{name: "linked"}                // "all links work", "a link is cut"
	verbChosen        = verb{name: "chosen"}                // "a value is chosen"
	verbWriteLost     = verb{name: "lost"}                  // "a write was lost"
	verbWriteMissing  = verb{name: "missing"}               // "a write is missing"
	verbWrongResponse = verb{name: "wrong"}                 // "an answer was wrong"
	verbStaleRead     = verb{name: "stale"}                 // "a read was stale"
)

// errNoFact is the error for an empty fact or clause.
var errNoFact = errors.New("a fact is missing, for example: n2 is leader")

// ParseFact reads a fact. The error is a sentence without a full stop.
func ParseFact(text string) (*Fact, error) {
	f, err := parseClauses(text)
	if err != nil {
		return nil, scenario.ExplainTyping(text, err)
	}
	return f, nil
}

func parseClauses(text string) (*Fact, error) {
	words, err := splitWords(text)
	if err != nil {
		return nil, err
	}
	f := &Fact{text: text}
	followsOr := false
	for len(words) > 0 {
		end := 0
		for end < len(words) && words[end] != "and" && words[end] != "or" {
			end++
		}
		c, err := parseClause(words[:end])
		if err != nil {
			return nil, err
		}
		c.followsOr = followsOr
		f.clauses = append(f.clauses, c)
		if end == len(words) {
			return f, nil
		}
		followsOr = words[end] == "or"
		words = words[end+1:]
	}
	return nil, errNoFact
}

// splitWords returns the words of a text. A text in quotation marks is one word, which keeps its opening mark.
func splitWords(text string) (words []string, err error) {
	for text = strings.TrimSpace(text); text != ""; text = strings.TrimSpace(text) {
		if text[0] != '"' {
			word, rest := scenario.CutWord(text)
			if strings.ContainsAny(word, scenario.CurlyQuotes) {
				return nil, errors.New(`expected " in ` + word)
			}
			words, text = append(words, word), rest
			continue
		}
		word, rest, closed := strings.Cut(text[1:], `"`)
		if !closed {
			return nil, errors.New("a quotation mark is missing")
		}
		words, text = append(words, `"`+word), rest
	}
	return words, nil
}

// parseClause reads the words between two conjunctions.
func parseClause(words []string) (c clause, err error) {
	// A time begins with a digit, unlike the node in "voted for n2".
	if n := len(words); n > 2 && words[n-2] == "for" && words[n-1][0] >= '0' && words[n-1][0] <= '9' {
		if c.minDuration, err = scenario.ParseSpan(words[n-1]); err != nil {
			return c, err
		}
		words = words[:n-2]
	}
	if len(words) == 2 && words[1] == "passed" {
		c.verb = &verbPassed
		c.minDuration, err = scenario.ParseSpan(words[0])
		return c, err
	}
	if c.parseFixedPhrase(words) {
		return c, nil
	}
	if words, err = c.subject.parse(words); err != nil {
		return c, err
	}
	if words, err = c.parseVerb(c.parseNot(words)); err != nil {
		return c, err
	}
	err = c.parseObject(c.parseNot(words))
	return c, err
}

// parseFixedPhrase reads a clause whose subject is neither a node nor a client. It reports whether the words form
// such a clause.
func (c *clause) parseFixedPhrase(words []string) bool {
	switch line := strings.Join(words, " "); {
	case line == "everything works":
		c.verb = &verbAllWorks
	case line == "all links work", line == "a link is cut":
		c.verb, c.negated = &verbLinksWork, words[0] == "a"
	case line == "a value is chosen", line == "no value is chosen":
		c.verb, c.negated = &verbChosen, words[0] == "no"
	case line == "a write was lost":
		c.verb = &verbWriteLost
	case line == "a write is missing":
		c.verb = &verbWriteMissing
	case line == "an answer was wrong", line == "no answer was wrong":
		c.verb, c.negated = &verbWrongResponse, words[0] == "no"
	case line == "a read was stale", line == "no read was stale":
		c.verb, c.negated = &verbStaleRead, words[0] == "no"
	case line == "an old write was taken", line == "an old write was refused":
		c.verb, c.object = &verbOldWrite, words[len(words)-1]
	case line == "an invariant broke":
		c.verb = &verbBroke
	case len(words) == 2 && words[1] == "broke":
		c.verb, c.object = &verbBroke, words[0]
	}
	return c.verb != nil
}

// parseNot reads an optional "not", and returns the words after it.
func (c *clause) parseNot(words []string) []string {
	if len(words) > 0 && words[0] == "not" {
		c.negated = !c.negated
		return words[1:]
	}
	return words
}

// parseVerb reads the verb, and returns the words after it.
func (c *clause) parseVerb(words []string) ([]string, error) {
	if len(words) == 0 {
		return nil, errors.New("a verb is missing after the node or client, for example: n2 is leader")
	}
	name, rest := words[0], words[1:]
	switch {
	case name == "are":
		name = "is"
	case name == "have":
		name = "has"
	case name == "gave" && len(rest) > 0 && rest[0] == "up":
		name, rest = "gave-up", rest[1:]
	}
	var known []string
	for i := range verbs {
		if verbs[i].isForClients != c.subject.isClient {
			continue
		}
		if verbs[i].name == name {
			c.verb = &verbs[i]
			return rest, nil
		}
		known = append(known, verbs[i].name)
	}
	return nil, errors.New("the verb must be one of " + strings.Join(known, ", ") + ", not " + name)
}

// parseObject reads the words after the verb: the object and the other node.
func (c *clause) parseObject(words []string) (err error) {
	if n := len(words); c.verb.preposition != "" && n > 1 && words[n-2] == c.verb.preposition {
		if c.peer = parseNodeID(words[n-1]); c.peer == consensus.None {
			return errors.New("write a node after \"" + c.verb.preposition + "\", such as n2")
		}
		words = words[:n-2]
	}

	if len(words) == 2 && c.verb.name == "has" && (words[1] == "votes" || words[1] == "promises") {
		if c.voteCount, err = strconv.Atoi(words[0]); err != nil {
			return errors.New("write a number before \"" + words[1] + "\"")
		}
		c.verb, words = &verbVotes, nil
	}
	if len(words) > 0 && c.verb.objectHint != "" {
		c.object = strings.TrimPrefix(words[0], `"`)
		words = words[1:]
	}

	switch {
	case len(words) > 0:
		return errors.New("\"" + strings.TrimPrefix(words[0], `"`) + "\" is one word too many after \"" + c.verb.name + "\"")
	case c.object == "" && c.verb.objectHint != "" && !c.verb.isEvent:
		return errors.New("\"" + c.verb.name + "\" must be followed by " + c.verb.objectHint)
	}
	return nil
}

// parse reads the subject, and returns the words after it.
func (s *subject) parse(words []string) ([]string, error) {
	if len(words) == 0 {
		return nil, errNoFact
	}
	if s.id = parseNodeID(words[0]); s.id != consensus.None {
		s.isClient = s.id.IsClient()
		return words[1:], nil
	}

	n, err := strconv.Atoi(words[0])
	switch {
	case words[0] == "a":
		n = 1
	case words[0] == "no":
		n = 1
		s.isNone = true
	case words[0] == "all":
		n = 0
	case err != nil || n < 1:
		return nil, errors.New("a fact begins with a node or a client: " +
			"n2, c1, a node, 3 nodes, all nodes, no node, a client, not " + strings.TrimPrefix(words[0], `"`))
	}
	s.minCount = n

	if len(words) > 1 {
		switch words[1] {
		case "node", "nodes":
			return words[2:], nil
		case "client", "clients":
			s.isClient = true
			return words[2:], nil
		}
	}
	return nil, errors.New("\"" + words[0] + "\" must be followed by node, nodes, client or clients")
}

// parseNodeID reads a name such as n2 or c1. It returns None for anything else.
func parseNodeID(word string) consensus.NodeID {
	if len(word) < 2 {
		return consensus.None
	}
	n, err := strconv.Atoi(word[1:])
	switch {
	case err != nil || n < 1:
	case (word[0] == 'n' || word[0] == 'N') && n <= consensus.NodesMax:
		return consensus.NodeID(n)
	case (word[0] == 'c' || word[0] == 'C') && n <= consensus.ClientsMax:
		return consensus.Client(n)
	}
	return consensus.None
}

// CheckNames returns an error if the fact names a node, role, message, rule or invariant that the run does not have.
// The error is a sentence without a full stop.
func (f *Fact) CheckNames(run *view.Run) error {
	st := run.State(run.Len()) // nodes can be added during a run
	for i := range f.clauses {
		c := &f.clauses[i]
		for _, id := range []consensus.NodeID{c.subject.id, c.peer} {
			if id != consensus.None && st.Node(id) == nil && st.Client(id) == nil {
				return errors.New("the run has no " + id.String())
			}
		}
		if c.object == "" {
			continue
		}
		if names, isRestricted := c.allowedObjects(run); isRestricted && !slices.Contains(names, c.object) {
			list := strings.Join(names, ", ")
			return errors.New("\"" + c.verb.name + "\" must be followed by one of " + list + ", not " + c.object)
		}
	}
	return nil
}

// allowedObjects returns the names that may follow the verb of the clause in a run. isRestricted is false if any text may.
func (c *clause) allowedObjects(run *view.Run) (names []string, isRestricted bool) {
	protocol := run.Protocol
	switch {
	case c.verb.name == "is":
		names = []string{"up", "down"}
		for i := range protocol.Roles {
			names = append(names, protocol.Roles[i].Name)
		}
	case c.verb.name == "sent" || c.verb.name == "received":
		for i := range protocol.Messages {
			names = append(names, protocol.Messages[i].Name)
		}
	case c.verb.name == "used":
		for i := range protocol.Rules {
			names = append(names, protocol.Rules[i].ID)
		}
	case c.verb == &verbBroke:
		for i := range protocol.Invariants {
			names = append(names, protocol.Invariants[i].ID)
		}
	default:
		return nil, false
	}
	return names, true
}
