package panels

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/app/components/widget"
	"parley/web/app/workspace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// waitingRowsMax bounds the cost of a render. Later messages can still be chosen on the ring.
const waitingRowsMax = 100

// Moves lists the messages and timers that wait for the visitor during manual delivery.
type Moves struct {
	*workspace.Workspace
	IsShown  bool
	IsBrief  bool // one row with only what the message flow lacks: delivering everything, and the retries of clients
	Title    string
	Hint     string       // explains a list that is limited to one node; "" otherwise
	Empty    string       // replaces an empty list
	Messages []WaitingRow // the oldest first
	More     string       // how many messages are not listed; "" for none
	Timers   []widget.Button
}

// WaitingRow is a message that waits on its link.
type WaitingRow struct {
	ID                               uint32
	Route, Label, Description, Class string
	Note                             string // why it cannot arrive, or else its term
	Buttons                          []widget.Button
}

// PointAt highlights a message in the pictures, or none if id is 0.
func (c *Moves) PointAt(id uint32) { c.Side().Hover = view.Pick{Message: id, T: -1} }

// tabStop returns the tabindex of button i of a list. Tab stops at the first only, and arrow keys lead to the others.
func tabStop(i int) int { return -min(i, 1) }

// NewMoves returns the moves that are possible at the moment that is shown.
func NewMoves(w *workspace.Workspace, isBrief bool) Moves {
	s, waiting := w.Side(), w.Delivery.Waiting()
	c := Moves{Workspace: w, IsShown: true, IsBrief: isBrief, Title: texts.Count("manual.waiting", len(waiting)), Empty: texts.Get("manual.empty")}
	if w.Mode.Traits().IsNarrated { // a task may have no button that sends a request
		c.Empty = texts.Get("manual.empty.task")
	}
	if w.Player.IsPlaying() && s.Cursor.Events < s.Run.Len() { // the last move may yet lead to messages
		c.Empty = ""
	}

	node := w.Delivery.Node()
	if node != consensus.None {
		name := s.Run.Name(node)
		c.Title = texts.Count("manual.network", len(waiting), "node", name)
		c.Hint = texts.Get("manual.network.says", "node", name)
		c.Empty = texts.Get("manual.network.empty")
	}

	if n := len(waiting) - waitingRowsMax; n > 0 {
		waiting = waiting[:waitingRowsMax]
		c.More = texts.Count("manual.more", n)
	}
	for i := range waiting {
		c.Messages = append(c.Messages, newWaitingRow(w, &waiting[i]))
	}

	addTimer := func(a scenario.Action, name, description string) {
		if node != consensus.None && a.Node != node || isBrief && a.Node.IsNode() {
			return
		}
		c.Timers = append(c.Timers, widget.Button{
			Name: a.Node.String() + "-" + strconv.Itoa(int(a.Timer)+1), Description: description,
			Label: texts.Get("list.value", "name", s.Run.Name(a.Node), "value", name), Do: func() { w.Actions.Act(a) },
		})
	}

	for _, n := range s.State().Nodes {
		for i, info := range s.Run.Protocol.Timers {
			if id := consensus.TimerID(i); n.Timers[id].IsSet() && !n.Pause.IsSet() {
				addTimer(scenario.Action{Kind: scenario.Timeout, Node: n.ID, Timer: id}, wording.TimerEffect(&s.Run, s.State(), &n, id), texts.Say(info.Description))
			}
		}
	}

	for i, client := range s.State().Clients {
		if client.HasRequest && !client.Pause.IsSet() {
			addTimer(scenario.Action{Kind: scenario.Retry, Node: consensus.Client(i + 1)}, texts.Get("manual.retry"), texts.Get("manual.retry.says"))
		}
	}
	return c
}

func newWaitingRow(w *workspace.Workspace, f *trace.Flight) WaitingRow {
	s := w.Side()
	run := &s.Run
	label := wording.FlightLabel(run, f)
	row := WaitingRow{
		ID: f.ID, Route: run.Name(f.From) + " → " + run.Name(f.To), Label: label.Text,
		Description: wording.MessageDescription(run, f.Kind), Class: "hue-" + strconv.Itoa(label.Hue(run, f.Term, f.SentAt)),
	}
	if f.Flags&consensus.FlagReply != 0 {
		row.Class += " reply"
	}
	switch st := s.State(); {
	case !st.Node(f.To).Up || st.Cuts[f.From].Has(f.To) || st.Partitioned(f.From, f.To):
		row.Note = texts.Get("manual.blocked")
	case f.Term != 0 && !s.IsLeaderless(): // a proposer's labels include the ballot
		row.Note = run.TermWord() + " " + run.TermText(f.Term)
	}
	button := func(name string, kind scenario.ActionKind, class string) widget.Button {
		verb := texts.Get("pop." + name)
		return widget.Button{
			Name: name, Label: verb, Class: class, Description: texts.Get("list.value", "name", verb, "value", row.Route+" "+row.Label),
			Do: func() { w.Actions.Act(scenario.Action{Kind: kind, Message: f.ID}) },
		}
	}
	duplicate := button("duplicate", scenario.Copy, "plain")
	duplicate.Label = "×2"
	row.Buttons = []widget.Button{button("deliver", scenario.Deliver, ""), button("drop", scenario.Drop, "plain"), duplicate}
	return row
}
