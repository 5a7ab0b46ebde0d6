package live

import (
	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
)

// NewGame begins the game "Who is it?" for everybody, if this member is an owner.
func (r *Room) NewGame() { r.sendAsOwner(frame.Conduct{Verb: frame.NewGame}) }

// AdvanceGame takes the game to its next stage. If the game is over, it begins a new one.
func (r *Room) AdvanceGame() {
	if r.Status.Game == frame.GameOver {
		r.NewGame()
	} else {
		r.sendAsOwner(frame.Conduct{Verb: frame.NextGameStage})
	}
}

// SetLie sets how this member's node lies to another node. The member must be the traitor of the game.
func (r *Room) SetLie(lie consensus.Lie, to consensus.NodeID) {
	r.Sides[0].Send(frame.NewActLine(scenario.NewLiar(r.MyNode(), lie, consensus.SetOf(to))))
}

// PlayFromStart plays the run from its beginning, for this viewer alone.
func (r *Room) PlayFromStart() {
	r.JumpTo(0)
	r.Playing = true
}
