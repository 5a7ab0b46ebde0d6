package practice

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

var multiPaxos, _ = catalog.Algorithm("multipaxos") // built in

// setCommand, followed by a value, is the command in a slot.
const setCommand = "set x "

// reports returns what each promise of a Takeover problem reports for a slot, which is an instance of single-decree Paxos.
func reports(p *problem.Problem, slot consensus.Index) acceptors {
	a := make(acceptors, clusterSize)
	for i, row := range p.Rows {
		a[i] = problem.Row{Term: p.Ballot, Entries: row.Entries[slot-1 : slot]}
	}
	return a
}

// diskBeforePromise returns what a node had on disk before the new leader's Prepare.
func diskBeforePromise(p *problem.Problem, id consensus.NodeID) (disk spec.Disk) {
	if id == p.Proposer() {
		disk.Term = p.Ballot - spec.BallotsPerRound // so that its next ballot is the one in the picture
	}
	for i, e := range p.Rows[id-1].Entries {
		if e.Term > 0 {
			disk.Term = max(disk.Term, e.Term)
			disk.Log = append(disk.Log, make([]consensus.Entry, i-len(disk.Log))...)
			disk.Log = append(disk.Log, consensus.Entry{Term: e.Term, Client: consensus.Client(2), Seq: uint32(i + 1), Command: []byte(setCommand + e.Value)})
		}
	}
	return disk
}

// runTakeover has real engines elect the new leader, and returns its ballot and the option that it takes in each slot.
func runTakeover(p *problem.Problem) (ballot consensus.Term, values []string) {
	var s servers
	promisers := consensus.FirstNodes(len(p.Rows))
	for i, id := range promisers.Members() {
		disk, _ := multiPaxos.EncodeDisk(diskBeforePromise(p, id)) // fails only for a vote
		s = append(s, multiPaxos.New(consensus.Config{ID: id, Nodes: consensus.FirstNodes(clusterSize), Machine: kvMachine.New(), Info: kvMachine.Info}))
		s[i].Step(&consensus.Input{Kind: consensus.InputStart, Disk: disk}, new(consensus.Effects))
	}
	leader := int(p.Proposer()) - 1
	s.step(leader, electionTimeout, func(m consensus.Message) bool { return promisers.Has(m.To) })
	state := s[leader].Inspect()
	values = slices.Repeat([]string{problem.Free}, p.Slots())
	for i, e := range state.Entries {
		values[i] = problem.NoOp
		if e.Client != consensus.None {
			values[i] = strings.TrimPrefix(string(e.Command), setCommand)
		}
	}
	return state.Term, values
}

// takeoverScript returns the run in which the new leader collects its promises, and gets its proposals chosen.
// The nodes without a row are down.
func takeoverScript(p *problem.Problem) string {
	protocol := multiPaxos.Protocol
	lines := []string{"engine " + protocol.Name, "nodes " + strconv.Itoa(clusterSize), "clients 1", "latency 10ms jitter 0s disk 0s", "for 50ms"}
	for _, id := range consensus.FirstNodes(clusterSize).Members() {
		if int(id) > len(p.Rows) {
			lines = append(lines, "at 0s crash "+strings.ToLower(id.String()))
		} else if disk := diskBeforePromise(p, id); disk.Term > 0 {
			lines = append(lines, "log "+scenario.FormatLog(protocol, id, &disk))
		}
	}
	lines = append(lines, "at 1ms timeout "+strings.ToLower(p.Proposer().String()), "")
	return strings.Join(lines, "\n")
}
