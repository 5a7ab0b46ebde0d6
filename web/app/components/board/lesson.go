package board

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// readsMax is how many of the latest reads a lesson's timeline shows. Older ones would leave no room for labels.
const readsMax = 4

// ForLesson draws a scene as practice would: the acceptors of single-decree Paxos, or else the clients' operations on x.
// If the scene is playable, the board has buttons, which pass a line of a script to act.
func ForLesson(s *view.Scene, act func(line string)) *Board {
	if s.Run.Protocol.SlotCommand != "" {
		return acceptorsOf(s, act)
	}

	c := &Board{ID: "board", History: historyOf(s)}
	st := s.Run.State(s.Cursor.Events)
	for i := 0; s.IsPlayable && i < min(len(st.Nodes), len(st.Clients)-1); i++ {
		client := consensus.Client(i + 2).String() // C1 is left to write
		node := st.Nodes[i].ID.String()
		label := T("board.reads-from", "client", client, "node", node)
		read := func(int) { act(strings.ToLower("request " + client + " via " + node + ": get x")) }
		c.Chips = append(c.Chips, Cell{Value: label, Target: &Target{Option: i, Label: label, Tap: read}})
	}
	return c
}

func acceptorsOf(s *view.Scene, act func(line string)) *Board {
	run := s.Run
	st := run.State(max(s.Cursor.Events, run.CountEventsUntil(0))) // the first events only load the disks
	q := Question{Problem: &problem.Problem{Kind: problem.Chosen, Rows: make([]problem.Row, len(st.Nodes))}, Run: run}
	c := New(q)
	c.follow(&q, st)
	c.Chips, c.NoteHeading = nil, "\u00a0" // keeps room for the notes

	var ballot consensus.Term
	for i, n := range st.Nodes {
		if state := c.Rows[i].State; (state == "candidate" || state == "leader") && n.Term > ballot {
			ballot = n.Term
			c.NoteHeading = T("board.proposer", "node", n.ID.String())
		}
	}

	for i, n := range st.Nodes {
		row := &c.Rows[i]
		cell := c.Cell(i, 1)
		action := "crash"
		if cell.IsMarked = s.Pointer.Nodes.Has(n.ID); s.HidesAnswers && cell.State == "chosen" {
			cell.State = ""
		}

		if !n.Up {
			row.Note, action = T("board.down"), "restart"
		} else if ballot > 0 && n.Term == ballot {
			row.Note, row.NoteKind = T("board.promise"), "yes"
		}

		if line := action + " " + strings.ToLower(row.Name); s.IsPlayable {
			row.Target = &Target{Option: i, Label: texts.Clauses(c.Describe(*row), T("board.down")), IsPressed: !n.Up, Tap: func(int) { act(line) }}
		}
	}
	return c
}

// historyOf returns the operations so far. Unless a question is open, it adds the verdict: a wrong response, or an order.
func historyOf(s *view.Scene) *History {
	run, now := s.Run, s.Cursor.Events
	requests := shownRequests(run, now)
	var events []uint32 // a time on the board is a position in this list, from 1
	for _, r := range requests {
		if events = append(events, r.InvokeEvent); r.EndsBefore(now) {
			events = append(events, r.EndEvent-1)
		}
	}
	slices.Sort(events)

	p, f, states := problem.Problem{Asked: -1}, problem.Finding{}, map[int]string{}
	for i, r := range requests {
		op := problem.Op{Client: r.Client, Start: 1 + slices.Index(events, r.InvokeEvent), End: 1 + slices.Index(events, r.EndEvent-1)}
		if value, ok := strings.CutPrefix(run.Command(r.Client, r.Seq), "set x "); ok {
			op.IsWrite, op.Value = true, value
		} else if r.EndsBefore(now) && run.Event(int(r.EndEvent-1)).Kind == trace.Response {
			op.Value = run.Text(run.Event(int(r.EndEvent - 1)).TextID())
		} else {
			p.Asked, op.End = i, len(events)+1
		}
		if op.End == 0 {
			op.End, states[i] = len(events)+2, "waiting"
		}
		for _, a := range run.WrongResponses(s.Cursor) {
			if a.ResponseEvent+1 == r.EndEvent {
				states[i] = "wrong"
			}
		}
		p.Ops = append(p.Ops, op)
	}
	if !s.HidesAnswers {
		f.Order = arrivalOrder(s, requests, p.Ops)
	}
	return newHistory(&Question{Problem: &p, Finding: &f}, states, len(run.Head().Clients))
}

// shownRequests returns the writes and the latest reads, except for a first write that only sets the initial value.
func shownRequests(run *view.Run, now int) (shown []view.RequestRecord) {
	reads := 0
	for i, r := range slices.Backward(run.Index.Requests) {
		switch command := run.Command(r.Client, r.Seq); {
		case int(r.InvokeEvent) >= now, i == 0 && command == "set x "+problem.InitialValue:
		case strings.HasPrefix(command, "set x "):
			shown = append(shown, r)
		case command == "get x" && reads < readsMax:
			shown, reads = append(shown, r), reads+1
		}
	}
	slices.Reverse(shown)
	return shown
}

// arrivalOrder returns the order in which the requests have reached a node, or nil unless it explains every read.
func arrivalOrder(s *view.Scene, requests []view.RequestRecord, ops []problem.Op) (order []uint32) {
	value := problem.InitialValue
	for at := range s.Cursor.Events {
		e := s.Run.Event(at)
		if e.Kind != trace.Deliver {
			continue
		}
		i := slices.IndexFunc(requests, func(r view.RequestRecord) bool {
			return r.Client == e.Peer && int(r.InvokeEvent) < at && !r.EndsBefore(at)
		})
		if i < 0 || slices.Contains(order, uint32(i)) {
			continue
		}
		if !ops[i].IsWrite && ops[i].Value != value {
			return nil
		}
		order, value = append(order, uint32(i)), ops[i].Value
	}
	return order
}
