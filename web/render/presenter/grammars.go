package presenter

import (
	"parley/web/render/presenter/standard"
	"parley/web/render/text/rounds"
)

// folding is the standard presenter for an algorithm whose rounds fold into lines.
type folding struct {
	standard.Presenter

	grammar rounds.Grammar
}

func (f *folding) Grammar() *rounds.Grammar { return &f.grammar }

func newRaft() Presenter {
	return &folding{grammar: rounds.Grammar{Rules: map[string]rounds.Meaning{
		"leader-stickiness": rounds.Ignores,
		"check-quorum":      rounds.Explains, "install-snapshot": rounds.Explains, "apply-once": rounds.Explains,
	}}}
}

func newSynod() Presenter {
	return &folding{grammar: rounds.Grammar{HasPhases: true, PreparesEachSlot: true, Rules: paxosRules()}}
}

func newMultiPaxos() Presenter {
	return &folding{grammar: rounds.Grammar{HasPhases: true, Rules: paxosRules()}}
}

func paxosRules() map[string]rounds.Meaning {
	return map[string]rounds.Meaning{
		"prepare": rounds.Prepares, "accept": rounds.Proposes, "retransmit": rounds.Resends, "give-way": rounds.Yields,
		"install-snapshot": rounds.Explains, "check-quorum": rounds.Explains, "fence": rounds.Explains,
		"promise": rounds.Promises, "lease": rounds.Ignores, "lease-after-restart": rounds.Ignores,
	}
}
