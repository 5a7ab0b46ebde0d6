// Package live is the page's side of a live room. The World of the room's run is at a relay, and its nodes run in
// the tabs of the members. The page shows the run from its trace, like any other run.
//
//	room.go      this tab's copy of the room's state, and joining it
//	roster.go    the members, their names and their nodes
//	tokens.go    the tokens with which a tab rejoins as the same member
//	follow.go    the cursor, which follows the relay or shows the past
//	rights.go    what this member may do
//	requests.go  requests to the relay
//	load.go      requests that start another run, or fetch an earlier one
//	handover.go  continuing a run from the playground, with a node in a new tab
//	question.go  the questions that the room asks
//	results.go   the answers that the class has given
//	closed.go    the closed questions that the relay sends
//	class.go     the results of one room, and whether they are complete
//	archive.go   the results that the browser keeps, by room
//	sentences.go the state of the room in sentences
package live
