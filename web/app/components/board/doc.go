// Package board draws what nodes have stored, as a textbook does: a row for each node, and a large cell for each entry.
// It is the picture of a practice problem and of the log editor. Unlike the pictures of a run, it is HTML, because
// its parts are buttons.
//
//	board.go     the parts of the picture
//	question.go  a problem, its answer and its grading
//	follow.go    the moves that start from the problem
//	history.go   the operations of clients, for a problem about a read
package board

import (
	"strconv"

	"parley/web/app/components/widget"
	"parley/web/texts"
)

//go:generate go tool vugugen -skip-go-mod -skip-main .
//go:generate gofmt -w .

// Templates cannot import packages, so they use these names.
var (
	T         = texts.Get
	ariaBool  = strconv.FormatBool
	omitEmpty = widget.OmitEmpty
	itoa      = strconv.Itoa
)
