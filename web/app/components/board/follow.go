package board

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/trace"
	"parley/web/render/model/sequence"
	"parley/web/render/model/view"
	"parley/web/render/text/feedback"
)

// showMove replaces what the problem's rows hold with what they hold after the move.
func (c *Board) showMove(q *Question) {
	c.Chips, c.Choices = nil, nil
	if q.Move.Events > 0 {
		c.follow(q, q.Run.State(q.Move.Events))
	} else if q.Problem.Kind == problem.Append {
		c.Rows[0].Cells = nil
		for _, e := range q.Move.Log {
			c.Rows[0].Cells = append(c.Rows[0].Cells, q.cell(e))
		}
	}
}

// follow brings the rows up to a state of the run.
func (c *Board) follow(q *Question, st *trace.State) {
	run := q.Run
	for i := range min(len(q.Problem.Rows), len(st.Nodes)) {
		row, n := &c.Rows[i], &st.Nodes[i]
		row.Term, row.Hue = q.termText(n.Term), run.HueIndex(n.Term)
		switch role := run.Role(n.Role); {
		case !n.Up:
			row.State = cmp.Or(row.State, "down")
		case sequence.IsLeading(role):
			row.State = "leader"
		case role.CollectsVotes:
			row.State = "candidate"
		}

		if q.Problem.Kind == problem.Election { // the winner would add to the logs that explain the votes
			continue
		}
		if !q.Problem.Kind.IsPaxos() { // Raft deletes entries
			row.Cells = nil
		}

		c.Number(len(run.Head().Nodes[i].Log)) // so that cells keep their size while logs grow
		for k, held := range n.Log {
			if !held.HasEntry {
				continue
			}
			cell, index := c.extend(i, k+1), consensus.Index(k+1)
			*cell = q.cell(problem.Entry{Term: held.Term, Value: feedback.Value(run, held)})
			if q.Problem.Kind.IsPaxos() && (held.Chosen || run.Quorums(st).CanDecide(view.NodesWithEntry(st, held, index))) {
				cell.State = "chosen"
			}
		}
	}
}
