package check_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/paxos"
	"parley/consensus/sim/trace"
)

type summer interface {
	trace.Watcher
	Sum() uint64
}

// wantSums checks that courses have the same sum exactly if they are in the same group.
func wantSums(t *testing.T, newWatcher func() summer, groups map[string][][]trace.Event) {
	t.Helper()
	groupOf, sumOf := map[uint64]string{}, map[string]uint64{}
	for name, courses := range groups {
		for _, events := range courses {
			w := newWatcher()
			for i := range events {
				w.Observe(&events[i], func(v trace.Event) { t.Errorf("%s: found %v", name, v) })
			}
			if other, ok := groupOf[w.Sum()]; ok && other != name {
				t.Errorf("%q and %q have the same sum", name, other)
			}
			if sum, ok := sumOf[name]; ok && sum != w.Sum() {
				t.Errorf("%q has two sums", name)
			}
			groupOf[w.Sum()], sumOf[name] = name, w.Sum()
		}
	}
}

// A model check treats states with the same sum as one. So whatever decides a later report must change the sum.
func TestTheSumOfAChecker(t *testing.T) {
	both, gone := story(entry(1, 1, 1, 7), entry(2, 1, 1, 7)), story(note(trace.Truncate, 1, 1))
	commits := func(id consensus.NodeID) trace.Event { return note(trace.Commit, id, 1) }
	wantSums(t, func() summer { return check.New(&protocol, nodes) }, map[string][][]trace.Event{
		"nothing":               {nil, story(entry(1, 1, 1, 7), gone), story(note(trace.Boot, 1, 0), role(1, follower), term(2, 0))},
		"a node starts":         {story(note(trace.Boot, 1, 0), term(2, 0))},
		"before its entry":      {story(entry(1, 1, 1, 7), note(trace.Boot, 1, 0))},
		"after its entry":       {story(entry(1, 1, 1, 7), note(trace.Boot, 1, 0), entry(1, 1, 1, 7))},
		"a node restores":       {story(note(trace.Boot, 1, 0))},
		"a term":                {story(term(1, 2))},
		"a leader":              {elected(1, 2)},
		"a former leader":       {story(elected(1, 2), role(1, follower))},
		"N1 has led, not N2":    {story(elected(1, 2), role(1, follower), term(2, 2))},
		"N2 has led, not N1":    {story(elected(2, 2), role(2, follower), term(1, 2))},
		"an entry":              {story(entry(1, 1, 1, 7))},
		"another command":       {story(entry(1, 1, 1, 8))},
		"another term":          {story(entry(1, 1, 2, 7))},
		"another node":          {story(entry(2, 1, 1, 7))},
		"a snapshot":            {story(note(trace.Compact, 1, 1))},
		"two copies":            {both},
		"committed":             {story(both, commits(1)), story(both, commits(2))},
		"committed in term 0":   {story(both, commits(1), term(1, 2))},
		"committed in term 2":   {story(both, term(1, 2), commits(1))},
		"7 was committed":       {story(entry(1, 1, 1, 7), commits(1), gone)},
		"8 was committed":       {story(entry(1, 1, 1, 8), commits(1), gone)},
		"7 was applied":         {story(nodeEntry(1, 1, 1, 7)), story(nodeEntry(2, 1, 1, 7))},
		"8 was applied":         {story(nodeEntry(1, 1, 1, 8))},
		"7 was applied later":   {story(nodeEntry(1, 2, 1, 7))},
		"and much later":        {story(nodeEntry(1, 66, 1, 7))},
		"a configuration":       {story(withSet(trace.Members, 1, 0, 1, 2))},
		"a joint configuration": {story(withSet(trace.Members, 1, 0, 1, 2), withSet(trace.Members, 1, 1, 3))},
		"votes":                 {story(withSet(trace.Members, 1, 0, 1, 2), withSet(trace.Tally, 1, 0, 1))},
	})
}

func TestTheSumOfSlots(t *testing.T) {
	one, two := ballot(1, 1), ballot(2, 2)
	noOp := func(b consensus.Term) trace.Event { return accepted(1, 1, b, 0) }
	wantSums(t, func() summer { return newSlots(paxos.MultiPaxos().Protocol, 3) }, map[string][][]trace.Event{
		"nothing":              {nil, boot(1)},
		"a node restores":      {boot(1)[:1]},
		"a restart":            {story(boot(1), boot(1))},
		"a request":            {story(invoke(1))},
		"two requests":         {story(invoke(2))},
		"a promise":            {story(promised(1, one, 0))},
		"a promise for a slot": {story(promised(1, one, 1))},
		"a higher one":         {story(promised(1, two, 1))},
		"accepted":             {story(noOp(one))},
		"at another node":      {story(accepted(2, 1, one, 0))},
		"a ballot was used":    {story(noOp(one), boot(1))},
		"by another acceptor":  {story(learned(1, 1, one, 0), accepted(2, 1, one, 0), boot(1), boot(2))},
		"one ballot":           {story(noOp(two))},
		"two ballots":          {story(noOp(one), noOp(two)), story(noOp(two), noOp(one), noOp(two))},
		"chosen":               {story(noOp(one), is(trace.Chosen, 1, 1))},
		"committed":            {story(noOp(one), is(trace.Commit, 1, 1))},
		"executed":             {story(executed(1, 1, one, 0)), story(executed(1, 1, two, 0))},
		"by another node":      {story(executed(2, 1, one, 0))},
		"another value":        {story(executed(1, 1, one, 1))},
	})
}
