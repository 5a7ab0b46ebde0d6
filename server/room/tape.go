package room

import (
	"bufio"
	"bytes"
	"compress/flate"
	"encoding/binary"
	"io"

	"parley/consensus"
	"parley/consensus/hosting"
	"parley/consensus/sim"
)

// tape holds the effects of all steps of own engines, in the order in which the World took them. The relay cannot compute
// them again, so a room that is restored reads them from here.
type tape struct {
	deflated   bytes.Buffer  // DEFLATE without a final block; each step is its length as a varint, then its effects
	compressor *flate.Writer // nil before the first step that is added
	rawBytes   int           // the size of the effects before compression
	unsaved    bool          // the room's record lacks some steps
}

const (
	// tapeBytesPerSecond limits how many bytes of tape a room writes to the store in a second. See flushInterval.
	tapeBytesPerSecond = 4 << 20
	// compressorBytes is the memory of a flate.Writer.
	compressorBytes = 1 << 20
	// compressionLevel is low, because the default level takes ten times as long for bytes that an attacker has chosen.
	compressionLevel = 4
)

// add adds the effects of a step, and returns by how many bytes the tape has grown.
func (t *tape) add(fx *consensus.Effects) int {
	if t.compressor == nil {
		t.compressor, _ = flate.NewWriter(&t.deflated, compressionLevel) // fails only for an invalid level
	}
	sizeBefore := t.deflated.Len()
	encoded := hosting.AppendEffects(nil, fx)
	length := binary.AppendUvarint(nil, uint64(len(encoded)))
	_, _ = t.compressor.Write(append(length, encoded...)) // writing to a buffer cannot fail
	_ = t.compressor.Flush()
	t.rawBytes += len(encoded)
	t.unsaved = true
	return t.deflated.Len() - sizeBefore
}

// readStep returns the effects of the next step of a decompressed tape, or nil at its end.
func readStep(steps *bufio.Reader) *consensus.Effects {
	size, err := binary.ReadUvarint(steps)
	if err != nil || size > hosting.EffectsMax {
		return nil
	}
	b := make([]byte, size)
	if _, err := io.ReadFull(steps, b); err != nil {
		return nil
	}
	fx, _ := hosting.DecodeEffects(b) // the digest of the record shows if the tape was damaged
	return fx
}

// replayTape returns a function that does the next step of a stored run, and reports whether there was one. It calls
// beforeStep before each step of an engine. If the tape ends before the horizon, that step stays unfinished in
// currentWork.
func (r *Room) replayTape(rec *roomRecord, beforeStep func()) func() bool {
	r.tape.deflated.Write(rec.Tape)
	steps := bufio.NewReader(flate.NewReader(bytes.NewReader(rec.Tape)))
	return func() bool {
		w, more := r.world.StepOnce(rec.Horizon)
		if w == nil {
			return more
		}
		beforeStep()
		fx := readStep(steps)
		if fx == nil {
			r.currentWork = w
			return false
		}
		s := r.seat(w.Node)
		s.boot, s.seq = r.nextBootAndSeq(s, w)
		r.host.ioBytes += sim.BytesOfStep(&w.Input, fx)
		return r.world.Complete(w, fx) == nil
	}
}
