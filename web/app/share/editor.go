package share

import "parley/consensus"

// EditorRequest is what the editor of figures is opened with.
type EditorRequest struct {
	Frames        [][]byte       // the run
	LinkCode      string         // may be followed by a view parameter
	ScenarioName  string         // "" unless the run is in the library of scenarios
	SiteURL       string         // the figure's addresses begin with it
	IsLocal       bool           // others cannot reach SiteURL
	PictureFormat string         // of the picture to show first, or "" to make a figure for an article
	Look          string         // see Share.Look
	Moment        consensus.Time // the moment that the page shows
	OnEdit        EditHandler    // nil if the page does not keep the edits
}

// An EditHandler is called after each edit of a figure. The link code holds the title and the captions.
type EditHandler func(linkCode, look string)

// OpenFigureEditor opens the editor of figures, and closes the dialog.
func (s *Share) OpenFigureEditor(isOwnRun bool) { s.openEditor(isOwnRun, "") }

// OpenPictureEditor is like OpenFigureEditor, but the editor shows a picture and saves it as a file.
func (s *Share) OpenPictureEditor(isOwnRun bool) { s.openEditor(isOwnRun, "svg") }

// ReopenFigure opens the editor with the visitor's own run up to a moment. The dialog is shown until the link is ready,
// and says why if there is none.
func (s *Share) ReopenFigure(until consensus.Time) {
	const isOwnRun = true
	s.openForRun(until, isOwnRun, func() {
		if s.IsOpen {
			s.OpenFigureEditor(isOwnRun)
		}
	})
}

func (s *Share) openEditor(isOwnRun bool, pictureFormat string) {
	s.whenRenewed(func() {
		s.IsOpen = false
		request := EditorRequest{
			Frames: s.encodeRun(s.Side()), LinkCode: s.Link.Code + s.Stage.LinkParameter(), ScenarioName: s.ScenarioName(),
			SiteURL: s.Site(), IsLocal: s.WhyUnreachable() != "", PictureFormat: pictureFormat, Moment: s.player.T(),
		}
		if s.SideIndex == 0 {
			request.Look = s.Look
		}
		if isOwnRun && !s.player.IsComparing() { // opening the edited run would end the comparison
			request.OnEdit = s.FollowEditor()
		}
		s.Platform.OpenFigureEditor(request)
	})
}
