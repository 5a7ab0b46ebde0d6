package workspace

import (
	"slices"
	"strings"

	"parley/consensus/sim/scenario"
	"parley/web/app/player"
)

// Tab is a page of the side panel. The panel has at most five tabs, and some of them have several pages: see [Workspace.Tabs].
type Tab string

// The pages of the side panel. Lessons name some of them in their scripts.
const (
	TabLogs       Tab = "logs" // the logs, and the story so far
	TabEvents     Tab = "events"
	TabTimeline   Tab = "timeline" // only on a narrow screen; a wide one has the timeline below the cluster
	TabCompare    Tab = "compare"  // the metrics of two runs
	TabStore      Tab = "store"
	TabInspect    Tab = "inspect"
	TabClients    Tab = "clients"
	TabRules      Tab = "rules"
	TabCode       Tab = "code"
	TabSource     Tab = "go"     // the source of a built-in engine
	TabEngine     Tab = "engine" // a plugin, in place of the rules and the pseudocode
	TabParameters Tab = "settings"
)

// TabGroup is a tab of the side panel, with its pages.
type TabGroup struct {
	Name  string
	Pages []Tab
}

// Folds records which parts of the page are folded away (true) or open (false). Panels and Logs apply only in modes
// that have no side panel. Ring is set while the logs are the subject: the cluster is then small, or hidden on a phone.
type Folds struct{ Panels, Logs, Timeline, Room, Ring bool }

// foldablePart links the name of a part of the page to its field in Folds.
type foldablePart struct {
	name   string
	folded *bool
}

func (f *Folds) foldableParts() [5]foldablePart {
	return [5]foldablePart{
		{"panels", &f.Panels}, {"logs", &f.Logs}, {"timeline", &f.Timeline}, {"room", &f.Room}, {"ring", &f.Ring},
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
	Tab    Tab
	Fold   Folds
	Narrow bool // the screen has space for only one panel at a time
	Dark   bool
	Theme  string // "light", "dark", or "" to follow the system

	// On a narrow screen, the side panel is a sheet. While it is down, it shows only its tabs, or the moves of manual delivery.
	IsSheetUp bool

	opensTimelineUnderFlow bool // the visitor asked for both
	systemIsDark           bool // the system prefers the dark theme
	storage                player.Storage
}

// restore reads the tab of an earlier visit from the storage.
func (l *Layout) restore(storage player.Storage) {
	l.storage = storage
	l.Tab = Tab(storage.Load(storageKeyTab))
}

// ShowTab shows a panel, and pulls the sheet up.
func (l *Layout) ShowTab(t Tab) {
	l.Tab, l.IsSheetUp = t, true
	l.storage.Store(storageKeyTab, string(t))
}

// ToggleFold folds a part of the page away or back: "timeline" or "room".
func (l *Layout) ToggleFold(name string) {
	for _, part := range l.Fold.foldableParts() {
		if part.name == name {
			*part.folded = !*part.folded
		}
	}
	l.storage.Store(storageKeyFold, l.Fold.String())
}

// VisibleFolds returns Fold as it applies to the picture on the stage. The Timeline repeats the message flow, so it is
// closed under the flow until the visitor opens it there.
func (w *Workspace) VisibleFolds() Folds {
	folds := w.Fold
	if w.PlaygroundStage() == scenario.StageFlow {
		folds.Timeline = !w.opensTimelineUnderFlow
	}
	return folds
}

// ToggleTimeline opens or closes the Timeline, either under the message flow or under all other pictures.
func (w *Workspace) ToggleTimeline() {
	if w.PlaygroundStage() == scenario.StageFlow {
		w.opensTimelineUnderFlow = !w.opensTimelineUnderFlow
	} else {
		w.ToggleFold("timeline")
	}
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

// ShowFigureParts shows the parts in a comma-separated list, and folds the others away.
func (l *Layout) ShowFigureParts(list string) {
	shows := func(part string) bool { return slices.Contains(strings.Split(list, ","), part) }
	l.Fold.Logs = !shows("logs")
	l.Fold.Timeline = !shows("timeline")
	l.Fold.Panels = !shows("feed") && !shows("inspector") && !shows("pseudocode")

	switch {
	case shows("inspector"):
		l.Tab = TabInspect
	case shows("pseudocode"):
		l.Tab = TabCode
	case shows("feed") && !shows("logs"):
		l.Tab = TabEvents
	default:
		l.Tab = TabLogs
	}
}

// Tabs returns the tabs of the side panel that have something to show about the run.
func (w *Workspace) Tabs() []TabGroup {
	s := w.Side()
	logs, events := []Tab{TabLogs}, []Tab{TabEvents}
	state, rules := []Tab{TabStore, TabInspect, TabClients}, []Tab{TabRules, TabCode}
	settings := []Tab{TabParameters}
	if w.Narrow {
		events = append(events, TabTimeline)
	}
	if s.HasPlugin() {
		rules = []Tab{TabEngine}
	}
	if w.OffersSource(s) {
		rules = append(rules, TabSource)
	}
	if w.Player.IsComparing() {
		state = slices.Insert(state, 0, TabCompare)
	}
	tabs := []TabGroup{{"logs", logs}, {"events", events}, {"state", state}, {"rules", rules}, {"settings", settings}}
	return slices.DeleteFunc(tabs, func(g TabGroup) bool { return g.Pages == nil })
}

// PressTab shows the first page of a tab. On a narrow screen, the tab that is already chosen raises or lowers the sheet.
func (w *Workspace) PressTab(tab TabGroup) {
	if w.Narrow && slices.Contains(tab.Pages, w.VisibleTab()) {
		w.IsSheetUp = !w.IsSheetUp
	} else {
		w.ShowTab(tab.Pages[0])
	}
}

// VisibleTab returns the page that the visitor has chosen, or a related one if the run does not have it.
func (w *Workspace) VisibleTab() Tab {
	candidates := []Tab{w.Tab}
	switch w.Tab {
	case TabRules, TabCode, TabSource, TabEngine:
		candidates = append(candidates, TabEngine, TabRules, TabCode)
	case TabTimeline:
		candidates = append(candidates, TabEvents)
	}
	tabs := w.Tabs()
	for _, t := range candidates {
		if slices.ContainsFunc(tabs, func(g TabGroup) bool { return slices.Contains(g.Pages, t) }) {
			return t
		}
	}
	return TabLogs
}

// IsPanelVisible reports whether the picture t is visible. t must be TabLogs or TabTimeline.
func (w *Workspace) IsPanelVisible(t Tab) bool {
	switch {
	case w.Traits().HasSidePanel && (t == TabLogs || w.Narrow):
		return w.VisibleTab() == t && (w.IsSheetUp || !w.Narrow)
	case t == TabLogs:
		return !w.Fold.Logs
	}
	return !w.VisibleFolds().Timeline
}
