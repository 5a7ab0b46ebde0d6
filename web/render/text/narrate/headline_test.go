package narrate_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/raft"
	"parley/consensus/sim/trace"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/inspect"
	"parley/web/render/text/narrate"
)

func TestTheHeadlineDescribesThePresent(t *testing.T) {
	const rejoin = "at 250ms partition n1\nat 700ms heal all\n"
	const steady = "latency 10ms jitter 0s disk 0s\n"
	const twoPrimaries = steady + "engine primary-backup\nat 1ms crash n5\nat 5ms timeout n3\nat 6ms timeout n4\nat 1s request c1 via n3: set x 1\n"
	const duel = "engine synod\nclients 2\nlatency 8ms jitter 0s disk 0s\nat 0s request c1 via n1: set x 1\nat 200ms request c2 via n5: set x 2\n"
	const learner = "at 290ms add n6\nat 300ms operator: add-learner n6\n"
	const figure8 = steady + "nodes 3\noff raft.noop-at-start\nlog n1 term 3: 1 set x 1 | 2 set x 2\nlog n2 term 3: 1 set x 1\nlog n3 term 3: 1 set x 1\n" +
		"at 5ms partition n3\nat 10ms timeout n1\n"
	const cache = "machine lookaside\nnodes 1\nat 400ms request c1: fetch a\nat 500ms request c1: fill a\nat 600ms request c1: update green\n"
	first := playback.FirstRun().String()
	for _, c := range []struct {
		script string
		ms     consensus.Time
		want   string
	}{
		{first, 220, "N3 leads term 1."},
		{first, 260, "N3 replicates “set x 1”: 1 ack, 3 needed."},
		{first, 900, "N3 committed “set x 1”: 5 of 5 nodes have it."},
		{first + "at 400ms crash n1\n", 500, "N3 leads term 1, although 1 of 5 nodes is down."},
		{"at 220ms crash n1\nat 300ms request c1 via n3: set x 2\n", 500, "N3 committed “set x 2”: 4 of 5 nodes have it."},
		{"engine tendermint\nat 1ms request c1: set x 2\n", 500, "“set x 2” is decided: 5 of 5 nodes have it."},
		{"engine zab\n", 15, "N4 and N5 are electing one."},
		{"engine zab\n", 50, "N5 has a majority, and waits"},
		{"engine zab\n", 100, "N5 is elected. Now a majority must accept its epoch"},
		{"engine zab\nlatency 200ms\n", 100, "are electing one."}, // votes outlast the timeout
		{"engine zab\nnodes 3\nat 300ms partition n3\n", 550, "N1 and N2"},
		{"engine zab\nnodes 3\nat 300ms cut n1 > n3\nat 300ms cut n2 > n3\n", 350, "N3 leads epoch 1 but gets too few replies"},
		{cache, 490, "The cache is empty, and the database has “blue”."},
		{cache, 590, "both have “blue”."},
		{cache, 690, "it has “blue”, but the database has “green”."},
		{cache + "at 700ms crash n1\n", 710, "down"},
		{twoPrimaries, 8, "“One primary” is violated."},
		{twoPrimaries, 1700, "committed “set x 1”"},
		{duel, 35, "“set x 1” is chosen in slot 1, but N1 does not know yet."},
		{duel, 215, "“set x 1” is chosen. N5 moves on to slot 2, with ballot 1.N5."},
		{learner, 305, "N3 is changing the membership: 1 ack, 3 needed."},
		{learner, 600, "N3 leads term 1; the learner N6 has caught up"},
		{figure8, 120, "N1 cannot commit “set x 2” yet: it is from an earlier term."},
		{"pace 50/s\n", 900, " commands are committed."},
		{"engine raft\nat 400ms pause n1 1s\nat 400ms request c1 via n1: set x 2\n", 850, "C1 is still waiting for N1, which is paused."},
		{"engine synod\nat 400ms crash n1\nat 400ms request c1 via n1: set x 2\n", 850, "C1 is still waiting for N1, which is down."},
		{"engine tendermint\nat 400ms crash n1\nat 400ms request c1 via n1: set x 2\n", 850, "C1 is still waiting for N1, which is down."},
		{"engine tendermint\nnodes 4\nat 400ms partition n1 | n2 n3 n4\nat 400ms request c1 via n1: set x 2\n", 850, "C1 is waiting for N1, which is cut off"},
		{rejoin, 600, "N3 leads term 1 but cannot reach N1."},
		{rejoin, 1500, "N1"},
		{"engine synod\noption proposers 1\noption acceptors 30\nat 1ms request c1 via n1: set x 1\n", 25, "N1 asks for promises for ballot 1.N1."},
		{"engine synod\noption phase1-quorum 2\noption phase2-quorum 4\nat 1ms crash n1\nat 1ms crash n2\n", 25, "no value can be chosen until one restarts."},
	} {
		r := viewtest.Open(t, c.script).Until(c.ms * ms)
		if got := narrate.Headline(r.Run, r.Run.CursorAt(c.ms*ms)); !strings.Contains(got, c.want) {
			t.Errorf("%sat %d ms: %q, want %q", c.script, c.ms, got, c.want)
		}
	}
	r := viewtest.Open(t, rejoin).Until(1500 * ms)
	if cure, _ := narrate.SuggestCure(r.Run, r.End()); !strings.Contains(cure.Label, "PreVote") || cure.WouldHelpFrom() > 700*ms {
		t.Errorf("after a node has rejoined, the cure is %q", cure.Label)
	}
}

func TestHeadlinesOfScenariosFitOneLine(t *testing.T) {
	const runesMax = 80 // a violation with its culprits needs more than the usual 70
	for _, entry := range library.All() {
		script, _ := library.Script(entry.Name, catalog.Known())
		for _, marker := range script.Markers {
			if marker.At > 2*consensus.Second {
				script.CutAfter(2 * consensus.Second)
				break
			}
		}
		s := viewtest.Open(t, script.StringFor(catalog.Known())).Until(2 * consensus.Second).Run
		for _, marker := range script.Markers {
			got := narrate.Headline(s, s.CursorAt(marker.At))
			isStale := strings.Contains(marker.Caption, "There was no election") && strings.Contains(got, "election")
			if utf8.RuneCountInString(got) > runesMax || strings.ContainsAny(got, "{‹") || isStale {
				t.Errorf("%s at %v: the headline %q is too long, has a placeholder or contradicts the caption; reword it, or move the caption",
					entry.Name, marker.At, got)
			}
		}
	}
}

func TestAPartitionNamesEveryGroup(t *testing.T) {
	r := viewtest.Open(t, "at 1ms partition n1\n").Until(2 * ms)
	for i := range r.Run.Len() {
		if got := narrate.Sentence(r.Run, i); r.Run.Event(i).Kind == trace.Partition && !strings.HasSuffix(got, "N1 | N2, N3, N4 and N5.") {
			t.Errorf("event %d: %q", i, got)
		}
	}
}

func TestHeadlines(t *testing.T) {
	r := viewtest.Open(t, `nodes 5
seed 7
at 400ms crash n4
at 900ms crash n1
at 1000ms crash n3
at 1100ms restart n1
at 1100ms restart n3
at 1100ms restart n4
at 2000ms partition n1 n5 | n2 n3 n4
`).Until(4000 * ms)
	s := r.Run
	for _, c := range []struct {
		ms   consensus.Time
		want string
	}{
		{0, "No leader yet: the first node to time out starts an election."},
		{186, "No leader: N4 asks for votes in term 1."},
		{190, "No leader: N1 and N4 ask for votes in term 1."},
		{217, "N4 leads term 1."},
		{401, "No leader in term 1: the next node to time out starts an election."},
		{800, "N5 leads term 2, although 1 of 5 nodes is down."},
		{950, "N5 leads term 2, although 2 of 5 nodes are down."},
		{1050, "3 of 5 nodes are down: nothing can be committed until one restarts."},
		{2001, "N5 still leads term 2 but cannot reach a majority."},
		{2185, "N5 (term 2) is cut off, and N2 is trying to replace it."},
		{2200, "Two leaders: N5 (term 2) is cut off, N2 (term 3) can commit."},
	} {
		if got := narrate.Headline(s, s.CursorAt(c.ms*ms)); got != c.want {
			t.Errorf("at %d ms: %q, want %q", c.ms, got, c.want)
		}
	}
}

// TestHeadlinesOfRareNetworks has networks in which nobody can win. cases_test.go has more.
func TestHeadlinesOfRareNetworks(t *testing.T) {
	for _, c := range []struct {
		name, script string
		at           consensus.Time
		want         string
	}{
		{"a leader whose links lose everything", "nodes 3\nlatency 10ms jitter 5ms\nat 500ms loss n3 100%\n", 550 * ms,
			"N3 still leads term 1 but cannot reach a majority."},
		{"two candidates with two votes each", "nodes 4\nlatency 10ms\nat 90ms latency n1 > n4 20ms\nat 90ms latency n2 > n3 20ms\nat 100ms timeout n1\nat 100ms timeout n2\n", 125 * ms,
			"Split vote: nobody can get 3 votes in term 1."},
		{"two candidates and one free vote that decides", "nodes 3\nlatency 10ms\nat 100ms timeout n1\nat 100ms timeout n2\n", 105 * ms,
			"No leader: N1 and N2 ask for votes in term 1."},
		{"answers that come too late", "nodes 5\nseed 2\nlatency 400ms\n", 3000 * ms,
			"4 candidates cannot win: votes take 800 ms, the timeout is 293 ms."},
		{"answers that take longer than requests", "nodes 2\nlatency n2 > n1 900ms\nat 50ms timeout n1\n", 55 * ms,
			"N1 cannot win: votes take 910 ms, but its timeout is 197 ms."},
		{"a far candidate beside a near one", "nodes 5\nlatency n1 400ms\nat 50ms timeout n1\nat 50ms timeout n2\n", 55 * ms,
			"No leader: N1 and N2 ask for votes in term 1."},
		{"a leader that a high latency has deposed", "nodes 5\nseed 7\nat 500ms latency 400ms\n", 850 * ms,
			"4 candidates cannot win: votes take 800 ms, the timeout is 225 ms."},
	} {
		s := viewtest.Open(t, c.script).Until(c.at).Run
		if got := viewtest.Plain(narrate.Headline(s, s.CursorAt(c.at))); !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// TestHopelessCandidatesLose puts nodes far away. If the headline blames the latency, none of the nodes that ask for votes
// then leads with its present term.
func TestHopelessCandidatesLose(t *testing.T) {
	said := 0
	for seed := range uint64(40) {
		random := consensus.Rand(seed)
		script := "engine " + [...]string{"raft", "multipaxos"}[seed%2] + "\nseed " + strconv.FormatUint(seed, 10) + "\n"
		for node := range 5 {
			script += "latency n" + strconv.Itoa(node+1) + " " + strconv.FormatInt(40+random.Below(160), 10) + "ms\n"
		}
		s := viewtest.Open(t, script).Until(4000 * ms).Run
		type candidacy struct {
			node consensus.NodeID
			term consensus.Term
		}
		hopeless := map[candidacy]string{}
		for at := consensus.Time(0); at < 4000*ms; at += 10 * ms {
			headline, st := narrate.Headline(s, s.CursorAt(at)), s.State(s.CountEventsUntil(at))
			highest := slices.MaxFunc(st.Nodes, func(a, b trace.Node) int { return int(a.Term) - int(b.Term) }).Term
			for _, n := range st.Nodes {
				role, c := s.Role(n.Role), candidacy{n.ID, n.Term}
				if role.CollectsVotes && n.Term == highest && strings.Contains(headline, "cannot win: votes take") {
					hopeless[c] = headline
					said++
				} else if role.IsLeader && hopeless[c] != "" {
					t.Fatalf("%s%v leads at %v, after %q", script, n.ID, at, hopeless[c])
				}
			}
		}
	}
	if said == 0 {
		t.Error("no headline has blamed the latency")
	}
}

// With links that are cut in one direction, the predictions of the headline come true.
func TestHeadlinesPredictOutcomes(t *testing.T) {
	said := map[string]int{}
	for seed := range uint64(60) {
		random := consensus.Rand(seed)
		script := "nodes 5\nseed " + strconv.FormatUint(seed, 10) + "\n"
		for from := 1; from <= 5; from++ {
			for to := 1; to <= 5; to++ {
				if from != to && (random.Below(10) < 4 && seed%2 == 0 || to == int(seed/2%5)+1 && seed%2 == 1) { // any links, or all to one node
					script += "at 500ms cut n" + strconv.Itoa(from) + " > n" + strconv.Itoa(to) + "\n"
				}
			}
		}
		r := viewtest.Open(t, script).Until(20_000 * ms)
		s := r.Run
		for at := 600 * ms; at < 3000*ms; at += 100 * ms {
			headline := narrate.Headline(s, s.CursorAt(at))
			later := r.Find(s.CountEventsUntil(at), func(e *trace.Event) bool {
				return e.Kind == trace.Role && e.Sub == raft.Leader || e == s.Event(r.Run.Len()-1)
			})
			elected := s.Event(later).Kind == trace.Role && s.Event(later).Sub == raft.Leader
			for words, want := range map[string]bool{"no node can reach": false, "keeps the others from replacing": false, "to replace it": true} {
				if strings.Contains(headline, words) {
					if said[words]++; elected != want {
						t.Errorf("seed %d at %d ms: %q, and somebody is elected later: %v", seed, at/ms, headline, elected)
					}
				}
			}
		}
	}
	if len(said) < 3 {
		t.Errorf("the headlines only said %v", said)
	}
}

// When a rule is switched off, the page says which invariant was broken, by which node and when,
// and not earlier.
func TestViolationsAreReported(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nseed 1\noff raft.vote-once\nat 50ms timeout n1\nat 50ms timeout n2\n").Until(400 * ms)
	s := r.Run
	i := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Violation })
	before, after := s.CursorAfter(i), s.CursorAfter(i+1)
	if len(narrate.Violations(s, before, 5)) != 0 {
		t.Error("the alarm comes too early")
	}
	if got := narrate.Headline(s, after); got != "“Election Safety” is violated." {
		t.Errorf("the headline is %q", got)
	}
	all := narrate.Violations(s, after, 5)
	if len(all) != 1 || all[0].Name != "Election Safety" || all[0].Event != i || !strings.Contains(all[0].Text, "were both elected leader of term 1") {
		t.Errorf("the violation is %+v", all)
	}
	lines := narrate.Feed(s, after, narrate.FeedQuery{LinesBefore: 1})
	if lines[0].Class != view.ClassViolation || !strings.HasPrefix(lines[0].Text, "“Election Safety” is violated. N") || lines[0].Source == "" {
		t.Errorf("it is told as %+v", lines)
	}
	marked := false
	for _, m := range s.Scrubber(100, view.Scale{}, s.CursorAfter(s.Len()).T).Marks {
		marked = marked || m.Kind == view.MarkViolation && m.FirstEvent == i
	}
	if !marked {
		t.Error("the scrubber does not mark it")
	}
	once, _ := s.Protocol.Rule("raft.vote-once")
	if !inspect.Rule(s, s.CursorAfter(0), once).Off {
		t.Error("the rule is not shown as switched off from the beginning")
	}
}

func TestQuorumReplicationHasNoPhasesOrVotes(t *testing.T) {
	foreign := regexp.MustCompile(`(?i)\b(phase|vot(e|ing)|ballot|elect|candidate|propos|cannot win)`)
	checked := map[string]bool{}
	for seed, options := range []string{"", "preset abd\n", "option read-level all\noption write-level one\n", "option write-level all\n"} {
		run := viewtest.Open(t, "engine quorum\n"+options+viewtest.FaultyScript(uint64(seed))).Until(2 * consensus.Second).Run
		var texts []string
		for _, rule := range run.Protocol.Rules {
			texts = append(texts, rule.Title, rule.Description)
		}
		for i := range run.Len() {
			at, node := run.CursorAfter(i+1), view.Pick{Node: run.Event(i).Node}
			texts = append(texts, narrate.Sentence(run, i), narrate.Headline(run, at))
			texts = append(texts, narrate.WaitsFor(run, at, node)...)
			if i%10 == 0 {
				texts = append(texts, viewtest.Rows(inspect.Pick(run, at, node, nil).Groups...))
			}
		}
		for _, text := range texts {
			if !checked[text] && foreign.MatchString(text) {
				t.Error(text)
			}
			checked[text] = true
		}
	}
}
