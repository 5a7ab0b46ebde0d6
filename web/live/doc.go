// Package live is the page's side of a live room. The World of such a run is at a relay, and its nodes run in
// the tabs of the members. The page shows it from a trace, like any other run.
//
//	room.go      this tab's copy of the room's state, and joining it
//	tokens.go    the tokens with which a tab returns to its place
//	follow.go    the cursor follows the relay, or the viewer looks back
//	rights.go    what this member may do
//	conduct.go   requests to the relay; load.go: those for other runs
//	question.go  what the room asks; results.go: what the class has answered
//	game.go      the game "Who is it?"
//	sentences.go the state of the room in sentences
package live
