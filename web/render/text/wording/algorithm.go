package wording

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// TermLabel returns a term in words, in two parts: "term 2" and "", "ballot 2.N3" and "", or "round 0" and "height 3".
// The second part may be left out where space is short. Both are empty for a ballot or round that does not exist yet.
func TermLabel(run *view.Run, term consensus.Term) (main, detail string) {
	switch {
	case term == 0 && (run.Protocol.TermFormat != spec.TermNumber || run.LacksRoles()), !run.Presenter.IsTerm(term):
		return "", ""
	case run.Protocol.TermFormat == spec.TermHeightRound:
		height := int64(term / spec.RoundsPerHeight)
		round := int64(term % spec.RoundsPerHeight)
		return run.TermWord() + " " + strconv.FormatInt(round, 10), run.Lang.Get("scene.height", "n", strconv.FormatInt(height, 10))
	case run.Protocol.TermFormat == spec.TermTimestamp: // the word and a time would not fit into a node
		time, coordinator, hasCoordinator := strings.Cut(run.TermText(term), ".")
		if hasCoordinator {
			detail = run.Lang.Get("scene.via", "node", coordinator)
		}
		return "t = " + time, detail
	}
	return run.TermWord() + " " + run.TermText(term), ""
}

// ShortTermLabel returns the first part of [TermLabel] for a narrow place. A ballot loses its word, never its proposer: "2.N3".
func ShortTermLabel(run *view.Run, term consensus.Term) string {
	main, _ := TermLabel(run, term)
	if main != "" && run.Protocol.TermFormat == spec.TermBallot {
		return run.TermText(term)
	}
	return main
}

// TimerEffect says what a node would do if one of the protocol's timers expired now. It falls back to the timer's name.
func TimerEffect(run *view.Run, st *trace.State, n *trace.Node, timer consensus.TimerID) string {
	for _, e := range run.Protocol.Timers[timer].Effects {
		if (e.Role == "" || e.Role == run.Role(n.Role).Name) && (!e.NeedsQuorum || run.QuorumsOf(st, n.Members).CanElect(n.Tally)) {
			return run.Lang.Say(e.Label)
		}
	}
	return TimerName(run, timer)
}

// ProtocolSentence translates and fills a sentence of the protocol.
func ProtocolSentence(run *view.Run, template string, values spec.SentenceValues) string {
	values.ClientNames = run.Setup.ClientNames
	sentence := run.Lang.Say(template)
	if run.HidesSlots() {
		for words := range strings.SplitSeq(run.Lang.Get("single.omitted"), "|") {
			sentence = strings.ReplaceAll(sentence, words, "")
		}
	}
	if values.TermFormat == spec.TermHeightRound { // FillSentence would write the height in English
		sentence = texts.Fill(sentence, "term", run.TermText(values.Term), "a:term", run.TermText(consensus.Term(values.A)))
	}
	return spec.FillSentence(sentence, values)
}

// ByzantineShare compares the number of Byzantine nodes with the third that the algorithm's guarantees depend on. It
// returns "" if there are none, or if the algorithm tolerates none.
func ByzantineShare(run *view.Run, st *trace.State) string {
	count, key := view.ByzantineNodes(st).Len(), "byzantine.few"
	if count == 0 || !run.Protocol.IsByzantine() {
		return ""
	}
	if count > spec.ByzantineMax(len(st.Nodes)) {
		key = "byzantine.many"
	}
	return run.Lang.Count(key, count, "nodes", strconv.Itoa(len(st.Nodes)))
}

// UnsupportedKey returns the last part of the keys of the texts that explain a consensus.StatusUnsupported. A command that
// overwrites needs no consensus, so it was a delete without tombstones.
func UnsupportedKey(run *view.Run, command string) string {
	if info := run.Machine.Command(command); info != nil && info.Overwrites {
		return "no-tombstones"
	}
	return "unsupported"
}

// HintsText says for whom some hints wait: "hint for N3". It is empty if there are none.
func HintsText(run *view.Run, hints []view.Hint) string {
	if len(hints) == 0 {
		return ""
	}
	return run.Lang.Count("register.hints", len(hints), "names", run.Names(view.ReplicasOf(hints)))
}
