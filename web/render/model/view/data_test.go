package view_test

import (
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/internal/tier"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/presenter"
)

const ms = consensus.Millisecond

// The data that the view replays from the trace is the data in the engines' own machines.
func TestSampledCopiesEqualTheEnginesMachines(t *testing.T) {
	const faults = `
nodes 4
clients 3
loss 4% copies 3% pace 150/s patience 60ms
at 500ms crash n1
at 700ms crash n4
at 800ms restart n1
at 1.1s partition n1 n2 | n3 n4
at 1.2s restart n4
at 1.7s heal all
at 1.9s crash n2
at 2.1s restart n2
`
	engines := []string{"raft\noption snapshot-every 10"}
	for _, p := range catalog.Known().Protocols {
		if p.Store != spec.StoreRegisters && !p.AllowsDuplicates() { // the others apply no log
			engines = append(engines, p.Name)
		}
	}
	for _, engine := range tier.Sample(engines[:3], engines) {
		for seed, machine := range catalog.Known().Machines {
			r := viewtest.Open(t, "engine "+engine+"\nmachine "+machine.Name+"\nseed "+strconv.Itoa(seed+1)+faults)
			shown := map[int][]view.Copy{}
			writes := consensus.Index(0)
			for at := 20 * ms; at < 2600*ms; at += 20 * ms {
				copies := r.Until(at).Run.Copies(r.Run.Len(), 2)
				shown[r.Run.Len()] = copies
				for i, c := range copies {
					// During a disk write, the engine is ahead of the trace.
					if n := r.Run.State(r.Run.Len()).Nodes[i]; !n.Up || n.Writing || !r.Run.Protocol.HasDuty(n.ID, spec.Serves) {
						continue
					}
					state, _ := r.World.Inspect(consensus.NodeID(i + 1))
					want := state.Machine
					if got := view.MachineFields(c); !c.IsKnown || !slices.Equal(got, want) {
						t.Fatalf("%s, %s, N%d at %v: %v, want %v", engine, machine.Name, i+1, at, got, want)
					}
					if engine != "primary-backup" && slices.ContainsFunc(c.Lines, func(l view.DataLine) bool { return l.Disagrees }) {
						t.Fatalf("%s, %s at %v: N%d is only behind, but is marked", engine, machine.Name, at, i+1)
					}
					writes = max(writes, c.Index)
				}
			}
			if writes == 0 {
				t.Errorf("%s, %s: nothing was written", engine, machine.Name)
			}
			for events, want := range shown { // in random order
				for i, c := range r.Run.Copies(events, 2) {
					if !reflect.DeepEqual(c.Lines, want[i].Lines) {
						t.Fatalf("%s, %s: after seeking, N%d has %v, want %v", engine, machine.Name, i+1, c.Lines, want[i].Lines)
					}
				}
			}
		}
	}
}

// summaries returns the data of all nodes at a moment, with ≠ after each line that disagrees.
func summaries(r *viewtest.Sim, at consensus.Time) string {
	var nodes []string
	for _, c := range r.Run.Copies(r.Run.CountEventsUntil(at), 2) {
		var lines []string
		for _, l := range c.Lines {
			lines = append(lines, strings.TrimSpace(l.Name+" "+l.Value)+map[bool]string{true: "≠"}[l.Disagrees])
		}
		nodes = append(nodes, strings.Join(lines, ", "))
	}
	return strings.Join(nodes, " | ")
}

func TestCopiesDisagreeOnlyIfNeitherIsBehind(t *testing.T) {
	r := viewtest.Open(t, `engine primary-backup
nodes 2
clients 2
latency 10ms jitter 0s disk 1ms patience 10s
option failover-timeout 10s
at 1ms timeout n1
at 20ms request c1 via n1: set x 1
at 60ms partition n1 | n2
at 70ms request c1 via n1: set x 2
at 100ms timeout n2
at 120ms request c2 via n2: set x 3
at 160ms crash n1`).Until(200 * ms)
	for at, want := range map[consensus.Time]string{
		10 * ms: " | ", 95 * ms: "x = 2 | x = 1", 115 * ms: "x = 2≠ | x = 1≠", 150 * ms: "x = 2≠ | x = 3≠", 170 * ms: "x = 2 | x = 3",
	} {
		if got := summaries(r, at); got != want {
			t.Errorf("at %v: %q, want %q", at, got, want)
		}
	}
}

func TestOnlyARebuildTakesDataBack(t *testing.T) {
	for sub, want := range map[uint8]string{consensus.ApplyRebuilt: "x = 1", consensus.ApplyRepeated: ""} {
		r := viewtest.Open(t, "nodes 1\nclients 1\nat 1ms timeout n1\nat 100ms request c1: set x 1\nat 200ms request c1: set x 2").Until(300 * ms)
		back := trace.Event{T: 300 * ms, Kind: trace.Apply, Node: 1, Sub: sub, A: 2} // index 1 is the no-op
		if err := r.Run.AddEvents(uint32(r.Run.Len()), []trace.Event{back}, uint32(r.World.TextCount()), nil); err != nil {
			t.Fatal(err)
		}
		if got := summaries(r, 300*ms); got != want {
			t.Errorf("after an Apply with Sub %d, the data is %q, want %q", sub, got, want)
		}
	}
}

// An unknown write may have changed anything, so later writes do not make the data known again.
func TestDataStaysUnknownAfterACommandThatIsNotInTheTrace(t *testing.T) {
	r := viewtest.Open(t, "nodes 1\nclients 1\nat 1ms timeout n1\nat 100ms request c1: set x 1\nat 200ms request c1: set y 2").Until(300 * ms)
	var events []trace.Event
	for i := range r.Run.Len() {
		e := *r.Run.Event(i)
		if e.Kind == trace.Apply && e.Seq() == 1 {
			e.Peer = consensus.Client(2) // which has sent nothing
		}
		events = append(events, e)
	}
	var texts []string
	for i := range r.World.TextCount() {
		texts = append(texts, r.World.Text(uint32(i)))
	}
	var edited view.Run
	edited.Open(r.World.Protocol(), r.World.Machine(), r.Run.Setup, presenter.For)
	if err := edited.AddEvents(0, events, 0, texts); err != nil {
		t.Fatal(err)
	}
	if c := edited.Copies(edited.Len(), 2)[0]; c.IsKnown {
		t.Errorf("N1 is shown with %v", c.Lines)
	}
}

func TestPlayingKeepsABoundedNumberOfRecentMachines(t *testing.T) {
	script := "nodes 1\nclients 1\nat 1ms timeout n1\n"
	for i := range 2 * view.RecentMachinesMax {
		script += "at " + strconv.Itoa(100*(i+1)) + "ms request c1: set x 1\n"
	}
	r := viewtest.Open(t, script)
	for at := 100 * ms; at < 2*view.RecentMachinesMax*100*ms; at += 100 * ms {
		summaries(r.Until(at), at)
	}
	if got := view.RecentMachineCount(r.Run); got == 0 || got > view.RecentMachinesMax {
		t.Errorf("%d machines are cached, want 1 to %d", got, view.RecentMachinesMax)
	}
}

func TestARegisterIsShownAsChosenOnlyWithAMajority(t *testing.T) {
	r := viewtest.Open(t, "engine caspaxos\nnodes 4\nclients 1\nat 0s request c1 via n1: set x 1").Until(500 * ms)
	chosenByAcceptors := map[int]bool{}
	for i := range r.Run.Len() + 1 {
		v := r.Run.NewestValue(i)
		chosenByAcceptors[v.Acceptors.Len()] = v.Cell.Chosen
	}
	if want := map[int]bool{0: false, 1: false, 2: false, 3: true, 4: true}; !reflect.DeepEqual(chosenByAcceptors, want) {
		t.Errorf("chosen, by the number of acceptors: %v, want %v", chosenByAcceptors, want)
	}
}

func TestSummariesShowWhatWasWrittenLast(t *testing.T) {
	for _, c := range [][3]string{
		{"kv", "set a 1;set z 2;set b 3;get a", "b = 3, z = 2"},
		{"bank", "transfer dave bob 30", "Bob 130, Dave 70"},
		{"cache", "SET b 1;SET c 2;SET a 3", "a = 3, c = 2"},
		{"queue", "produce jobs a;produce jobs b;produce jobs c;fetch jobs g", "jobs 2 queued, 1 unacked"},
		{"lock", "session s for 5000;lock printer s", "printer s, token 1"},
		{"lock", "session s for 5000;lock printer s;unlock printer s", "unlocked"},
		{"files", "create /a;create /b;create /c", "/b, /c"},
	} {
		script := "engine primary-backup\nnodes 1\nclients 1\nmachine " + c[0] + "\nat 1ms timeout n1\n"
		for i, command := range strings.Split(c[1], ";") {
			script += "at " + strconv.Itoa(100*(i+1)) + "ms request c1: " + command + "\n"
		}
		if got := summaries(viewtest.Open(t, script).Until(600*ms), 600*ms); got != c[2] {
			t.Errorf("%s: %q, want %q", c[1], got, c[2])
		}
	}
}

func TestExampleWritesTakeALock(t *testing.T) {
	run := viewtest.Open(t, "machine lock\nat 300ms request c1: session worker-1\n").Until(3 * consensus.Second).Run
	alive := run.CursorAt(consensus.Second).Events
	got := run.ExampleWrite(alive, 2, 0) + ", " + run.ExampleWrite(alive, 3, 0) + ", " + run.ExampleWrite(run.Len(), 2, 0)
	if want := "lock printer worker-1, unlock printer worker-1, session worker-1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestExampleWritesContinueAfterTheInitialLogs(t *testing.T) {
	run := viewtest.Open(t, "log n1: 1 set x 1 | 1 set x 2\nlog n2: 1 set x 1\n").Until(consensus.Millisecond).Run
	if got, want := run.ExampleWrite(0, 1, 0), run.Machine.ExampleWrite(3, 0); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
