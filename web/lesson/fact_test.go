package lesson

import (
	"strings"
	"testing"
)

func TestAFactNamesItsPeer(t *testing.T) {
	f, err := ParseFact("n1 received AppendEntries from n2")
	if err != nil || f.clauses[0].peer != 2 || f.clauses[0].object != "AppendEntries" {
		t.Errorf("the fact is %+v: %v", f, err)
	}
}

func TestMistakesInFacts(t *testing.T) {
	for text, want := range map[string]string{
		"n1 received AppendEntries to n2":   `"to" is one word too many`,
		"n1 voted from n2":                  `"from" is one word too many`,
		"n1 received AppendEntries from me": `write a node after "from"`,
		"n1 is up and":                      "a fact is missing",
		"or n1 is up":                       "a fact is missing",
		`n1 has "set x 1`:                   "a quotation mark is missing",
		"n1 not":                            "a verb is missing",
		"n1 waits":                          "the verb must be one of is, has,",
		"c1 crashed":                        "the verb must be one of asked, got,",
		"n1 has many votes":                 `write a number before "votes"`,
		"n1 is":                             `"is" must be followed by a role`,
		"0 nodes are up":                    "a fact begins with",
		"n0 is up":                          "a fact begins with",
		"2 kings are up":                    `"2" must be followed by node`,
	} {
		if _, err := ParseFact(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}

func TestAFactMayNameOnlyWhatItsRunHas(t *testing.T) {
	run, _ := play(t, "nodes 3\nclients 2\nfor 10ms\nat 1ms add n4\n")
	for text, want := range map[string]string{
		"n4 is up and c2 waits":        "",
		`n1 has "anything"`:            "",
		"n1 sent and n5 is up":         "the run has no N5",
		"n100 is up":                   "the run has no N100",
		"C32 waits":                    "the run has no C32",
		"n1 voted for n5":              "the run has no N5",
		"n1 is king":                   `"is" must be followed by one of up, down, follower,`,
		"n1 sent Gossip":               `"sent" must be followed by one of`,
		"n1 received Gossip":           `"received" must be followed by one of`,
		"n1 used raft.election-safety": `"used" must be followed by one of raft.`,
		"raft.vote-once broke":         `"broke" must be followed by one of raft.`,
	} {
		fact, err := ParseFact(text)
		must(t, err)
		if err := fact.CheckNames(run); (err == nil) != (want == "") || err != nil && !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: %v, want %s", text, err, want)
		}
	}
}
