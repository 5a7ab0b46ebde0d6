package sweep

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// statistics are the valid values of PaperValue.Statistic.
var statistics = []string{"median", "mean", "max"}

// plan is one run of a sweep before it is run: the lines of its script, and how it is measured.
type plan struct {
	sweep          *Sweep
	seed           int
	lines          []scriptLine
	scriptBytes    int
	windows        []window // by measure: the part of the run that is measured
	paperValues    []PaperValue
	skipped        bool // a line "skip" applies
	endsAtElection bool // the run ends at the first election after the beginning of the first window
	endsWhenServed bool // the run ends when a client is served after a fault in the first window

	variables   map[string]string // by name: the values of the axes, inputs and let lines
	random      consensus.Rand
	protocol    *spec.Protocol // nil until a line names a known engine
	nodeCount   int            // 0 until a line sets it; see nodes
	hostCount   int            // likewise
	regionCount int
}

// scriptLine is a line of a script. It may still contain the placeholders leader, follower1 and so on.
type scriptLine struct {
	text       string
	sourceLine int // in the text of the sweep, from 1
}

// window is the part of a run that is measured. to is 0 for the end of the run.
type window struct{ from, to consensus.Time }

// expand returns the plan of the run with these values of the axes.
func (s *Sweep) expand(axisValues [2]string, seed int) (*plan, error) {
	p := &plan{
		sweep: s, seed: seed, random: consensus.Rand(consensus.Mix(uint64(seed))),
		regionCount: 1,
		variables:   map[string]string{s.Axes[0].Name: axisValues[0], s.Axes[1].Name: axisValues[1]},
	}
	for _, in := range s.Inputs {
		p.variables[in.Name] = in.Value.String()
	}
	for i, line := range s.lines {
		if err := p.expandLine(line, i+1); err != nil {
			return nil, s.errorAt(i+1, err)
		}
		if err := p.checkScriptSize(); err != nil {
			return nil, s.errorAt(i+1, err)
		}
	}
	return p, nil
}

func (p *plan) checkScriptSize() error {
	if len(p.lines) > scenario.ActionsMax {
		return phrase.Errorf("a script can have at most {1} actions", scenario.ActionsMax)
	}
	if p.scriptBytes > scenario.TextMax {
		return phrase.Errorf("the script is {1} bytes; the limit is {2}", p.scriptBytes, scenario.TextMax)
	}
	return nil
}

// expandLine applies one line of the sweep to the plan.
func (p *plan) expandLine(line string, sourceLine int) (err error) {
	keyword, rest, _ := strings.Cut(line, " ")
	// Parse has read the lines that all runs share. Only a measure is read again, because its window can differ.
	alreadyParsed := keyword != "measure" && slices.Contains(sharedKeywords, keyword)
	switch {
	case line == "" || line[0] == '#' || alreadyParsed:
		return nil
	case keyword == "when":
		return p.expandWhen(rest, sourceLine)
	}

	// This comes after "when", so that the expressions of a line that doesn't apply are never evaluated.
	if rest, err = p.substituteExpressions(rest); err != nil {
		return err
	}
	line = strings.TrimSpace(keyword + " " + rest)
	_, afterTime := scenario.CutTime(rest)

	switch {
	case keyword == "let":
		return p.setVariable(rest)
	case keyword == "measure":
		return p.addWindow(strings.Fields(rest)[1:])
	case keyword == "paper":
		return p.addPaperValue(strings.Fields(rest))
	case keyword == "regions":
		return p.addRegions(rest, sourceLine)
	case keyword == "at" && strings.HasPrefix(afterTime, "partial "):
		return p.addPartialFault(rest, sourceLine)
	case line == "skip":
		p.skipped = true
	case line == "until elected":
		p.endsAtElection = true
	case line == "until served":
		p.endsWhenServed = true
	default:
		p.addScriptLine(line, sourceLine)
	}
	return nil
}

// setVariable handles the rest of a "let" line, such as "timeout: 10 * rtt".
func (p *plan) setVariable(text string) error {
	name, _, expression, nameErr := parseNamed(text)
	value, err := p.evaluate(expression)
	p.variables[name] = value
	return cmp.Or(nameErr, err)
}

// expandWhen handles the rest of a "when" line: "size is 3, 5: LINE" applies LINE only if the axis size is 3 or 5.
func (p *plan) expandWhen(text string, sourceLine int) error {
	condition, line, _ := strings.Cut(text, ": ")
	name, list, _ := strings.Cut(condition, " is ")
	axis := slices.IndexFunc(p.sweep.Axes[:], func(a Axis) bool { return a.Name == name })
	keyword, _, _ := strings.Cut(line, " ")
	if axis < 0 || line == "" || slices.Contains(sharedKeywords, keyword) {
		return errors.New("expected a varied setting, some of its values, and a script line: when size is 3, 5: loss 1%")
	}
	for _, value := range splitList(list) {
		if !slices.Contains(p.sweep.Axes[axis].Values, value) {
			return phrase.Errorf("{1} is not one of the values of {2}", strconv.Quote(value), name)
		}
		if value == p.variables[name] {
			return p.expandLine(line, sourceLine)
		}
	}
	return nil
}

// substituteExpressions replaces each expression in braces by its value.
func (p *plan) substituteExpressions(text string) (string, error) {
	before, rest, found := strings.Cut(text, "{")
	if !found {
		return text, nil
	}
	expression, after, closed := strings.Cut(rest, "}")
	if !closed {
		return "", errors.New("missing closing bracket")
	}
	value, evalErr := p.evaluate(expression)
	after, err := p.substituteExpressions(after)
	if len(after) > textBytesMax {
		return "", errors.New("the line is too long")
	}
	return before + value + after, cmp.Or(evalErr, err)
}

// addWindow adds the window of a "measure" line, such as "from 1s to 2s". Both parts are optional.
func (p *plan) addWindow(words []string) (err error) {
	var w window
	for len(words) > 0 && err == nil {
		moment, rest := scenario.CutTime(strings.Join(words[1:], " "))
		switch {
		case moment != "" && words[0] == "from":
			w.from, err = scenario.ParseSpan(moment)
		case moment != "" && words[0] == "to":
			w.to, err = scenario.ParseSpan(moment)
		default:
			return errors.New("expected a metric, as in measure commit or measure commit from 1s to 2s")
		}
		words = strings.Fields(rest)
	}
	p.windows = append(p.windows, w)
	return err
}

// addPaperValue adds a published result to compare with, from the words of a "paper" line: "leaderless median 287ms".
func (p *plan) addPaperValue(words []string) error {
	if len(words) != 3 || !slices.Contains(statistics, words[1]) {
		return errors.New("expected a metric, then median, mean or max, and a value: paper leaderless median 287ms")
	}
	m, measureErr := findMeasure(words[0])
	n, err := ParseNumber(words[2])
	p.paperValues = append(p.paperValues, PaperValue{m, words[1], n.Value})
	return cmp.Or(measureErr, err)
}

// addRegions handles the rest of a "regions" line, such as "3 latency 30ms". It assigns the nodes to the regions in
// turn, and gives the links between regions that latency.
func (p *plan) addRegions(text string, sourceLine int) (err error) {
	count, latency, found := strings.Cut(text, " latency ")
	p.regionCount, err = strconv.Atoi(count)
	if !found || err != nil || p.regionCount < 1 {
		return errors.New("expected a line like regions 3 latency 30ms, after the nodes line")
	}
	for from := range p.nodes() {
		for to := range p.nodes() {
			if from%p.regionCount != to%p.regionCount {
				p.appendVerbatim("latency "+nodeName(from+1)+" > "+nodeName(to+1)+" "+latency, sourceLine)
			}
		}
	}
	return nil
}

// partialFaultLag applies to the fault "constrained election". The node that stays connected to the others misses entries
// for this long, before the remaining links are cut.
const partialFaultLag = 80 * consensus.Millisecond

// addPartialFault adds the cuts around the leader for the rest of an "at" line, such as "1s partial chained".
func (p *plan) addPartialFault(text string, sourceLine int) error {
	moment, name, _ := strings.Cut(text, " partial ")
	at, err := scenario.ParseSpan(moment)
	fault := slices.Index(scenario.PartialFaultNames[:], name)
	if err != nil || fault < 0 || p.nodes() < 3 {
		return phrase.Errorf("expected a line like at 1s partial chained; the faults are {1}, and they need three nodes",
			strings.Join(scenario.PartialFaultNames[:], ", "))
	}
	const leader = 1 // withNodeNames puts in the real leader later.
	placeholder := func(id consensus.NodeID) string {
		if id == leader {
			return "leader"
		}
		return "follower" + strconv.Itoa(int(id)-1)
	}
	for _, cut := range scenario.PartialFault(fault).Cuts(consensus.FirstNodes(p.nodes()), leader, at, partialFaultLag) {
		p.addScriptLine("at "+cut.At.String()+" cut "+placeholder(cut.Node)+" > "+placeholder(cut.Peer), sourceLine)
	}
	return nil
}

// nodes returns the size of the cluster, according to the lines so far.
func (p *plan) nodes() int {
	if p.protocol != nil && p.protocol.HasFixedTiers() {
		return cmp.Or(p.nodeCount, p.hostCount, p.protocol.UsualNodes())
	}
	return cmp.Or(p.nodeCount, p.hostCount, scenario.Defaults().Nodes)
}

// addScriptLine adds a line of the script, and remembers the engine and the number of nodes. A line that names a
// region is added once for each node of that region.
func (p *plan) addScriptLine(line string, sourceLine int) {
	words := strings.Fields(line)
	if count, err := strconv.Atoi(words[len(words)-1]); words[0] == "nodes" && err == nil {
		p.nodeCount = min(count, consensus.NodesMax)
	}
	if words[0] == "hosts" {
		p.hostCount = min(len(words)-1, consensus.NodesMax)
	}
	if words[0] == "engine" && len(words) > 1 {
		p.protocol = p.sweep.knownNames.Protocol(words[1])
	}
	for i, word := range words {
		if region := numberAfter("region", word); region > 0 && region <= p.regionCount {
			for id := region; id <= p.nodes(); id += p.regionCount {
				words[i] = nodeName(id)
				p.appendVerbatim(strings.Join(words, " "), sourceLine)
			}
			return
		}
	}
	p.appendVerbatim(line, sourceLine)
}

// appendVerbatim adds a line unchanged. If the script is too long, it only counts the bytes, and expand returns the error.
func (p *plan) appendVerbatim(text string, sourceLine int) {
	p.scriptBytes += len(text)
	if p.scriptBytes <= scenario.TextMax {
		p.lines = append(p.lines, scriptLine{text, sourceLine})
	}
}

// scriptText returns the first lineCount lines of the plan, for a run with that leader.
func (p *plan) scriptText(lineCount int, leader consensus.NodeID) string {
	var followers []consensus.NodeID
	if p.protocol != nil && p.protocol.HasFixedTiers() { // Nodes without data, such as a controller, come last.
		others := consensus.FirstNodes(p.nodes()).Minus(consensus.SetOf(leader))
		replicas := others.Intersect(p.protocol.NodesWith(spec.Stores, p.nodes(), nil))
		followers = append(replicas.Members(), others.Minus(replicas).Members()...)
	}
	var text strings.Builder
	for _, l := range p.lines[:lineCount] {
		text.WriteString(withNodeNames(l.text, leader, followers...) + "\n")
	}
	return text.String()
}

// parseScript parses the result of scriptText.
func (p *plan) parseScript(lineCount int, leader consensus.NodeID) (scenario.Script, error) {
	script, err := scenario.ParseFor(p.scriptText(lineCount, leader), p.sweep.knownNames)
	if e, ok := err.(*scenario.Error); ok && e.Line > 0 {
		e.Line = p.lines[e.Line-1].sourceLine
	}
	script.Setup.Seed = uint64(p.seed)
	return script, err
}

// withNodeNames replaces the words leader, follower1, follower2 and so on in an action by names of nodes. Commands and
// captions stay as they are. Followers that are not listed are numbered in the order of their IDs.
func withNodeNames(line string, leader consensus.NodeID, followers ...consensus.NodeID) string {
	if !strings.HasPrefix(line, "at ") || scenario.IsMarkerLine(line) {
		return line
	}
	action, command := cutCommand(line)
	words := strings.Fields(action)
	for i, word := range words {
		switch id := numberAfter("follower", word); {
		case word == "leader":
			words[i] = nodeName(int(leader))
		case id > 0 && id <= len(followers):
			words[i] = nodeName(int(followers[id-1]))
		case id >= int(leader): // The numbers of the followers skip the leader.
			words[i] = nodeName(id + 1)
		case id > 0:
			words[i] = nodeName(id)
		}
	}
	return strings.Join(words, " ") + command
}

// cutCommand splits a line before the colon of its command, if it has one. The colons of a time of day don't count.
func cutCommand(line string) (action, command string) {
	for i, c := range line {
		if c != ':' {
			continue
		}
		if word := line[strings.LastIndexByte(line[:i], ' ')+1 : i]; word == "" || strings.Trim(word, "0123456789:") != "" {
			return line[:i], line[i:]
		}
	}
	return line, ""
}

// numberAfter returns 2 for "region2" and the prefix "region", and 0 for a word of another form.
func numberAfter(prefix, word string) int {
	digits, found := strings.CutPrefix(word, prefix)
	if !found {
		return 0
	}
	n, _ := strconv.ParseUint(digits, 10, 8)
	return int(n)
}

func nodeName(id int) string { return "n" + strconv.Itoa(id) }
