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
	fileRequested   bool // the page has looked for the file, or has asked the member for it
	reportedFailure string
}

// HasRoomEngines reports whether the page is in a room whose members bring their own engines.
func (p *Page) HasRoomEngines() bool { return p.Room() != nil && p.Room().Status.OwnEngines }

// roomEnginesSetup returns a clean cluster for the members' own engines, with the size and the state machine of the
// current run.
func (p *Page) roomEnginesSetup() scenario.Setup {
	run := &p.Side().Run
	return p.defaultSetup(scenario.OwnAlgorithm(scenario.FilesInTabs), run.Machine.Name, run.Setup.Nodes, p.newSeed())
}

// reportEngineFile reports to the relay which file this tab's nodes run. The workers must have that file.
func (p *Page) reportEngineFile(digest uint64) {
	if r := p.Room(); r != nil {
		name := p.Player.FileName(digest)
		p.storage.Store(keptRoomEngine+r.ID, scenario.OwnAlgorithm(digest))
		shortName := strings.ToValidUTF8(name[:min(len(name), frame.NameMax)], "")
		r.SendRequest(frame.Conduct{Verb: frame.UseOwnEngine, Value: digest, Text: shortName})
	}
}

// checkEngine asks a member with a node for their file, and shows a notice when their engine has failed.
func (mode *roomMode) checkEngine() {
	p, r, engine := mode.page, mode.room, &mode.engine
	runsOwnEngine := p.Room() == r && r.Status.OwnEngines && r.MyNode() != consensus.None
	if !runsOwnEngine || r.Phase != player.Running || p.outside == nil {
		return
	}
	seat := r.Status.Seats[r.MyNode()-1]
	if seat.File.Digest == 0 && !engine.fileRequested {
		engine.fileRequested = true
		mode.restoreEngine()
	}
	if seat.Failure != engine.reportedFailure && seat.Failure != "" {
		p.Player.Notify(player.Notice{
			Kind: player.NoticeError, Text: texts.Get("room.engine-failed", "node", r.MyNode().String()),
			Label: texts.Get("room.engine-why"), OnClick: func() {
				p.Player.DropNotices(player.NoticeError)
				p.ShowTab(TabEngine)
			},
		})
	}
	engine.reportedFailure = seat.Failure
}

// restoreEngine loads the file that this tab had before a reload. Without one, it opens the dialog that asks for a file,
// unless that would cover an owner's invitation.
func (mode *roomMode) restoreEngine() {
	p := mode.page
	askForFile := func() {
		if p.Room() == mode.room && !(p.RoomDialog.Open && mode.room.IsOwner()) {
			p.EngineDialog.Open, p.RoomDialog.Open = true, false
		}
	}
	_, digest := scenario.SplitAlgorithm(p.storage.Load(keptRoomEngine + mode.room.ID))
	if digest == 0 {
		askForFile()
		return
	}
	p.outside.FindEngine(digest, func(name string) {
		player.Ask(p.Player.Sides[0], frame.LoadFile{Digest: digest}, func(frame.LoadFile) {
			p.Player.AddFile(digest, name)
			p.reportEngineFile(digest)
		}, func(string) { askForFile() })
	})
}
