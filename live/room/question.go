package room

import (
	"cmp"
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/limit"
	"parley/internal/sorting"
	"parley/live/frame"
)

// A room can ask its members what happens next (frame.Questions). The events of the run raise the questions: a
// node gets a request that it grants or refuses, an election begins, a leader crashes. The World stops
// before the moment that shows the answer, until all awaited members have answered, but at most for frame.AnswerMillisMax
// (wait.go). Later events of the run determine the right answer.
//
// Most requests are granted, and asking about those teaches little. So the room asks about a request that the rules
// refuse whenever it sees one, and about others only if the member has had no question for a while, or none since a
// leader crashed.
//
// A node always replies as its engine does. In the mode frame.AsksAndAppliesAnswers, if the node's holder has given
// another answer, an action inverts the reply while it is in flight. So the lie is in the recording. A guest's answer
// is not applied during a lesson, or once only the owners' share of actions is left.

// questions is the state of the questions of a run.
type questions struct {
	list             []question
	lastNumber       uint32                   // the number of the latest question
	lessonStopTime   consensus.Time           // the World waits at this moment for the next step of the lesson; 0: there is none
	lessonStep       uint32                   // the last step of the lesson that was shown
	lessonShowsNodes bool                     // see frame.AskForNodes
	awaitsOwner      bool                     // see frame.WaitsForOwner; not stored, because awaitPage finds it out again
	readingUntil     RealTime                 // until then the members read the text of that step; 0: they do not
	deadline         RealTime                 // when the World continues without answers; 0: it is not waiting
	excusedDeadline  RealTime                 // until when the World also waits for excused members, see waitsForExcused
	skippableAt      RealTime                 // from then on an owner may end the time for answers; not stored, because it is so near
	quietUntil       RealTime                 // until then there are no questions about log entries, which can be very frequent
	roles            [NodesMax]uint8          // the present role of each node, by NodeID-1
	campaignTerms    [NodesMax]consensus.Term // the term in which each node has last asked for votes, by NodeID-1
	rivalRequests    [NodesMax]trace.Event    // the last vote request that each node was not asked about, by NodeID-1
	entryPreviews    limit.Bucket
	lastWonTerm      consensus.Term
	changed          bool // the questions have changed since lastSentAt
	lastSentAt       RealTime
	unsentResults    []frame.Question // for broadcastResults
}

// question is a frame.Question, with what the room needs to find the right answer. Its exported fields are stored.
type question struct {
	frame.Question
	Before      consensus.Time   // the World does not pass this moment while the question is open
	Peer        consensus.NodeID // QuestionWillAccept: the node that has sent the request
	IsDelivered bool             // QuestionWillAccept: the request has arrived
	Present     []uint32         // the members who have been able to answer since the countdown began
	Asleep      []uint32         // those who have dropped out of Present during a pause
	Heard       []uint32         // those whose tabs have replied to a probe since the countdown began

	outlastsNext  bool         // it stays when the next question is added, because no member has seen its answer yet
	isReported    bool         // the tabs have got it as a result
	reportedRight frame.Choice // the right answer that it had then
}

func (q *question) isAnsweredBy(m *member) bool {
	return slices.ContainsFunc(q.Given, func(g frame.MemberAnswer) bool { return g.Member == m.number })
}

const (
	// quietTime is how long the room asks no question about log entries after another question.
	quietTime = 10 * Second
	// routineInterval is how long after a question a member is not asked about a request that their node simply grants.
	routineInterval = 3 * Minute
	// questionsInterval is how often changed questions are sent.
	questionsInterval = Second / 4
	// countdownInterval is how often questions are sent while the World waits, so that all screens and the store agree
	// on the time that is left.
	countdownInterval = 2 * Second
)

// entryPreviewRate limits how often the room looks at the reply to a log entry in advance, which copies an engine.
var entryPreviewRate = limit.PerSecond(4, 2*NodesMax)

func (r *Room) roleOf(id consensus.NodeID) spec.RoleInfo {
	if i := int(r.questions.roles[id-1]); i < len(r.protocol.Roles) {
		return r.protocol.Roles[i]
	}
	return spec.RoleInfo{}
}

// isCandidate reports whether a node asks to be elected. A Paxos proposer in phase 2 collects votes, but is already elected.
func (r *Room) isCandidate(id consensus.NodeID) bool {
	role := r.roleOf(id)
	return role.CollectsVotes && !role.IsLeader
}

// hasWon reports whether a node has won its election. A leader that the winner appointed never stood in one.
func (r *Room) hasWon(id consensus.NodeID) bool {
	role := r.roleOf(id)
	return role.Appoints || role.IsLeader && !r.protocol.ElectsAppointer()
}

// trackElections records roles and terms. That is needed even while the room asks nothing, because it may begin to ask.
func (r *Room) trackElections(e *trace.Event) {
	questions := &r.questions
	switch {
	case e.Kind == trace.Role:
		questions.roles[e.Node-1] = e.Role()
		if r.hasWon(e.Node) {
			questions.lastWonTerm = questions.campaignTerms[e.Node-1]
		}
	case e.Kind == trace.Send && e.Peer.IsNode() && e.Flags&consensus.FlagReply == 0 && r.isCandidate(e.Node):
		questions.campaignTerms[e.Node-1] = e.Term
	}
}

// asksAboutRun reports whether events raise questions. With manual delivery, the members decide what happens next, so
// there is nothing to predict. Where timestamps order the values, nobody is elected and nothing is refused, so no answer
// would be right. A lesson still asks its own questions.
func (r *Room) asksAboutRun() bool {
	hasDecisions := !r.world.IsManual() && r.protocol.TermFormat != spec.TermTimestamp
	isInPicture := r.lesson == "" || r.questions.lessonShowsNodes
	return r.questionMode != frame.AsksNever && hasDecisions && isInPicture
}

// withdrawQuestions removes the questions that events have raised.
func (r *Room) withdrawQuestions() {
	qs := &r.questions
	before := len(qs.list)
	r.retireQuestions(func(q question) bool { return q.Kind != frame.QuestionFromLesson })
	qs.changed = qs.changed || len(qs.list) < before
	clear(qs.rivalRequests[:])
}

// updateQuestions raises, closes and answers questions after an event.
func (r *Room) updateQuestions(e *trace.Event) {
	if e.Kind == trace.Manual {
		r.withdrawQuestions()
	}
	if !e.Node.IsNode() {
		return
	}
	r.trackElections(e)
	if !r.asksAboutRun() {
		return
	}
	switch e.Kind {
	case trace.Role:
		if r.roleOf(e.Node).IsLeader || r.hasWon(e.Node) {
			r.onElected(e.Node)
		}
	case trace.Send:
		if e.Peer.IsNode() && e.Flags&consensus.FlagReply == 0 {
			r.onRequest(e)
		} else if e.Peer.IsNode() && e.Flags&(consensus.FlagYes|consensus.FlagNo) != 0 {
			r.onReply(e)
			r.askAboutRival(e.Node)
		}
	case trace.Deliver:
		r.onDeliver(e)
	case trace.Loss, trace.Crash:
		r.onLossOrCrash(e)
	}
}

// onDeliver closes the question about a request that has arrived.
func (r *Room) onDeliver(e *trace.Event) {
	for i := range r.questions.list {
		if q := &r.questions.list[i]; q.Kind == frame.QuestionWillAccept && q.Message == e.ID {
			r.questions.changed = r.questions.changed || q.Open
			q.Open, q.IsDelivered = false, true
		}
	}
}

// onLossOrCrash ends the questions about requests that will get no reply. After the crash of a leader, no member has to
// wait for the next question, because the election that follows is what a class crashes it for.
func (r *Room) onLossOrCrash(e *trace.Event) {
	if e.Kind == trace.Crash && r.roleOf(e.Node).IsLeader {
		for _, m := range r.members {
			m.nextRoutineQuestion = 0
		}
	}

	for i := range r.questions.list {
		q := &r.questions.list[i]
		requestLost := e.Kind == trace.Loss && q.Message == e.ID
		receiverCrashed := e.Kind == trace.Crash && q.Node == e.Node
		if q.Kind == frame.QuestionWillAccept && (requestLost || receiverCrashed) {
			r.revealAnswer(q, frame.Undecidable)
		}
	}
}

// revealAnswer closes a question with the answer that the run has given.
func (r *Room) revealAnswer(q *question, correct frame.Choice) {
	if q.Right == frame.NotKnownYet {
		q.Right, q.Open = correct, false
		r.questions.changed = true
	}
}

// setQuestionMode sets how the room asks. Without questions, nothing would ever decide those that the run has raised.
func (r *Room) setQuestionMode(mode frame.QuestionMode) {
	r.questionMode = mode
	r.questions.changed = true
	for i := range r.questions.list {
		q := &r.questions.list[i]
		if mode == frame.AsksNever && q.Kind != frame.QuestionFromLesson {
			r.revealAnswer(q, frame.Undecidable)
		}
	}
}

// onRequest is called when a node has sent a request. It asks who wins the election, and what the receiver replies.
func (r *Room) onRequest(e *trace.Event) {
	isCandidate := r.isCandidate(e.Node)
	hasReply := slices.ContainsFunc(r.protocol.Messages, func(m spec.MessageInfo) bool {
		return m.Kind == e.MessageKind() && m.ReplyKind != 0 && (!r.protocol.ElectsAppointer() || !m.IsHeartbeat && e.Term > 0)
	})
	mayAskAboutEntries := e.Flags&consensus.FlagPayload != 0 && r.now >= r.questions.quietUntil && !r.protocol.CommitsLocally
	if !hasReply || (!isCandidate && !mayAskAboutEntries) {
		return // heartbeats are not worth a question
	}
	arrival := e.Arrival()
	stopTime := arrival - 1            // the last moment before the request arrives
	if isCandidate && r.lesson == "" { // a lesson asks everybody its own questions
		r.askWhoWins(e, stopTime)
	}
	switch asked := r.askReceiver(e, stopTime); {
	case asked && !isCandidate:
		r.questions.quietUntil = r.now + quietTime
	case !asked && isCandidate:
		r.questions.rivalRequests[e.Peer-1] = *e
	}
}

// askReceiver asks the member whose node gets the request e what the node replies. It reports whether it has asked.
func (r *Room) askReceiver(e *trace.Event, stopTime consensus.Time) bool {
	holder := r.seat(e.Peer).holder
	isForReceiver := func(q question) bool { return q.Kind == frame.QuestionWillAccept && q.Node == e.Peer }
	hasOpenQuestion := slices.ContainsFunc(r.questions.list, func(q question) bool { return isForReceiver(q) && q.Open })
	if holder == nil || holder.conn == nil || !r.world.Up(e.Peer) || hasOpenQuestion {
		return false
	}
	if !r.isWorthAsking(holder, e) || r.crashesBeforeReply(e) {
		return false
	}

	holder.nextRoutineQuestion = r.now + routineInterval
	for i := range r.questions.list {
		if q := &r.questions.list[i]; isForReceiver(*q) {
			r.revealAnswer(q, frame.Undecidable)
		}
	}
	r.addQuestion(question{
		Question: frame.Question{Kind: frame.QuestionWillAccept, Node: e.Peer, Message: e.ID}, Before: stopTime, Peer: e.Node,
	})
	return true
}

// crashesBeforeReply reports whether the script crashes the receiver of the request e before it can have stored its
// decision. The run would then never show the answer.
func (r *Room) crashesBeforeReply(e *trace.Event) bool {
	storedAt := e.Arrival() + consensus.Time(r.world.Setup().Parameters[scenario.DiskTime])
	for _, a := range r.world.Actions()[r.world.ActionsDone():] {
		if a.At > storedAt {
			break
		}
		if a.Kind == scenario.Crash && a.Node == e.Peer {
			return true
		}
	}
	return false
}

// isWorthAsking reports whether a member should be asked about the request e to their node. A request that is granted only
// because a rule is switched off counts as refused. A member whose answers are applied decides about every request.
func (r *Room) isWorthAsking(m *member, e *trace.Event) bool {
	if r.questionMode == frame.AsksAndAppliesAnswers || r.now >= m.nextRoutineQuestion {
		return true
	}
	if !r.isCandidate(e.Node) && r.questions.entryPreviews.Take(int64(r.now), entryPreviewRate, 1) != 0 {
		return false
	}
	r.pastEffort += len(r.world.Disk(e.Peer)) / BytesPerEffort // an engine is about as large as its disk
	return r.world.WouldRefuse(e.ID)
}

// askAboutRival is called when a node has replied to a request. If that was a vote, the request of another candidate that
// is still in flight has just become worth a question.
func (r *Room) askAboutRival(id consensus.NodeID) {
	rival := r.questions.rivalRequests[id-1]
	r.questions.rivalRequests[id-1] = trace.Event{}
	if rival.Kind != trace.Send || rival.Arrival() <= r.world.Now() {
		return
	}
	for i := range r.questions.list {
		q := &r.questions.list[i]
		q.outlastsNext = q.Kind == frame.QuestionWillAccept
	}
	r.askReceiver(&rival, rival.Arrival()-1)
	for i := range r.questions.list {
		r.questions.list[i].outlastsNext = false
	}
}

// askWhoWins asks who wins the election of the request e, unless that was asked or decided already.
func (r *Room) askWhoWins(e *trace.Event, stopTime consensus.Time) {
	if e.Term <= r.questions.lastWonTerm && r.protocol.Leadership != spec.LeaderNone { // the candidate is behind
		return
	}
	for i := range r.questions.list {
		if q := &r.questions.list[i]; q.Kind == frame.QuestionWhoLeads && q.Right == frame.NotKnownYet {
			if e.Term <= q.Term || r.protocol.Leadership == spec.LeaderNone { // without leaders, competing proposers share one question
				q.Before = min(q.Before, stopTime) // the World stops before the first request arrives
				return
			}
			r.revealAnswer(q, frame.No)
			q.outlastsNext = true
		}
	}
	r.addQuestion(question{Question: frame.Question{Kind: frame.QuestionWhoLeads, Term: e.Term}, Before: stopTime})
	for i := range r.questions.list {
		r.questions.list[i].outlastsNext = false
	}
}

// onElected answers the questions about an election that a node has won.
func (r *Room) onElected(id consensus.NodeID) {
	term := r.questions.lastWonTerm
	for i := range r.questions.list {
		switch q := &r.questions.list[i]; {
		case q.Right != frame.NotKnownYet: // hasEntry copies the whole log, which is too slow for each election
		case q.Kind == frame.QuestionWhoLeads && r.hasWon(id):
			if isEarlierTerm := term != 0 && term < q.Term && r.protocol.Leadership != spec.LeaderNone; !isEarlierTerm {
				r.revealAnswer(q, frame.Choice(id))
			}
		case q.Kind == frame.QuestionWillSurvive && r.roleOf(id).IsLeader:
			correct := frame.No
			if r.hasEntry(id, q) {
				correct = frame.Yes
			}
			r.revealAnswer(q, correct)
		}
	}
}

// hasEntry reports whether the log of a node has the entry that a question is about.
func (r *Room) hasEntry(id consensus.NodeID, q *question) bool {
	state, isUp := r.world.Inspect(id)
	if !isUp || q.Index < state.FirstIndex || int(q.Index-state.FirstIndex) >= len(state.Entries) {
		return false
	}
	entry := &state.Entries[q.Index-state.FirstIndex]
	return entry.Client == q.Client && entry.Seq == q.Seq
}

// onReply answers the question about a request when its receiver has replied. In the mode frame.AsksAndAppliesAnswers,
// it inverts the reply if the member has given another answer.
func (r *Room) onReply(e *trace.Event) {
	for i := range r.questions.list {
		q := &r.questions.list[i]
		sameNodes := q.Kind == frame.QuestionWillAccept && q.Node == e.Node && q.Peer == e.Peer
		awaitsReply := q.IsDelivered && q.Right == frame.NotKnownYet // earlier replies belong to other requests
		if !sameNodes || !awaitsReply {
			continue
		}
		correct := frame.Yes
		if e.Flags&consensus.FlagNo != 0 {
			correct = frame.No
		}
		r.revealAnswer(q, correct)
		for _, g := range q.Given {
			m := r.memberByNumber(g.Member)
			if m != nil && g.Choice != correct && r.questionMode == frame.AsksAndAppliesAnswers {
				r.pendingOps = append(r.pendingOps, operation{kind: opLie, messageID: e.ID, initiator: m})
			}
		}
	}
}

// survivalQuestion returns the question that the crash of a leader raises: whether its last write survives. It is nil
// if there is no such write.
func (r *Room) survivalQuestion(a *scenario.Action) *question {
	hasTrustedLeader := r.protocol.Leadership == spec.LeaderElected || r.protocol.Leadership == spec.LeaderAppointed
	if !r.asksAboutRun() || r.lesson != "" || !hasTrustedLeader {
		return nil
	}
	if a.Kind != scenario.Crash || !r.roleOf(a.Node).IsLeader {
		return nil
	}
	state, _ := r.world.Inspect(a.Node)
	if r.protocol.CommitsLocally { // no write is safe
		state.Commit = 0
	}
	for i := len(state.Entries) - 1; i >= 0 && state.FirstIndex+consensus.Index(i) > state.Commit; i-- {
		if e := &state.Entries[i]; e.Client.IsClient() {
			index := state.FirstIndex + consensus.Index(i)
			q := frame.Question{Kind: frame.QuestionWillSurvive, Node: a.Node, Index: index, Client: e.Client, Seq: e.Seq}
			return &question{Question: q}
		}
	}
	return nil
}

// addQuestion adds a question, if anybody is there to answer it. The results of a lesson are final after its last step.
func (r *Room) addQuestion(q question) {
	questions := &r.questions
	noneOpen := !slices.ContainsFunc(questions.list, func(old question) bool { return old.Open })
	// A finished question stays on the screen until a new one of its kind replaces it.
	r.retireQuestions(func(old question) bool {
		finished := old.Right != frame.NotKnownYet || old.Kind == frame.QuestionFromLesson
		forOtherNode := old.Kind == frame.QuestionWillAccept && old.Node != q.Node
		return old.Kind == q.Kind && finished && !old.outlastsNext && (!forOtherNode || noneOpen)
	})
	if r.unattended || r.lessonEnded || len(questions.list) >= frame.QuestionsMax {
		return
	}
	questions.lastNumber++
	q.Number, q.Open = questions.lastNumber, true
	questions.list = append(questions.list, q)
	questions.changed = true
}

// isValidChoice reports whether a choice is an answer to a question.
func (r *Room) isValidChoice(q *question, c frame.Choice) bool {
	switch q.Kind {
	case frame.QuestionWhoLeads:
		return c == frame.No || c >= 1 && int(c) <= len(r.seats)
	case frame.QuestionFromLesson:
		return c >= 1 && c <= lessonAnswersMax
	}
	return c == frame.Yes || c == frame.No
}

// acceptChoice stores a member's answer. The error is the reason for a refusal.
func (r *Room) acceptChoice(m *member, f frame.Choose) error {
	if err := r.chargeRequest(r.now, m, 1); err != nil {
		return err
	}
	if f.Choice == frame.SkipQuestions { // this works even if none is open
		r.setExcused(m, true)
		m.skipsQuestions = true
		return nil
	}
	i := slices.IndexFunc(r.questions.list, func(q question) bool { return q.Number == f.QuestionNumber && q.Open })
	if i < 0 {
		r.setExcused(m, m.skipsQuestions) // they are too late, but they are there
		return errors.New("this question is closed: the run has moved on")
	}
	q := &r.questions.list[i]
	switch {
	case !r.mayAnswer(q, m):
		return errors.New("this question is for someone else")
	case !r.isValidChoice(q, f.Choice):
		return errors.New("this is not a valid answer to the question")
	}
	r.setExcused(m, false)
	m.skipsQuestions = false
	q.removeAnswer(m)
	q.Given = append(q.Given, frame.MemberAnswer{Member: m.number, Choice: f.Choice})
	r.questions.changed = true
	return nil
}

// removeAnswer removes a member's answer, if they have given one.
func (q *question) removeAnswer(m *member) {
	q.Given = slices.DeleteFunc(q.Given, func(g frame.MemberAnswer) bool { return g.Member == m.number })
}

// mayAnswer reports whether a member may answer a question. A question to a node is for its holder. Questions of the
// lesson are for everybody, and all others are for members without a node.
func (r *Room) mayAnswer(q *question, m *member) bool {
	switch q.Kind {
	case frame.QuestionWillAccept:
		return r.seat(q.Node).holder == m
	case frame.QuestionFromLesson:
		return true
	}
	return r.nodesOf(m) == consensus.NodeSet{}
}

// runToTarget runs the World towards its target. While the room asks questions, it advances one moment at a time, since
// each moment may raise a question. It reports whether the World has advanced.
func (r *Room) runToTarget(now RealTime) bool {
	until := r.clampToQuestion(r.targetTime)
	if r.questionMode != frame.AsksNever {
		if next, more := r.world.NextStepTime(); more && next <= until {
			stepped := r.stepWorld(now, next)
			r.drainEvents()
			return stepped || r.world.Now() >= next // false if the World cannot reach that time
		}
	}
	return r.stepWorld(now, until)
}

// questionsFor returns the questions as a member sees them.
func (r *Room) questionsFor(m *member) frame.Questions {
	r.dirty = true // what members have seen must be stored
	f := frame.Questions{Mode: r.questionMode, LessonStep: r.questions.lessonStep, LessonWait: r.lessonWait()}
	if r.questions.deadline != 0 && f.LessonWait == frame.NoLessonWait {
		f.MillisLeft = uint32(max(r.countdownEnd(m)-r.now, 0) / Millisecond)
	}
	for _, q := range r.questions.list {
		f.List = append(f.List, q.seenBy(m))
	}
	return f
}

// seenBy returns a question without what a member must not know. While it is open, the answers of others are secret.
// A guest gets only counts, and their own answer.
func (q *question) seenBy(m *member) frame.Question {
	seen := q.Question
	seen.Given = slices.Clone(q.Given)
	isSecret := q.Open || !m.isOwner && q.Kind == frame.QuestionWillAccept // its node tells who has answered
	for i := range seen.Given {
		given := &seen.Given[i]
		if given.Member != m.number && isSecret {
			given.Choice = frame.Hidden
		}
		if given.Member != m.number && !m.isOwner {
			given.Member = 0
		}
	}

	if !m.isOwner && !q.Open { // the order would tell what the first or the last one has answered
		sorting.Func(seen.Given, func(a, b frame.MemberAnswer) int { return cmp.Compare(a.Choice, b.Choice) })
		seen.Missed = make([]uint32, len(q.Missed))
	}
	return seen
}

// nextQuestionsBroadcast returns when the questions are to be sent again, or false if only a change makes that necessary.
func (r *Room) nextQuestionsBroadcast() (RealTime, bool) {
	qs := &r.questions
	if qs.changed {
		return qs.lastSentAt + questionsInterval, true
	}
	next := qs.lastSentAt + countdownInterval
	// Excused members learn that their countdown has ended, and each countdown has a last probe.
	for _, at := range []RealTime{qs.excusedDeadline, qs.excusedDeadline - lastProbeLead, qs.deadline - lastProbeLead} {
		if qs.lastSentAt < at {
			next = min(next, at)
		}
	}
	return next, qs.deadline != 0 && r.state != frame.Paused
}

// broadcastQuestions sends everybody the questions if it is time for that.
func (r *Room) broadcastQuestions(now RealTime) {
	questions := &r.questions
	if dueAt, found := r.nextQuestionsBroadcast(); !found || now < dueAt {
		return
	}
	questions.changed, questions.lastSentAt = false, now
	r.markLatecomersAbsent()
	shared := frame.Append(nil, 0, r.questionsFor(&member{})) // for guests who have not answered
	for _, c := range r.conns {
		if c.member == nil {
			continue
		}
		hasAnswered := func(q question) bool { return q.isAnsweredBy(c.member) }
		if c.member.isOwner || slices.ContainsFunc(questions.list, hasAnswered) || r.countdownEnd(c.member) != questions.deadline {
			r.sendFrame(c, frame.Append(make([]byte, 0, len(shared)), 0, r.questionsFor(c.member)))
		} else {
			r.sendFrame(c, shared)
		}
		r.probeIfSilent(c)
	}
}
