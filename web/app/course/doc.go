// Package course plays lessons, walkthroughs and practice in a workspace. [Lesson] and [Practice] are its modes. A
// walkthrough is a lesson without files, generated from the captions of a scenario or from a run that a test has found.
//
//	course.go        the entry point
//	lesson.go        entering and leaving a lesson
//	steps.go         moving between steps
//	motion.go        playing, pausing and replaying a step
//	card.go          the text and question of a step
//	task.go          tasks, and their solutions as links
//	scenario.go      walkthroughs from captions
//	walkthrough.go   walkthroughs from found runs
//	homework.go      a student's first answers to a set from a link, and their result link
//	framed.go        a lesson embedded in an article
//	practice.go      a series of problems
//	round.go         the cases of a topic, asked in pairs, and the stored skills
//	finding.go       playing the run that explains an answer
package course
