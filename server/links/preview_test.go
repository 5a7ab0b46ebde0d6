package links

import (
	"encoding/json"
	"encoding/xml"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
	"parley/server/picture/poster"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
)

type preview struct {
	Title, Fold string
	Pace        [][2]float64
	Captions    [][2]any
	Stills      map[string][][2]any
	Rests       [][2]any
	Ending      []any
	isAnimated  bool
}

func parsePreview(t *testing.T, svg string) (p preview) {
	t.Helper()
	var document struct {
		Metadata string `xml:"metadata"`
	}
	if err := xml.Unmarshal([]byte(svg), &document); err != nil || json.Unmarshal([]byte(document.Metadata), &p) != nil {
		t.Fatalf("no metadata (%v): %.300s", err, svg)
	}
	for i, point := range p.Pace[1:] {
		if point[0] <= p.Pace[i][0] || point[1] < p.Pace[i][1] || point[0] > 15 {
			t.Fatalf("%s: the pace goes from %v to %v", p.Title, p.Pace[i], point)
		}
	}
	p.isAnimated = strings.Contains(svg, `class="live"`)
	return p
}

func TestAPreviewFollowsItsAddress(t *testing.T) {
	c := testConfig()
	c.Read = nil
	h := mounted(t, c)
	get := func(suffix string) preview {
		_, svg := ask(h, "GET", "/s/raft-leader-crash."+suffix, "")
		return parsePreview(t, svg)
	}
	run, _ := FindScenario("raft-leader-crash")
	m2, m3 := float64(run.Script.Markers[1].At)/1e6, float64(run.Script.Markers[2].At)/1e6
	p := get("figure-dark-en.svg?t=m2&until=m3")
	last := len(p.Pace) - 1
	if !p.isAnimated || p.Title != run.Title || p.Pace[0][1] != m2 || p.Pace[last][1] != m3 || len(p.Captions) != 2 {
		t.Errorf("from %v to %v ms: %+v", m2, m3, p)
	}
	if zh := get("figure-dark-zh.svg?t=m2&until=m3"); zh.Title == p.Title || zh.Captions[0] == p.Captions[0] {
		t.Errorf("in Chinese: %+v", zh)
	}
	if fast := get("figure-dark-en.svg?t=m2&until=m3&speed=2"); math.Abs(2*fast.Pace[last][0]-p.Pace[last][0]) > .001 {
		t.Errorf("at twice the speed: %v, usually %v", fast.Pace, p.Pace)
	}
	for query, want := range map[string]string{"": "panels timeline", "until=m2": "panels timeline", "t=m2": "panels timeline", "t=400ms": ""} {
		if got := get("wide-dark-en.svg?" + query).Fold; got != want {
			t.Errorf("?%s folds %q, want %q", query, got, want)
		}
	}
	if end := get("wide-dark-en.svg?t=1700ms"); !end.isAnimated || end.Pace[0][1] > m2 || len(end.Ending) != 2 || end.Ending[0] != 1700.0 {
		t.Errorf("a link to the end plays %v, and first shows %.20v", end.Pace, end.Ending)
	}
	if get("wide-dark-en.svg?t=1699ms").Ending != nil || get("figure-dark-en.svg?t=1700ms").Ending != nil {
		t.Error("a rewound link or a figure replays")
	}
	if get("figure-dark-en.svg?view=logs").isAnimated {
		t.Error("the logs are animated")
	}
	if response, _ := ask(h, "GET", "/s/raft-leader-crash.huge-dark-en.svg", ""); response.StatusCode != 404 {
		t.Errorf("an unknown size: %s", response.Status)
	}
	for _, address := range []string{"/s/raft-leader-crash", "/embed?s=raft-leader-crash"} {
		if _, page := ask(h, "GET", address, ""); !strings.Contains(page, `"parley-preview" content="s/raft-leader-crash"`) {
			t.Errorf("%s does not name its preview", address)
		}
	}
}

func TestAPreviewHasStillsOfTheOtherViews(t *testing.T) {
	c := testConfig()
	c.Read = nil
	h := mounted(t, c)
	for address, want := range map[string]string{
		"raft-figure-8.narrow-dark-en.svg?until=m2":                          "logs",
		"raft-leader-crash.wide-dark-en.svg?t=400ms&until=m2":                "logs timeline",
		"raft-leader-crash.figure-dark-en.svg?until=m2":                      "",
		"raft-leader-crash.figure-dark-en.svg?until=m2&view=ring,logs":       "panels",
		"raft-leader-crash.figurenarrow-dark-en.svg?until=m2&view=feed,ring": "panels",
	} {
		_, svg := ask(h, "GET", "/s/"+address, "")
		p := parsePreview(t, svg)
		if got := strings.Join(slices.Sorted(maps.Keys(p.Stills)), " "); got != want {
			t.Errorf("%s has stills of %q, want %q", address, got, want)
		}
		for id, stills := range p.Stills {
			first, last := stills[0], stills[len(stills)-1]
			if first[0] != p.Pace[0][1] || first[1] == last[1] || !strings.Contains(last[1].(string), "N3") {
				t.Errorf("%s: the stills of %s do not follow the run: %.80v", address, id, stills)
			}
		}
	}
}

func TestAPreviewPointsAtBoldNames(t *testing.T) {
	run, _ := FindScenario("raft-leader-crash")
	run.Script.Markers = []scenario.Marker{
		{At: 300e6, Caption: "**N1** starts."}, {At: 310e6, Caption: "N2 is **not** bold."}, {At: 320e6, Caption: "**N2** is."},
	}
	rests := func(look Look, variant string) (moments []any) {
		svg, _ := drawPoster(t.Context(), run, look.withPreview(previews[variant]))
		for _, rest := range parsePreview(t, string(svg)).Rests {
			if !strings.Contains(rest[1].(string), "N3") {
				t.Errorf("%s has no cluster at %v ms", variant, rest[0])
			}
			moments = append(moments, rest[0])
		}
		return moments
	}

	var look Look
	look.Until = "m3"
	for _, variant := range []string{"figure-light-en.svg", "wide-light-en.svg"} {
		if got := rests(look, variant); !slices.Equal(got, []any{300., 320.}) {
			t.Errorf("%s points at %v ms", variant, got)
		}
	}
	look.T = "305ms"
	if got := rests(look, "wide-light-en.svg"); got != nil {
		t.Errorf("the playground points at %v ms", got)
	}
}

func TestAPreviewKeepsThePaceOfThePlayground(t *testing.T) {
	for _, nodes := range []int{3, 15} { // the larger cluster runs out of messages
		run := Run{Title: "</metadata><script>", Script: playback.FirstRun()}
		run.Script.Setup.Nodes = nodes
		svg, _ := drawPoster(t.Context(), run, Look{}.withPreview(previews["wide-light-en.svg"]))
		p := parsePreview(t, string(svg))
		if !p.isAnimated || p.Title != run.Title || nodes == 3 && p.Pace[len(p.Pace)-1][0] < 14.99 {
			t.Fatalf("%d nodes: %q, animated: %t, pace %v", nodes, p.Title, p.isAnimated, p.Pace)
		}
		r, _ := poster.Open(&run.Script, poster.LocalBudget)
		_ = r.AdvanceToTime(t.Context(), 5*consensus.Second)
		pacer := playback.Pacer{Runs: []*view.Run{&r.View}, Speed: playback.SpeedDefault, End: r.World.Now()}
		for i := 0; i < len(p.Pace); i += 10 {
			want := pacer.Advance(playback.Opening(&r.View).T, consensus.Duration(p.Pace[i][0]*1e9))
			if math.Abs(float64(want)/1e6-p.Pace[i][1]) > .01 {
				t.Fatalf("%d nodes: %v, want %s", nodes, p.Pace[i], scenario.FormatSpan(want))
			}
		}
	}
}

func TestStaticPreviewsAreThoseOfTheServer(t *testing.T) {
	c := testConfig()
	c.Read = nil
	h := mounted(t, c)
	files, err := StaticPreviews(t.Context(), library.All()[:1])
	if err != nil || len(files) != len(previews) {
		t.Fatalf("%d files, error %v", len(files), err)
	}
	for name, file := range files {
		if _, svg := ask(h, "GET", "/"+name, ""); string(compress([]byte(svg))) != string(file) {
			t.Errorf("%s differs", name)
		}
	}
}

func TestExtendedEveryScenarioHasAnAnimatedPreview(t *testing.T) {
	tier.Extended.Require(t)
	for _, entry := range library.All() {
		run, _ := FindScenario(entry.Name)
		svg, _ := drawPoster(t.Context(), run, Look{}.withPreview(previews["wide-light-en.svg"]))
		p := parsePreview(t, string(svg))
		if size := len(compress(svg)); !p.isAnimated || size > 60_000 {
			t.Errorf("%s: animated: %t, %d bytes", entry.Name, p.isAnimated, size)
		}
	}
}
