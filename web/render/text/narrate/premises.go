package narrate

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/trace/faults"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// DescribeTiers returns a sentence for each fixed tier, with its hosts: "Controller: kraft-1 (N1)." Only their order has
// put them there, which the author may not know. A run without hosts has no such sentences.
func DescribeTiers(run *view.Run) (sentences []string) {
	p := run.Protocol
	if !p.HasFixedTiers() || len(run.Setup.Hosts) == 0 {
		return nil
	}

	for i := range p.Tiers {
		var hosts []string
		for _, id := range consensus.FirstNodes(run.Setup.Nodes).Members() {
			if p.TierOf(id) == &p.Tiers[i] {
				hosts = append(hosts, run.Setup.NameWithHost(id))
			}
		}

		tier := wording.Capitalize(run.Lang.Say(p.Tiers[i].NameFor(len(hosts))))
		sentences = append(sentences, run.Lang.Get("list.value", "name", tier, "value", view.List(run.Lang, hosts))+run.Lang.Get("list.stop"))
	}
	return sentences
}

// DescribeMissingLoad returns a sentence if a whole run has faults, but no request to measure their outages, or else "".
func DescribeMissingLoad(run *view.Run) string {
	if len(run.Index.Requests) > 0 || !hasFaults(run) {
		return ""
	}
	return run.Lang.Get("story.no-requests")
}

// hasFaults reports whether a node of a run goes down or pauses, or its overview has a row of faults.
func hasFaults(run *view.Run) bool {
	var rows faults.Index
	var end consensus.Time
	for i := range run.Len() {
		e := run.Event(i)
		if e.Kind == trace.Crash || e.Kind == trace.Signal || e.Kind == trace.Pause {
			return true
		}
		AddToFaults(&rows, run, i)
		end = e.T
	}
	return len(rows.Between(0, end, run.Len())) > 0
}
