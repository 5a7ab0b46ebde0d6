package live

import (
	"cmp"
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/web/player"
	"parley/web/texts"
)

// WallName is the name under which a wall joins, in every language. Each tab shows it in its own language.
const WallName = "Projector view"

// Room is a live room that the page is in, or is about to enter.
type Room struct {
	*player.Player // plays the room's run, which has one side

	ID          string
	Token       string           // lets this tab return to its place; "" until it is a member
	Key         string           // makes the visitor an owner; "" if they have none
	Name        string           // the name under which the visitor joins
	Nodes       int              // how many nodes there are to choose from when joining; 0: not known
	WantedSeat  consensus.NodeID // the node that the visitor wants to run; None: any
	WantsNode   bool             // the visitor wants to run a node
	JustCreated bool             // the visitor has just made the room, so this tab switches its questions on

	Joining   bool // the visitor wants to be a member, and is not one yet
	Synced    bool // the relay has sent the state of the room (Now)
	LooksBack bool // the viewer looks back: the cursor does not follow the relay

	Me         uint32     // the member number of this tab
	Now        frame.Room // the latest state that the relay has sent
	Connection frame.Line
	Questions  frame.Questions
	Wall       bool   // this tab is the wall, which is the view for the projector
	News       string // describes the latest action, and names its member

	Results Results // the answers in all runs; only owners have them

	playBackPending bool   // the game has just ended: the run is played back when it has arrived
	borrowedToken   bool   // Token belongs to another tab of this browser, which may still be open
	joinRequest     uint32 // the request number of the latest Join; 0 if none was sent yet
	storage         player.Keeper
}

// New returns the room with an ID. This tab has not joined it yet.
func New(p *player.Player, keep player.Keeper, id string) *Room {
	return &Room{
		Player: p, storage: keep, ID: id, Token: keep.Kept(keptRoom + id), Key: listedToken(keep, keptKeys, id),
		Results: decodeResults(keep.Kept(keptResults), id),
	}
}

// BorrowToken lets a tab without a token use the token of a closed tab of this browser.
func (r *Room) BorrowToken() {
	if r.Token == "" {
		r.Token = listedToken(r.storage, keptPlaces, r.ID)
		r.borrowedToken = r.Token != ""
	}
}

// Join asks the relay for a place in the room. If the worker is not ready, it only sets Joining, and the page calls it
// again later.
func (r *Room) Join(site string) {
	s := r.Sides[0]
	r.Joining, r.Connection = true, frame.Line{}
	if !s.Ready || site == "" {
		r.Phase = player.Waiting
		return
	}
	r.Reset(s)
	if rest, found := strings.CutPrefix(site, "http"); found {
		site = "ws" + rest
	}
	token := cmp.Or(r.Token, r.Key)
	r.joinRequest = s.Send(frame.Join{Address: site + "/rooms/" + r.ID + "/socket", Room: r.ID, Token: token, Name: r.Name})
}

// Rejoin joins again after the connection was closed.
func (r *Room) Rejoin(site string) {
	r.Synced = false
	r.Join(site)
}

// Stage says how far this tab has come in joining: "join" (it has not asked for a place), "wait", "lobby" (the run has
// not started), "room" or "closed".
func (r *Room) Stage() string {
	switch {
	case r.Connection.State == frame.Closed:
		return "closed"
	case r.Synced && r.Now.State == frame.Lobby:
		return "lobby"
	case r.Synced:
		return "room"
	case r.Joining:
		return "wait"
	}
	return "join"
}

// ChooseSeat sets the node that the visitor wants to run: a name, "" for any.
func (r *Room) ChooseSeat(name string) {
	r.WantedSeat = consensus.None
	for id := consensus.NodeID(1); int(id) <= r.Nodes; id++ {
		if id.String() == name {
			r.WantedSeat = id
		}
	}
}

// Accepts reports whether a frame belongs to this room, and not to a run that was open before. Frames that the
// relay sends without a request have the number 0.
func (r *Room) Accepts(number uint32) bool {
	return r.joinRequest != 0 && (number == 0 || number >= r.joinRequest)
}

// Receive handles the frames that only rooms have, and those that have another meaning in a room. It reports whether it
// has handled the frame.
func (r *Room) Receive(f frame.Frame) bool {
	switch f := f.(type) {
	case frame.Line:
		r.handleLine(f)
	case frame.Joined:
		r.Me, r.Token, r.Joining, r.borrowedToken = f.Member, f.Token, false, false
		r.Connection = frame.Line{State: frame.Connected}
		KeepToken(r.storage, r.ID, f.Token)
	case frame.Room:
		r.handleRoom(f)
	case frame.Questions:
		r.Questions, r.Urgent = f, true
	case frame.Did:
		r.News = r.describeAction(f)
		if f.Member != r.Me {
			r.Spoken = r.News
		}
	case frame.Head:
		r.Sides[0].Head = f
		r.handleHead()
	case frame.Acted:
		r.Drop(player.NoticeWrong)
	case frame.Wanted:
		r.handleLine(frame.Line{State: frame.Closed, Code: hosting.CloseVersion}) // This page has the algorithm, but in another epoch.
	default:
		return false
	}
	return true
}

// handleLine handles the new state of the connection.
func (r *Room) handleLine(f frame.Line) {
	r.Connection, r.Urgent = f, true
	if f.State == frame.Connected && f.Why != "" {
		r.Notify(player.Notice{Kind: player.NoticeNote, Text: texts.Get("room.no-disk")})
		return
	}
	if f.State == frame.Closed {
		r.Joining = false
		if r.borrowedToken && (f.Code == hosting.CloseTwice || f.Code == hosting.CloseToken) {
			if f.Code == hosting.CloseToken {
				removeToken(r.storage, keptPlaces, r.ID, r.Token)
			}
			r.Token, r.borrowedToken, r.Connection = "", false, frame.Line{} // the visitor is asked for a name
			return
		}
		if f.Code == hosting.CloseRemoved || f.Code == hosting.CloseToken && r.Token == "" {
			r.forgetKey()
		}
		if f.Code == hosting.CloseToken || f.Code == hosting.CloseRemoved {
			removeToken(r.storage, keptPlaces, r.ID, r.Token)
			KeepToken(r.storage, r.ID, "")
		}
	}
	r.Spoken = r.StatusText()
}

// forgetKey forgets the room's key, which becomes invalid when an owner is removed.
func (r *Room) forgetKey() {
	removeToken(r.storage, keptKeys, r.ID, r.Key)
	r.Key = ""
}

// handleRoom handles the new state of the room.
func (r *Room) handleRoom(f frame.Room) {
	before, first := r.Now, !r.Synced
	r.Now, r.Synced = f, true
	if !first && f.Run != before.Run {
		r.Questions.List = nil // the questions belong to the previous run
	}
	r.playBackPending = f.Game == frame.GameOver && (r.playBackPending || before.Game.Secret())
	for i := range before.Members {
		if m := &before.Members[i]; m.Owner && r.member(m.Number) == nil {
			r.forgetKey()
		}
	}
	for i := range r.Now.Members {
		member := &r.Now.Members[i]
		if member.Name = cleanName(member.Name); member.Name == WallName {
			member.Name = texts.Get("room.wall")
		}
	}
	for i := range r.Now.Seats {
		if file := &r.Now.Seats[i].File; file.Digest != 0 {
			file.Name = cleanName(file.Name)
		}
	}
	if first {
		if r.WantsNode {
			r.requestSeat()
		}
		if r.JustCreated {
			r.SetAsking(frame.AsksWaits)
		}
		r.WantsNode, r.JustCreated = false, false
	}
	if me := r.member(r.Me); r.Wall && me != nil && !me.Owner && !me.Excused {
		r.Sides[0].Send(frame.Choose{}) // nobody answers on the wall
	}
	if f.State != before.State {
		r.Spoken = r.StatusText()
	}
	if !r.LooksBack {
		r.Playing = f.State == frame.Playing
	}
	r.Urgent = r.Urgent || f.State != before.State
}

// Seats returns the nodes that a member runs.
func (r *Room) Seats(member uint32) (set consensus.NodeSet) {
	for i, s := range r.Now.Seats {
		if s.Member == member && member != 0 {
			set.Add(consensus.NodeID(i + 1))
		}
	}
	return set
}

// Seat returns the first node that this tab runs, None if it runs none.
func (r *Room) Seat() consensus.NodeID {
	own := r.Seats(r.Me)
	for i := range r.Now.Seats {
		if id := consensus.NodeID(i + 1); own.Has(id) {
			return id
		}
	}
	return consensus.None
}

// PresentCount returns how many members are connected, without owners and projectors.
func (r *Room) PresentCount() (n int) {
	for _, m := range r.Now.Members {
		if m.Here && !m.Owner && m.Name != texts.Get("room.wall") {
			n++
		}
	}
	return n
}

// CrashesWithTab reports whether a node crashes when its tab is closed, or when it moves to another tab. Nodes do not crash in
// the lobby, or during a lesson or a game, whose run must follow its plan.
func (r *Room) CrashesWithTab() bool {
	return r.Now.State != frame.Lobby && r.Now.Lesson == "" && r.Now.Game == frame.NoGame
}

// Leave gives up the tab's place in the room. In the lobby, its nodes become free again. After the start they may
// crash, because their tab is gone.
func (r *Room) Leave() {
	s := r.Sides[0]
	if r.IsConnected() && r.Now.State == frame.Lobby {
		for i, seat := range r.Now.Seats {
			if seat.Member == r.Me {
				s.Send(frame.Conduct{Verb: frame.Release, Node: consensus.NodeID(i + 1)})
			}
		}
	}
	if r.joinRequest != 0 {
		s.Send(frame.Leave{})
	}
	removeToken(r.storage, keptPlaces, r.ID, r.Token)
	KeepToken(r.storage, r.ID, "")
	s.Forget()
}
