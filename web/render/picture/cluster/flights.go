package cluster

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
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
}

// newFlight returns a message on its lane, as a mark. ok is false if one of its ends is not in the picture.
func (d *Drawing) newFlight(f *trace.Flight) (m flight, ok bool) {
	m = flight{Flight: f, from: f.Start, until: f.Due, isHeartbeat: d.Run.IsHeartbeat(f.ID) && f.Lie == consensus.Honest, last: 1}
	if m.lane, ok = d.Lane(f.From, f.To); ok {
		m.wallStop = d.laneFraction(d.State, f, .5)
	}
	if d.Run.IsVote(f.Kind) { // even a mark has the color of its candidate
		m.label.Candidate, _ = d.Run.Presenter.Vote(d.Run, f.ID)
	}
	return m, ok
}

// flights returns the messages in the picture, the oldest first and the lost ones last.
func (d *Drawing) flights() []flight {
	all := d.flightBuffer[:0]
	for i := range d.State.Messages {
		if m, ok := d.newFlight(&d.State.Messages[i]); ok {
			m.isWaiting = d.Now > m.Due
			if d.State.Manual && m.From.IsNode() && m.To.IsNode() {
				m.isParked, m.isHeartbeat = true, false // a heartbeat is a move like any other
			}
			all = append(all, m)
		}
	}
	for i := range d.State.LostMessages {
		f := &d.State.LostMessages[i]
		until := f.LostAt + lossDuration(f)
		if d.State.Manual { // it must be gone when playback stops
			until = f.LostAt + trace.MoveTime
		}
		if m, ok := d.newFlight(&f.Flight); ok && d.Now >= f.LostAt && d.Now < until {
			m.loss, m.from, m.until = f, f.LostAt, until
			all = append(all, m)
		}
	}
	d.planPills(all)
	if d.State.Manual {
		d.parkMessages(all)
	}
	if d.Scene.Motionless && !d.IsAnimated { // a fast pill can cross a slow one between two steps of the plan
		var pills []display.Box
		for i := range all {
			if m := &all[i]; m.isPillAt(d.Now) && slices.ContainsFunc(pills, m.pillAt(d.Now).Overlaps) {
				m.pillSteps = 0
			} else if m.isPillAt(d.Now) {
				pills = append(pills, m.pillAt(d.Now))
			}
		}
	}
	d.flightBuffer = all
	return all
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
	return m.pillSteps>>step&1 != 0
}

// pillFontSize returns the size of the labels of messages.
func (d *Drawing) pillFontSize() float64 { return display.Clamp(math.Round(d.NodeRadius*.36), 11, 16) }

// setLabel gives a message the text of its pill.
func (d *Drawing) setLabel(m *flight, text string) {
	size := d.pillFontSize()
	m.label.Text = display.ShortenCommand(text, 12*size, size)
	m.pillSize = display.Pt(display.TextWidth(m.label.Text, size, display.Sans)*1.1+size*1.2, math.Round(size*1.7))
	if m.isParked {
		m.pillSize.X += size * arrowWidth
	}
}

// planPills decides when each message is a pill. Where two pills would meet, a lie keeps its own, and otherwise
// the earlier message does.
func (d *Drawing) planPills(all []flight) {
	var obstacles []display.Box
	var rivals []*flight
	labeledMax := d.Layout.Traffic().LabeledMax
	for turn := range 2 * len(all) {
		i, isTurnOfLies := turn%len(all), turn < len(all)
		m := &all[i]
		isCrowded := d.Run.InFlightAtSend(m.ID) > labeledMax
		if (m.Lie != consensus.Honest) != isTurnOfLies || m.isHeartbeat || m.isParked || isCrowded {
			continue
		}
		if info := d.Run.MessageInfo(m.Kind); info != nil && info.Payload == consensus.PayloadRequest &&
			slices.ContainsFunc(all[i+1:], func(o flight) bool { return o.From == m.From && o.To == m.To && o.SentAt == m.SentAt }) {
			continue // a forwarded request would hide the proposal that travels with it
		}
		if obstacles == nil {
			obstacles = d.pillObstacles()
		}
		m.label = wording.FlightLabel(d.Run, m.Flight)
		texts := []string{m.label.Text, m.label.Brief}
		if m.label.Tag != "" {
			texts = append(texts, m.label.Tag)
		}
		if isTurnOfLies && d.W < picture.NarrowWidth { // the truth needs space beside it
			texts = texts[1:]
		}
		for _, text := range texts {
			d.fitPill(m, text, obstacles)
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
			if bits.OnesCount32(m.pillSteps) >= flightSteps/3 || texts[len(texts)-1] == text {
				break
			}
		}
		if m.pillSteps = longRuns(m.pillSteps); m.pillSteps != 0 {
			rivals = append(rivals, m)
		}
	}
}

// mayBePillAt reports whether a message is a pill within one step of another message from a moment.
func (m *flight) mayBePillAt(t consensus.Time, other *flight) bool {
	step := other.stepTime(1) - other.from
	return t+step >= m.from && (t-step <= m.until || m.isWaiting) && (m.isPillAt(t-step) || m.isPillAt(t+step))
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
	}
	for _, p := range d.Clients {
		obstacles = append(obstacles, display.Box{X: p.X - 20, Y: p.Y - 1.5*d.ClientHalfSide, W: 40, H: 3*d.ClientHalfSide + 16})
	}
	for link, notes := range d.overrides.Labels {
		if lane, ok := d.Lane(link[0], link[1]); ok {
			for i, note := range notes {
				center := lane.PointAt(linkNotePosition).Add(display.Pt(0, float64(i)*NoteHeight-4))
				obstacles = append(obstacles, display.BoxAround(center, display.Pt(display.TextWidth(note, 10, display.Sans), NoteHeight)))
			}
		}
	}
	return obstacles
}

// fitPill plans a pill with a text as if there were no other messages.
func (d *Drawing) fitPill(m *flight, text string, obstacles []display.Box) {
	d.setLabel(m, text)
	isFree := func(position float64) bool {
		pill := display.BoxAround(m.lane.PointAt(position), m.pillSize)
		return pill.X >= 0 && pill.X+pill.W <= d.W && !slices.ContainsFunc(obstacles, pill.Overlaps) &&
			!slices.ContainsFunc(d.Nodes, func(p display.Point) bool { return pill.DistanceTo(p) < d.NodeRadius+ArcGap+1 })
	}
	m.first, m.last, m.pillSteps = 0, 1, 0
	for m.first < .9 && !isFree(m.first) {
		m.first += 1. / flightSteps
	}
	for m.last > m.first && !isFree(m.last) {
		m.last -= 1. / flightSteps
	}
	if isBeyondWall := m.wallStop != .5 && m.first > m.wallStop; text == "" || isBeyondWall { // it must not pass the wall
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
	if m.isPillAt(d.Now) {
		return m.pillAt(d.Now), m.pillPosition(d.Now), true
	}
	position = m.position(d.Now)
	if m.ID == d.Scene.Selected.Message || m.ID == d.Scene.Hover.Message {
		m.label = wording.FlightLabel(d.Run, m.Flight)
		d.setLabel(m, m.label.Text)
		return display.BoxAround(m.lane.PointAt(position), m.pillSize), position, true
	}
	diameter := 2 * m.markRadius(messageScale(len(d.State.Messages), d.NodeRadius))
	return display.BoxAround(m.lane.PointAt(position), display.Pt(diameter, diameter)), position, false
}

// parkedPillsMax is the number of messages above which those that wait for manual delivery are only marks.
const parkedPillsMax = 20

// parkMessages gives each message that waits for manual delivery a free place near the middle of its lane: as a pill if
// that fits, and otherwise as a mark. A released message keeps its place until it arrives, because it starts from there.
// If the pills of one lane do not all fit, they share a mark with their count.
func (d *Drawing) parkMessages(all []flight) {
	obstacles := d.pillObstacles()
	var taken []display.Box
	park := func(m *flight, size display.Point, avoid []display.Box) bool {
		for step := range flightSteps - 2 {
			position := .5 + float64((step+1)/2*(1-step%2*2))/flightSteps // alternately before and after the middle
			b := display.BoxAround(m.lane.PointAt(position), size)
			isBeyondWall := m.wallStop != .5 && position > m.wallStop
			if position >= m.first && position <= m.last && !isBeyondWall &&
				!slices.ContainsFunc(avoid, b.Overlaps) && !slices.ContainsFunc(taken, b.Overlaps) {
				m.wallStop, taken = position, append(taken, b.Grown(1))
				return true
			}
		}
		return false
	}
	lacksPill := func(m *flight) bool {
		for _, text := range d.Layout.ParkedTexts(m.Flight, &m.label, len(all)) {
			d.fitPill(m, text, obstacles)
			if text != "" && m.first < m.last && park(m, m.pillSize, obstacles) {
				m.pillSteps = math.MaxUint32
				return false
			}
		}
		return true
	}
	var links []view.NetworkLink
	queues := map[view.NetworkLink][]*flight{}
	for i := range all {
		if m, link := &all[i], (view.NetworkLink{all[i].From, all[i].To}); m.isParked {
			if queues[link] == nil {
				links = append(links, link)
			}
			m.label, queues[link] = wording.FlightLabel(d.Run, m.Flight), append(queues[link], m)
		}
	}
	for _, link := range links {
		queue := queues[link]
		oldest, wallStop, takenBefore := queue[0], queue[0].wallStop, len(taken)
		if len(all) <= parkedPillsMax && !slices.ContainsFunc(queue, lacksPill) {
			continue
		}
		taken = taken[:takenBefore]
		for _, m := range queue {
			m.first, m.last, m.pillSteps, m.wallStop = 0, 1, 0, wallStop
		}
		if len(queue) == 1 || !park(oldest, display.Pt(2*crowdRadius, 2*crowdRadius), obstacles) {
			for _, m := range queue {
				diameter := 2 * m.markRadius(messageScale(len(d.State.Messages), d.NodeRadius))
				if size := display.Pt(diameter, diameter); !park(m, size, obstacles) {
					park(m, size, nil)
				}
			}
			continue
		}
		var counter *flight
		for _, m := range queue {
			if m.wallStop = oldest.wallStop; m.Held {
				counter = cmp.Or(counter, m)
				counter.crowd++
				m.isHidden = m != counter
			}
		}
	}
}
