package tools

import (
	"parley/live/frame"
	"parley/web/app/jobs"
	"parley/web/app/player"
	"parley/web/app/workspace"
)

// WhatIf is the dialog that replays the faults of a run with other settings. The replays run only while it is open.
type WhatIf struct {
	Open       bool
	Side       int       // whose run is replayed
	Job        *jobs.Job // nil while a room's recording is on its way, or if there is a Problem
	Problem    string    // why the run cannot be replayed
	IsUnfolded bool      // the changes that make no difference are shown

	ws   *workspace.Workspace
	pool *jobs.Pool
}

// NewWhatIf returns the closed dialog. It closes again whenever the run that it describes is replaced.
func NewWhatIf(w *workspace.Workspace, pool *jobs.Pool) *WhatIf {
	d := &WhatIf{ws: w, pool: pool}
	w.Subscribe(func(e workspace.Event) {
		switch e.(type) {
		case workspace.RunLeft, workspace.RunReplaced, workspace.RunOpened, workspace.ModeChanged, workspace.Acted, workspace.DialogsClosed:
			d.Close()
		}
	})
	return d
}

// TryEachChange opens the dialog, and replays the run of a side once for each single change.
func (d *WhatIf) TryEachChange(s *player.Side) {
	w := d.ws
	if w.Player.Phase() != player.Running {
		return
	}
	d.show(s)
	until := w.RunEnd()
	if w.Traits().CanEdit {
		d.start(frame.Job{Kind: frame.WhatIf, Script: s.Script, Until: until})
		return
	}
	// In a class, only the worker knows everybody's actions.
	w.Share.RequestLink(until, func(link frame.Link) {
		if d.Open {
			d.start(frame.Job{Kind: frame.WhatIf, Script: link.Text, Until: until})
		}
	}, func(why string) { d.Problem = why })
}

// TryOffer opens the dialog, and replays the focused run with the settings that the visitor has just changed.
func (d *WhatIf) TryOffer() {
	if offer := d.ws.Replay.Offer(); offer != nil {
		d.show(d.ws.Side())
		d.start(frame.Job{Kind: frame.WhatIf, Script: offer.Script, Until: offer.Until, Change: offer.Change})
	}
}

func (d *WhatIf) show(s *player.Side) {
	d.ws.CloseDialogs()
	d.ws.Pause()
	d.Open, d.Side = true, s.Number
}

// start begins or continues the replays, unless their table is still there.
func (d *WhatIf) start(request frame.Job) {
	if j := d.pool.Job(request); j == nil || !j.Done {
		d.pool.Start(request)
	}
	d.Job = d.pool.Job(request)
}

// IsRunning reports whether rows are being computed.
func (d *WhatIf) IsRunning() bool { return d.Job != nil && d.pool.Running() == d.Job }

// StopOrContinue stops the replays and keeps the rows so far, or continues them. After a failure, it starts over.
func (d *WhatIf) StopOrContinue() {
	if d.IsRunning() {
		d.pool.Stop()
	} else if d.Job != nil {
		d.start(d.Job.Job)
	}
}

// ToggleFold shows or hides the changes that make no difference.
func (d *WhatIf) ToggleFold() { d.IsUnfolded = !d.IsUnfolded }

// Close closes the dialog, and stops the replays.
func (d *WhatIf) Close() {
	if d.IsRunning() {
		d.pool.Stop()
	}
	d.Open, d.Job, d.Problem, d.IsUnfolded = false, nil, "", false
}
