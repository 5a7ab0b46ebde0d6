package components

import (
	"parley/consensus"
	"parley/consensus/scenario"
	"parley/web/live"
	"parley/web/page"
	"parley/web/texts"
	"parley/web/view"
)

// Loader is the dialog that takes the file of an own engine.
type Loader struct {
	*page.Page
	Heading, Description string
	Status               string // says that a file is being compiled, or that it is not the file that the run needs
	RunOtherFileLabel    string // the label of the button that runs the script with that other file; "" for none
}

func newLoader(p *page.Page) Loader {
	c := Loader{Page: p, Heading: texts.Get("own.title"), Description: texts.Get("own.says")}
	if needed := p.Own.Needed; needed != nil {
		c.Heading, c.Description = texts.Get("own.needed"), texts.Get("own.needed.says", "digest", scenario.FormatFile(needed.Digest))
		if needed.Other != 0 && p.Own.Problem == "" {
			name := p.Player.FileName(needed.Other)
			c.Status, c.RunOtherFileLabel = texts.Get("own.other", "name", name, "digest", scenario.FormatFile(needed.Other)), texts.Get("own.run-other")
		}
	}
	if p.HasRoomEngines() {
		c.Heading, c.Description = texts.Get("room.bring.title"), texts.Get("room.bring.text", "node", p.Room().Seat().String())
		if p.Room().Seat() == consensus.None {
			c.Description = texts.Get("room.bring.no-node")
		}
	}
	if p.Own.Loading != "" {
		c.Status, c.RunOtherFileLabel = texts.Get("own.loading", "name", p.Own.Loading), ""
	}
	return c
}

// Engine is the panel about an own engine. It replaces the rules and the pseudocode.
type Engine struct {
	*page.Page
	Name, Digest string
	Hunt         Hunt
	Judging      Judging
	HaltReason   string    // why the engine has ended the run; "" if it has not
	Trap         view.Trap // the last trap up to the moment that is shown; its Report is "" if there is none

	Nodes        []NodeEngine // in a room whose members bring their own engines
	NewBuildHint string       // what happens to a new build; "" if none can be chosen
}

// NodeEngine is the file that a node of a room runs.
type NodeEngine struct {
	SeatRow
	Digest  string
	Failure string // why the node crashed, in one or more lines; "" if it did not
}

func newEngine(p *page.Page) Engine {
	s := p.Side()
	c := Engine{Page: p, Name: s.Title(), Digest: texts.Get("own.digest", "digest", scenario.FormatFile(s.Run.Setup.File)), Hunt: newHunt(p), Judging: newJudging(p)}
	if p.HasRoomEngines() {
		c.adaptToRoom(p.Room())
		return c
	}
	if p.Traits().Own {
		c.NewBuildHint = texts.Get("own.new-build.says")
	}
	c.Trap, _ = s.Run.LastTrap(s.Cursor.Events, consensus.None)
	if s.Cursor.T >= s.Head.Time {
		c.HaltReason = s.Halted()
	}
	return c
}

// adaptToRoom lists the engines of the nodes as they are now. This member's nodes come first.
func (c *Engine) adaptToRoom(r *live.Room) {
	c.Digest = ""
	var others []NodeEngine
	for i, s := range r.Now.Seats {
		n := NodeEngine{SeatRow: seatRow(r, i), Failure: view.TrapReport(s.Failure)}
		if s.File.Digest != 0 {
			n.Digest = scenario.FormatFile(s.File.Digest)[:6] // six digits distinguish builds with the same name
		}
		if n.IsMine {
			c.Nodes, c.NewBuildHint = append(c.Nodes, n), texts.Get("room.new-build")
		} else {
			others = append(others, n)
		}
	}
	c.Nodes = append(c.Nodes, others...)
}
