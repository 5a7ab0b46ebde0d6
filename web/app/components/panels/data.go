package panels

import (
	"parley/consensus"
	"parley/web/app/workspace"
	"parley/web/render/text/inspect"
	"parley/web/texts"
)

// Data is the panel with the contents of one node's state machine.
type Data struct {
	*workspace.Workspace
	ContentsTitle string // the heading of Contents, which names the node
	Contents      []inspect.RowGroup
}

// NewData returns the panel at the cursor. The focused side must have a run.
func NewData(w *workspace.Workspace) Data {
	s := w.Side()
	c := Data{Workspace: w}
	if id := s.ShownNode(); id != consensus.None {
		s.RequestDetail(id, 0) // the reply is shown with the next render
		if s.Detail.Node == id {
			c.ContentsTitle = texts.Get("store.holds", "node", id.String())
			c.Contents = inspect.MachineState(&s.Run, &s.Detail)
		}
	}
	return c
}
