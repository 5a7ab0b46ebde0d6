package practice

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/scenario"
)

// digits returns a log with one digit for each entry's term. The references work on these.
func digits(entries []problem.Entry) (log string) {
	for _, e := range entries {
		log += string('0' + rune(e.Term))
	}
	return log
}

func digitLogs(p problem.Problem) (logs []string) {
	for _, row := range p.Rows {
		logs = append(logs, digits(row.Entries))
	}
	return logs
}

func logHas(log string, o problem.Option) bool {
	return int(o.Index) <= len(log) && consensus.Term(log[o.Index-1]-'0') == o.Term
}

// logsShape ignores the order of nodes, and keeps only the order of terms.
func logsShape(p problem.Problem) string {
	q := p.Request
	text := fmt.Sprint(slices.Sorted(slices.Values(digitLogs(p))), q.PrevTerm, digits(q.Entries))
	used := slices.Compact(slices.Sorted(slices.Values([]rune(text))))
	return fmt.Sprint(strings.Map(func(c rune) rune { return 'a' + rune(slices.Index(used, c)) }, text), q.PrevIndex, q.Term < p.Rows[0].Term)
}

func couldWin(logs []string, own string) bool {
	rank := func(log string) int { return 100*int(("0" + log)[len(log)]) + len(log) }
	votes := 0
	for _, log := range logs {
		if rank(log) <= rank(own) {
			votes++
		}
	}
	return 2*votes > len(logs)
}

// replayLogs checks that a script starts from the picture, and returns the logs and the leader at its end.
func replayLogs(t *testing.T, p problem.Problem, text string) (logs []string, leader int) {
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		t.Fatal(err)
	}
	w, err := catalog.Start(script)
	if err != nil || script.End() > 300*consensus.Millisecond {
		t.Fatalf("error %v, or too long:\n%s", err, text)
	}
	for _, at := range []consensus.Time{0, script.End()} {
		w.RunUntil(at, 0)
		logs, leader = make([]string, len(p.Rows)), -1
		for i := range logs {
			state, _ := w.Inspect(consensus.NodeID(i + 1))
			for _, e := range state.Entries {
				logs[i] += string('0' + rune(e.Term))
			}
			if w.Protocol().Roles[state.Role].IsLeader {
				leader = i
			}
		}
		if at == 0 && !slices.Equal(logs, digitLogs(p)) {
			t.Errorf("the run starts from %v", logs)
		}
	}
	return logs, leader
}

func verifyElection(t *testing.T, p problem.Problem, s problem.Solution) {
	logs := digitLogs(p)
	for i, f := range s.Findings {
		_, leader := replayLogs(t, p, f.Script)
		if want := couldWin(logs, logs[i]); s.Right.Has(i) != want || (leader == i) != want {
			t.Errorf("%v, row %d: graded %v, and row %d leads", logs, i, s.Right.Has(i), leader)
		}
	}
}

// futureLeaders returns the logs of all winners in all states that arise when winners hand out parts of their logs.
func futureLeaders(start []string) (leaders []string) {
	seen := map[string]bool{}
	for queue := [][]string{start}; len(queue) > 0; queue = queue[1:] {
		logs := queue[0]
		for _, leader := range logs {
			if !couldWin(logs, leader) {
				continue
			}
			leaders = append(leaders, leader)
			for i, log := range logs {
				for n := 1; n <= len(leader); n++ {
					if strings.HasPrefix(log, leader[:n]) {
						continue
					}
					next := slices.Clone(logs)
					next[i] = leader[:n]
					slices.Sort(next)
					if key := strings.Join(next, " "); !seen[key] {
						seen[key], queue = true, append(queue, next)
					}
				}
			}
		}
	}
	return leaders
}

func verifyLoss(t *testing.T, p problem.Problem, s problem.Solution) {
	leaders := futureLeaders(digitLogs(p))
	for i, o := range p.Options() {
		if want := slices.ContainsFunc(leaders, func(log string) bool { return !logHas(log, o) }); s.Right.Has(i) != want {
			t.Errorf("%v: %v can be lost: %v", digitLogs(p), o, want)
		} else if want {
			if logs, _ := replayLogs(t, p, s.Findings[i].Script); slices.ContainsFunc(logs, func(log string) bool { return logHas(log, o) }) {
				t.Errorf("%v survives its run: %v", o, logs)
			}
		}
	}
}

func verifyAppend(t *testing.T, p problem.Problem, s problem.Solution) {
	want, q := digitLogs(p)[0], p.Request
	if q.Term >= p.Rows[0].Term && logHas(want, problem.Option{Index: q.PrevIndex, Term: q.PrevTerm}) {
		if sent := want[:q.PrevIndex] + digits(q.Entries); !strings.HasPrefix(want, sent) {
			want = sent
		}
	}
	for i, o := range p.Options() {
		if s.Right.Has(i) != logHas(want, o) {
			t.Errorf("%v is graded wrongly: the log becomes %s", o, want)
		}
	}
	if script := s.Findings[0].Script; script != "" {
		if logs, _ := replayLogs(t, p, script); logs[0] != want {
			t.Errorf("the run ends with %s, want %s", logs[0], want)
		}
	}
}

func logsProblem(kind problem.Kind, logs string) problem.Problem {
	p := problem.Problem{Kind: kind}
	for log := range strings.FieldsSeq(logs) {
		row := problem.Row{Term: 6}
		for _, c := range log {
			row.Entries = append(row.Entries, problem.Entry{Term: consensus.Term(c - '0')})
		}
		p.Rows = append(p.Rows, row)
	}
	return p
}

func TestLossOverTwoElections(t *testing.T) {
	p := logsProblem(problem.Loss, "1226 1226 125 1 13") // every possible winner has index 2
	s, err := Solve(p)
	if err != nil || !s.Right.Has(1) {
		t.Fatalf("answer %b, error %v", s.Right, err)
	}
	verifyLoss(t, p, s)
}

func TestRepairIsPlayed(t *testing.T) {
	p := logsProblem(problem.Append, "1222")
	p.Request = problem.Request{Term: 6, PrevIndex: 1, PrevTerm: 1, Entries: []problem.Entry{{Term: 3}, {Term: 6}}}
	s, err := Solve(p)
	if err != nil || s.Findings[0].Script == "" {
		t.Fatalf("no run; error %v", err)
	}
	verifyAppend(t, p, s)
}

func TestUndecidedAndImpossibleLogsAreNotAsked(t *testing.T) {
	for _, p := range []problem.Problem{
		logsProblem(problem.Loss, "124 125 13"), logsProblem(problem.Loss, "13 23 1"), logsProblem(problem.Election, "21 1 1"),
		logsProblem(problem.Append, "21"), logsProblem(problem.Append, "17"),
	} {
		if _, err := Solve(p); err == nil {
			t.Errorf("%v has an answer", digitLogs(p))
		}
	}
}

func TestDeposedLeaderIsRejected(t *testing.T) {
	p := logsProblem(problem.Append, "12")
	p.Request = problem.Request{Term: 5, PrevIndex: 2, PrevTerm: 2, Entries: []problem.Entry{{Term: 5}}}
	s, err := Solve(p)
	if err != nil {
		t.Fatal(err)
	}
	verifyAppend(t, p, s)
}

func TestEnginesReachDrawnLogs(t *testing.T) {
	r := consensus.Rand(1)
	for range 200 {
		for _, run := range []raftRun{drawRun(&r, 5), drawForkedRun(&r)} {
			want := run.rows()
			if want == nil {
				continue
			}
			s := playOnEngines(run)
			for i := range want {
				if got := s.row(i); got.Term != want[i].Term || !slices.Equal(got.Entries, want[i].Entries) {
					t.Fatalf("run %v leaves row %d with %v, want %v", run, i, got, want[i])
				}
			}
		}
	}
}

func playOnEngines(run raftRun) servers {
	s, seq := startServers(make([]problem.Row, clusterSize), 1), uint32(0)
	for _, term := range run {
		passes := func(m consensus.Message) bool {
			n, leader := term.sent[m.To-1], s.row(term.leader)
			return !isAppendEntries(m) || n > len(leader.Entries) || termAt(s.row(int(m.To-1)), n) != termAt(leader, n)
		}
		s.step(term.leader, electionTimeout, passes)
		for range min(term.added, logMax-len(s.row(term.leader).Entries)) {
			seq++
			request := consensus.Request{Client: consensus.Client(1), Seq: seq, Command: []byte("set x 1")}
			s.step(term.leader, consensus.Input{Kind: consensus.InputRequest, Request: request}, passes)
		}
	}
	return s
}
