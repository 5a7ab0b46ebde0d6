package dialogs

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/classroom"
	"parley/web/app/components/widget"
	"parley/web/app/live"
	"parley/web/app/page"
	"parley/web/app/player"
	"parley/web/lesson"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/texts"
)

// Rooms is the dialog of live rooms. A room has one seat for each node: the tab of the member in a seat runs that node.
type Rooms struct {
	*page.Page
	Kind, Title, Description   string // Kind: "tabs", "create", "join", "wait", "knock", "lobby", "room", "results", "classes" or "closed"
	Warning                    string // what is wrong with the results
	AsksName                   bool   // the dialog has a field for the visitor's name
	AsksKey                    bool   // and one for the key that the server wants for a new room
	WhyCannotInvite            string // why other devices cannot be invited
	IsOwner                    bool
	IsLocked                   bool
	LockDescription            string
	Knocks                     []MemberRow // those who wait at the door
	SkipsIdleTime              bool
	Rights                     []widget.Choice // what members other than owners may do
	QuestionModes              []widget.Choice
	NextRunDefaults            []widget.Choice      // the first choices for the next run: none, or the current run again
	NextRunGroups              []widget.ChoiceGroup // what else can run next
	Classes                    []ClassRow
	EarlierRuns                []widget.Button
	Link, CopyLabel, QRAddress string
	JoinCode, JoinAddress      string          // the code that people type to join, and the address at which they type it
	UnreachableReason          string          // why phones cannot join
	ServerAddresses            []widget.Choice // only if there are several
	IsCodeEnlarged             bool            // code and QR code fill the window
	EnlargeLabel               string
	OwnerLink                  string          // "" unless it has to be copied by hand
	KeepOwnerLink              widget.Button   // offers the owner link if the browser could not store its key; else it has no label
	Lifetime                   string          // when the room ends
	SeatChoices                []widget.Choice // seats to choose from when joining
	Seats                      []SeatRow
	Members                    []MemberRow
	Speed                      playback.Speed
	Buttons                    []widget.Button
}

// NewRooms returns the dialog of live rooms.
func NewRooms(p *page.Page) Rooms {
	dialog, r := &p.Classroom.Dialog, p.Classroom.Room()
	c := Rooms{Page: p, Kind: "tabs"}
	if !dialog.Open {
		return c
	}

	if r != nil {
		c.Kind = r.JoinStage()
	} else if dialog.IsInviting {
		c.Kind = "create"
	}

	// Somebody who knocks must be let in or turned away, and only the dialog of a room has the buttons for that.
	if c.Kind == "room" && r.IsPersonal() && !dialog.IsInviting && len(r.Status.Knocks) == 0 {
		c.Kind = "tabs"
	}
	if dialog.ShownClass != nil {
		c.Kind = "results"
	} else if dialog.ShowsOnlyClasses {
		c.Kind = "classes"
	}

	c.Title = texts.Get("room.title." + c.Kind)
	switch c.Kind {
	case "tabs":
		c.fillTabs(p, r)
	case "create":
		c.fillCreate(p)
	case "join":
		c.Description = texts.Get("room.says-join")
		c.AsksName = true
		c.SeatChoices = seatChoices(r.NodeCount, r.WantedNode)
		c.Buttons = append(c.Buttons,
			roomButton("join", "main", func() { p.Classroom.Dialog.JoinRoom(true) }),
			roomButton("watch", "", func() { p.Classroom.Dialog.JoinRoom(false) }))
	case "results":
		c.fillResults(p, dialog.ShownClass)
	case "classes":
		c.Description = texts.Get("results.none")
		if len(dialog.Classes) > 0 {
			c.Description = texts.Get("results.kept")
		}
		c.addClasses(p)
	case "wait", "knock":
		c.Description = r.StatusText()
	case "closed":
		c.Description = r.StatusText()
		c.addClosedButtons(p, r)
		c.addResultsButton(p)
		c.addClasses(p)
	default:
		c.fillForMember(p, r)
	}
	return c
}

// fillTabs offers a node in a new tab, and inviting other devices. r is a personal room, or nil in the playground.
func (c *Rooms) fillTabs(p *page.Page, r *live.Room) {
	switch {
	case !p.Share.HasServer():
		c.WhyCannotInvite = texts.Get("room.no-server")
	case r != nil && r.IsLocal():
		c.WhyCannotInvite = texts.Get("room.tabs.local")
	}
	if r == nil {
		c.fillCreate(p)
		return
	}
	c.Description = r.StatusText()
	c.Buttons = append(NodeTabButtons(p, r), BringBackButton(p))
}

// fillCreate fills in the dialog that creates a room, for the tabs of one person or for a class.
func (c *Rooms) fillCreate(p *page.Page) {
	dialog, s := &p.Classroom.Dialog, p.Side()
	c.Description = texts.Get("room.says-tabs")
	c.AsksName = dialog.IsInviting
	c.AsksKey = dialog.AsksKey

	create := roomButton("node-tab", "main", dialog.OpenNodeTab)
	if dialog.OffersRestart {
		create = roomButton("start-over", "main", dialog.OpenNodeTab)
	}
	if dialog.IsInviting {
		c.Description = texts.Get("room.says-create")
		create = roomButton("create", "main", dialog.CreateRoom)
	}

	if s.HasRun() && dialog.IsInviting {
		setup := texts.Get("room.setup", "algorithm", s.Title(), "n", strconv.Itoa(s.Run.Setup.Nodes))
		c.Description = texts.Join(c.Description, setup)
	}

	create.Disabled = dialog.IsCreating || p.Player.Phase() != player.Running
	c.Buttons = append(c.Buttons, create)
	c.addClasses(p)
}

// seatChoices returns the seats that a visitor can ask for when joining, with "any" first. It lists all of them, because
// the relay reports the free ones to members only.
func seatChoices(nodes int, chosen consensus.NodeID) (list []widget.Choice) {
	if nodes == 0 {
		return nil
	}
	list = append(list, widget.Choice{Title: texts.Get("room.any-seat"), Chosen: chosen == consensus.None})
	for id := consensus.NodeID(1); int(id) <= nodes; id++ {
		list = append(list, widget.Choice{Name: id.String(), Title: id.String(), Chosen: chosen == id})
	}
	return list
}

// addClosedButtons adds the buttons for a room that has closed this tab's connection. The tab still has the run so far.
func (c *Rooms) addClosedButtons(p *page.Page, r *live.Room) {
	rejoin := roomButton("again", "", func() { r.Join(p.Classroom.Server()) })
	joinAsNewMember := roomButton("anew", "main", p.Classroom.JoinAsNewMember)
	createRoom := roomButton("another", "", p.Classroom.Dialog.CreateAnotherRoom)
	leave := roomButton("playground", "", p.Classroom.LeaveRoom)
	if canKeepRun := p.Player.Phase() == player.Running && p.Side().Head.EventCount > 0; canKeepRun {
		leave = roomButton("keep", "", p.Classroom.LeaveRoom)
	}
	switch r.Connection.CloseCode {
	case frame.CloseVersion:
		c.Buttons = append(c.Buttons, roomButton("reload", "main", p.Reload), leave)
	case frame.CloseDuplicateTab:
		if r.OwnerKey == "" {
			c.Title, c.Description = texts.Get("room.title.twice"), texts.Get("room.says-twice")
			joinAsNewMember = roomButton("somebody-else", "", p.Classroom.JoinAsSomebodyElse)
		}
		c.Buttons = append(c.Buttons, joinAsNewMember, rejoin, leave)
	case frame.CloseUnknownToken, frame.CloseRemoved:
		c.Buttons = append(c.Buttons, joinAsNewMember, leave)
	case frame.CloseLocked, frame.CloseRefused:
		c.Buttons = append(c.Buttons, roomButton("knock-again", "main", rejoin.Do), leave)
	case frame.CloseNoRoom, frame.CloseEnded, frame.CloseRunTooLarge, frame.CloseHostGone: // there is no room to rejoin
		c.Buttons = append(c.Buttons, leave, createRoom)
	default:
		rejoin.Class = "main"
		c.Buttons = append(c.Buttons, rejoin, leave)
	}
}

// fillForMember fills in the dialog for a member of the room.
func (c *Rooms) fillForMember(p *page.Page, r *live.Room) {
	c.Description, c.AsksName = r.StatusText(), true
	if r.IsLocal() {
		c.Description = texts.Join(c.Description, texts.Get("room.local"))
	} else {
		c.fillInvitation(p, r)
	}

	c.addSeatsAndMembers(p, r)
	c.Speed = playback.SpeedOf(r.Status.Pace)
	c.SkipsIdleTime = r.Status.SkipIdle
	asksQuestions := r.Questions.Mode != frame.AsksNever
	if r.Status.State == frame.Lobby && r.IsOwner() && asksQuestions {
		c.Description = texts.Join(c.Description, texts.Get("room.asking.lobby"))
	}

	c.IsOwner = r.IsOwner()
	if c.IsOwner {
		c.fillNextRuns(p)
		c.fillSettings(r)
		c.fillDoor(r)
	}

	c.addEarlierRuns(p, r)
	c.addMemberButtons(p, r)
}

func (c *Rooms) addSeatsAndMembers(p *page.Page, r *live.Room) {
	for i := range r.Status.Seats {
		row := NewSeatRow(r, i)
		if r.IsConnected() {
			row.addButtons(r, r.Status.Seats[i])
		}
		c.Seats = append(c.Seats, row)
	}
	for i := range r.Status.Members {
		m := &r.Status.Members[i]
		row := memberRow(p, r, m)
		if m.Creator && m.Number == r.MyNumber && !r.IsLocal() {
			row.Buttons = append(row.Buttons, confirmingButton(p, "replace-link", "replace-link", func() {
				p.Classroom.Dialog.ShowsOwnerLink = false // the old link may have leaked from this screen
				r.SendRequest(frame.Conduct{Verb: frame.ReplaceOwnerKey})
			}))
		}
		c.Members = append(c.Members, row)
	}
}

func (c *Rooms) addEarlierRuns(p *page.Page, r *live.Room) {
	for _, e := range r.Status.EarlierRuns {
		if e.Title == "" { // there is no recording to open
			continue
		}
		number := strconv.Itoa(int(e.Number))
		label := texts.Get("room.earlier", "n", number, "title", texts.Say(e.Title))
		c.EarlierRuns = append(c.EarlierRuns, widget.Button{Name: number, Label: label, Do: func() { p.Classroom.OpenEarlierRun(e.Number) }})
	}
}

// addMemberButtons adds the buttons at the bottom of a member's dialog.
func (c *Rooms) addMemberButtons(p *page.Page, r *live.Room) {
	if r.WhyCannotPlay() == "" {
		c.Buttons = append(c.Buttons, PlayButtons(r)...)
	}
	c.addResultsButton(p)
	c.Buttons = append(c.Buttons, NodeTabButtons(p, r)...)
	c.Buttons = append(c.Buttons, roomButton("wall", "", p.Classroom.ShowWall))

	leave := confirmingButton(p, "leave", "leave", p.Classroom.LeaveRoom)
	isConfirming := p.Classroom.Dialog.ConfirmKey == "leave"
	if ownNodes := r.NodesOf(r.MyNumber); isConfirming && ownNodes.Len() > 0 && r.NodesCrashWithTab() {
		leave.Label = texts.Get("room.sure-leave-node", "nodes", view.ListNodes(texts.Page(), ownNodes))
	}
	isOtherOwner := func(m frame.Member) bool { return m.Owner && m.Number != r.MyNumber }
	if isConfirming && c.IsOwner && r.OwnerKey == "" && !slices.ContainsFunc(r.Status.Members, isOtherOwner) {
		leave.Label = texts.Get("room.sure-leave-owner")
	}
	if r.IsPersonal() {
		leave = BringBackButton(p)
	}
	c.Buttons = append(c.Buttons, leave)

	if c.IsOwner {
		if link := p.Classroom.OwnersAddress(); link != "" {
			button := roomButton("owners-link", "", func() { p.Classroom.Dialog.CopyAddress(link) })
			if p.Classroom.Dialog.CopiedAddress == link {
				button.Label = texts.Get("share.copied")
			}
			if p.Classroom.Dialog.ShowsOwnerLink {
				c.OwnerLink = link
				button.Label = texts.Get("room.owners-link.hide")
				button.Do = func() { p.Classroom.Dialog.ShowsOwnerLink = false }
			}
			if r.IsKeyUnsaved && !c.IsCodeEnlarged {
				c.KeepOwnerLink = button
			}
			c.Buttons = append(c.Buttons, button)
		}
		c.Buttons = append(c.Buttons, confirmingButton(p, "end", "end", func() { r.SendRequest(frame.Conduct{Verb: frame.End}) }))
	}
}

// addResultsButton adds the button that shows the results, once there are any.
func (c *Rooms) addResultsButton(p *page.Page) {
	if p.Classroom.HasResults() {
		c.Buttons = append(c.Buttons, roomButton("results", "", p.Classroom.ShowResults))
	}
}

// fillNextRuns lists what can run in the room next: the same once more, a lesson, or an algorithm.
func (c *Rooms) fillNextRuns(p *page.Page) {
	c.NextRunDefaults = []widget.Choice{
		{Title: texts.Get("room.next-choose"), Chosen: true}, {Name: classroom.NextSameRun, Title: texts.Get("room.next-same")},
	}
	if status := &p.Classroom.Room().Status; status.State == frame.Lobby && status.Title != "" { // the next run has been chosen already
		c.NextRunDefaults = []widget.Choice{{Title: p.Classroom.RunTitle(status.Title), Chosen: true}}
	}
	groups := append(lessonGroups(p), algorithmGroup(p))
	c.NextRunGroups = slices.DeleteFunc(groups, func(g widget.ChoiceGroup) bool { return len(g.Choices) == 0 })
}

// lessonGroups returns the lessons that can run next, with one group for each part of the course.
func lessonGroups(p *page.Page) (groups []widget.ChoiceGroup) {
	for _, part := range lesson.Parts {
		g := widget.ChoiceGroup{Title: texts.Get("learn.part." + part)}
		if part != lesson.Challenges {
			g.Title = texts.Get("room.next-lessons", "part", g.Title)
		}
		for _, l := range p.Classroom.Lessons {
			if l.Part == part {
				g.Choices = append(g.Choices, widget.Choice{Name: classroom.NextLessonPrefix + l.Name, Title: l.Title})
			}
		}
		groups = append(groups, g)
	}
	return groups
}

func algorithmGroup(p *page.Page) widget.ChoiceGroup {
	g := widget.ChoiceGroup{Title: texts.Get("room.next-algorithms")}
	for _, name := range p.Player.OfferedAlgorithms {
		g.Choices = append(g.Choices, widget.Choice{Name: classroom.NextAlgorithmPrefix + name, Title: player.AlgorithmTitle(name)})
	}
	return g
}

// fillInvitation shows how others join: by a short code or a QR code, at an address that phones reach.
func (c *Rooms) fillInvitation(p *page.Page, r *live.Room) {
	c.Link = p.Classroom.RoomAddress()
	c.Lifetime = describeLifetime(int(r.Status.RetentionSeconds))
	c.CopyLabel = copyLabel(p.Classroom.Dialog.CopiedAddress == c.Link)
	if why := p.Share.WhyUnreachable(); why != "" {
		if r.IsOwner() { // only an owner can fix that
			c.UnreachableReason = why
		}
		return
	}

	c.QRAddress = c.Link
	c.JoinAddress, c.JoinCode = JoinAddressAndCode(p, r)
	if len(p.Share.Sites) > 1 {
		for _, site := range p.Share.Sites {
			c.ServerAddresses = append(c.ServerAddresses, widget.Choice{Name: site, Title: site, Chosen: site == p.Share.Site()})
		}
	}

	c.IsCodeEnlarged = p.Classroom.Dialog.ShowsLargeCode
	c.EnlargeLabel = texts.Get("room.large")
	if c.IsCodeEnlarged {
		c.EnlargeLabel = texts.Get("room.small")
	}
}

// describeLifetime says that a room ends after it has been empty for some seconds, in the largest unit that is exact.
func describeLifetime(seconds int) string {
	const minute, hour = 60, 60 * 60
	switch {
	case seconds%hour == 0:
		return texts.Count("room.ends.hours", seconds/hour)
	case seconds%minute == 0:
		return texts.Count("room.ends.minutes", seconds/minute)
	}
	return texts.Count("room.ends.seconds", seconds)
}

// JoinAddressAndCode returns the address and the code that people type to join. The code is split for easier reading.
func JoinAddressAndCode(p *page.Page, r *live.Room) (address, code string) {
	_, host, _ := strings.Cut(p.Share.Server(), "://")
	code = r.Status.Code
	return host + "/join", code[:len(code)/2] + " " + code[len(code)/2:]
}

// fillSettings lists the rights that an owner can give to members, and the ways to ask questions.
func (c *Rooms) fillSettings(r *live.Room) {
	for i := range frame.MayAct + 1 {
		n := strconv.Itoa(int(i))
		c.Rights = append(c.Rights, widget.Choice{Name: n, Title: texts.Get("room.rights." + n), Chosen: i == r.Status.Rights})
	}
	for i := frame.AsksNever; i <= frame.AsksAndAppliesAnswers; i++ {
		n := strconv.Itoa(int(i))
		c.QuestionModes = append(c.QuestionModes, widget.Choice{Name: n, Title: texts.Get("room.asking." + n), Chosen: i == r.Questions.Mode})
	}
}

// fillDoor shows an owner whether the room is locked, and who is knocking.
func (c *Rooms) fillDoor(r *live.Room) {
	c.IsLocked = r.Status.Locked
	c.LockDescription = texts.Get("room.lock.open")
	if c.IsLocked {
		c.LockDescription = texts.Get("room.lock.locked")
	}
	if c.IsLocked && r.LockedByRemoval != "" {
		c.LockDescription = r.LockedByRemoval
	}

	for _, k := range r.Status.Knocks {
		answer := func(verb frame.Verb) func() {
			return func() { r.SendRequest(frame.Conduct{Verb: verb, Member: k.Number}) }
		}
		c.Knocks = append(c.Knocks, MemberRow{Name: k.Name, Description: texts.Get("room.is-knocking"), Buttons: []widget.Button{
			roomButton("admit", "main", answer(frame.Admit)), roomButton("refuse", "", answer(frame.Refuse)),
		}})
	}
}
