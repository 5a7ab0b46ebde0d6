package workspace

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/web/app/player"
	"parley/web/render/model/playback"
	"parley/web/texts"
)

// Store saves the visitor's runs and preferences, and restores them after a reload.
type Store struct {
	ws                *Workspace
	storedValues      map[string]string  // the values that were stored last, by key
	sinceCursorStored consensus.Duration // in real time
}

// The storage keys for the run of this tab.
const (
	storageKeyScript       = "run.script"   // the recording, as text
	storageKeySecondScript = "run.beside"   // the recording of the second run of a comparison, if any
	storageKeyPreviousRun  = "run.earlier"  // the previous run: its cursor in ns, a newline, and its recording
	storageKeyAddedLoad    = "run.load"     // "yes" if Compare, not the visitor, started the built-in load
	storageKeySetAside     = "run.aside"    // the recording that Compare replaced with a new run, if any
	storageKeyCursor       = "run.cursor"   // the moment that was shown, ns
	storageKeyFrontier     = "run.frontier" // the latest moment that was shown, ns
	storageKeyStage        = "run.stage"    // Workspace.ChosenStage
	storageKeyPlaying      = "run.playing"  // "no" if the visitor paused it, "idle" if it waits for an action
)

// The storage keys for the visitor's preferences.
const (
	storageKeyFold     = "fold"
	storageKeyTheme    = "theme"
	storageKeySpeed    = "speed"
	storageKeyTab      = "tab"
	storageKeyHasActed = "broke" // the visitor has injected a fault, so hints are no longer shown

)

// restorePreferences restores the preferences of an earlier visit.
func (st *Store) restorePreferences() {
	st.ws.Layout.restore(st.ws.Storage)
	if v, err := strconv.Atoi(st.ws.Storage.Load(storageKeySpeed)); err == nil {
		st.ws.Player.SetSpeed(playback.Speed(v))
	}
	st.ws.HasActed = st.ws.Storage.Load(storageKeyHasActed) != ""
}

// shouldStoreRun reports whether the open run should be stored, so that a reload opens it again.
func (st *Store) shouldStoreRun() bool { return st.showsOwnRun() && !st.ws.Player.Sides[0].IsTrace }

// showsOwnRun reports whether the run that is shown is the one that the visitor works on. That is not the case in a
// lesson, for the result of a search, or while another run waits for the file of its engine.
func (st *Store) showsOwnRun() bool {
	inPlayground := st.ws.Player.Phase() == player.Running && st.ws.Traits().CanSimulate && !st.ws.Traits().IsNarrated
	return inPlayground && st.ws.Opening.Found == nil && st.ws.Opening.NeededFile == nil
}

// loadVersion returns the run that is stored for this tab, or a new run if there is none. If the page was opened with a
// story, this run is shown when the story ends.
func (st *Store) loadVersion() version {
	script, secondScript := st.ws.Storage.Load(storageKeyScript), st.ws.Storage.Load(storageKeySecondScript)
	switch {
	case script == "":
		return version{scripts: []string{defaultScript()}, goal: &player.Goal{AtOpening: true, Playing: true}}
	case secondScript == "":
		return version{scripts: []string{script}, goal: st.loadGoal()}
	}
	return version{scripts: []string{script, secondScript}, goal: st.loadGoal()}
}

// storeIfChanged writes a value only if it changed, because writing is slow. It reports whether it did.
func (st *Store) storeIfChanged(key, value string) bool {
	old, ok := st.storedValues[key]
	if ok && old == value {
		return false
	}
	st.storedValues[key] = value
	st.ws.Storage.Store(key, value)
	return true
}

// storeInterval is how often the moment of a playing run is stored, in real time. The browser may close the page without
// notice.
const storeInterval = consensus.Second

// storeScripts stores the recordings and their origin for this tab. When they have changed, it stores the moment too.
func (st *Store) storeScripts() {
	if !st.shouldStoreRun() {
		return
	}
	st.ws.Share.StoreOrigin()
	secondScript := ""
	if st.ws.Player.IsComparing() {
		secondScript = st.ws.Player.Sides[1].Script
	}
	firstChanged := st.storeIfChanged(storageKeyScript, st.ws.Player.Sides[0].Script)
	secondChanged := st.storeIfChanged(storageKeySecondScript, secondScript)
	st.storeIfChanged(storageKeyStage, string(st.ws.ChosenStage))
	st.storeIfChanged(storageKeyPreviousRun, st.encodePreviousRun())
	if firstChanged || secondChanged {
		st.storeMoment()
	}
}

// encodePreviousRun returns the value for storageKeyPreviousRun: the latest version in the undo history whose setup
// differs from that of the open run. It returns "" if there is none.
func (st *Store) encodePreviousRun() string {
	for _, past := range slices.Backward(st.ws.History.undoStack) {
		if setupOf(past.scripts[0]) != setupOf(st.ws.Player.Sides[0].Script) {
			return strconv.FormatInt(int64(past.goal.Cursor), 10) + "\n" + past.scripts[0]
		}
	}
	return ""
}

// setupOf returns the lines of a recording before its first action. Actions do not change them.
func setupOf(script string) string {
	setup, _, _ := strings.Cut(script, "\nat ")
	return strings.TrimSpace(setup)
}

// loadPreviousRun returns the run before the stored one as an undo history. It returns nil if there is no such run.
func (st *Store) loadPreviousRun() []version {
	cursorText, script, _ := strings.Cut(st.ws.Storage.Load(storageKeyPreviousRun), "\n")
	t, err := strconv.ParseInt(cursorText, 10, 64)
	if err != nil || t < 0 || script == "" {
		return nil
	}
	cursor := min(consensus.Time(t), scenario.RunMax)
	return []version{{scripts: []string{script}, goal: &player.Goal{Cursor: cursor, Frontier: cursor}}}
}

// SaveRun stores the run and the moment that is shown, for this tab.
func (st *Store) SaveRun() {
	if st.shouldStoreRun() {
		st.storeScripts()
		st.storeMoment()
	}
}

// storeMoment stores the cursor, the frontier, the speed, and whether the run plays.
func (st *Store) storeMoment() {
	st.sinceCursorStored = 0
	playing := "idle"
	if st.ws.Player.IsPlaying() {
		playing = "yes"
	} else if st.ws.Player.IsHeld() {
		playing = "no"
	}
	st.storeIfChanged(storageKeyCursor, strconv.FormatInt(int64(st.ws.Player.T()), 10))
	st.storeIfChanged(storageKeyFrontier, strconv.FormatInt(int64(st.ws.Player.End()), 10))
	st.storeIfChanged(storageKeyPlaying, playing)
	st.storeIfChanged(storageKeySpeed, strconv.Itoa(int(st.ws.Player.Speed)))
}

// restoreRun restores the moment, the undo history and the comparison of the run that is stored for this tab. It returns
// the recording for the caller to open, or "" if there is none.
func (st *Store) restoreRun() string {
	script := st.ws.Storage.Load(storageKeyScript)
	if script == "" {
		return ""
	}
	if st.ws.Player.Goal == nil {
		st.ws.Player.Goal = st.loadGoal()
	}
	st.ws.ChosenStage = scenario.Stage(st.ws.Storage.Load(storageKeyStage))
	st.ws.History.undoStack = st.loadPreviousRun()
	if st.ws.History.undoStack != nil {
		st.ws.History.OfferUndo(texts.Get("notice.earlier"))
	}
	if secondScript := st.ws.Storage.Load(storageKeySecondScript); secondScript != "" {
		st.ws.compareWith(secondScript)
	}
	return script
}

// loadGoal returns the moment of the run that is stored for this tab.
func (st *Store) loadGoal() *player.Goal {
	playing := st.ws.Storage.Load(storageKeyPlaying)
	return &player.Goal{
		Cursor:   st.loadTime(storageKeyCursor),
		Frontier: st.loadTime(storageKeyFrontier),
		Playing:  playing != "no" && playing != "idle",
		Held:     playing == "no",
	}
}

// loadTime returns the time that is stored under a key, or 0 if there is no valid one.
func (st *Store) loadTime(key string) consensus.Time {
	v, err := strconv.ParseInt(st.ws.Storage.Load(key), 10, 64)
	if err != nil || v < 0 {
		return 0
	}
	return min(consensus.Time(v), scenario.RunMax)
}
