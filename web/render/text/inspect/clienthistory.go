package inspect

import (
	"slices"
	"sort"

	"parley/consensus"
	"parley/consensus/lab/verdict"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/sorting"
	"parley/web/render/model/view"
	"parley/web/render/text/metrics"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// Bar is a client operation, drawn from its request to its response.
type Bar struct {
	Operation
	From, To  float64    // fractions of the width, 0 to 1
	Incorrect bool       // the response is not linearizable
	Stale     bool       // the response is stale, which the algorithm allows
	Fate      trace.Fate // of a request that got a response
}

// laneSpanMin is the shortest time range that the lanes show.
const laneSpanMin = 100 * consensus.Millisecond

// Lane holds the operations of one client.
type Lane struct {
	Client consensus.NodeID
	Bars   []Bar
}

// WrongResponse is a response that is not linearizable: a single server could not have given it.
type WrongResponse struct {
	Event int
	Text  string
}

// ClientHistory holds the requests and responses that clients observed, and whether they are linearizable.
type ClientHistory struct {
	metrics.Metrics
	Verdict        string
	WrongResponses int                // how many anomalies are violations
	Check          verdict.Check      // what Verdict describes
	Anomalies      []WrongResponse    // those violations or, without any, the last allowed stale reads; the latest first
	Lanes          []Lane             // one for each client
	Span           consensus.Duration // the time range of the lanes
}

// History returns what clients saw before the cursor. The lanes show at most the last limit operations.
func History(run *view.Run, at view.Cursor, limit int) ClientHistory {
	history := ClientHistory{Metrics: metrics.At(run, at)}
	isWrong := map[int]bool{} // by the event of the response
	all, listed := run.Anomalies(at), run.WrongResponses(at)
	if history.WrongResponses = len(listed); len(listed) == 0 {
		listed = all[max(0, len(all)-limit):]
	}
	for _, a := range slices.Backward(listed) {
		isWrong[int(a.ResponseEvent)] = a.IsViolation()
		history.Anomalies = append(history.Anomalies, WrongResponse{int(a.ResponseEvent), narrate.DescribeWrongResponse(run, a)})
	}
	v := run.Verdict(at)
	history.Check = v.Responses
	if run.Protocol.AllowsDuplicates() { // its other checks take the place of linearizability
		history.Check = v.Invariants
		if v.Writes.IsViolation {
			history.Check = v.Writes
		}
	}
	history.Verdict = historyVerdict(run, &history, len(all))
	if ops := Operations(run, at, limit); len(ops) > 0 {
		history.Span = max(at.T-ops[0].InvokedAt, laneSpanMin)
		history.Lanes = clientLanes(run, at, history.Span, ops, isWrong)
	}
	return history
}

// historyVerdict returns a sentence about whether the responses are linearizable, or about the check that ran instead.
func historyVerdict(run *view.Run, history *ClientHistory, staleReads int) string {
	switch {
	case history.Check.IsViolation && run.Protocol.AllowsDuplicates():
		return run.Lang.Get("seen.records.broken")
	case history.Check.IsViolation:
		return run.Lang.Count("seen.odd", history.WrongResponses)
	case history.Check.Status == verdict.Unknown:
		return run.Lang.Get("seen.unknown", "why", run.Lang.Sentence(history.Check.Why))
	case staleReads > 0:
		return run.Lang.Count("seen.stale", staleReads)
	case history.Answered == 0:
		return run.Lang.Get("seen.none")
	case run.Protocol.AllowsDuplicates():
		return run.Lang.Get("seen.records")
	}
	return run.Lang.Get("seen.fine")
}

// clientLanes lays out operations as bars, in a time span that ends at the cursor. The keys of isWrong are
// the events of responses.
func clientLanes(run *view.Run, at view.Cursor, span consensus.Duration, ops []Operation, isWrong map[int]bool) (lanes []Lane) {
	begin := at.T - span
	for i := range run.State(at.Events).Clients {
		lane := Lane{Client: consensus.Client(i + 1)}
		for _, o := range ops {
			if o.Client != lane.Client {
				continue
			}
			from := float64(o.InvokedAt-begin) / float64(span)
			to := from + float64(o.Duration)/float64(span)
			bar := Bar{Operation: o, From: from, To: to, Incorrect: isWrong[o.LastEvent]}
			if e := run.Event(o.LastEvent); e.Kind == trace.Response {
				bar.Fate = run.Fate(at.Events, o.Client, e.Seq())
			}
			bar.Stale = isStaleRead(run, o.LastEvent)
			lane.Bars = append(lane.Bars, bar)
		}
		lanes = append(lanes, lane)
	}
	return lanes
}

// isStaleRead reports whether an event is a stale response that the algorithm allows.
func isStaleRead(run *view.Run, event int) bool {
	stale := run.Anomalies(view.Cursor{Events: event + 1})
	return len(stale) > 0 && int(stale[len(stale)-1].ResponseEvent) == event && !stale[len(stale)-1].IsViolation()
}

// Wait is a period in which a client waited for a response.
type Wait struct {
	From, To  consensus.Time
	Incorrect bool // the response is not linearizable
}

// Waits returns the periods between two moments in which a client waited for a response, the latest first.
func Waits(run *view.Run, client consensus.NodeID, from, to consensus.Time) (all []Wait) {
	requests := run.Index.RequestsOf(client)
	for i := len(requests) - 1; i >= 0; i-- {
		request := &run.Index.Requests[requests[i]]
		w := Wait{From: run.Event(int(request.InvokeEvent)).T, To: to}
		if request.EndEvent != 0 {
			w.To = min(to, run.Event(int(request.EndEvent)-1).T)
		}
		if w.To < from {
			break
		}
		if w.From >= to {
			continue
		}
		w.From = max(w.From, from)
		for _, a := range run.WrongResponses(view.Cursor{Events: run.Len()}) {
			endsThisWait := a.ResponseEvent+1 == request.EndEvent && run.Event(int(a.ResponseEvent)).T <= to
			w.Incorrect = w.Incorrect || endsThisWait
		}
		all = append(all, w)
	}
	return all
}

// Exchange is a client's request and its outcome, in a few words each.
type Exchange struct {
	Request, Response string
	Brief             string // Request as the logs show it, for narrow places
	IsWaiting         bool
	Responder         consensus.NodeID // None without a response
	Problem           string           // what is wrong with the response; "" if nothing is
	IsAllowed         bool             // the algorithm allows that Problem
}

// LastExchange returns a client's last request before the cursor, or the zero value if there is none.
func LastExchange(s *view.Scene, client consensus.NodeID) Exchange {
	if last := RecentExchanges(s, client, 1); len(last) > 0 {
		return last[0]
	}
	return Exchange{}
}

// RecentExchanges returns up to limit of a client's requests before the cursor, oldest first. It picks the last one, then
// those involved in the latest anomaly, then absent writes, and then the most recent.
func RecentExchanges(s *view.Scene, client consensus.NodeID, limit int) (exchanges []Exchange) {
	run, at := s.Run, s.Cursor
	requests := run.Index.RequestsOf(client)
	count := sort.Search(len(requests), func(i int) bool { return int(run.Index.Requests[requests[i]].InvokeEvent) >= at.Events })
	if count == 0 {
		return nil
	}

	var picked []*view.RequestRecord
	pick := func(r *view.RequestRecord) {
		if r != nil && r.Client == client && len(picked) < limit && !slices.Contains(picked, r) {
			picked = append(picked, r)
		}
	}

	pick(&run.Index.Requests[requests[count-1]])
	if anomalies := run.Anomalies(at); len(anomalies) > 0 {
		a := anomalies[len(anomalies)-1]
		for _, i := range append([]uint32{a.ResponseEvent, a.Missed}, a.Contradicted...) {
			if i < uint32(at.Events) && run.Event(int(i)).Kind == trace.Response {
				pick(run.Index.FindRequest(run.Event(int(i)).Node, run.Event(int(i)).Seq()))
			}
		}
	}
	for _, e := range run.AbsentWrites(at.Events) {
		pick(run.Index.FindRequest(e.Peer, e.Seq()))
	}
	for i := count - 2; i >= 0 && len(picked) < limit; i-- {
		pick(&run.Index.Requests[requests[i]])
	}

	sorting.Func(picked, func(a, b *view.RequestRecord) int { return int(a.InvokeEvent) - int(b.InvokeEvent) })

	for _, r := range picked {
		x := describeExchange(run, at, describeRequest(run, *r, at))
		if problem := writeProblem(s, r); problem != "" {
			x.Problem = problem
		} else if x.Responder == consensus.None && lacksReplicas(run, at, r) {
			x.Problem = run.Lang.Get("label.rejected")
			x.IsAllowed = true
		}
		exchanges = append(exchanges, splitAtFailure(run, at, r, x)...)
	}

	// A request with a failed attempt may have become two exchanges, so the limit is applied again.
	return exchanges[max(0, len(exchanges)-limit):]
}

// writeProblem returns a few words on what has gone wrong with a write since it was acknowledged, or "".
func writeProblem(s *view.Scene, r *view.RequestRecord) string {
	run, at := s.Run, s.Cursor

	// Lessons ask what becomes of a write. So until an anomaly reveals it, an absent write is not marked while a question
	// is open, and a missing one only if the stage shows it anyway.
	fate := run.Fate(at.Events, r.Client, r.Seq)
	isAnswer := s.HidesAnswers && view.IsAbsent(fate)
	isOffStage := fate == trace.FateMissing && !shape.Of(run).Traits().StageShowsLogs
	if (isAnswer || isOffStage) && len(run.Anomalies(at)) == 0 {
		return ""
	}

	if auditor, ok := shape.Of(run).(shape.WriteAuditor); ok && fate >= trace.FateConfirmed {
		m := shape.Moment{Run: run, Cursor: at, State: run.State(at.Events)}
		if problem := auditor.WriteProblem(m, r.Client, r.Seq); problem != "" {
			return problem
		}
	}
	if view.IsAbsent(fate) {
		return run.Lang.Get("label." + fate.String())
	}
	return ""
}

// splitAtFailure returns the exchange of a request. If an attempt has failed, it returns that failure and any retry
// separately, because both take effect.
func splitAtFailure(run *view.Run, at view.Cursor, r *view.RequestRecord, x Exchange) []Exchange {
	events, isRetried := run.Index.AttemptEvents, !x.IsWaiting
	if r.EndsBefore(at.Events) {
		at.Events = int(r.EndEvent)
	}
	for _, i := range slices.Backward(events[view.CountBefore(events, int(r.InvokeEvent)):view.CountBefore(events, at.Events)]) {
		switch e := run.Event(int(i)); {
		case e.Node != r.Client:
		case e.Kind == trace.Retry:
			isRetried = true
		case e.Status() == consensus.StatusFailed:
			failure := Exchange{Request: x.Request, Brief: x.Brief, Response: run.Lang.Get("label.failed")}
			if !isRetried {
				return []Exchange{failure}
			}
			x.Request = run.Lang.Get("label.again", "command", x.Brief)
			return []Exchange{failure, x}
		}
	}
	return []Exchange{x}
}

// lacksReplicas reports whether a request was last refused because too few replicas were in sync.
func lacksReplicas(run *view.Run, at view.Cursor, r *view.RequestRecord) bool {
	events := run.Index.AttemptEvents
	for _, i := range slices.Backward(events[view.CountBefore(events, int(r.InvokeEvent)):view.CountBefore(events, at.Events)]) {
		if e := run.Event(int(i)); e.Kind == trace.Refuse && e.Node == r.Client && e.Seq() == r.Seq {
			return e.Status() == consensus.StatusTooFewReplicas
		}
	}
	return false
}

func describeExchange(run *view.Run, at view.Cursor, op Operation) (x Exchange) {
	x.Brief = wording.CommandText(run, run.Machine.Short(op.Command))
	x.Request = wording.RequestText(run, op.Client, op.Command)
	x.IsWaiting = op.State == OpWaiting
	if x.IsWaiting {
		return x
	}

	x.Response = op.Outcome
	if e := run.Event(op.LastEvent); e.Kind == trace.Response {
		x.Responder = e.Peer
	}

	x.IsAllowed = isStaleRead(run, op.LastEvent)
	if x.IsAllowed {
		x.Problem = run.Lang.Get("label.stale-allowed")
	}

	for _, a := range run.WrongResponses(at) {
		switch isOwn := int(a.ResponseEvent) == op.LastEvent; {
		case isOwn && a.Kind&(spec.StaleRead|spec.SessionOrder) != 0 && run.Machine.IsRead(op.Command):
			x.Problem = run.Lang.Get("label.stale")
		case isOwn:
			x.Problem = run.Lang.Get("label.wrong")
		}
	}
	return x
}
