package player

import (
	"slices"

	"parley/internal/frame"
)

// The worker's program is as large as the rest of the page. So that a visitor need not wait for it to load, the site has
// a record of the worker's first answers (wasm/engine/runner.Record). The worker gets the same commands and
// takes over where the record ends. This works because the same script always gives the same run.

// PlayPrerecorded plays a record of the worker's first answers, if it belongs to the run that the page is opening. It passes
// the frames to the function receive, as if they came from the worker, which is still loading.
func (s *Side) PlayPrerecorded(record []byte, receive func(f frame.Frame, number uint32)) error {
	frames, err := frame.ReadList(record)
	if err != nil {
		return err
	}
	var openRequest, lastRequest uint32
	for _, b := range frames {
		_, f, err := frame.Decode(b)
		if err != nil {
			return err
		}
		switch f := f.(type) {
		case frame.Open:
			if openRequest = s.findOpenRequest(f); openRequest == 0 {
				return nil // the page opens another run: the worker will answer
			}
		case frame.Advance:
			lastRequest = s.port.Send(f)
		default:
			receive(f, openRequest)
		}
	}
	s.lastRecordedRequest = lastRequest
	return nil
}

// findOpenRequest returns the number of the pending request with this command, 0 if there is none.
func (s *Side) findOpenRequest(open frame.Open) uint32 {
	for number, r := range s.pending {
		if r.Command == open {
			return number
		}
	}
	return 0
}

// IsLoading reports whether the worker is still being loaded, while the run plays from a record.
func (s *Side) IsLoading() bool { return s.lastRecordedRequest != 0 }

// SkipIfPrerecorded reports whether a frame of the worker was already played from the record, so that the caller
// must skip it. After the last such frame, the side is no longer loading.
func (s *Side) SkipIfPrerecorded(f frame.Frame, request uint32) bool {
	if _, failed := f.(frame.Failed); failed || !s.IsLoading() || request > s.lastRecordedRequest {
		return false
	}
	if _, isHead := f.(frame.Head); isHead && request == s.lastRecordedRequest {
		s.lastRecordedRequest = 0
	}
	return true
}

// WaitsForWorker reports whether the visitor has acted while the worker is still loading. Playing then stops until
// the worker answers.
func (p *Player) WaitsForWorker() bool {
	return slices.ContainsFunc(p.Sides, func(s *Side) bool { return s.IsLoading() && s.HasPendingAction() })
}

// HasPendingAction reports whether an action waits for its answer.
func (s *Side) HasPendingAction() bool {
	for _, r := range s.pending {
		if _, ok := r.Command.(frame.ActLine); ok {
			return true
		}
	}
	return false
}
