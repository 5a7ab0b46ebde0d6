package player

import "parley/consensus/frame"

// The worker's program is as large as the rest of the page. The site therefore has a record of the worker's first
// answers (wasm/engine/runner.Record), so that a visitor need not wait for it. The worker gets the same commands and
// takes over where the record ends. This works because the same script always gives the same run.

// PlayAhead plays such a record if it belongs to the run that the page is opening. It passes the frames to receive as
// if they came from the worker, which is still loading.
func (s *Side) PlayAhead(record []byte, receive func(f frame.Frame, number uint32)) error {
	list, err := frame.List(record)
	if err != nil {
		return err
	}
	var opened, lastRequest uint32
	for _, b := range list {
		_, f, err := frame.Decode(b)
		if err != nil {
			return err
		}
		switch f := f.(type) {
		case frame.Open:
			if opened = s.openRequest(f); opened == 0 {
				return nil // the page opens another run: the worker will answer
			}
		case frame.Advance:
			lastRequest = s.link.Send(f)
		default:
			receive(f, opened)
		}
	}
	s.recordedUpTo = lastRequest
	return nil
}

// openRequest returns the number of the request that opens a script, 0 if there is none.
func (s *Side) openRequest(open frame.Open) uint32 {
	for number, r := range s.pending {
		if r.Command == open {
			return number
		}
	}
	return 0
}

// IsLoading reports whether the worker is still being loaded, while the run plays from a record.
func (s *Side) IsLoading() bool { return s.recordedUpTo != 0 }

// RepeatsRecord reports whether a frame of the worker only repeats what the record has said.
func (s *Side) RepeatsRecord(f frame.Frame, number uint32) bool {
	if _, failed := f.(frame.Failed); failed || number > s.recordedUpTo || s.recordedUpTo == 0 {
		return false
	}
	if _, last := f.(frame.Head); last && number == s.recordedUpTo {
		s.recordedUpTo = 0
	}
	return true
}

// WaitsForWorker reports whether the visitor has acted while the worker is still loading. Time then stands still until
// the worker answers.
func (p *Player) WaitsForWorker() bool {
	return !p.allSides(func(s *Side) bool { return !s.IsLoading() || !s.IsActing() })
}

// IsActing reports whether an action waits for its answer.
func (s *Side) IsActing() bool {
	for _, r := range s.pending {
		if _, ok := r.Command.(frame.ActLine); ok {
			return true
		}
	}
	return false
}
