package view_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/lab/fuzz"
	"parley/internal/threshold"
	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/metrics"
	"parley/web/render/text/narrate"
)

// One Run receives its events as they happen, so it cannot know the future. Another has the whole trace and many
// checkpoints, and visits the same moments in random order.
func TestSampledSeekingShowsTheSameAsPlaying(t *testing.T) {
	threshold.Shrink(t)
	for _, a := range catalog.Algorithms() {
		for seed := range tier.Sample[uint64](1, 4) {
			t.Run(fmt.Sprint(a.Protocol.Name, "/", seed), func(t *testing.T) {
				setup := catalogtest.Setup(a.Protocol)
				s, err := fuzz.RandomFaults(setup, seed)
				if err != nil {
					t.Fatal(err)
				}
				script := s.StringFor(catalog.Known())
				playing, seeking := viewtest.Open(t, script), viewtest.Open(t, script).Until(s.Duration)
				const momentCount = 30
				var played [momentCount]map[string]string
				timeOf := func(i int) consensus.Time { return s.Duration * consensus.Time(i) / momentCount }
				for i := range played {
					played[i] = shownAt(t, playing.Until(timeOf(i)), timeOf(i))
				}
				for _, i := range rand.New(rand.NewPCG(seed, 0)).Perm(momentCount) {
					for part, got := range shownAt(t, seeking, timeOf(i)) {
						if want := played[i][part]; got != want {
							t.Errorf("%s at %v:\nseeking shows %s\nplaying shows %s", part, timeOf(i), got, want)
						}
					}
					if t.Failed() {
						t.Fatalf("the script, which ran with small thresholds:\n%s", script)
					}
				}
			})
		}
	}
}

// shownAt returns what each part of the page shows at a time. It is encoded, because a Run reuses the memory of its results.
func shownAt(t *testing.T, r *viewtest.Sim, moment consensus.Time) map[string]string {
	v, shown := r.Run, map[string]string{}
	add := func(part string, values ...any) {
		b, err := json.Marshal(values)
		if err != nil {
			t.Fatal(err)
		}
		shown[part] += string(b)
	}
	at := v.CursorAt(moment)
	add("data", v.Copies(at.Events, 8))
	add("headline", narrate.Headline(v, at))
	add("metrics", metrics.At(v, at))
	add("operations", inspect.Operations(v, at, 8))
	add("violations", narrate.Violations(v, at, 8), narrate.LostGuarantees(v, at))
	add("election", v.LastElection(at))
	for _, id := range append(consensus.FirstNodes(v.Setup.Nodes).Members(), consensus.Client(1)) {
		add("inspector of "+id.String(), inspect.Pick(v, at, view.Pick{Node: id}, nil))
	}
	st := v.State(at.Events)
	shown["state"] = fmt.Sprint(st.Clients, st.Messages)
	for i := range st.Nodes {
		shown["logs"] += fmt.Sprint(st.Nodes[i].Log)
	}
	return shown
}
