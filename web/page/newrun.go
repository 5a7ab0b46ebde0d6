package page

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/search"
	"parley/web/texts"
	"parley/web/view"
)

// seedMax is the largest seed that the page chooses, so that people can say it aloud.
const seedMax = 99_999

// noLiars stands for a new run that takes over no liars from the previous one.
var noLiars consensus.NodeSet

// newSeed returns a seed that differs from that of the current run. Its randomness comes from the times between
// animation frames.
func (p *Page) newSeed() uint64 {
	old := p.Player.Sides[0].Run.Setup.Seed
	for {
		p.entropy = consensus.Mix(p.entropy + 1)
		if seed := 1 + p.entropy%seedMax; seed != old {
			return seed
		}
	}
}

// defaultSetup returns the setup of a clean cluster: every rule is on, and all settings have their
// defaults.
func (p *Page) defaultSetup(algorithm, machine string, nodes int, seed uint64) scenario.Setup {
	s := scenario.Defaults()
	for i := range p.Player.Machines {
		if info := &p.Player.Machines[i]; info.Name == machine && info.Service.Name != "" {
			s.Dials[scenario.Service] = scenario.ServiceOpen
		}
	}
	s.Engine, s.File = scenario.SplitAlgorithm(algorithm)
	s.Machine, s.Nodes, s.Seed = machine, nodes, seed
	s.Clients = max(s.Clients, search.ClientsMin)
	return s
}

// NewRun starts a run of a clean cluster with the size and the seed from the form, and with the current dials. If the
// form has no seed, it chooses one. Undo returns to the previous run.
func (p *Page) NewRun() {
	f := &p.Forms
	nodes, err := strconv.Atoi(strings.TrimSpace(f.Nodes.Text))
	if err != nil || nodes < 1 || nodes > scenario.NodesShown {
		f.Nodes.Problem = texts.Get("form.nodes-wrong", "max", strconv.Itoa(scenario.NodesShown))
	}
	var seed uint64
	if typed := strings.TrimSpace(f.Seed.Text); typed == "" {
		seed = p.newSeed()
	} else if seed, err = strconv.ParseUint(typed, 10, 64); err != nil {
		f.Seed.Problem = texts.Get("form.seed-wrong")
	}
	if f.Nodes.Problem == "" && f.Seed.Problem == "" {
		p.beginRuns(seed, noLiars, func(s *player.Side) string {
			fresh := p.defaultSetup(s.Algorithm(), s.Run.Machine.Name, nodes, seed)
			fresh.Dials = s.Setup().Dials
			return fresh.Text()
		})
	}
}

// SameSeed begins the run again with the same seed, size and settings, but without its actions.
func (p *Page) SameSeed() {
	p.beginRuns(p.Side().Run.Setup.Seed, noLiars, func(s *player.Side) string {
		setup := s.Setup()
		return setup.Text()
	})
}

// ChooseAlgorithm begins a run of another algorithm on a clean cluster. Nodes that lie keep lying. In a comparison it
// replaces the first run. If the second one has that algorithm, the two change places.
func (p *Page) ChooseAlgorithm(name string) {
	if p.Player.Phase != player.Running && p.Traits().Own {
		p.pendingChoice = func() { p.ChooseAlgorithm(name) }
		return
	}
	if name == ChooseOwn {
		p.ToggleOwn()
		return
	}
	first := p.Player.Sides[0]
	before := first.Algorithm()
	if !first.HasRun() || name == before && !first.Traced || !p.Player.Offers(name) {
		return
	}
	seed, liars := p.newSeed(), view.Liars(first.State())
	if _, file := scenario.SplitAlgorithm(name); file != 0 {
		liars = noLiars
	}
	p.beginRuns(seed, liars, func(s *player.Side) string {
		algorithm := s.Algorithm()
		switch {
		case s.Number == 0:
			algorithm = name
		case algorithm == name:
			algorithm = before
		}
		fresh := p.defaultSetup(algorithm, s.Run.Machine.Name, p.defaultNodes(algorithm), seed)
		if !hasLiars(s) || fresh.File != 0 { // Parley cannot change what an own engine says
			return fresh.Text()
		}
		fresh.Nodes = max(fresh.Nodes, len(s.State().Nodes))
		return fresh.Text() + s.LiarLines()
	})
}

// ChooseMachine begins a run of another state machine, on a clean cluster.
func (p *Page) ChooseMachine(name string) {
	if p.Player.Phase != player.Running && p.Traits().Own {
		p.pendingChoice = func() { p.ChooseMachine(name) }
		return
	}
	if s := p.Side(); !s.HasRun() || name == s.Run.Machine.Name {
		return
	}
	p.Forms.Command, p.Forms.Params = "", nil
	seed := p.newSeed()
	p.beginRuns(seed, noLiars, func(s *player.Side) string {
		fresh := p.defaultSetup(s.Algorithm(), name, p.defaultNodes(s.Algorithm()), seed)
		return fresh.Text()
	})
	if !p.Narrow && !p.Fold.Panels {
		p.ShowTab(TabStore) // this tab has the commands of the machine
	}
}

// beginRuns opens a new run on each side, in place of what is open. liars are the nodes that still lie there.
func (p *Page) beginRuns(seed uint64, liars consensus.NodeSet, script func(*player.Side) string) {
	if p.Player.Phase != player.Running {
		return
	}
	var scripts []string
	for _, s := range p.Player.Sides {
		if text := script(s); len(scripts) == 0 || text != scripts[0] { // two equal runs end the comparison
			scripts = append(scripts, text)
		}
	}
	if p.loadInRoom(scripts[0]) || !p.mayReplace() {
		return
	}
	p.replace(scripts)
	p.offerBack(seed, liars)
}

// offerBack shows a notice that a new run was opened, with a button that returns to the previous one. The notice
// names the nodes that still lie.
func (p *Page) offerBack(seed uint64, liars consensus.NodeSet) {
	text := texts.Get("notice.new-run", "seed", strconv.FormatUint(seed, 10))
	if liars.Len() > 0 {
		text = texts.Join(text, texts.Count("notice.still-lies", liars.Len(), "names", view.Members(liars)))
	}
	p.offerUndo(text)
}
