package figureedit

import (
	"bytes"
	"encoding/xml"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/playback"
	"parley/web/texts"
)

func paramsOf(query string) map[string]string {
	params := map[string]string{}
	for param := range strings.SplitSeq(query, "&") {
		name, value, _ := strings.Cut(param, "=")
		params[name] = value
	}
	return params
}

func TestALookKeepsWhatIsValid(t *testing.T) {
	const whole = "view=flow,logs&t=30ms&until=90ms&mode=play&speed=5&loop=1&theme=dark&lang=zh&detail=rounds&name=a_1.b"
	for query, want := range map[string]string{
		whole:                      whole,
		"t=m1&until=m2":            "view=ring&t=21ms&until=80ms",
		"t=e12":                    "view=ring&t=e12",
		"t=m9&until=e99999":        "view=ring",
		"t=30ms&until=5s":          "view=ring&t=30ms",
		"t=90ms&until=30ms&loop=1": "view=ring&loop=1",
		"view=node3&mode=watch&speed=1&site=https://博客.example/~me":                "view=node3&site=https://博客.example/~me",
		"view=x&mode=x&speed=0&theme=<&lang=$x&detail=x&name=a;b&site=http://$(x)": "view=ring",
	} {
		d := newDraft(t)
		d.HandleCommand("suggest", "")
		d.SetLook(paramsOf(query))
		if got := d.Look(); got != want {
			t.Errorf("%s becomes %s, want %s", query, got, want)
		}
	}
}

func TestALineBreakBecomesASpace(t *testing.T) {
	d := newDraft(t)
	d.HandleCommand("add", "50000000")
	d.HandleCommand("caption 0", "one\r\ntwo\tthree\u2028four\n")
	if rec, err := replay.ReadLink(d.LinkCode()); err != nil || rec.Script.Markers[0].Caption != "one two three four" {
		t.Errorf("the link has %v, %v", rec.Script.Markers, err)
	}
}

func TestALongTextStaysUntilItFits(t *testing.T) {
	copyable := regexp.MustCompile(`readonly[^>]*>[^<]`)
	for _, c := range []struct {
		command, field, message string
		fitting                 int
	}{{"title", titleID, "The title is 7 characters too long", 40}, {"caption 0", captionID(1), "Caption 2 is 7 characters too long", 133}} {
		d := newDraft(t)
		d.HandleCommand("add", "50000000")
		long := strings.Repeat("字", c.fitting+7)
		for _, edit := range [][2]string{{c.command, long}, {"add", "30000000"}, {"theme", "dark"}, {"poster", ""}, {"gif", ""}, {"check", ""}} {
			d.HandleCommand(edit[0], edit[1])
			if form := d.Form(); !d.IsWrong() || !strings.Contains(form, long) || copyable.MatchString(form) || d.File != nil || d.IsEncoding() {
				t.Fatalf("after %s, the text is gone, or the figure can be copied or saved", edit[0])
			}
		}
		if d.FocusFieldID() != c.field || !strings.Contains(d.Form(), c.message) {
			t.Errorf("%q has the focus, or the form lacks %q", d.FocusFieldID(), c.message)
		}

		d.HandleCommand(strings.Replace(c.command, "0", "1", 1), strings.Repeat("字", c.fitting))
		if form := d.Form(); d.IsWrong() || !copyable.MatchString(form) || strings.Contains(form, "too long") {
			t.Errorf("%s is still wrong with %d characters", c.field, c.fitting)
		}
	}
}

func TestAMomentGetsOneCaption(t *testing.T) {
	d := newDraft(t)
	d.captions = []scenario.Marker{{At: 36_405_001, Caption: "between two round moments"}}
	d.HandleCommand("add", "36405001")
	if len(d.captions) != 1 || d.FocusFieldID() != captionID(0) {
		t.Errorf("the captions are %v, and %q has the focus", d.captions, d.FocusFieldID())
	}
	d.HandleCommand("from", "36405001")
	if !d.isCaptionShown(0) {
		t.Errorf("a figure that starts at the caption starts at %s", d.look.T)
	}

	d.HandleCommand("suggest", "")
	for _, command := range slices.Repeat([]string{"later 0", "later 1", "earlier 2"}, 8) {
		d.HandleCommand(command, "")
		for i := 1; i < len(d.captions); i++ {
			if d.captions[i-1].At == d.captions[i].At {
				t.Fatalf("after %s, the captions are %v", command, d.captions)
			}
		}
	}
}

func TestLinksStayWithTheirCaptions(t *testing.T) {
	d := newDraft(t)
	d.captions = []scenario.Marker{{At: 0, Caption: "zero"}, {At: 1500, Caption: "early"}, {At: 36_405_001, Caption: "hidden"}, {At: 36_405_001, Caption: "odd"}}
	d.HandleCommand("suggest", "")
	links := regexp.MustCompile(`goto="[^#]*#(.*?)".*>(.*)</a>`).FindAllStringSubmatch(d.CaptionLinks(), -1)
	if len(links) != len(d.captions)-1 {
		t.Fatalf("%d captions, one of them hidden, have %d links", len(d.captions), len(links))
	}

	d.HandleCommand("add", "5000000")
	for _, link := range links {
		moment, err := playback.ParseNamedMoment(link[1], &d.run.Setup, d.captions)
		if got := playback.CaptionAt(texts.Page(), d.captions, playback.Cursor(d.run, moment).T); err != nil || got != link[2] {
			t.Errorf("%s leads to %q, %v", link[0], got, err)
		}
	}
}

func TestACaptionCountsTheAcceptorsOfOneBallot(t *testing.T) {
	// Only N1 accepts red under its ballot. N3 then has it chosen by N2 and itself.
	d := draftOf(t, `engine synod
nodes 3
clients 3
seed 1
latency 10ms jitter 10ms loss 0% copies 0% reorder 0%
disk 200us torn 0%
patience 500ms pace 0/s
option back-off-min 100ms
option learn-interval 60s
at 0s manual
at 4ms request c1 via n1: propose 1 red
at 24ms deliver-all
at 32.2ms deliver-all
at 40.4ms drop 7
at 44.4ms deliver 6
at 52.6ms crash n1
at 56.6ms request c2 via n3: propose 1 blue
at 72.4ms deliver-all
at 80.6ms deliver-all
at 88.8ms deliver-all
at 97ms deliver-all
at 115.6ms deliver-all
`, 123*consensus.Millisecond)
	d.HandleCommand("suggest", "")
	if links := d.CaptionLinks(); !strings.Contains(links, "is chosen: 2 of 3") || strings.Contains(links, "3 of 3") {
		t.Errorf("the captions are\n%s", links)
	}
}

func TestEachPartThatIsOfferedChangesTheSVG(t *testing.T) {
	for _, first := range []string{"ring", "flow", "logs"} {
		d := newDraft(t)
		d.SetLook(map[string]string{"view": first})
		d.HandleCommand("format", "svg")
		for _, box := range regexp.MustCompile(`data-do="(part \w+)">`).FindAllStringSubmatch(d.Form(), -1) {
			before := d.File
			d.HandleCommand(box[1], "yes")
			if bytes.Equal(d.File, before) {
				t.Errorf("beginning with %s, %s changes nothing", first, box[1])
			}
			if err := xml.Unmarshal(d.File, new(struct{})); err != nil {
				t.Errorf("with %s: %v", d.look.View, err)
			}
		}
	}
}

func TestAStillBeginsAtTheMomentOfThePage(t *testing.T) {
	for _, parts := range []string{"ring", "flow", "timeline"} {
		d, chosen := newDraft(t), newDraft(t)
		d.SetLook(map[string]string{"view": parts})
		d.SetStillMoment(75 * consensus.Millisecond)
		d.HandleCommand("format", "svg")
		chosen.SetLook(map[string]string{"view": parts, "until": "75ms"})
		chosen.HandleCommand("format", "svg")
		if !bytes.Equal(d.File, chosen.File) || d.Look() != "view="+parts {
			t.Errorf("the %s shows another moment, or the look has changed to %s", parts, d.Look())
		}
		if offersStart := strings.Contains(d.Form(), `id="draft-t"`); offersStart != (parts != "ring") {
			t.Errorf("the form for the %s offers a start: %t", parts, offersStart)
		}

		d.HandleCommand("format", "gif")
		if _, until := d.timeRange(); until != d.original.End {
			t.Errorf("the GIF of the %s ends at %v", parts, until)
		}
	}
}

func TestGeneratingNoCaptionSaysWhy(t *testing.T) {
	d := newDraft(t)
	for _, isRepeated := range []bool{false, true} {
		d.HandleCommand("suggest", "")
		if saysWhy := strings.Contains(d.problem, "No caption was added"); saysWhy != isRepeated {
			t.Errorf("with %d captions, the form says %q", len(d.captions), d.problem)
		}
	}
}
