package spec_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
)

func TestEveryPlaceholderIsFilledIn(t *testing.T) {
	told := spec.SentenceValues{Node: 3, Peer: consensus.Client(2), Term: 7, A: 1, B: 20, C: 0, D: 4294967295}
	for template, want := range map[string]string{
		"":                                 "",
		"nothing":                          "nothing",
		"{node} asks {peer}":               "N3 asks C2",
		"term {term}":                      "term 7",
		"{a}{b}{c}{d}":                     "12004294967295",
		"{a:node}, {c:node}, {d:node}.":    "N1, nobody, 4294967295.",
		"{a:term} {b:term} {c:term}":       "1 20 0",
		"{e} {a:b} {} {Node} {aa}":         "{e} {a:b} {} {Node} {aa}",
		"{ {node} } {node":                 "{ N3 } {node",
		"}{a":                              "}{a",
		"slots {range}, then {b:next}":     "slots 1–20, then 21",
		"{a} old voters, {a} requests are": "1 old voter, 1 request is",
		"{{a}}":                            "{1}",
	} {
		if got := spec.FillSentence(template, told); got != want {
			t.Errorf("%q: got %q, want %q", template, got, want)
		}
	}
}

func TestRangeOfOne(t *testing.T) {
	if got := spec.FillSentence("entries {range}，槽位 {range}", spec.SentenceValues{A: 4, B: 4}); got != "entry 4，槽位 4" {
		t.Errorf("got %q", got)
	}
}

// Where terms are ballots, every term of a sentence is written as one.
func TestTermsAreWrittenAsTheProtocolSays(t *testing.T) {
	plain, ballots := &spec.Protocol{}, &spec.Protocol{TermFormat: spec.TermBallot}
	rounds := &spec.Protocol{TermFormat: spec.TermHeightRound}
	for _, c := range []struct {
		p    *spec.Protocol
		term consensus.Term
		text string
	}{
		{plain, 0, "0"}, {plain, 7, "7"}, {plain, 1<<32 - 1, "4294967295"},
		{ballots, 0, "0"}, {ballots, 2*128 + 3, "2.N3"}, {ballots, 128 + 100, "1.N100"}, {ballots, 5 * 128, "5"}, {ballots, 7, "0.N7"},
		{rounds, 0, "0"}, {rounds, 3*spec.RoundsPerHeight + 1, "1 of height 3"},
	} {
		if text := c.p.TermText(c.term); text != c.text {
			t.Errorf("term %d, base %d: %q, want %q", c.term, c.p.TermFormat, text, c.text)
		}
		if _, owner, ballot := strings.Cut(c.text, "."); ballot != (c.p.Proposer(c.term) != consensus.None) || ballot && c.p.Proposer(c.term).String() != owner {
			t.Errorf("%s is the ballot of %v", c.text, c.p.Proposer(c.term))
		}
		told := spec.SentenceValues{Term: c.term, B: uint32(c.term), TermFormat: c.p.TermFormat}
		if got, want := spec.FillSentence("{term}, {b:term}", told), c.text+", "+c.text; got != want {
			t.Errorf("term %d, %d nodes is told as %q, want %q", c.term, c.p.TermFormat, got, want)
		}
	}
}

func TestSentencesNameEachKindOfEntry(t *testing.T) {
	for want, entry := range map[string]spec.SentenceValues{
		"a no-op": {}, "red": {B: consensus.SeqRed}, "C1's request 3": {Peer: consensus.Client(1), B: consensus.SeqRed},
		"x=1": {Peer: consensus.Client(1), Entry: "x=1"},
	} {
		if got := spec.FillSentence("{entry}", entry); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestOneTakesTheSingular(t *testing.T) {
	got := spec.FillSentence("{a} times, {b} times, {a} chosen values, term {term} votes", spec.SentenceValues{A: 1, B: 11, Term: 1})
	if want := "1 time, 11 times, 1 chosen value, term 1 votes"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
