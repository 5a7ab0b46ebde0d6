package page

import (
	"slices"
	"strings"

	"parley/consensus/scenario"
	"parley/web/player"
)

// Tab is the panel that is shown beside or, on a narrow screen, below the scene.
type Tab string

// The tabs. On a wide screen, the last four are separate panels.
const (
	TabInspect Tab = "inspect"
	TabRules   Tab = "rules"
	TabCode    Tab = "code"
	TabStore   Tab = "store"
	TabClients Tab = "clients"
	TabCompare Tab = "compare" // the metrics of two runs
	TabWords   Tab = "words"   // what each word means, and what it is called in the other of two runs
	TabTrace   Tab = "trace"   // the verdicts on a trace from a file, and what it lacks
	TabEngine  Tab = "engine"  // an own engine, in place of the rules and the code
	TabWhy     Tab = "why"
	TabLogs    Tab = "logs"
	TabDiagram Tab = "diagram"
	TabDials   Tab = "dials"
)

// restorableTabs are the tabs that are chosen again after a reload.
var restorableTabs = []Tab{TabInspect, TabRules, TabCode, TabEngine, TabStore, TabClients, TabCompare, TabWords, TabWhy, TabLogs, TabDiagram, TabDials}

// Folds says what is folded away.
type Folds struct{ Drawer, Panels, Logs, Diagram, Room bool }

// fold is a part of the page that can be folded away.
type fold struct {
	name   string
	folded *bool
}

func (f *Folds) parts() [5]fold {
	return [5]fold{{"drawer", &f.Drawer}, {"panels", &f.Panels}, {"logs", &f.Logs}, {"diagram", &f.Diagram}, {"room", &f.Room}}
}

// String returns the value of html[data-fold], which is also the form in which the folds are stored.
func (f Folds) String() string {
	var words []string
	for _, part := range f.parts() {
		if *part.folded {
			words = append(words, part.name)
		}
	}
	if words == nil {
		return "none"
	}
	return strings.Join(words, " ")
}

// ReadFolds reads the words of html[data-fold].
func ReadFolds(words string) (f Folds) {
	for _, part := range f.parts() {
		*part.folded = slices.Contains(strings.Fields(words), part.name)
	}
	return f
}

// Layout says which parts of the page are visible, and in which theme.
type Layout struct {
	Tab     Tab
	Fold    Folds
	Narrow  bool // one panel at a time
	Dark    bool
	Theme   string // "light", "dark", or "" to follow the system
	OnTheme func(theme string)

	systemIsDark bool // the system prefers the dark theme
	storage      player.Keeper
}

// restore reads the tab and the theme of an earlier visit from the storage.
func (l *Layout) restore(keep player.Keeper) {
	l.storage = keep
	l.Fold = Folds{Drawer: true}
	if t := Tab(keep.Kept(keptTab)); slices.Contains(restorableTabs, t) {
		l.Tab = t
	}
	l.SetTheme(keep.Kept(keptTheme))
}

// ShowTab shows a panel.
func (l *Layout) ShowTab(t Tab) {
	l.Tab = t
	l.Fold.Panels = false
	l.storage.Keep(keptTab, string(t))
}

// ToggleFold folds a part of the page away or back: "drawer", "panels", "logs", "diagram", "room".
func (l *Layout) ToggleFold(name string) {
	for _, part := range l.Fold.parts() {
		if part.name == name {
			*part.folded = !*part.folded
		}
	}
	l.storage.Keep(keptFold, l.Fold.String())
}

// SetSystemDark notes whether the system prefers the dark theme.
func (l *Layout) SetSystemDark(dark bool) {
	l.systemIsDark = dark
	l.SetTheme(l.Theme)
}

// SetTheme sets the theme to "light" or "dark". Any other value follows the system.
func (l *Layout) SetTheme(theme string) {
	if theme != "light" && theme != "dark" {
		theme = ""
	}
	l.Theme = theme
	l.Dark = theme == "dark" || theme == "" && l.systemIsDark
}

// ToggleTheme switches between light and dark. If the result is the system's theme, the page follows the system again.
func (l *Layout) ToggleTheme() {
	theme := "dark"
	if l.Dark {
		theme = "light"
	}
	if (theme == "dark") == l.systemIsDark {
		theme = ""
	}
	l.SetTheme(theme)
	l.storage.Keep(keptTheme, theme)
	if l.OnTheme != nil {
		l.OnTheme(theme)
	}
}

// partsOf returns the known parts in a list with commas, in their order on the page. The default is the ring.
func partsOf(list string) []string {
	words := strings.Split(list, ",")
	named := slices.DeleteFunc(slices.Clone(scenario.Views), func(part string) bool { return !slices.Contains(words, part) })
	if len(named) == 0 {
		return scenario.Views[:1]
	}
	return named
}

// showParts shows the parts in a list with commas, and folds the others away.
func (l *Layout) showParts(list string) {
	shows := func(part string) bool { return slices.Contains(strings.Split(list, ","), part) }
	l.Fold.Logs, l.Fold.Diagram = !shows("logs"), !shows("diagram")
	l.Fold.Panels = !shows("feed") && !shows("inspector") && !shows("pseudocode")
	switch {
	case shows("inspector"):
		l.Tab = TabInspect
	case shows("pseudocode"):
		l.Tab = TabCode
	}
}

// Panel returns the tab that is shown beside the scene. On a wide screen that is never one of the tabs that are
// separate panels there.
func (p *Page) Panel() Tab {
	tab := p.chosenPanel()
	switch own := p.Side().HasOwnEngine(); {
	case own && (tab == TabRules || tab == TabCode):
		return TabEngine
	case !own && tab == TabEngine:
		return TabCode
	}
	return tab
}

// chosenPanel returns the tab that the visitor has chosen, or a default if that tab is not available now.
func (p *Page) chosenPanel() Tab {
	switch traced := p.Side().Traced; {
	case traced && !slices.Contains(p.traceTabs(), p.Tab):
		return TabTrace
	case !traced && p.Tab == TabTrace:
		return TabInspect
	case p.Tab == TabCompare && !p.Player.Comparing():
		return TabInspect
	case p.Narrow && p.Tab == "":
		return TabWhy
	case p.Narrow:
		return p.Tab
	}
	switch p.Tab {
	case "", TabWhy, TabLogs, TabDiagram, TabDials:
		return TabCode
	}
	return p.Tab
}

// Tabs returns the panels that the visitor can choose for the run, in the order of the tab list.
func (p *Page) Tabs() []Tab {
	if p.Side().Traced {
		return p.traceTabs()
	}
	all := []Tab{TabInspect, TabStore, TabClients, TabRules, TabCode, TabWords}
	if p.Side().HasOwnEngine() {
		all = []Tab{TabEngine, TabInspect, TabStore, TabClients, TabWords}
	}
	if p.Narrow {
		all = slices.Concat([]Tab{TabWhy, TabLogs, TabDiagram}, all, []Tab{TabDials})
	}
	if p.Player.Comparing() {
		all = slices.Insert(all, 0, TabCompare)
	}
	return all
}

// traceTabs returns the tabs that have something to show about a trace from a file.
func (p *Page) traceTabs() []Tab {
	all, run := []Tab{TabTrace, TabInspect}, &p.Side().Run
	if p.Narrow {
		all = []Tab{TabTrace, TabWhy, TabLogs, TabDiagram, TabInspect}
	}
	if run.Setup.Clients > 0 {
		all = append(all, TabClients)
	}
	if !run.Source.Real && run.Setup.File == 0 {
		all = append(all, TabCode)
	}
	return append(all, TabWords)
}

// IsVisible reports whether TabLogs or TabDiagram is visible.
func (p *Page) IsVisible(t Tab) bool {
	switch {
	case p.Narrow && p.Lesson() == nil:
		return p.Panel() == t
	case t == TabLogs:
		return !p.Fold.Logs
	}
	return !p.Fold.Diagram
}
