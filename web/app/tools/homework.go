package tools

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/texts"
)

// storageKeyOwnProblems holds a teacher's problems, separated by spaces. web/static/homework.js puts them in the next set.
const storageKeyOwnProblems = "homework.own"

// Questions returns what homework can ask about the rows.
func (e *LogEditor) Questions() []problem.Kind {
	switch {
	case e.Checked.HasVotes:
		return []problem.Kind{problem.Election, problem.Loss}
	case e.Checked.HasSlots && e.ws.Side().Run.Protocol.SlotCommand != "": // its slots hold values, not commands
		return []problem.Kind{problem.Chosen, problem.Proposal}
	}
	return nil
}

// HomeworkCount returns the number of problems that have been added to homework.
func (e *LogEditor) HomeworkCount() int { return len(e.homework) }

// IsInHomework reports whether a question about the rows has been added to homework.
func (e *LogEditor) IsInHomework(kind problem.Kind) bool {
	text, ok := e.encodeProblem(kind)
	return ok && slices.Contains(e.homework, text)
}

// ToggleHomework adds a question about the rows to homework, or removes it. It sets Refusal if the problem does not fit in
// a link, or could not be graded.
func (e *LogEditor) ToggleHomework(kind problem.Kind) {
	e.check(func() {
		unfit := texts.Get("initial.homework.unfit", "nodes", strconv.Itoa(problem.RowsMax), "entries", strconv.Itoa(problem.EntriesMax))
		if e.Checked.HasSlots {
			unfit = texts.Get("initial.homework.unfit.slots", "nodes", strconv.Itoa(problem.RowsMax))
		}
		if kind == problem.Proposal {
			unfit = texts.Join(unfit, texts.Get("initial.homework.unfit.promises"))
		}
		switch text, ok := e.encodeProblem(kind); {
		case !ok:
			e.Refusal = unfit
		case slices.Contains(e.homework, text):
			e.storeHomework(slices.DeleteFunc(e.homework, func(other string) bool { return other == text }))
		case len(e.homework) >= homework.ProblemsMax:
			e.Refusal = texts.Get("initial.homework.full", "n", strconv.Itoa(homework.ProblemsMax))
		default:
			player.Ask(e.ws.Side(), frame.Solve{Problem: text},
				func(frame.Solved) { e.storeHomework(append(e.homework, text)) },
				func(string) { e.Refusal = unfit })
		}
	})
}

// encodeProblem returns a question about the rows as a link holds it. It reports false if the problem exceeds a limit, or
// has nothing to select. The proposer is the one with the highest promise, and has heard from all who made that promise.
func (e *LogEditor) encodeProblem(kind problem.Kind) (text string, ok bool) {
	p := problem.Problem{Kind: kind, Rows: e.Checked.Stored}
	for i, row := range p.Rows {
		if row.Term > p.Ballot {
			p.Ballot, p.Promised = row.Term, consensus.NodeSet{}
		}
		if row.Term == p.Ballot {
			p.Promised.Add(consensus.NodeID(i + 1))
		}
	}
	text = p.String()
	parsed, err := problem.Parse(text)
	return text, err == nil && len(parsed.Options()) > 0
}

func (e *LogEditor) loadHomework() {
	e.homework = strings.Fields(e.ws.Storage.Load(storageKeyOwnProblems))
}

func (e *LogEditor) storeHomework(problems []string) {
	if !e.ws.Storage.Store(storageKeyOwnProblems, strings.Join(problems, " ")) {
		e.Refusal = texts.Get("initial.homework.no-storage")
	}
	e.loadHomework()
}
