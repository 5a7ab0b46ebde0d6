package figure_test

import (
	"fmt"
	"math"
	"net/url"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
	"parley/server/links"
	"parley/server/picture/poster"
	"parley/web/app/page/pagetest"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
)

// widths are those of a figure in an article, on a laptop and on a phone.
var widths = []int{640, 358}

// linkOf returns the link of a script in testdata, after some replacements in its text.
func linkOf(t *testing.T, name string, replacements ...string) string {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile("testdata/" + name + ".txt")
	must(err)
	script, err := scenario.ParseFor(strings.NewReplacer(replacements...).Replace(string(text)), catalog.Known())
	must(err)
	config, err := catalog.Config(script.Setup)
	must(err)
	recording, err := rerun.Record(script, config, script.Duration, 0)
	must(err)
	code, err := recording.Link()
	must(err)
	return code
}

// drawn is the main picture of a figure.
type drawn []display.Shape

func drawAt(f *pagetest.Framed, moment string, width int) drawn {
	f.Do("seek", moment)
	w, h := f.Figure().Layout().RingSize(width)
	return scene.Draw("ring", f.Scene(f.Side()), w, h).Shapes
}

// text returns the labels, each between two bars.
func (d drawn) text() (all string) {
	for _, s := range d {
		if s.Op == display.OpLabel {
			all += "|" + viewtest.Plain(s.Text) + "|"
		}
	}
	return all
}

// arrowCount counts the dots at which the arrows of a message flow start.
func (d drawn) arrowCount() (n int) {
	for _, s := range d {
		if s.Op == display.OpCircle && s.Operands[2] == 2.5 {
			n++
		}
	}
	return n
}

func TestEveryCaptionOfAFlowHasArrows(t *testing.T) {
	checked := 0
	for _, e := range library.All() {
		if catalog.IsModel(e.Engine) {
			continue
		}
		f := pagetest.FrameOf(t, "s="+e.Name, snippet.Look{View: "flow"})
		for i := range f.Player.Markers {
			for _, width := range widths {
				if drawAt(f, fmt.Sprint("m", i+1), width).arrowCount() > 0 {
					checked++
					continue
				}
				whole := drawn(scene.Draw("flow", f.Scene(f.Side()), 640, 100_000).Shapes)
				if whole.arrowCount() > 0 {
					t.Errorf("%s has no arrow at m%d, %d pixels wide", e.Name, i+1, width)
				}
			}
		}
	}
	if checked < 300 {
		t.Errorf("only %d pictures have arrows", checked)
	}
}

func TestFiguresShowWhatTheirCaptionsSay(t *testing.T) {
	for _, c := range []struct {
		script, view, moment string
		want                 map[string]int // how often the labels have a text, at both widths
	}{
		{"separate-roles", "flow", "m4", map[string]int{"|no:": 3, "8|": 1, "|acceptor|": 3, "|proposer|": 2, "|5 chosen|": 10}},
		{"lost-promises", "flow", "m3", map[string]int{"|accepted 2.N3": 2, "|tea chosen|": 6, "waiting": 0, "by hand": 0}},
		{"waiting-messages", "flow", "m1", map[string]int{"X|": 3, "waiting": 4}}, // the request, the label, and N1's own acceptance
		{"late-accept", "flow", "m3", map[string]int{"|gets accept 1.N1": 1}},
		{"waiting-messages", "ring,logs", "m3", map[string]int{"|no": 1, "|prepare": 0, "|accept ": 0}},
		{"waiting-messages", "ring,logs", "m4", map[string]int{"Y is chosen": 1}},
		{"waiting-messages", "ring", "m2", map[string]int{"|prepare": 0, "|accept ": 0}},
		{"gaps", "ring,logs", "m2", map[string]int{"|prepare 2.N2|": 2, "2 needed": 1}},
		{"gaps", "ring,logs", "m4", map[string]int{"empty": 0}},
	} {
		f := pagetest.FrameOf(t, linkOf(t, c.script), snippet.Look{View: c.view})
		for _, width := range widths {
			text := drawAt(f, c.moment, width).text()
			for part, want := range c.want {
				if got := strings.Count(text, part); got != want {
					t.Errorf("%s as %s at %s, %d pixels: %d times %q, want %d: %s", c.script, c.view, c.moment, width, got, part, want, text)
				}
			}
		}
	}
}

func TestWaitingRequestsStayOnTheRingUnlessTheyCrowdIt(t *testing.T) {
	for mode, moment := range map[string]string{"watch": "39ms", "play": "m1"} {
		f := pagetest.FrameOf(t, linkOf(t, "waiting-messages"), snippet.Look{Mode: mode})
		pagetest.Contains(t, mode, drawAt(f, moment, 640).text(), "|prepare")
	}

	const second = "at 40ms deliver next prepare n1 > n3\n"
	f := pagetest.FrameOf(t, linkOf(t, "waiting-messages", second, second+"at 40ms drop next prepare n1 > n5\n"), snippet.Look{})
	pagetest.Contains(t, "the last of its broadcast", drawAt(f, "m1", 640).text(), "|prepare")
}

func TestOneBroadcastHasOneLabel(t *testing.T) {
	const drop = "drop next accept n1 > n2"
	const hold = "hold next accept n1 > n2 50ms"
	const duplicate = "copy next accept n1 > n2"
	for action, arrows := range map[string]int{drop: 2, hold: 2, duplicate: 3, duplicate + "\nat 10ms " + hold: 3} {
		f := pagetest.FrameOf(t, linkOf(t, "lost-accept", drop, action), snippet.Look{View: "flow"})
		d := drawAt(f, "45ms", 640)
		pagetest.Expect(t, action+": labels", strings.Count(d.text(), "|accept "), 1)
		pagetest.Contains(t, action, d.text(), "|accept 1.N1 · tea|")
		pagetest.Expect(t, action+": arrows after phase 1", d.arrowCount()-4, arrows)
	}
}

func TestAMessageThatTheReaderCannotDeliverIsAStub(t *testing.T) {
	isLongAndDashed := func(s display.Shape) bool {
		return s.Op == display.OpLine && s.Style.DashOn > 0 && math.Hypot(s.Operands[2]-s.Operands[0], s.Operands[3]-s.Operands[1]) > 60
	}
	for mode, want := range map[string]bool{"watch": false, "play": true} {
		f := pagetest.FrameOf(t, linkOf(t, "waiting-messages"), snippet.Look{View: "flow", Mode: mode})
		pagetest.Expect(t, mode+": long open arrows", slices.ContainsFunc(drawAt(f, "m2", 640), isLongAndDashed), want)
	}
}

func TestAFlowWaitsAtItsFirstCaption(t *testing.T) {
	for _, start := range []string{"", "m1"} {
		f := pagetest.FrameOf(t, linkOf(t, "separate-roles"), snippet.Look{View: "flow", T: start})
		for range 2 { // the second time, it starts over at its end
			f.Play(3 * second)
			pagetest.Expect(t, "the moment while the reader reads", f.Player.T(), 35*ms)
			pagetest.Contains(t, "the caption", f.Screen().Acts.Caption, "reaches N3 and N4 first")
			f.Play(3 * second)
			pagetest.Expect(t, "the next stop", f.Player.T(), 45*ms)

			f.Do("seek", "m4")
			f.Do("play", "")
		}
	}
}

func TestTheFlowsPosterFitsTheBoxOfItsSnippet(t *testing.T) {
	run, err := links.Read(linkOf(t, "separate-roles", "for 200ms", "for 300ms"))
	if err != nil {
		t.Fatal(err)
	}
	for query, size := range map[string]string{
		"width=640":            "0 0 640 600",
		"width=320&t=m1":       "0 0 320 640",
		"width=640&height=600": "0 0 640 600", // an unknown parameter is ignored
	} {
		values, _ := url.ParseQuery("view=flow&" + query)
		look, _ := links.ParseLook(values)
		svg, err := poster.Draw(t.Context(), &run.Script, look.PosterOptions(run.End), poster.LocalBudget)
		for _, want := range []string{size, `r="2.5"`, "5 is chosen, and both"} {
			if !strings.Contains(string(svg), want) {
				t.Errorf("the poster for %s lacks %q (error: %v)", query, want, err)
			}
		}
	}
}
