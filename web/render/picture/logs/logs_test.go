package logs

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
	"parley/web/texts"
)

// twoEntries returns a run in which N1 leads, both of its entries are on N2, and N2 is down. N1 knows
// that the first entry is committed.
func twoEntries() view.Scene {
	r := scenetest.NewSample(3, 1)
	r.Role(1, 1, scenetest.Leader, 3)
	for i, command := range []string{"set x 7", "get y"} {
		r.Invoke(1, uint32(i+1), command)
		r.Entry(2, 1, i+1, i+2, consensus.Client(1), uint32(i+1))
		r.Entry(2, 2, i+1, i+2, consensus.Client(1), uint32(i+1))
	}
	r.Commit(3, 1, 1)
	r.Commit(3, 2, 1)
	r.Progress(3, 1, 2, 3, 2)
	r.Add(trace.Event{T: 4, Kind: trace.Crash, Node: 2})
	return scenetest.SceneAt(r.View(), 5)
}

func TestWordsSayWhatThePictureShows(t *testing.T) {
	s := twoEntries()
	scenetest.Expect(t, "the rows", strings.Join(Describe(&s), "\n"), `N1, leader. index 1, term 2, x=7, solid. index 2, term 3, y?.
N2, down. index 1, term 2, x=7. index 2, term 3, y?.
N3, holds nothing.`)
	s.Simplified = true
	scenetest.Expect(t, "a plain row", Describe(&s)[0], "N1, leader. index 1, x=7, solid. index 2, y?.")

	r := scenetest.NewSample(1, 1)
	for i := range describedColumnsMax + 1 {
		r.Entry(1, 1, i+1, 1, consensus.Client(1), uint32(i+1))
	}
	s = scenetest.SceneAt(r.View(), 5)
	if row := Describe(&s)[0]; !strings.Contains(row, "omitted. index 2,") || !strings.Contains(row, "index 13,") {
		t.Errorf("a long log is described as %q", row)
	}
}

func TestCellsSayAsMuchAsFits(t *testing.T) {
	for _, c := range []struct {
		what  string
		w, h  float64
		plain bool
		want  string
	}{
		{"high cells", 800, 160, false, "term 2, x=7, term 3, y?"},
		{"low cells", 800, 80, false, "2, x=7, 3, y?"},
		{"high, narrow cells", 200, 160, false, "term 2, x=7, term 3, y?"},
		{"a plain picture", 800, 160, true, "x=7, y?"},
		{"very low cells", 800, 54, false, "2, x=7, 3, y?"},
	} {
		var l Logs
		s := twoEntries()
		s.Simplified = c.plain
		list := scenetest.Shapes(t, &l, c.w, c.h, s)
		scenetest.Expect(t, c.what, scenetest.DescribeShapes(list, func(s display.Shape) string {
			return scenetest.When(s.Operands[0] > l.grid.gutter && s.Operands[1] > l.grid.y(0) && s.Operands[1] < l.grid.y(1), s.Text)
		}), c.want)
	}
}

func TestAShortLogOfManyTermsIsSeenWhole(t *testing.T) {
	for terms, want := range map[int]string{2: "2, C1.10, 2, C1.11, 2, C1.12", 4: "1, 1, 1, 2, 2, 2, 3, 3, 3, 4, 4, 4"} {
		r := scenetest.NewSample(1, 1)
		for i := range 12 {
			r.Entry(1, 1, i+1, 1+i*terms/12, consensus.Client(1), uint32(i+1))
		}
		var l Logs
		got := scenetest.DescribeShapes(scenetest.Shapes(t, &l, 390, 50, scenetest.SceneAt(r.View(), 5)), func(s display.Shape) string { return s.Text })
		if !strings.HasSuffix(got, want) {
			t.Errorf("with %d terms the texts are %s, want %s at the end", terms, got, want)
		}
	}
}

func TestOnlyTheRowOfACrashedNodeIsFaded(t *testing.T) {
	var l Logs
	s, theme := twoEntries(), display.PanelTheme(false)
	s.Hover = view.Pick{Node: 1, Entry: 2}
	list := scenetest.Shapes(t, &l, 800, 160, s)
	scenetest.Expect(t, "faded cells", scenetest.DescribeShapes(list, func(s display.Shape) string {
		return scenetest.When(s.Op == display.OpRect && s.Alpha < 1, cellAt(&l, s))
	}), "N2:1, N2:2")
	scenetest.Expect(t, "frames of the pointer", scenetest.DescribeShapes(list, func(s display.Shape) string {
		return scenetest.When(s.Style.Stroke == theme.Accent.WithAlpha(.5), cellAt(&l, s))
	}), "N1:2")
}

func TestOnlyEntriesThatExistCanBePicked(t *testing.T) {
	var l Logs
	s := twoEntries()
	scenetest.Shapes(t, &l, 800, 300, s)
	g := &l.grid
	for p, want := range map[display.Point]view.Pick{
		{X: g.x(3) - 1, Y: g.y(1) - 1}: {T: -1, Node: 1, Entry: 2},
		{X: g.x(3) + 1, Y: g.y(1) + 1}: {T: -1, Node: 2},
		{X: g.x(1) + 1, Y: g.y(3) - 1}: {T: -1, Node: 3},
		{X: g.x(1) + 1, Y: g.y(3) + 1}: {T: -1},
	} {
		if got := l.Pick(p, &s); got != want {
			t.Errorf("%v picks %+v, want %+v", p, got, want)
		}
	}
}

func TestRowsThatDoNotFitCanBeScrolledTo(t *testing.T) {
	var l Logs
	s := scenetest.SceneAt(scenetest.NewSample(9, 0).View(), 1)
	height := logsHeaderHeight + 3*rowHeightMin
	for _, c := range []struct {
		down  float64
		moves bool
		names string
	}{
		{-5, false, "N1, N2, N3"},
		{2 * rowHeightMin, true, "N3, N4, N5"},
		{rowHeightMin, true, "N4, N5, N6"},
		{1000, true, "N7, N8, N9"},
		{5, false, "N7, N8, N9"},
	} {
		scenetest.Shapes(t, &l, 800, height, s)
		if moved := l.Scroll(0, c.down); moved != c.moves {
			t.Errorf("%+v: it moved: %t", c, moved)
		}
		scenetest.Expect(t, "rows", scenetest.DescribeShapes(scenetest.Shapes(t, &l, 800, height, s), func(s display.Shape) string { return s.Text }), c.names)
		first, header := l.Pick(display.Pt(5, logsHeaderHeight+1), &s), l.Pick(display.Pt(5, logsHeaderHeight-1), &s)
		if !strings.HasPrefix(c.names, fmt.Sprint("N", int(first.Node))) || header.Node != consensus.None {
			t.Errorf("%+v: the first row picks %+v, and the header %+v", c, first, header)
		}
	}
}

func TestTheScrollbarShowsWhereTheLogsAre(t *testing.T) {
	var l Logs
	bar := func(s view.Scene) string {
		return scenetest.DescribeShapes(scenetest.Shapes(t, &l, 800, 240, s), func(s display.Shape) string {
			if s.Op != display.OpRect || s.Operands[1] != 236 {
				return ""
			}
			return fmt.Sprintf("%.0f%%", (s.Operands[0]-l.grid.gutter)/(l.grid.visibleWidth()-s.Operands[2])*100)
		})
	}
	scenetest.Expect(t, "short logs", bar(longLogs(t, 5)), "")
	long := longLogs(t, 100)
	scenetest.Expect(t, "long logs", bar(long), "100%")
	quarter := (l.grid.fullWidth() - l.grid.visibleWidth()) / 4
	if l.Scroll(1, 0) || !l.Scroll(-quarter, 0) || !l.Scroll(-2*quarter, 0) {
		t.Error("from the right end the logs must move to the left, and only there")
	}
	scenetest.Expect(t, "after two steps between drawings", bar(long), "25%")
}

// inCells lists the described shapes with their cells. The header is row 0, and the names are column 0.
func inCells(l *Logs, list []display.Shape, describe func(display.Shape) string) string {
	return scenetest.DescribeShapes(list, func(s display.Shape) string {
		if describe(s) == "" {
			return ""
		}
		g := &l.grid
		row, index := math.Floor((s.Operands[1]-g.cellsTop)/g.rowHeight)+1, math.Floor((s.Operands[0]-g.gutter+g.scrollX)/g.cellWidth)+1
		return fmt.Sprintf("N%d:%d %s", max(0, int(row)), max(0, int(index)), describe(s))
	})
}

// symbolsOf lists the symbols that the logs explain, with their cells.
func symbolsOf(l *Logs, w, h float64, s view.Scene) string {
	var list []display.Shape
	for _, symbol := range l.Symbols(w, h, &s) {
		list = append(list, display.Shape{Operands: []float64{symbol.Center.X, symbol.Center.Y}, Text: symbol.Name})
	}
	return inCells(l, list, func(s display.Shape) string { return s.Text })
}

func TestTheLogsExplainTheSymbolsThatTheyDraw(t *testing.T) {
	var l Logs
	s := twoEntries()
	s.Selected.Node = 1
	scenetest.Expect(t, "symbols", symbolsOf(&l, 800, 160, s), "N1:1 committed, N1:2 open, "+
		"N2:3 next, N2:2 match, N2:1 open, N2:2 open")
	s.Simplified = true
	scenetest.Expect(t, "symbols of small plain logs", symbolsOf(&l, 800, 80, s), "N1:1 committed, N1:2 open, N2:1 open, N2:2 open")
}

func TestSlotsShowWhatEachNodeHasPromisedAcceptedAndLearned(t *testing.T) {
	s := scenetest.SlotsScene(t,
		scenetest.Accepts(1, 2, scenetest.Ballot(1, 1), 1), trace.Event{Kind: trace.Chosen, Node: 1, A: 2},
		scenetest.Promises(1, 2, scenetest.Ballot(6, 1)), // a promise does not matter after learning
		scenetest.Accepts(2, 2, scenetest.Ballot(1, 1), 1), scenetest.Promises(2, 2, scenetest.Ballot(3, 1)),
		scenetest.Promises(3, 0, scenetest.Ballot(4, 1)), scenetest.Promises(4, 1, scenetest.Ballot(5, 1)),
	)
	var l Logs
	list := scenetest.Shapes(t, &l, 800, 260, s)
	scenetest.Expect(t, "promises", inCells(&l, list, func(s display.Shape) string { return scenetest.When(strings.HasPrefix(s.Text, "promised"), s.Text) }),
		"N2:2 promised, N4:1 promised 5.N1")
	scenetest.Expect(t, "solid cells", inCells(&l, list, func(s display.Shape) string {
		return scenetest.When(s.Op == display.OpRect && s.Style.Stroke == 0, "solid")
	}),
		"N0:2 solid, N1:2 solid")
	scenetest.Expect(t, "symbols", symbolsOf(&l, 800, 260, s),
		"N0:2 tally, N1:2 committed, N2:2 promise, N2:2 open, N4:1 promise")
}

func TestASnapshotStandsInPlaceOfItsEntries(t *testing.T) {
	r := scenetest.NewSample(1, 1)
	for i := 1; i <= 3; i++ {
		r.Entry(1, 1, i, 1, consensus.Client(1), uint32(i))
	}
	r.Commit(2, 1, 2)
	r.Add(trace.Event{T: 3, Kind: trace.Compact, Node: 1, A: 2, Term: 1})
	var l Logs
	scenetest.Expect(t, "texts", inCells(&l, scenetest.Shapes(t, &l, 800, 80, scenetest.SceneAt(r.View(), 5)), func(s display.Shape) string { return s.Text }),
		"N0:1 1, N0:2 2, N0:3 3, N1:0 N1, N1:2 "+texts.Get("scene.snapshot", "index", "2")+", N1:3 term 1, N1:3 C1.3")
}

// cellAt names the cell of the logs that contains the first point of a shape: "N2:3".
func cellAt(l *Logs, s display.Shape) string {
	g := &l.grid
	return fmt.Sprintf("N%d:%d", int((s.Operands[1]-g.cellsTop)/g.rowHeight)+1, int((s.Operands[0]-g.gutter+g.scrollX)/g.cellWidth)+1)
}

func TestMarksOfTheLogs(t *testing.T) {
	r := scenetest.NewSample(3, 1)
	r.Role(1, 1, scenetest.Leader, 2)
	r.Invoke(1, 2, "set x 7")
	for node, last := range []int{1: 4, 2: 3, 3: 2} {
		for i := 1; i <= last; i++ {
			r.Entry(2, node, i, 2, consensus.Client(1), uint32(i))
		}
	}
	r.Commit(3, 1, 3)
	r.Commit(3, 2, 1)
	r.Progress(3, 1, 2, 5, 3)
	r.Progress(3, 1, 3, 2, 0)
	r.Add(trace.Event{T: 10, Kind: trace.Violation, Node: 1, Peer: 3, A: 2})
	run := r.View()
	protocol := scenetest.SampleProtocol
	protocol.Invariants = []spec.Invariant{{Name: "Log Matching", Violation: "they differ at index {a}"}}
	run.Protocol = &protocol

	var l Logs
	theme := display.PanelTheme(false)
	triangle := func(s display.Shape) bool { return s.Op == display.OpPoly && s.Closed }
	frame := func(s display.Shape) bool { return s.Op == display.OpRect && s.Style.Fill == 0 }
	bubble := func(s display.Shape) string { return scenetest.When(s.Style.Mono, s.Text) }
	for _, c := range []struct {
		what            string
		at              consensus.Time
		selected, hover view.Pick
		describe        func(display.Shape) string
		want            string
	}{
		{what: "next index", at: 5, selected: view.Pick{Node: 1}, want: "N2:5, N3:2", describe: func(s display.Shape) string {
			return scenetest.When(triangle(s) && s.Style.Stroke != 0, cellAt(&l, s))
		}},
		{what: "match index", at: 5, selected: view.Pick{Node: 1}, want: "N2:3", describe: func(s display.Shape) string {
			return scenetest.When(triangle(s) && s.Style.Stroke == 0, cellAt(&l, s))
		}},
		{what: "marks while the leader is not selected", at: 5, describe: func(s display.Shape) string { return scenetest.When(triangle(s), "mark") }},
		{what: "before the violation", at: 9, describe: func(s display.Shape) string { return scenetest.When(frame(s), cellAt(&l, s)) }},
		{what: "contradicting entries", at: 10, want: "N1:2, N3:2", describe: func(s display.Shape) string {
			return scenetest.When(frame(s) && s.Style.Stroke == theme.Danger, cellAt(&l, s))
		}},
		{what: "selected", at: 5, selected: view.Pick{Node: 2, Entry: 3}, want: "N2:3", describe: func(s display.Shape) string {
			return scenetest.When(frame(s), cellAt(&l, s))
		}},
		{what: "selected command", at: 5, selected: view.Pick{Node: 2, Entry: 2}, want: "term 2  x=7", describe: bubble},
		{
			what: "the pointer has priority", at: 5, selected: view.Pick{Node: 2, Entry: 2}, hover: view.Pick{Node: 1, Entry: 4},
			want: "term 2  C1.4", describe: bubble,
		},
		{what: "no entry under the pointer", at: 5, hover: view.Pick{Node: 3, Entry: 3}, describe: bubble},
	} {
		s := scenetest.SceneAt(run, c.at)
		s.Selected, s.Hover = c.selected, c.hover
		scenetest.Expect(t, c.what, scenetest.DescribeShapes(scenetest.Shapes(t, &l, 800, 160, s), c.describe), c.want)
	}
}

func TestScrolledLogsCountTheHiddenEntries(t *testing.T) {
	s := longLogs(t, 60)
	const cell = commandCellWidth + 8
	for scrolled, want := range map[float64]string{0: "", cell - 1: "", cell: "← 1", 7.5 * cell: "← 1–7"} {
		l := Logs{IsScrolledBack: true, ScrollX: scrolled}
		got := scenetest.DescribeShapes(scenetest.Shapes(t, &l, 800, 240, s), func(s display.Shape) string { return scenetest.When(strings.HasPrefix(s.Text, "←"), s.Text) })
		scenetest.Expect(t, fmt.Sprint("scrolled by ", scrolled), got, want)

		labels := scenetest.LabelsOf(scenetest.Shapes(t, &l, 800, 240, s))
		if want != "" && labels[want].Operands[0]+display.TextWidth(want, 10, display.Sans) > l.grid.gutter {
			t.Errorf("%q stands above a cell", want)
		}
		first := 1 + int(scrolled/cell+.4) // of which more than a sliver is left
		isNumber := func(s display.Shape) bool {
			left := l.grid.x(consensus.Index(first))
			return s.Text == fmt.Sprint(first) && s.Operands[1] < l.grid.cellsTop && s.Operands[0] > max(left, l.grid.gutter) && s.Operands[0] < left+cell
		}
		if !slices.ContainsFunc(scenetest.Shapes(t, &l, 800, 240, s), isNumber) {
			t.Errorf("scrolled by %v, entry %d has no number above it", scrolled, first)
		}

		if pick := l.Pick(display.Pt(l.grid.x(9)+1, l.grid.y(4)+1), &s); pick.Node != 5 || pick.Entry != 9 {
			t.Errorf("scrolled by %v, entry 9 of N5 picks %+v", scrolled, pick)
		}
	}
}

func TestPlainPicturesHaveLabelsButNoTerms(t *testing.T) {
	s := scenetest.SceneOf(t, "faults")
	s.Simplified = true
	if !slices.ContainsFunc(scenetest.Shapes(t, &cluster.Picture{}, 900, 500, s), func(shape display.Shape) bool { return shape.Text == "append" }) {
		t.Error("no message has a label")
	}
	for _, shape := range scenetest.Shapes(t, &Logs{}, 900, 200, s) {
		if _, err := strconv.Atoi(shape.Text); shape.Op == display.OpLabel && err == nil && shape.Operands[1] > logsHeaderHeight {
			t.Errorf("a log shows the term %s", shape.Text)
		}
	}
}

func TestLogsDrawOnlyWhatIsVisible(t *testing.T) {
	few, many := longLogs(t, 100), longLogs(t, 20_000)
	l := Logs{}
	a, b := len(scenetest.Shapes(t, &l, 800, 240, few)), len(scenetest.Shapes(t, &l, 800, 240, many))
	if b > a+40 {
		t.Errorf("%d shapes for logs of 100 entries, %d for 20,000: what is not on the screen must cost nothing", a, b)
	}
}

// longLogs returns a run with n entries in the logs of all five nodes.
func longLogs(t *testing.T, n int) view.Scene {
	t.Helper()
	r := scenetest.NewSample(5, 1)
	r.Role(1, 1, scenetest.Leader, 1)
	for i := 1; i <= n; i++ {
		at := consensus.Time(i) * consensus.Microsecond
		for k := 1; k <= 5; k++ {
			r.Entry(at, k, i, 1+i*3/n, consensus.Client(1), uint32(i))
		}
		r.Commit(at, 1, i-1)
	}
	s := r.View()
	return scenetest.SceneAt(s, s.CursorAfter(s.Len()).T)
}

func TestShortLogsShowWholeCommands(t *testing.T) {
	r := scenetest.NewSample(3, 1)
	r.Invoke(0, 1, "set lunch tomatoes")
	r.Entry(1, 1, 1, 1, consensus.Client(1), 1)
	s := r.View()
	l := Logs{}
	if all := scenetest.Shapes(t, &l, 800, 160, scenetest.SceneAt(s, s.CursorAfter(s.Len()).T)); !slices.ContainsFunc(all, func(s display.Shape) bool { return s.Text == "lunch=tomatoes" }) {
		t.Error("there is much room in the row, but the command is shortened")
	}
}

func TestLogsFollowTheHeadUnlessScrolled(t *testing.T) {
	s := longLogs(t, 200)
	l := Logs{}
	has := func(index string) bool {
		for _, shape := range scenetest.Shapes(t, &l, 800, 240, s) {
			if shape.Op == display.OpLabel && shape.Text == index && shape.Operands[1] < logsHeaderHeight {
				return true
			}
		}
		return false
	}
	if !has("200") || has("1") {
		t.Error("the head is not shown at first")
	}
	l.Scroll(-l.grid.fullWidth(), 0)
	if !has("1") || has("200") || !l.IsScrolledBack {
		t.Error("the beginning is not shown after Home")
	}
	l.Scroll(l.grid.cellWidth*50, 0)
	if !has("55") || has("1") {
		t.Error("50 cells further, entry 55 is not shown")
	}
	l.Scroll(1e9, 0)
	if !has("200") || l.IsScrolledBack {
		t.Error("at the right end the logs must follow the head again")
	}
	l.Scroll(-1e9, -1e9)
	if !has("1") {
		t.Error("scrolling to the left stops before the first entry")
	}
}

func TestPickOnTheLogs(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	l := Logs{}
	scenetest.Shapes(t, &l, 1200, 240, s)
	st := s.Run.State(s.Cursor.Events)
	for row := range st.Nodes {
		for i := consensus.Index(1); i <= st.Nodes[row].LastIndex(); i++ {
			p := display.Pt(l.grid.x(i)+l.grid.cellWidth/2, l.grid.y(row)+l.grid.rowHeight/2)
			if got := l.Pick(p, &s); got.Node != st.Nodes[row].ID || got.Entry != i {
				t.Fatalf("cell %d of row %d picks %+v", i, row, got)
			}
		}
		if got := l.Pick(display.Pt(5, l.grid.y(row)+2), &s); got.Node != st.Nodes[row].ID || got.Entry != 0 {
			t.Errorf("the name of row %d picks %+v", row, got)
		}
	}
	if got := l.Pick(display.Pt(300, 4), &s); got != (view.Pick{T: -1}) {
		t.Errorf("the header picks %+v", got)
	}
}

func TestCommittedIsSolidAndUncommittedDashed(t *testing.T) {
	s := scenetest.SceneOf(t, "work")
	st := s.Run.State(s.Cursor.Events)
	want := [2]int{}
	for i := range st.Nodes {
		want[0] += int(st.Nodes[i].Commit)
		want[1] += int(st.Nodes[i].LastIndex() - st.Nodes[i].Commit)
	}
	got := [2]int{}
	for _, shape := range scenetest.Shapes(t, &Logs{}, 1400, 240, s) {
		if shape.Op == display.OpRect && shape.Operands[4] > 3 {
			if shape.Style.DashOn > 0 {
				got[1]++
			} else {
				got[0]++
			}
		}
	}
	if got != want || want[1] == 0 {
		t.Errorf("%d solid and %d dashed cells, want %d and %d", got[0], got[1], want[0], want[1])
	}
}

func TestLongRoleIsNotShortened(t *testing.T) {
	r := viewtest.Open(t, "engine zab\nnodes 3\nseed 1\n").Until(200 * consensus.Millisecond)
	for i := range r.Run.Len() {
		for _, shape := range scenetest.Shapes(t, &Logs{}, 360, 500, view.Scene{Run: r.Run, Cursor: r.Run.CursorAfter(i + 1)}) {
			if shape.Text == "leader-elect" {
				return
			}
		}
	}
	t.Error("no row is ever labeled leader-elect")
}
