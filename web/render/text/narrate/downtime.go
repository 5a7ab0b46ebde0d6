package narrate

import (
	"parley/consensus"
	"parley/consensus/check/availability"
	"parley/web/render/model/view"
)

// ListedOutagesMax is the number of outages up to which [DescribeFindings] names each.
const ListedOutagesMax = availability.ListedMax

// DescribeFindings returns the sentences of the story and of a picture's heading about findings that end at the cursor: the
// outages, the cause of the longest, and then the rest.
func DescribeFindings(run *view.Run, at view.Cursor, findings view.Findings) (sentences []string) {
	tell := func(kind availability.FindingKind) {
		if line := findings.Line(&run.Setup, kind); line != "" {
			sentences = append(sentences, run.Lang.Sentence(line)+run.Lang.Get("list.stop"))
		}
	}

	tell(availability.FoundOutage)
	cause := Cause(run, findings.Longest())
	if cause != "" {
		sentences = append(sentences, withHosts(run, cause))
	}

	// The cause covers the same outage in the system's own words. Beside it, only voters that have changed are news.
	loss, _ := findings.Last(availability.FoundNoQuorum)
	if cause == "" || run.Protocol.ChangesMembers() && loss.Quorum.Voters != consensus.FirstNodes(run.Setup.Nodes) {
		tell(availability.FoundNoQuorum)
	}

	// Beside a violation, a deposed leader or a waiting client would only distract.
	if _, isViolated := AlarmingViolation(run, at); !isViolated {
		tell(availability.FoundStarvation)
		tell(availability.FoundDeposition)
		tell(availability.FoundStraggler)
	}
	return sentences
}
