package poster

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
)

// Each node keeps the last answer for each client. Long answers count among the bytes of a run.
func TestLongAnswersCount(t *testing.T) {
	const nodes, files, name = 5, 100, 120
	for _, engine := range []string{"raft", "multipaxos", "tendermint"} {
		script := fmt.Sprintf("engine %s\nmachine files\nnodes %d\nclients %d\npace 0/s\nlatency 1ms jitter 0s\n", engine, nodes, consensus.ClientsMax)
		for i := range files {
			script += fmt.Sprintf("at %dms request c1: create /%0*d\n", 1000+20*i, name, i)
		}
		for i := range consensus.ClientsMax {
			script += fmt.Sprintf("at %dms request c%d: list /\n", 5000+20*i, i+1)
		}
		r, err := Open(parse(t, script), LocalBudget)
		if err == nil {
			err = r.AdvanceUntil(context.Background(), func() bool { return r.World.Now() >= 7*consensus.Second })
		}
		if err != nil {
			t.Fatal(err)
		}
		if kept := nodes * consensus.ClientsMax * files * name; r.World.HeldBytes() < kept {
			t.Errorf("%s: the nodes keep %d bytes of answers, and the run counts %d bytes", engine, kept, r.World.HeldBytes())
		}
	}
}

// A leader that commits many waiting requests answers them all in one step. The budget is checked only after that step,
// so the answers of one step need a bound of their own.
func TestOneStepHasFewLongAnswers(t *testing.T) {
	const files, lists, name = 1400, 480, 126
	var script strings.Builder
	script.WriteString("machine files\nnodes 2\nclients 32\nlatency 1ms jitter 0s\noption max-pending 4096\noption max-entries 1024\nat 1ms timeout n1\n")
	for i := range files {
		fmt.Fprintf(&script, "at %dms request c%d via n1: create /%0*d\n", 100+i, 1+i%32, name, i)
	}
	script.WriteString("at 2s crash n2\nat 2s patience 1ms\n")
	for i := range lists {
		fmt.Fprintf(&script, "at %dms request c%d via n1: list /\n", 2001+i, 1+i%32)
	}
	script.WriteString("at 3s restart n2\n")
	r, err := Open(parse(t, script.String()), ServerBudget)
	if err != nil {
		t.Fatal(err)
	}
	err = r.AdvanceUntil(context.Background(), func() bool { return r.World.Now() >= 4*consensus.Second })
	if r.World.Now() < 3*consensus.Second {
		t.Fatalf("the run ends at %v, before the leader can answer: %v", r.World.Now(), err)
	}
	if held := r.World.HeldBytes(); held > ServerBudget.Bytes*3/2 {
		t.Errorf("the run holds %d MiB after %d events: %v", held>>20, r.World.EventCount(), err)
	}
}

// When the option inflight grows, a leader may send its backlog to all followers in one step. The budget is checked only
// after that step, so the messages of one step need a bound of their own.
func TestOneStepSendsFewEntries(t *testing.T) {
	const nodes, clients, commands = 16, 32, 192
	var script strings.Builder
	add := func(format string, values ...any) { fmt.Fprintf(&script, format+"\n", values...) }
	add("nodes %d\nclients %d\nlatency 1ms jitter 0s\noff raft.apply-once", nodes, clients)
	add("option max-pending 4096\noption max-entries 1\noption max-bytes 524288\noption inflight 1")
	add("option election-timeout-min 60s\noption heartbeat 60s\nat 0s disk 0s\nat 0s patience 10ms")
	for c := 1; c <= clients; c++ {
		add("at 0s copies c%d > n1 100%%", c)
	}
	// Retries and their copies fill the log. A restart makes space for more requests that wait.
	for _, at := range []int{1000, 9000} {
		add("at %dms timeout n1", at)
		for n := 2; n <= nodes; n++ {
			add("at %dms cut n1 > n%d", at+20, n)
		}
		for i := range commands {
			add("at %dms request c%d via n1: set k %01000d", at+100, 1+i%clients, 0)
		}
		if at == 1000 {
			add("at 8s crash n1\nat 8100ms heal all\nat 8200ms restart n1")
		}
	}
	add("at 20s option max-entries 1024\nat 20s option inflight 16\nat 20010ms request c1 via n1: set k v")
	r, err := Open(parse(t, script.String()), ServerBudget)
	if err != nil {
		t.Fatal(err)
	}
	if err := r.AdvanceUntil(context.Background(), func() bool { return r.World.Now() >= 19*consensus.Second }); err != nil {
		t.Fatalf("the run ends at %v, before the leader can send: %v", r.World.Now(), err)
	}
	err = r.AdvanceUntil(context.Background(), func() bool { return r.World.Now() >= 21*consensus.Second })
	if held := r.World.HeldBytes(); held > ServerBudget.Bytes*3/2 {
		t.Errorf("the run holds %d MiB: %v", held>>20, err)
	}
}
