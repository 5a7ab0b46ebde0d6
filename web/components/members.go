package components

import (
	"strconv"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/web/live"
	"parley/web/page"
	"parley/web/texts"
	"parley/web/view"
)

// SeatRow is a node of the room, and who runs it.
type SeatRow struct {
	Node                      consensus.NodeID
	Name, Who, State          string // State: "here", "away", "gone" or "relay"
	StateText, Aside, Summary string // Summary: the whole row as a sentence
	IsMine                    bool
	Acts                      []Button
	Assignees                 []Choice // the members to whom an owner can give the node; empty for others
}

// MemberRow is a row in the list of the room's members.
type MemberRow struct {
	Name, State, Description string
	Acts                     []Button
}

// seatRow returns the row of seat i.
func seatRow(r *live.Room, i int) SeatRow {
	s := r.Now.Seats[i]
	id := consensus.NodeID(i + 1)
	row := SeatRow{Node: id, Name: id.String(), IsMine: s.Member == r.Me, Who: texts.Get("room.relay")}
	row.State = [...]string{"relay", "here", "away", "gone"}[s.State]
	row.StateText = texts.Get("room.seat." + row.State)
	if s.Member != 0 {
		row.Who = r.NameOrYou(s.Member)
	}
	switch {
	case s.State == frame.SeatHere && s.Latency > 0:
		row.Aside = formatLatency(s.Latency)
	case s.State == frame.SeatAway:
		row.Aside = texts.Get("room.mark-away")
	case s.State == frame.SeatGone:
		row.Aside = texts.Get("room.mark-gone")
	}
	if r.Now.OwnEngines {
		row.showEngine(s)
	}
	row.Summary = texts.Get("room.seat", "node", row.Name, "who", row.Who, "state", row.StateText)
	if s.Latency > 0 {
		row.Summary = texts.Join(row.Summary, texts.Get("room.latency", "time", formatLatency(s.Latency)))
	}
	return row
}

// showEngine adapts the row to a room in which members bring their own engines, and the relay runs no node.
func (row *SeatRow) showEngine(s frame.Seat) {
	switch {
	case s.State == frame.SeatRelay:
		row.StateText = texts.Get("room.seat.no-engine")
	case s.State != frame.SeatHere:
		row.StateText = row.Aside
	case s.File.Digest == 0:
		row.State, row.StateText, row.Aside = "gone", texts.Get("room.seat.no-engine"), texts.Get("room.mark-no-file")
	case s.Failure != "":
		row.State, row.StateText = "gone", texts.Get("room.mark-failed", "file", s.File.Name)
		row.Aside = row.StateText
	default:
		row.StateText, row.Aside = s.File.Name, s.File.Name
	}
}

// formatLatency formats the time that a tab took to answer, given in microseconds.
func formatLatency(us uint32) string {
	return view.FormatSpan(max(1, (consensus.Duration(us)+500)/1000) * consensus.Millisecond)
}

// offer adds the buttons with which this member can take, release or assign the seat.
func (row *SeatRow) offer(r *live.Room, s frame.Seat) {
	add := func(name string, verb frame.Verb) {
		button := roomButton(name, "", func() { r.SendRequest(frame.Conduct{Verb: verb, Node: row.Node}) })
		button.Description = ""
		if r.CrashesWithTab() && !r.Now.OwnEngines {
			button.Description = texts.Get("room.moves", "node", row.Name)
		}
		row.Acts = append(row.Acts, button)
	}
	switch s.Member {
	case 0:
		add("take", frame.Claim)
	case r.Me:
		add("release", frame.Release)
	}
	if r.IsOwner() {
		row.Assignees = append(row.Assignees, Choice{"0", texts.Get("room.to-relay"), s.Member == 0})
		for _, member := range r.Now.Members {
			if member.Here || member.Number == s.Member {
				row.Assignees = append(row.Assignees, Choice{strconv.Itoa(int(member.Number)), member.Name, member.Number == s.Member})
			}
		}
	}
}

// memberRow returns the row of a member.
func memberRow(p *page.Page, r *live.Room, member *frame.Member) MemberRow {
	row := MemberRow{Name: member.Name, State: "here", Description: texts.Get("room.watches")}
	if nodes := r.Seats(member.Number); nodes.Len() > 0 {
		row.Description = texts.Get("room.runs", "nodes", view.Members(nodes))
	}
	also := func(key string) { row.Description = texts.Clauses(row.Description, texts.Get(key)) }
	if member.Owner {
		also("room.is-owner")
	}
	if member.Number == r.Me {
		also("room.is-you")
	}
	if !member.Here {
		row.State = "away"
		also("room.is-away")
	}
	if !r.IsOwner() || member.Number == r.Me || !r.IsConnected() {
		return row
	}
	number := member.Number
	if member.Here && !member.Owner {
		row.Acts = append(row.Acts, roomButton("appoint", "plain", func() { r.SendRequest(frame.Conduct{Verb: frame.Appoint, Member: number}) }, "who", member.Name))
	}
	remove := confirmedButton(p, "remove", "remove-"+strconv.Itoa(int(number)), func() {
		r.SendRequest(frame.Conduct{Verb: frame.Remove, Member: number})
	}, "who", member.Name)
	if remove.Class == "" {
		remove.Class = "plain"
	}
	if member.Owner && remove.Description != "" {
		remove.Description = texts.Join(texts.Sentence(remove.Description), texts.Get("room.remove-owner"))
	}
	row.Acts = append(row.Acts, remove)
	return row
}
