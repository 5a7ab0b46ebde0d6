package view

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// liarIndex has the events about liars, as a part of index.
type liarIndex struct {
	changes  []uint32         // the Liar events
	evidence []uint32         // the events with which an honest node got proof of a lie
	rule     consensus.RuleID // the rule that fires when a node gets such a proof; 0: the algorithm has none
}

// add indexes event i. after is the state that includes the event.
func (x *liarIndex) add(i int, e *trace.Event, after *trace.State) {
	switch n := after.Node(e.Node); {
	case n == nil:
	case e.Kind == trace.Liar:
		x.changes = append(x.changes, uint32(i))
	case e.Kind == trace.Rule && e.Rule == x.rule && x.rule != 0 && !n.Lied:
		x.evidence = append(x.evidence, uint32(i))
	}
}

// Liars returns the nodes that lie in a state.
func Liars(st *trace.State) consensus.NodeSet {
	return nodesThat(st, func(n *trace.Node) bool { return n.Lies != nil })
}

// Audience returns the other nodes to which a node tells a lie.
func Audience(st *trace.State, liar *trace.Node, lie consensus.Lie) consensus.NodeSet {
	return nodesThat(st, func(n *trace.Node) bool { return n.ID != liar.ID && liar.Lies.To(n.ID) == lie })
}

// Guilty returns the nodes whose lies are proven at the cursor: by the evidence of an honest node, or by the messages
// of all nodes together.
func (s *Run) Guilty(at Cursor) (set consensus.NodeSet) {
	evidence := s.index.liars.evidence
	for _, i := range evidence[:countBefore(evidence, at.Events)] {
		set.Add(s.Event(int(i)).Peer)
	}
	if s.protocol().IsByzantine() {
		violations := s.index.marks[MarkViolation]
		for _, i := range violations[:countBefore(violations, at.Events)] {
			if e := s.Event(int(i)); s.blames(e) {
				set.Add(e.Node)
			}
		}
	}
	return set
}

// blames reports whether a violation names a liar.
func (s *Run) blames(e *trace.Event) bool {
	all := s.protocol().Invariants
	return int(e.Sub) < len(all) && all[e.Sub].Blames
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
	return len(s.index.liars.changes) > 0 && c.Hash == uint32(consensus.Hash(consensus.Forge([]byte(s.Command(c.Client, c.Seq)))))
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
	if s.Source.Real {
		return s.realEntry(c)
	}
	if c.Client != consensus.None && s.IsForged(c) {
		return texts.Get("entry.forged", "client", s.Name(c.Client), "command", quoteText(s.CellCommand(c), commandMax))
	}
	return s.EntryText(c.Client, c.Seq)
}

// liarSentence describes an event with which a node starts or stops lying.
func (s *Run) liarSentence(e *trace.Event) string {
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

// lieSentence describes the message of event i, which is a lie, and says who would have to believe it.
func (s *Run) lieSentence(i int, e *trace.Event) string {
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

// describeMissingVotes says how many more honest votes a two-faced proposer needs at event i to get both of its blocks decided.
func (s *Run) describeMissingVotes(i int, liar consensus.NodeID) string {
	st := trace.NewState(len(s.head.Nodes), 0)
	changes := s.index.liars.changes
	for _, change := range changes[:countBefore(changes, i)] {
		st.Apply(s.Event(int(change)))
	}
	var sides [2]consensus.NodeSet // the honest nodes that are told the truth, and those that are not
	for _, n := range st.Nodes {
		if n.Lies == nil {
			sides[min(st.Node(liar).Lies.To(n.ID), 1)].Add(n.ID)
		}
	}
	key, smaller, larger := "lie.needs-red", sides[1], sides[0]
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
	q, liars := s.Quorums(st), Liars(st)
	var latest *trace.Node
	var speakers consensus.NodeSet
	for i := range st.Nodes {
		n := &st.Nodes[i]
		if n.Up && (latest == nil || n.Term > latest.Term) {
			latest = n
		}
		if n.Up && (len(st.Nodes) == 1 || Audience(st, n, consensus.Silent).Len() < len(st.Nodes)-1) {
			speakers.Add(n.ID)
		}
	}
	args := []string{"nodes", itoa(int64(len(st.Nodes))), "majority", itoa(int64(q.Decide))}
	if speakers.Len() < q.Decide {
		return texts.Count("status.silent", len(st.Nodes)-speakers.Len(), args...)
	}
	if len(st.Groups) > 0 && s.electable(st).Len() == 0 {
		return texts.Get("status.no-group", args...)
	}
	name, headline := "leads", s.Protocol.Headlines.Leads
	if !speakers.Has(latest.Leader) {
		name, headline = "idle", s.Protocol.Headlines.Idle
	}
	round := s.fillHeadline(name, headline, []string{"node", s.Name(latest.Leader), "term", s.TermText(latest.Term)})
	switch guilty, tolerated := s.Guilty(at), consensus.LiarsMax(len(st.Nodes)); {
	case liars.Len() > tolerated:
		return texts.Count("status.too-many-liars", liars.Len(), append(args, "tolerated", itoa(int64(tolerated)))...)
	case guilty.Len() > 0:
		return texts.Join(texts.Count("status.found-out", guilty.Len(), "names", s.Names(guilty)), round)
	}
	return round
}

// guiltySentence names the nodes that are to blame for a broken promise, or is "".
func (s *Run) guiltySentence(at Cursor) string {
	if guilty := s.Guilty(at); guilty.Len() > 0 {
		return texts.Count("status.guilty", guilty.Len(), "names", s.Names(guilty))
	}
	return ""
}

// Heard returns what a node has received since the last command of a client. The result has two texts for each sender:
// the values that it proposed, and the values that it voted for.
func (s *Run) Heard(at Cursor, id consensus.NodeID) [][2]string {
	holds, _ := s.protocol().Rule(s.protocol().Byzantine.Holds)
	values := make([][2][]string, s.Setup.Nodes)
	for i := at.Events - 1; i >= 0 && s.Event(i).Kind != trace.Invoke; i-- {
		e := s.Event(i)
		if e.Kind != trace.Rule || e.Rule != holds || e.Node != id || e.A < 1 || int(e.A) > len(values) {
			continue
		}
		value := s.shortEntry(e.Peer, e.B)
		if e.Sub >= consensus.PrevoteNil {
			value = texts.Get("game.nil")
		}
		if list := &values[e.A-1][min(e.Sub, consensus.Prevote)]; !slices.Contains(*list, value) {
			*list = append(*list, value)
		}
	}
	all := make([][2]string, len(values))
	for i := range values {
		for kind, list := range values[i] {
			slices.Reverse(list)
			all[i][kind] = cmp.Or(strings.Join(list, ", "), "–")
		}
	}
	return all
}
