package cluster

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/wording"
)

// A message is drawn as a pill with its label where that fits, and as a small mark elsewhere. Its whole flight is
// planned, not just one moment, so that a pill cannot flicker although the painter remembers nothing.
const (
	flightSteps  = 32 // the parts of a flight for which the plan is made
	pillStepsMin = 8  // a pill is shown for at least this many steps in a row
)

// flight is a message in the picture: in flight, or lost a moment ago.
type flight struct {
	*trace.Flight
	lane        Lane
	wallStop    float64           // the position on the lane that it reaches halfway; see Drawing.laneFraction
	loss        *trace.LostFlight // nil while it is in flight
	from, until consensus.Time    // the time that the steps divide
	isHeartbeat bool
	isParked    bool // it is delivered manually; see parkMessages
	isWaiting   bool // it has arrived at a busy node, and stays in its last step
	crowd       int  // the number of waiting messages that its mark stands for, if there are several
	isHidden    bool // the mark of an older message counts it

	label       wording.MessageLabel
	pillSize    display.Point
	first, last float64 // the pill stays between these positions on the lane, clear of sender and receiver
	pillSteps   uint32  // bit i: it is a pill in step i

	callout display.Box // see planCallouts
}

// newFlight returns a message on its lane, as a mark. ok is false if one of its ends is not in the picture.
func (d *Drawing) newFlight(f *trace.Flight) (m flight, ok bool) {
	m = flight{Flight: f, from: f.Start, until: f.Due, isHeartbeat: d.Run.IsHeartbeat(f.ID) && f.Lie == spec.Honest, last: 1}
	if m.lane, ok = d.Lane(f.From, f.To); ok {
		m.wallStop = d.laneFraction(d.State, f, .5)
	}
	if d.Run.IsVote(f.Kind) { // even a mark has the color of its candidate
		m.label.Candidate, _ = d.Run.Presenter.Vote(d.Run, f.ID)
	}
	return m, ok
}

// flights returns the messages in the picture with their pills, the oldest first and the lost ones last.
func (d *Drawing) flights() []flight {
	all := d.unplannedFlights()
	d.planPills(all)
	if d.State.Manual {
		d.parkMessages(all)
	}

	// The plan lets a fast pill cross a slow one between two of its steps, and a picture that stands still would keep that overlap.
	if d.Scene.Motionless && !d.IsAnimated {
		d.dropOverlappingPills(all)
	}

	d.flightBuffer = all
	return all
}

// unplannedFlights returns the messages in the picture, all as marks.
func (d *Drawing) unplannedFlights() []flight {
	all := d.flightBuffer[:0]
	for i := range d.State.Messages {
		if m, ok := d.newFlight(&d.State.Messages[i]); ok {
			m.isWaiting = d.Now > m.Due
			if d.State.Manual && m.From.IsNode() && m.To.IsNode() {
				m.isParked = true
				m.isHeartbeat = false // a heartbeat is a move like any other
			}
			all = append(all, m)
		}
	}

	if d.Scene.IsWatchOnly && d.State.Manual {
		all = d.withoutCrowd(all)
	}

	for i := range d.State.LostMessages {
		f := &d.State.LostMessages[i]
		until := f.LostAt + lossDuration(f)
		if d.State.Manual { // it must be gone when playback stops
			until = f.LostAt + trace.MoveTime
		}
		if m, ok := d.newFlight(&f.Flight); ok && d.Now >= f.LostAt && d.Now < until {
			m.loss = f
			m.from, m.until = f.LostAt, until
			all = append(all, m)
		}
	}
	return all
}

// withoutCrowd leaves out the requests that have come to wait for manual delivery, if so many are held that they would
// fill the ring. A few stay, as does the last of a broadcast, because a caption may be about a delayed request. Replies
// stay too: they show what a delivery did.
func (d *Drawing) withoutCrowd(all []flight) []flight {
	const requestsMax = 4
	isHeldRequest := func(m flight) bool { return m.Held && m.Flags&consensus.FlagReply == 0 }

	type broadcast struct {
		from   consensus.NodeID
		sentAt consensus.Time
	}
	count := 0
	countByBroadcast := map[broadcast]int{}
	for _, m := range all {
		if isHeldRequest(m) {
			count++
			countByBroadcast[broadcast{m.From, m.SentAt}]++
		}
	}
	if count <= requestsMax {
		return all
	}

	return slices.DeleteFunc(all, func(m flight) bool {
		isStraggler := countByBroadcast[broadcast{m.From, m.SentAt}] == 1 && len(countByBroadcast) <= requestsMax
		return isHeldRequest(m) && !isStraggler && d.Now >= m.SentAt+trace.MoveTime
	})
}

// dropOverlappingPills turns a pill into a mark if it covers an earlier one right now. A fast pill can cross a slow one
// between two steps of the plan.
func (d *Drawing) dropOverlappingPills(all []flight) {
	var pills []display.Box
	for i := range all {
		m := &all[i]
		if !m.isPillAt(d.Now) {
			continue
		}
		if pill := m.pillAt(d.Now); slices.ContainsFunc(pills, pill.Overlaps) {
			m.pillSteps = 0
		} else {
			pills = append(pills, pill)
		}
	}
}

// lossDuration returns how long a lost message stays: three quarters of the time that its whole flight would have
// taken, but at least a millisecond.
func lossDuration(f *trace.LostFlight) consensus.Time {
	return max((f.Due-f.SentAt)*3/4, consensus.Millisecond)
}

// position returns where on its lane the message is at a moment, from 0 to 1.
func (m *flight) position(t consensus.Time) float64 {
	if m.loss == nil {
		return m.onLane(flightProgress(m.Flight, t))
	}
	const clearance = 16 // in pixels: a loss belongs to the link, also if the receiver is its cause
	margin := min(.5, clearance/m.lane.From.DistanceTo(m.lane.To))
	return display.Clamp(m.onLane(float64(m.loss.LostPosition)/trace.Whole), margin, 1-margin)
}

// onLane returns the position on the lane after a share of the flight.
func (m *flight) onLane(traveled float64) float64 {
	return 2*min(traveled, .5)*m.wallStop + 2*max(traveled-.5, 0)*(1-m.wallStop)
}

// isBeyondWall reports whether a wall stops the message before a position on its lane.
func (m *flight) isBeyondWall(position float64) bool {
	return m.wallStop != .5 && position > m.wallStop
}

func (m *flight) pillPosition(t consensus.Time) float64 {
	return display.Clamp(m.position(t), m.first, m.last)
}

func (m *flight) pillAt(t consensus.Time) display.Box {
	return display.BoxAround(m.lane.PointAt(m.pillPosition(t)), m.pillSize)
}

// stepTime returns when a step begins.
func (m *flight) stepTime(step int) consensus.Time {
	return m.from + (m.until-m.from)*consensus.Time(step)/flightSteps
}

// isPillAt reports whether the plan has a pill at a moment.
func (m *flight) isPillAt(t consensus.Time) bool {
	step := min(max(t-m.from, 0)*flightSteps/max(m.until-m.from, 1), flightSteps-1)
	return m.isPillIn(int(step))
}

// isPillIn reports whether the plan has a pill in a step.
func (m *flight) isPillIn(step int) bool { return m.pillSteps>>step&1 != 0 }

// pillFontSize returns the size of the labels of messages.
func (d *Drawing) pillFontSize() float64 { return display.Clamp(math.Round(d.NodeRadius*.36), 11, 16) }

// setLabel gives a message the text of its pill.
func (d *Drawing) setLabel(m *flight, text string) {
	size := d.pillFontSize()
	m.label.Text = display.ShortenCommand(text, 12*size, size)
	m.pillSize = d.pillSizeOf(m, m.label.Text)
}

func (d *Drawing) pillSizeOf(m *flight, text string) display.Point {
	size := d.pillFontSize()
	pill := display.Pt(display.TextWidth(text, size, display.Sans)*1.1+size*1.2, math.Round(size*1.7))
	if m.isParked {
		pill.X += size * arrowWidth
	}
	return pill
}

// planPills decides when each message is a pill. Where two pills would meet, a lie keeps its own, and so does a
// message from a node that the caption points at. Otherwise the earlier message does.
func (d *Drawing) planPills(all []flight) {
	var obstacles []display.Box
	var rivals []*flight
	labeledMax := d.Layout.Traffic().LabeledMax
	callouts := d.planCallouts(all)
	for _, isFirstTurn := range [...]bool{true, false} {
		for i := range all {
			m := &all[i]
			if isFirst := m.Lie != spec.Honest || d.Scene.Emphasis.Nodes.Has(m.From); isFirst != isFirstTurn {
				continue
			}
			isCrowded := d.Run.InFlightAtSend(m.ID) > labeledMax
			wantsPill := !m.isHeartbeat && !m.isParked && !isCrowded && !m.hasCallout()
			if !wantsPill || d.wouldHideProposal(m, all[i+1:]) {
				continue
			}
			if obstacles == nil {
				obstacles = append(d.pillObstacles(), callouts...)
			}
			d.planPill(m, obstacles, rivals)
			if m.pillSteps != 0 {
				rivals = append(rivals, m)
			}
		}
	}
}

// wouldHideProposal reports whether m is a forwarded request that travels together with a later message, its proposal.
func (d *Drawing) wouldHideProposal(m *flight, later []flight) bool {
	if info := d.Run.MessageInfo(m.Kind); info == nil || info.Payload != spec.PayloadRequest {
		return false
	}
	return slices.ContainsFunc(later, func(o flight) bool { return o.From == m.From && o.To == m.To && o.SentAt == m.SentAt })
}

// planPill gives a message the longest text that can be shown for a third of its flight, or else the shortest.
// rivals are the messages that already have pills.
func (d *Drawing) planPill(m *flight, obstacles []display.Box, rivals []*flight) {
	m.label = wording.FlightLabel(d.Run, m.Flight)
	texts := []string{m.label.Text, m.label.Brief}
	if m.label.Tag != "" {
		texts = append(texts, m.label.Tag)
	}
	if m.Lie != spec.Honest && d.W < picture.NarrowWidth { // the truth needs space beside it
		texts = texts[1:]
	}
	shortest := texts[len(texts)-1]
	for _, text := range texts {
		d.fitPill(m, text, obstacles)
		d.yieldToRivals(m, rivals)
		if bits.OnesCount32(m.pillSteps) >= flightSteps/3 || text == shortest {
			break
		}
	}
	m.pillSteps = longRuns(m.pillSteps)
}

// yieldToRivals makes a message a mark in the steps in which its pill would meet a rival's.
func (d *Drawing) yieldToRivals(m *flight, rivals []*flight) {
	for step := 0; step <= flightSteps && m.pillSteps != 0; step++ {
		t := m.stepTime(step)
		if m.isWaiting {
			t = d.Now
		}
		pill := m.pillAt(t).Grown(3)
		if slices.ContainsFunc(rivals, func(r *flight) bool { return r.mayBePillAt(t, m) && r.pillAt(t).Overlaps(pill) }) {
			m.pillSteps &^= stepsAround(step)
		}
	}
}

// mayBePillAt reports whether a message is a pill within one step of another message from a moment.
func (m *flight) mayBePillAt(t consensus.Time, other *flight) bool {
	step := other.stepTime(1) - other.from
	isUnderway := t+step >= m.from && (t-step <= m.until || m.isWaiting)
	return isUnderway && (m.isPillAt(t-step) || m.isPillAt(t+step))
}

// stepsAround returns the bits of the two steps that meet where a step begins.
func stepsAround(step int) uint32 { return uint32(uint64(3) << step >> 1) }

// longRuns keeps only the runs of at least pillStepsMin bits.
func longRuns(steps uint32) (kept uint32) {
	starts := steps
	for i := range pillStepsMin {
		starts &= steps >> i
	}
	for i := range pillStepsMin {
		kept |= starts << i
	}
	return kept
}

// pillObstacles returns what no pill may cover, besides the discs of the nodes.
func (d *Drawing) pillObstacles() []display.Box {
	obstacles := append(d.Layout.Obstacles(), d.Cards...)
	for i, p := range d.Nodes {
		if d.Run.Role(d.State.Nodes[i].Role).IsLeader {
			obstacles = append(obstacles, d.CrownBox(p))
		}
		if d.HasLease(&d.State.Nodes[i]) {
			obstacles = append(obstacles, d.LeaseBox(p))
		}
	}
	for _, p := range d.Clients {
		const nameWidth, nameHeight = 40, 16
		obstacles = append(obstacles, display.Box{X: p.X - nameWidth/2, Y: p.Y - 1.5*d.ClientHalfSide, W: nameWidth, H: 3*d.ClientHalfSide + nameHeight})
	}
	return append(obstacles, d.LinkNoteBoxes()...)
}

func (d *Drawing) isFreeForPill(pill display.Box, obstacles []display.Box) bool {
	isOnSurface := pill.X >= 0 && pill.X+pill.W <= d.W
	touchesNode := func(p display.Point) bool { return pill.DistanceTo(p) < d.NodeRadius+ArcGap+1 }
	return isOnSurface && !slices.ContainsFunc(obstacles, pill.Overlaps) && !slices.ContainsFunc(d.Nodes, touchesNode)
}

// fitPill plans a pill with a text as if there were no other messages.
func (d *Drawing) fitPill(m *flight, text string, obstacles []display.Box) {
	d.setLabel(m, text)
	isFree := func(position float64) bool {
		return d.isFreeForPill(display.BoxAround(m.lane.PointAt(position), m.pillSize), obstacles)
	}
	m.first, m.last = 0, 1
	m.pillSteps = 0
	for m.first < .9 && !isFree(m.first) {
		m.first += 1. / flightSteps
	}
	for m.last > m.first && !isFree(m.last) {
		m.last -= 1. / flightSteps
	}
	if text == "" || m.isBeyondWall(m.first) {
		return
	}
	m.pillSteps = math.MaxUint32
	for step := range flightSteps + 1 {
		if !isFree(m.pillPosition(m.stepTime(step))) {
			m.pillSteps &^= stepsAround(step)
		}
	}
}

// messageBox returns where a message is now, and whether it is a pill. One that is selected or under the pointer always is.
func (d *Drawing) messageBox(m *flight) (b display.Box, position float64, isPill bool) {
	if m.hasCallout() {
		return m.callout, m.position(d.Now), true
	}
	if m.isPillAt(d.Now) {
		return m.pillAt(d.Now), m.pillPosition(d.Now), true
	}
	position = m.position(d.Now)
	if d.isMessageHighlighted(m) {
		m.label = wording.FlightLabel(d.Run, m.Flight)
		d.setLabel(m, m.label.Text)
		return display.BoxAround(m.lane.PointAt(position), m.pillSize), position, true
	}
	return display.BoxAround(m.lane.PointAt(position), d.markSize(m)), position, false
}

// markSize returns the size of a message without its label.
func (d *Drawing) markSize(m *flight) display.Point {
	diameter := 2 * m.markRadius(messageScale(len(d.State.Messages), d.NodeRadius))
	return display.Pt(diameter, diameter)
}

// parkedPillsMax is the number of messages above which those that wait for manual delivery are only marks.
const parkedPillsMax = 20

// parkMessages gives each message that waits for manual delivery a free place near the middle of its lane: as a pill if
// that fits, and otherwise as a mark. A released message keeps its place until it arrives, because it starts from there.
// If the pills of one lane do not all fit, they share a mark with their count.
func (d *Drawing) parkMessages(all []flight) {
	lot := parkingLot{obstacles: d.pillObstacles()}
	var links []view.NetworkLink
	queues := map[view.NetworkLink][]*flight{}
	for i := range all {
		m := &all[i]
		if m.hasCallout() {
			lot.taken = append(lot.taken, m.callout)
		}
		if !m.isParked || m.hasCallout() {
			continue
		}
		m.label = wording.FlightLabel(d.Run, m.Flight)
		link := view.NetworkLink{m.From, m.To}
		if queues[link] == nil {
			links = append(links, link)
		}
		queues[link] = append(queues[link], m)
	}
	for _, link := range links {
		if queue := queues[link]; !d.parkAsPills(&lot, queue, len(all)) && !lot.parkAsCrowd(queue) {
			d.parkAsMarks(&lot, queue)
		}
	}
}

// A parkingLot keeps track of the space for messages that wait for manual delivery.
type parkingLot struct {
	obstacles []display.Box
	taken     []display.Box // by the messages parked so far
}

// park stops a message at the free place nearest to the middle of its lane, and reports whether there is one.
func (lot *parkingLot) park(m *flight, size display.Point, avoid []display.Box) bool {
	for step := range flightSteps - 2 {
		position := .5 + float64((step+1)/2*(1-step%2*2))/flightSteps // alternately before and after the middle
		b := display.BoxAround(m.lane.PointAt(position), size)
		isReachable := position >= m.first && position <= m.last && !m.isBeyondWall(position)
		if isReachable && !slices.ContainsFunc(avoid, b.Overlaps) && !slices.ContainsFunc(lot.taken, b.Overlaps) {
			m.wallStop = position
			lot.taken = append(lot.taken, b.Grown(1))
			return true
		}
	}
	return false
}

// parkAsPills parks either all messages of a lane as pills or none, and reports whether it parked them.
// messageCount is the number of messages in the picture.
func (d *Drawing) parkAsPills(lot *parkingLot, queue []*flight, messageCount int) bool {
	wallStopBefore := queue[0].wallStop
	takenBefore := len(lot.taken)
	failsToPark := func(m *flight) bool { return !d.parkAsPill(lot, m, messageCount) }
	if messageCount <= parkedPillsMax && !slices.ContainsFunc(queue, failsToPark) {
		return true
	}
	lot.taken = lot.taken[:takenBefore]
	for _, m := range queue {
		m.first, m.last = 0, 1
		m.pillSteps = 0
		m.wallStop = wallStopBefore
	}
	return false
}

// parkAsPill parks a message with the first of its texts that fits, and reports whether one does.
func (d *Drawing) parkAsPill(lot *parkingLot, m *flight, messageCount int) bool {
	for _, text := range d.Layout.ParkedTexts(m.Flight, &m.label, messageCount) {
		d.fitPill(m, text, lot.obstacles)
		if text != "" && m.first < m.last && lot.park(m, m.pillSize, lot.obstacles) {
			m.pillSteps = math.MaxUint32
			return true
		}
	}
	return false
}

// parkAsCrowd parks several messages of a lane as one mark with their count, and reports whether it could.
func (lot *parkingLot) parkAsCrowd(queue []*flight) bool {
	oldest := queue[0]
	if len(queue) == 1 || !lot.park(oldest, display.Pt(2*crowdRadius, 2*crowdRadius), lot.obstacles) {
		return false
	}
	var counter *flight
	for _, m := range queue {
		m.wallStop = oldest.wallStop
		if m.Held {
			counter = cmp.Or(counter, m)
			counter.crowd++
			m.isHidden = m != counter
		}
	}
	return true
}

// parkAsMarks parks each message of a lane as a mark, on top of an obstacle if necessary.
func (d *Drawing) parkAsMarks(lot *parkingLot, queue []*flight) {
	for _, m := range queue {
		if size := d.markSize(m); !lot.park(m, size, lot.obstacles) {
			lot.park(m, size, nil)
		}
	}
}
