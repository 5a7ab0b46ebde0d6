package walkthrough

import (
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/content"
	"parley/web/lesson"
	"parley/web/render/model/view"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// The commands of the lessons: colors for a single decision, and numbers or a seat for a log.
var (
	colorCommand = regexp.MustCompile(`^propose 1 (red|blue|green)$`)
	logCommand   = regexp.MustCompile(`^(set|get|cas) ([wxyz]( \d)*|seat( (free|ann|bert))*)$`)
)

// offeredRules returns the rules for which a built-in lesson offers a run.
func offeredRules(t *testing.T) (rules []string) {
	files, err := fs.Glob(content.Files, "lessons/*/"+lesson.StepsFile)
	must(t, err)
	for _, file := range files {
		text, err := content.Files.ReadFile(file)
		must(t, err)
		for line := range strings.Lines(string(text)) {
			if list, ok := strings.CutPrefix(line, "breaks "); ok {
				rules = append(rules, strings.Fields(list)...)
			}
		}
	}
	if len(rules) == 0 {
		t.Fatal("no lesson offers a run")
	}
	slices.Sort(rules)
	return slices.Compact(rules)
}

// A run that a lesson offers must support that lesson. With -v, the test prints the walkthroughs.
func TestOfferedRuns(t *testing.T) {
	for _, rule := range offeredRules(t) {
		t.Run(rule, func(t *testing.T) {
			_, text, _ := library.Find(lesson.ScenarioWithout(rule))
			script, err := scenario.ParseFor(text, catalog.Known())
			must(t, err)
			run, end := play(t, text)
			checkOneChange(t, run, &script, rule)
			checkVocabulary(t, run, end)

			outcome, ok := ViolationOutcome(run, text, end.T)
			if !ok {
				t.Fatal("the run breaks no guarantee")
			}
			files, cursors := Generate(run, outcome)
			t.Log(files["en.txt"])
			if !strings.Contains(files["en.txt"], texts.Get("story.missing")) {
				t.Error("no step shows where the rule was missing")
			}
			if run.Setup.Engine == "synod" && strings.Contains(strings.ToLower(files["en.txt"]), "slot") {
				t.Error("the walkthrough of a single decision speaks of slots")
			}
			if n := len(collectSteps(run, &outcome, omitAttempts)); n > middleStepsMax {
				t.Errorf("the walkthrough needs %d steps, so it loses its beginning", n)
			}
			checkSettingsAreNamed(t, run, files)
			if harmBefore(run, cursors[len(cursors)-1], outcome.Violation.Index) == "" {
				t.Error("the walkthrough ends without harm")
			}

			script.SetRulesOff(nil)
			script.Duration = end.T + consensus.Second // harm must not just come later
			run, end = play(t, script.String())
			if broken, _ := narrate.FirstViolation(run); broken.Name != "" || harmBefore(run, end, anyIndex) != "" {
				t.Errorf("with the rule on: %s %s", broken.Text, harmBefore(run, end, anyIndex))
			}
		})
	}
}

// checkOneChange checks that only this rule is off, that quorums are majorities unless the rule is about them, and that
// the run has no setting or fault that its walkthrough would not introduce.
func checkOneChange(t *testing.T, run *view.Run, script *scenario.Script, rule string) {
	if !slices.Equal(script.Setup.RulesOff, []string{rule}) {
		t.Errorf("the rules that are off are %v", script.Setup.RulesOff)
	}
	for _, option := range script.Setup.Options {
		isAboutQuorums := strings.HasSuffix(option.Name, "-quorum") && strings.HasPrefix(option.Name, "phase") || option.Name == "acceptors"
		if isAboutQuorums && !strings.HasSuffix(rule, ".quorums-meet") {
			t.Errorf("the option %s changes the quorums", option.Name)
		}
	}
	for i := range run.Len() {
		e := run.Event(i)
		changesSetting := e.T > 0 && (e.Kind == trace.Option || e.Kind == trace.Switch)
		if changesSetting || e.Kind == trace.Wipe || e.Kind == trace.Byzantine {
			t.Errorf("a second change: %s", narrate.Sentence(run, i))
		}
	}
}

// checkVocabulary checks the commands that clients send, and those in the logs.
func checkVocabulary(t *testing.T, run *view.Run, end view.Cursor) {
	vocabulary := logCommand
	if run.Setup.Engine == "synod" {
		vocabulary = colorCommand
	}
	for i := range end.Events {
		var command string
		switch e := run.Event(i); e.Kind {
		case trace.Invoke:
			command = run.Command(e.Node, e.Seq())
		case trace.Entry:
			command = run.CellCommand(run.State(i + 1).Node(e.Node).At(e.Index()))
		}
		if command != "" && !vocabulary.MatchString(command) {
			t.Errorf("the command %q does not match %s", command, vocabulary)
			return
		}
	}
}

// checkSettingsAreNamed checks that the first step of a walkthrough names each option, random fault and slow disk of its run.
func checkSettingsAreNamed(t *testing.T, run *view.Run, files lesson.Files) {
	var labels []string
	for _, option := range run.Setup.Options {
		label, _ := wording.OptionLabel(run, run.Protocol.OptionIndex(option.Name))
		labels = append(labels, label)
	}
	parameters := run.Setup.Parameters
	for label, isUnusual := range map[string]bool{
		"Loss":           parameters[scenario.LossRate] > 0,
		"Duplicates":     parameters[scenario.Copies] > 0,
		"Reordering":     parameters[scenario.Reorder] > 0,
		"Disk write":     parameters[scenario.DiskTime] >= parameters[scenario.Latency],
		"Client timeout": parameters[scenario.Patience] < scenario.Defaults().Parameters[scenario.Patience],
	} {
		if isUnusual {
			labels = append(labels, label)
		}
	}
	plan, _ := lesson.Parse("", files, "en")
	introduction := strings.Join(plan.Steps[0].Text.Paragraphs, " ")
	for _, label := range labels {
		if !strings.Contains(introduction, label) {
			t.Errorf("the walkthrough does not name the setting %q: %s", label, introduction)
		}
	}
}

const anyIndex = 0

// harmBefore returns the harm that a student can see before the cursor, or "". It looks at the states of the nodes, and
// ignores the invariants that the walkthrough relies on. A replaced command counts only at the given index.
func harmBefore(run *view.Run, at view.Cursor, index consensus.Index) string {
	switch {
	case len(run.WrongResponses(at)) > 0:
		return "a client was told something false"
	case run.Setup.Engine == "raft" && hasTwoLeadersOfOneTerm(run, at):
		return "two leaders of one term"
	case replacesDecidedCommand(run, at, index):
		return "a committed or chosen command is replaced"
	}
	return ""
}

func hasTwoLeadersOfOneTerm(run *view.Run, at view.Cursor) bool {
	leaderByTerm := map[consensus.Term]consensus.NodeID{}
	for i := range at.Events {
		for _, n := range run.State(i + 1).Nodes {
			if !n.Up || !run.Role(n.Role).IsLeader {
				continue
			}
			if other, ok := leaderByTerm[n.Term]; ok && other != n.ID {
				return true
			}
			leaderByTerm[n.Term] = n.ID
		}
	}
	return false
}

// replacesDecidedCommand reports whether something else is decided at a position at which a client's command was decided
// first. An entry is decided if a node has committed or learned it, or, in Paxos, if a quorum has ever accepted it.
func replacesDecidedCommand(run *view.Run, at view.Cursor, index consensus.Index) bool {
	type proposal struct {
		index  int
		ballot consensus.Term
		hash   uint32
	}
	quorum := run.Setup.Nodes/2 + 1
	for _, option := range run.Setup.Options {
		if option.Name == "phase2-quorum" {
			quorum = int(option.Value)
		}
	}
	acceptors, firstDecided := map[proposal]consensus.NodeSet{}, map[int]trace.Cell{}
	for i := range at.Events {
		for _, n := range run.State(i + 1).Nodes {
			for k, cell := range n.Log {
				if !cell.HasEntry || index != anyIndex && k+1 != int(index) {
					continue
				}
				p := proposal{k, cell.Term, cell.Hash}
				holders := acceptors[p]
				holders.Add(n.ID)
				acceptors[p] = holders
				isAcceptedByQuorum := run.Setup.Engine != "raft" && holders.Len() >= quorum
				if !isAcceptedByQuorum && !cell.Chosen && k >= int(n.Commit) {
					continue
				}
				if first, ok := firstDecided[k]; !ok {
					firstDecided[k] = cell
				} else if first.Client != consensus.None && first.Hash != cell.Hash {
					return true
				}
			}
		}
	}
	return false
}

func TestARestartShowsWhatTheNodeForgot(t *testing.T) {
	_, text, _ := library.Find("synod-without-persist-before-reply")
	const partition, restart = "at 90ms partition n1 | n2 n3\n", "at 90ms restart n2\n"
	for _, script := range []string{text, strings.Replace(text, partition+restart, restart+partition, 1)} {
		for code, want := range map[string]string{"en": "It has forgotten “red”", "zh": "它忘了“red”"} {
			run, end := play(t, script)
			run.SetLanguage(texts.For(code))
			outcome, _ := ViolationOutcome(run, script, end.T)
			steps := middleSteps(run, &outcome)
			i := slices.IndexFunc(steps, func(s step) bool { return strings.Contains(strings.Join(s.sentences, ""), want) })
			if i < 0 {
				t.Fatalf("no step says %q: %v", want, steps)
			}
			if n := run.State(steps[i].end.Events).Node(2); !n.Up || n.At(1).HasEntry || n.Term == 0 {
				t.Errorf("%s: want N2 with its promise and no value, got %+v", steps[i].title, n)
			}
		}
	}
}
