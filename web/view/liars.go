package view

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// liarIndex is the part of index that holds the events about liars.
type liarIndex struct {
	liarEvents     []uint32         // a node starts or stops lying
	evidenceEvents []uint32         // an honest node gets proof of a lie
	evidenceRule   consensus.RuleID // fires when a node gets such a proof; 0: the algorithm has none
}

// add indexes event i. after is the state that includes the event.
func (x *liarIndex) add(i int, e *trace.Event, after *trace.State) {
	switch n := after.Node(e.Node); {
	case n == nil:
	case e.Kind == trace.Liar:
		x.liarEvents = append(x.liarEvents, uint32(i))
	case e.Kind == trace.Rule && e.Rule == x.evidenceRule && x.evidenceRule != 0 && !n.WasLiar:
		x.evidenceEvents = append(x.evidenceEvents, uint32(i))
	}
}

// Liars returns the nodes that lie in a state.
func Liars(st *trace.State) consensus.NodeSet {
	return nodesWhere(st, func(n *trace.Node) bool { return n.Lies != nil })
}

// Audience returns the other nodes to which a node tells a lie.
func Audience(st *trace.State, liar *trace.Node, lie consensus.Lie) consensus.NodeSet {
	return nodesWhere(st, func(n *trace.Node) bool { return n.ID != liar.ID && liar.Lies.To(n.ID) == lie })
}

// ProvenLiars returns the nodes whose lies are proven at the cursor: by the evidence of an honest node, or by the
// messages of all nodes together.
func (s *Run) ProvenLiars(at Cursor) (set consensus.NodeSet) {
	evidence := s.index.liars.evidenceEvents
	for _, i := range evidence[:countBefore(evidence, at.Events)] {
		set.Add(s.Event(int(i)).Peer)
	}
	if s.protocol().IsByzantine() {
		violations := s.index.marks[MarkViolation]
		for _, i := range violations[:countBefore(violations, at.Events)] {
			if e := s.Event(int(i)); s.blamesLiar(e) {
				set.Add(e.Node)
			}
		}
	}
	return set
}

// blamesLiar reports whether a violation names a liar.
func (s *Run) blamesLiar(e *trace.Event) bool {
	all := s.protocol().Invariants
	return int(e.Sub) < len(all) && all[e.Sub].IdentifiesLiar
}

// LieTitle returns what a lie is called, and what a liar then does in this algorithm.
func (s *Run) LieTitle(lie consensus.Lie) (title, description string) {
	if info := s.protocol().LieInfo(lie); info != nil {
		return texts.Say(info.Title), texts.Say(info.Description)
	}
	return texts.Get("lie.honest"), texts.Get("lie.honest.says")
}

// IsForged reports whether a liar has made up an entry, or has changed its command.
func (s *Run) IsForged(c trace.Cell) bool {
	if c.Client == consensus.None {
		return c.Seq == consensus.SeqRed
	}
	return len(s.index.liars.liarEvents) > 0 && c.Hash == uint32(consensus.Hash(consensus.Forge([]byte(s.Command(c.Client, c.Seq)))))
}

// CellCommand returns the command of an entry, including a liar's changes. It returns "" if the command is not known.
func (s *Run) CellCommand(c trace.Cell) string {
	command := s.Command(c.Client, c.Seq)
	if s.IsForged(c) {
		return string(consensus.Forge([]byte(command)))
	}
	return command
}

// CellText is EntryText for an entry that may be forged.
func (s *Run) CellText(c trace.Cell) string {
	if s.Source.FromLogs {
		return s.importedEntryText(c)
	}
	if c.Client != consensus.None && s.IsForged(c) {
		return texts.Get("entry.forged", "client", s.Name(c.Client), "command", quoteText(s.CellCommand(c), commandRunesMax))
	}
	return s.EntryText(c.Client, c.Seq)
}

// liarChangeSentence describes an event with which a node starts or stops lying.
func (s *Run) liarChangeSentence(e *trace.Event) string {
	lie := consensus.Lie(e.Sub)
	audience := s.Names(e.NodeSet())
	if lie == consensus.Invent {
		audience = texts.Get("lie.clients")
	} else if e.NodeSet().Len() == 0 {
		audience = texts.Get("lie.everybody")
	}
	if lie == consensus.Honest {
		return texts.Get("event.honest", "node", s.Name(e.Node), "names", audience)
	}
	_, description := s.LieTitle(lie)
	return texts.Join(texts.Get("event.liar", "node", s.Name(e.Node), "names", audience), description)
}

// lyingMessageSentence describes the message of event i, which is a lie, and what the lie needs to succeed.
func (s *Run) lyingMessageSentence(i int, e *trace.Event) string {
	lie := consensus.Lie(e.Rule)
	args := []string{"from", s.Name(e.Node), "to", s.Name(e.Peer), "message", s.MessageName(e.Sub), "termword", s.TermWord(), "term", s.TermText(e.Term)}
	text := texts.Or("event.lie."+lie.String(), texts.Get("event.lie"), args...)
	switch {
	case !s.Protocol.IsByzantine():
		return texts.Join(text, texts.Get("lie.believed", args...))
	case lie == consensus.TwoFaced && e.Flags&consensus.FlagPayload != 0:
		return texts.Join(text, s.describeMissingVotes(i, e.Node))
	}
	return text
}

// describeMissingVotes returns a sentence about how many more honest votes a two-faced proposer needs at event i to
// get both of its blocks decided.
func (s *Run) describeMissingVotes(i int, liar consensus.NodeID) string {
	st := trace.NewState(len(s.head.Nodes), 0)
	liarEvents := s.index.liars.liarEvents
	for _, change := range liarEvents[:countBefore(liarEvents, i)] {
		st.Apply(s.Event(int(change)))
	}
	var deceived, undeceived consensus.NodeSet // both hold only honest nodes
	for _, n := range st.Nodes {
		if n.Lies != nil {
			continue
		}
		if st.Node(liar).Lies.To(n.ID) == consensus.Honest {
			undeceived.Add(n.ID)
		} else {
			deceived.Add(n.ID)
		}
	}
	key, smaller, larger := "lie.needs-red", deceived, undeceived
	if smaller.Len() > larger.Len() {
		key, smaller, larger = "lie.needs-true", larger, smaller
	}
	missing := consensus.TwoThirds(len(st.Nodes)) - Liars(st).Len() - smaller.Len()
	if missing <= 0 {
		return texts.Get("lie.enough")
	}
	return texts.Count(key, missing, "names", s.Names(larger))
}

// byzantineHeadline is the headline of an algorithm that tolerates liars, while no promise is broken.
func (s *Run) byzantineHeadline(at Cursor, st *trace.State) string {
	quorums, liars := s.Quorums(st), Liars(st)
	var highestTermNode *trace.Node
	var notSilent consensus.NodeSet
	for i := range st.Nodes {
		n := &st.Nodes[i]
		if n.Up && (highestTermNode == nil || n.Term > highestTermNode.Term) {
			highestTermNode = n
		}
		if n.Up && (len(st.Nodes) == 1 || Audience(st, n, consensus.Silent).Len() < len(st.Nodes)-1) {
			notSilent.Add(n.ID)
		}
	}
	args := []string{"nodes", itoa(int64(len(st.Nodes))), "majority", itoa(int64(quorums.DecisionSize))}
	if notSilent.Len() < quorums.DecisionSize {
		return texts.Count("status.silent", len(st.Nodes)-notSilent.Len(), args...)
	}
	if len(st.Groups) > 0 && s.electableNodes(st).Len() == 0 {
		return texts.Get("status.no-group", args...)
	}
	name, headline := "leads", s.Protocol.Headlines.Leader
	if !notSilent.Has(highestTermNode.Leader) {
		name, headline = "idle", s.Protocol.Headlines.Idle
	}
	roundSentence := s.fillHeadline(name, headline, []string{"node", s.Name(highestTermNode.Leader), "term", s.TermText(highestTermNode.Term)})
	switch proven, tolerated := s.ProvenLiars(at), consensus.LiarsMax(len(st.Nodes)); {
	case liars.Len() > tolerated:
		return texts.Count("status.too-many-liars", liars.Len(), append(args, "tolerated", itoa(int64(tolerated)))...)
	case proven.Len() > 0:
		return texts.Join(texts.Count("status.found-out", proven.Len(), "names", s.Names(proven)), roundSentence)
	}
	return roundSentence
}

// provenLiarsSentence names the nodes that are to blame for a broken promise, or is "".
func (s *Run) provenLiarsSentence(at Cursor) string {
	if proven := s.ProvenLiars(at); proven.Len() > 0 {
		return texts.Count("status.guilty", proven.Len(), "names", s.Names(proven))
	}
	return ""
}

// ReceivedValues returns what a node has received since the last command of a client. The result has two texts for each
// sender: the values that it proposed, and the values that it voted for.
func (s *Run) ReceivedValues(at Cursor, id consensus.NodeID) [][2]string {
	statementRule, _ := s.protocol().Rule(s.protocol().Byzantine.StatementRule)
	values := make([][2][]string, s.Setup.Nodes)
	for i := at.Events - 1; i >= 0 && s.Event(i).Kind != trace.Invoke; i-- {
		e := s.Event(i)
		if e.Kind != trace.Rule || e.Rule != statementRule || e.Node != id {
			continue
		}
		signer := e.A
		if signer < 1 || int(signer) > len(values) {
			continue
		}
		value := s.shortEntryText(e.Peer, e.B)
		if e.Sub >= consensus.PrevoteNil {
			value = texts.Get("game.nil")
		}
		if list := &values[signer-1][min(e.Sub, consensus.Prevote)]; !slices.Contains(*list, value) {
			*list = append(*list, value)
		}
	}
	joined := make([][2]string, len(values))
	for i := range values {
		for kind, list := range values[i] {
			slices.Reverse(list)
			joined[i][kind] = cmp.Or(strings.Join(list, ", "), "–")
		}
	}
	return joined
}
