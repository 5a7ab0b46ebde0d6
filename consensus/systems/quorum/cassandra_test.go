package quorum_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/tracetest"
	"parley/internal/threshold"
	"parley/internal/tier"
)

func TestCassandra(t *testing.T) {
	const (
		start    = "preset cassandra; for 121s; at 100ms request c1 via n1: set x old; "
		alone    = "at 1s crash n2; at 1s crash n3; "
		hinted   = "at 1s option read-level one; at 1s crash n3; at 2s request c1 via n1: set x new; "
		readBack = "at 5s restart n3; at 9s request c2 via n3: get x"
	)
	for _, c := range []struct{ claim, script, want string }{
		// The first four outcomes were observed on Cassandra 5.0.9.
		{"a delete needs no consensus", "at 1s request c1 via n1: delete x; at 2s request c2 via n2: get x", "ok, no such key"},
		{"Unavailable stores nothing",
			alone + "at 61s request c1 via n1: set x new; at 65s restart n2; at 65s restart n3; at 90s request c2 via n1: get x", "unavailable, old"},
		{"a hint updates a replica that returns", hinted + "at 5s restart n3; at 120s request c2 via n3: get x", "ok, new"},
		{"hints deliver a write that timed out",
			"at 1s partition n1; at 1s request c1 via n1: set x new; at 2s heal all; at 5s crash n1; at 6s request c2 via n2: get x", "timeout, new"},

		// Cassandra would answer WriteTimeout; see differences.quorum.h in web/texts/en.txt.
		{"acks count after the timeout", "at 1s latency n2 150ms; at 1s latency n3 150ms; at 1s request c1 via n1: set x new", "ok"},
		{"a lost write is resent", alone + "at 1s request c1 via n1: set x new; at 1080ms restart n2", "ok"},

		{"a delete succeeds without a key", "at 1s request c1: delete y; at 1s request c1: delete y; at 1s request c1: get y", "ok, ok, no such key"},
		{"a tombstone beats the value on a replica that missed it",
			"at 1s cut n1 > n3; at 1s request c1 via n1: delete x; at 1100ms request c2 via n3: get x", "ok, no such key"},
		{"and a later write from a slow clock",
			"at 1s clock n1 offset 5s drift 0ppm; at 1s request c1 via n1: delete x; at 2s request c2 via n2: set x new; at 3s request c2: get x",
			"ok, ok, no such key, not linearizable"},
		{"compare-and-swap still needs consensus", "at 1s request c1: cas x old new", "unsupported"},

		{"writes time out until the detector notices", alone + "at 2400ms request c1 via n1: set x 1; at 3s request c2 via n1: set x 2", "timeout, unavailable"},
		{"each request has its own level", "at 1s option write-level one; " + alone + "at 3s request c1 via n1: set x 1; at 3s request c1 via n1: get x", "ok, unavailable"},
		{"a node that restarts alone soon knows it", alone + "at 1s crash n1; at 2s restart n1; at 2400ms request c1 via n1: set x 1", "unavailable"},
		{"gossip goes around a cut link", "at 1s option write-level all; at 1s cut n3 > n1; at 5s request c1 via n1: set x 1", "timeout"},
		{"but keeps no crashed node alive", "at 1s option write-level all; at 1s crash n3; at 3s request c1 via n1: set x 1", "unavailable"},
		{"switching the detector off clears its suspicions", alone + "at 4s option failure-detector off; at 5s request c1 via n1: set x 1", "timeout"},

		{"a hint does not count toward W", "at 1s option write-level all; " + hinted + readBack, "timeout, new"},
		{"a hint serves no read", hinted + "at 5s restart n3; at 5100ms request c2 via n3: get x", "ok, old, not linearizable"},
		{"a hint survives a crash", hinted + "at 3s crash n1; at 4s restart n1; " + readBack, "ok, new"},
		{"a crash before the timeout leaves no hint", hinted + "at 2100ms crash n1; at 4s restart n1; " + readBack, "ok, old, not linearizable"},
		{"a replica that is known to be down gets its hint at once",
			hinted + "at 3s request c1 via n1: delete x; at 3100ms crash n1; at 4s restart n1; " + readBack, "ok, ok, no such key"},
		{"an older hint does not replace a newer one",
			"at 1s option request-timeout 2s; " + hinted + "at 3s request c1 via n1: set x newer; " + readBack, "ok, ok, newer"},
		{"a hint keeps its timestamp", hinted + "at 5s restart n3; at 5100ms request c2 via n3: set x newer; at 9s request c2 via n3: get x", "ok, ok, newer"},
		{"hints need no detector", "at 1s option failure-detector off; " + hinted + readBack, "ok, new"},
	} {
		if got := outcomesOf(t, start+c.script); got != "ok, "+c.want {
			t.Errorf("%s: got %q, want %q", c.claim, got, "ok, "+c.want)
		}
	}
}

func TestSentencesMatchWhatHappens(t *testing.T) {
	const (
		write   = "at 3s request c1 via n1: set x 1"
		deleted = "at 1s request c1 via n1: delete x; at 1100ms request c2 via n3: get x"
		cut     = "at 1s cut n1 > n3; at 1s cut n3 > n1; "
	)
	for _, c := range []struct{ script, want, unwanted string }{
		{write, "to all replicas", "considers up"},
		{"at 0s crash n3; " + write, "to the replicas that it considers up", "all replicas"},
		{"option ask-first on; at 0s crash n3; " + write, "to the replicas that it considers up", "all replicas"},
		{"at 3s partition n1; " + write, "that have not replied", "but not to"},
		{"at 0s crash n3; at 3s crash n2; " + write, "but not to the replicas that it considers down", "have not replied"},
		{"at 0s crash n3; at 3s crash n2; at 3s request c1 via n1: get x", "but not to the replicas", "have not replied"},
		{"option request-timeout 3s; at 3s partition n1; " + write, "does not resend", "but not to"},
		{"at 0s latency n1 150ms; " + write, "late acks can still confirm it", "outcome is unknown"},
		{deleted, "found only a tombstone", "with the value from"},
		{cut + deleted, "writes back the tombstone", "The value is now"},
		{"option read-repair off; " + cut + deleted, "and the tombstone from", "with the value"},
	} {
		w, events := play(t, "preset cassandra; "+c.script)
		var sentences []string
		for _, e := range events {
			if e.Kind == trace.Rule {
				sentences = append(sentences, tracetest.Print(&e, w.Protocol(), nil))
			}
		}
		if story := strings.Join(sentences, "\n"); !strings.Contains(story, c.want) || strings.Contains(story, c.unwanted) {
			t.Errorf("%s: want a sentence with %q, and none with %q", c.script, c.want, c.unwanted)
		}
	}
}

// N1 and N2 discard the second write for one from a fast clock, so its only copy is N2's hint for N3.
func TestAWriteInAHintIsNotLost(t *testing.T) {
	const script = "preset cassandra; at 0s clock n1 offset 5s drift 0ppm; at 0s crash n3; at 100ms request c1 via n1: set x 1; " +
		"at 200ms request c2 via n2: set x 2; "
	for faults, want := range map[string]string{
		"at 1s crash n2; at 2s restart n2":                   "uncertain, confirmed, stale read",
		"at 1s crash n2; at 2s restart n2; at 3s restart n3": "uncertain, confirmed, uncertain, lost, lost write",
		"at 300ms crash n2; at 2s restart n2":                "uncertain, lost, lost write",
		"at 300ms crash n2":                                  "uncertain, lost",
		"at 1s crash n2; at 1s wipe n2; at 2s restart n2":    "uncertain, confirmed, lost, lost write",
	} {
		w, events := play(t, script+faults+"; at 8s request c3 via n1: get x")
		var reports []string
		for _, e := range events {
			if e.Kind == trace.Account && e.Peer == consensus.Client(2) {
				reports = append(reports, e.Fate().String())
			}
		}
		for _, a := range tracetest.CheckLinearizability(events, w.Protocol(), w.MachineType(), w.Text, w.Setup()).Anomalies {
			reports = append(reports, a.Kind.String())
		}
		if got := strings.Join(reports, ", "); got != want {
			t.Errorf("%s: got %q, want %q", faults, got, want)
		}
	}
}

// Half of the runs ask for timestamps first, and so permit no anomaly at all.
func TestCassandraKeepsItsGuarantees(t *testing.T) {
	threshold.Shrink(t)
	runs := tier.Scaled(t, uint64(60), 10_000)
	refusalCount, hintCount := 0, 0
	for seed := range runs {
		s := randomRun(t, seed)
		w, err := catalog.Start(s)
		if err != nil {
			t.Fatal(err)
		}
		w.RunUntil(s.Duration, 0)
		_, events := w.Drain()
		for _, a := range tracetest.CheckLinearizability(events, w.Protocol(), w.MachineType(), w.Text, w.Setup()).Anomalies {
			if !a.IsAllowed {
				t.Fatalf("%v:\n%s", a.Kind, s.String())
			}
		}
		var stored, refused, lost [consensus.ClientsMax][]uint32 // the numbers of each client's requests
		for _, e := range events {
			switch writer := e.Peer - consensus.ClientFirst; {
			case e.IsRefusal():
				refused[e.Node-consensus.ClientFirst] = append(refused[e.Node-consensus.ClientFirst], e.Seq())
				refusalCount++
			case e.Kind == trace.Account && e.Fate() == trace.FateLost:
				lost[writer] = append(lost[writer], e.Seq())
			case e.Kind == trace.Register && e.IsAcceptance(), e.Kind == trace.Hint && !e.IsHintRemoved():
				stored[writer] = append(stored[writer], e.Seq())
				if e.Kind == trace.Register && slices.Contains(lost[writer], e.Seq()) {
					t.Fatalf("a lost write is back: %s\n%s", tracetest.Print(&e, w.Protocol(), nil), s.String())
				}
			case e.Kind == trace.Hint && e.HintedReplica() != consensus.None:
				hintCount++
			}
		}
		for i := range refused {
			if slices.ContainsFunc(refused[i], func(seq uint32) bool { return slices.Contains(stored[i], seq) }) {
				t.Fatalf("a refused write of C%d was stored:\n%s", i+1, s.String())
			}
		}
	}
	t.Logf("%d runs, %d refusals, %d hints", runs, refusalCount, hintCount)
	if refusalCount == 0 || hintCount == 0 {
		t.Error("these runs prove little")
	}
}

// randomRun returns random faults, deletes and a fast clock. Its intervals are short enough for the faults to be noticed.
func randomRun(t *testing.T, seed uint64) scenario.Script {
	setup := "preset cassandra; option gossip-interval 20ms; option hint-interval 100ms; option ask-first " + []string{"off", "on"}[seed%2]
	s, err := fuzz.RandomFaults(parse(t, setup).Setup, seed)
	if err != nil {
		t.Fatal(err)
	}
	s.Actions = append(s.Actions, parse(t, "at 0s clock n1 offset 300ms drift 0ppm").Actions...)
	for at := consensus.Time(0); at < s.Duration; at += 170 * consensus.Millisecond {
		s.Actions = append(s.Actions, scenario.Action{At: at, Kind: scenario.Request, Node: consensus.Client(1), Text: "delete a"})
	}
	slices.SortStableFunc(s.Actions, func(a, b scenario.Action) int { return cmp.Compare(a.At, b.At) })
	return s
}
