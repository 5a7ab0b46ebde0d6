package narrate

import (
	"sort"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// describeData says what a leader that reaches a quorum does with the clients' commands. It returns "" if it has neither
// an open command nor one that was decided recently.
func (c *clusterFacts) describeData() string {
	if c.Parameter(c.state, scenario.Pace, consensus.None, consensus.None) > 0 {
		// A sentence for each command would change too fast to be read.
		if d := recentDecision(c.Run, c.cursor); d != nil && d.CommandsSoFar > 0 {
			return c.Lang.Count(slotsKey(c.Run, "status.busy"), int(d.CommandsSoFar), "leads", c.leaderClause())
		}
		return ""
	}

	i := shape.OpenIndex(c.state, c.leader)
	if i == 0 {
		return DescribeDecision(c.Run, c.cursor, c.state)
	}

	cell := c.leader.At(i)
	choice := c.choice(i)
	if choice.Chosen && choice.Ballot == cell.Term {
		return c.Lang.Count("single.chosen-unknown", 1, "command", wording.HeadlineCommand(c.Run, cell), "names", c.Name(c.leader.ID))
	}

	counted := c.Count(c.cursor, c.state, c.leader, i)
	key, replies := "status.replicates", "scene.tally.acks"
	switch {
	case shape.Of(c.Run).Traits().HasPromises:
		key, replies = "status.replicates-slots", "scene.tally.acceptances"
	case c.HasPlugin() && len(c.leader.Peers) == 0:
		key = "status.replicates-uncounted"
	case counted.IsOldTerm && cell.Client == consensus.None:
		key = "status.old-change"
	case counted.IsOldTerm && c.wasDecided(cell, i):
		key = "status.old-entry-committed"
	case counted.IsOldTerm:
		key = "status.old-entry"
	case cell.Client == consensus.None:
		key = "status.reconfigures"
	}

	acks := counted.Acks.Intersect(counted.Quorums.Acceptors)
	count := c.Lang.Count(replies, acks.Len(), "needed", strconv.Itoa(counted.Quorums.DecisionSize))
	return c.Lang.Get(key, append(c.textArgs, "command", wording.HeadlineCommand(c.Run, cell), "count", count)...)
}

// wasDecided reports whether some node has already committed this entry at index i.
func (c *clusterFacts) wasDecided(entry trace.Cell, i consensus.Index) bool {
	decision, last := c.LastDecision(c.cursor)
	return i <= last && view.NodesWithEntry(c.state, entry, i).Has(decision.Node)
}

// describeSlot names the value that is chosen in the slot of the proposers, or else in the slot before it: ballots start
// over in each slot. It returns "" if there is neither.
func (c *clusterFacts) describeSlot() string {
	var slot consensus.Index
	for _, id := range c.candidates.Members() {
		slot = max(slot, c.state.Node(id).PromisedSlot)
	}

	var proposers consensus.NodeSet
	var ballot consensus.Term
	for _, id := range c.candidates.Members() {
		if n := c.state.Node(id); n.PromisedSlot == slot && slot > n.Commit && !n.At(slot).Chosen {
			proposers.Add(id)
			ballot = max(ballot, n.Term)
		}
	}
	if slot == 0 || proposers.Len() == 0 {
		return ""
	}

	for back, key := range [...]string{"status.chosen-unknown", "status.next-slot"} {
		if choice := c.choice(slot - consensus.Index(back)); choice.Chosen && choice.Value.Client.IsClient() {
			if c.HidesSlots() {
				key = "single.chosen-unknown"
			}
			return c.Lang.Count(key, proposers.Len(), "command", wording.HeadlineCommand(c.Run, choice.Value), "names", c.Names(proposers),
				"slot", strconv.Itoa(int(slot)), "term", c.TermText(ballot))
		}
	}
	return ""
}

// latestOptionalRule returns the last event of an option's rule for which matches is true, if it is still news.
func (c *clusterFacts) latestOptionalRule(matches func(event int) bool) (event int, ok bool) {
	end := c.Index.SynopsisCountBefore(c.cursor.Events)
	for k := end - 1; k >= max(0, end-newsLinesMax); k-- {
		i := int(c.Index.Synopsis[k].Event)
		e := c.Event(i)
		if e.Kind == trace.Invoke {
			break
		}
		if r := c.Rule(e.RuleNumber()); e.Kind == trace.Rule && r != nil && r.Option != "" && matches(i) {
			return i, isLatestNews(c.Run, i, c.cursor)
		}
	}
	return 0, false
}

// describeUnavailable reports the request that a coordinator has just refused for lack of replicas, or returns "".
func (c *clusterFacts) describeUnavailable() string {
	if c.Parameter(c.state, scenario.Pace, consensus.None, consensus.None) > 0 {
		return "" // a sentence for each request would change too fast to be read
	}
	i, ok := c.latestOptionalRule(func(i int) bool { return sendsNegativeReply(c.Run, i) || c.settlesHint(i) })
	if !ok || c.settlesHint(i) { // a later delivery takes its place
		return ""
	}
	e := c.Event(i)
	return c.Lang.Get("status.unavailable", "node", c.Name(e.Node), "client", c.Name(e.Peer))
}

// settlesHint reports whether Rule event i deletes a hint after its ack. A hint that a newer one replaces has no such rule.
func (c *clusterFacts) settlesHint(i int) bool {
	if i+1 >= c.cursor.Events {
		return false
	}
	next := c.Event(i + 1)
	return next.Kind == trace.Hint && next.IsHintRemoved() && next.HintedReplica().IsNode() && next.Term == c.Event(i).Term
}

// describeHints reports the hints that are waiting, or else the one that was just delivered, or returns "".
func (c *clusterFacts) describeHints() string {
	var waiting []view.Hint
	var holders consensus.NodeSet
	for i := range c.state.Nodes {
		id := c.state.Nodes[i].ID
		if hints := c.Hints(c.cursor.Events, id); len(hints) > 0 {
			waiting = append(waiting, hints...)
			holders.Add(id)
		}
	}
	if len(waiting) > 0 {
		return c.Lang.Count("status.hints", len(waiting), "holders", c.Names(holders), "names", c.Names(view.ReplicasOf(waiting)),
			"command", wording.HeadlineCommand(c.Run, waiting[0].Cell))
	}
	i, ok := c.latestOptionalRule(c.settlesHint)
	if !ok {
		return ""
	}
	hint := c.Event(i + 1)
	return c.Lang.Get("status.hint-delivered", "node", c.Name(hint.Node), "replica", c.Name(hint.HintedReplica()),
		"command", wording.HeadlineCommand(c.Run, trace.Cell{Client: hint.Peer, Seq: hint.Seq()}))
}

// recentDecision returns the last decision before the cursor. It returns nil if a fault, a repair or an election came later.
func recentDecision(run *view.Run, at view.Cursor) *view.Decision {
	decisions := run.Index.Decisions
	n := sort.Search(len(decisions), func(i int) bool { return int(decisions[i].Event) >= at.Events })
	if n == 0 {
		return nil
	}
	for _, kind := range []view.MarkKind{view.MarkFault, view.MarkRepair, view.MarkElection} {
		if kind == view.MarkElection && leadershipOf(run).changesRoutinely {
			continue // every decision brings a new proposer
		}
		if marks := run.Index.EventsByMark[kind]; view.CountBefore(marks, at.Events) > view.CountBefore(marks, int(decisions[n-1].Event)) {
			return nil
		}
	}
	return &decisions[n-1]
}

// DescribeDecision names the client's command that was decided recently, and counts its copies. It returns "" if there is
// none.
func DescribeDecision(run *view.Run, at view.Cursor, st *trace.State) string {
	d := recentDecision(run, at)
	if d == nil {
		return ""
	}
	return shape.Of(run).DescribeDecision(shape.Moment{Run: run, Cursor: at, State: st}, d)
}

// ghostTextArgs returns the placeholders of a text about a ghost.
func ghostTextArgs(run *view.Run, g view.Ghost) []string {
	write, read := &run.Index.Requests[g.Write], &run.Index.Requests[g.Read]
	command := wording.HeadlineCommand(run, trace.Cell{Client: write.Client, Seq: write.Seq})
	return []string{"command", command, "client", run.Name(write.Client), "reader", run.Name(read.Client)}
}

// describeGhost returns a headline about the last ghost, as long as nothing else has happened. Otherwise it returns "".
func describeGhost(run *view.Run, at view.Cursor) string {
	ghosts := run.Index.GhostsBefore(at.Events)
	if n := len(ghosts); n > 0 && isLatestNews(run, int(ghosts[n-1].DecisionEvent), at) {
		return run.Lang.Get("status.ghost", ghostTextArgs(run, ghosts[n-1])...)
	}
	return ""
}
