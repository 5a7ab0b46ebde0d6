package spec

import "parley/consensus"

// TimeRule returns the rule of an engine that has a [consensus.Lessor].
func TimeRule(id string) Rule {
	return Rule{
		ID: id, Title: "Expire through the log", Source: "Gray and Cheriton, Leases, SOSP 1989; etcd's lessor",
		Description: "Time enters the state machine only through the log. The leader waits for a deadline on its own clock, then proposes a command that expires it. A new leader restarts every countdown.",
		Sentences: []string{
			consensus.OutcomeExpired:   "{node} sees time limit #{a} run out on its clock, and proposes a log entry that says so.",
			consensus.OutcomeTakenOver: "{node} takes over the state machine's deadlines ({a} in total) and restarts each countdown.",
		},
	}
}

// DeadlineTimer describes the timer of a [consensus.Lessor].
var DeadlineTimer = TimerInfo{
	Name: "deadline", IsChore: true, Effects: []TimerEffect{{Label: "propose expiry"}},
	Description: "When it fires, the node proposes to expire a key, session or lease in the state machine.",
}
