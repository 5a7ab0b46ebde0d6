package panels

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/web/render/text/metrics"
)

// The verdict names the phase that causes most of the difference.
func TestVerdictsGiveTheReason(t *testing.T) {
	const ms = consensus.Millisecond
	after := func(leader, asked, served consensus.Duration) *metrics.Metrics {
		return &metrics.Metrics{Failover: availability.Failover{LeaderAfter: leader, LastSentAfter: asked, ServedAfter: served}}
	}
	const none = -1
	primary := after(400*ms, 500*ms, 540*ms)
	primary.LeaderWord = "primary"
	for name, c := range map[string]struct {
		x, y *metrics.Metrics
		want string
	}{
		"y had no leader when x was asked": {after(180*ms, 200*ms, 240*ms), after(400*ms, 500*ms, 540*ms),
			"Y’s clients had to wait for a new leader: that took 400\u202fms, compared with 180\u202fms in X."},
		"y has a primary": {after(180*ms, 200*ms, 240*ms), primary,
			"had to wait for a new primary"},
		"x needs no leader": {after(none, 100*ms, 180*ms), after(300*ms, 400*ms, 440*ms),
			"In X, any node can propose"},
		"the client of y asked a wrong node first": {after(180*ms, 200*ms, 240*ms), after(190*ms, 320*ms, 360*ms),
			"Y’s client reached the right node later: after 320\u202fms, compared with 200\u202fms in X"},
		"the same question, another way": {after(180*ms, 500*ms, 540*ms), after(220*ms, 500*ms, 580*ms),
			"Both had a leader before the client’s last attempt, after 180\u202fms and 220\u202fms. That attempt then took 40\u202fms and 80\u202fms."},
		"asked before there was a leader": {after(180*ms, 170*ms, 240*ms), after(220*ms, 170*ms, 280*ms),
			"The client made its last attempt after 170\u202fms and 170\u202fms."},
		"x had its leader later": {after(250*ms, 100*ms, 310*ms), after(210*ms, 500*ms, 540*ms), "reached the right node later"},
		"at once":                {after(180*ms, 200*ms, 240*ms), after(190*ms, 190*ms, 240*ms), ""},
	} {
		got := explainGap("X", "Y", c.x, c.y)
		if c.want == "" && got != "" || !strings.Contains(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

func TestNothingIsZeroSooner(t *testing.T) {
	after := func(served consensus.Duration) metrics.Metrics {
		return metrics.Metrics{Failover: availability.Failover{ServedAfter: served}}
	}
	for base := 500 * consensus.Millisecond; base < 501*consensus.Millisecond; base += 10 * consensus.Microsecond {
		if timing, _ := compareRecovery("X", "Y", after(base), after(base+20*consensus.Microsecond)); !strings.Contains(timing, "both") {
			t.Fatal(timing)
		}
	}
}

func TestFirst(t *testing.T) {
	for all, want := range map[string]string{
		"N5 leads with ballot 2.N5. All slots up to 1 are chosen.": "N5 leads with ballot 2.N5.",
		"N5 leads term 3.": "N5 leads term 3.",
		"No leader":        "No leader",
	} {
		if got := FirstSentence(all); got != want {
			t.Errorf("%q begins with %q", all, got)
		}
	}
}
