package sequence_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/catalogtest"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

func TestNotableOutcomesHaveLabels(t *testing.T) {
	const file = "testdata/unlabeled.txt"
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	declared := slices.DeleteFunc(strings.Split(string(data), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
	var unlabeled []string
	for _, a := range catalog.Algorithms() {
		for _, rule := range a.Protocol.Rules {
			if len(rule.Labels) > len(rule.Sentences) {
				t.Errorf("%s has more labels than outcomes", rule.ID)
			}
			line := rule.ID
			for i := range rule.Sentences {
				hasLabel := i < len(rule.Labels) && rule.Labels[i] != ""
				isOff := rule.Switchable && rule.IsDecisive(uint8(i)) // the flow names the rule
				if !hasLabel && !isOff && rule.QuietOutcomes>>i&1 == 0 {
					line += fmt.Sprint(" ", i)
				}
			}
			unlabeled = append(unlabeled, line)
			if line != rule.ID && !slices.Contains(declared, line) {
				t.Errorf("give these outcomes Labels in their rule, or list them in %s: %s", file, line)
			}
		}
	}
	for _, line := range declared {
		if !slices.Contains(unlabeled, line) {
			t.Errorf("%s has an outdated line: %s", file, line)
		}
	}
}

func TestCountsInRandomRuns(t *testing.T) {
	for _, a := range catalog.Algorithms() {
		t.Run(a.Protocol.Name, func(t *testing.T) {
			for seed := range uint64(6) {
				s, err := fuzz.RandomFaults(catalogtest.Setup(a.Protocol), seed)
				if err != nil {
					t.Fatal(err)
				}
				checkCounts(t, viewtest.Open(t, s.StringFor(catalog.Known())).Until(s.Duration).Run)
			}
		})
	}
}

func TestCountsWhileMembersChange(t *testing.T) {
	const script = `nodes 4
seed %d
loss 10%%
pace 20/s
at 1ms timeout n1
at 70ms add n5
at 70ms add n6
at 150ms operator: add-learner n5
at 400ms operator: add-voter n6, remove n4, remove n3
at %dms timeout n2
`
	var jointVotes, jointCopies, withLearners int
	for seed := range 24 {
		run := viewtest.Open(t, fmt.Sprintf(script, seed+1, 410+3*seed)).Until(consensus.Second).Run
		for _, s := range checkCounts(t, run) {
			withLearners += run.State(s.Event).Node(s.Column).Members.Learners.Len()
			if s.Count.OfOld > 0 && s.Count.Index == 0 {
				jointVotes++
			} else if s.Count.OfOld > 0 {
				jointCopies++
			}
		}
	}
	if min(jointVotes, jointCopies, withLearners) == 0 {
		t.Errorf("checked %d joint counts of votes, %d of copies, and %d counts with learners", jointVotes, jointCopies, withLearners)
	}
}

// checkCounts counts each "k of n" again, node by node, and returns the steps that have one.
func checkCounts(t *testing.T, run *view.Run) (counted []sequence.Step) {
	var d sequence.Diagram
	d.Update(run, run.Len(), consensus.None)
	for _, s := range d.Steps {
		if s.Count.Of == 0 {
			continue
		}
		counted = append(counted, s)
		nodes, state := supporters(run, &s), run.State(s.Event)
		members := state.Node(s.Column).Members
		if run.Protocol.HasFixedTiers() || members.Voters.Len() == 0 || run.Protocol.Store != spec.StoreLog {
			members.Voters = run.QuorumsFor(state, state.Node(s.Column)).Acceptors
		}
		count := func(voters consensus.NodeSet) (have, of int) {
			for _, n := range state.Nodes {
				if voters.Has(n.ID) {
					of++
				}
				if voters.Has(n.ID) && nodes.Has(n.ID) {
					have++
				}
			}
			return have, of
		}
		want := s.Count
		want.Have, want.Of = count(members.Voters)
		want.HaveOld, want.OfOld = count(members.Outgoing)
		if want.OfOld > 0 {
			want.IsQuorum = 2*want.Have > want.Of && 2*want.HaveOld > want.OfOld
		}
		if s.Count != want {
			t.Fatalf("seed %d, event %d: got %+v, want %+v", run.Setup.Seed, s.Event, s.Count, want)
		}
	}
	return counted
}

// supporters reads the trace from its start, and returns the nodes that a step may count, whether or not they are voters.
func supporters(run *view.Run, s *sequence.Step) consensus.NodeSet {
	_, end := run.StepEvents(s.Event)
	sent, _ := run.MessageEvents(s.Cause)
	reply, nodes := run.Event(sent), consensus.SetOf(s.Column)
	for i := range end {
		switch e := run.Event(i); {
		case e.Node != s.Column:
		case s.Count.Index == 0:
			if i >= s.Event && e.Kind == trace.Tally && e.NodeSet().Has(reply.Node) {
				return e.NodeSet()
			}
		case e.Kind == trace.Role && i < s.Event && !run.Role(e.Role()).IsLeader:
			nodes = consensus.SetOf(s.Column)
		case run.Protocol.Store == spec.StoreSlots:
			isAcceptance := e.Kind == trace.Rule && strings.HasSuffix(run.Rule(e.RuleNumber()).ID, ".chosen-by-quorum")
			if isAcceptance && e.Slot() == s.Count.Index && e.Term == reply.Term {
				nodes.Add(e.Peer)
			}
		case e.Kind == trace.Progress && e.MatchIndex() >= s.Count.Index:
			nodes.Add(e.Peer)
		case e.Kind == trace.Progress && i < s.Event && e.Peer != s.Column:
			nodes.Remove(e.Peer)
		}
	}
	return nodes
}
