package initial_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/fuzz"
	"parley/consensus/lab/initial"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// check examines rows whose cells are separated by commas.
func check(setup string, rows ...string) logtable.Analysis {
	var table []logtable.Row
	for _, row := range rows {
		table = append(table, logtable.Row{Cells: strings.Split(row, ",")})
	}
	return must(initial.Check(must(catalog.Config(must(scenario.ParseFor(setup, catalog.Known())).Setup)), table))
}

func run(script string, until consensus.Time) *sim.World {
	w := must(catalog.Start(must(scenario.ParseFor(script, catalog.Known()))))
	w.RunUntil(until, 0)
	return w
}

func TestWinnersAgreeWithRealElections(t *testing.T) {
	r, outcomes := rand.New(rand.NewPCG(1, 2)), map[bool]int{}
	for trial := range 90 {
		rows := make([]string, 1+r.IntN(6))
		for i := range rows {
			term := 1
			for range r.IntN(4) {
				term += r.IntN(2)
				rows[i] += fmt.Sprint(",", term)
			}
			rows[i] = fmt.Sprintf("%d,n%d%s", term+r.IntN(3), 1+r.IntN(len(rows)), rows[i])
		}
		variant := []string{"", "option pre-vote on", "off raft.vote-up-to-date"}[trial%3]
		checked := check("option election-timeout-min 5s\noption election-timeout-max 6s\n"+variant, rows...)
		for i, e := range checked.Elections {
			// The first attempt may only teach the candidate the highest term.
			w := run(checked.Script+fmt.Sprintf("at 1ms timeout n%d\nat 200ms timeout n%[1]d\n", i+1), 400*consensus.Millisecond)
			state, _ := w.Inspect(consensus.NodeID(i + 1))
			if won := w.Protocol().Roles[state.Role].IsLeader; won != e.Wins || won != (2*e.Voters.Len() > len(rows)) {
				t.Errorf("%q %s: N%d won: %v, but the answer is %v", rows, variant, i+1, won, e)
			}
			e.Finding = checked.Complete(e.Finding)
			shown := must(scenario.ParseFor(e.Finding.Script, catalog.Known()))
			state, _ = run(e.Finding.Script, shown.End()).Inspect(consensus.NodeID(i + 1))
			if w.Protocol().Roles[state.Role].IsLeader != e.Wins {
				t.Errorf("N%d wins: %v, but not in\n%s", i+1, e.Wins, e.Finding.Script)
			}
			outcomes[e.Wins]++
		}
	}
	if min(outcomes[true], outcomes[false]) < 30 {
		t.Errorf("too few wins or losses: %v", outcomes)
	}
}

func TestProposalsAgreeWithRealProposers(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for trial := range 40 {
		engine, rows := []string{"synod", "multipaxos"}[trial%2], make([]string, 3+r.IntN(3))
		for i := range rows {
			rows[i] = "4.n1,," + []string{"", "", "1.n1 set x 1", "2.n2 set x 2", "3.n3 set x 3"}[r.IntN(5)]
		}
		checked, got, want := check("engine "+engine, rows...), map[string]bool{}, map[string]bool{}
		for _, v := range checked.Slots[0].Proposals {
			got[v.Value] = true
		}
		all := consensus.FirstNodes(len(rows))
		for mask := int64(1); mask < 1<<len(rows); mask++ {
			up, script := all.Masked(mask), checked.Script
			if 2*up.Len() <= len(rows) {
				continue
			}
			for _, id := range all.Minus(up).Members() {
				script += fmt.Sprintf("at 0s crash n%d\n", id)
			}
			proposer := up.Members()[r.IntN(up.Len())]
			state, _ := run(script+fmt.Sprintf("at 1ms request c1 via n%d: set x own\n", proposer), 3*consensus.Second).Inspect(proposer)
			if state.Commit == 0 {
				t.Fatalf("%s %q: %v decide nothing", engine, rows, up)
			}
			want[strings.TrimPrefix(string(state.Entries[0].Command), "set x own")] = true
		}
		if !maps.Equal(got, want) {
			t.Errorf("%s %q: the answer is %v, but real runs decide %v", engine, rows, got, want)
		}
	}
}

func TestOmittedTermsAreNotLedTwice(t *testing.T) {
	checked := check("engine raft", ",,1,4", ",,1,3", ",,1", "2,,1", "0,")
	w := run(checked.Script, consensus.Millisecond)
	for i, want := range []consensus.Term{4, 4, 4, 2, 0} {
		if state, _ := w.Inspect(consensus.NodeID(i + 1)); state.Term != want {
			t.Errorf("N%d starts in term %d, want %d", i+1, state.Term, want)
		}
	}
}

func TestChosenTakesOneBallot(t *testing.T) {
	for _, engine := range []string{"engine synod", "engine multipaxos"} {
		slots := check(engine, ",,1.n1 red,1.n1 blue", ",,2.n2 red", ",,,1.n1 blue").Slots
		blue := []logtable.QuorumValue{{Value: "blue", Quorum: consensus.SetOf(1, 3)}}
		if p := slots[1].Proposals; len(slots[0].Chosen) > 0 || !slices.Equal(slots[1].Chosen, blue) || len(p) != 1 || p[0].Value != "blue" {
			t.Errorf("%s: %v", engine, slots)
		}
	}
}

func TestProblemsAreAtTheirCells(t *testing.T) {
	for _, c := range []struct {
		engine, rows, why string
		row, column       uint32
		runs              bool
	}{
		{"raft", ",,1 set x 1;,,1 set x 2", "different commands", 1, 2, true},
		{"raft", ",,1,3;,,2,3", "entries before", 1, 3, true},
		{"raft", ",,2,1", "never decrease", 0, 3, false},
		{"raft", ",,,1", "expected a", 0, 2, false},
		{"raft", ",;1,,2", "must be at least", 1, 0, false},
		{"raft", "1,n3;,", "", 0, 1, false},
		{"zab", "2,3", "currentEpoch", 0, 1, false},
		{"primary-backup", ",,1.n1", "without a command", 0, 2, false},
		{"synod", ",,1.n1 red;,,1.n1 blue", "different commands", 1, 2, true},
		{"synod", ",,1.n1 red;,,1.n1 red;,,2.n3 blue", "chose another", 2, 2, true},
	} {
		got := check("engine "+c.engine, strings.Split(c.rows, ";")...)
		if p := got.Problems; len(p) != 1 || p[0].Row != c.row || p[0].Column != c.column || !strings.Contains(p[0].Why, c.why) || (got.Script != "") != c.runs {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}

func TestRunStartsWithWhatWasTyped(t *testing.T) {
	for engine, rows := range map[string][]string{
		"raft":           {"3,N2,1 set x 1,2", "2,", "0,"},
		"multipaxos":     {"3.n2,,-,1.n1 set x 1", "2.n1,", ","},
		"synod":          {"3.n2,,-,1.n1 red", "2.n1,", ","},
		"primary-backup": {"2.n2,,1.n1 set x 1", "2.n2,"},
		"zab":            {"3,1,1 set x 1", "2,0", "2,2", "0,"},
	} {
		stored, caveat := initial.Rows(run(check("engine "+engine, rows...).Script, 0))
		if caveat != "" {
			t.Errorf("%s: %s", engine, caveat)
		}
		for i, row := range stored {
			if got := strings.Join(row.Cells, ","); got != rows[i] {
				t.Errorf("%s: N%d has %q, want %q", engine, i+1, got, rows[i])
			}
		}
	}
}

func TestInexactLogsComeWithACaveat(t *testing.T) {
	const write = "at 1s request c1: set x 1\n"
	for script, want := range map[string]bool{
		strings.Repeat(write, logtable.EntriesMax-1):          false, // the leader adds a no-op
		strings.Repeat(write, logtable.EntriesMax):            true,
		write + "at 2s crash n1":                              false,
		write + "at 2s operator: snapshot n1":                 true,
		write + "at 2s operator: snapshot n1\nat 3s crash n1": true,
		"at 1s operator: remove n5":                           true,
		"engine zab\n" + write:                                false,
		"engine primary-backup\n" + write:                     false,
		"engine multipaxos\n" + write + write:                 true, // the disks say that the first value is chosen
	} {
		if _, caveat := initial.Rows(run(script, 5*consensus.Second)); (caveat != "") != want {
			t.Errorf("the caveat is %q for:\n%s", caveat, script)
		}
	}
}

// N1 has accepted epoch 2, but lacks its history. With a currentEpoch of 2, it would beat N2 and delete the write.
func TestZabKeepsBothEpochs(t *testing.T) {
	w := run(`engine zab
nodes 3
latency 10ms jitter 0s
at 1ms crash n1
at 300ms request c1 via n3: set x 1
at 500ms crash n2
at 1s drop next DIFF n3 > n1
at 1s restart n1`, 1129*consensus.Millisecond)
	rows, caveat := initial.Rows(w)
	script := must(initial.Check(must(catalog.Config(*w.Setup())), rows)).Script
	state, _ := run(script+"at 0s crash n3", consensus.Second).Inspect(2)
	if caveat != "" || state.Applied != 1 || !slices.Equal(rows[0].Cells, []string{"2", "0"}) {
		t.Errorf("N2 has applied %d entries, and the caveat is %q, for:\n%s", state.Applied, caveat, script)
	}
}

// Unless there is a caveat, a run from the editor's rows goes the same way as one from the real disks.
func TestUnchangedRowsGiveTheSameRun(t *testing.T) {
	outcome := func(s scenario.Script) (lines []string) {
		s.Setup.Parameters, s.Actions = scenario.Defaults().Parameters, nil
		w := must(catalog.Start(s))
		w.RunUntil(consensus.Second, 0)
		for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
			n, _ := w.Inspect(id)
			lines = append(lines, fmt.Sprintln(n.Role, n.Term, n.Vote, n.Commit, len(n.Entries), n.Machine))
		}
		return lines
	}
	for _, a := range catalog.Algorithms() {
		if _, err := a.EncodeDisk(spec.Disk{}); err != nil {
			continue
		}
		exact := 0
		for seed := range uint64(80) {
			setup := scenario.Defaults()
			setup.Engine = a.Protocol.Name
			s := must(fuzz.RandomFaults(setup, seed))
			w := must(catalog.Start(s))
			w.RunUntil(consensus.Time(seed)*10*consensus.Millisecond, 0)
			rows, caveat := initial.Rows(w)
			if caveat != "" {
				continue
			}
			exact++
			edited := must(initial.Check(must(catalog.Config(s.Setup)), rows)).Script
			s.Setup.Disks = map[consensus.NodeID][]byte{}
			for _, id := range consensus.FirstNodes(s.Setup.Nodes).Members() {
				s.Setup.Disks[id] = w.Disk(id)
			}
			if got, want := outcome(must(scenario.ParseFor(edited, catalog.Known()))), outcome(s); !slices.Equal(got, want) {
				t.Errorf("seed %d: got\n%v, want\n%v, for:\n%s", seed, got, want, edited)
			}
		}
		t.Logf("%s: %d states without a caveat", a.Protocol.Name, exact)
		if exact < 3 {
			t.Error("that is too few")
		}
	}
}

func TestARetryInALogComesWithACaveat(t *testing.T) {
	for seq, want := range map[uint32]bool{1: true, 2: false} {
		first := consensus.Entry{Term: 1, Client: consensus.Client(1), Seq: 1, Command: []byte("set x 1")}
		second := first
		second.Seq = seq
		disk := must(catalog.Known().EncodeDisk("raft", spec.Disk{Term: 1, Log: []consensus.Entry{first, second}}))
		if _, caveat := initial.Rows(run(fmt.Sprintf("stored n1 %x", disk), 0)); (caveat != "") != want {
			t.Errorf("requests 1 and %d: the caveat is %q", seq, caveat)
		}
	}
}

func TestEntryVerdicts(t *testing.T) {
	const figure8c, figure8e = "4,n1,1,2,4 4,n1,1,2 4,n1,1,2 4,,1 3,n5,1,3", "4,n1,1,2,4 4,n1,1,2,4 4,n1,1,2,4 4,,1 3,n5,1,3"
	for _, c := range []struct{ setup, rows, want string }{ // Safe, Losable or undecided, by index and then term
		{"", figure8c, "SLLL"},
		{"preset etcd\noff raft.noop-at-start\nloss 50%", figure8c, "SLLL"},
		{"", figure8e, "SSLS"},
		{"off raft.vote-up-to-date", figure8e, "?LLL"},
		{"off raft.vote-once", figure8e, "??L?"},
		{"", ",,1,2,2,6 ,,1,2,2,6 6,,1,2,5 ,,1 ,,1,3", "SLLLLL"},
		{"", "5,,1,2,4 5,,1,2,5 5,,1,3", "S?LLL"},
		{"", ",,1,1 ,,1 1, 1,", "SL"},
		{"", ",,1", "S"},
		{"", ",,1,3 ,,2,3", ""},
	} {
		got := ""
		for _, e := range check(c.setup, strings.Fields(c.rows)...).Entries {
			switch {
			case e.IsSafe:
				got += "S"
			case e.Finding.Script != "":
				got += "L"
			default:
				got += "?"
			}
		}
		if got != c.want {
			t.Errorf("%q %s: got %s, want %s", c.setup, c.rows, got, c.want)
		}
	}
}

func BenchmarkLargestTable(b *testing.B) {
	rows := slices.Repeat([]string{"200,"}, scenario.ShownNodesMax)
	for i := range len(rows) * logtable.EntriesMax {
		rows[i%len(rows)] += fmt.Sprint(",", i+1)
	}
	for b.Loop() {
		check("", rows...)
	}
}
