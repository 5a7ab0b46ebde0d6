package feedback

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// MovesMax is the length of the longest demonstration. The shortest has two moves.
const MovesMax = 4

// Move is a still picture with a caption.
type Move struct {
	Caption         string
	Events          int             // the picture shows the run after this many events; 0 for Append and Read
	Log             []problem.Entry // for Append: the follower's
	problem.Finding                 // only its evidence: Marks, Notes and Order
}

// Moves returns the moves that demonstrate a finding, or nil if it is an argument that something cannot happen.
// If the finding has a script, run is its run, computed at least until end.
func Moves(p *problem.Problem, s *problem.Solution, f *problem.Finding, run *view.Run, end consensus.Time) []Move {
	switch {
	case p.Kind == problem.Append: // no run can deliver a request that was sent before the picture
		return appendMoves(p, logAfter(p, s))
	case len(f.Order) > 0:
		return readMoves(p, f.Order)
	case f.Script == "":
		return nil
	}
	r := replay{run, run.CountEventsUntil(end)}
	switch p.Kind {
	case problem.Election:
		return r.electionMoves(f)
	case problem.Loss:
		return r.lossMoves()
	}
	return r.paxosMoves()
}

func appendMoves(p *problem.Problem, after []problem.Entry) []Move {
	before, q := p.Rows[0].Entries, &p.Request
	check, key := Move{Log: before}, "feedback.matches"
	check.Marks = []problem.Mark{{Row: 0, Index: q.PrevIndex}, {Row: 1, Index: q.PrevIndex}}
	outcome := texts.Get("feedback.rejects")
	switch previous := int(q.PrevIndex); {
	case q.Term < p.Rows[0].Term:
		key, check.Marks = "feedback.stale", nil
	case previous > len(before) || previous > 0 && before[previous-1].Term != q.PrevTerm:
		key = "feedback.differs"
	default:
		outcome = texts.Get("feedback.keeps")
	}
	check.Caption = texts.Get(key, "index", strconv.Itoa(int(q.PrevIndex)), "term", strconv.Itoa(int(q.PrevTerm)))
	if slices.Equal(before, after) {
		return []Move{check, {Caption: outcome, Log: after}}
	}

	moves, kept := []Move{check}, 0
	for kept < min(len(before), len(after)) && before[kept] == after[kept] {
		kept++
	}
	if kept < len(before) {
		moves = append(moves, Move{Caption: texts.Get("feedback.deletes", "index", strconv.Itoa(kept+1)), Log: before[:kept]})
	}
	appends := Move{Caption: texts.Get("feedback.appends"), Log: after}
	for i := kept; i < len(after); i++ {
		appends.Marks = append(appends.Marks, problem.Mark{Index: consensus.Index(i + 1)})
	}
	return append(moves, appends)
}

// readMoves stops an order at the write that the read returns, at the read, and at its end.
func readMoves(p *problem.Problem, order []uint32) (moves []Move) {
	upTo := func(step int, caption string) Move {
		return Move{Caption: caption, Finding: problem.Finding{Order: order[:step+1], Marks: []problem.Mark{{Row: order[step]}}}}
	}

	read := slices.Index(order, uint32(p.Asked))
	value := problem.InitialValue
	for step, i := range order[:read] {
		if op := p.Ops[i]; op.IsWrite {
			value = op.Value
			moves = []Move{upTo(step, texts.Get("feedback.writes", "client", op.Client.String(), "value", value))}
		}
	}

	moves = append(moves, upTo(read, texts.Get("feedback.reads", "value", value)))
	return append(moves, Move{Caption: texts.Get("feedback.fits"), Finding: problem.Finding{Order: order}})
}

// replay is the run of a finding, up to a number of events.
type replay struct {
	*view.Run
	end int
}

// A win is the moment when a node has the votes or the promises of a majority.
type win struct {
	node    consensus.NodeID
	term    consensus.Term
	voters  consensus.NodeSet
	counted int // the number of events until the last vote is counted
	acted   int // and until the node has acted on it
}

func (r replay) wins() (wins []win) {
	var last consensus.Term
	for i := range r.end {
		e, st := r.Event(i), r.State(i+1)
		if n := st.Node(e.Node); n != nil && n.Term > last && n.Tally.Len() > len(st.Nodes)/2 && r.Role(n.Role).CollectsVotes {
			wins = append(wins, win{n.ID, n.Term, n.Tally, i + 1, r.CountEventsUntil(e.T)})
			last = n.Term
		}
	}
	return wins
}

// changes returns a move that marks the entries written between two moments, and the nodes that wrote them.
func (r replay) changes(from, to int) (m Move, nodes consensus.NodeSet) {
	before := r.State(from).Clone()
	for row, n := range r.State(to).Nodes {
		for i, cell := range n.Log {
			if index := consensus.Index(i + 1); cell.HasEntry && cell.Term != before.Nodes[row].At(index).Term {
				m.Marks = append(m.Marks, problem.Mark{Row: uint32(row), Index: index})
				nodes.Add(n.ID)
			}
		}
	}
	m.Events = to
	return m, nodes
}

func (r replay) caption(key string, w win, nodes consensus.NodeSet) string {
	return texts.Get(key, "node", w.node.String(), "term", r.TermText(w.term), "nodes", view.ListNodes(texts.Page(), nodes))
}

// Candidate returns the node that the finding of an Election problem is about: the only one that casts no vote.
func Candidate(f *problem.Finding) consensus.NodeID {
	return consensus.NodeID(1 + slices.IndexFunc(f.Notes, func(n problem.Note) bool { return !n.IsYes && !n.IsNo }))
}

func (r replay) electionMoves(f *problem.Finding) []Move {
	id := Candidate(f)
	asks := Move{Caption: texts.Get("feedback.asks", "node", id.String()), Events: 1}
	asks.Marks = slices.DeleteFunc(slices.Clone(f.Marks), func(m problem.Mark) bool { return m.Row != uint32(id-1) })
	for asks.Events < r.end && !r.Role(r.State(asks.Events).Node(id).Role).CollectsVotes {
		asks.Events++
	}
	key, voters := "feedback.loses", consensus.NodeSet{}
	for row, note := range f.Notes {
		if !note.IsNo {
			voters.Add(consensus.NodeID(row + 1))
		}
	}
	if r.wins() != nil {
		key = "feedback.elected"
	}
	return []Move{asks, {Caption: r.caption(key, win{node: id}, voters), Events: r.end, Finding: *f}}
}

// lossMoves shows each leader's election, and then what it overwrites before it crashes or the run ends.
func (r replay) lossMoves() (moves []Move) {
	wins := r.wins()
	for i, w := range wins {
		elected, _ := r.changes(w.counted, w.acted)
		elected.Caption = r.caption("feedback.wins", w, w.voters)
		key, until := "feedback.erases", r.end
		if i+1 < len(wins) {
			key, until = "feedback.crashes", w.acted
			for until < wins[i+1].counted && r.State(until).Node(w.node).Up {
				until++
			}
		}
		overwrites, followers := r.changes(w.acted, until)
		overwrites.Caption = r.caption(key, w, followers)
		moves = append(moves, elected, overwrites)
	}
	for i := 0; len(moves) > MovesMax; i = (i + 1) % MovesMax { // the first leaders get one move each
		moves[i+1].Caption = texts.Join(moves[i].Caption, moves[i+1].Caption)
		moves = slices.Delete(moves, i, i+1)
	}
	return moves
}

// paxosMoves shows the promises, the proposal and the acceptances of the last ballot.
func (r replay) paxosMoves() []Move {
	wins := r.wins()
	if wins == nil {
		return nil
	}
	w := wins[len(wins)-1]
	promised := Move{Caption: r.caption("feedback.promised", w, w.voters), Events: w.counted}
	for _, id := range w.voters.Members() {
		promised.Marks = append(promised.Marks, problem.Mark{Row: uint32(id - 1)})
	}
	proposes, _ := r.changes(w.counted, w.acted)
	var values []string
	for _, m := range proposes.Marks {
		values = append(values, Value(r.Run, r.State(w.acted).Node(w.node).At(m.Index)))
	}
	proposes.Caption = texts.Get("feedback.proposes", "node", w.node.String(), "values", list(values))
	chosen, acceptors := r.changes(w.counted, r.end)
	chosen.Caption = r.caption("feedback.chosen", w, acceptors)
	return []Move{promised, proposes, chosen}
}

// Value returns the value of a proposal as a problem names it: the last word of its command.
func Value(run *view.Run, cell trace.Cell) string {
	if cell.Client == consensus.None {
		return SlotText(problem.NoOp)
	}
	command := run.CellCommand(cell)
	return command[strings.LastIndexByte(command, ' ')+1:]
}
