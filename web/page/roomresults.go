package page

import (
	"strings"

	"parley/consensus/frame"
	"parley/web/live"
	"parley/web/player"
	"parley/web/texts"
)

// recordResults adds the closed questions of the room to its results, on the page of an owner.
func (mode *roomMode) recordResults() {
	r := mode.live
	if !r.IsOwner() || r.Wall || r.Phase != player.Running {
		return
	}
	for i := range r.Questions.List {
		q := &r.Questions.List[i]
		if old := r.Results.Find(r.Now.Run, q.Number); q.Open || len(q.Given) == 0 || old != nil && old.Right != "" {
			continue
		}
		question := mode.page.RoomQuestion(q)
		if question.Text == "" {
			continue // the lesson or the run is not loaded yet
		}
		if run := &r.Sides[0].Run; q.Kind == frame.ToNode { // the results need a wording without "you"
			sent, _ := run.Message(q.Message)
			e := run.Event(sent)
			question.Text = texts.Get("play.agrees", "node", q.Node.String(), "message", run.MessageName(e.Sub), "peer", e.Node.String(), "termword", run.TermWord(), "term", run.TermText(e.Term))
		}
		text := func(key string) string {
			if q.Kind == frame.WhoLeads && strings.HasPrefix(key, "N") {
				return key // omit the member's name, which may change before the right answer is known
			}
			return question.Option(key).Text
		}
		result := live.Result{Run: r.Now.Run, Number: q.Number, Question: question.Text, Right: text(question.Right)}
		for _, a := range q.Given {
			result.Answers = append(result.Answers, live.Answer{Member: a.Member, Name: r.NameOf(a.Member), Text: text(ChoiceKey(a.Choice))})
		}
		r.Record(result)
	}
}

// ShowResults opens the dialog of the room with the results of the class.
func (p *Page) ShowResults() {
	p.openRooms()
	p.Rooms.Results = true
}

// SaveResults offers the results as a file for a spreadsheet.
func (p *Page) SaveResults() {
	p.outside.Save("parley-results.csv", "text/csv", p.Room().Results.CSV())
}
