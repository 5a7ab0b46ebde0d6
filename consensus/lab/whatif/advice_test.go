package whatif

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/whatif/result"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/internal/tier"
)

const (
	// With R + W = N, the read succeeds only if N1 happens to reply before N2.
	oneAndOne = "engine quorum\nnodes 3\nclients 2\noption read-level one\noption write-level one\nfor 1s\n" +
		"at 100ms partition n1\nat 200ms request c1 via n1: set x 1\nat 600ms heal all\nat 800ms request c2 via n3: get x\n"
	uncleanElection = "engine kafka\nclients 2\noption min.insync.replicas 1\noption unclean.leader.election.enable on\nfor 5s\n" +
		"at 200ms kill n3\nat 200ms kill n4\nat 1s request c1 via n2: produce a\nat 1500ms kill n2\nat 1600ms restart n3\nat 1600ms restart n4\n"
	splitVotes    = "clients 1\noff raft.randomized-timeout\nlatency 10ms jitter 0s\nfor 3s\n"
	stockTimeouts = "engine redis\nclients 2\noption down-after-milliseconds 30000\noption failover-timeout 180000\nfor 45s\n" +
		"at 300ms partition n4\nat 400ms request c1 via n4: set a 1\n"
	promotedAgain = "engine redis\nclients 2\nfor 9s\nat 500ms crash n4\nat 1500ms request c1 via n5: set b 2\n" +
		"at 2500ms crash n5\nat 2500ms crash n6\n"
	emptyRestart = "engine redis\nclients 2\nfor 3s\nat 200ms request c1 via n4: set a 1\nat 500ms crash n4\nat 550ms restart n4\n"
)

// adviceFor returns the complete table of a script, with a line for each row in the order in which they are shown.
func adviceFor(script string) string {
	return describeRows(slices.Concat(result.Arrange(complete(must(Advise(parse(script)))))))
}

func describeRows(rows []result.Row) (text string) {
	for _, row := range rows {
		text += phrase.English(fmt.Sprintln(row.Label, row.Cells()))
	}
	return strings.NewReplacer("[[", "| ", "] [", " | ", "]]", ".").Replace(text)
}

func complete(table *Table) []result.Row {
	for !table.Done() {
		must(table.Advance())
	}
	return table.Rows
}

func TestExtendedAdvice(t *testing.T) {
	tier.Extended.Require(t)
	levels := []string{
		"(R): ALL | Prevents it", "(W): QUORUM | Helps here, but R + W ≤ N",
		"(W): ALL | Helps here, but one crash then stops all writes | Writes not confirmed: 1 of 1.", "(R): QUORUM | Only by luck", "first: on | Stale responses: 1",
	}
	missing := []string{"Your run | Confirmed writes lost", "appendonly: on | Confirmed writes missing", "always | Confirmed writes missing"}
	stall := []string{"Your run | Stays offline", "Rule on: ", "| Prevents it | Nothing in this run."}
	for name, c := range map[string]struct {
		script string
		want   []string // in this order
		absent string
	}{
		"luck":                {oneAndOne, levels, "ONE"},
		"luck without jitter": {"jitter 0s\n" + oneAndOne, levels, "ONE"},
		"votes copy nothing":  {"primary-backup-lost-write", []string{"responding: 2 | Prevents it", "2 | Only by luck"}, "Inconclusive"},
		"a cure goes offline": {uncleanElection, []string{"replicas: 2 | Prevents it | A write waits", "enable: off | Prevents it | Stays offline"}, "luck"},
		"the leader returns":  {uncleanElection + "at 4s restart n2", []string{"enable: off | Prevents it | Nothing in this run."}, "offline"},
		"a stall":             {"nodes 3\n" + splitVotes, stall, "Nothing goes wrong"},
		"a stall of five":     {"nodes 5\n" + splitVotes, stall, "Nothing goes wrong"},
		"an allowed stall": {"engine quorum\nnodes 3\noption write-level all\nat 1s crash n1",
			[]string{"Your run | New requests stall", "(W): QUORUM | Helps here, but writes are less safe", "(R): ALL | New requests stall"}, "luck"},
		"a hint arrives in time": {strings.NewReplacer("for 1s", "for 4s", "800ms", "3s").Replace(oneAndOne),
			[]string{"Hinted handoff: on | Helps here, but R + W ≤ N"}, "Tombstones"},
		"another rule is off": {"nodes 3\noff raft.apply-once\n" + splitVotes, []string{"Helps here, but a rule is still off"}, "Prevents"},
		"manual delivery":     {oneAndOne + "at 900ms manual", []string{"(R): ALL | Helped in this run"}, "Prevents"},
		"an old primary":      {promotedAgain + "at 3500ms restart n4", missing, "Inconclusive"},
		"it returns earlier":  {promotedAgain + "at 3s restart n4", missing, "Inconclusive"},
		"one replica":         {"nodes 5\n" + emptyRestart, []string{"WAIT: 1", "to-write: 1"}, ": 2 |"},
		"two replicas":        {"nodes 6\n" + emptyRestart, []string{"WAIT: 2", "to-write: 2"}, ": 3 |"},
	} {
		t.Run(name, func(t *testing.T) {
			checkAdvice(t, c.script, c.want, c.absent)
		})
	}
}

// checkAdvice checks that the table of a script has some texts in order, and lacks another.
func checkAdvice(t *testing.T, script string, wants []string, absent string) {
	t.Helper()
	checkTexts(t, adviceFor(script), wants, absent)
}

func checkTexts(t *testing.T, got string, wants []string, absent string) {
	t.Helper()
	if strings.Contains(got, absent) {
		t.Errorf("%q is in\n%s", absent, got)
	}
	rest := got
	for _, want := range wants {
		var found bool
		if _, rest, found = strings.Cut(rest, want); !found {
			t.Fatalf("%q is missing or out of order in\n%s", want, got)
		}
	}
}

func TestAnIdleTimeoutDelaysNothing(t *testing.T) {
	for _, ending := range []string{"at 40s heal all", "", "at 1s crash n4"} {
		s := parse(stockTimeouts + ending)
		table := firstTable(s, changeOf(s, "option wait 1"), changeOf(s, "option wait 2"))
		for _, row := range table.Rows[1:] {
			if row.Effect != result.Unconfirmed {
				t.Errorf("%q: got %s %s", ending, row.Cells(), row.Remarks)
			}
		}
		if end := table.original.world.Now(); end > 180*consensus.Second {
			t.Errorf("%q: the replay lasts %s", ending, end)
		}
	}
}

func TestALuckyRowPlaysTheRunThatFails(t *testing.T) {
	s := parse("jitter 0s\n" + oneAndOne)
	table := firstTable(s, changeOf(s, "option read-level quorum"))
	if effect := table.Rows[1].Effect; effect != result.Unconfirmed {
		t.Fatalf("at first, the effect is %d", effect)
	}
	row := complete(table)[1]
	if len(row.Harm) == 0 || row.DiffersAt < 800*consensus.Millisecond || !strings.Contains(row.Script, "at 100ms latency n1 > n3") {
		t.Errorf("got %+v", row)
	}
	checkHonest(t, row)
}

// The two copies of the last write are still in flight only if neither link has become faster.
func TestTimingsThatMissTheFaultsDoNotCount(t *testing.T) {
	const at = 919_900 * consensus.Microsecond
	s := parse("jitter 0s\n" + oneAndOne + "at 900ms request c2 via n3: set y 1")
	w := play(s, at)
	for number := range uint32(w.EventCount()) {
		if m, ok := w.Message(number); ok && m.To.IsNode() {
			s.Insert(at, scenario.Action{Kind: scenario.Drop, Message: number})
		}
	}
	row := complete(firstTable(s, changeOf(s, "option read-level all")))[1]
	if row.Effect != result.Helped || len(row.Remarks) > 0 {
		t.Errorf("got %s %s", row.Cells(), row.Remarks)
	}
}

func TestCuresHoldWithFurtherTimings(t *testing.T) {
	tier.Soak.Require(t)
	const runs, further = 50, 50
	setups := []string{
		"engine redis", "engine primary-backup", "engine zab", "engine quorum\noption read-level one\noption write-level one",
		"engine kafka\noption acks 1", "engine kafka\noption min.insync.replicas 1\noption unclean.leader.election.enable on",
		"option local-reads on", "off raft.commit-majority",
	}
	cures, refuted := 0, 0
	for seed, failing := 0, 0; failing < runs; seed++ {
		s := must(fuzz.RandomFaults(parse(setups[seed%len(setups)]).Setup, uint64(seed)))
		if rowsOf(s)[0].Effect != result.Fails {
			continue
		}
		failing++
		table := must(Advise(s))
		for i, row := range complete(table) {
			if row.Effect != result.Prevents || row.Warning != "" {
				continue
			}
			cures++
			e := table.evidence[i]
			for e.timings += further; judge(e).effect == result.Unconfirmed; {
				table.unconfirmed = []int{i}
				must(table.Advance())
			}
			if row = table.Rows[i]; row.Effect == result.Lucky {
				refuted++
				t.Log(s.Setup.Engine, seed, phrase.English(fmt.Sprint(row.Label, row.Harm)))
			}
		}
	}
	t.Logf("%d of %d confirmed cures fail with %d further timings", refuted, cures, further)
	if cures == 0 || refuted*5 > cures { // Twenty timings cannot rule out a rare failure.
		t.Error("want at most a fifth")
	}
}
