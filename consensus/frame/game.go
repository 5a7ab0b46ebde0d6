package frame

// Game is the stage of the game "Who is it?" in a room. One member is secretly a traitor, whose node lies. The other
// members see only the messages of their own nodes, and have to find the traitor.
type Game uint8

// GameTurns is the number of turns of a game. In each turn a client sends one command.
const GameTurns = 4

// The stages, in their order. The turns lie between GameTraitorChosen and GameVote.
const (
	NoGame            Game = iota
	GameLobby              // the game has not begun
	GameTraitorChosen      // only the traitor has been informed

	GameVote = GameTraitorChosen + GameTurns + 1 // each member names a suspect
	GameOver = GameVote + 1                      // everybody gets the whole run
)

// IsSecret reports whether the relay hides the run. A tab then gets only the events of its own node.
func (g Game) IsSecret() bool { return g != NoGame && g != GameOver }

// Turn returns the number of the current turn, from 1. It is 0 before and after the turns.
func (g Game) Turn() int {
	if g <= GameTraitorChosen || g >= GameVote {
		return 0
	}
	return int(g - GameTraitorChosen)
}
