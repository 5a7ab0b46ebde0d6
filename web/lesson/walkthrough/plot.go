package walkthrough

import (
	"cmp"
	"slices"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/internal/sorting"
	"parley/web/render/model/view"
)

const (
	burstGap      = 100 * consensus.Millisecond // turns of a kind that follow each other faster are one occasion
	repetitionMin = 3                           // from so many occasions on, they are told once
	scoreMin      = 18                          // a lower score is not worth a line, even if there is room
)

// series is the turns that one line can tell: those of one kind in one episode. See groupTurns.
type series struct {
	first    int // an index in the turns
	nearness uint8
	score    float32
	line     int // 1 + its index in the summary; 0: it has no line
}

// tellTurns returns lines for the most important turns, at most limit and in order. The other turns are counted in the
// last line of their kind before them, so that the summary covers the run to its end. It omits those that have none.
func tellTurns(run *view.Run, turns []turn, pages []view.Cursor, limit int) (lines []SummaryLine, omitted int) {
	all, seriesOf := groupTurns(run, turns)
	for _, s := range chooseSeries(turns, all, limit) {
		t := &turns[s.first]
		line := findLine(run, pages[t.page], t.event)
		line.MergedLines = 0
		lines = append(lines, SummaryLine{Line: line, Matters: t.weight == turnHarm})
		s.line = len(lines)
	}

	lastOfKind, lastWithText := map[turnKind]*series{}, map[uint32]*series{}
	for i, t := range turns {
		s := &all[seriesOf[i]]
		if s.line > 0 {
			lastOfKind[t.kind], lastWithText[turns[s.first].text] = s, s
		} else if s = cmp.Or(lastWithText[t.text], lastOfKind[t.kind]); s == nil {
			omitted++
			continue
		}

		l := &lines[s.line-1]
		l.MergedLines += int(t.count)
		l.Varies = l.Varies || t.text != turns[s.first].text
		if at := run.Event(int(t.event)).T; at-l.T > burstGap {
			l.Until = at
		}
	}
	return lines, omitted
}

// likeness is the same for turns that repeat each other.
type likeness struct {
	kind    turnKind
	action  uint32 // tells apart the actions of a kind: a crash of another node is no repetition
	episode int
}

func likenessOf(run *view.Run, t *turn, episode int) likeness {
	l := likeness{kind: t.kind, episode: episode}
	if t.kind.event == trace.Boot { // its sentence has the size of the disk
		l.action = uint32(run.Event(int(t.event)).Node)
	} else if t.weight == turnAction {
		l.action = t.text
	}
	return l
}

// groupTurns returns the series in order, and for each turn the index of its series.
//
// Each action begins an episode, so that its consequences are told anew. Actions that keep recurring, such as those of a
// link that flaps, share one. What happens only twice in an episode is two series.
func groupTurns(run *view.Run, turns []turn) (all []series, seriesOf []int32) {
	actions := map[likeness]int{}
	for i := range turns {
		if turns[i].weight == turnAction {
			actions[likenessOf(run, &turns[i], 0)]++
		}
	}

	type tally struct {
		occasions int
		last      consensus.Time
		series    int32
	}
	var tallies []tally
	tallyOf, indexes := make([]int32, len(turns)), map[likeness]int32{}
	beginsOccasion := make([]bool, len(turns))
	episode, wasRecurring := 0, false
	for i := range turns {
		t, at := &turns[i], run.Event(int(turns[i].event)).T
		if t.weight == turnAction {
			isRecurring := actions[likenessOf(run, t, 0)] >= repetitionMin
			if !isRecurring || !wasRecurring {
				episode++
			}
			wasRecurring = isRecurring
		}

		like := likenessOf(run, t, episode)
		k, isKnown := indexes[like]
		if !isKnown {
			k, tallies = int32(len(tallies)), append(tallies, tally{series: -1})
			indexes[like] = k
		}
		if beginsOccasion[i] = !isKnown || at-tallies[k].last > burstGap; beginsOccasion[i] {
			tallies[k].occasions++
		}
		tallyOf[i], tallies[k].last = k, at
	}

	seriesOf = make([]int32, len(turns))
	for i, t := range turns {
		c := &tallies[tallyOf[i]]
		if c.series < 0 || beginsOccasion[i] && c.occasions < repetitionMin && !t.weight.isToldOnce() {
			c.series, all = int32(len(all)), append(all, series{first: i})
		}
		seriesOf[i] = c.series
		all[c.series].nearness = max(all[c.series].nearness, t.nearness)
	}
	return all, seriesOf
}

// isToldOnce reports whether turns of this weight are a condition that lasts, so that only its beginning is news.
func (w turnWeight) isToldOnce() bool { return w <= turnSetup || w == turnRefusal }

// chooseSeries returns the series with the highest scores, at most limit and in order.
func chooseSeries(turns []turn, all []series, limit int) (chosen []*series) {
	var lastAction *series
	for i := range all {
		chosen = append(chosen, &all[i])
		if turns[all[i].first].weight == turnAction {
			lastAction = &all[i]
		}
	}

	// Each series is worth less than the one of its kind before it. Counting starts at the longest outage.
	sorting.StableFunc(chosen, func(a, b *series) int { return int(b.nearness) - int(a.nearness) })
	ranks := map[turnKind]float32{}
	for _, s := range chosen {
		t := &turns[s.first]
		ranks[t.kind]++
		rank, nearness := ranks[t.kind], s.nearness
		if t.weight <= turnSetup || t.weight == turnHarm {
			rank *= rank * rank
		}
		if t.weight >= turnLeader { // It may set the stage for an outage that comes much later.
			nearness = max(nearness, 2*farFromOutages)
		}
		if s == lastAction {
			rank = 1
		}
		s.score = float32(t.weight) * float32(nearness) / rank
	}

	chosen = slices.DeleteFunc(chosen, func(s *series) bool { return s.score < scoreMin })
	sorting.StableFunc(chosen, func(a, b *series) int { return cmp.Compare(b.score, a.score) })
	chosen = chosen[:min(len(chosen), limit)]
	sorting.Func(chosen, func(a, b *series) int { return a.first - b.first })
	return chosen
}
