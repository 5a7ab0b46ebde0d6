package trace

import (
	"slices"
	"sort"

	"parley/consensus"
)

// Apply changes the state by one event. An event that makes no sense (for an unknown node, or a message that is not in
// flight) changes only T.
func (s *State) Apply(e *Event) {
	s.T = e.T
	switch e.Kind {
	case Send, Deliver, Loss, Duplicate, Delay, Lie:
		s.applyNetwork(e)
	case Invoke, Retry, Response, Refuse, GiveUp:
		s.applyClient(e)
	case Cut, Heal, Partition, Parameter, Option, Switch:
		s.applyEnvironment(e)
	case Manual, Automatic:
		s.applyDelivery(e)
	case Violation:
		s.ViolationCount++
	case Pause, Wake:
		s.applyPause(e)
	case Added:
		if e.Node.IsNode() && int(e.Node) == len(s.Nodes)+1 {
			s.addNode()
		}
	case Boot, Wipe, Removed, Compact:
		if n := s.Node(e.Node); n != nil {
			s.applyNodeLifecycle(n, e)
		}
	case Served:
		s.applyServed(e)
	default:
		if n := s.Node(e.Node); n != nil {
			n.apply(e, len(s.Nodes))
			if s.Manual && e.Kind == TimerSet && e.Timer() < consensus.TimersMax {
				n.Timers[e.Timer()].Held = e.Deadline() - e.T
			}
		}
	}
}

// applyDelivery switches between manual and automatic delivery. What is released or resumed has an event of its own.
func (s *State) applyDelivery(e *Event) {
	if s.Manual = e.Kind == Manual; !s.Manual {
		return
	}
	for i := range s.Messages {
		if f := &s.Messages[i]; f.From.IsNode() && f.To.IsNode() && f.Due > e.T {
			f.StartPosition = f.Position(e.T)
			f.Start, f.Held = e.T, true
		}
	}
	for i := range s.Nodes {
		for id, t := range s.Nodes[i].Timers {
			s.Nodes[i].Timers[id].Held = max(t.Due-e.T, 0)
		}
	}
}

// applyPause begins or ends the pause of a client or a node.
func (s *State) applyPause(e *Event) {
	var pause Timer
	if e.Kind == Pause {
		pause.Due = e.Deadline()
		pause.Span = pause.Due - e.T
	}
	if c := s.Client(e.Node); c != nil {
		c.Pause = pause
	} else if n := s.Node(e.Node); n != nil {
		n.Pause = pause
	}
}

// applyNodeLifecycle applies the events of one node that also need the state of the cluster.
func (s *State) applyNodeLifecycle(n *Node, e *Event) {
	switch e.Kind {
	case Boot: // The node will report its snapshot, its replicas and its configuration again.
		n.clearVolatile()
		n.Up, n.UpOrDownSince, n.Exit = true, e.T, 0
		n.BootCount++
		n.SnapshotIndex = 0
		clear(n.Replicas[:])
		n.Members, n.MembersIndex = consensus.Membership{Voters: s.InitialNodes}, 0
	case Wipe:
		clear(n.Replicas[:])
		n.Term, n.PromisedSlot, n.Vote = 0, 0, consensus.None
		n.Log, n.SnapshotIndex, n.HighestChosen, n.Flushed = nil, 0, 0, 0
		n.Members, n.MembersIndex = consensus.Membership{Voters: s.InitialNodes}, 0
		s.Wiped.Add(n.ID)
	case Removed:
		s.Removed.Add(n.ID)
	case Compact:
		s.applySnapshot(n, e.Index())
	}
}

// applySnapshot records that a node has a snapshot up to index i. The snapshot can come from another node, so i may be
// beyond the node's own log. An index far beyond all logs is ignored.
func (s *State) applySnapshot(n *Node, i consensus.Index) {
	nearSomeLog := slices.ContainsFunc(s.Nodes, func(other Node) bool { return i <= other.LastIndex()+GapMax })
	if i > LogMax || !nearSomeLog {
		return
	}
	if i > n.LastIndex() {
		n.writableCell(i) // extends the log to i
	}
	n.SnapshotIndex = i
	n.Applied = max(n.Applied, i)
}

// applyServed records a write that the service outside the cluster has accepted. e.ID numbers the resources from 1.
func (s *State) applyServed(e *Event) {
	i := int(e.ID) - 1
	isKnownOrNextResource := i >= 0 && i <= len(s.ServedWrites)
	if e.Outcome() == ServedRefused || !isKnownOrNextResource || i >= ServedMax {
		return
	}
	if i == len(s.ServedWrites) {
		s.ServedWrites = append(s.ServedWrites, ServedWrite{})
	}
	s.ServedWrites[i] = ServedWrite{Client: e.Peer, TextID: e.TextID(), IsStale: e.Outcome() == ServedStale}
}

// applyNetwork applies an event of a message.
func (s *State) applyNetwork(e *Event) {
	switch e.Kind {
	case Send:
		s.addFlight(Flight{
			ID: e.ID, From: e.Node, To: e.Peer, Kind: e.MessageKind(), Flags: e.Flags, Lie: e.Lie(), Term: e.Term,
			SentAt: e.T, Start: e.T, Due: e.Arrival(), Size: e.MessageSize(),
		})
		if c := s.Client(e.Node); c != nil {
			c.AskedNode = e.Peer
		}
	case Duplicate:
		s.applyDuplicate(e)
	case Delay:
		if f := s.Flight(e.ID); f != nil {
			f.StartPosition = f.Position(e.T)
			f.Start, f.Due = e.T, e.Arrival()
			f.Held = false
		}
	case Lie:
		if f := s.Flight(e.ID); f != nil {
			f.Kind = e.MessageKind()
			f.Flags = e.Flags
			f.Term = e.Term
		}
	case Deliver:
		if i, ok := s.findFlight(e.ID); ok {
			s.Messages = slices.Delete(s.Messages, i, i+1)
		}
	case Loss:
		s.applyLoss(e)
	}
}

// applyDuplicate adds a copy of a message. The copy starts at the present position of the original.
func (s *State) applyDuplicate(e *Event) {
	f := Flight{SentAt: e.T, Flags: e.Flags, Kind: e.MessageKind(), Term: e.Term}
	if original := s.Flight(e.OriginalID()); original != nil {
		f = *original
		f.StartPosition = original.Position(e.T)
	}

	f.ID = e.ID
	f.CopyOf = e.OriginalID()
	f.From, f.To = e.Node, e.Peer
	f.Start, f.Due = e.T, e.Arrival()
	s.addFlight(f)
}

// applyLoss moves a message from Messages to LostMessages.
func (s *State) applyLoss(e *Event) {
	i, ok := s.findFlight(e.ID)
	if !ok {
		return
	}
	lost := LostFlight{Flight: s.Messages[i], LostAt: e.T, Cause: e.Cause()}
	lost.LostPosition = lost.Position(e.T)
	s.Messages = slices.Delete(s.Messages, i, i+1)
	if len(s.LostMessages) == LostMax {
		s.LostMessages = slices.Delete(s.LostMessages, 0, 1)
	}
	s.LostMessages = append(s.LostMessages, lost)
}

// findFlight returns the index in Messages of the message with that send number, or the index where it
// belongs.
func (s *State) findFlight(id uint32) (index int, found bool) {
	i := sort.Search(len(s.Messages), func(i int) bool { return s.Messages[i].ID >= id })
	return i, i < len(s.Messages) && s.Messages[i].ID == id
}

// addFlight adds a message, or replaces the one with the same send number.
func (s *State) addFlight(f Flight) {
	f.Held = s.Manual && f.From.IsNode() && f.To.IsNode()
	if n := len(s.Messages); n == 0 || s.Messages[n-1].ID < f.ID {
		s.Messages = append(s.Messages, f)
		return
	}
	i, ok := s.findFlight(f.ID)
	if ok {
		s.Messages[i] = f
		return
	}
	s.Messages = slices.Insert(s.Messages, i, f)
}

// applyClient applies an event of a client's request.
func (s *State) applyClient(e *Event) {
	c := s.Client(e.Node)
	if c == nil {
		return
	}
	switch e.Kind {
	case Invoke:
		*c = ClientState{HasRequest: true, Seq: e.Seq(), CommandTextID: e.TextID(), InvokedAt: e.T}
	case Retry:
		c.AskedNode, c.EarlierAttempts = e.Peer, e.Attempts()
	case Response, GiveUp:
		c.HasRequest, c.AskedNode = false, consensus.None
	}
}

// applyEnvironment applies a change of the network or of a setting.
func (s *State) applyEnvironment(e *Event) {
	switch e.Kind {
	case Cut:
		if s.Node(e.Node) != nil {
			s.Cuts[e.Node].Add(e.Peer)
		}
	case Heal:
		if s.Node(e.Node) != nil {
			s.Cuts[e.Node].Remove(e.Peer)
		}
	case Partition:
		if e.Group() == 0 { // a new partition begins
			s.Groups = s.Groups[:0]
		}
		if g := e.NodeSet(); g.Len() > 0 && len(s.Groups) < consensus.NodesMax {
			s.Groups = append(s.Groups, g)
		}
	case Parameter:
		s.Parameters = addSettingChange(s.Parameters, SettingChange{Setting: e.Setting(), From: e.Node, To: e.Peer, Value: e.Value()})
	case Option:
		s.Options = addSettingChange(s.Options, SettingChange{Setting: e.Setting(), Value: e.Value()})
	case Switch:
		if e.Rule == 0 || e.Rule > 64 { // A RuleSet has 64 bits.
			return
		}
		if e.IsOff() {
			s.RulesOff = s.RulesOff.With(e.Rule)
		} else {
			s.RulesOff = s.RulesOff.Without(e.Rule)
		}
	}
}

// addSettingChange adds a change, and removes the earlier changes that it replaces. If the list is still full, the
// new change is dropped.
func addSettingChange(changes []SettingChange, change SettingChange) []SettingChange {
	changes = slices.DeleteFunc(changes, func(earlier SettingChange) bool {
		return earlier.Setting == change.Setting && change.Covers(earlier.From, earlier.To)
	})
	if len(changes) == SettingChangesMax {
		return changes
	}
	return append(changes, change)
}

// apply applies an event that changes only this node.
func (n *Node) apply(e *Event, nodeCount int) {
	switch e.Kind {
	case TimerSet:
		if e.Timer() < consensus.TimersMax {
			n.Timers[e.Timer()] = Timer{Due: e.Deadline(), Span: e.Timeout()}
		}
	case TimerCancel, TimerFire:
		if e.Timer() < consensus.TimersMax {
			n.Timers[e.Timer()] = Timer{}
		}
	case Write:
		n.Writing = true
		n.WriteBytes = e.DiskBytes()
		n.DurableAt = e.DurableAt()
	case Sync:
		n.Writing = e.T < n.DurableAt // there may be a later write in the background
	case WriteLost:
		n.Writing = false
	case Crash:
		n.clearVolatile()
		n.Up = false
		n.UpOrDownSince = e.T
		n.Exit = e.Exit()
	case Signal:
		// A kill ends a pause without a Wake event.
		if n.Exit = e.Exit(); n.Exit == ExitKilled {
			n.Pause = Timer{}
		}
	case Role:
		n.Role = e.Role()
		if n.Role == 0 { // the initial role, such as follower; a Zab node still counts its own vote in it
			n.Tally = n.Tally.Intersect(consensus.SetOf(n.ID))
			n.Peers = n.Peers[:0]
		}
	case Term:
		n.Term, n.PromisedSlot = e.Term, e.Slot()
		n.applyLog(e)
	case Vote:
		n.Vote = e.Peer
	case Tally:
		n.Tally = e.NodeSet()
	case Leader:
		n.Leader = e.Peer
	case Members:
		if sets := n.Members.Sets(); e.MemberSet() < len(sets) {
			*sets[e.MemberSet()] = e.NodeSet()
			n.MembersIndex = e.MembersIndex()
		}
	case Replicas:
		if int(e.ReplicaSet()) < len(n.Replicas) {
			n.Replicas[e.ReplicaSet()] = e.NodeSet()
		}
	case Progress:
		if e.Peer == 0 || int(e.Peer) > nodeCount {
			return
		}
		for len(n.Peers) < nodeCount {
			n.Peers = append(n.Peers, PeerProgress{})
		}
		n.Peers[e.Peer-1] = PeerProgress{Next: e.NextIndex(), Match: e.MatchIndex()}
	case Byzantine:
		n.Lies = n.Lies.With(e.Lie(), e.NodeSet())
		n.WasByzantine = n.WasByzantine || n.Lies != nil
	case Clock:
		n.ClockOffset = e.ClockOffset()
		n.ClockDriftPPM = e.DriftPPM()
	default:
		n.applyLog(e)
	}
}

// applyLog applies an event that refers to a log index.
func (n *Node) applyLog(e *Event) {
	i := e.Index()
	if i > LogMax {
		return
	}
	canExtendLog := e.Kind == Entry || e.Kind == Chosen || e.Kind == Term
	if canExtendLog && i > n.LastIndex()+GapMax {
		return
	}

	switch e.Kind {
	case Entry:
		if i == 0 {
			return
		}
		old := n.At(i)
		c := Cell{
			Term: e.Term, Client: e.Peer, Seq: e.Seq(), Hash: e.ValueHash(), HasEntry: true,
			Chosen: old.Chosen, PromisedBallot: old.PromisedBallot,
		}
		if c != old { // Avoids copying a shared log when a restarted node reports all its entries again.
			*n.writableCell(i) = c
		}
	case Term:
		if i > 0 {
			n.writableCell(i).PromisedBallot = e.Term
		}
	case Truncate:
		if i > 0 && i <= n.LastIndex() {
			n.Log = n.Log[:i-1]
			n.Flushed = min(n.Flushed, i-1)
		}
	case Flush:
		n.Flushed = i
	case Commit:
		n.Commit = i
	case Chosen:
		if i > 0 {
			n.writableCell(i).Chosen = true
			n.HighestChosen = max(n.HighestChosen, i)
		}
	case Apply:
		n.Applied = i
	}
}

// writableCell returns the cell at index i. It first copies the log if another State shares that cell, and extends
// the log if it is too short.
func (n *Node) writableCell(i consensus.Index) *Cell {
	if int(i) <= n.sharedCells {
		n.Log = append(make([]Cell, 0, len(n.Log)+len(n.Log)/4+16), n.Log...) // with spare capacity for new entries
		n.sharedCells = 0
	}
	if missing := int(i) - len(n.Log); missing > 0 {
		if len(n.Log) < n.sharedCells { // another State uses the next cell
			n.Log, n.sharedCells = slices.Clip(n.Log), 0
		}
		n.Log = append(n.Log, make([]Cell, missing)...)
	}
	return &n.Log[i-1]
}

// clearVolatile clears the state that a node loses in a crash.
func (n *Node) clearVolatile() {
	n.Role, n.Leader, n.Tally = 0, consensus.None, consensus.NodeSet{}
	n.Commit, n.Applied = 0, 0
	n.Replicas[consensus.AwaitedReplicas] = consensus.NodeSet{}
	n.Timers, n.Pause = [consensus.TimersMax]Timer{}, Timer{}
	n.Peers = n.Peers[:0]
	n.Writing, n.WriteBytes, n.DurableAt = false, 0, 0
}
