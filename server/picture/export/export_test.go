package export

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/server/picture/poster"
	web "parley/web/render/export"
)

func TestWhatTheOptionsSelect(t *testing.T) {
	script, err := scenario.ParseCanonical("nodes 3\nat 100ms crash n1\nat 200ms crash n2\nat 2.5s crash n3\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		options    Options
		has, lacks string // in the file, or in the error
	}{
		{Options{Format: "mermaid"}, "N2: crashes", "N3: crashes"},
		{Options{Format: "mermaid", From: "150ms"}, "N2: crashes", "N1: crashes"},
		{Options{Format: "mermaid", Until: "150ms"}, "N1: crashes", "N2: crashes"},
		{Options{Format: "mermaid", Until: "3s"}, "N3: crashes", "ends before"},
		{Options{Format: "json", Until: "150ms"}, `"kind":"end","time":150000000`, `"time":200000000`},
		{Options{Format: "svg", Width: 500}, `width="500" height="480"`, "<animate"},
		{Options{Format: "svg", From: "2s", Width: 500}, `width="500"`, "is before"}, // a moment after the end
		{Options{Format: "svg", View: "timeline", Height: 300, Theme: "dark"}, `width="800" height="300"`, "prefers-color-scheme"},
		{Options{Format: "svg", From: "2s", Until: "1s"}, "-until is before -t", "<svg"},
		{Options{Format: "svg", View: "spans", From: "0s", Until: "1s"}, "export a GIF", "<svg"},
		{Options{Format: "svg", Until: "1s"}, "needs both -t and -until", "<svg"},
		{Options{Format: "png", From: "0s", Until: "1s"}, "only svg and gif can be animated", "PNG"},
		{Options{Format: "svg", Width: web.SizeMin, Height: web.SizeMax}, "<svg", "width and height must be"},
		{Options{Format: "svg", Width: web.SizeMin - 1}, "width and height must be", "<svg"},
		{Options{Format: "svg", Width: web.SizeMax + 1}, "width and height must be", "<svg"},
		{Options{Format: "svg", View: "feed"}, "-view must be one of", "<svg"},
		{Options{Format: "svg", Theme: "pink"}, "-theme must be one of", "<svg"},
		{Options{Format: "svg", Detail: "some"}, "-detail must be one of", "<svg"},
		{Options{Format: "bmp"}, "-format must be one of", "<svg"},
		{Options{Format: "gif", View: "ring,feed", From: "99ms", Until: "100ms"}, "GIF89a", "<svg"},
		{Options{Format: "gif", View: "ring,cinema"}, `not "cinema"`, "GIF89a"},
		{Options{Format: "png", Captions: true, View: "ring,logs", Width: 320, Height: 240}, "PNG", "must"},
		{Options{Format: "svg", Captions: true}, "-captions requires", "<svg"},
		{Options{Format: "svg", View: "logs", From: "0s", Until: "1s"}, "<svg", "<animate"},
		{Options{Format: "mermaid", From: "100ms", Until: "100ms"}, "N1: crashes", "N2: crashes"},
		{Options{Format: "svg", Height: 1}, "pixels, not 1", "<svg"},
	} {
		file, err := makeBytes(t, &script, consensus.Second, c.options)
		got := string(file)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, c.has) || strings.Contains(got, c.lacks) {
			t.Errorf("%+v should have %q and lack %q: %.300s", c.options, c.has, c.lacks, got)
		}
	}
}

// The moment and the theme reach a picture of any size.
func TestDifferentOptionsGiveDifferentPictures(t *testing.T) {
	script, err := scenario.ParseCanonical("nodes 3\nat 100ms crash n1\n")
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]Options{}
	for _, o := range []Options{
		{Format: "svg", View: "timeline", Until: "900ms"}, {Format: "svg", View: "timeline", Until: "800ms"},
		{Format: "svg", View: "timeline"}, {Format: "svg", View: "timeline", From: "100ms", Until: "900ms"},
		{Format: "svg", Width: 300, From: "50ms"}, {Format: "svg", Width: 300, From: "150ms"}, {Format: "svg", Width: 300, From: "150ms", View: "logs"},
		{Format: "png", Width: 300, Height: 300, Theme: "light"}, {Format: "png", Width: 300, Height: 300, Theme: "dark"},
	} {
		picture, err := makeBytes(t, &script, consensus.Second, o)
		if other, twice := seen[string(picture)]; err != nil || twice {
			t.Errorf("%+v gives the same picture as %+v, or %v", o, other, err)
		}
		seen[string(picture)] = o
	}
}

func TestTiersAreDrawnAsRowsByDefault(t *testing.T) {
	script, err := scenario.ParseCanonical("engine kafka\nnodes 4\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, o := range []Options{{Format: "svg"}, {Format: "svg", Width: 500}, {Format: "png", Captions: true, Width: 320, Height: 240}} {
		files := map[string]string{}
		for _, o.View = range []string{"", "rows", "ring"} {
			file, err := makeBytes(t, &script, consensus.Second, o)
			if files[o.View] = string(file); err != nil {
				t.Fatal(err)
			}
		}
		if files[""] != files["rows"] || files[""] != files["ring"] {
			t.Errorf("%+v: the rows do not replace the ring", o)
		}
	}
}

func TestSlideTimelineShowsThePast(t *testing.T) {
	draw := func(actions string) string {
		script, err := scenario.ParseCanonical(actions + "at 50ms mark Now\n")
		if err != nil {
			t.Fatal(err)
		}
		o := Options{Format: "png", Captions: true, View: "timeline", From: "m1", Width: 320, Height: 240}
		file, err := makeBytes(t, &script, 100*consensus.Millisecond, o)
		if err != nil {
			t.Fatal(err)
		}
		return string(file)
	}
	if draw("at 5ms crash n1\nat 10ms restart n1\n") == draw("at 1ms crash n1\nat 10ms restart n1\n") {
		t.Error("the timeline does not show when N1 crashed")
	}
}

func TestEveryStillOfTheFlowShowsTheSameRange(t *testing.T) {
	const ms = consensus.Millisecond
	script, err := scenario.ParseCanonical("nodes 3\nat 1ms pause n1 1s\nat 3ms crash n1\nat 5ms restart n1\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ from, until, still, figure string }{
		{"", "", "crashes pauses starts", "crashes pauses starts"},
		{"4ms", "", "crashes pauses", "crashes pauses starts"},
		{"", "2ms", "pauses", "pauses"},
		{"2ms", "4ms", "crashes", "crashes pauses"},
	} {
		want := c.still
		check := func(svg []byte, err error) {
			t.Helper()
			var shown []string
			for _, label := range []string{"crashes", "pauses", "starts"} {
				if strings.Contains(string(svg), label+"</text>") {
					shown = append(shown, label)
				}
			}
			if got := strings.Join(shown, " "); err != nil || got != want {
				t.Errorf("%+v shows %q, %v", c, got, err)
			}
		}
		for _, width := range []int{0, 640} {
			check(makeBytes(t, &script, 6*ms, Options{Format: "svg", View: "flow", From: c.from, Until: c.until, Width: width}))
			options := poster.Options{View: "flow", Moment: c.from, Until: c.until, RunEnd: 6 * ms, Width: width}
			if width > 0 { // the poster of a figure is its last frame
				want = c.figure
			}
			check(poster.Draw(t.Context(), &script, options, poster.ServerBudget))
		}
	}
}

func TestRoundsTakeThePlaceOfMessages(t *testing.T) {
	script, err := scenario.ParseCanonical("nodes 3\nat 1ms timeout n1\n")
	if err != nil {
		t.Fatal(err)
	}
	for detail, want := range map[string]bool{"": true, "messages": true, "rounds": false} {
		svg, err := makeBytes(t, &script, consensus.Second, Options{Format: "svg", View: "flow", Detail: detail})
		if got := strings.Contains(string(svg), ">vote?<"); err != nil || got != want {
			t.Errorf("detail %q shows the request for votes: %t, %v", detail, got, err)
		}
	}
}

func TestATimelineWithHundredsOfFaultsLosesNoLabel(t *testing.T) {
	const faultCount = 300
	text := "nodes 3\n"
	for i := range faultCount {
		text += fmt.Sprintf("at %dms disk n%d %dms\n", 1000+50*i, 1+i%3, 11+i)
	}
	script, err := scenario.ParseCanonical(text)
	if err != nil {
		t.Fatal(err)
	}

	svg, err := makeBytes(t, &script, 17*consensus.Second, Options{Format: "svg", View: "timeline"})
	for i := range faultCount {
		if label := fmt.Sprintf("Disk write = %d ms", 11+i); !strings.Contains(string(svg), label) {
			t.Fatalf("the SVG lacks %q: %v", label, err)
		}
	}

	_, err = makeBytes(t, &script, 17*consensus.Second, Options{Format: "png", View: "timeline"})
	if message := fmt.Sprint(err); !strings.Contains(message, "SVG") || !strings.Contains(message, "-until") {
		t.Errorf("a PNG that cannot hold the labels gives: %v", err)
	}
}

// makeBytes returns all parts of the file that Make returns.
func makeBytes(t *testing.T, script *scenario.Script, end consensus.Time, o Options) (all []byte, err error) {
	file, err := Make(t.Context(), script, end, o)
	if err != nil {
		return nil, err
	}
	for part := range file {
		all = append(all, part...)
	}
	return all, nil
}
