package tools_test

import (
	"strings"
	"testing"

	"parley/consensus/lab/sweep"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/scenario"
	"parley/web/app/page/pagetest"
	"parley/web/app/tools"
	"parley/web/render/text/metrics"
)

func TestTheSweepOfAComparisonMeasuresWhatThePageShows(t *testing.T) {
	for _, other := range []string{"", "engine multipaxos\n", "engine synod\n", "engine tendermint\n", "option election-timeout-min 1s\noption election-timeout-max 2s\n"} {
		p := pagetest.ComparedAt(t, "nodes 4\n", other+"nodes 4\n", 10*ms)
		pagetest.TestButton(p, "seeds").Do()
		_, code, _ := strings.Cut(p.Screen().Testing.SeedsAddress, "#")
		text, _ := replay.ReadTextCode(code)
		s, err := sweep.Parse(text)
		if err != nil || s.RunCount() != 2*tools.SeedCount {
			t.Fatalf("%v in\n%s", err, text)
		}
		p.Acted(func() { p.Actions.ChangeParameter(scenario.Latency, "50ms") })
		pagetest.Expect(t, "the sweep after a setting has changed", p.Tests.SeedsCode(), "")

		run := s.RunNumber(1, 7)
		points, err := s.Run(run)
		if err != nil || points[0].Value == 0 || points[0].Value == sweep.Never {
			t.Fatalf("%q: %v, %v", other, points, err)
		}
		link, _ := s.Link(run, 0)
		address, _ := replay.ParseAddress(link)
		recording, _ := replay.ReadLink(address.Code)
		side := pagetest.PausedAt(t, recording.Script.String(), recording.End).Side()
		shown := int64(metrics.At(&side.Run, side.Cursor).ServedAfter)
		pagetest.Expect(t, other+"the failover time on the page", shown-shown%1000, points[0].Value)
	}
}

func TestTheDialogControlsTheSweepOfOneRun(t *testing.T) {
	p := pagetest.PausedAt(t, pagetest.LedByN1, 10*ms)
	pagetest.TestButton(p, "seeds").Do()
	text, _ := replay.ReadTextCode(p.Tests.SeedsCode())
	if s, err := sweep.Parse(text); err != nil || s.RunCount() != tools.SeedCount {
		t.Fatalf("%v in\n%s", err, text)
	}
	p.Tests.Seeds.SetProgress(25)
	pagetest.Expect(t, "the progress", p.Screen().Testing.Fraction, "0.250")
	pagetest.TestButton(p, "seeds").Do()
	pagetest.Expect(t, "the button after Stop", pagetest.TestButton(p, "seeds").Label, "Continue")
	pagetest.TestButton(p, "seeds").Do()
	p.Tests.Seeds.SetProgress(100)
	pagetest.Expect(t, "the test that runs at the end", p.Screen().Testing.RunningName, "")
}
