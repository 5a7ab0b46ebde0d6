package page

import (
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/texts"
)

// In a room with own engines, each member brings a file. The relay gets only its name and its digest.

// keptRoomEngine is followed by the ID of a room. It is the storage key for the engine that this tab runs in that room.
const keptRoomEngine = "run.engine."

// roomEngine is what the page remembers about the engine of this tab's member.
type roomEngine struct {
	asked   bool   // the page has looked for the file, or has asked the member for it
	failure string // the last failure that a notice has reported
}

// HasRoomEngines reports whether the page is in a room whose members bring their own engines.
func (p *Page) HasRoomEngines() bool { return p.Room() != nil && p.Room().Now.OwnEngines }

// roomEnginesSetup returns a clean cluster for the members' own engines, with the size and the machine of the one that is shown.
func (p *Page) roomEnginesSetup() scenario.Setup {
	run := &p.Side().Run
	return p.defaultSetup(scenario.OwnAlgorithm(scenario.FilesInTabs), run.Machine.Name, run.Setup.Nodes, p.newSeed())
}

// bringEngine reports to the relay which file this tab's nodes run. The workers must have that file.
func (p *Page) bringEngine(digest uint64) {
	if r := p.Room(); r != nil {
		name := p.Player.FileName(digest)
		p.storage.Keep(keptRoomEngine+r.ID, scenario.OwnAlgorithm(digest))
		r.SendRequest(frame.Conduct{Verb: frame.Bring, Value: digest, Text: strings.ToValidUTF8(name[:min(len(name), frame.NameMax)], "")})
	}
}

// followEngine asks a member with a node for their file, and shows a notice when their engine has failed.
func (mode *roomMode) followEngine() {
	p, r, e := mode.page, mode.live, &mode.engine
	if p.Room() != r || !r.Now.OwnEngines || r.Seat() == consensus.None || r.Phase != player.Running || p.outside == nil {
		return
	}
	seat := r.Now.Seats[r.Seat()-1]
	if seat.File.Digest == 0 && !e.asked {
		e.asked = true
		mode.findEngine()
	}
	if seat.Failure != e.failure && seat.Failure != "" {
		p.Player.Notify(player.Notice{
			Kind: player.NoticeWrong, Text: texts.Get("room.engine-failed", "node", r.Seat().String()),
			Label: texts.Get("room.engine-why"), Do: func() {
				p.Player.Drop(player.NoticeWrong)
				p.ShowTab(TabEngine)
			},
		})
	}
	e.failure = seat.Failure
}

// findEngine brings the file that this tab had before a reload. Without one, it opens the dialog that asks for a file,
// unless that would cover an owner's invitation.
func (mode *roomMode) findEngine() {
	p := mode.page
	ask := func() {
		if p.Room() == mode.live && !(p.Rooms.Open && mode.live.IsOwner()) {
			p.Own.Open, p.Rooms.Open = true, false
		}
	}
	_, digest := scenario.SplitAlgorithm(p.storage.Kept(keptRoomEngine + mode.live.ID))
	if digest == 0 {
		ask()
		return
	}
	p.outside.FindEngine(digest, func(name string) {
		player.Ask(p.Player.Sides[0], frame.LoadFile{Digest: digest}, func(frame.LoadFile) {
			p.Player.AddFile(digest, name)
			p.bringEngine(digest)
		}, func(string) { ask() })
	})
}
