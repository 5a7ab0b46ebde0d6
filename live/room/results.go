package room

import (
	"slices"

	"parley/live/frame"
)

// The results of a run are its closed questions that somebody has answered or missed. While such a question is on the
// screens, it is in questions.list, and its right answer may still come. After that it never changes, and moves to
// runResults. Owners get both kinds as frame.ClosedQuestions.

const (
	// resultsBytesMax bounds the results of a run, by resultBytes. That is about 600 questions for a class of 30, and
	// fits into one frame.
	resultsBytesMax = 192 << 10
	// interruptedRunsMax is how many runs that could not be replayed keep their results.
	interruptedRunsMax = 2
	// formerMemberBytes is the most memory that an entry of Room.formerMembers takes.
	formerMemberBytes = 32 + frame.NameMax
)

// runResults holds the results of a run that have left the screens.
type runResults struct {
	run     uint32
	list    []frame.Question // the oldest first
	stored  gobStream        // the same questions
	bytes   int              // the sum of their resultBytes
	dropped uint32
}

// resultBytes estimates the memory of a closed question.
func resultBytes(q *frame.Question) int {
	const questionBytes, entryBytes = 80, 8
	return questionBytes + entryBytes*(len(q.Given)+len(q.Missed))
}

func (rs *runResults) add(q frame.Question) {
	rs.list = append(rs.list, q)
	rs.stored.add(&q)
	rs.bytes += resultBytes(&q)
}

// withoutOldest returns the results without their oldest quarter. So the rest is seldom encoded again.
func (rs *runResults) withoutOldest() *runResults {
	count := (len(rs.list) + 3) / 4
	rest := &runResults{run: rs.run, dropped: rs.dropped + uint32(count)}
	for _, q := range rs.list[count:] {
		rest.add(q)
	}
	return rest
}

// allResults returns the results of the interrupted runs, and then those of the present run.
func (r *Room) allResults() []*runResults {
	return append(slices.Clip(r.interruptedResults), r.results)
}

// resultsMemory estimates how many bytes the results take.
func (r *Room) resultsMemory() int {
	size := r.results.bytes + r.results.stored.encoded.Cap() + formerMemberBytes*len(r.formerMembers)
	for _, rs := range r.interruptedResults {
		size += rs.bytes + rs.stored.encoded.Cap()
	}
	return size
}

func (q *question) isResult() bool { return !q.Open && len(q.Given)+len(q.Missed) > 0 }

// abandon closes a question that the run will not come back to. Its answers still count.
func (q *question) abandon() {
	q.Open = false
	if q.Right == frame.NotKnownYet && q.Kind != frame.QuestionFromLesson {
		q.Right = frame.Undecidable
	}
}

// noteResult queues a question for broadcastResults, if it is a result that the tabs do not have in this form.
func (qs *questions) noteResult(q *question) {
	if q.isResult() && (!q.isReported || q.reportedRight != q.Right) {
		q.isReported, q.reportedRight = true, q.Right
		qs.unsentResults = append(qs.unsentResults, q.Question)
	}
}

// retireQuestions takes the matching questions off the screens, and keeps their results.
func (r *Room) retireQuestions(matches func(question) bool) {
	var remaining []question
	for _, q := range r.questions.list {
		if !matches(q) {
			remaining = append(remaining, q)
			continue
		}
		q.abandon()
		if q.isResult() {
			r.questions.noteResult(&q)
			r.results.add(q.Question)
		}
	}
	r.questions.list = remaining

	for len(r.results.list) > 0 && r.results.bytes+formerMemberBytes*len(r.formerMembers) > resultsBytesMax {
		r.results = r.results.withoutOldest()
		r.trimFormerMembers()
	}
}

// trimFormerMembers keeps those who occur in the results that the room still has.
func (r *Room) trimFormerMembers() {
	inResults := r.membersInResults()
	r.formerMembers = slices.DeleteFunc(r.formerMembers, func(m frame.MemberName) bool { return !inResults[m.Member] })
}

// membersInResults returns the numbers of all who have answered or missed a question that the room still has.
func (r *Room) membersInResults() map[uint32]bool {
	numbers := map[uint32]bool{}
	for _, rs := range r.allResults() {
		addMembersOf(numbers, r.closedQuestions(rs))
	}
	return numbers
}

func addMembersOf(numbers map[uint32]bool, list []frame.Question) {
	for i := range list {
		for _, given := range list[i].Given {
			numbers[given.Member] = true
		}
		for _, number := range list[i].Missed {
			numbers[number] = true
		}
	}
}

// closedQuestions returns all results of a run, including those that are still on the screens.
func (r *Room) closedQuestions(rs *runResults) []frame.Question {
	r.pastEffort += rs.bytes / BytesPerEffort
	list := slices.Clip(rs.list)
	for i := range r.questions.list {
		if q := &r.questions.list[i]; rs == r.results && q.isResult() {
			list = append(list, q.Question)
		}
	}
	return list
}

// sendAllResults sends a tab all results, if its member is an owner.
func (r *Room) sendAllResults(c *conn) {
	if !c.member.isOwner {
		return
	}
	for _, rs := range r.allResults() {
		if list := r.closedQuestions(rs); len(list) > 0 || rs.dropped > 0 {
			r.sendFrame(c, r.resultsFrame(rs, list))
		}
	}
}

// broadcastResults sends the results that are new or have changed.
func (r *Room) broadcastResults() {
	questions := &r.questions
	for i := range questions.list {
		questions.noteResult(&questions.list[i])
	}
	if len(questions.unsentResults) == 0 {
		return
	}

	for _, c := range r.conns {
		if c.member != nil && c.member.isOwner {
			r.sendFrame(c, r.resultsFrame(r.results, questions.unsentResults))
		}
	}
	questions.unsentResults = nil
	r.dirty = true // what members have seen must be stored
}

// sendFinalResults closes all questions and sends their results, before the run is replaced, or its lesson or the room ends.
func (r *Room) sendFinalResults() {
	for i := range r.questions.list {
		r.questions.list[i].abandon()
	}
	r.broadcastResults()
}

// resultsFrame returns some results of a run, for owners.
func (r *Room) resultsFrame(rs *runResults, list []frame.Question) []byte {
	return frame.Append(nil, 0, frame.ClosedQuestions{Run: rs.run, Dropped: rs.dropped, List: list, Names: r.namesIn(list)})
}

// namesIn returns the names of all who have answered or missed one of the questions.
func (r *Room) namesIn(list []frame.Question) []frame.MemberName {
	occurs := map[uint32]bool{}
	addMembersOf(occurs, list)

	names := slices.Clone(r.formerMembers)
	for _, m := range r.members {
		names = append(names, frame.MemberName{Member: m.number, Name: m.name})
	}
	return slices.DeleteFunc(names, func(m frame.MemberName) bool { return !occurs[m.Member] })
}
