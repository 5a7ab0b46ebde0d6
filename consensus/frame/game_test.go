package frame

import "testing"

func TestTurnsAndSecrecyOfEachStage(t *testing.T) {
	for g, want := range map[Game]struct {
		turn   int
		secret bool
	}{
		NoGame: {}, GameLobby: {0, true}, GameTraitorChosen: {0, true}, GameTraitorChosen + 1: {1, true},
		GameVote - 1: {GameTurns, true}, GameVote: {0, true}, GameOver: {},
	} {
		if g.Turn() != want.turn || g.IsSecret() != want.secret {
			t.Errorf("stage %d is turn %d, secret: %t", g, g.Turn(), g.IsSecret())
		}
	}
}
