package live

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
)

// NewGame begins the game "Who is it?" for everybody, if this member is an owner.
func (r *Room) NewGame() { r.sendAsOwner(frame.Conduct{Verb: frame.NewGame}) }

// AdvanceGame takes the game to its next stage. When it is over, it begins another one.
func (r *Room) AdvanceGame() {
	if r.Now.Game == frame.GameOver {
		r.NewGame()
	} else {
		r.sendAsOwner(frame.Conduct{Verb: frame.GameOn})
	}
}

// Betray sets how the traitor's node lies to another one.
func (r *Room) Betray(lie consensus.Lie, to consensus.NodeID) {
	r.Sides[0].Send(frame.NewActLine(scenario.NewLiar(r.Seat(), lie, consensus.SetOf(to))))
}

// PlayBack plays the run from its beginning, for this viewer alone.
func (r *Room) PlayBack() {
	r.JumpTo(0)
	r.Playing = true
}
