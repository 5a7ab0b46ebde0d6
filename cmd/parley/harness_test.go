package main

import (
	"os"
	"strings"
	"testing"

	"parley/internal/tier"
)

// newVariant returns a lab with the small Raft for parts A and B, after replacing pairs of old and new texts in it.
func newVariant(t *testing.T, replacements ...string) studentLab {
	content, err := os.ReadFile("testdata/mitlab/small.go.txt")
	if err != nil {
		t.Fatal(err)
	}
	code := string(content)
	for i := 0; i < len(replacements); i += 2 {
		if !strings.Contains(code, replacements[i]) {
			t.Fatalf("the Raft has no %q", replacements[i])
		}
		code = strings.ReplaceAll(code, replacements[i], replacements[i+1])
	}
	return studentLab{
		"go.mod":            "module 6.5840\n\ngo 1.22\n",
		"raft/raft.go":      code,
		"raft/persister.go": "package raft\n\ntype Persister struct{ raftstate, snapshot []byte }\n",
	}
}

const smallEntry = "type Entry struct {\n\tTerm    int\n\tCommand interface{}\n}"

// One solution has many unusual habits at once, because each build takes seconds.
func TestExtendedMITLabHarnessToleratesHabits(t *testing.T) {
	tier.Extended.Require(t)
	l := newVariant(t,
		`"6.5840/labrpc"`, `"../labrpc"`,
		`"math/rand"`, `"../dice"`, "400+rand.Intn(400)", "timeoutMin()+dice.Shared.Intn(400)",
		smallEntry, "type Entry = ApplyMsg", "CommandIndex int", "CommandIndex, Term int",
		"type Raft struct {", "type Raft struct { logsToApply []ApplyMsg",
		"_ *Persister", "p *Persister", "\treturn r\n", "\tp.countStart(); config := len(p.raftstate); println(`start`, config); return r\n",
		"if reply.Term = r.term; a.Term < r.term {", "if a.Term < r.term { reply.Term = r.term",
		"r.campaign()", "r.campaign(); time.Sleep(50 * time.Millisecond)", // with the lock held
		"return len(r.log) - 1,", "time.Sleep(50 * time.Millisecond); return len(r.log) - 1,")
	delete(l, "go.mod")
	l["dice/dice.go"] = "package dice\n\nimport mrand \"math/rand\"\n\nvar Shared = mrand.New(mrand.NewSource(1))\n"
	l["raft/persister.go"] += "func (p *Persister) countStart() { p.raftstate = append(p.raftstate, 0) }\n"
	l["raft/test_test.go"] = "package raft\n\nimport \"time\"\n\nconst RaftElectionTimeout = 400 * time.Millisecond\n"
	l["raft/config.go"] = "package raft\n\nimport \"testing\"\n\ntype config struct{ testing.T; mustBeHidden }\n\n" +
		"func timeoutMin() int { return int(RaftElectionTimeout.Milliseconds()) }\n"

	const script = "nodes 3\nat 10ms crash n2\nat 20ms restart n2\nat 30ms crash n2\nat 1500ms request c1 via n1: set x 42\n"
	parley(script, "run", "-engine", l.write(t), "-for", "3s", "-script", "-").mustMatch(t, statusOK,
		`N2 +remark +start 2`,
		`role +candidate(?s:.*)deliver .* RequestVote reply\+(?s:.*)role +leader`,
		`AppendEntries reply\+ term 1`,
		`entry +index 1, term 1, C1: set x 42(?s:.*)deliver .* AppendEntries.*\n.* entry +index 1`)
}

// The lock is held across calls that time out, twice in a row. GetState waits for 9 s, but a request gets the lock in between.
func TestExtendedBusyLockIsNoDeadlock(t *testing.T) {
	tier.Extended.Require(t)
	l := newVariant(t, "type ApplyMsg", "var starts int\ntype ApplyMsg", "(int, int, bool) {", `(int, int, bool) {
		hold := func() {
			r.mu.Lock()
			defer r.mu.Unlock()
			for range 2 {
				r.peers[2].Call("Raft.AppendEntries", &Args{}, &Reply{})
			}
			println("released")
		}
		if starts++; r.me == 0 && starts == 1 {
			time.Sleep(20 * time.Millisecond) // so that the second request is ahead of GetState
			go hold()
		} else if r.me == 0 && starts == 2 {
			hold()
		}`)
	const script = "nodes 3\nclients 2\nat 5ms crash n3\nat 10ms timeout n1\n" +
		"at 100ms request c1 via n1: set x 1\nat 100ms request c2 via n1: set x 2\n"
	parley(script, "run", "-engine", l.write(t), "-for", "12s", "-script", "-").mustMatch(t, statusOK, `\n9\.\d+s +N1 +remark +released`)
}

// What works under the lab's tester passes the judge.
func TestExtendedMITLabVariantsPass(t *testing.T) {
	tier.Extended.Require(t)
	const labrpc = `"6.5840/labrpc"`
	for _, c := range []struct {
		name, part, goMod string
		replacements      []string
	}{
		{"no module, field of the persister", "A", "", []string{
			labrpc, `"../labrpc"`,
			"type ApplyMsg", "func savedBytes(p *Persister) int { return len(p.raftstate) }\ntype ApplyMsg"}},
		{"generator at package level, log of ApplyMsg", "B", "go.mod", []string{
			"rand.Intn", "dice.Intn", "type ApplyMsg", "var dice = rand.New(rand.NewSource(time.Now().UnixNano()))\ntype ApplyMsg",
			smallEntry, "type Entry = ApplyMsg", "CommandIndex int", "CommandIndex, Term int"}},
		{"GOPATH, Start blocks, ApplyMsg in each entry", "B", "", []string{
			labrpc, `"labrpc"`,
			"(int, int, bool) {", "(int, int, bool) { time.Sleep(5 * time.Millisecond)",
			smallEntry, "type Entry struct{ Term int; ApplyMsg }", "Command: command", "ApplyMsg: ApplyMsg{Command: command}"}},
		{"module above src, log of bare commands", "B", "../go.mod", []string{
			labrpc, `"6.5840/src/labrpc"`,
			smallEntry, "type Entry struct{ Term int; Command string }", "Command: command", "Command: command.(string)",
			"r.log", "r.terms", "log: []", "terms: []", "[]Entry\n\tnext", "[]any\n\tterms []Entry\n\tnext",
			"defer r.mu.Unlock()\n\treturn", "defer r.mu.Unlock()\n\tr.log = nil; for _, e := range r.terms { r.log = append(r.log, e.Command) }\n\treturn"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			l := newVariant(t, c.replacements...)
			module := l["go.mod"]
			delete(l, "go.mod")
			if c.goMod != "" {
				l[c.goMod] = module
			}
			want := map[string]string{"A": `Elections +passed`, "B": `Figure 7 +passed`}[c.part]
			parley("", "judge", "-part", c.part, l.write(t)).mustMatch(t, statusOK, want)
		})
	}
}
