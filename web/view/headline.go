package view

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Headline says in one or two sentences what is going on at the cursor, for beginners.
func (s *Run) Headline(at Cursor) string {
	if at.T == 0 {
		at = s.Moment(0) // nodes that have not started yet are not down
	}
	if b, ok := s.AlarmingBreach(at); ok { // a notice on the page gives the details
		if b.Trap.Headline != "" {
			return b.Trap.Headline
		}
		if b.Index > 0 && b.Nodes[1].IsNode() {
			return texts.Join(texts.Get("status.broken-at", "name", b.Name, "node", s.Name(b.Nodes[0]), "peer", s.Name(b.Nodes[1]),
				"indexword", s.IndexWord(), "index", FormatInt(s.WholeIndex(b.Index))), s.guiltySentence(at))
		}
		return texts.Get("status.broken", "name", b.Name)
	}
	st := s.State(at.Events)
	if lost := s.describeLostExclusion(st); lost != "" {
		return lost
	}
	if wrong := s.wrongAnswers(at); len(wrong) > 0 {
		e := s.Event(int(wrong[len(wrong)-1].Answer))
		return texts.Get("status.wrong-answer", "client", s.Name(e.Node), "command", s.Command(e.Node, e.B), "result", texts.Answer(s.Text(e.D)))
	}
	if s.Source.Real {
		return s.realHeadline(st)
	}
	if s.protocol().IsByzantine() {
		return s.byzantineHeadline(at, st)
	}
	return s.newCluster(at, st).headline()
}

// cluster holds the facts from which the headline of a run without broken promises is chosen.
type cluster struct {
	*Run
	at      Cursor
	state   *trace.State
	quorums consensus.Quorums

	leader    *trace.Node    // nil if no node leads
	term      consensus.Term // the leader's term; without a leader, the highest term
	canCommit bool           // the leader reaches a quorum
	needed    int            // the size of the quorum that is needed now: to commit, or else to elect a leader

	voters, up    consensus.NodeSet
	candidates    consensus.NodeSet // see Run.seekers
	candidateTerm consensus.Term
	obstacle      string          // why no candidate can win; "" if one can
	decided       consensus.Index // the highest commit index of all nodes

	args []string // the placeholders that most headlines have
}

// newCluster collects the facts about the cluster at the cursor.
func (s *Run) newCluster(at Cursor, st *trace.State) *cluster {
	c := &cluster{Run: s, at: at, state: st, quorums: s.Quorums(st)}
	term, leader := s.Leader(st)
	c.term, c.leader, c.needed = term, st.Node(leader), c.quorums.Lead
	if c.leader != nil {
		c.canCommit, c.needed = s.canDecide(st, c.leader), c.quorums.Decide
	}
	c.voters = consensus.FirstNodes(len(st.Nodes))
	if len(s.Protocol.Operations) > 0 {
		c.voters = c.quorums.Voters()
	}
	c.up = nodesThat(st, func(n *trace.Node) bool { return n.Up })
	c.candidates, c.candidateTerm = s.seekers(st)
	c.obstacle = s.whyNobodyWins(st, c.candidates)
	for i := range st.Nodes {
		c.decided = max(c.decided, st.Nodes[i].Commit)
	}

	if c.leader == nil && c.candidates.Len() > 0 || c.proposersCompete() {
		term = c.candidateTerm
	}
	c.args = []string{
		"node", s.Name(leader), "names", s.Names(c.candidates), "termword", s.TermWord(), "term", s.TermText(term),
		"decided", FormatInt(int64(c.decided)), "down", itoa(int64(c.down())), "nodes", itoa(int64(c.voters.Len())),
		"majority", itoa(int64(c.needed)),
	}
	return c
}

// down returns the number of voters that are down.
func (c *cluster) down() int { return c.voters.Minus(c.up).Len() }

// proposersCompete reports whether several nodes propose, in an algorithm without lasting leaders.
func (c *cluster) proposersCompete() bool { return c.Protocol.Leaderless && c.candidates.Len() > 1 }

// quorumKey returns the key of a text, or of its variant for a quorum that is not a majority.
func (c *cluster) quorumKey(key string) string {
	if c.needed != c.voters.Len()/2+1 && !c.quorums.Joint() {
		return key + "-quorum"
	}
	return key
}

// headline describes the most important fact about the cluster.
func (c *cluster) headline() string {
	if c.canCommit && !c.Protocol.Leaderless && c.candidates.Len() > 0 && isOvertaken(c.state, c.leader, c.quorums) {
		return cmp.Or(c.obstacle, texts.Get("status.passed", "node", c.Name(c.leader.ID), "termword", c.TermWord(),
			"term", c.TermText(c.term), "names", c.Names(c.candidates), "newer", c.TermText(c.candidateTerm)))
	}
	if text := cmp.Or(c.describeMissingQuorum(), c.describeLeaders(c.state, c.quorums)); text != "" {
		return text
	}
	switch {
	case c.proposersCompete():
		return c.fillHeadline("seeks-many", c.Protocol.Headlines.SeeksMany, c.args)
	case c.leader == nil:
		return c.describeElection()
	case !c.canCommit:
		return c.describeBlockedLeader()
	}
	return c.describeLeader()
}

// describeMissingQuorum says why no quorum can form. It returns "" if one can.
func (c *cluster) describeMissingQuorum() string {
	q, running := c.quorums, nodesThat(c.state, Runs)
	isQuorum := q.Elects
	if c.leader != nil {
		isQuorum = q.Decides
	}
	switch {
	case c.isMajorityGone(c.state):
		return texts.Get("status.gone")
	case !isQuorum(c.up) && q.Joint():
		return texts.Get("status.no-majority-joint", c.args...)
	case !isQuorum(c.up):
		return texts.Count(c.slotsKey("status.no-majority"), c.needed-c.up.Intersect(q.Among).Len(), c.args...)
	case !isQuorum(running):
		paused := c.up.Minus(running).Intersect(c.voters)
		return texts.Count("status.paused-majority", paused.Len(), "names", c.Names(paused))
	case c.canCommit || c.electable(c.state).Len() > 0:
		return ""
	case c.Members(c.state) != consensus.Membership{Voters: c.state.Founders}:
		return texts.Get("status.no-voter")
	}
	return texts.Get("status.no-group", "majority", itoa(int64(q.Lead)), "nodes", itoa(int64(c.voters.Len())))
}

// describeElection is the headline of a cluster without a leader.
func (c *cluster) describeElection() string {
	h := &c.Protocol.Headlines
	pollers := nodesThat(c.state, func(n *trace.Node) bool { return Runs(n) && c.Role(n.Role).Polls })
	switch {
	case c.obstacle != "":
		return c.obstacle
	case c.candidates.Len() == 1:
		return c.fillHeadline("seeks-one", h.SeeksOne, c.args)
	case c.isSplitVote(c.state, c.candidates, c.candidateTerm):
		split := texts.Get("status.split-vote", "majority", itoa(int64(c.quorums.Lead)))
		return texts.Join(c.fillHeadline("seeks-many", h.SeeksMany, c.args), split)
	case c.candidates.Len() > 1:
		return c.fillHeadline("seeks-many", h.SeeksMany, c.args)
	case pollers.Len() > 0:
		return cmp.Or(c.whyNobodyWins(c.state, pollers), texts.Count("status.polls", pollers.Len(), "names", c.Names(pollers)))
	case c.LacksRoles():
		return texts.Get("status.no-notes")
	case c.term == 0:
		return c.fillHeadline("beginning", h.Beginning, c.args)
	}
	return c.withDecided("idle", h.Idle, c.decided, c.args)
}

// describeBlockedLeader says why the leader cannot commit, and which nodes can replace it.
func (c *cluster) describeBlockedLeader() string {
	successor := ""
	winners := c.candidates.Intersect(c.electable(c.state))
	if winners.Len() > 0 && c.candidateTerm > c.term && c.obstacle == "" {
		successor = texts.Count("status.successor", winners.Len(), "names", c.Names(winners))
	}
	listeners := c.listeners(c.state, c.leader.ID)
	allListen := nodesThat(c.state, Runs).Intersect(c.quorums.Voters()).Minus(listeners).Len() == 0
	switch {
	case !Runs(c.leader):
		return texts.Join(texts.Get("status.paused", c.args...)+texts.Get("list.stop"), successor)
	case c.Protocol.Leaderless:
		return texts.Get("status.proposer-alone", c.args...)
	case successor != "":
		return texts.Join(texts.Get(c.quorumKey("status.cut-off"), c.args...)+texts.Get("list.stop"), successor)
	case allListen && !c.isOn(c.state, consensus.CuresStuckLeader):
		return texts.Get("status.deaf-stays", c.args...)
	case c.quorums.Decides(listeners):
		return texts.Get("status.deaf", c.args...)
	}
	return texts.Get(c.quorumKey("status.leader-alone"), c.args...)
}

// describeLeader is the headline of a cluster whose leader reaches a quorum.
func (c *cluster) describeLeader() string {
	leads := c.Protocol.Headlines.Leads
	switch {
	case c.stalledLeader(c.state, c.at.T) == c.leader.ID && !c.WritesInBackground(c.state, c.leader):
		return texts.Get("status.stalled", c.args...)
	case c.quorums.Joint():
		return texts.Join(c.fillHeadline("leads", leads, c.args), texts.Get("status.joint"))
	case c.down() > 0:
		down := texts.Count(c.quorumKey("status.down"), c.down(), c.args...)
		return texts.Join(c.withDecided("leads", leads, c.decided, c.args), down)
	}
	if deposed := c.describeDeposal(c.at, c.leader.ID); deposed != "" {
		return texts.Join(c.fillHeadline("leads", leads, c.args), deposed)
	}
	return c.withDecided("leads", leads, c.decided, c.args)
}

// describeLeaders says which of several leaders can commit. It returns "" when there are not several, and
// for algorithms in which several nodes may propose.
func (s *Run) describeLeaders(st *trace.State, q consensus.Quorums) string {
	var leaders []*trace.Node
	for i := range st.Nodes {
		if n := &st.Nodes[i]; n.Up && s.Role(n.Role).Leads {
			leaders = append(leaders, n)
		}
	}
	if len(leaders) < 2 || s.protocol().Leaderless {
		return ""
	}
	slices.SortStableFunc(leaders, func(a, b *trace.Node) int { return cmp.Compare(a.Term, b.Term) })
	if q.Lead+q.Decide <= q.Among.Len() { // the quorums need not overlap, so two leaders can both commit
		var set consensus.NodeSet
		for _, n := range leaders {
			set.Add(n.ID)
		}
		return texts.Get("status.split-brain", "names", s.Names(set))
	}
	clauses := ""
	for i, n := range leaders {
		key := "status.outdated"
		switch {
		case !Runs(n):
			key = "status.paused"
		case !s.canDecide(st, n) && q.Decide == q.Among.Len()/2+1:
			key = "status.cut-off"
		case !s.canDecide(st, n):
			key = "status.cut-off-quorum"
		case i == len(leaders)-1:
			key = s.slotsKey("status.can-commit")
		}
		clause := texts.Get(key, "node", s.Name(n.ID), "termword", s.TermWord(), "term", s.TermText(n.Term), "majority", itoa(int64(q.Decide)))
		if i == 0 {
			clauses = clause
		} else {
			clauses = texts.Clauses(clauses, clause)
		}
	}
	key := "status.leaders"
	if len(leaders) == 2 {
		key = "status.two-leaders"
	}
	return texts.Get(key, "n", itoa(int64(len(leaders))), "each", clauses)
}

// slotsKey returns the key of a text, or of its variant for logs that consist of slots.
func (s *Run) slotsKey(key string) string {
	if s.protocol().Slots {
		return key + "-slots"
	}
	return key
}

// withDecided is fillHeadline, followed by the protocol's sentence about what is decided.
func (s *Run) withDecided(name, headline string, decided consensus.Index, args []string) string {
	text := s.fillHeadline(name, headline, args)
	if more := s.protocol().Headlines.Decided; more != "" && decided > 0 {
		text = texts.Join(text, s.fillHeadline("decided", more, args))
	}
	return text
}

// fillHeadline fills in the placeholders of a protocol's headline. If that is "", it uses the page's text of that
// name.
func (s *Run) fillHeadline(name, headline string, args []string) string {
	if headline == "" {
		headline = texts.Get("status." + name)
	}
	return texts.Fill(texts.Say(headline), args...)
}

// seekers returns the nodes that try to become the leader, and their highest term. When terms are
// plain numbers, only nodes with the highest term count, because the others have already lost. A
// ballot belongs to one node, so then all of them count. In algorithms without lasting leaders,
// nodes that propose count too.
func (s *Run) seekers(st *trace.State) (set consensus.NodeSet, term consensus.Term) {
	hasBallots := s.Protocol.TermBase != 0
	for i := range st.Nodes {
		n := &st.Nodes[i]
		role := s.Role(n.Role)
		seeks := role.Seeks && !role.Leads && !role.Polls || s.Protocol.Leaderless && (role.Seeks || role.Leads)
		if !Runs(n) || !seeks || n.Term < term && !hasBallots {
			continue
		}
		if n.Term > term && !hasBallots {
			set = consensus.NodeSet{}
		}
		term = max(term, n.Term)
		set.Add(n.ID)
	}
	return set, term
}
