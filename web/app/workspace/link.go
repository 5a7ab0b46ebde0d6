package workspace

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/render/model/playback"
	"parley/web/texts"
)

// linkEventsMax limits how many events of a link's run are computed before the run is shown.
const linkEventsMax = 200_000

// OpenOrigin begins to open a link or a file.
func (w *Workspace) OpenOrigin(origin *share.Origin) {
	if w.ShowsRun() {
		w.Store.SaveRun()
		w.History.RememberRun()
	}
	w.Player.RestartIfLost()
	w.LeaveRun()
	w.Opening.Origin = origin
	w.Player.Goal = nil
	if w.Player.Sides[0].WorkerReady {
		w.OpenPendingOrigin()
	}
}

// ShowsRun reports whether a run is open, or was open when its worker was lost.
func (w *Workspace) ShowsRun() bool {
	return w.Player.Phase() == player.Running || w.Player.Phase() == player.Lost && w.Player.Sides[0].HasRun()
}

// OpenPendingOrigin asks the worker to open the link or file.
func (w *Workspace) OpenPendingOrigin() {
	s := w.Player.Sides[0]
	w.Player.Reset(s)
	w.Opening.SearchedDigests[0] = 0
	s.Request(player.Request{Command: frame.OpenLink{Link: w.Opening.Origin.Address}, OnRefusal: w.handleRefusedLink})
}

// handleRefusedLink reports why a link or file cannot be opened, and returns to the run that was open before.
// That run is paused, so that it does not pass for the linked one.
func (w *Workspace) handleRefusedLink(why string) {
	s, origin := w.Player.Sides[0], w.Opening.Origin
	if origin == nil { // the visitor has gone on to a lesson
		return
	}
	w.Opening.Origin, w.Player.Goal = nil, nil
	key := "link.refused"
	if origin.IsFile {
		key = "link.refused-file"
	}
	why = texts.Get(key, "why", why)
	if s.HasRun() {
		w.Player.Goal = w.Player.CurrentGoal(false /* playing */)
		w.OpenScript(s, s.Script)
	} else {
		w.Share.Origin = nil
		w.OpenFirstRun(s, why)
		w.Opening.Then = w.Pause
	}
	if !origin.IsFile && !w.Traits().IsFigure {
		why = texts.Join(why, texts.Get("link.refused.other-run"))
	}
	w.Player.Notify(player.Notice{Kind: player.NoticeError, Text: why, Stays: !origin.IsFile})
}

// handleLinked handles the worker's description of a link. The run follows in later frames.
func (w *Workspace) handleLinked(linked frame.Linked) {
	origin := w.Opening.Origin
	if origin == nil {
		if w.Share.Origin != nil {
			w.Share.Origin.LinkInfo = linked
		}
		return
	}
	w.Share.Origin = origin
	w.Opening.Origin = nil
	origin.LinkInfo = linked
	w.Player.OpeningEventsMax = linkEventsMax
	if w.Player.Goal == nil {
		w.Player.SetPlaying(false) // the visitor may have held the previous run, but not this one
		w.Player.Goal = &player.Goal{
			Cursor: linked.At, Frontier: max(linked.End, linked.At), Playing: !linked.HasAt, AtOpening: !linked.HasAt,
		}
	}
	views := strings.Join(linked.View, ",")
	_, stage := scenario.SplitViews(views)
	w.ChosenStage = cmp.Or(origin.StageBeforeReload, stage)
	onlyReplacesRing := views == string(stage) && stage != scenario.StageRing
	if views != "" && !onlyReplacesRing {
		w.ShowFigureParts(views)
	}
	switch {
	case w.Traits().IsFigure: // a figure shows what its author has chosen, and no story
	case namesFoundRun(origin.Address):
		w.Opening.Found = &FoundRun{Found: frame.Found{ViolatesInvariant: true}}
	case !origin.IsFile && !strings.Contains(origin.Address, showParameter):
		w.Opening.Then = func() { w.Publish(LinkShown{}) }
	}
}

// IsAtEndOfLink reports whether the playground rests at the moment of a link that was shared at the end of its run. Everything
// that the sender wanted to show then lies in the past, so the main button is Replay.
func (w *Workspace) IsAtEndOfLink() bool {
	p := w.Player
	if p.IsPlaying() || !w.Store.showsOwnRun() || w.Traits().IsFigure || !w.Share.ShowsOriginal() {
		return false
	}
	link := w.Share.Origin.LinkInfo
	return link.HasAt && link.At >= link.End && p.IsLive() && w.replayStart() < p.T() && p.T() <= link.At
}

// replayStart returns the moment from which a link is replayed.
func (w *Workspace) replayStart() consensus.Time { return playback.Opening(&w.Side().Run).T }

// namesFoundRun reports whether an address names a scenario of the library that a search has found.
func namesFoundRun(address string) bool {
	return strings.Contains(address, "-without-") || strings.Contains(address, "-lie-")
}
