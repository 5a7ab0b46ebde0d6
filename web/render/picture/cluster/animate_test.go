package cluster_test

import (
	"encoding/xml"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene/scenetest"
)

func numbers(t *testing.T, s string) (v []float64) {
	t.Helper()
	for _, part := range strings.Split(s, ";") {
		f, err := strconv.ParseFloat(part, 64)
		if err != nil {
			t.Fatalf("%q is no list of numbers", s)
		}
		v = append(v, f)
	}
	return v
}

// at returns the value of an animation at a position in its duration, as SMIL defines it.
func at(t *testing.T, e *scenetest.Element, name string, u float64) float64 {
	times, values := numbers(t, e.Get("keyTimes")), numbers(t, e.Get(name))
	if len(times) != len(values) || times[0] != 0 || times[len(times)-1] != 1 || !slices.IsSorted(times) {
		t.Fatalf("%s does not fit %s", e.Get(name), e.Get("keyTimes"))
	}
	k := len(times) - 1
	for k > 0 && times[k] > u {
		k--
	}
	if k == len(times)-1 {
		return values[k]
	}
	return values[k] + (values[k+1]-values[k])*(u-times[k])/(times[k+1]-times[k])
}

// seen returns whether an element is visible at a position in the duration.
func seen(t *testing.T, e *scenetest.Element, u float64) bool {
	for i := range e.Children {
		c := &e.Children[i]
		if c.XMLName.Local != "animate" || c.Get("attributeName") != "visibility" {
			continue
		}
		times, values := numbers(t, c.Get("keyTimes")), strings.Split(c.Get("values"), ";")
		if len(times) != len(values) || times[0] != 0 || !slices.IsSorted(times) || c.Get("calcMode") != "discrete" {
			t.Fatalf("the visibility %s does not fit %s", c.Get("values"), c.Get("keyTimes"))
		}
		k := len(times) - 1
		for times[k] > u {
			k--
		}
		return values[k] == "visible"
	}
	return true
}

// At every moment, an animation shows what the ring draws: as many messages at the same
// positions, and the same texts at the nodes.
func TestMovingPictureIsTheRingAtEveryMoment(t *testing.T) {
	const w, h = 640, 480
	for _, c := range []struct {
		script      string
		from, until consensus.Time
	}{
		{scenetest.Troubled, 650, 950}, {scenetest.Troubled, 1150, 1400}, {scenetest.Troubled, 0, 300},
		{strings.Replace(scenetest.Troubled, "engine raft", "engine multipaxos", 1), 690, 1000},
		{"engine synod\nnodes 3\nclients 2\npace 40/s\nloss 10%\ncopies 10%", 0, 220},
	} {
		from, until := c.from*consensus.Millisecond, c.until*consensus.Millisecond
		run := scenetest.Simulate(t, c.script, until)
		s := view.Scene{Run: run}
		b, err := cluster.Animate(s, w, h, cluster.Animation{
			Document: display.Document{Title: "a <b> & \"c\"", Description: "d", Scheme: display.Light}, From: from, Until: until,
		})
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(b), "<script") || len(b) > 3<<20 {
			t.Errorf("%d bytes; a script: %v", len(b), strings.Contains(string(b), "<script"))
		}
		var picture scenetest.Element
		if err := xml.Unmarshal(b, &picture); err != nil {
			t.Fatal(err)
		}
		var live *scenetest.Element
		for i := range picture.Children {
			if picture.Children[i].Get("class") == "live" {
				live = &picture.Children[i]
			}
		}
		ring := &cluster.Picture{}
		messages := 0
		for step := 1; step < 100; step++ {
			moment := from + (until-from)*consensus.Time(step)/100 + 137
			u := float64(moment-from) / float64(until-from)
			st := run.State(run.CountEventsUntil(moment))
			layout := ring.Prepare(nil, w, h, &view.Scene{Run: run, Cursor: run.CursorAt(moment)})
			var want []onItsWay
			for i := range st.Messages {
				f := &st.Messages[i]
				lane, _ := layout.Lane(f.From, f.To)
				want = append(want, onItsWay{math.Round(lane.From.X), math.Round(lane.From.Y), layout.LaneFraction(st, f, cluster.FlightProgress(f, moment))})
			}
			var got, pills []onItsWay
			var words []string
			for i := range live.Children {
				g := &live.Children[i]
				if !seen(t, g, u) {
					continue
				}
				moves := false
				for k := range g.Children {
					switch e := &g.Children[k]; e.XMLName.Local {
					case "animateMotion":
						moves = true
						start, _, _ := strings.Cut(e.Get("path"), "Q")
						x, y, _ := strings.Cut(start[1:], " ")
						got = append(got, onItsWay{math.Round(number(t, x)), math.Round(number(t, y)), at(t, e, "keyPoints", u)})
					case "text":
						if moves { // a pill keeps clear of the nodes, so it may be ahead of its message or behind it
							pills, got = append(pills, got[len(got)-1]), got[:len(got)-1]
						} else {
							words = append(words, e.Text)
						}
					}
				}
			}
			messages += len(want)
			for i, m := range slices.Concat(got, pills) {
				k := slices.IndexFunc(want, func(w onItsWay) bool { return m.near(w) || i >= len(got) && m.x == w.x && m.y == w.y })
				if k < 0 {
					t.Fatalf("at %v the message %v is not among %v", moment, m, want)
				}
				want = slices.Delete(want, k, k+1)
			}
			if len(want) > 0 {
				t.Fatalf("at %v the messages %v are missing", moment, want)
			}
			if say := said(t, ring, run, moment, w, h); !slices.Equal(sorted(words), say) {
				t.Fatalf("at %v the nodes say\n%q, want\n%q", moment, words, say)
			}
		}
		if messages < 20 {
			t.Errorf("only %d messages were compared", messages)
		}
	}
}

func number(t *testing.T, s string) float64 {
	v, err := strconv.ParseFloat(s, 64)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

func sorted(s []string) []string {
	slices.Sort(s)
	return s
}

// onItsWay is a message: where its path begins, and how far it has traveled.
type onItsWay struct{ x, y, place float64 }

func (a onItsWay) near(b onItsWay) bool {
	return a.x == b.x && a.y == b.y && math.Abs(a.place-b.place) < .01
}

// said returns the texts at the nodes and clients at a moment.
func said(t *testing.T, ring *cluster.Picture, run *view.Run, moment consensus.Time, w, h float64) (words []string) {
	s := view.Scene{Run: run, Cursor: run.CursorAt(moment), Frontier: moment, Selected: view.Pick{T: -1}, Hover: view.Pick{T: -1}}
	var l display.List
	l.Begin()
	ring.Draw(&l, w, h, &s)
	inside := false
	for _, shape := range l.Shapes() {
		switch shape.Op {
		case display.OpGroup:
			inside = true
		case display.OpUngroup:
			inside = false
		case display.OpLabel:
			if inside {
				words = append(words, shape.Text)
			}
		}
	}
	return sorted(words)
}

func TestMovingPicturesAreBounded(t *testing.T) {
	run := scenetest.Simulate(t, "engine raft\nnodes 9\nclients 2\npace 100/s", 3*consensus.Second)
	s := view.Scene{Run: run}
	for _, c := range []struct {
		m    cluster.Animation
		want string
	}{
		{cluster.Animation{From: 5, Until: 5}, "that ends after it starts"},
		{cluster.Animation{From: -5, Until: 5}, "that ends after it starts"},
		{cluster.Animation{Until: 3 * consensus.Second}, "choose a shorter one"},
	} {
		b, err := cluster.Animate(s, 640, 480, c.m)
		if err == nil || !strings.Contains(err.Error(), c.want) || b != nil {
			t.Errorf("%+v: %v, want %s", c.m, err, c.want)
		}
	}
	if _, err := cluster.Animate(view.Scene{Run: new(view.Run)}, 640, 480, cluster.Animation{Until: 5}); err == nil {
		t.Error("a picture of no run")
	}
	b, err := cluster.Animate(s, 640, 480, cluster.Animation{From: 2 * consensus.Second, Until: 2050 * consensus.Millisecond})
	if err != nil || !strings.Contains(string(b), "prefers-color-scheme") || !strings.Contains(string(b), "prefers-reduced-motion") {
		t.Errorf("neither for both schemes nor for less motion: %v", err)
	}
	if err := xml.Unmarshal(b, new(scenetest.Element)); err != nil {
		t.Error(err)
	}

	// svgo deletes what a rule outside a media query hides. Programs without media queries must still show only one picture.
	for part, want := range map[string]int{
		"<style>": 3, "<style>@media": 3, "}}</style>": 3, `"night" display="none"`: 1, `"live" display="none"`: 2,
		` opacity="0"`: 0, ` width="0"`: 0,
	} {
		if got := strings.Count(string(b), part); got != want {
			t.Errorf("%s occurs %d times, want %d", part, got, want)
		}
	}
}

// movingParts returns the root of a light moving picture, and its group of moving parts.
func movingParts(t *testing.T, s view.Scene, m cluster.Animation) (root scenetest.Element, live *scenetest.Element) {
	t.Helper()
	m.Scheme = display.Light
	b, err := cluster.Animate(s, 640, 480, m)
	if err == nil {
		err = xml.Unmarshal(b, &root)
	}
	if err != nil {
		t.Fatal(err)
	}
	return root, &root.Children[slices.IndexFunc(root.Children, func(e scenetest.Element) bool { return e.Get("class") == "live" })]
}

func fades(g scenetest.Element) bool {
	return len(g.Children) > 0 && g.Children[0].Get("attributeName") == "opacity"
}

// resting lists the shapes that are visible at a position and do not move.
func resting(t *testing.T, live *scenetest.Element, u float64) (all []string) {
	for i := range live.Children {
		g := &live.Children[i]
		moves := slices.ContainsFunc(g.Children, func(e scenetest.Element) bool { return e.XMLName.Local == "animateMotion" })
		if g.XMLName.Local != "g" || moves || fades(*g) || !seen(t, g, u) {
			continue
		}
		for _, e := range g.Children {
			if e.XMLName.Local != "animate" {
				all = append(all, fmt.Sprint(e))
			}
		}
	}
	return all
}

func TestAMovingPictureShowsWhatOneThatBeginsLaterShows(t *testing.T) {
	const from, until = 600 * consensus.Millisecond, 1400 * consensus.Millisecond
	for _, engine := range []string{"raft", "multipaxos"} {
		s := view.Scene{Run: scenetest.Simulate(t, strings.Replace(scenetest.Troubled, "engine raft", "engine "+engine, 1), until)}
		_, whole := movingParts(t, s, cluster.Animation{From: from, Until: until, PageControlled: true})
		s.Selected.Node, s.Hover.Node = 1, 2 // a picture has no selection
		for moment := from + 7_000_137; moment < until; moment += 37 * consensus.Millisecond {
			_, part := movingParts(t, s, cluster.Animation{From: moment, Until: moment + 1, PageControlled: true})
			got, want := resting(t, whole, float64(moment-from)/float64(until-from)), resting(t, part, 0)
			if len(want) == 0 || !slices.Equal(got, want) {
				extra := slices.DeleteFunc(slices.Clone(got), func(s string) bool { return slices.Contains(want, s) })
				missing := slices.DeleteFunc(want, func(s string) bool { return slices.Contains(got, s) })
				t.Fatalf("%s at %v shows\n%q in place of\n%q", engine, moment, extra, missing)
			}
		}
	}
}

func TestTheArcsOfAMovingPictureRunDownWithTheTimers(t *testing.T) {
	const until = 1400 * consensus.Millisecond
	run := scenetest.Simulate(t, scenetest.Troubled, until)
	_, live := movingParts(t, view.Scene{Run: run}, cluster.Animation{From: until / 2, Until: until})
	for moment := until/2 + 7_500_000; moment < until; moment += 13 * consensus.Millisecond {
		u := float64(moment-until/2) / float64(until/2)
		var got, want []float64
		for i := range live.Children {
			if e := &live.Children[i]; e.Get("pathLength") == "1" && e.Get("stroke") != "" && seen(t, e, u) {
				got = append(got, at(t, &e.Children[len(e.Children)-1], "values", u))
			}
		}
		nodes := run.State(run.CountEventsUntil(moment)).Nodes
		for i := range nodes {
			if timer, _ := run.ArcTimer(&nodes[i]); nodes[i].Up && timer.IsSet() {
				want = append(want, 1-cluster.RemainingFraction(timer, moment))
			}
		}
		if !slices.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a-b) < .01 }) {
			t.Fatalf("at %v the timers have run down by %v, want %v", moment, got, want)
		}
	}
}

func TestASteeredPictureTellsItsTimesAndHasNoStillAndNoBar(t *testing.T) {
	s := view.Scene{Run: scenetest.Simulate(t, "nodes 3", 3000*ms)}
	for _, c := range []struct {
		moving cluster.Animation
		times  string
	}{
		{cluster.Animation{From: 100 * ms, Until: 300 * ms}, "  "},
		{cluster.Animation{From: 100 * ms, Until: 300 * ms, PageControlled: true}, "100 300 5"},
		{cluster.Animation{Until: 10 * ms, PageControlled: true}, "0 10 4"},
		{cluster.Animation{Until: 2500 * ms, PageControlled: true}, "0 2500 60"},
		{cluster.Animation{Until: 10 * ms, Duration: 600_000 * ms, PageControlled: true}, "0 10 600"},
	} {
		root, live := movingParts(t, s, c.moving)
		times := live.Get("data-from") + " " + live.Get("data-until") + " " + live.Get("data-lasts")
		still := slices.ContainsFunc(root.Children, func(e scenetest.Element) bool { return e.Get("class") == "still" && len(e.Children) > 0 })
		bar := slices.ContainsFunc(live.Children, func(e scenetest.Element) bool { return e.XMLName.Local == "rect" })
		if times != c.times || still == c.moving.PageControlled || bar == c.moving.PageControlled {
			t.Errorf("%+v: the times are %q; a still picture: %t; a bar: %t", c.moving, times, still, bar)
		}
	}
}

func TestAMovingPictureHasACrossForEachLostMessage(t *testing.T) {
	const until = 600 * consensus.Millisecond
	run := scenetest.Simulate(t, "nodes 3\nloss 30%", until)
	_, live := movingParts(t, view.Scene{Run: run}, cluster.Animation{Until: until})
	losses, crosses := 0, 0
	for i := range run.CountEventsUntil(until) {
		if run.Event(i).Kind == trace.Loss {
			losses++
		}
	}
	for _, g := range live.Children {
		if fades(g) && len(g.Children) > 1 {
			crosses++
		}
		if n := len(g.Children); n > 0 && g.Children[n-1].XMLName.Local == "animateMotion" {
			t.Error("a message has a path but no shape")
		}
	}
	if crosses != losses || losses == 0 {
		t.Errorf("%d crosses for %d lost messages", crosses, losses)
	}
}

func TestAMovingPictureEndsAsItsStillPicture(t *testing.T) {
	const until = 50 * consensus.Millisecond // no timer has expired yet, so there are no messages
	run := scenetest.Simulate(t, "nodes 4\nat 10ms partition n1 | n2 n3 n4\nat 20ms crash n2\nat 30ms cut n3 > n4\nat 40ms add n5", until)
	root, live := movingParts(t, view.Scene{Run: run}, cluster.Animation{Until: until})
	got := resting(t, live, .999)
	var onlyStill []string
	for _, e := range root.Children[len(root.Children)-1].Children {
		if i := slices.Index(got, fmt.Sprint(e)); i >= 0 {
			got = slices.Delete(got, i, i+1)
		} else {
			onlyStill = append(onlyStill, fmt.Sprint(e))
		}
	}
	if arcs := 3; len(got) > 0 || len(onlyStill) != arcs {
		t.Errorf("only the moving picture has\n%q\nand only the still one\n%q", got, onlyStill)
	}
}
