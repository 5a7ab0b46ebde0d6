package runner

import (
	"parley/consensus"
	"parley/internal/frame"
)

// Record runs a script up to a moment, and returns the frames that a page and a worker would exchange for that: Ready,
// the commands Open and Advance, and their answers with one Head at the end. frame.ReadList decodes the result. A page
// plays the run from these frames while its worker is still loading (player.Side.PlayPrerecorded).
func Record(script string, until consensus.Time) ([]byte, error) {
	if _, err := newRun(script); err != nil {
		return nil, err
	}
	const request = 0 // the number that pairs a command with its answers
	var frames [][]byte
	r := New(func(b []byte) { frames = append(frames, b) })
	r.Ready()
	open, advance := frame.Open{Script: script}, frame.Advance{Until: until, EventLimit: frame.EventsMax}
	frames = append(frames, frame.Append(nil, request, open), frame.Append(nil, request, advance))
	r.Do(request, open)
	frames = frames[:len(frames)-1] // drop the Head of Open, because that of Advance follows
	r.Do(request, advance)
	return frame.AppendList(nil, frames...), nil
}
