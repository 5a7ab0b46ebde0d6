package poster

import (
	"bytes"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync"
	"testing"

	"parley/consensus/sim/scenario"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/render/text/narrate"
)

func parse(t *testing.T, text string) *scenario.Script {
	t.Helper()
	s, err := scenario.ParseCanonical(text)
	if err != nil {
		t.Fatal(err)
	}
	return &s
}

// wellFormed reads a picture as XML and returns how many elements it has of each name.
func wellFormed(t *testing.T, svg []byte) map[string]int {
	t.Helper()
	n := map[string]int{}
	d := xml.NewDecoder(bytes.NewReader(svg))
	for {
		token, err := d.Token()
		if err == io.EOF {
			return n
		}
		if err != nil {
			t.Fatalf("the picture is no XML: %v\n%s", err, svg)
		}
		if e, ok := token.(xml.StartElement); ok {
			n[e.Name.Local]++
			for _, a := range e.Attr {
				if strings.HasPrefix(a.Name.Local, "on") || a.Name.Local == "href" {
					t.Errorf("the picture has an attribute %s", a.Name.Local)
				}
			}
		}
	}
}

const story = `title </title><script>alert(1)</script>
nodes 5
seed 7
at 600ms request c1: set "<script>alert(2)</script>" "]]>&"
at 900ms crash n1
at 950ms mark <script>alert(3)</script>
at 1.2s partition n2 n3 | n1 n4 n5
`

// TestDraw draws moments of a run in each way.
func TestDraw(t *testing.T) {
	script := parse(t, story)
	seen := map[string]Options{}
	for _, look := range []Options{
		{}, {Moment: "0"}, {Moment: "0.7s"}, {Moment: "e40"}, {Moment: "1.5s"}, {Moment: "1.5s", Theme: "light"}, {Moment: "1.5s", Theme: "dark"},
		{Moment: "1.5s", View: "logs"}, {Moment: "1.5s", View: "timeline"}, {Moment: "1.5s", View: "timeline", Theme: "dark"},
	} {
		svg, err := Draw(context.Background(), script, look, ServerBudget)
		if err != nil {
			t.Errorf("%+v: %v", look, err)
			continue
		}
		n := wellFormed(t, svg)
		if n["script"] > 0 || n["foreignObject"] > 0 || n["image"] > 0 {
			t.Errorf("%+v: the picture has %v", look, n)
		}
		if look.View == "" && n["circle"] < 5 {
			t.Errorf("%+v: %d circles for five nodes", look, n["circle"])
		}
		if both := strings.Contains(string(svg), "prefers-color-scheme"); both != (look.Theme == "") {
			t.Errorf("%+v: for both themes: %t", look, both)
		}
		if other, ok := seen[string(svg)]; ok {
			t.Errorf("%+v and %+v are one picture", look, other)
		}
		seen[string(svg)] = look
		if again, _ := Draw(context.Background(), script, look, ServerBudget); !bytes.Equal(svg, again) {
			t.Errorf("%+v: drawn twice, it is not the same", look)
		}
	}
	wellFormed(t, PlaceholderSVG())
}

// TestRefusals checks what cannot be drawn, and whose fault that is.
func TestRefusals(t *testing.T) {
	for _, c := range []struct {
		script string
		look   Options
		says   string
		isLook bool
	}{
		{"nodes 3", Options{Moment: "m1"}, "the run has no markers", true},
		{"nodes 3", Options{Moment: "yesterday"}, "a moment is written as", true},
		{"nodes 3", Options{Moment: "2h"}, "a run can last at most", true},
		{"nodes 3\nfor 1s", Options{Moment: "e90000000"}, "more than 100000 events", false},
		{"nodes 17", Options{}, "it has 17 nodes, and pictures have room for 16", false},
		{"engine telepathy", Options{}, "telepathy", false},
	} {
		_, err := Draw(context.Background(), parse(t, c.script), c.look, ServerBudget)
		var wrong *OptionsError
		if err == nil || !strings.Contains(err.Error(), c.says) || errors.As(err, &wrong) != c.isLook {
			t.Errorf("%q %+v: %v, want %q, the look's fault: %t", c.script, c.look, err, c.says, c.isLook)
		}
	}
	gone, cancel := context.WithCancel(context.Background())
	cancel()
	if _, err := Draw(gone, parse(t, "nodes 3"), Options{Moment: "3600s"}, ServerBudget); err == nil || !strings.Contains(err.Error(), "canceled") {
		t.Errorf("a canceled request: %v", err)
	}
}

// requests returns a script that sets long values.
func requests(n int, head string) string {
	var s strings.Builder
	s.WriteString(head + "\npatience 60s\nlatency 1ms jitter 0s\n")
	for i := range n {
		fmt.Fprintf(&s, "at %dms request c%d: set k%d %s\n", 400+i, i%32+1, i, strings.Repeat("y", 1000))
	}
	return s.String()
}

// TestHostile asks for pictures of runs that cost as much as a link can ask for. Each of these
// took seconds and up to gigabytes, and some pictures had 19 MB. Now a picture is small, or the
// run is given up early.
func TestHostile(t *testing.T) {
	const busy = "nodes 16\nclients 32\npace 100000/s\n"
	var restarts strings.Builder
	restarts.WriteString(requests(400, "nodes 16\nclients 32\noption max-bytes 524288"))
	for i := range 4000 {
		fmt.Fprintf(&restarts, "at %dus crash n1\nat %dus restart n1\n", 1_500_000+i*100, 1_500_050+i*100)
	}
	for name, script := range map[string]string{
		"many messages under way": busy + "latency 60s",
		"every message twice":     busy + "latency 300ms jitter 300ms copies 100%",
		"no delay at all":         busy + "latency 0s jitter 0s disk 0s",
		"one node":                "nodes 1\nclients 32\npace 100000/s\nlatency 0s jitter 0s disk 0s",
		"multipaxos":              "engine multipaxos\n" + busy + "latency 10ms disk 0s",
		"synod":                   "engine synod\n" + busy + "latency 10ms disk 0s",
		"many nodes":              "nodes 100\n" + "latency 60s",
		"long values":             requests(900, "nodes 16\nclients 32\noption max-bytes 524288\noption inflight 16\noption max-entries 1024"),
		"long values lost":        requests(900, "engine multipaxos\nnodes 16\nclients 32\nloss 50%"),
		"a long disk read often":  restarts.String(),
	} {
		s := parse(t, script)
		for _, look := range []Options{{}, {View: "logs"}, {View: "timeline"}, {View: "timeline", Moment: "1.9s"}, {View: "ring", Moment: "3600s"}} {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			svg, err := Draw(context.Background(), s, look, ServerBudget)
			runtime.ReadMemStats(&after)
			if err != nil && !errors.Is(err, ErrBudget) || len(svg) > 512<<10 {
				t.Errorf("%s, %+v: %d bytes, %v", name, look, len(svg), err)
			}
			if n := after.TotalAlloc - before.TotalAlloc; n > 100<<20 {
				t.Errorf("%s, %+v: it took %d MiB", name, look, n>>20)
			}
		}
	}
}

// TestTitle checks that the picture that stands in for a large run is XML, whatever the title is.
func TestTitle(t *testing.T) {
	for _, title := range []string{"", "The leader crashes", strings.Repeat("很", 120), "</title><script>\x01\xff", strings.Repeat("word ", 24)} {
		if n := wellFormed(t, scene.TitleSVG(title, 640, 480, display.Both)); n["script"] > 0 || title != "" && n["text"] == 0 {
			t.Errorf("%q: %v", title, n)
		}
	}
}

// Pictures that are drawn at the same time each have the language of their options.
func TestConcurrentLanguages(t *testing.T) {
	var wg sync.WaitGroup
	for _, c := range []struct{ lang, leader string }{{"", ">leader<"}, {"zh", ">领导者<"}, {"tlh", ">leader<"}} {
		script := parse(t, story)
		options := Options{Moment: "800ms", Lang: c.lang, View: "ring,logs,feed", Width: Width}
		alone, err := Draw(t.Context(), script, options, ServerBudget)
		if err != nil || !bytes.Contains(alone, []byte(c.leader)) {
			t.Errorf("in %q there is no %s: %v", c.lang, c.leader, err)
		}
		wg.Go(func() {
			for range 20 {
				if svg, err := Draw(t.Context(), script, options, ServerBudget); err != nil || !bytes.Equal(svg, alone) {
					t.Errorf("the picture in %q changes while others are drawn: %v", c.lang, err)
					return
				}
			}
		})
	}
	wg.Wait()
}

// TestPostersOfFigures draws every combination of parts, narrow and wide: each has the height that the
// article reserves for it, and says what the author says.
func TestPostersOfFigures(t *testing.T) {
	script := parse(t, "nodes 5\ntitle The beginning\nat 300ms mark \"The author explains it.\"")
	all := []string{"ring", "logs", "timeline", "feed", "inspector", "pseudocode"}
	for set := range 1 << len(all) {
		var view []string
		for i, part := range all {
			if set>>i&1 != 0 {
				view = append(view, part)
			}
		}
		for _, width := range []int{320, 640} {
			look := Options{View: strings.Join(view, ","), Theme: "light", Width: width, Moment: "m1"}
			svg, err := Draw(context.Background(), script, look, ServerBudget)
			if err != nil {
				t.Fatalf("%+v: %v", look, err)
			}
			wellFormed(t, svg)
			f := scene.Figure{View: look.View, NodeCount: 5, ClientCount: script.Setup.Clients, Captions: []string{"The author explains it."}}
			size := fmt.Sprintf(` width="%d" height="%d" `, width, f.Height(width))
			for _, want := range []string{size, "The beginning<", "The author explains it.<"} {
				if !strings.Contains(string(svg), want) {
					t.Errorf("%s, %d pixels wide: there is no %s", look.View, width, want)
				}
			}
		}
	}
}

func TestWhichMomentAndCaptionACardShows(t *testing.T) {
	script := parse(t, "title Two\nat 300ms mark First\nat 2.5s mark Second\n")
	for _, c := range []struct {
		look Options
		want string
	}{
		{Options{}, "Two: First, ring at 300ms, dark: false"},
		{Options{Moment: "m2", View: "feed,logs,ring", Theme: "dark"}, "Two: Second, logs at 2.5s, dark: true"},
		{Options{Moment: "301ms", View: "timeline"}, "Two: headline, timeline at 301ms, dark: false"},
	} {
		m, err := FindMoment(t.Context(), script, c.look, ServerBudget)
		if err != nil {
			t.Fatal(err)
		}
		caption := strings.Replace(m.Description, narrate.Headline(m.Scene.Run, m.Scene.Cursor), "headline", 1)
		if got := fmt.Sprintf("%s: %s, %s at %s, dark: %t", m.Title, caption, m.Part, m.Scene.Cursor.T, m.Scene.Dark); got != c.want {
			t.Errorf("%+v: %s, want %s", c.look, got, c.want)
		}
	}
}

func TestEachLimitOfABudgetCounts(t *testing.T) {
	for want, change := range map[string]func(*Budget){
		"more than 100 events":    func(b *Budget) { b.Events = 100 },
		"MiB":                     func(b *Budget) { b.Bytes = 100 },
		"more than 1 messages":    func(b *Budget) { b.InFlight = 1 },
		"timeline has room for 1": func(b *Budget) { b.TimelineEvents = 1 },
	} {
		budget := ServerBudget
		change(&budget)
		_, err := Draw(t.Context(), parse(t, "nodes 16\nlatency 60ms"), Options{Moment: "1s", View: "timeline"}, budget)
		if !errors.Is(err, ErrBudget) || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}

func TestTheTimelineOfAFigureHasABudget(t *testing.T) {
	budget := ServerBudget
	budget.TimelineEvents = 1
	_, err := Draw(t.Context(), parse(t, "nodes 5"), Options{Moment: "1s", View: "ring,timeline", Width: 600}, budget)
	if !errors.Is(err, ErrBudget) {
		t.Errorf("the error is %v", err)
	}
}

func TestACardKeepsItsLanguageWhileOthersAreDrawn(t *testing.T) {
	card := func(lang string) *Moment {
		m, err := FindMoment(t.Context(), parse(t, "nodes 3"), Options{Moment: "1s", Lang: lang}, ServerBudget)
		if err != nil {
			t.Fatal(err)
		}
		return m
	}
	chinese, english := card("zh"), card("")
	for word, m := range map[string]*Moment{"领导者": chinese, "leader": english} {
		if !strings.Contains(fmt.Sprintf("%+v", m.Draw(Width, Height)), word) {
			t.Errorf("the card does not say %s", word)
		}
	}
	if chinese.Description == english.Description {
		t.Errorf("both cards are described as %q", english.Description)
	}
}

func TestARunGoesOnBeyondItsPicture(t *testing.T) {
	for _, c := range [][2]string{{"nodes 16", "3s"}, {"at 4s mark Late", "m1"}} {
		r, at, err := runToMoment(t.Context(), parse(t, c[0]), Options{Moment: c[1]}, ServerBudget)
		if err != nil {
			t.Fatal(err)
		}
		if r.World.Now() < at.T+Lookahead || at.T < 3*Lookahead || int(r.View.Len()) != r.World.EventCount() {
			t.Errorf("%q: the picture is at %s, and the run at %s, with %d of %d events", c, at.T, r.World.Now(), r.View.Len(), r.World.EventCount())
		}
	}
}

func TestCheckingResponsesStopsAtTheDeadline(t *testing.T) {
	r, _, err := runToMoment(t.Context(), parse(t, "at 500ms request c1: set x 1\n"), Options{Moment: "1s"}, ServerBudget)
	if err != nil {
		t.Fatal(err)
	}
	expired, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if err := r.CheckResponses(expired); !errors.Is(err, ErrBudget) || r.View.AllResponsesChecked() {
		t.Errorf("the check ignored the deadline: %v", err)
	}
	if err := r.CheckResponses(t.Context()); err != nil || !r.View.AllResponsesChecked() {
		t.Errorf("the check did not finish: %v", err)
	}
}
