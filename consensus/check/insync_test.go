package check_test

import (
	"testing"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// N1 is the controller, and N2 leads at first. Request i of C1, whose number as a node is 128, is at index i.
func TestInSyncAllowsOnlyExplainedLosses(t *testing.T) {
	type ids = []consensus.NodeID
	const acks, minimum, unclean = 0, 1, 2
	p := guaranteeing(spec.Durability, spec.UnprotectedWrites, spec.EligibleCompleteness, spec.InSyncSuperset, spec.WatermarkMatching)
	p.Leadership, p.Quorum = spec.LeaderAppointed, spec.QuorumInfo{AcksOption: "a", DecisionOption: "m", UncleanOption: "u"}
	p.Options = []spec.OptionInfo{{Name: "a", Max: 2}, {Name: "m", Max: 9}, {Name: "u", Max: 1}}
	p.Tiers = []spec.Tier{{Size: 1, Duties: spec.Elects}, {Size: 3, Duties: spec.Stores | spec.Acknowledges}}

	endOfStep := trace.Event{Kind: trace.Send}
	set := func(id consensus.NodeID, which consensus.ReplicaSet, members ids) trace.Event {
		return trace.Event{Kind: trace.Replicas, Node: id, Sub: uint8(which), A: uint32(consensus.SetOf(members...)[0])}
	}
	follows := func(id, leader consensus.NodeID, epoch consensus.Term) []trace.Event {
		return story(term(id, epoch), trace.Event{Kind: trace.Leader, Node: id, Peer: leader})
	}
	sets := func(inSync, eligible ids) []trace.Event {
		return story(set(1, consensus.InSyncReplicas, inSync), set(1, consensus.EligibleReplicas, eligible), endOfStep)
	}
	elect := func(epoch consensus.Term, inSync ...consensus.NodeID) []trace.Event {
		id := inSync[0]
		return story(follows(1, id, epoch), sets(inSync, nil), role(id, leader), follows(id, id, epoch), set(id, consensus.AwaitedReplicas, inSync), endOfStep)
	}
	has := func(i uint32, epoch consensus.Term, nodes ...consensus.NodeID) (events []trace.Event) {
		for _, id := range nodes {
			events = append(events, accepted(id, i, epoch, i))
		}
		return events
	}
	restart := func(id consensus.NodeID, keeps uint32) []trace.Event {
		return story(note(trace.Crash, id, 0), note(trace.Boot, id, 0), trace.Event{Kind: trace.Truncate, Node: id, Sub: consensus.TruncateRecovery, A: keeps + 1}, endOfStep)
	}
	option := func(i uint8, v uint32) trace.Event { return trace.Event{Kind: trace.Option, Sub: i, A: v} }
	done := trace.Event{Kind: trace.Response, Node: c1, B: 1}
	start := story(note(trace.Boot, 2, 0), note(trace.Boot, 3, 0), note(trace.Boot, 4, 0), elect(1, 2, 3), invoke(1))
	commit := story(has(1, 1, 2, 3), note(trace.Commit, 2, 1), endOfStep)
	written := story(start, commit, done)
	playCourses(t, p, func() trace.Watcher {
		return check.LosingAtOnce{InSync: check.NewInSync(p, 4, consensus.Settings{Options: []int64{2, 2, 0}})}
	}, map[string]course{
		"a clean failover":         {story(written, elect(2, 3)), ""},
		"a read":                   {story(start, done, elect(2, 3)), ""},
		"acknowledged too early":   {story(start, has(1, 1, 2), done, elect(2, 3)), "durability N3"},
		"as acks=1 allows, once":   {story(option(acks, 1), start, has(1, 1, 2), done, elect(2, 3), elect(3, 3)), "unprotected-writes N3 D=1"},
		"by a deposed leader":      {story(option(acks, 1), start, elect(2, 3), has(1, 1, 2), done), "unprotected-writes N3 D=1"},
		"acks=1 during a request":  {story(start, option(acks, 1), has(1, 1, 2), option(acks, 2), done, elect(2, 3)), "unprotected-writes N3 D=1"},
		"acks=1 before or after":   {story(option(acks, 1), option(acks, 2), start, has(1, 1, 2), done, option(acks, 1), elect(2, 3)), "durability N3"},
		"acks=1, but committed":    {story(option(acks, 1), written, restart(2, 0), elect(2, 2)), "eligible-completeness N2; durability N2"},
		"an unclean election":      {story(option(unclean, 1), written, elect(2, 4)), "unprotected-writes N4 D=2"},
		"that is disabled":         {story(written, elect(2, 4)), "eligible-completeness N4; durability N4"},
		"enabled, but not held":    {story(option(unclean, 1), written, restart(2, 0), elect(2, 2)), "eligible-completeness N2; durability N2"},
		"nothing was acknowledged": {story(option(unclean, 1), start, commit, elect(2, 4)), "unprotected-writes N4 term=2 A=1"},
		"the old leader goes on":   {story(option(unclean, 1), start, elect(2, 4), commit, done), "unprotected-writes N4 term=2 A=1; unprotected-writes N4 D=2"},
		"eligible until now":       {story(option(unclean, 1), written, sets(nil, ids{2, 3}), restart(2, 0), elect(2, 2)), "unprotected-writes N2 D=2"},
		"it survived that one": {story(option(unclean, 1), written, has(1, 1, 4), elect(2, 4), elect(3, 4, 3), restart(4, 0), elect(4, 4)),
			"eligible-completeness N4; durability N4"},

		"one power failure":       {story(written, restart(2, 0), restart(2, 0), elect(2, 2)), "eligible-completeness N2; durability N2"},
		"with a minimum of 1":     {story(option(minimum, 1), written, restart(2, 0), elect(2, 2)), "unprotected-writes N2 D=3"},
		"that was raised in time": {story(option(minimum, 1), option(minimum, 2), written, restart(2, 0), elect(2, 2)), "eligible-completeness N2; durability N2"},
		"a change ends eligibility": {story(written, sets(ids{2}, ids{3}), option(minimum, 3), sets(ids{2}, nil), restart(2, 0), elect(2, 2)),
			"unprotected-writes N2 D=3"},
		"two power failures":        {story(written, restart(3, 0), restart(2, 0), elect(2, 2)), "unprotected-writes N2 D=3"},
		"one was no candidate":      {story(written, restart(4, 0), restart(2, 0), elect(2, 2)), "eligible-completeness N2; durability N2"},
		"one had recovered":         {story(written, restart(3, 1), follows(3, 2, 1), restart(2, 0), elect(2, 2)), "eligible-completeness N2; durability N2"},
		"the leader deleted it":     {story(written, restart(3, 0), restart(2, 1), note(trace.Truncate, 2, 1), elect(2, 2)), "eligible-completeness N2; durability N2"},
		"a wipe is a failure too":   {story(option(minimum, 1), written, note(trace.Crash, 2, 0), note(trace.Wipe, 2, 0), restart(2, 0), elect(2, 2)), "unprotected-writes N2 D=3"},
		"committed, and then lost":  {story(start, commit, restart(2, 0), elect(2, 2)), "eligible-completeness N2"},
		"exempt while it restarts":  {story(written, restart(3, 0)), ""},
		"but no longer":             {story(written, restart(3, 0), follows(3, 2, 1), endOfStep), "eligible-completeness N3"},
		"an eligible one is behind": {story(written, sets(ids{2}, ids{3}), has(2, 1, 2), note(trace.Commit, 2, 2), endOfStep), "eligible-completeness N3 B=1"},

		"the leader stops waiting": {story(start, set(2, consensus.AwaitedReplicas, ids{2}), endOfStep), "in-sync-superset N2 N3 term=1"},
		"the controller adds one":  {story(start, sets(ids{2, 3, 4}, nil)), "in-sync-superset N2 N4 term=1"},
		"logs differ above":        {story(written, has(1, 7, 4), endOfStep), ""},
		"and below the watermark":  {story(written, has(1, 7, 4), note(trace.Commit, 4, 1), endOfStep), "watermark-matching N4"},

		"events that make no sense": {story(role(5, leader), has(0, 1, 2), note(trace.Truncate, 2, 0), note(trace.Commit, 2, 9), option(9, 1), set(1, 9, nil), done), ""},
	})
}
