package flow

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/picture/display"
	"parley/web/render/text/narrate"
	"parley/web/render/text/shape"
	"parley/web/render/text/wording"
)

// A caption is what the diagram says about a step. A step without a title is a dot.
type caption struct {
	causes         []string // what led to the title, in order; empty without a title
	title          string
	details        []string // what else the step does
	request, reply note
	hue            int
	isDecision     bool
	isLate         bool
	messages       []uint32 // those that the step sends to nodes, except routine ones
	awaitsReply    bool     // the trace does not have the text of the reply yet
}

// A note is what a client asks or is told.
type note struct {
	text string
	hue  int
}

// detailsMax bounds the causes, and the details, of a step. A Multi-Paxos leader may adopt a value in each of many slots.
const detailsMax = 4

var lifecycleKeys = map[trace.Kind]string{
	trace.Boot: "flow.starts", trace.Crash: "flow.crashes", trace.Pause: "flow.pauses", trace.Wake: "flow.resumes", trace.Wipe: "flow.wiped",
	trace.Removed: "flow.removed",
}

// lifecycleKey returns the key for event i. A node that is removed crashes first.
func lifecycleKey(run *view.Run, i int) string {
	e := run.Event(i)
	switch {
	case e.Kind == trace.Crash && isRemovalOf(run, i+1, e.Node):
		return "flow.removed"
	case e.Kind == trace.Signal && e.Exit() == trace.ExitKilled:
		return "flow.killed"
	case e.Kind == trace.Signal:
		return "flow.stops"
	case e.Kind == trace.Crash && e.Exit() != trace.ExitCrashed:
		return "flow.exits"
	}
	return lifecycleKeys[e.Kind]
}

// isRemovalOf reports whether event i exists and removes a node.
func isRemovalOf(run *view.Run, i int, node consensus.NodeID) bool {
	return i < run.Len() && run.Event(i).Kind == trace.Removed && run.Event(i).Node == node
}

func captionOf(run *view.Run, d *sequence.Diagram, s *sequence.Step) caption {
	var c caption
	switch s.Kind {
	case sequence.Quiet:
		c.title = lullText(run, s.Lull)
	case sequence.Condition:
		c.title = conditionText(run, s.Event, d.BandEnd(s))
	case sequence.Account:
		c.title = narrate.Sentence(run, s.Event)
		if others := d.BandEnd(s) - s.Event - 1; others > 0 {
			c.title = run.Lang.Join(c.title, run.Lang.Count("flow.same-fate", others))
		}
	case sequence.Anomaly:
		anomalies := run.Anomalies(run.CursorAfter(s.Event + 1))
		c.title = narrate.DescribeWrongResponse(run, anomalies[len(anomalies)-1])
	case sequence.Violation:
		c.title = narrate.Sentence(run, s.Event)
	case sequence.Lifecycle:
		c.title = run.Lang.Get(lifecycleKey(run, s.Event))
	case sequence.Loss:
		c.addRequest(run, s.Cause)
	case sequence.Work:
		c.hue = run.HueIndex(s.Term)
		c.addRequest(run, s.Cause)
		c.addMessages(run, d, s)
		isLate := c.addCauses(run, s)
		c.addOutcome(run, s)
		c.finish(run, s, isLate)
	}
	return c
}

// conditionText describes the events of a band, from first to end, which are all of one kind.
func conditionText(run *view.Run, first, end int) string {
	switch run.Event(first).Kind {
	case trace.Cut, trace.Heal:
		return narrate.LinksSentence(run, first, end)
	case trace.Partition:
		return narrate.LastSentence(run, run.CursorAfter(end)) // the feed has one sentence for all groups
	}

	const sentencesMax = 3
	isTooLong := end-first > sentencesMax
	text := changeText(run, first)
	for i := first + 1; i < end; i++ {
		if i-first == sentencesMax-1 && isTooLong {
			return run.Lang.Join(text, run.Lang.Count("flow.more-changes", end-i))
		}
		text = run.Lang.Join(text, changeText(run, i))
	}
	return text
}

// changeText describes event i as the feed does, but names a lie or a rule without explaining it.
func changeText(run *view.Run, i int) string {
	switch e := run.Event(i); {
	case e.Kind == trace.Byzantine && e.Lie() != spec.Honest:
		title, _ := wording.DescribeLie(run, e.Lie())
		return run.Lang.Get("flow.lies", "node", run.Name(e.Node), "names", narrate.LieAudience(run, e), "lie", wording.QuoteText(title))
	case e.Kind == trace.Switch && e.IsOff():
		return run.Lang.Get("flow.switch-off", "rule", wording.RuleName(run, e.RuleNumber()))
	case e.Kind == trace.Switch:
		return run.Lang.Get("flow.switch-on", "rule", wording.RuleName(run, e.RuleNumber()))
	}
	return narrate.Sentence(run, i)
}

func lullText(run *view.Run, l sequence.Lull) string {
	key := "flow.quiet"
	if l.HasTraffic {
		key = "flow.routine"
	}
	return run.Lang.Get(key, "duration", wording.FormatDurationTruncated(l.Duration))
}

func (c *caption) addDetail(text string) {
	isRepeated := text == c.title || slices.Contains(c.details, text)
	if text != "" && !isRepeated && len(c.details) < detailsMax {
		c.details = append(c.details, text)
	}
}

func (c *caption) addCause(text string) {
	if len(c.causes) < detailsMax && !slices.Contains(c.causes, text) {
		c.causes = append(c.causes, text)
	}
}

// addAction makes a text the title, or a detail if there is a title already.
func (c *caption) addAction(text string) {
	if c.title == "" {
		c.title = text
	}
	c.addDetail(text)
}

func (c *caption) addRequest(run *view.Run, message uint32) {
	if sent, _ := run.MessageEvents(message); sent >= 0 && run.Event(sent).Node.IsClient() {
		c.request = clientNote(run, "flow.request", run.Event(sent).Node, message)
	}
}

func clientNote(run *view.Run, key string, client consensus.NodeID, message uint32) note {
	text := wording.SentLabel(run, message).Text
	return note{run.Lang.Get(key, "client", run.Name(client), "text", text), view.NamedHue(text)}
}

// messageHue returns the hue of a message that is in the run's index. A refusal is neutral.
func messageHue(run *view.Run, message uint32) int {
	sent, _ := run.MessageEvents(message)
	if run.Event(sent).Flags&consensus.FlagNo != 0 {
		return 0
	}
	return wording.SentLabel(run, message).Hue(run, run.Event(sent).Term, run.Event(sent).T)
}

// addMessages names what a step sends, once for a whole broadcast.
func (c *caption) addMessages(run *view.Run, d *sequence.Diagram, s *sequence.Step) {
	for i, end := run.WholeStepEvents(s.Event); i < end; i++ {
		switch e := run.Event(i); {
		case e.Kind != trace.Send && e.Kind != trace.Duplicate:
		case e.Peer.IsClient():
			_, ended := run.MessageEvents(e.ID)
			c.reply = clientNote(run, "flow.reply", e.Peer, e.ID)
			c.awaitsReply = ended < 0
		case !d.Arrow(e.ID).IsRoutine || e.ID == s.Revealed && e.ID != 0:
			if c.title == "" {
				c.hue = messageHue(run, e.ID)
			}
			c.addAction(wording.SentLabel(run, e.ID).Text)
			c.messages = append(c.messages, e.ID)
			if s.RaisesTerm && e.Flags&consensus.FlagReply == 0 && !strings.Contains(c.title, run.TermText(s.Term)) {
				c.addDetail(termText(run, s.Term))
			}
		}
	}
}

func termText(run *view.Run, term consensus.Term) string {
	return run.TermWord() + " " + run.TermText(term)
}

// addCauses says why a step happens: the quorum that it completes, and the reasons that the algorithm gives. It reports
// whether the step's message came too late to count.
func (c *caption) addCauses(run *view.Run, s *sequence.Step) (isLate bool) {
	if s.Count.IsQuorum {
		c.causes = countTexts(run, s.Count)
	}
	isExplained := false
	for i, end := run.WholeStepEvents(s.Event); i < end; i++ {
		e := run.Event(i)
		switch label, isOff := sequence.RuleLabel(run, e, s.RulesOff); {
		case label == spec.LabelLate:
			isLate = true
		case label != "":
			c.addCause(wording.ProtocolSentence(run, label, e.SentenceValues(run.Protocol)))
			isExplained = true
		case isOff:
			c.addCause(run.Lang.Get("flow.rule-off", "rule", run.Lang.Say(run.Rule(e.RuleNumber()).Title)))
		case e.Kind == trace.Flush && c.title == "" && s.Cause == 0:
			c.addDetail(run.Lang.Get(flushKey(run, end)))
		}
	}
	if s.TimedOut && !isExplained {
		c.causes = slices.Insert(c.causes, 0, run.Lang.Get(timeoutKey(run)))
	}
	return isLate || s.IsLate
}

// addOutcome says what a step achieves.
func (c *caption) addOutcome(run *view.Run, s *sequence.Step) {
	if s.Decided.Len > 0 {
		c.addDecision(run, s)
	}
	if s.StepsDown {
		c.addAction(run.Lang.Get("flow.steps-down"))
	}
	if s.Leads {
		switch text := run.Lang.Get("flow.leads", "leader", run.LeaderWord()); {
		case c.isDecision:
			c.addDetail(text)
		case s.Count.IsQuorum: // It follows the other rules as the leader.
			c.causes = slices.Insert(c.causes, len(countTexts(run, s.Count)), text)
		default:
			c.causes = append(c.causes, text)
		}
	}
	c.addRemoval(run, "flow.loses", s.Lost)
	c.addRemoval(run, "flow.deletes", s.Deleted)
	c.addRemoval(run, "flow.overwrites", s.Replaced)
	if s.Compacted > 0 {
		c.addAction(run.Lang.Get("flow.compacts", "index", strconv.Itoa(int(s.Compacted))))
	}
	if s.ChangesInSync {
		c.addAction(run.Lang.Get("flow.in-sync", "nodes", run.Names(s.InSync)))
	}
}

// addRemoval names the entries that leave a node's log before it sends anything.
func (c *caption) addRemoval(run *view.Run, key string, entries sequence.Entries) {
	if entries.Len > 0 {
		c.causes = append(c.causes, run.Lang.Get(key, "value", entriesText(run, entries)))
	}
}

// addDecision makes a decision the title, unless the node only hears of it in passing.
func (c *caption) addDecision(run *view.Run, s *sequence.Step) {
	value := entriesText(run, s.Decided)
	traits := shape.Of(run).Traits()
	last := s.Decided.Last
	isOldNoOp := s.Decided.Len == 1 && view.IsNoOp(last) && last.Term < s.Term
	if isOldNoOp && !traits.HasPromises { // The same step may bring the new leader's no-op.
		value = run.Lang.Get("round.of-term", "value", value, "termword", run.TermWord(), "term", run.TermText(last.Term))
	}

	decision := run.Lang.Get("flow.decided", "value", value)
	showsSlots := traits.HasChoices && traits.HasPromises && !run.HidesSlots()
	if showsSlots && s.Decided.Len == 1 {
		decision = run.Lang.Get("flow.in-slot", "slot", strconv.Itoa(int(s.Decided.LastIndex)), "text", decision)
	}
	if strings.HasSuffix(c.title, value) { // the message only passes the decision on
		c.title = ""
	}
	if c.title != "" && !s.Count.IsQuorum {
		c.addDetail(decision)
		return
	}
	sent := c.title
	c.title = decision
	c.hue = run.EntryHue(s.Decided.Last)
	c.isDecision = true
	c.addDetail(sent)
}

// finish says why a step goes no further. If it does nothing, its last cause becomes the title.
func (c *caption) finish(run *view.Run, s *sequence.Step, isLate bool) {
	if last := len(c.causes) - 1; c.title == "" && last >= 0 {
		c.title, c.causes = c.causes[last], c.causes[:last]
	}
	fallsShort := s.Count.Of > 0 && !s.Count.IsQuorum
	// Below a message that carries the next entry, a count of copies would seem to be about that one.
	wouldMislead := s.Count.Index != 0 && len(c.messages) > 0
	if fallsShort && !wouldMislead {
		c.details = slices.Concat(c.details, countTexts(run, s.Count), []string{run.Lang.Get("flow.too-few")})
	}
	c.isLate = isLate && c.title == ""
	if c.isLate {
		c.addDetail(run.Lang.Say(spec.LabelLate))
	}
}

// countTexts returns a line for each majority that a count needs.
func countTexts(run *view.Run, n sequence.Count) []string {
	text := func(have, of int) string {
		return run.Lang.Get(countKey(run, n), "n", strconv.Itoa(have), "all", strconv.Itoa(of))
	}
	if n.OfOld == 0 {
		return []string{text(n.Have, n.Of)}
	}
	return []string{
		run.Lang.Get("flow.old-voters", "count", text(n.HaveOld, n.OfOld)),
		run.Lang.Get("flow.new-voters", "count", text(n.Have, n.Of)),
	}
}

func entriesText(run *view.Run, entries sequence.Entries) string {
	if label := wording.EntryLabelAt(run, entries.Last, entries.LastIndex); entries.Len == 1 && label != "" {
		return label
	}
	return run.Lang.Count("flow.entries", entries.Len)
}

// countKey returns the key of the text for the replies that a node counts.
func countKey(run *view.Run, n sequence.Count) string {
	switch role := run.Role(n.Role); {
	case n.IsNil:
		return "flow.count.nil"
	case role.IsLeader:
		return "flow.count.copies"
	case role.IsPreVote:
		return "flow.count.pre-votes"
	case shape.Of(run).Traits().HasPromises:
		return "flow.count.promises"
	}
	return "flow.count.votes"
}

// timeoutKey returns the key for a timeout that no rule explains. Without a leader to wait for, a proposer's timer only
// delays its next attempt.
func timeoutKey(run *view.Run) string {
	if !sequence.HasLeader(run) && shape.Of(run).Traits().HasPromises {
		return "flow.retries"
	}
	return "flow.timed-out"
}

// flushKey returns the key for a flush in the step that ends before event end. A killed process flushes nothing itself.
func flushKey(run *view.Run, end int) string {
	if end < run.Len() && run.Event(end).Kind == trace.Crash && run.Event(end).Exit() == trace.ExitKilled {
		return "flow.files-survive"
	}
	return "flow.flushes"
}

// describeStep returns a step in words.
func describeStep(run *view.Run, d *sequence.Diagram, s *sequence.Step) string {
	c := captionOf(run, d, s)
	if s.IsBand() {
		return c.title
	}
	if s.Kind == sequence.Loss {
		return narrate.Sentence(run, s.Event)
	}
	subject := run.Name(s.Column)
	if sent, _ := run.MessageEvents(s.Cause); sent >= 0 {
		subject = run.Lang.Get("flow.receives", "node", subject, "label", wording.SentLabel(run, s.Cause).Text, "from", run.Name(run.Event(sent).Node))
	}
	return run.Lang.Clauses(subject, slices.Concat(c.causes, []string{c.title}, c.details, []string{c.reply.text})...)
}

// Describe returns in words what Draw shows at a size, for screen readers: the lines, and then the steps.
func (p *Picture) Describe(w, h float64, s *view.Scene) (descriptions []string) {
	if s.Run.Protocol == nil {
		return nil
	}
	var l display.List
	l.Begin()
	d := p.draw(&l, w, h, s)
	add := func(text string) {
		descriptions = append(descriptions, strings.TrimSuffix(text, s.Run.Lang.Get("list.stop")))
	}
	for _, st := range p.shownSummary() {
		add(st.cells[0].description)
	}
	for _, r := range d.placed {
		for i := range r.cells {
			if d.isVisible(r) {
				add(describeStep(s.Run, &p.diagram, &p.diagram.Steps[r.firstStep+i]))
			}
		}
	}
	return descriptions
}
