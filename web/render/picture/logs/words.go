package logs

import (
	"cmp"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/text/shape"
)

// describedColumnsMax is how many of a row's last columns are put into words. The logs of the Raft paper's Figure 7 fit.
const describedColumnsMax = 12

// Describe returns the picture in words, for screen readers: a paragraph for each node that stores data, and one for
// the exchange that a lesson points at. It draws no conclusions, which could answer an open question.
func Describe(s *view.Scene) (paragraphs []string) {
	st := s.Run.State(s.Cursor.Events)
	d := &drawing{
		Context: picture.Context{Scene: s, Run: s.Run}, grid: &grid{exchange: pointedExchange(s, st)},
		state: st, traits: shape.Of(s.Run).Traits(),
	}
	for i := range st.Nodes {
		if n := &st.Nodes[i]; s.Run.Protocol.HasDuty(n.ID, spec.Stores) {
			paragraphs = append(paragraphs, d.describeRow(n))
		}
	}
	if text := d.describeExchange(); text != "" {
		paragraphs = append(paragraphs, text)
	}
	return paragraphs
}

func (d *drawing) describeRow(n *trace.Node) string {
	lang, name := d.Run.Lang, d.Run.Name(n.ID)
	first := n.SnapshotIndex + 1
	last := d.Shape().Len(d.moment(), n)
	remark := ""
	if n.SnapshotIndex > 0 {
		remark = lang.Get("scene.snapshot", "index", d.Shape().Heading(d.moment(), n.SnapshotIndex))
	} else if last == 0 {
		remark = lang.Get("board.no-entries")
	}

	text := d.sentence(name, d.roleCaption(n), remark)
	if last >= first+describedColumnsMax {
		text = lang.Join(text, lang.Get("logs.earlier"))
		first = last - describedColumnsMax + 1
	}
	for i := first; i <= last; i++ {
		text = lang.Join(text, d.describeCell(i, d.Shape().Cell(d.moment(), n, i)))
	}
	return text
}

func (d *drawing) describeExchange() string {
	if d.exchange.leader == consensus.None {
		return ""
	}
	leader := d.state.Node(d.exchange.leader)
	if d.Scene.Pointer.Nodes.Has(leader.ID) {
		return d.sentence(d.progressCaption(leader))
	}
	m := d.request(leader.Term)
	if m == nil {
		return ""
	}
	text := d.sentence(d.requestCaption(leader, m.Payload.First-1))
	for i := m.Payload.First; i < m.Payload.First+consensus.Index(m.Payload.Count); i++ {
		cell := d.Shape().Cell(d.moment(), leader, i)
		cell.IsDecided = false // as in drawRequest
		text = d.Run.Lang.Join(text, d.describeCell(i, cell))
	}
	return text
}

// describeCell calls a decided cell solid, as lessons do. The label of the picture says what that means for the algorithm.
func (d *drawing) describeCell(column consensus.Index, cell shape.Cell) string {
	lang := d.Run.Lang
	heading := d.Shape().Heading(d.moment(), column)
	switch {
	case d.traits.IsKeyed:
	case d.traits.HasChoices:
		heading = lang.Get("board.slot", "slot", heading)
	default:
		heading = lang.Get("logs.index", "index", heading)
	}

	var term, promise, status string
	if cell.HasEntry && !d.Scene.Simplified && !d.traits.HidesTerms {
		term = cmp.Or(cell.ID, d.Run.TermWord()+" "+d.Run.TermText(cell.Term))
	}
	hasOnlyPromise := cell.IsVacant && cell.PromisedBallot > 0
	if hasOnlyPromise || cell.ShowsPromise && !d.Scene.Simplified {
		promise = lang.Get("logs.promised", "term", d.Run.TermText(cell.PromisedBallot))
	}
	if !cell.HasEntry {
		status = lang.Get("board.nothing")
	} else if cell.IsDecided {
		status = lang.Get("logs.solid")
	}
	return d.sentence(heading, term, cell.Text, status, promise)
}

// sentence joins the clauses that are not empty.
func (d *drawing) sentence(first string, others ...string) string {
	return d.Run.Lang.Clauses(first, others...) + d.Run.Lang.Get("list.stop")
}
