package page_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/internal/tier"
	"parley/web/app/page/pagetest"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
	"parley/web/render/text/rounds"
)

// Whatever a visitor presses, and whenever, the headline and the story say only what the events bear out.
func TestSampledVisitorsReadTheTruth(t *testing.T) {
	visitors := tier.Scaled(t, tier.Sample(uint64(1), 15), 115)
	for _, algorithm := range pagetest.Open(t, nil).Player.OfferedAlgorithms {
		for seed := range visitors {
			t.Run(fmt.Sprint(algorithm, "/", seed), func(t *testing.T) { pressMainButtons(t, algorithm, seed) })
		}
	}
}

// pressMainButtons chooses an algorithm, presses random buttons at random moments, and checks each run that results.
func pressMainButtons(t *testing.T, algorithm string, seed uint64) {
	random := consensus.Rand(consensus.Mix(seed))
	below := func(n int) int { return int(random.Below(int64(n))) }
	p := pagetest.Open(t, nil)
	p.Acted(func() { p.Tick(consensus.Duration(seed)) }) // The next run takes its seed from the times between frames.
	p.Acted(func() { p.NewRuns.ChooseAlgorithm(algorithm) })

	buttons := []string{"request", "request", "read", "duel", "crash-leader", "crash-leader", "minority", "heal", "restart-all"}
	for range 40 {
		wait := []int{20, 80, 80, 400, 1500}[below(5)] // from within a round trip to beyond a failover
		p.Acted(func() { goOn(p, consensus.Duration(below(wait))*ms) })
		p.Acted(func() { p.Tick(0) }) // may send a request that has waited

		script, end := p.Side().Script, p.Player.T()
		if button := buttons[below(len(buttons))]; p.HasButton(button) {
			p.Press(button)
		}
		if p.Popover.IsOpen() { // Paxos asks for the value, and suggests one.
			p.Acted(p.Requests.Submit)
		}
		if isNewRun := p.Player.T() < end-ms; isNewRun {
			checkSentences(t, script, end)
		}
	}
	checkSentences(t, p.Side().Script, p.Player.T()+2*second)
}

func TestSentencesThatWereOnceFalse(t *testing.T) {
	const duel = "engine synod\nnodes 3\nclients 3\nseed 1\noption back-off-min 100ms\noption learn-interval 60s\n" +
		"at 1ms request c1 via n1: propose 1 red\nat 15ms request c2 via n3: propose 1 blue\n"
	const retry = "nodes 3\nclients 2\nat 0s timeout n1\nat 100ms partition n1 | n2 n3\nat 101ms request c1 via n1: set x 1\n" +
		"at 110ms timeout n2\nat 200ms request c2 via n2: set y 2\nat 800ms request c2 via n1: set z 3\nat 3s heal all\n"
	for name, c := range map[string]struct{ script, want string }{
		"a chosen value is proposed again":  {duel + "at 56ms crash n3\n", "accept 2.N1 · blue: 1 of 3 so far, already chosen"},
		"the quorum is lost after a choice": {duel + "at 57ms crash n3\nat 168.5ms crash n1\n", "“blue” stays chosen"},
		"a proposer stops asking": {
			"engine caspaxos\nnodes 3\nclients 2\nseed 530\nat 12ms request c1: set x 1\nat 1s partition n1 | n2 n3\n" +
				"at 1s request c1 via n1: set a 2\nat 1.005s request c2 via n2: set a 3\nat 5s heal all\n",
			"No node is proposing",
		},
		"a proposer asks again": {
			"engine caspaxos\nnodes 3\nclients 2\nat 0s partition n1 | n2 n3\nat 1ms request c1 via n1: set a 1\n" +
				"at 3s heal all\nat 4s request c2 via n1: set a 2\n",
			"No node is proposing a value.\nN1 asks for promises",
		},
		"a cut-off proposer crashes": {
			"engine synod\nnodes 3\nat 0s partition n1 | n2 n3\nat 1ms request c1 via n1: propose 1 red\nat 50ms crash n1\n",
			"has 1 of 3 promises so far",
		},
		"the proposer is no acceptor": {
			"engine synod\nnodes 5\nclients 2\noption proposers 3\noption acceptors 28\nlatency 10ms jitter 0s\n" +
				"at 0s request c1 via n1: propose 1 red\n" +
				"at 35ms crash n1\nat 50ms request c2 via n2: propose 1 blue\nat 85ms crash n2\nat 86ms crash n3\nat 86ms crash n4\n",
			"red: 0 of 3 so far, already chosen",
		},
		"a stale entry is no copy": {
			"engine zab\nnodes 3\nclients 2\nseed 11494\nlatency 6ms jitter 2ms\nat 66ms request c1: set x 1\n" +
				"at 134ms partition n3 | n1 n2\nat 205ms request c2: set c 2\nat 299ms crash n3\n",
			"“set x 1”: 2 of 3 nodes have it",
		},
		"a crash erases a copy": {
			"engine kafka\nnodes 4\nlatency 10ms jitter 0s\nat 1s request c1 via n2: produce m1\nat 1025ms crash n2\n",
			"m1: on 2 of 3, committed",
		},
		"a slot is chosen before anybody knows": {
			"engine multipaxos\nnodes 3\nlatency 10ms jitter 0s\nat 0s timeout n1\nat 50ms request c1 via n1: set x 1\n" +
				"at 200ms request c1 via n1: set x 2\nat 225ms crash n1\n",
			"All slots up to 2 are chosen",
		},
		"a retried command has two entries": {"engine raft\n" + retry, "x=1 of term 1 and z=3 of term 1: deleted"},
		"a retried command has two slots":   {"engine multipaxos\n" + retry, "x=1 in slot 1: not chosen"},
	} {
		t.Run(name, func(t *testing.T) {
			pagetest.Contains(t, "the sentences", checkSentences(t, c.script, 6*second), c.want)
		})
	}
}

// checkSentences reads the headline and the story at every moment of a run. It returns the headlines in order,
// and then each sentence once.
func checkSentences(t *testing.T, script string, end consensus.Time) string {
	t.Helper()
	run := viewtest.Open(t, script).Until(end).Run
	l := newLedger(run)
	var headlines, said strings.Builder
	matches := map[string][][]string{} // by sentence and claim
	hasFailed := map[*regexp.Regexp]bool{}
	check := func(claims []claim, s statement) {
		s.text = viewtest.Plain(s.text)
		if matches[s.text] == nil {
			said.WriteString(s.text + "\n")
			for _, c := range claims {
				matches[s.text] = append(matches[s.text], c.pattern.FindStringSubmatch(s.text))
			}
		}
		for i, c := range claims {
			if m := matches[s.text][i]; m != nil && !hasFailed[c.pattern] && !c.holds(s, m) {
				hasFailed[c.pattern] = true
				t.Errorf("at %v, %q is false in %q\n%s", l.now, m[0], s.text, script)
			}
		}
	}

	var headline string
	var story rounds.Story
	type reading struct {
		line    rounds.Line
		changes int
	}
	isChecked, version := map[reading]bool{}, -1
	for i := range run.Len() {
		e := run.Event(i)
		l.record(i, e)
		if e.Kind == trace.Rule && strings.HasSuffix(run.Rule(e.RuleNumber()).ID, ".commit-majority") {
			check(commitClaims, statement{ledger: l, text: e.Sentence(run.Protocol), event: e})
		}
		if i+1 < run.Len() && run.Event(i+1).T == e.T {
			continue
		}

		before := headline
		headline = viewtest.Plain(narrate.Headline(run, run.CursorAfter(i+1)))
		if headline != before {
			headlines.WriteString(headline + "\n")
		}
		check(headlineClaims, statement{ledger: l, text: headline})

		story.Update(run, i+1)
		if version == story.Version()+l.changes {
			continue
		}
		version = story.Version() + l.changes
		for k := range story.All().Len() {
			if line := story.All().Line(k); !isChecked[reading{line, l.changes}] {
				isChecked[reading{line, l.changes}] = true
				check(storyClaims, statement{ledger: l, text: line.Sentence.String(), line: line})
				check(storyClaims, statement{ledger: l, text: line.Brief.String(), line: line})
			}
		}
	}
	return headlines.String() + said.String()
}

// A statement is an English sentence on the screen.
type statement struct {
	*ledger
	text  string
	line  rounds.Line  // if it is part of the story
	event *trace.Event // if it is the sentence of a rule
}

// A claim is something that a sentence can say, and a test of it, which gets the submatches.
type claim struct {
	pattern *regexp.Regexp
	holds   func(s statement, m []string) bool
}

func says(pattern string, holds func(s statement, m []string) bool) claim {
	return claim{regexp.MustCompile(pattern), holds}
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

var nodeName = regexp.MustCompile(`N\d`)

func nodeID(name string) consensus.NodeID { return consensus.NodeID(number(name[1:])) }

var headlineClaims = []claim{
	says(`“([^”]+)” (?:is|stays) (?:chosen|committed|decided)|committed “([^”]+)”`, func(s statement, m []string) bool {
		return slices.ContainsFunc(s.named(m[1]+m[2]), (*entry).isDecided)
	}),
	says(`cannot commit “(.+)” yet`, func(s statement, m []string) bool {
		return slices.ContainsFunc(s.named(m[1]), func(e *entry) bool { return !e.isDecided() })
	}),
	// With a log, these words are about the next slot. A single decision has none.
	says(`(?i)(no value|nothing) can be (chosen|decided)`, func(s statement, _ []string) bool {
		return s.run.Protocol.Name != "synod" || s.decidedPrefix() == 0
	}),
	says(`All slots up to (\d+) are chosen`, func(s statement, m []string) bool { return number(m[1]) == s.decidedPrefix() }),
	says(`Nothing has been proposed`, func(s statement, _ []string) bool { return !s.hasBallot }),
	says(`((?:N\d(?:, | and )?)+) (?:asks? (?:for|whether)|proposes?\b|(?:is|are) trying|coordinates?)`, func(s statement, m []string) bool {
		return !slices.ContainsFunc(nodeName.FindAllString(m[1], -1), func(name string) bool { return !s.isAsking(nodeID(name)) })
	}),
	says(`“(.+)”.*?(?:(\d) of \d \w+ ha(?:s|ve) it|is on (\d) of)`, func(s statement, m []string) bool {
		return s.hasCopies(m[1], number(m[2]+m[3]))
	}),
	says(`“(.+)” is chosen: (\d) of \d \w+ accepted it`, func(s statement, m []string) bool {
		return slices.ContainsFunc(s.named(m[1]), func(e *entry) bool { return e.hasBallotWith(number(m[2])) })
	}),
	says(`(\d) copies of “(.+)” exist`, func(s statement, m []string) bool { return s.hasCopies(m[2], number(m[1])) }),
	says(`^Only N\d has “(.+)”`, func(s statement, m []string) bool { return s.hasCopies(m[1], 1) }),
	says(`^(N\d) \w+ “(.+)”: (\d) (?:ack|acceptance)`, func(s statement, m []string) bool {
		return slices.ContainsFunc(s.named(m[2]), func(e *entry) bool { return number(m[3]) <= s.possibleAcks(nodeID(m[1]), e) })
	}),
}

var commitClaims = []claim{
	says(`(\d) of \d \w+ (?:have|store) (?:logged )?it`, func(s statement, m []string) bool {
		return number(m[1]) == s.copies(s.logs[s.event.Node][s.event.Index()])
	}),
	says(`(\d) of \d \w+ have acked|acks from (\d) of`, func(s statement, m []string) bool {
		return number(m[1]+m[2]) <= s.possibleAcks(s.event.Node, s.logs[s.event.Node][s.event.Index()])
	}),
}

var storyClaims = []claim{
	says(`^(.+?):(?: |.*?(?:, |, so | it is | it was ))(?:already )?(?:chosen|committed)(?:$|[., ])`, func(s statement, m []string) bool {
		return s.each(m[1], func(meant []*entry) bool { return slices.ContainsFunc(meant, (*entry).isDecided) })
	}),
	// A denial must hold for every entry that a reader could take it to mean.
	says(`^(.+?):.* (?:not chosen|not committed|deleted, in conflict)`, func(s statement, m []string) bool {
		return s.each(m[1], func(meant []*entry) bool { return !slices.ContainsFunc(meant, (*entry).isDecided) })
	}),
	says(`^(.+?):.* (already chosen|only later|chosen later)`, func(s statement, m []string) bool {
		return s.each(m[1], func(meant []*entry) bool {
			return slices.ContainsFunc(meant, func(e *entry) bool {
				if m[2] != "already chosen" {
					return e.decidedAt > s.line.First
				}
				return e.decidedAt <= s.line.Last
			})
		})
	}),
	says(`^(.+?):.* nobody knows`, func(s statement, m []string) bool {
		return s.each(m[1], func(meant []*entry) bool {
			return slices.ContainsFunc(meant, func(e *entry) bool { return e.knownAt > s.line.Last })
		})
	}),
	// A line tells of its own time, so a later crash takes no copy from it.
	says(`^(.+?): on (\d) of`, func(s statement, m []string) bool {
		return s.each(m[1], func(meant []*entry) bool {
			return slices.ContainsFunc(meant, func(e *entry) bool { return number(m[2]) <= e.holders(s.line.First, s.line.Last).Len() })
		})
	}),
	says(`so far`, func(s statement, _ []string) bool { return !s.down.Has(s.line.Owner) }),
	says(`^prepare (\S+?)[: ].*?(has )?(\d) of \d promises? so far`, func(s statement, m []string) bool {
		given, received := s.promises(m[1], s.line.Owner)
		if m[2] == "" {
			return number(m[3]) == given
		}
		return number(m[3]) <= received
	}),
}

var (
	headPattern  = regexp.MustCompile(`^(?:(?:accept )?\S+ · )?(.+?)(?: and \d+ more)?(?: in slots? (\d+)(?:–\d+)?)?$`)
	valuePattern = regexp.MustCompile(`^(.+?)(?: of [a-z ]+ (\d+))?(?: at (index|offset) (\d+))?$`)
)

// each reports whether something holds for each value that the head of a line names. It passes all entries that fit
// the words.
func (s statement) each(head string, holds func(meant []*entry) bool) bool {
	m := headPattern.FindStringSubmatch(head)
	for i, value := range strings.Split(strings.ReplaceAll(m[1], " and ", ", "), ", ") {
		v := valuePattern.FindStringSubmatch(value)
		index := number(v[4])
		switch {
		case m[2] != "":
			index = number(m[2]) + i
		case v[3] == "offset":
			index++
		}

		meant := slices.DeleteFunc(s.named(v[1]), func(e *entry) bool {
			return index != 0 && int(e.index) != index || v[2] != "" && s.run.TermText(e.cell.Term) != v[2]
		})
		if !holds(meant) {
			return false
		}
	}
	return true
}
