package components

import (
	"slices"
	"strconv"
	"strings"

	"github.com/vugu/vugu"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/hosting"
	"parley/consensus/scenario"
	"parley/web/lesson"
	"parley/web/live"
	"parley/web/page"
	"parley/web/player"
	"parley/web/texts"
	"parley/web/view"
)

// Rooms is the dialog of live rooms.
type Rooms struct {
	*page.Page
	Kind, Title, Description string // Kind: "create", "join", "wait", "lobby", "room", "results" or "closed"
	AsksName                 bool   // the dialog has a field for the visitor's name
	IsOwner                  bool   // the member is an owner of the room
	Hurry                    bool
	Rights                   []Choice      // what members other than owners may do
	Asking                   []Choice      // how the room asks questions
	FirstChoices             []Choice      // the first choices for the next run: none, or the current run again
	Next                     []ChoiceGroup // what else can run next
	Runs                     []Button      // the runs before this one
	Link, Copy, QR           string
	Code, JoinAt             string   // the code that people type to join, and the address at which they type it
	Unreachable              string   // why phones cannot join
	Sites                    []Choice // addresses of the server, if there are several
	Large                    bool     // code and QR code fill the window
	Enlarge                  string
	Places                   []Choice // nodes to choose from when joining
	Seats                    []SeatRow
	Members                  []MemberRow
	Speed                    view.Speed
	Acts                     []Button
}

// Submit creates or joins the room when the visitor presses Enter in the name field.
func (c *Rooms) Submit(event vugu.DOMEvent) {
	event.PreventDefault()
	c.SubmitRoom()
}

// Slide sets the room's speed from its slider.
func (c *Rooms) Slide(value string) {
	if speed, err := strconv.Atoi(value); err == nil {
		c.Page.Room().SetPace(view.Speed(speed))
	}
}

func newRooms(p *page.Page) Rooms {
	dialog, r, s := &p.Rooms, p.Room(), p.Side()
	c := Rooms{Page: p, Kind: "create"}
	if !dialog.Open {
		return c
	}
	if r != nil {
		c.Kind = r.Stage()
	}
	if r != nil && dialog.Results {
		c.Kind = "results"
	}
	c.Title = texts.Get("room.title." + c.Kind)
	switch c.Kind {
	case "create":
		c.Description, c.AsksName = texts.Get("room.says-create"), true
		if s.HasRun() && dialog.OwnEngines {
			c.Description = texts.Get("room.says-engines", "n", strconv.Itoa(s.Run.Setup.Nodes))
		} else if s.HasRun() {
			c.Description = texts.Join(c.Description, texts.Get("room.setup", "algorithm", s.Title(), "n", strconv.Itoa(s.Run.Setup.Nodes)))
		}
		create := roomButton("create", "main", p.CreateRoom)
		create.Disabled = dialog.Asking || p.Player.Phase != player.Running
		c.Acts = append(c.Acts, create)
	case "join":
		c.Description, c.AsksName, c.Places = texts.Get("room.says-join"), true, seatChoices(r.Nodes, r.WantedSeat)
		c.Acts = append(c.Acts, roomButton("join", "main", func() { p.JoinRoom(true) }), roomButton("watch", "", func() { p.JoinRoom(false) }))
	case "results":
		c.Description = texts.Get("results.says")
		c.Acts = append(c.Acts, roomButton("save-results", "main", p.SaveResults), roomButton("back", "", func() { dialog.Results = false }))
	case "wait":
		c.Description = r.StatusText()
	case "closed":
		c.Description = r.StatusText()
		c.addClosedChoices(p, r)
		c.offerResults(p, r)
	default:
		c.fillForMember(p, r)
	}
	return c
}

// seatChoices returns the nodes that a visitor can ask for when joining, with "any" first. It lists all of them, because
// the relay reports the free ones to members only.
func seatChoices(nodes int, chosen consensus.NodeID) (list []Choice) {
	if nodes == 0 {
		return nil
	}
	list = append(list, Choice{Title: texts.Get("room.any-seat"), Chosen: chosen == consensus.None})
	for id := consensus.NodeID(1); int(id) <= nodes; id++ {
		list = append(list, Choice{Name: id.String(), Title: id.String(), Chosen: chosen == id})
	}
	return list
}

// addClosedChoices adds the buttons for a room that has closed this tab's connection. The tab still has the run so far.
func (c *Rooms) addClosedChoices(p *page.Page, r *live.Room) {
	code := r.Connection.Code
	again := roomButton("again", "", func() { r.Rejoin(p.Site()) })
	switch code {
	case hosting.CloseVersion:
		c.Acts = append(c.Acts, roomButton("reload", "main", p.Reload))
	case hosting.CloseTwice, hosting.CloseToken, hosting.CloseRemoved:
		c.Acts = append(c.Acts, roomButton("anew", "main", p.JoinAnew))
		if code == hosting.CloseTwice {
			c.Acts = append(c.Acts, again)
		}
	case hosting.CloseNoRoom, hosting.CloseEnded, hosting.CloseLarge:
	default:
		again.Class = "main"
		c.Acts = append(c.Acts, again)
	}
	stay := "playground"
	if r.Phase == player.Running && p.Side().Head.Events > 0 && !r.Now.OwnEngines {
		stay = "keep"
	}
	c.Acts = append(c.Acts, roomButton(stay, "", p.LeaveRoom))
	if code == hosting.CloseNoRoom || code == hosting.CloseEnded || code == hosting.CloseLarge {
		c.Acts = append(c.Acts, roomButton("another", "", p.CreateAnother))
	}
}

// fillForMember fills in the dialog for a member of the room.
func (c *Rooms) fillForMember(p *page.Page, r *live.Room) {
	c.Description, c.AsksName = r.StatusText(), true
	c.Link, c.Copy = p.RoomAddress(), texts.Get("share.copy")
	if p.Rooms.Copied {
		c.Copy = texts.Get("share.copied")
	}
	c.invite(p, r)
	for i := range r.Now.Seats {
		row := seatRow(r, i)
		if r.IsConnected() {
			row.offer(r, r.Now.Seats[i])
		}
		c.Seats = append(c.Seats, row)
	}
	for i := range r.Now.Members {
		c.Members = append(c.Members, memberRow(p, r, &r.Now.Members[i]))
	}
	c.Speed, c.Hurry = view.SpeedOf(r.Now.Pace), r.Now.Hurry
	if r.Now.State == frame.Lobby && r.IsOwner() && r.Questions.Asking != frame.AsksNever && !r.Now.OwnEngines {
		c.Description = texts.Join(c.Description, texts.Get("room.asking.lobby"))
	}
	if c.IsOwner = r.IsOwner(); c.IsOwner {
		c.offerRuns(p)
		c.offerSettings(r)
	}
	for _, e := range r.Now.Runs {
		number := strconv.Itoa(int(e.Number))
		label := texts.Get("room.earlier", "n", number, "title", texts.Say(e.Title))
		c.Runs = append(c.Runs, Button{Name: number, Label: label, Do: func() { p.OpenEarlier(e.Number) }})
	}
	c.addMemberButtons(p, r)
}

// addMemberButtons adds the buttons at the bottom of a member's dialog.
func (c *Rooms) addMemberButtons(p *page.Page, r *live.Room) {
	if r.WhyCannotPlay() == "" {
		c.Acts = append(c.Acts, playButtons(r)...)
	}
	c.offerResults(p, r)
	c.Acts = append(c.Acts, roomButton("wall", "", p.ShowWall))
	leave := confirmedButton(p, "leave", "leave", p.LeaveRoom)
	if own := r.Seats(r.Me); p.Rooms.Confirming == "leave" && own.Len() > 0 && r.CrashesWithTab() {
		leave.Label = texts.Get("room.sure-leave-node", "nodes", view.Members(own))
	}
	if r.Now.OwnEngines && leave.Class == "" {
		leave.Description = texts.Get("room.leave.engines")
	}
	c.Acts = append(c.Acts, leave)
	if c.IsOwner {
		if link := p.OwnersAddress(); link != "" {
			c.Acts = append(c.Acts, roomButton("owners-link", "", func() { p.CopyRoom(link) }))
		}
		c.Acts = append(c.Acts, confirmedButton(p, "end", "end", func() { r.SendRequest(frame.Conduct{Verb: frame.End}) }))
	}
}

// offerResults adds the button that shows the results, once there are any.
func (c *Rooms) offerResults(p *page.Page, r *live.Room) {
	if len(r.Results) > 0 {
		c.Acts = append(c.Acts, roomButton("results", "", p.ShowResults))
	}
}

// offerRuns lists what can run in the room next: the same once more, a lesson, a scenario, or another algorithm.
func (c *Rooms) offerRuns(p *page.Page) {
	c.FirstChoices = []Choice{{Title: texts.Get("room.next-choose"), Chosen: true}, {Name: page.SameAgain, Title: texts.Get("room.next-same")}}
	if now := &p.Room().Now; now.State == frame.Lobby && now.Title != "" { // the next run has been chosen already
		c.FirstChoices = []Choice{{Title: texts.Say(now.Title), Chosen: true}}
	}
	if p.Player.Tolerant != "" {
		c.FirstChoices = append(c.FirstChoices, Choice{Name: page.NextGame, Title: texts.Get("game.offer")})
	}
	for _, part := range lesson.Parts {
		g := ChoiceGroup{Title: texts.Get("learn.part." + part)}
		if part != lesson.Challenges {
			g.Title = texts.Get("room.next-lessons", "part", g.Title)
		}
		for _, l := range p.Lessons {
			if l.Part == part {
				g.Choices = append(g.Choices, Choice{Name: page.NextLesson + l.Name, Title: l.Title})
			}
		}
		c.Next = append(c.Next, g)
	}
	scenarios, algorithms := ChoiceGroup{Title: texts.Get("learn.scenarios")}, ChoiceGroup{Title: texts.Get("room.next-algorithms")}
	for _, e := range p.Library {
		scenarios.Choices = append(scenarios.Choices, Choice{Name: e.Name, Title: texts.Say(e.Title)})
	}
	for _, name := range p.Player.Offered {
		if name != scenario.EngineOf(p.Side().Script) { // the current algorithm is offered as SameAgain
			algorithms.Choices = append(algorithms.Choices, Choice{Name: page.NextAlgorithm + name, Title: player.AlgorithmTitle(name)})
		}
	}
	if !p.HasRoomEngines() {
		algorithms.Choices = append(algorithms.Choices, Choice{Name: page.NextEngines, Title: texts.Get("room.own-engines")})
	}
	c.Next = slices.DeleteFunc(append(c.Next, scenarios, algorithms), func(g ChoiceGroup) bool { return len(g.Choices) == 0 })
}

// invite shows how others join: by a short code or a QR code, at an address that phones reach.
func (c *Rooms) invite(p *page.Page, r *live.Room) {
	if why := p.Share.WhyUnreachable(); why != "" {
		if r.IsOwner() { // only an owner can fix that
			c.Unreachable = why
		}
		return
	}
	c.QR = c.Link
	c.JoinAt, c.Code = joinAt(p, r)
	if len(p.Share.Sites) > 1 {
		for _, site := range p.Share.Sites {
			c.Sites = append(c.Sites, Choice{site, site, site == p.Share.Site()})
		}
	}
	c.Large, c.Enlarge = p.Rooms.Large, texts.Get("room.large")
	if c.Large {
		c.Enlarge = texts.Get("room.small")
	}
}

// joinAt returns the address and the code that people type to join.
func joinAt(p *page.Page, r *live.Room) (address, code string) {
	_, host, _ := strings.Cut(p.Share.Site(), "://")
	code = frame.Code(r.ID)
	return host + "/join", code[:3] + " " + code[3:]
}

// offerSettings lists the rights that an owner can give to members, and the ways to ask questions.
func (c *Rooms) offerSettings(r *live.Room) {
	for i := range frame.MayAct + 1 {
		n := strconv.Itoa(int(i))
		c.Rights = append(c.Rights, Choice{n, texts.Get("room.rights." + n), i == r.Now.Rights})
	}
	for i := frame.AsksNever; i <= frame.AsksObeys; i++ {
		n := strconv.Itoa(int(i))
		c.Asking = append(c.Asking, Choice{n, texts.Get("room.asking." + n), i == r.Questions.Asking})
	}
}
