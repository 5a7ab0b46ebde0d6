package live

import (
	"errors"

	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/registry"
	"parley/consensus/replay/rerun"
	"parley/consensus/scenario"
	"parley/wasm/engine/runner"
)

// A room can have one run after another (frame.Load), and keeps the scripts of earlier runs. The relay understands
// only scripts. So the worker converts links and recordings to scripts, and scripts to links.

// scriptMax is the largest size of a script in a frame for the relay, in bytes. The rest of the frame needs 16.
const scriptMax = hosting.SizeMax - 16

// load asks the room for another run.
func (w *Worker) load(request uint32, f frame.Load) {
	rec, _, err := runner.ReadLink(f.Script)
	script := rec.Script.String()
	if err == nil && len(script) > scriptMax {
		err = errors.New("this run is too large for a room")
	}
	if err != nil {
		w.refuse(request, err)
		return
	}
	w.forwardToRoom(request, frame.Load{Script: script, Lesson: f.Lesson})
}

// link makes a link to an earlier run of the room. It runs the script once, and compares the digests.
func link(p frame.Past) frame.Frame {
	s, err := scenario.ParseFor(p.Script, registry.Known())
	if err != nil {
		return runner.Refusal(err)
	}
	c, err := registry.Config(s.Setup)
	if err != nil {
		return runner.Refusal(err)
	}
	r, err := rerun.Record(s, c, p.End, 0)
	if err == nil && uint64(r.Digest) != p.Digest {
		err = errors.New("this browser gets another run than the room had")
	}
	if err != nil {
		return runner.Refusal(err)
	}
	return runner.LinkOf(&r)
}
