package share

import (
	"cmp"

	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/render/export/snippet"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// ExportFormats are the formats in which a run can be exported, in the order of the dialog. Each has a name,
// the end of its file name, and a media type.
var ExportFormats = [...]struct{ Name, Suffix, Type string }{
	{"ring", "-ring.svg", "image/svg+xml"},
	{"flow", "-flow.svg", "image/svg+xml"},
	{"moving", "-moving.svg", "image/svg+xml"},
	{"mermaid", ".mmd", "text/plain"},
	{"json", ".jsonl", "application/json"},
}

// ExportRequest describes a file to export.
type ExportRequest struct {
	Format, FileName, MediaType string // from an element of ExportFormats
	Scene                       view.Scene
	From, Until                 int64 // the time range of the timeline, in ns
}

// Export offers the run as a file in the format with this name. Depending on the format, the file has the current moment,
// the time range of the timeline, or the run as far as the visitor has seen it.
func (s *Share) Export(name string, scene view.Scene) {
	if !s.canDeliver() || scene.Run.Protocol == nil {
		return
	}
	for _, format := range ExportFormats {
		if format.Name != name {
			continue
		}

		from := max(0, scene.TimelineStart)
		until := min(scene.TimelineStart+scene.TimelineSpan, scene.Frontier)
		if scale := scene.TimelineScale; scale != nil && name == "moving" { // the folded heartbeats would exceed its limits
			from = until - (scale.Compress(until) - scale.Compress(from))
		}

		s.ExportStatus = texts.Get("export.making")
		s.Platform.ExportFile(s.encodeRun(s.Side()), ExportRequest{
			Format: format.Name, FileName: s.fileName() + format.Suffix, MediaType: format.Type, Scene: scene,
			From: int64(from), Until: int64(until),
		}, func(why string) {
			s.ExportStatus = ""
			if why != "" {
				s.ExportStatus = texts.Get("export.wrong", "why", why)
			}
		})
	}
}

// encodeRun encodes a run as the frames that a worker would send for it.
func (s *Share) encodeRun(side *player.Side) [][]byte {
	opened := frame.Opened{
		Protocol: *side.Run.Protocol, Machine: *side.Run.Machine, Script: side.Script, Setup: side.Run.Setup,
		Title: s.Title, Markers: s.markersOf(side),
	}
	const noRequest = 0 // the frames answer no request
	frames := [][]byte{frame.Append(nil, noRequest, opened)}
	frames = append(frames, view.EncodeFrames(side.Run.Trace())...)
	return append(frames, frame.Append(nil, noRequest, side.Run.Cutoff), frame.Append(nil, noRequest, side.Run.CheckedResponses()))
}

// SaveRecording offers the recording as a file, which is named after its title.
func (s *Share) SaveRecording() {
	s.whenRenewed(func() { s.Platform.SaveFile(s.fileName()+".txt", "text/plain", s.Link.Text) })
}

// fileName returns the beginning of the names of the run's files.
func (s *Share) fileName() string { return cmp.Or(snippet.FileName(texts.Say(s.Title)), "parley") }
