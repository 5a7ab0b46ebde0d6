package page

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// The storage keys for the run of this tab.
const (
	keptScript   = "run.script"   // the recording, as text
	keptBeside   = "run.beside"   // the recording of the second run of a comparison, if any
	keptEarlier  = "run.earlier"  // the previous run: the moment at which it was left in ns, then its recording
	keptCursor   = "run.cursor"   // the moment that was shown, ns
	keptFrontier = "run.frontier" // the latest moment that was shown, ns
	keptPlaying  = "run.playing"  // "no" when it was paused
	keptWall     = "run.wall"     // the room whose wall this tab is
)

// The storage keys for the visitor's preferences.
const (
	keptFold     = "fold"
	keptTheme    = "theme"
	keptSpeed    = "speed"
	keptTab      = "tab"
	keptHasActed = "broke" // the visitor has injected a fault, so hints are no longer shown
	keptName     = "name"  // the visitor's name in rooms

	keptRunsNode = "runs" // the visitor runs a node in the rooms that they make

	keptHasLearned = "learns" // the visitor has begun a lesson, so the first one is no longer offered
)

// restoreChoices restores the preferences of an earlier visit.
func (p *Page) restoreChoices() {
	p.Layout.restore(p.storage)
	if v, err := strconv.Atoi(p.storage.Kept(keptSpeed)); err == nil {
		p.Player.SetSpeed(view.Speed(v))
	}
	p.HasActed = p.storage.Kept(keptHasActed) != ""
}

// shouldKeep reports whether the open run should be stored, so that a reload opens it again.
func (p *Page) shouldKeep() bool { return p.showsOwnRun() && !p.Player.Sides[0].Traced }

// showsOwnRun reports whether the run that is shown is the one that the visitor works on. That is not the case in a
// lesson, for the result of a search, or while another run waits for the file of its engine.
func (p *Page) showsOwnRun() bool {
	return p.Player.Phase == player.Running && p.Traits().Own && p.Lesson() == nil && p.foundRun == nil && p.Own.Needed == nil
}

// keptVersion returns the run that is stored for this tab, or a new run if there is none. A visitor who has opened the
// page at a story goes there after the story.
func (p *Page) keptVersion() version {
	script, beside := p.storage.Kept(keptScript), p.storage.Kept(keptBeside)
	switch {
	case script == "":
		return version{scripts: []string{defaultScript()}, at: &player.Goal{Opening: true, Playing: true}}
	case beside == "":
		return version{scripts: []string{script}, at: p.keptGoal()}
	}
	return version{scripts: []string{script, beside}, at: p.keptGoal()}
}

// keepIfChanged writes a value only if it changed, because writing is slow. It reports whether it did.
func (p *Page) keepIfChanged(key, value string) bool {
	old, ok := p.storedValues[key]
	if ok && old == value {
		return false
	}
	p.storedValues[key] = value
	p.storage.Keep(key, value)
	return true
}

// keepEvery is how often the moment of a playing run is stored, in real time. The browser may close the page without
// notice.
const keepEvery = consensus.Second

// keepScripts stores the recordings and their origin for this tab. When they have changed, it stores the moment too.
func (p *Page) keepScripts() {
	if !p.shouldKeep() {
		return
	}
	p.Share.KeepOrigin()
	beside := ""
	if p.Player.Comparing() {
		beside = p.Player.Sides[1].Script
	}
	changed := p.keepIfChanged(keptScript, p.Player.Sides[0].Script)
	changed = p.keepIfChanged(keptBeside, beside) || changed
	earlier := ""
	for _, past := range slices.Backward(p.history.past) {
		if setupOf(past.scripts[0]) != setupOf(p.Player.Sides[0].Script) {
			earlier = strconv.FormatInt(int64(past.at.Cursor), 10) + "\n" + past.scripts[0]
			break
		}
	}
	p.keepIfChanged(keptEarlier, earlier)
	if changed {
		p.keepMoment()
	}
}

// setupOf returns the lines of a recording before its first action. Acts do not change them.
func setupOf(script string) string {
	setup, _, _ := strings.Cut(script, "\nat ")
	return strings.TrimSpace(setup)
}

// keptEarlierRun returns the run before the stored one as an undo history. It returns nil if there is no such run.
func (p *Page) keptEarlierRun() []version {
	at, script, _ := strings.Cut(p.storage.Kept(keptEarlier), "\n")
	t, err := strconv.ParseInt(at, 10, 64)
	if err != nil || t < 0 || script == "" {
		return nil
	}
	left := min(consensus.Time(t), scenario.RunMax)
	return []version{{scripts: []string{script}, at: &player.Goal{Cursor: left, Frontier: left}}}
}

// Keep stores the run and the moment that is shown, for this tab.
func (p *Page) Keep() {
	if p.shouldKeep() {
		p.keepScripts()
		p.keepMoment()
	}
}

// keepMoment stores the cursor, the frontier, the speed, and whether the run plays.
func (p *Page) keepMoment() {
	p.sinceKept = 0
	playing := "no"
	if p.Player.Playing {
		playing = "yes"
	}
	p.keepIfChanged(keptCursor, strconv.FormatInt(int64(p.Player.T()), 10))
	p.keepIfChanged(keptFrontier, strconv.FormatInt(int64(p.Player.Frontier), 10))
	p.keepIfChanged(keptPlaying, playing)
	p.keepIfChanged(keptSpeed, strconv.Itoa(int(p.Player.Speed)))
}

// restoreKept returns the recording that was kept for this tab, or "". It also restores its moment and its comparison.
func (p *Page) restoreKept() string {
	script := p.storage.Kept(keptScript)
	if script == "" {
		return ""
	}
	if p.Player.Goal == nil {
		p.Player.Goal = p.keptGoal()
	}
	if p.history.past = p.keptEarlierRun(); p.history.past != nil {
		p.offerUndo(texts.Get("notice.earlier"))
	}
	if beside := p.storage.Kept(keptBeside); beside != "" {
		p.compareWith(beside)
	}
	return script
}

// keptGoal returns the moment of the run that was kept for this tab.
func (p *Page) keptGoal() *player.Goal {
	return &player.Goal{Cursor: p.keptTime(keptCursor), Frontier: p.keptTime(keptFrontier), Playing: p.storage.Kept(keptPlaying) != "no"}
}

// keptTime returns the time that is stored under a key, or 0 if there is no valid one.
func (p *Page) keptTime(key string) consensus.Time {
	v, err := strconv.ParseInt(p.storage.Kept(key), 10, 64)
	if err != nil || v < 0 {
		return 0
	}
	return min(consensus.Time(v), scenario.RunMax)
}
