// Package classroom shows a live room in a workspace. Package live tracks the state of the room; this package adds the
// mode, the dialog, and lessons for a whole class.
//
//	classroom.go     the entry point
//	address.go       the addresses of rooms
//	room.go          the mode; entering and leaving
//	dialog.go        creating, joining and managing a room
//	keys.go          owner keys that the browser could not store
//	nodetab.go       opening a node in a new tab; that tab's title and icon
//	personal.go      undo, editing and the past in one person's tabs
//	local.go         restoring the run of a local room that ended with its last tab
//	member.go        what a member does
//	runs.go          the next run, and earlier ones
//	lesson.go        following the lesson of a room
//	lead.go          leading it from the tab of the owner
//	question.go      the wording of questions
//	results.go       recording the answers
package classroom
