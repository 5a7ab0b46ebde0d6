package export

import (
	"errors"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/internal/phrase"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/display"
	"parley/web/render/picture/scene"
	"parley/web/render/picture/timeline"
	"parley/web/render/text/wording"
)

// Size is the size of a picture in pixels. An SVG can be shown in any other size too.
type Size struct{ W, H float64 }

// TimelineWidth is the width of a timeline in a file of its own, unless its author chooses another.
const TimelineWidth = 800

// Bounds of the width and height that an author may choose, in pixels. The contents of an SVG may make it higher.
const (
	SizeMin = 200.
	SizeMax = 4000.
)

// clamped returns the size with both sides at least SizeMin.
func (s Size) clamped() Size { return Size{max(SizeMin, s.W), max(SizeMin, s.H)} }

// CheckForPNG returns an error if the labels of a timeline have made it too high for a PNG, which takes memory for each pixel.
// The error is a sentence without a full stop.
func (s Size) CheckForPNG() error {
	if s.H > SizeMax {
		return phrase.Errorf("the labels need a height above {1}, too much for a PNG: choose SVG, or a shorter time range",
			strconv.Itoa(SizeMax))
	}
	return nil
}

// describePicture returns the title and the colors of a picture.
func describePicture(s *view.Scene, scheme display.Scheme, timeLabel string) display.Document {
	title := s.Run.Protocol.Title + ", " + timeLabel
	if s.TimelineTexts != nil && s.TimelineTexts.Title != "" {
		return display.Document{Title: s.TimelineTexts.Title, Description: title, Scheme: scheme}
	}
	return display.Document{Title: title, Scheme: scheme}
}

// Picture returns one of scene.Pictures as a standalone SVG file. The timeline and the message flow show the scene's time
// range, and the others its moment. For the message flow, size is as in scene.FlowForPrint.
func Picture(part string, s view.Scene, size Size, scheme display.Scheme) []byte {
	if part == "flow" {
		printed, w, h := scene.FlowForPrint(s, size.W, size.H)
		return scene.SVG(part, printed, w, h, describePicture(&s, scheme, Range{s.FlowStart, s.Cursor.T}.text(s.Run)))
	}
	size = size.clamped()
	timeLabel := wording.FormatTime(s.Run, s.Cursor.T)
	if part == "timeline" {
		timeLabel = Range{s.TimelineStart, s.TimelineStart + s.TimelineSpan}.text(s.Run)
	}
	return scene.SVG(part, s, size.W, size.H, describePicture(&s, scheme, timeLabel))
}

// TimelineForPrint returns the scene and the size of a file that has only the timeline of a time range, with the title and
// the captions. The picture is as high as its contents need if size has no height, or too little.
func TimelineForPrint(s view.Scene, r Range, notes Annotations, size Size) (view.Scene, Size) {
	s.TimelineStart, s.TimelineSpan = r.From, max(r.Until-r.From, consensus.Millisecond)
	s.Cursor, s.Frontier = s.Run.CursorAt(r.Until), r.Until // so the whole range is drawn as past
	s.TimelineMarkers = &notes.Markers

	size.H = timeline.PrepareForPrint(&s, notes.Title, size.W, size.H)
	return s, size.clamped()
}

// MovingPicture returns the cluster over a time range as a standalone SVG file that moves without a
// script. The captions of the markers appear below it, in addition to size. The error is a sentence without a full stop.
func MovingPicture(s view.Scene, r Range, markers []scenario.Marker, size Size, scheme display.Scheme) ([]byte, error) {
	if !cluster.CanAnimate(&s) {
		return nil, errors.New("an SVG animates only the ring and the rows: choose one of them, or export a GIF")
	}
	s.Emphasis = view.Emphasis{} // it belongs to one moment
	size = size.clamped()
	picture := describePicture(&s, scheme, r.text(s.Run))
	s.Captions = &markers
	subtitles := playback.Subtitles(s.Run.Lang, markers, r.From, r.Until)
	return cluster.Animate(s, size.W, size.H, cluster.Animation{Document: picture, From: r.From, Until: r.Until, Subtitles: subtitles})
}
