package slide

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"image"
	"image/gif"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
)

const (
	frameTime        = 80 * consensus.Millisecond
	delayUnit        = 10 * consensus.Millisecond // of the GIF format
	restMin          = consensus.Second           // at a subtitle, so that the reader sees the moment that it describes
	motionSecondsMax = 60                         // pauses cost nothing, so they do not count
)

// GIF is an animation that is being encoded. It advances one frame at a time, so the caller can show progress or give up.
type GIF struct {
	slide    Slide
	frames   []frame
	done     int
	previous *image.RGBA
	file     []byte
}

// frame is one picture of a GIF.
type frame struct {
	at      consensus.Time
	caption string
	rest    consensus.Duration // 0 while the run moves
}

// NewGIF plans a looping animation at the pace of a figure, multiplied by speedup, which must be positive. Where that would
// be too fast to follow, it takes the pace of the playground. It shows each [playback.Subtitle], and rests at the end.
// If the range is too long, the error names the limit and an end that fits.
func NewGIF(s Slide, speedup float64) (*GIF, error) {
	step := consensus.Duration(speedup * float64(frameTime))
	moments := []consensus.Time{s.From}
	for t := s.From; t < s.Until; {
		start, stop := t, s.Until
		for _, marker := range s.Markers {
			if marker.At > t {
				stop = min(stop, marker.At)
			}
		}

		planned, canFollow := playback.PlanLegs(s.Run, start, stop)
		pacer := playback.Pacer{Runs: []*view.Run{s.Run}, Speed: playback.SpeedDefault, End: stop}
		for t < stop {
			if consensus.Duration(len(moments))*frameTime > motionSecondsMax*consensus.Second {
				// The last leg of a range is slow, so ending there takes a few more frames than passing through.
				fits := moments[len(moments)*9/10]
				if canFollow && start > s.From { // a part of these legs may take as long as all of them
					fits = start
				}
				return nil, phrase.Errorf("a GIF holds at most {1} seconds of motion: start later, or end by {2}",
					strconv.Itoa(motionSecondsMax), scenario.FormatSpan(fits-fits%consensus.Millisecond))
			}

			legs := slices.Values(planned)
			if !canFollow {
				legs = pacer.Legs(t)
			}
			t, _ = playback.Play(legs, t, step)
			moments = append(moments, t)
		}
	}
	return &GIF{slide: s, frames: s.planFrames(moments)}, nil
}

// planFrames adds the subtitles and rests to ascending moments, which include those of the markers. A subtitle stays
// until the next one, so the picture rests only for the reading time that the motion does not cover.
func (s *Slide) planFrames(moments []consensus.Time) []frame {
	frames := make([]frame, len(moments))
	for i, t := range moments {
		frames[i].at = t
	}
	next := len(frames) - 1 // the next rest
	frames[next].rest = playback.LoopPauseMin
	for _, subtitle := range slices.Backward(playback.Subtitles(s.Run.Lang, s.Markers, s.From, s.Until)) {
		first := slices.Index(moments, subtitle.At)
		for i := first; i < len(frames) && frames[i].caption == ""; i++ {
			frames[i].caption = subtitle.Text
		}
		if first > 0 || next == 0 {
			motion := consensus.Duration(max(next-first-1, 0)) * frameTime
			frames[first].rest = max(restMin, subtitle.RealTime-motion)
			next = first
			continue
		}
		opening := make([]frame, (subtitle.RealTime+frameTime-1)/frameTime)
		replaced := min(next, len(opening))
		for i := range opening {
			k, part := i*replaced/len(opening), i*replaced%len(opening)
			between := (moments[k+1] - moments[k]) * consensus.Duration(part) / consensus.Duration(len(opening))
			opening[i] = frame{at: moments[k] + between, caption: subtitle.Text}
		}
		frames = slices.Replace(frames, 0, replaced, opening...)
	}
	return frames
}

// Progress returns how many frames are encoded, and how many there are.
func (g *GIF) Progress() (done, total int) { return g.done, len(g.frames) }

// The parts of a GIF file around its frames (GIF89a, sections 17, 18, 26 and 27).
const (
	headerSize  = 13 // without a global color table
	loopForever = "\x21\xff\x0bNETSCAPE2.0\x03\x01\x00\x00\x00"
	trailer     = ';'
)

// Step encodes the next frame. After the last one it returns the file, and must not be called again.
func (g *GIF) Step() (file []byte, err error) {
	s, f := &g.slide, g.frames[g.done]
	picture := s.renderFrame(s.Run.CursorAt(f.at), f.caption, f.rest > 0)
	changes := picture
	if g.previous != nil {
		changes = FindChanges(g.previous, picture)
	}
	// Package gif wants all frames at once, which would take hundreds of megabytes. So each is encoded as a file of its
	// own, and the files are joined.
	var b bytes.Buffer
	err = gif.EncodeAll(&b, &gif.GIF{
		Image: []*image.Paletted{ReduceColors(changes)}, Delay: []int{int(max(f.rest, frameTime) / delayUnit)},
		Disposal: []byte{gif.DisposalNone}, Config: image.Config{Width: s.Width, Height: s.Height},
	})
	if err != nil {
		return nil, err
	}
	if header := b.Next(headerSize); g.done == 0 {
		g.file = append(bytes.Clone(header), loopForever...)
	}
	g.file = append(g.file, b.Next(b.Len()-1)...)
	g.previous = picture
	if g.done++; g.done < len(g.frames) {
		return nil, nil
	}
	return append(g.file, trailer), nil
}

// FindChanges returns the pixels of next that differ from old, cropped to their bounds, on a transparent background. If
// there are none, it returns one transparent pixel, since a frame cannot be empty.
func FindChanges(old, next *image.RGBA) *image.RGBA {
	var changed []image.Point
	var bounds image.Rectangle
	for y := range next.Rect.Dy() {
		before := old.Pix[y*old.Stride:][:old.Stride]
		after := next.Pix[y*next.Stride:][:next.Stride]
		for i := 0; i < len(after); i += 4 {
			if binary.LittleEndian.Uint32(before[i:]) != binary.LittleEndian.Uint32(after[i:]) {
				changed = append(changed, image.Pt(i/4, y))
				bounds = bounds.Union(image.Rect(i/4, y, i/4+1, y+1))
			}
		}
	}

	changes := image.NewRGBA(cmp.Or(bounds, image.Rect(0, 0, 1, 1)))
	for _, p := range changed {
		changes.SetRGBA(p.X, p.Y, next.RGBAAt(p.X, p.Y))
	}
	return changes
}
