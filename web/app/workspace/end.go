package workspace

import "parley/consensus"

// The open run has three ends, each at least as late as the one before. All may lie beyond what is computed.

// Horizon returns the latest moment to which the visitor has been, or to which a goal has led them.
func (w *Workspace) Horizon() consensus.Time {
	if w.Traits().IsInRoom {
		return w.Playback.End()
	}
	return w.Player.Horizon()
}

// ScriptEnd returns the end of the scrubber and of a link. After a walkthrough, the visitor may not have been there yet.
func (w *Workspace) ScriptEnd() consensus.Time {
	if !w.showsOrigin() {
		return w.Horizon()
	}
	return max(w.Horizon(), w.Player.Reachable(w.Share.Origin().LinkInfo.End))
}

// RunEnd returns the end of the overview and of what-if. As on the command line, a script without "for" goes on after its
// last line.
func (w *Workspace) RunEnd() consensus.Time {
	if !w.showsOrigin() {
		return w.Horizon()
	}
	return max(w.ScriptEnd(), w.Player.Reachable(w.Share.Origin().LinkInfo.RunEnd))
}

func (w *Workspace) showsOrigin() bool { return w.Share.ShowsOriginal() && !w.Traits().IsInRoom }

// jumpInScript shows a moment up to ScriptEnd.
func (w *Workspace) jumpInScript(t consensus.Time) {
	if t > w.Horizon() && w.showsOrigin() {
		w.Player.ExtendHorizon(min(t, w.ScriptEnd()))
	}
	w.Playback.JumpTo(t)
}
