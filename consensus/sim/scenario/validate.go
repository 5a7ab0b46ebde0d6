package scenario

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// Validate returns an error for the user if the setup is out of its bounds. It does not check
// whether the engine has the options and rules; ValidateFor does that.
func (s *Setup) Validate() error {
	if err := cmp.Or(checkName(s.Engine, "engine"), checkName(s.Machine, "machine"), s.checkFileDigest(), s.checkNodeCount(1)); err != nil {
		return err
	}
	if s.Clients < 0 || s.Clients > consensus.ClientsMax {
		return phrase.Errorf("a run can have {1} clients, not {2}", rangeText(0, consensus.ClientsMax), s.Clients)
	}
	return cmp.Or(s.checkClientNames(), s.checkHosts(), s.checkStart(), s.checkParameters(), s.checkOptions(), s.checkRulesOff(), s.checkDisks())
}

func (s *Setup) checkNodeCount(least int) error {
	if s.Nodes < least || s.Nodes > consensus.NodesMax {
		return phrase.Errorf("a run can have {1} nodes, not {2}", rangeText(uint64(least), consensus.NodesMax), s.Nodes)
	}
	return nil
}

func (s *Setup) checkParameters() error {
	for d := Latency; d < parametersEnd; d++ {
		if err := ParameterTable[d].checkRange(s.Parameters[d]); err != nil {
			return err
		}
	}
	if s.Parameters[0] != 0 {
		return errors.New("there is no parameter number 0")
	}
	return nil
}

func (s *Setup) checkOptions() error {
	if len(s.Options) > OptionsMax {
		return phrase.Errorf("a setup can have at most {1} options", OptionsMax)
	}
	for i, o := range s.Options {
		if err := cmp.Or(checkName(o.Name, "option"), checkOptionMagnitude(o)); err != nil {
			return err
		}
		if slices.ContainsFunc(s.Options[:i], func(other Option) bool { return other.Name == o.Name }) {
			return phrase.Errorf("option {1} is set twice", o.Name)
		}
	}
	return nil
}

func (s *Setup) checkRulesOff() error {
	if len(s.RulesOff) > RulesOffMax {
		return phrase.Errorf("at most {1} rules can be off", RulesOffMax)
	}
	for i, r := range s.RulesOff {
		if err := checkName(r, "rule"); err != nil {
			return err
		}
		if slices.Contains(s.RulesOff[:i], r) {
			return phrase.Errorf("rule {1} is switched off twice", r)
		}
	}
	return nil
}

// checkDisks returns an error if the disks are too large, or if one belongs to no node.
func (s *Setup) checkDisks() error {
	disksOfNodes, totalBytes := 0, 0
	for id := consensus.NodeID(1); int(id) <= s.Nodes; id++ {
		disk, ok := s.Disks[id]
		if !ok {
			continue
		}
		disksOfNodes++
		totalBytes += len(disk)
		if len(disk) > DiskMax {
			return phrase.Errorf("the disk of {1} holds {2} bytes; the limit is {3}", endpointName(id), len(disk), DiskMax)
		}
	}
	if bytesMax := TextMax / 2; totalBytes > bytesMax { // a script has two digits for each byte
		return phrase.Errorf("the disks hold {1} bytes in total; the limit is {2}", totalBytes, bytesMax)
	}
	if disksOfNodes != len(s.Disks) {
		return phrase.Errorf("a disk belongs to a node that does not exist; {1}", existingNodesText(s.Nodes))
	}
	return nil
}

// ValidateFor returns an error if the algorithm does not have an option or a rule of the setup. The
// error lists the valid names.
func (s *Setup) ValidateFor(p *spec.Protocol) error {
	if s.Engine != p.Name {
		return phrase.Errorf("the setup is for the engine {1}, not for {2}", quote(s.Engine), p.Name)
	}
	if err := s.checkNodeCount(p.NodesMin()); err != nil {
		return err
	}
	for _, o := range s.Options {
		if err := checkProtocolOption(p, o.Name, o.Value); err != nil {
			return err
		}
	}
	for _, r := range s.RulesOff {
		if err := checkSwitchableRule(p, r); err != nil {
			return err
		}
	}
	return CheckRequirements(p, s.Settings(p).Options)
}

// CheckRequirements returns an error if an option is on while an option that it requires is off. values is indexed like
// p.Options.
func CheckRequirements(p *spec.Protocol, values []int64) error {
	option, required := p.UnmetRequirement(values)
	if option == nil {
		return nil
	}
	return phrase.Errorf("the option {1} works only while {2} is on, because otherwise {3}", option.Name, required.Name, option.RequiresBecause)
}

// CheckMachine returns an error for the user if an algorithm cannot run a state machine.
func CheckMachine(p *spec.Protocol, m *consensus.MachineInfo) error {
	if p.Store == spec.StoreRegisters && !m.FitsRegisters() {
		return phrase.Errorf("{1} replicates each key separately, so it cannot run the state machine {2}, whose commands are not limited to one key; use kv",
			p.Title, m.Name)
	}
	return nil
}

// Validate returns an error for the user if no run of that setup can do the action. See ValidateFor for
// options, rules and timers. Only the World knows whether a message is in flight at that moment.
func (a *Action) Validate(setup *Setup) error {
	if err := checkTime(a.At); err != nil {
		return err
	}
	if a.Kind.fields() == nil {
		return errors.New("unknown action")
	}
	for _, f := range a.Kind.fields() {
		if err := a.checkField(f, setup); err != nil {
			return err
		}
	}
	return nil
}

// checkField returns an error if one field of the action is out of its bounds.
func (a *Action) checkField(field Field, setup *Setup) error {
	duration := consensus.Duration(a.Value)
	switch field {
	case FieldNode:
		return setup.checkNode(a.Node)
	case FieldClient:
		if !a.Node.IsClient() {
			return phrase.Errorf("only clients send requests; {1}", existingClientsText(setup.Clients))
		}
		return setup.checkEndpoint(a.Node)
	case FieldEndpoint:
		return setup.checkEndpoint(a.Node)
	case FieldNewNode:
		if !a.Node.IsNode() || int(a.Node) > min(setup.Nodes+1, GrownNodesMax) {
			return setup.CheckNewNode(a.Node)
		}
	case FieldVia:
		if a.Peer != consensus.None {
			return setup.checkNode(a.Peer)
		}
	case FieldLink:
		return a.checkLinkField(setup)
	case FieldTimer:
		if a.Timer >= consensus.TimersMax {
			return phrase.Errorf("timers are numbered {1}", rangeText(1, consensus.TimersMax))
		}
	case FieldMessage:
		if a.NamesNextMessage() {
			return cmp.Or(checkName(strings.ToLower(a.Text), "message"), setup.checkLink(a.Node, a.Peer))
		}
	case FieldGroups:
		return a.checkGroups(setup)
	case FieldLie:
		if a.Value < 0 || a.Value >= int64(len(spec.LieNames)) {
			return errors.New("unknown lie")
		}
	case FieldAudience:
		return a.checkAudience(setup)
	case FieldCommand:
		return checkCommand(a.Text)
	case FieldRule:
		return checkName(a.Text, "rule")
	case FieldOption:
		return checkName(a.Text, "option")
	case FieldOptionValue:
		return checkOptionMagnitude(Option{Name: a.Text, Value: a.Value})
	case FieldParameter:
		if a.Parameter.Info() == nil {
			return errors.New("unknown parameter")
		}
	case FieldParameterValue:
		return a.Parameter.Info().checkRange(a.Value)
	case FieldDelay:
		if duration <= 0 || duration > LatencyMax {
			return phrase.Errorf("a message can be held for 1ns to {1}, not {2}", FormatSpan(LatencyMax), FormatSpan(duration))
		}
	case FieldPause:
		if duration <= 0 || duration > RunMax {
			return phrase.Errorf("a pause can last 1ns to {1}, not {2}", FormatSpan(RunMax), FormatSpan(duration))
		}
	case FieldOffset:
		if duration < -OffsetMax || duration > OffsetMax {
			return phrase.Errorf("a clock offset must be {1} to {2}, not {3}",
				FormatSpan(-OffsetMax), FormatSpan(OffsetMax), FormatSpan(duration))
		}
	case FieldDrift:
		if a.Drift < -DriftMax || a.Drift > DriftMax {
			return errDriftRange
		}
	}
	return nil
}

// checkLinkField checks the target of a Cut, Heal or SetParameter: a link, a node, or the whole network.
func (a *Action) checkLinkField(setup *Setup) error {
	switch {
	case a.Kind != Cut && a.AppliesEverywhere():
		return nil
	case a.SetsNodeParameter() && a.Parameter.Info().Scope == PerRun:
		return phrase.Errorf("{1} cannot be set per node; leave out the node", a.Parameter.String())
	case a.SetsNodeParameter():
		return setup.checkNode(a.Node)
	case a.Kind == SetParameter && a.Parameter.Info().Scope != PerLink:
		return phrase.Errorf("{1} cannot be set per link; leave out the link", a.Parameter.String())
	}
	return setup.checkLink(a.Node, a.Peer)
}

// checkGroups returns an error unless the groups are disjoint, not empty, and made of nodes that exist.
func (a *Action) checkGroups(setup *Setup) error {
	if len(a.Groups) < 1 || len(a.Groups) > GroupsMax {
		return phrase.Errorf("a partition must have 1 to {1} groups, not {2}", GroupsMax, len(a.Groups))
	}
	var grouped consensus.NodeSet
	for _, g := range a.Groups {
		if g.Len() == 0 {
			return errors.New("a group of the partition is empty")
		}
		if g.Minus(consensus.FirstNodes(setup.Nodes)).Len() > 0 {
			return phrase.Errorf("a group contains a node that does not exist; {1}", existingNodesText(setup.Nodes))
		}
		if g.Intersect(grouped).Len() > 0 {
			return errors.New("a node is in two groups")
		}
		grouped = grouped.Union(g)
	}
	return nil
}

// checkSignal returns an error if the algorithm cannot be stopped or killed. The error says what to write instead.
func (a *Action) checkSignal(p *spec.Protocol) error {
	if p.HandlesSignals() {
		return nil
	}
	for _, o := range p.Operations {
		// A crash alone would cost a timeout, which a leader that is stopped avoids by handing over.
		if a.Kind == Stop && o.MakesLeader && !o.RunsOnNode {
			return phrase.Errorf("{1} has no clean shutdown; write crash {2}, and if it leads, hand over first with operator: {3} NODE",
				p.Title, endpointName(a.Node), o.Name)
		}
	}
	return phrase.Errorf("{1} does not distinguish a stop or a kill from a crash; write crash {2}", p.Title, endpointName(a.Node))
}

// ValidateFor returns an error if the algorithm does not have the option, rule, timer or message of the action.
// The error lists the valid names.
func (a *Action) ValidateFor(p *spec.Protocol) error {
	if a.NamesNextMessage() {
		_, err := a.MessageKind(p)
		return err
	}
	switch a.Kind {
	case SetOption:
		return checkProtocolOption(p, a.Text, a.Value)
	case SwitchOff, SwitchOn:
		return checkSwitchableRule(p, a.Text)
	case Add:
		return checkMembersCanChange(p)
	case Stop, Kill:
		return a.checkSignal(p)
	case Operate:
		_, err := a.Operations(p)
		return err
	case Timeout:
		if int(a.Timer) >= len(p.Timers) {
			timers := ""
			for i := range p.Timers {
				timers += " " + strconv.Itoa(i+1) + " (" + p.Timers[i].Name + ")"
			}
			return phrase.Errorf("{1} has no timer {2}; it has{3}", p.Title, int(a.Timer)+1, timers)
		}
	}
	return nil
}

// Validate returns an error if the script is out of its bounds. The parser returns only valid scripts, and
// it can read the text that String returns for any valid script.
func (s *Script) Validate() error {
	if err := cmp.Or(CheckTitle(s.Title), s.Setup.Validate(), checkTime(s.Duration)); err != nil {
		return err
	}
	if err := s.checkActions(); err != nil {
		return err
	}
	if err := s.checkMarkers(); err != nil {
		return err
	}
	if n := len(s.String()); n > TextMax {
		return phrase.Errorf("the script is {1} bytes; the limit is {2}", n, TextMax)
	}
	return nil
}

// checkActions returns an error if an action is out of its bounds or not in the order of time.
func (s *Script) checkActions() error {
	if len(s.Actions) > ActionsMax {
		return phrase.Errorf("a script can have at most {1} actions, not {2}", ActionsMax, len(s.Actions))
	}
	grownSetup := s.Setup
	for i := range s.Actions {
		if err := s.Actions[i].Validate(&grownSetup); err != nil {
			return phrase.Errorf("action {1}: {2}", i+1, err)
		}
		grownSetup.IncludeAddedNodes(s.Actions[i : i+1])
		if i > 0 && s.Actions[i].At < s.Actions[i-1].At {
			return phrase.Errorf("action {1} is out of order; list actions chronologically", i+1)
		}
	}
	return nil
}

// ValidateFor returns an error if the script uses something that the algorithm does not have.
func (s *Script) ValidateFor(p *spec.Protocol) error {
	if err := s.Setup.ValidateFor(p); err != nil {
		return err
	}
	for i := range s.Actions {
		if err := s.Actions[i].ValidateFor(p); err != nil {
			return &Error{Text: clip(s.Actions[i].String()), Why: phrase.Of(err)}
		}
	}
	return nil
}

// checkProtocolOption returns an error if the algorithm has no such option, or if the value is out of its range.
func checkProtocolOption(p *spec.Protocol, option string, v int64) error {
	if i := p.OptionIndex(option); i >= 0 {
		return checkOptionRange(&p.Options[i], v)
	}
	return unknownOptionError(p, option)
}

func unknownOptionError(p *spec.Protocol, option string) error {
	var names []string
	for _, o := range p.Options {
		names = append(names, o.Name)
	}
	if err := checkTypo(option, names); err != nil {
		return err
	}
	return phrase.Errorf("{1} has no option {2}; it has {3}", p.Title, quote(option), cmp.Or(strings.Join(names, ", "), "none"))
}

// checkSwitchableRule returns an error unless the algorithm has the rule and can switch it off.
func checkSwitchableRule(p *spec.Protocol, rule string) error {
	if r, ok := p.Rule(rule); ok {
		if p.Rules[r-1].Switchable {
			return nil
		}
		return phrase.Errorf("rule {1} cannot be switched off", rule)
	}
	switchable := ""
	for i := range p.Rules {
		if p.Rules[i].Switchable {
			switchable += " " + p.Rules[i].ID
		}
	}
	if err := checkTypo(rule, strings.Fields(switchable)); err != nil {
		return err
	}
	return phrase.Errorf("{1} has no rule {2}; these can be switched off:{3}", p.Title, quote(rule), switchable)
}

// IncludeAddedNodes increases s.Nodes by the nodes that the actions add. Later actions are validated with the result.
func (s *Setup) IncludeAddedNodes(actions []Action) {
	for i := range actions {
		if actions[i].Kind == Add {
			s.Nodes = max(s.Nodes, int(actions[i].Node))
		}
	}
}

// CheckNewNode returns an error unless a node with this number can be added.
func (s *Setup) CheckNewNode(id consensus.NodeID) error {
	switch {
	case s.Nodes >= GrownNodesMax:
		return phrase.Errorf("a cluster can grow to {1} nodes, including removed ones", GrownNodesMax)
	case int(id) != s.Nodes+1:
		return phrase.Errorf("the next node is {1}", endpointName(consensus.NodeID(s.Nodes+1)))
	}
	return nil
}

// checkNode returns an error if the run does not have this node.
func (s *Setup) checkNode(id consensus.NodeID) error {
	if id >= 1 && int(id) <= s.Nodes {
		return nil
	}
	return phrase.Error(existingNodesText(s.Nodes))
}

// checkEndpoint returns an error if the run does not have this node or client.
func (s *Setup) checkEndpoint(id consensus.NodeID) error {
	if id.IsClient() {
		if int(id-consensus.ClientFirst) < s.Clients {
			return nil
		}
		return phrase.Error(existingClientsText(s.Clients))
	}
	return s.checkNode(id)
}

// checkLink returns an error if the run does not have this link.
func (s *Setup) checkLink(from, to consensus.NodeID) error {
	if err := cmp.Or(s.checkEndpoint(from), s.checkEndpoint(to)); err != nil {
		return err
	}
	if from == to {
		return phrase.Errorf("there is no link from {1} to itself", endpointName(from))
	}
	if from.IsClient() && to.IsClient() {
		return errors.New("clients do not send messages to each other")
	}
	return nil
}

func existingNodesText(n int) string {
	if n == 1 {
		return "there is 1 node, n1"
	}
	return phrase.Format("there are {1} nodes, n1 to n{2}", n, n)
}

func existingClientsText(n int) string {
	switch n {
	case 0:
		return "there are no clients"
	case 1:
		return "there is 1 client, c1"
	}
	return phrase.Format("there are {1} clients, c1 to c{2}", n, n)
}

var errDriftRange = phrase.Errorf("clock drift must be -{1}ppm to {2}ppm", DriftMax, DriftMax)

func checkTime(t consensus.Time) error {
	if t >= 0 && t <= RunMax {
		return nil
	}
	return phrase.Errorf("the time must be 0s to {1}, not {2}", FormatSpan(RunMax), FormatSpan(t))
}

func checkOptionMagnitude(o Option) error {
	if o.Value >= -OptionValueMax && o.Value <= OptionValueMax {
		return nil
	}
	return phrase.Errorf("the value of {1} is too large", o.Name)
}

func checkCommand(s string) error {
	if len(s) > consensus.CommandMax {
		return phrase.Errorf("a command can be at most {1} bytes, not {2}", consensus.CommandMax, len(s))
	}
	return nil
}

// CheckTitle returns an error unless a script can have a title.
func CheckTitle(s string) error {
	if len(s) > TitleMax {
		return phrase.Errorf("a title can be at most {1} bytes, not {2}", TitleMax, len(s))
	}
	if !isPrintableLine(s) {
		return errors.New("a title must be printable text on one line")
	}
	return nil
}

// checkName returns an error if s is not a valid name. kind is what s names, such as "rule", for the error text.
func checkName(s, kind string) error {
	if s == "" {
		return phrase.Errorf("the name of the {1} is missing", kind)
	}
	if len(s) > NameMax {
		return phrase.Errorf("the name of the {1} is longer than {2} bytes", kind, NameMax)
	}
	if strings.Trim(s, "abcdefghijklmnopqrstuvwxyz-."+decimalDigits) != "" {
		return phrase.Errorf("{1} is not a valid name for the {2}; use lowercase letters, digits, hyphens and dots",
			quote(s), kind)
	}
	return nil
}
