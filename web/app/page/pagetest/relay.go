package pagetest

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/tracestream"
	"parley/live/frame"
	"parley/web/app/player"
)

// Relay simulates a live room, as the worker of one tab reports it. Its run and its frames are real. The test decides
// who else is there and what they do.
type Relay struct {
	P      *Visitor
	Script string
	Room   frame.Room
	Me     uint32
	token  string
	Joined []frame.Join
	Asked  []frame.Conduct
	Loads  []string
	Chosen []frame.Choose
	Lesson string // of the last Load
	Left   int
	// earlier has the links of the room's earlier runs, by number.
	Earlier map[uint32]frame.Link
	// refuses is the code with which the next connection is closed; 0: it may join.
	Refuses uint32
	Now     consensus.Time

	RefusedLoads int // how many of the next Load commands fail
}

const RoomScript = "engine raft\nnodes 3\nclients 1\nseed 5\n"

// NewRelay returns a room with two others in it: Anna owns it, Ben runs N2.
func NewRelay() *Relay {
	return &Relay{Script: RoomScript, Me: 3, token: "secret", Room: frame.Room{
		RunNumber: 1, Pace: 10_000_000, SkipIdle: true,
		Members: []frame.Member{{Number: 1, Name: "Anna", Connected: true, Owner: true}, {Number: 2, Name: "Ben", Connected: true}, {Number: 3, Connected: true}},
		Seats:   []frame.Seat{{}, {Member: 2, State: frame.SeatInTab, LatencyMicros: 12_300}, {}},
	}}
}

// Say sends a frame that nobody asked for.
func (r *Relay) Say(frames ...frame.Frame) {
	for _, f := range frames {
		e := r.P.Engines[0]
		e.From = append(e.From, frame.Append(nil, 0, f))
	}
	r.P.Pump()
}

// Change changes the state of the room, and sends it to the page.
func (r *Relay) Change(f func(*frame.Room)) {
	f(&r.Room)
	r.tell()
	r.P.Pump()
}

// Owns makes this tab's member an owner too.
func (r *Relay) Owns() { r.Change(func(room *frame.Room) { room.Members[r.Me-1].Owner = true }) }

func (r *Relay) tell() {
	e := r.P.Engines[0]
	e.From = append(e.From, frame.Append(nil, 0, r.Room))
}

// Run advances the World by a duration.
func (r *Relay) Run(d consensus.Duration) {
	r.Now += d
	r.P.Engines[0].Runner.Do(0, frame.Advance{Until: r.Now, EventLimit: tracestream.EventsMax})
	r.P.Pump()
}

// Did applies an action of another member.
func (r *Relay) Did(member uint32, why frame.Reason, line string) {
	e := r.P.Engines[0]
	e.From = append(e.From, frame.Append(nil, 0, frame.Did{Member: member, Why: why, Line: "at " + scenario.FormatSpan(r.Now) + " " + line}))
	e.Runner.Do(0, frame.ActLine{At: r.Now, Text: line})
	r.P.Pump()
}

// take handles a command, and reports whether it was meant for the room.
func (r *Relay) take(b []byte) bool {
	number, f, err := frame.Decode(b)
	if err != nil {
		r.P.T.Fatal(err)
	}

	e := r.P.Engines[0]
	say := func(number uint32, f frame.Frame) { e.From = append(e.From, frame.Append(nil, number, f)) }
	switch f := f.(type) {
	case frame.Join:
		r.Joined = append(r.Joined, f)
		if r.Refuses != 0 {
			say(number, frame.ConnStatus{State: frame.Closed, CloseCode: r.Refuses})
			return true
		}
		if f.Token == "" {
			r.Room.Members[r.Me-1].Name = f.Name
		}

		say(number, frame.ConnStatus{State: frame.Connecting})
		say(number, frame.ConnStatus{State: frame.Connected})
		say(0, frame.Joined{Room: f.Room, Token: r.token, Member: r.Me})
		r.tell()

		first := len(e.From)
		e.Runner.Do(0, frame.Open{Script: r.Script})
		e.Runner.Do(0, frame.Advance{Until: r.Now, EventLimit: tracestream.EventsMax})

		// Of the opening's heads, only the one in its last frame reaches the page.
		opening := e.From[first:]
		e.From = append(e.From[:first:first], slices.DeleteFunc(opening[:len(opening)-1:len(opening)-1], func(b []byte) bool {
			_, f, _ := frame.Decode(b)
			_, head := f.(frame.Head)
			return head
		})...)
		e.From = append(e.From, opening[len(opening)-1])
	case frame.Leave:
		r.Left++
	case frame.Conduct:
		r.Asked = append(r.Asked, f)
		switch f.Verb {
		case frame.Play:
			r.Room.State = frame.Playing
		case frame.Pause:
			r.Room.State = frame.Paused
		case frame.EndLesson:
			r.Room.LessonEnded = true
		case frame.SetRights:
			r.Room.Rights = frame.Rights(f.Value)
		case frame.GiveSeat:
			r.Room.Seats[f.Node-1] = frame.Seat{Member: f.Member, State: frame.SeatInTab}
		case frame.Claim:
			if f.Node == 0 {
				f.Node = 1 + consensus.NodeID(slices.IndexFunc(r.Room.Seats, func(s frame.Seat) bool { return s.Member == 0 }))
			}
			r.Room.Seats[f.Node-1] = frame.Seat{Member: r.Me, State: frame.SeatInTab}
		}
		r.tell()
	case frame.Choose:
		r.Chosen = append(r.Chosen, f)
	case frame.Load:
		r.Loads, r.Lesson = append(r.Loads, f.Script), f.Lesson
		r.Room.LessonEnded = false
		if r.RefusedLoads > 0 {
			r.RefusedLoads--
			say(number, frame.Refused{Why: "this run is too large for a room"})
			return true
		}
		if f.Continues {
			r.Room.State, r.Now = frame.Paused, f.At
		}
		r.tell()
	case frame.GetRun:
		say(number, r.Earlier[f.Number])
	case frame.ActLine:
		f.At = r.Now
		say(0, frame.Did{Member: r.Me, Line: "at " + scenario.FormatSpan(f.At) + " " + f.Text})
		e.Runner.Do(number, f)
	case frame.Advance, frame.Verify, frame.Open, frame.OpenLink:
		if r.Left > 0 {
			return false
		}
		r.P.T.Errorf("%T was sent in a room", f)
	default:
		return false
	}
	return true
}

// Verbs returns the verbs of the commands that the page has sent.
func (r *Relay) Verbs() (v []frame.Verb) {
	for _, c := range r.Asked {
		v = append(v, c.Verb)
	}
	return v
}

// Visit opens the address of a room in a tab with a given storage.
func Visit(t testing.TB, r *Relay, store Storage) (*Visitor, *Platform) {
	t.Helper()
	if store == nil {
		store = Storage{}
	}
	p := NewVisitor(t, store)
	p.Relay, r.P = r, p
	out := &Platform{}
	p.SetPlatform(out)
	p.Classroom.SetRoomSize("abc", len(r.Room.Seats))
	p.StartWith("r/abc")
	p.Engines[0].Restart()
	p.Pump()
	return p, out
}

// InRoom is a page in a room that plays, as a viewer.
func InRoom(t testing.TB, r *Relay) (*Visitor, *Platform) {
	t.Helper()
	r.Room.State = frame.Playing
	p, out := Visit(t, r, nil)
	p.Classroom.Dialog.Name.Edit("Cleo")
	p.Acted(func() { p.Classroom.Dialog.JoinRoom(false) })
	if p.Player.Phase() != player.Running || !p.Playback.IsLive() {
		t.Fatalf("in the room the page is in phase %d", p.Player.Phase())
	}
	return p, out
}
