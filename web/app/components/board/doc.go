// Package board draws what nodes have stored, as a textbook does: a row for each node, and a large cell for each entry.
// It is the picture of a practice problem, of the lessons that lead to one, and of the log editor. It is HTML, because
// its parts are buttons.
//
//	board.go     the parts of the picture
//	question.go  a problem, its answer and its grading
//	follow.go    the moves that start from the problem
//	history.go   the operations of clients, for a problem about a read
//	slots.go     a choice under each slot, for a problem about Multi-Paxos
//	html.go      the picture for a page without Vugu
//	lesson.go    the run of a lesson, drawn like a problem
package board

import (
	"strconv"

	"parley/web/texts"
)

//go:generate go tool vugugen -skip-go-mod -skip-main .
//go:generate gofmt -w .
//go:generate go run parley/internal/build/unindent

// Templates cannot import packages, so they use these names.
var (
	T        = texts.Get
	ariaBool = strconv.FormatBool
	itoa     = strconv.Itoa
)

// omitEmpty leaves out an attribute without a value. Importing it from package widget would link the page into wasm/tools.
func omitEmpty(value string) any {
	if value == "" {
		return nil
	}
	return value
}
