package linearizability_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/check/linearizability/oracle"
	"parley/consensus/machine/kv"
	"parley/internal/tier"
)

type event = linearizability.Event

// server plays a random history for a Checker. Each command takes effect at some moment after its request, or never.
// The server sometimes gives a wrong response, and the order of Apply may be wrong too.
type server struct {
	rand     consensus.Rand
	clients  int64
	commands []string
	checker  *linearizability.Checker
	machine  kv.KV
	ops      []oracle.Op // what clients have seen
	open     []*command  // commands that have no response, or may still take effect
}

type command struct {
	op         int // its index in server.ops
	done, left bool
	result     string
}

var commands = []string{"set x 1", "set x 2", "set y 1", "get x", "get x", "get y", "cas x 1 2", "delete x"}

// registerCommands all use one key, so many of them overlap. "set x" is invalid.
var registerCommands = []string{"set x 1", "set x 2", "set x 3", "set x", "get x", "get x", "cas x 1 2", "cas x 2 3", "delete x"}

// step lets a client ask, or does the next thing with an open command.
func (s *server) step(now int) {
	client := consensus.Clock
	if n := s.rand.Below(s.clients + 1); n > 0 {
		client = consensus.Client(int(n))
	}
	waits := func(c *command) bool { return s.ops[c.op].Client == client && !c.left }
	if s.rand.Below(3) == 0 && !slices.ContainsFunc(s.open, waits) || len(s.open) == 0 {
		o := oracle.Op{Client: client, Seq: uint32(now), Command: s.commands[s.rand.Below(int64(len(s.commands)))], CallPosition: now, IsClockOp: client == consensus.Clock}
		s.checker.Add(event{Kind: linearizability.Invoke, Client: o.Client, Seq: o.Seq, Text: o.Command})
		s.ops, s.open = append(s.ops, o), append(s.open, &command{op: len(s.ops)})
		return
	}
	i := int(s.rand.Below(int64(len(s.open))))
	if s.advance(s.open[i], now) {
		s.open = slices.Delete(s.open, i, i+1)
	}
}

// advance does the next thing with a command, and reports whether that was the last.
func (s *server) advance(c *command, now int) bool {
	o := &s.ops[c.op]
	switch draw := s.rand.Below(12); {
	case draw == 0 && !o.IsClockOp:
		c.left = true
		s.checker.Add(event{Kind: linearizability.Abandon, Client: o.Client, Seq: o.Seq})
		s.checker.Add(event{Kind: linearizability.Response, Client: o.Client, Seq: o.Seq, Text: "too late"})
	case draw == 1 && !o.IsClockOp && !c.left:
		s.checker.Add(event{Kind: linearizability.Refuse, Client: o.Client, Seq: o.Seq})
		o.Command = "get x" // A read without a response changes nothing, like a refused command.
		return true
	case draw < 4 && !o.IsClockOp:
		s.checker.Add(event{Kind: linearizability.Apply, Client: o.Client, Seq: o.Seq})
	case !c.done:
		c.done, c.result = true, string(s.machine.Apply([]byte(o.Command)))
	case o.IsClockOp:
		o.ReturnPosition = now
		s.checker.Add(event{Kind: linearizability.Apply, Client: o.Client, Seq: o.Seq})
		return true
	case c.left:
		return true
	default:
		if o.HasResponse, o.Result, o.ReturnPosition = true, c.result, now; draw == 4 {
			o.Result = []string{"1", "2", "ok", "no such key"}[s.rand.Below(4)]
		}
		s.checker.Add(event{Kind: linearizability.Response, Client: o.Client, Seq: o.Seq - 1, Text: "for an earlier request"})
		s.checker.Add(event{Kind: linearizability.Response, Client: o.Client, Seq: o.Seq, Text: o.Result})
		return true
	}
	return false
}

// Porcupine and the Checker agree about every history, however often the Checker runs, and with or without parts.
func TestJudgeAgreesWithPorcupine(t *testing.T) {
	whole := kv.Type()
	info := *whole.Info
	info.Commands = slices.Clone(info.Commands)
	info.Commands[0].Part = ""
	whole.Info = &info
	histories := tier.Scaled(t, 3000, 30_000)
	broken := 0
	for seed := range histories {
		m := []consensus.MachineType{kv.Type(), whole}[seed%2]
		s := server{rand: consensus.Rand(seed), clients: 3, commands: commands, checker: linearizability.New(m)}
		if seed%4 == 0 {
			s.clients, s.commands = 6, registerCommands
		}
		for now := 1; now <= 50; now++ {
			s.step(now)
			if now%[]int{1, 7, 50}[seed%3] == 0 {
				s.checker.CheckPending()
			}
		}
		s.checker.CheckPending()
		want := oracle.Check(s.ops, oracle.ModelOf(m)).Outcome == oracle.Broken
		if len(s.checker.Anomalies) > 0 != want || s.checker.UnknownReason != "" {
			t.Fatalf("seed %d: the judge finds %+v, porcupine says %t: %+v", seed, s.checker.Anomalies, want, s.ops)
		}
		if want {
			broken++
		}
	}
	if broken < histories/5 || broken > histories*4/5 {
		t.Errorf("%d of %d histories are broken: they prove little", broken, histories)
	}
}

// explained returns what a Checker says about a history that has one command after the other: "client command > answer".
func explained(history string) string {
	lines := strings.Split(history, ", ")
	j := linearizability.New(kv.Type())
	for i, line := range lines {
		client, seq := consensus.Client(int(line[0]-'0')), uint32(i+1)
		command, result, answered := strings.Cut(line[2:], " > ")
		j.Add(event{Kind: linearizability.Invoke, Client: client, Seq: seq, Text: command})
		if answered {
			j.Add(event{Kind: linearizability.Response, Client: client, Seq: seq, Text: result, Index: uint32(i)})
		}
		j.Add(event{Kind: linearizability.Abandon, Client: client, Seq: seq})
		j.CheckPending()
	}
	var all []string
	for _, a := range j.Anomalies {
		text := lines[a.ResponseEvent][2:]
		if len(a.Contradicted) > 0 {
			text += " misses"
		}
		for _, other := range a.Contradicted {
			command, _, _ := strings.Cut(lines[other][2:], " > ")
			text += " [" + command + "]"
		}
		all = append(all, text)
	}
	return strings.Join(all, "; ")
}

func TestExplanations(t *testing.T) {
	for _, c := range []struct{ name, history, want string }{
		{"a lost write", "1 set x 1 > ok, 1 set x 2 > ok, 2 get x > 1", "get x > 1 misses [set x 2]"},
		{"it stays lost", "1 set x 1 > ok, 1 set x 2 > ok, 2 get x > 1, 2 get x > 1, 1 set x 3 > ok, 2 get x > 3", "get x > 1 misses [set x 2]"},
		{"a read that was out of date", "1 set x 1 > ok, 1 set x 2 > ok, 2 get x > 1, 2 get x > 2", "get x > 1 misses [set x 2]"},
		{"several lost writes", "1 set x 1 > ok, 1 set x 2 > ok, 1 set x 3 > ok, 2 get x > no such key", "get x > no such key misses [set x 3] [set x 2] [set x 1]"},
		{"a lost write before one that is not", "1 set x 1 > ok, 1 delete x > ok, 1 set x 2 > ok, 1 get y > 4, 2 get x > 2", "get y > 4"},
		{"the longest lost tail", strings.Repeat("1 set x 1 > ok, ", 256) + "2 get x > no such key", "get x > no such key misses" + strings.Repeat(" [set x 1]", 256)},
		{"one more is too many", strings.Repeat("1 set x 1 > ok, ", 257) + "2 get x > no such key", "get x > no such key"},
		{"after a long history", strings.Repeat("1 set x 1 > ok, 1 get x > 1, ", 600) + "1 set x 2 > ok, 2 get x > 1", "get x > 1 misses [set x 2]"},
		{"each key has its own last anomaly", "1 set x 1 > ok, 1 set y 1 > ok, 2 get x > no such key, 2 get y > no such key, 2 get x > 1", "get x > no such key misses [set x 1]; get y > no such key misses [set y 1]"},
		{"a write that was read is not lost", "1 set x 1 > ok, 1 set x 2 > ok, 1 get x > 2, 2 get x > 1", "get x > 1"},
		{"commands without an answer do not count among the twelve", "1 set x 1 > ok, 1 set x 2 > ok, " + strings.Repeat("1 get x, 1 cas x 8 9, ", 12) + "2 get x > 1", "get x > 1 misses [set x 2]"},
		{"a second loss", "1 set x 1 > ok, 1 set x 2 > ok, 2 get x > 1, 1 set x 3 > ok, 2 get x > 1", "get x > 1 misses [set x 2]; get x > 1 misses [set x 3]"},
		{"a loss stays after a wrong answer", "1 set x 1 > ok, 1 set x 2 > ok, 2 get x > 1, 2 get x > 7, 1 set x 3 > ok, 2 get x > 1", "get x > 1 misses [set x 2]; get x > 7; get x > 1 misses [set x 3]"},
		{"a loss after a stale read", "1 set x 1 > ok, 1 set x 2 > ok, 2 get x > 1, 2 get x > 2, 1 set x 3 > ok, 2 get x > 2", "get x > 1 misses [set x 2]; get x > 2 misses [set x 3]"},
		{"nothing explains it", "1 set x 1 > ok, 2 get x > 7, 2 get x > 1", "get x > 7"},
		{"two at different times", "1 set x 1 > ok, 2 get x > no such key, 1 set y 1 > ok, 2 get y > no such key", "get x > no such key misses [set x 1]; get y > no such key misses [set y 1]"},
	} {
		if got := explained(c.history); got != c.want {
			t.Errorf("%s: %s\nwant %s", c.name, got, c.want)
		}
	}
}

// transcript gives a Checker steps such as "1 ask set x 1", "1 apply", "1 answer ok", "1 refuse" and "1 leave". The first
// word is a client or "clock", and the number of an event is that of its step, from 0.
func transcript(steps string, runOften bool) *linearizability.Checker {
	j, seq := linearizability.New(kv.Type()), map[consensus.NodeID]uint32{}
	for i, line := range strings.Split(steps, ", ") {
		who, rest, _ := strings.Cut(line, " ")
		client := consensus.Clock
		if n, err := strconv.Atoi(who); err == nil {
			client = consensus.Client(n)
		}
		switch verb, text, _ := strings.Cut(rest, " "); verb {
		case "ask":
			seq[client]++
			j.Add(event{Kind: linearizability.Invoke, Client: client, Seq: seq[client], Text: text})
		case "repeat":
			j.Add(event{Kind: linearizability.Invoke, Client: client, Seq: seq[client], Text: text})
		case "apply":
			j.Add(event{Kind: linearizability.Apply, Client: client, Seq: seq[client]})
		case "answer":
			j.Add(event{Kind: linearizability.Response, Client: client, Seq: seq[client], Text: text, Index: uint32(i)})
		case "refuse":
			j.Add(event{Kind: linearizability.Refuse, Client: client, Seq: seq[client], Index: uint32(i)})
		case "leave":
			j.Add(event{Kind: linearizability.Abandon, Client: client, Seq: seq[client]})
		}
		if runOften {
			j.CheckPending()
		}
	}
	j.CheckPending()
	return j
}

// Commands without a response: those of the clock, refused ones, and those that a client has given up.
func TestCommandsWithoutAResponse(t *testing.T) {
	const set, one, none = "1 ask set x 1, 1 answer ok, ", "2 ask get x, 2 answer 1", "2 ask get x, 2 answer no such key"
	for name, c := range map[string]struct {
		steps string
		wrong []uint32
	}{
		"the clock has not deleted it yet": {set + "clock ask delete x, " + one, nil},
		"the clock may have deleted it":    {set + "clock ask delete x, " + none + ", clock apply, " + none, nil},
		"the clock has deleted it":         {set + "clock ask delete x, clock apply, " + one, []uint32{5}},
		"it deletes only once":             {set + "clock ask delete x, clock apply, clock repeat delete x, " + set + "clock apply, " + none, []uint32{9}},
		"a refused write is seen later":    {"1 ask set x 1, 1 refuse, " + one, []uint32{3}},
		"a refused write was applied":      {"1 ask set x 1, 1 apply, 1 refuse, " + none + ", " + one, []uint32{6}},
		"a write happens long after":       {"1 ask set x 1, 1 leave, " + strings.Repeat(none+", ", 600) + one, nil},
		"it happens only once":             {"1 ask set x 1, 1 leave, " + one + ", 2 ask delete x, 2 answer ok, " + one, []uint32{7}},
		"the older value comes back":       {set + "1 ask set x 2, 1 leave, 2 ask get x, 2 answer 2, " + one, []uint32{7}},
		"a second answer is ignored":       {set + "1 answer no, 1 refuse, " + one, nil},
	} {
		for _, runOften := range []bool{false, true} {
			var wrong []uint32
			for _, a := range transcript(c.steps, runOften).Anomalies {
				wrong = append(wrong, a.ResponseEvent)
			}
			if !slices.Equal(wrong, c.wrong) {
				t.Errorf("%s: the wrong answers are %v, want %v", name, wrong, c.wrong)
			}
		}
	}
}

// Any of many overlapping writes can be the last one, but only one of them.
func TestManyWritesAtOnce(t *testing.T) {
	var asks, responses string
	for i := 1; i <= consensus.ClientsMax; i++ {
		asks += fmt.Sprintf("%d ask set x %d, ", i, i)
		responses += fmt.Sprintf("%d answer ok, ", i)
	}
	for reads, wrong := range map[string]int{"1": 0, "32": 0, "6, 1 ask get x, 1 answer 7": 1} {
		for _, runOften := range []bool{false, true} {
			if j := transcript(asks+responses+"1 ask get x, 1 answer "+reads, runOften); len(j.Anomalies) != wrong || j.UnknownReason != "" {
				t.Errorf("the reads return %s: %+v", reads, j.Verdict)
			}
		}
	}
}

// A long history gets a verdict even without Apply events, if all clients are busy, their requests take effect in any
// order, and some are given up. The states grow exponentially with the open requests of a key, so those are bounded.
func TestABusyHistoryGetsAVerdict(t *testing.T) {
	const requests, keyRequestsMax, keyOpenMax = 5000, 40, 8
	type request struct {
		event
		key       int
		isApplied bool
	}
	var (
		store                    kv.KV
		pending                  [consensus.ClientsMax]*request
		key, keyRequests, newest int // newest is the last confirmed value of key
		open                     = map[int]int{}
	)
	checker, random := linearizability.New(kv.Type()), rand.New(rand.NewPCG(1, 2))
	for seq := 1; seq <= requests; {
		if i := slices.Index(pending[:], nil); i >= 0 {
			if keyRequests == keyRequestsMax || open[key] == keyOpenMax {
				key, keyRequests, newest = key+1, 0, 0
			}
			get, set := fmt.Sprint("get k", key), fmt.Sprint("set k", key, seq)
			command := []string{get, get, get, set, set, fmt.Sprint("cas k", key, newest, seq)}[random.IntN(6)]
			pending[i] = &request{event: event{Kind: linearizability.Invoke, Client: consensus.Client(i + 1), Seq: uint32(seq), Text: command}, key: key}
			checker.Add(pending[i].event)
			seq, keyRequests = seq+1, keyRequests+1
			open[key]++
		}
		i := random.IntN(len(pending))
		switch r := pending[i]; {
		case r == nil:
		case random.IntN(20) == 0: // the request stays open
			checker.Add(event{Kind: linearizability.Abandon, Client: r.Client, Seq: r.Seq})
			pending[i] = nil
		case !r.isApplied:
			r.Kind, r.Text, r.isApplied = linearizability.Response, string(store.Apply([]byte(r.Text))), true
		default:
			checker.Add(r.event)
			if r.key == key && r.Text == "ok" {
				newest = int(r.Seq)
			}
			pending[i] = nil
			open[r.key]--
		}
	}
	checker.CheckPending()
	if checker.UnknownReason != "" || len(checker.Anomalies) > 0 {
		t.Errorf("%+v", checker.Verdict)
	}
}

// The verdict on the last few requests does not depend on the length of the history before them.
func TestLongHistoriesKeepAllOrders(t *testing.T) {
	const overlap = "1 ask set x 1, 2 ask set x 2, 1 answer ok, 2 answer ok, "
	for _, sets := range []int{499, 500, 998, 999} {
		for ending, wrong := range map[string]int{
			overlap + "1 ask get x, 1 answer 1": 0,
			overlap + "1 ask get x, 1 answer 0": 1,
			overlap + strings.Repeat("1 ask cas x 1 1, 1 refuse, ", 1100) + "1 ask get x, 1 answer 1": 0,
			"1 ask get x, 1 apply, 2 ask get x, 2 apply, 1 answer 7, 2 answer 0":                      1,
		} {
			if j := transcript(strings.Repeat("1 ask set x 0, 1 answer ok, ", sets)+ending, false); len(j.Anomalies) != wrong || j.UnknownReason != "" {
				t.Errorf("%d sets, then %.90s: %+v", sets, ending, j.Verdict)
			}
		}
	}
}

// Checking while many reads are pending must not cost the verdict.
func TestCheckingEarlyKeepsTheVerdict(t *testing.T) {
	var reads, writes, responses string
	for i := 2; i <= 13; i++ {
		reads += fmt.Sprintf("%d ask get x, ", i)
		writes += fmt.Sprintf("1 ask set x %d, 1 answer ok, ", i)
		responses += fmt.Sprintf("%d answer %d, ", i, i)
	}
	for last, wrong := range map[string]int{"13": 0, "99": 1} {
		if j := transcript(reads+writes+responses+"1 ask get x, 1 answer "+last, true); len(j.Anomalies) != wrong || j.UnknownReason != "" {
			t.Errorf("the last read returns %s: %+v", last, j.Verdict)
		}
	}
}

// A Checker says when it has stopped checking: after 256 anomalies, or with more than 64 writes that may still happen.
func TestAJudgeSaysThatItGaveUp(t *testing.T) {
	const wrong, open = "2 ask get x, 2 answer 7", "1 ask set x 1, 1 leave, "
	for _, c := range []struct {
		steps     string
		anomalies int
		gaveUp    bool
	}{
		{strings.Repeat(wrong+", ", 255) + wrong, 256, false},
		{strings.Repeat(wrong+", ", 256) + wrong + ", 1 ask get y, 1 answer no such key", 256, true},
		{strings.Repeat(open, 64) + wrong, 0, true},
		{strings.Repeat(open, 100) + "2 ask get x, 2 answer 1", 0, false},
		{strings.Repeat("1 ask get x, 1 leave, ", 70) + wrong, 1, false},
	} {
		if j := transcript(c.steps, false); len(j.Anomalies) != c.anomalies || (j.UnknownReason != "") != c.gaveUp {
			t.Errorf("%.30s: %d anomalies, gave up: %v", c.steps, len(j.Anomalies), j.UnknownReason)
		}
	}
}

// A stranger's engine answers correctly for long, and then gives wrong responses that nothing explains. Allocations
// stand for the time.
func TestExtendedWrongResponsesCostLittle(t *testing.T) {
	tier.Extended.Require(t)
	allocations := func(wrong int) float64 {
		return testing.AllocsPerRun(1, func() {
			j := linearizability.New(kv.Type())
			for n := range uint32(400 + wrong) {
				command, result := "set a "+strconv.Itoa(int(n)), "ok"
				if n >= 400 {
					command, result = "get a", "never written"
				}
				j.Add(event{Kind: linearizability.Invoke, Client: consensus.ClientFirst, Seq: n + 1, Text: command})
				j.Add(event{Kind: linearizability.Response, Client: consensus.ClientFirst, Seq: n + 1, Text: result, Index: n})
			}
			j.CheckPending()
			if len(j.Anomalies) != wrong {
				t.Errorf("%d of %d wrong answers are found", len(j.Anomalies), wrong)
			}
		})
	}
	if few, many := allocations(4), allocations(40); many > 3*few {
		t.Errorf("4 wrong answers take %.0f allocations, and 40 take %.0f", few, many)
	}
}

// BenchmarkJudge checks 200 operations of four clients that always wait for something.
func BenchmarkJudge(b *testing.B) {
	for b.Loop() {
		j, m := linearizability.New(kv.Type()), new(kv.KV)
		var results [4]string
		for i := range uint32(200) {
			client, command := consensus.Client(int(i%4+1)), "set x "+string(rune('0'+i%10))
			if i%3 == 0 {
				command = "get x"
			}
			j.Add(event{Kind: linearizability.Response, Client: client, Seq: i - 3, Text: results[i%4], Index: i})
			j.Add(event{Kind: linearizability.Invoke, Client: client, Seq: i + 1, Text: command})
			results[i%4] = string(m.Apply([]byte(command)))
		}
		j.CheckPending()
		if len(j.Anomalies) > 0 || j.UnknownReason != "" {
			b.Fatalf("%+v", j.Anomalies)
		}
	}
}
