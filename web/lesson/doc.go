// Package lesson reads lessons and checks their questions and tasks against a run. A lesson is data that an author
// writes, in the format that docs/lessons.md describes. The page plays lessons with this package, and server/site/sitegen
// checks them with it.
//
//	lesson.go        a lesson and its steps; parse.go: reading them from lesson.txt
//	text.go          en.txt and zh.txt: the texts of the steps
//	files.go         a lesson in one file, as the page downloads it
//	list.go          the list of a site's lessons
//	fact.go          facts: "n2 is leader", "a client got 1"
//	evaluator.go     whether a fact is true at a moment of a run
//	locate.go        when each step happens in its run, and which answer is right
//	request.go       requests that a node answers with yes or no
//	question.go      the questions of lessons and of rooms, in words
//	practice.go      the topics of practice, and the lessons that teach their rules
//	placeholders.go  numbers and names from the run in a text
//	script.go        reading and changing the script of a run
package lesson
