package walkthrough

import (
	"hash/crc32"
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/consensus/sim/trace"
	"parley/internal/sorting"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
)

// turnWeight says how much a line of the feed changes the course of a run. It is 0 for routine.
type turnWeight uint8

// The weights of turning points. A summary has room for about twice as many of a kind that weighs twice as much.
const (
	turnSymptom  turnWeight = 9   // something that happens during an outage, and not in normal operation
	turnRedirect turnWeight = 10  // a client gives up, or has asked a node that does not lead
	turnSetup    turnWeight = 14  // a setting from the start, or the side effect of a fault
	turnAttempt  turnWeight = 24  // a node takes another role, or a timeout begins a new term
	turnMembers  turnWeight = 40  // the members or the sets of replicas change
	turnRefusal  turnWeight = 56  // a node refuses a request that it is responsible for
	turnLeader   turnWeight = 120 // a node begins or ceases to lead
	turnAction   turnWeight = 200 // a fault, a repair or a changed setting
	turnHarm     turnWeight = 255 // a violation, or a write that is missing or lost
)

// turnKind is the same for lines that differ only in their nodes and numbers.
type turnKind struct {
	event trace.Kind
	rule  consensus.RuleNumber
	sub   uint8
}

func kindOf(e *trace.Event) turnKind {
	switch e.Kind {
	case trace.Rule, trace.Switch:
		return turnKind{e.Kind, e.Rule, e.Sub}
	case trace.Partition: // its end is a kind of its own
		return turnKind{event: e.Kind, sub: uint8(min(e.NodeSet().Len(), 1))}
	case trace.Crash, trace.Signal:
		return turnKind{event: e.Kind, sub: uint8(e.Exit())}
	case trace.Send, trace.Lie, trace.Boot:
		return turnKind{event: e.Kind}
	}
	return turnKind{event: e.Kind, sub: e.Sub}
}

// turn is a line of the feed that is a turning point. It has no text, because a long outage has very many of them.
type turn struct {
	event    int32
	text     uint32 // a hash
	page     uint16 // an index in the cursors that findTurns returns
	count    uint16 // how many equal lines the feed has merged into it
	kind     turnKind
	weight   turnWeight
	nearness uint8 // see outages.nearness
}

// findTurns returns the turning points before end in order, and the cursors with which findLine finds their texts.
func findTurns(run *view.Run, end view.Cursor) (turns []turn, pages []view.Cursor) {
	outages := outagesOf(run, end)
	weights := weighSynopsis(run, end, &outages)
	pages = visitFeed(run, end, func(l *narrate.Line, page uint16) {
		if weight := weights[run.Index.SynopsisCountBefore(l.Event)]; weight > 0 {
			turns = append(turns, turn{
				event: int32(l.Event), text: crc32.ChecksumIEEE([]byte(l.Text)), page: page, count: uint16(l.MergedLines),
				kind: kindOf(run.Event(l.Event)), weight: weight, nearness: outages.nearness(l.T),
			})
		}
	})
	sorting.Func(turns, func(a, b turn) int { return int(a.event - b.event) })
	return turns, pages
}

// outages has the outages of a run, in order.
type outages struct {
	all     availability.Findings
	longest consensus.Duration
}

func outagesOf(run *view.Run, end view.Cursor) outages {
	found := run.Findings(0, end)
	return outages{found.Of(availability.FoundOutage), found.Longest().Duration()}
}

// farFromOutages is the lowest nearness.
const farFromOutages = 2

// nearness rates a moment by the outage that it belongs to, up to 8 for the longest. An outage's cause comes a little before it.
func (o *outages) nearness(t consensus.Time) uint8 {
	nearness := uint8(farFromOutages)
	next := sort.Search(len(o.all), func(i int) bool { return o.all[i].From > t })
	for _, outage := range o.all[max(next-1, 0):min(next+1, len(o.all))] {
		if d := outage.Duration(); t >= outage.From-d/2 && t <= outage.To+d/8 {
			nearness = max(nearness, 4+uint8(4*d/max(o.longest, 1)))
		}
	}
	return nearness
}

// includes reports whether a moment is within an outage.
func (o *outages) includes(t consensus.Time) bool {
	next := sort.Search(len(o.all), func(i int) bool { return o.all[i].From > t })
	return next > 0 && t < o.all[next-1].To
}

// weighSynopsis returns the weight of each line of the synopsis before end.
func weighSynopsis(run *view.Run, end view.Cursor, outages *outages) []turnWeight {
	lines := run.Index.Synopsis[:run.Index.SynopsisCountBefore(end.Events)]
	w := weigher{run: run, weights: make([]turnWeight, len(lines)), sets: map[turnKind]consensus.NodeSet{}}
	for i := range end.Events {
		w.weighChange(i)
	}

	// The cluster is starting until it has served a client, and in normal operation from then until its first trouble.
	isStarting, isUntroubled := true, true
	normal := map[turnKind]int{} // the lines outside outages; those before the first trouble count as many
	often := len(run.Index.Requests)/10 + 1
	for k, line := range lines {
		e := run.Event(int(line.Event))
		w.weights[k] = max(w.weights[k], weighAction(e, line.Class))
		if reason := narrate.AbortReason(run, int(line.Event)); reason >= 0 {
			w.raise(run.Index.SynopsisCountBefore(reason), turnLeader)
		}

		isOut := outages.includes(e.T)
		isUntroubled = isUntroubled && !isOut && w.weights[k] != turnAction
		isStarting = isStarting && isUntroubled && e.Kind != trace.Response
		switch {
		case isStarting && line.Class < view.ClassFaultOrRepair && w.weights[k] < turnRefusal:
			w.weights[k] = 0
		case isUntroubled && !isStarting:
			normal[kindOf(e)] += often
		case !isOut:
			normal[kindOf(e)]++
		}
	}

	for k, line := range lines {
		e := run.Event(int(line.Event))
		isOut, isNormal := outages.includes(e.T), normal[kindOf(e)] >= often
		isCatchingUp := line.Class == view.ClassLog || line.Class == view.ClassCommit
		switch weight := &w.weights[k]; {
		case *weight == 0 && isOut && !isNormal && e.Kind == trace.Rule && !isCatchingUp:
			*weight = turnSymptom
		case *weight == turnRedirect && !isOut:
			*weight = 0
		case *weight == turnAttempt && e.Kind == trace.Rule && (isNormal || !isOut) && !run.Cluster().KeepsLeader():
			// Without a lasting leader, each request has rounds of its own.
			*weight = 0
		}
	}
	return w.weights
}

// weighAction returns the weight of a line about a fault, a setting or a violation, and 0 for other lines.
func weighAction(e *trace.Event, class view.Class) turnWeight {
	switch {
	case class == view.ClassViolation:
		return turnHarm
	case class < view.ClassFaultOrRepair, e.Kind == trace.Boot && e.T == 0:
		return 0
	case e.Kind == trace.Crash && e.Exit() == trace.ExitKilled: // the signal has a line
		return 0
	case e.Kind == trace.Send, e.Kind == trace.Lie:
		return turnAttempt
	case e.Kind == trace.WriteLost, class == view.ClassSetting && e.T == 0:
		return turnSetup
	}
	return turnAction
}

// weigher finds the lines that tell of the changes in a trace.
type weigher struct {
	run     *view.Run
	weights []turnWeight // for each line of the synopsis
	leaders consensus.NodeSet
	sets    map[turnKind]consensus.NodeSet // the members and replicas that any node has last reported
}

func (w *weigher) raise(line int, weight turnWeight) {
	if line < len(w.weights) {
		w.weights[line] = max(w.weights[line], weight)
	}
}

// weighChange gives a weight to the line that tells of event i, if that is a change or a refusal.
func (w *weigher) weighChange(i int) {
	run := w.run
	switch e := run.Event(i); e.Kind {
	case trace.Crash:
		w.leaders.Remove(e.Node)

	case trace.Role:
		isLeader := run.Role(e.Role()).IsLeader
		if !run.Cluster().KeepsLeader() || isLeader == w.leaders.Has(e.Node) {
			w.raiseRuleOf(i, turnAttempt)
			return
		}
		w.leaders.Remove(e.Node)
		if isLeader {
			w.leaders.Add(e.Node)
		}
		w.raiseRuleOf(i, turnLeader)

	case trace.Term:
		if first, _ := run.StepEvents(i); first > 0 && run.Event(first-1).Kind == trace.TimerFire {
			w.raiseRuleOf(i, turnAttempt)
		}

	case trace.Members, trace.Replicas:
		// Each node reports the change when it learns of it. Only the first report is news.
		isAwaited := e.Kind == trace.Replicas && e.ReplicaSet() == consensus.AwaitedReplicas
		if isAwaited || w.sets[kindOf(e)] == e.NodeSet() {
			return
		}
		w.sets[kindOf(e)] = e.NodeSet()
		if from, to := w.linesOfStep(i); from < to { // The step's first line gives the reason, and a later one the decision.
			w.raise(from, turnMembers)
			w.raiseRuleOf(i, turnMembers)
		}

	case trace.Refuse, trace.GiveUp:
		w.weighRefusal(i)
	}
}

// linesOfStep returns the range of the synopsis that belongs to the step of event i.
func (w *weigher) linesOfStep(i int) (from, to int) {
	first, end := w.run.StepEvents(i)
	return w.run.Index.SynopsisCountBefore(first), w.run.Index.SynopsisCountBefore(end)
}

// raiseRuleOf gives a weight to the line that explains event i: the one just before it in its step, or else just after it.
func (w *weigher) raiseRuleOf(i int, weight turnWeight) {
	from, to := w.linesOfStep(i)
	k := max(w.run.Index.SynopsisCountBefore(i+1)-1, from)
	if k+1 < to && w.run.Event(i-1).Kind == trace.Apply { // The line before it is about the entry.
		k++
	}
	if k < to {
		w.raise(k, weight)
	}
}

// weighRefusal gives a weight to the line that says why a client is refused, or gives up, at event i.
func (w *weigher) weighRefusal(i int) {
	run, x, e := w.run, &w.run.Index, w.run.Event(i)
	weight := turnRefusal
	if e.Status() <= consensus.StatusNotLeader || e.Status() == consensus.StatusDisconnected {
		weight = turnRedirect
	}
	if run.InSynopsis(i) {
		w.raise(x.SynopsisCountBefore(i), weight)
		return
	}

	// The feed has left the reply to the rule that sent it.
	if m := x.Message(run.Event(i - 1).ID); m != nil {
		from, to := w.linesOfStep(int(m.SendEvent) - 1)
		isAboutClient := func(l view.SynopsisLine) bool { return run.Event(int(l.Event)).Peer == e.Node }
		if k := slices.IndexFunc(x.Synopsis[from:to], isAboutClient); k >= 0 {
			w.raise(from+k, weight)
		}
	}
}
