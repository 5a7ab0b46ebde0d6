package practice

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/lab/initial"
	"parley/consensus/lab/initial/logtable"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
)

// Both are built in, so the lookups cannot fail.
var (
	synod, _     = catalog.Algorithm("synod")
	kvMachine, _ = catalog.Machine("kv")
)

// proposeCommand, followed by a value, asks a proposer to get that value chosen.
const proposeCommand = "propose 1 "

// colors are the values of proposals. There are more than problem.RowsMax, so one is always unused. Links depend on them.
var colors = []string{"red", "blue", "green", "purple", "orange", "pink", "teal", "cyan"}

// acceptors is what the nodes of single-decree Paxos have on disk, from N1 on.
type acceptors []problem.Row

// accepted returns the last proposal that a node has accepted. Its Term is 0 if there is none.
func (a acceptors) accepted(id consensus.NodeID) problem.Entry {
	if log := a[id-1].Entries; len(log) > 0 {
		return log[0]
	}
	return problem.Entry{}
}

func (a acceptors) all() consensus.NodeSet { return consensus.FirstNodes(len(a)) }

func (a acceptors) majority() int { return len(a)/2 + 1 }

// holders returns the nodes that hold a value, and its highest ballot among them.
func (a acceptors) holders(value string, among consensus.NodeSet) (nodes consensus.NodeSet, highest consensus.Term) {
	for _, id := range among.Members() {
		if e := a.accepted(id); e.Term > 0 && e.Value == value {
			nodes.Add(id)
			highest = max(highest, e.Term)
		}
	}
	return nodes, highest
}

// voters returns the nodes whose last accepted proposal has this ballot.
func (a acceptors) voters(ballot consensus.Term) (nodes consensus.NodeSet) {
	for _, id := range a.all().Members() {
		if ballot > 0 && a.accepted(id).Term == ballot {
			nodes.Add(id)
		}
	}
	return nodes
}

// proposer returns a member of the quorum with the highest promise. No member refuses its next ballot.
func (a acceptors) proposer(quorum []consensus.NodeID) consensus.NodeID {
	return slices.MaxFunc(quorum, func(x, y consensus.NodeID) int { return int(a[x-1].Term) - int(a[y-1].Term) })
}

// unusedValue returns a value that no acceptor holds.
func (a acceptors) unusedValue() string {
	return colors[slices.IndexFunc(colors, func(value string) bool {
		_, ballot := a.holders(value, a.all())
		return ballot == 0
	})]
}

// isValid reports whether the ballots are well formed, and the values are colors.
func (a acceptors) isValid() bool {
	return !slices.ContainsFunc(a.all().Members(), func(id consensus.NodeID) bool {
		e, promise := a.accepted(id), a[id-1].Term
		for _, ballot := range []consensus.Term{e.Term, promise} {
			if owner := synod.Protocol.Proposer(ballot); ballot > 0 && (!a.all().Has(owner) || ballot == consensus.Term(owner)) { // rounds start at 1
				return true
			}
		}
		return e.Term > 0 && (!slices.Contains(colors, e.Value) || e.Term > promise)
	})
}

func (a acceptors) disk(id consensus.NodeID) spec.Disk {
	disk := spec.Disk{Term: a[id-1].Term}
	if e := a.accepted(id); e.Term > 0 {
		command := []byte(proposeCommand + e.Value)
		disk.Log = []consensus.Entry{{Term: e.Term, Client: consensus.Client(2), Seq: uint32(consensus.Hash(command)) | 1, Command: command}}
	}
	return disk
}

// analyze puts the disks to the solver of the log editor. It reports false if they are malformed or break an invariant.
func (a acceptors) analyze(reachable consensus.NodeSet) (logtable.SlotOutlook, bool) {
	setup := scenario.Defaults()
	setup.Engine = synod.Protocol.Name
	config, err := catalog.Config(setup)
	if err != nil || !a.isValid() {
		return logtable.SlotOutlook{}, false
	}
	var disks []spec.Disk
	for _, id := range a.all().Members() {
		disks = append(disks, a.disk(id))
	}
	return initial.CheckSlot(config, disks, reachable)
}

// runBallot starts real engines from the disks, and asks the proposer for an unused value. Its Prepare reaches only
// the nodes in phase1, and its Accept only those in phase2. The replies to Accept are lost, so nobody learns the outcome.
func (a acceptors) runBallot(proposer consensus.NodeID, phase1, phase2 consensus.NodeSet) acceptors {
	var out consensus.Effects
	engines := make([]consensus.Engine, len(a))
	for i, id := range a.all().Members() {
		disk, _ := synod.EncodeDisk(a.disk(id)) // fails only for a vote
		engines[i] = synod.New(consensus.Config{ID: id, Nodes: a.all(), Machine: kvMachine.New(), Info: kvMachine.Info})
		engines[i].Step(&consensus.Input{Kind: consensus.InputStart, Disk: disk}, &out)
	}
	request := consensus.Request{Client: consensus.Client(1), Seq: 1, Command: []byte(proposeCommand + a.unusedValue())}
	engines[proposer-1].Step(&consensus.Input{Kind: consensus.InputRequest, Request: request}, &out)
	for _, receivers := range []consensus.NodeSet{phase1, consensus.SetOf(proposer), phase2} { // Prepare, Promise, Accept
		sent := out.Messages
		out = consensus.Effects{}
		for _, m := range sent {
			if receivers.Has(m.To) {
				engines[m.To-1].Step(&consensus.Input{Kind: consensus.InputMessage, Message: m}, &out)
			}
		}
	}
	after := make(acceptors, len(a))
	for i, engine := range engines {
		state := engine.Inspect()
		after[i].Term = state.Term
		if e := state.Entries; len(e) > 0 && e[0].Term > 0 {
			after[i].Entries = []problem.Entry{{Term: e[0].Term, Value: strings.TrimPrefix(string(e[0].Command), proposeCommand)}}
		}
	}
	return after
}

// script returns the run in which the proposer reaches only the quorum, and gets a value chosen.
func (a acceptors) script(proposer consensus.NodeID, quorum consensus.NodeSet) string {
	p := synod.Protocol
	lines := []string{"engine " + p.Name, "nodes " + strconv.Itoa(len(a)), "clients 1", "latency 10ms jitter 0s", "for 70ms"}
	for _, id := range a.all().Members() {
		if disk := a.disk(id); disk.Term > 0 {
			lines = append(lines, "log "+scenario.FormatLog(p, id, &disk))
		}
	}
	for _, id := range a.all().Minus(quorum).Members() {
		lines = append(lines, "at 0s crash "+strings.ToLower(id.String()))
	}
	lines = append(lines, "at 1ms request c1 via "+strings.ToLower(proposer.String())+": "+proposeCommand+a.unusedValue(), "")
	return strings.Join(lines, "\n")
}

func ballotText(ballot consensus.Term) string { return synod.Protocol.TermText(ballot) }
