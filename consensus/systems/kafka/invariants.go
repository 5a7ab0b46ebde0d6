package kafka

import "parley/consensus/spec"

// A consumer can always be behind, even behind its own writes: it may ask a deposed leader, or a new one whose high
// watermark has not caught up. With acks=1 or unclean elections, two leaders can acknowledge records at the same time.
var relaxations = []spec.Relaxation{
	{Permits: spec.SessionOrder | spec.StaleRead},
	{Permits: spec.LostWrite | spec.NotLinearizable, When: spec.OptionIs, Option: "acks", Value: 1, Lasting: true},
	{Permits: spec.LostWrite | spec.NotLinearizable, When: spec.OptionOn, Option: "unclean.leader.election.enable", Lasting: true},
}

const specification = "Vanlightly, TLA+ specification of Kafka's replication"

// invariants has two entries about lost records. A loss violates the last one if the design allows it, and else the first.
var invariants = []spec.Invariant{
	{
		ID: "kafka.durability", Kind: spec.Durability, Name: "Durability", Source: kip966,
		Description: "With acks=all and clean elections, an acknowledged record survives unclean shutdowns of min.insync.replicas − 1 brokers. A killed process counts, although it keeps its data.",
		Violation:   "{node} has lost the last copy of {b:node}'s acknowledged request {c} (records lost: {a}). Kafka's design does not allow this loss.",
	},
	{
		ID: "kafka.completeness", Kind: spec.EligibleCompleteness, Name: "Candidate Completeness", Source: specification,
		Description: "Every member of the ISR and the ELR has all committed records. A restarted broker is exempt until it has registered.",
		Violation:   "{node} lacks the committed record at offset {b}, yet the controller considers it fit to lead.",
	},
	{
		ID: "kafka.maximal-isr", Kind: spec.InSyncSuperset, Name: "Maximal ISR", Source: specification,
		Description: "The leader waits for every replica that the controller considers in sync.",
		Violation:   "{node} leads epoch {term} without waiting for {peer}, which the controller considers in sync.",
	},
	{
		ID: "kafka.log-matching", Kind: spec.WatermarkMatching, Name: "Log Matching", Source: specification,
		Description: "Two logs are identical below the lower of their high watermarks.",
		Violation:   "{node}'s high watermark has passed offset {b}, but its record there is not the committed one.",
	},
	{
		ID: "kafka.no-loss", Kind: spec.UnprotectedWrites, Name: "No lost records", Source: "what a client expects of “done”",
		Description: "No acknowledged or committed record is ever lost. Kafka does not guarantee this with acks=1, with unclean elections, or after too many unclean shutdowns.",
		Violation:   "{node} leads without committed records ({a}) that consumers may have read. The design allows this after an unclean election or too many unclean shutdowns.",
		Variants: []string{ // by check.LossCause
			"{node} has lost the last copy of {b:node}'s acknowledged request {c} (records lost: {a}). The design allows this: with acks=1, the leader acknowledges before any follower has a copy.",
			"{node} has lost the last copy of {b:node}'s acknowledged request {c} (records lost: {a}). The design allows this: an unclean election chose a replica that was not in sync.",
			"{node} has lost the last copy of {b:node}'s acknowledged request {c} (records lost: {a}). The design allows this: too many brokers shut down uncleanly, at least one of them with unflushed records.",
			"{node} has lost the last copy of {b:node}'s acknowledged request {c} (records lost: {a}). The design allows this: the disk was destroyed, and too few other replicas were in sync.",
		},
		NotGuaranteed: true,
	},
}
