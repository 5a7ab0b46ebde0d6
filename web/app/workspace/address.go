package workspace

import (
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/texts"
)

// NewHistoryEntry is an argument of Platform.ShowAddress: the browser's current history entry is not replaced.
const NewHistoryEntry = false

// StartWithLink sets the link to open once the worker is ready. If address is "", the stored run is opened.
func (w *Workspace) StartWithLink(address string) {
	storedAddress, runWasChanged := w.Storage.Load(share.AddressKey), w.Storage.Load(share.ChangedKey) != ""
	if address == "" {
		if runWasChanged && storedAddress != "" {
			w.Share.Origin = &share.Origin{Address: storedAddress, ChangedBeforeReload: true}
		}
		return
	}
	w.Opening.Origin = &share.Origin{Address: address}
	if address == storedAddress && !runWasChanged && w.Storage.Load(storageKeyScript) != "" { // a reload
		w.Player.Goal = w.Store.loadGoal()
		w.Opening.Origin.StageBeforeReload = scenario.Stage(w.Storage.Load(storageKeyStage))
	}
}

// HasNoAddress reports whether the visitor's run has no address, because it is new or has been changed. The address bar
// must then be cleared.
func (w *Workspace) HasNoAddress() bool {
	showsTraceFromServer := w.Traces.address != "" && (w.Traces.AwaitsPart || w.Side().IsTrace)
	if showsTraceFromServer || !w.Store.showsOwnRun() || w.Opening.Origin != nil {
		return false
	}
	return w.Share.Origin == nil || w.Share.Origin.IsFile || w.Share.IsRunChanged()
}

// OpenAddress opens the run of an address, in place of the one that is shown.
func (w *Workspace) OpenAddress(address string) { w.OpenOrigin(&share.Origin{Address: address}) }

// OpenText opens a recording, or a script, as text.
func (w *Workspace) OpenText(text string) {
	if len(text) > frame.RecordingMax {
		w.Traces.Refuse(texts.Get("link.file.large"))
		return
	}
	if !w.loadShared(text, func() { w.OpenText(text) }) {
		w.OpenOrigin(&share.Origin{Address: strings.TrimRight(text, "\n") + "\n", IsFile: true})
	}
}

// BackToOrigin opens the link or file again, without the visitor's changes.
func (w *Workspace) BackToOrigin() {
	if o := w.Share.Origin; w.Share.IsRunChanged() && w.Player.Phase() == player.Running {
		w.OpenOrigin(&share.Origin{Address: o.Address, IsFile: o.IsFile})
	}
}

// OpenHistoryScript opens the script of a history entry at the goal, or the default run if script is "". address is
// the link from which the visitor began, or "".
func (w *Workspace) OpenHistoryScript(address, script string, goal *player.Goal) {
	w.LeaveRun()
	w.Opening.Origin, w.Share.Origin = nil, nil // a link that was still loading is abandoned
	w.Player.Goal, w.ChosenStage = goal, ""
	if script == "" {
		script = defaultScript()
		w.Player.Goal = nil
	}
	if address != "" {
		w.Share.Origin = &share.Origin{Address: address, ChangedBeforeReload: true}
	}
	w.OpenScript(w.Player.Sides[0], script)
}

// HistoryEntry returns the arguments with which RestoreHistoryEntry restores the run. The script is "" if the run is
// that of its address.
func (w *Workspace) HistoryEntry() (origin, script string, cursor, frontier consensus.Time) {
	if o := w.Share.Origin; (o == nil || w.Share.IsRunChanged()) && !w.Side().IsTrace {
		script = w.Player.Sides[0].Script
		if o != nil && !o.IsFile {
			origin = o.Address
		}
	}
	return origin, script, w.Player.T(), w.Player.End()
}

// ToggleShareRun opens or closes the dialog that shares the run at the current moment.
func (w *Workspace) ToggleShareRun() {
	if w.Share.IsOpen || w.Player.Phase() != player.Running || !w.Traits().HasShareButton && !w.Traits().IsNarrated {
		w.Share.IsOpen = false
		return
	}
	w.Pause()
	w.Player.RoundCursor() // the link contains the current moment
	w.CloseDialogs()
	w.Share.Stage = w.Stage(w.Player.Sides[0])
	w.Share.OpenForRun(w.End(), w.Store.showsOwnRun())
}

// SetRunTitle sets the title that was typed, and makes the link again.
func (w *Workspace) SetRunTitle(text string) { w.Share.SetTitle(text, w.End(), w.Store.showsOwnRun()) }

// Pause pauses the run until the next action, if the visitor owns it.
func (w *Workspace) Pause() {
	wasHeld := w.Player.IsHeld()
	if w.Player.IsPlaying() && w.Traits().CanEdit {
		w.TogglePlay()
	}
	if !wasHeld && w.Player.IsHeld() {
		w.Player.SetPlaying(false)
	}
}

// PlayScenario plays a scenario that comes with Parley, at its own address. The visitor can return to their own run.
func (w *Workspace) PlayScenario(name string) {
	if name == "" || w.Player.Phase() != player.Running {
		return
	}
	if w.loadShared("s="+name, func() { w.PlayScenario(name) }) {
		return
	}
	if w.Platform != nil {
		w.Platform.ShowAddress("#s="+name, NewHistoryEntry)
	}
	w.OpenAddress("s=" + name)
}
