package share

import (
	"parley/consensus/frame"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Kinds are the formats in which a run can be exported, in the order of the dialog. Each has a name, a file name and a
// media type.
var Kinds = [...]struct{ Name, File, Type string }{
	{"ring", "parley-ring.svg", "image/svg+xml"},
	{"diagram", "parley-diagram.svg", "image/svg+xml"},
	{"moving", "parley-moving.svg", "image/svg+xml"},
	{"mermaid", "parley.mmd", "text/plain"},
	{"shiviz", "parley-shiviz.log", "text/plain"},
	{"json", "parley.jsonl", "application/json"},
}

// Order describes a file to export.
type Order struct {
	Kind, File, Type string // an element of Kinds
	Scene            view.Scene
	From, Until      int64 // the stretch that the diagram shows, ns
}

// Export offers the run as a file of the kind with this name. Depending on the kind, the file has the current moment,
// the time range of the diagram, or everything that was seen so far.
func (s *Share) Export(name string, seen view.Scene) {
	if s.Outside == nil || seen.Run.Protocol == nil {
		return
	}
	for _, k := range Kinds {
		if k.Name != name {
			continue
		}
		s.ExportStatus = texts.Get("export.making")
		s.Outside.Make(s.Frames(s.player.Side()), Order{
			Kind: k.Name, File: k.File, Type: k.Type, Scene: seen,
			From: max(0, int64(seen.Left)), Until: int64(min(seen.Left+seen.Span, seen.Frontier)),
		}, func(why string) {
			s.ExportStatus = ""
			if why != "" {
				s.ExportStatus = texts.Get("export.wrong", "why", why)
			}
		})
	}
}

// Frames encodes a run as the frames that a worker would send for it.
func (s *Share) Frames(side *player.Side) [][]byte {
	opened := frame.Opened{Protocol: *side.Run.Protocol, Machine: *side.Run.Machine, Script: side.Script, Setup: side.Run.Setup, Title: s.Title, Markers: s.player.Markers}
	frames := [][]byte{frame.Append(nil, 0, opened)}
	if side.Traced {
		frames = append(frames, frame.Append(nil, 0, side.Run.Source))
	}
	return append(frames, view.Frames(side.Run.Trace())...)
}

// SaveRecording offers the recording as a file.
func (s *Share) SaveRecording() {
	if s.Outside != nil && s.HasLink {
		s.Outside.Save("parley.txt", "text/plain", s.Link.Text)
	}
}
