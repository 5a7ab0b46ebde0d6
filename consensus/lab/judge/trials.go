package judge

import (
	"parley/consensus/sim/scenario"
	"parley/internal/frame"
	"parley/internal/phrase"
)

// trial is a group of plays that test one aspect of an engine.
type trial struct {
	id, name, description string
	plays                 []play
}

// play is one test case: its function drives a run into a difficult situation. Afterwards the driver ends all
// disturbances, and reads back every value that clients have written.
type play struct {
	drive        func(*driver)
	variantCount int // a variant is one combination of the play's parameters, or one random run
}

// trials are in the order in which people build an engine.
var trials = []trial{
	{
		"elections", phrase.Format("Elections"),
		phrase.Format("Each term has at most one leader. It leads until it fails, and then a new one is elected."),
		[]play{
			{undisturbedCluster, 1}, {leaderSuccession, 4}, {splitVote, 2},
			{rivalCandidates, 6}, {doubledVote, 1}, {lateVote, 1},
		},
	},
	{
		"replication", phrase.Format("Replication"),
		phrase.Format("Requests are answered, followers catch up, and late messages do no harm."),
		[]play{
			{firstRequests, 2}, {catchUp, 2}, {staleCandidate, 1},
			{candidateWithLongLog, 1}, {lateEntries, 2}, {lateReply, 2}, {replyOfOldTerm, 1},
		},
	},
	{
		"persistence", phrase.Format("Persistence"),
		phrase.Format("No answered write is lost in a crash, even of all nodes at once or in the middle of a write."),
		[]play{{powerCut, 2}, {forgetfulFollower, 2}, {tornWrite, 6}},
	},
	{
		"partitions", phrase.Format("Partitions"),
		phrase.Format("The majority goes on, the minority decides nothing, and an old leader does no harm."),
		[]play{{leaderInMinority, 2}, {oldLeaderReturns, 2}, {oneWayLinks, 2}},
	},
	{
		"figure-7", phrase.Format("Figure 7"),
		phrase.Format("A new leader repairs logs that lack entries, have extra ones, or both."),
		[]play{{figure7, 4}},
	},
	{
		"figure-8", phrase.Format("Figure 8"),
		phrase.Format("A majority of copies is not enough to commit an entry of an earlier term."),
		[]play{{figure8, 6}},
	},
	{
		"snapshots", phrase.Format("Snapshots"),
		phrase.Format("A follower that is far behind gets a snapshot, and nodes restart from theirs."),
		[]play{{followerFarBehind, 3}, {repeatAfterSnapshot, 1}},
	},
	{
		"answers", phrase.Format("Linearizable answers"),
		phrase.Format("No read is stale, a repeated request takes effect once, and each client gets its own answer."),
		[]play{
			{staleRead, 2}, {readAtNewLeader, 1}, {repeatedRequest, 3},
			{replacedRequest, 2}, {unreliableNetwork, 4},
		},
	},
	{
		"storms", phrase.Format("Random storms"),
		phrase.Format("All promises hold under random faults, and the cluster works again when they end."),
		[]play{{targetedDisturbances, 80}, {randomStorm, 20}},
	},
}

func (j *Judge) listTrials(effort int) (list []frame.Trial) {
	for i := range trials {
		t := &trials[i]
		info := frame.Trial{ID: t.id, Name: t.name, Description: t.description, SkipReason: j.skipReason(t)}
		if info.SkipReason == "" {
			info.RunCount = uint32(t.runsPerRound() * effort)
		}
		list = append(list, info)
	}
	return list
}

// skipReason returns why a trial does not apply to the engine, or "" if the trial should run.
func (j *Judge) skipReason(t *trial) string {
	switch {
	case t.id == "replication":
		return ""
	case t.id == "elections" && (j.reportsRole || j.answersRequests):
		return ""
	case t.id == "elections":
		return phrase.Format("the engine notes no role and answers no request")
	case !j.answersRequests:
		return phrase.Format("the engine answers no request yet")
	case t.id == "snapshots" && !j.makesSnapshots:
		return phrase.Format("the engine made no snapshot in {1} requests", snapshotRequests)
	}
	return ""
}

func (t *trial) runsPerRound() (n int) {
	for _, p := range t.plays {
		n += p.variantCount
	}
	return n
}

// performRun does one run of a trial. A round has one run for each variant of each play. Each run has its own seed.
// In the first round all messages take the same time, which makes runs easy to read and to shorten.
func (j *Judge) performRun(t *trial, runNumber int) *driver {
	variant, plays := runNumber%t.runsPerRound(), t.plays
	for ; variant >= plays[0].variantCount; plays = plays[1:] {
		variant -= plays[0].variantCount
	}
	d := j.newDriver(variant, uint64(runNumber+1))
	if runNumber >= t.runsPerRound() {
		d.setup.Dials[scenario.Jitter] = int64(4 * ms)
	}
	plays[0].drive(d)
	d.finish()
	return d
}
