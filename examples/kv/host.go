package main

import (
	"context"
	"fmt"
	"log"
	"time"

	"parley/consensus"
	"parley/consensus/spec"
)

// A host gives an engine a clock, a disk and a network. Only the goroutine
// that calls run touches the engine, so there are no locks.
type host struct {
	id      consensus.NodeID
	engine  consensus.Engine
	roles   []spec.RoleInfo
	disk    *disk
	network *network
	started time.Time
	timers  map[consensus.TimerID]time.Time // when each running timer expires

	inbox   chan consensus.Input // messages and requests
	queries chan chan<- string   // each one gets a line of status
}

// run starts the engine from the saved bytes of its disk, and feeds it one
// input at a time until ctx is canceled or a step fails.
func (h *host) run(ctx context.Context, saved []byte) error {
	err := h.step(consensus.Input{Kind: consensus.InputStart, Disk: saved})
	for err == nil {
		timer, expired := h.nextTimer()
		select {
		case in := <-h.inbox:
			err = h.step(in)
		case <-expired:
			delete(h.timers, timer)
			err = h.step(consensus.Input{Kind: consensus.InputTimer, Timer: timer})
		case answer := <-h.queries:
			answer <- h.status()
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return err
}

// step gives the engine one input and carries out the effects.
func (h *host) step(in consensus.Input) error {
	var out consensus.Effects // not reused: queued messages point into it
	in.Now = consensus.Time(time.Since(h.started))
	h.engine.Step(&in, &out)
	if out.Failure.Kind != consensus.NoFailure {
		return fmt.Errorf("step the engine: %s", out.Failure.Text)
	}

	// Persist before sending: a vote or an acknowledgment is a promise that
	// must survive a crash. A node that cannot write has to stop.
	if err := h.disk.write(out.Write, out.Replace); err != nil {
		return err
	}
	for _, m := range out.Messages {
		m.From = h.id
		h.network.send(m.To, packet{Message: &m})
	}
	for _, r := range out.Replies {
		h.network.send(h.network.home(r.Client), packet{Reply: &r})
	}
	for _, t := range out.Timers {
		if t.After < 0 {
			delete(h.timers, t.Timer)
		} else {
			h.timers[t.Timer] = time.Now().Add(time.Duration(t.After))
		}
	}
	for _, note := range out.Notes {
		if note.Kind == consensus.NoteRole {
			log.Println("became", h.roles[note.Sub].Name)
		}
	}
	if out.Confirm {
		return h.step(consensus.Input{Kind: consensus.InputDurable})
	}
	return nil
}

// nextTimer returns the timer that expires first, and a channel that fires then, or nil if no timer
// is running. Since run asks again after every step, a canceled timer can never fire late.
func (h *host) nextTimer() (next consensus.TimerID, expired <-chan time.Time) {
	if len(h.timers) == 0 {
		return 0, nil
	}
	var earliest time.Time
	for id, deadline := range h.timers {
		if earliest.IsZero() || deadline.Before(earliest) {
			next, earliest = id, deadline
		}
	}
	return next, time.After(time.Until(earliest))
}

// status describes this node's view of the cluster, which may be stale.
func (h *host) status() string {
	s := h.engine.Inspect()
	return fmt.Sprintf("node=%v role=%s leader=%v commit=%d", h.id, h.roles[s.Role].Name, s.Leader, s.Commit)
}
