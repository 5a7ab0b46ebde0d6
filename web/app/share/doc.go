// Package share offers the run to others as links and files. It also tracks the origin of a run, and whether the
// run still matches its recording.
//
//	share.go     the dialog
//	origin.go    where a run came from, and the comparison with what was recorded
//	links.go     what can be copied
//	qr.go        QR codes of links
//	site.go      the address under which others reach the site
//	lesson.go    a step of a lesson, which is offered instead of a run, or of a walkthrough
//	file.go      pictures and traces as files
//	editor.go    opening the editor of figures
package share
