package page

import (
	"slices"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/web/app/player"
)

// Tab is the panel that is shown beside or, on a narrow screen, below the scene.
type Tab string

// The tabs. On a wide screen, TabWhy, TabLogs, TabDiagram and TabParameters are separate panels.
const (
	TabInspect    Tab = "inspect"
	TabRules      Tab = "rules"
	TabCode       Tab = "code"
	TabStore      Tab = "store"
	TabClients    Tab = "clients"
	TabCompare    Tab = "compare" // the metrics of two runs
	TabGlossary   Tab = "words"   // the terms of the algorithm; in a comparison, also those of the other algorithm
	TabTrace      Tab = "trace"   // the verdicts on a trace from a file, and what it lacks
	TabEngine     Tab = "engine"  // an engine that the visitor has loaded, in place of the rules and the code
	TabWhy        Tab = "why"     // the feed of events
	TabLogs       Tab = "logs"
	TabDiagram    Tab = "diagram"
	TabParameters Tab = "dials"
)

// restorableTabs are the tabs that are chosen again after a reload.
var restorableTabs = []Tab{
	TabInspect, TabRules, TabCode, TabEngine, TabStore, TabClients, TabCompare, TabGlossary,
	TabWhy, TabLogs, TabDiagram, TabParameters,
}

// Folds records which parts of the page are folded away (true) or open (false).
type Folds struct{ Drawer, Panels, Logs, Diagram, Room bool }

// foldablePart links the name of a part of the page to its field in Folds.
type foldablePart struct {
	name   string
	folded *bool
}

func (f *Folds) foldableParts() [5]foldablePart {
	return [5]foldablePart{
		{"drawer", &f.Drawer}, {"panels", &f.Panels}, {"logs", &f.Logs}, {"diagram", &f.Diagram}, {"room", &f.Room},
	}
}

// String returns the value of html[data-fold], which is also the form in which the folds are stored.
func (f Folds) String() string {
	var words []string
	for _, part := range f.foldableParts() {
		if *part.folded {
			words = append(words, part.name)
		}
	}
	if words == nil {
		return "none"
	}
	return strings.Join(words, " ")
}

// ParseFolds parses the words of html[data-fold].
func ParseFolds(words string) (f Folds) {
	for _, part := range f.foldableParts() {
		*part.folded = slices.Contains(strings.Fields(words), part.name)
	}
	return f
}

// Layout records which parts of the page are visible, and in which theme.
type Layout struct {
	Tab           Tab
	Fold          Folds
	Narrow        bool // the screen has space for only one panel at a time
	Dark          bool
	Theme         string // "light", "dark", or "" to follow the system
	OnThemeChange func(theme string)

	systemIsDark bool // the system prefers the dark theme
	storage      player.Storage
}

// restore reads the tab and the theme of an earlier visit from the storage.
func (l *Layout) restore(storage player.Storage) {
	l.storage = storage
	l.Fold = Folds{Drawer: true}
	if t := Tab(storage.Load(storageKeyTab)); slices.Contains(restorableTabs, t) {
		l.Tab = t
	}
	l.SetTheme(storage.Load(storageKeyTheme))
}

// ShowTab shows a panel.
func (l *Layout) ShowTab(t Tab) {
	l.Tab = t
	l.Fold.Panels = false
	l.storage.Store(storageKeyTab, string(t))
}

// ToggleFold folds a part of the page away or back: "drawer", "panels", "logs", "diagram", "room".
func (l *Layout) ToggleFold(name string) {
	for _, part := range l.Fold.foldableParts() {
		if part.name == name {
			*part.folded = !*part.folded
		}
	}
	l.storage.Store(storageKeyFold, l.Fold.String())
}

// SetSystemDark records whether the system prefers the dark theme.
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
	l.storage.Store(storageKeyTheme, theme)
	if l.OnThemeChange != nil {
		l.OnThemeChange(theme)
	}
}

// parseFigureParts returns the known parts in a comma-separated list, in their order on the page. The default is the ring.
func parseFigureParts(list string) []string {
	words := strings.Split(list, ",")
	named := slices.DeleteFunc(slices.Clone(scenario.Views), func(part string) bool { return !slices.Contains(words, part) })
	if len(named) == 0 {
		return scenario.Views[:1]
	}
	return named
}

// showFigureParts shows the parts in a comma-separated list, and folds the others away.
func (l *Layout) showFigureParts(list string) {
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

// VisibleTab returns the tab that is shown beside the scene. On a wide screen it never returns a tab that has a
// separate panel.
func (p *Page) VisibleTab() Tab {
	tab := p.chosenTab()
	switch hasPlugin := p.Side().HasPlugin(); {
	case hasPlugin && (tab == TabRules || tab == TabCode):
		return TabEngine
	case !hasPlugin && tab == TabEngine:
		return TabCode
	}
	return tab
}

// chosenTab returns the tab that the visitor has chosen, or a default if that tab is not available now.
func (p *Page) chosenTab() Tab {
	switch traced := p.Side().IsTrace; {
	case traced && !slices.Contains(p.traceTabs(), p.Tab):
		return TabTrace
	case !traced && p.Tab == TabTrace:
		return TabInspect
	case p.Tab == TabCompare && !p.Player.IsComparing():
		return TabInspect
	case p.Narrow && p.Tab == "":
		return TabWhy
	case p.Narrow:
		return p.Tab
	}
	switch p.Tab {
	case "", TabWhy, TabLogs, TabDiagram, TabParameters:
		return TabCode
	}
	return p.Tab
}

// Tabs returns the tabs that the visitor can choose for the run, in the order of the tab list.
func (p *Page) Tabs() []Tab {
	if p.Side().IsTrace {
		return p.traceTabs()
	}
	tabs := []Tab{TabInspect, TabStore, TabClients, TabRules, TabCode, TabGlossary}
	if p.Side().HasPlugin() {
		tabs = []Tab{TabEngine, TabInspect, TabStore, TabClients, TabGlossary}
	}
	if p.Narrow {
		tabs = slices.Concat([]Tab{TabWhy, TabLogs, TabDiagram}, tabs, []Tab{TabParameters})
	}
	if p.Player.IsComparing() {
		tabs = slices.Insert(tabs, 0, TabCompare)
	}
	return tabs
}

// traceTabs returns the tabs that have something to show about a trace from a file.
func (p *Page) traceTabs() []Tab {
	tabs, run := []Tab{TabTrace, TabInspect}, &p.Side().Run
	if p.Narrow {
		tabs = []Tab{TabTrace, TabWhy, TabLogs, TabDiagram, TabInspect}
	}
	if run.Setup.Clients > 0 {
		tabs = append(tabs, TabClients)
	}
	if !run.Source.FromLogs && run.Setup.File == 0 {
		tabs = append(tabs, TabCode)
	}
	return append(tabs, TabGlossary)
}

// IsPanelVisible reports whether the panel of t is visible. t must be TabLogs or TabDiagram.
func (p *Page) IsPanelVisible(t Tab) bool {
	switch {
	case p.Narrow && p.Lesson() == nil:
		return p.VisibleTab() == t
	case t == TabLogs:
		return !p.Fold.Logs
	}
	return !p.Fold.Diagram
}
