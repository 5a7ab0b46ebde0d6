package components

import (
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/trace"
	"parley/web/page"
	"parley/web/texts"
	"parley/web/view"
)

// Mine shows the node that this tab's member runs, with its log and its incoming messages.
type Mine struct {
	Shown                         bool
	Name, Role, Term, Description string
	State                         string // "leads", "seeks", "follows" or "down"
	Log                           []Entry
	Mail                          []string // the messages that are on their way to the node
	NoMail                        string
}

// Entry is a log entry of the member's node.
type Entry struct{ Index, Term, Text, State string } // State: "committed" or ""

// entriesShown is the number of log entries that Mine shows at most.
const entriesShown = 6

// mailShown is the number of incoming messages that Mine shows at most.
const mailShown = 3

func newMine(p *page.Page, id consensus.NodeID) Mine {
	s := p.Side()
	run, st := &s.Run, s.State()
	n := st.Node(id)
	if n == nil || p.Room().Now.State == frame.Lobby { // n is nil at a moment before the machine was added
		return Mine{Name: id.String(), Role: texts.Get("scene.idle"), State: "down"}
	}
	mine := Mine{
		Name: id.String(), Role: run.RoleName(n.Role), Term: run.TermWord() + " " + run.TermText(n.Term),
		State: "follows", NoMail: texts.Get("play.no-mail"),
	}
	switch role := run.Role(n.Role); {
	case !n.Up:
		mine.State, mine.Role = "down", texts.Get("scene.down")
	case role.Leads:
		mine.State = "leads"
	case role.Seeks:
		mine.State = "seeks"
	}
	if n.Up && n.Leader != consensus.None && n.Leader != id {
		mine.Description = texts.Get("play.follows", "node", n.Leader.String())
	}
	first := max(n.Base+1, 1)
	if n.Last() > entriesShown {
		first = max(first, n.Last()-entriesShown+1)
	}
	for i := first; i <= n.Last(); i++ {
		if e := n.At(i); e.Set {
			entry := Entry{Index: strconv.Itoa(int(i)), Term: run.TermText(e.Term), Text: run.Machine.Short(run.CellCommand(e))}
			if e.Client == consensus.None && !run.IsForged(e) {
				entry.Text = texts.Get("scene." + view.EntryKind(e.Seq))
			}
			if i <= n.Commit || e.Chosen {
				entry.State = "committed"
			}
			mine.Log = append(mine.Log, entry)
		}
	}
	mail := slices.Clone(st.Messages)
	slices.SortFunc(mail, func(a, b trace.Flight) int { return int(a.Due - b.Due) })
	for i := range mail {
		if f := &mail[i]; f.To == id && len(mine.Mail) < mailShown && !run.IsRoutine(f.ID) {
			mine.Mail = append(mine.Mail, texts.Get("play.mail", "message", run.MessageName(f.Kind), "peer", run.Name(f.From)))
		}
	}
	return mine
}
