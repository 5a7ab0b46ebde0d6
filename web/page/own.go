package page

import (
	"strings"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/scenario"
	"parley/web/player"
	"parley/web/share"
	"parley/web/texts"
)

// EngineFiles keeps the files of own engines in the browser, by their digests. It sends them to no server.
type EngineFiles interface {
	// GiveEngine gives a file to all workers of the page, also to those that start later.
	GiveEngine(digest uint64, name string, file []byte)
	// KeepEngine keeps a file that was given, for later visits.
	KeepEngine(digest uint64)
	// FindEngine looks for a file that was kept, and gives it to all workers. The name is "" if there is none.
	FindEngine(digest uint64, done func(name string))
	// ExampleEngine fetches the engine that comes with the site. The file is empty if that fails.
	ExampleEngine(done func(name string, file []byte))
	// IsExample reports whether a digest is that of the example. FindEngine always finds that file.
	IsExample(digest uint64) bool
}

// OwnEngines is the dialog that takes the file of an own engine.
type OwnEngines struct {
	Open    bool
	Loading string      // the name of the file that is being compiled; "" for none
	Problem string      // why the last file was refused
	Needed  *NeededFile // the run that waits for its file; nil: none

	lookedFor [2]uint64 // by side: the file that was looked for since its run began to open
}

// NeededFile is a run whose file the browser does not have.
type NeededFile struct {
	Digest uint64
	Other  uint64 // the file that the visitor has given instead; 0: none

	script string
	until  consensus.Time // the end of the run; 0: not known
	open   func()
}

// ChooseOwn is the entry of the list of algorithms that opens the dialog.
const ChooseOwn = scenario.OwnEngine

// ToggleOwn opens the dialog, or closes it. Closing it abandons a run that waits for its file.
func (p *Page) ToggleOwn() {
	if p.Own.Open {
		p.closeOwn()
	} else {
		p.Own.Open, p.Share.Open, p.Rooms.Open, p.Popover = true, false, false, Popover{}
	}
}

// closeOwn closes the dialog, and forgets its state.
func (p *Page) closeOwn() { p.Own = OwnEngines{lookedFor: p.Own.lookedFor} }

// OpenExampleEngine runs the engine that comes with the site.
func (p *Page) OpenExampleEngine() {
	p.outside.ExampleEngine(func(name string, file []byte) {
		if len(file) == 0 {
			p.Own.Problem = texts.Get("own.no-example")
			return
		}
		p.OpenEngine(name, file)
	})
}

// RunsExample reports whether the first side runs the engine that comes with the site.
func (p *Page) RunsExample() bool { return p.outside.IsExample(p.Player.Sides[0].Run.Setup.File) }

// OpenEngine runs the file of an own engine. If a run waits for a file, it opens that run. If an own engine runs, the
// file is a new build of it, and gets the same script. In a room with own engines, it runs this tab's nodes.
func (p *Page) OpenEngine(name string, file []byte) {
	if p.Player.Phase != player.Running && p.Traits().Own {
		p.pendingChoice = func() { p.OpenEngine(name, file) }
		return
	}
	if p.HasRoomEngines() {
		p.Rooms.Open = false
		p.loadEngine(name, file, p.bringEngine)
		return
	}
	if !p.mayReplace() {
		return
	}
	p.loadEngine(name, file, func(digest uint64) {
		if l := p.Lesson(); l != nil {
			l.Explore()
		}
		switch needed := p.Own.Needed; {
		case needed != nil && needed.Digest == digest:
			needed.open()
		case needed != nil:
			needed.Other = digest
		case p.ownSide() != nil:
			p.Replay.startWithFile(p.scripts(), p.ownSide().Number, digest, p.Player.Frontier)
		default:
			p.ChooseAlgorithm(scenario.OwnAlgorithm(digest))
			p.showEngine()
		}
	})
}

// loadEngine gives a file to all workers, and lets the first one compile it. It calls then if the file is an engine.
// Otherwise the dialog says why it is not.
func (p *Page) loadEngine(name string, file []byte, then func(digest uint64)) {
	digest := consensus.FileDigest(file)
	p.outside.GiveEngine(digest, name, file)
	p.Own.Open, p.Own.Loading, p.Own.Problem, p.Share.Open = true, name, "", false
	player.Ask(p.Player.Sides[0], frame.LoadFile{Digest: digest}, func(frame.LoadFile) {
		p.outside.KeepEngine(digest)
		p.Player.AddFile(digest, name)
		if p.Own.Loading == name { // otherwise the visitor has closed the dialog, or given another file
			p.Own.Open, p.Own.Loading = p.Own.Needed != nil, ""
			then(digest)
		}
	}, func(why string) { p.RefuseEngine(name, why) })
}

// RefuseEngine says why a file is not an engine.
func (p *Page) RefuseEngine(name, why string) {
	p.Own.Open, p.Own.Loading, p.Own.Problem = true, "", texts.Get("own.refused", "name", name, "why", why)
}

// ownSide returns the side that runs an own engine, or nil.
func (p *Page) ownSide() *player.Side {
	for _, s := range p.Player.Sides {
		if s.HasOwnEngine() {
			return s
		}
	}
	return nil
}

// showEngine shows the tab about the own engine, if that covers nothing else.
func (p *Page) showEngine() {
	if !p.Narrow {
		p.Tab = TabEngine
	}
}

// RunOtherFile runs the script that waits for a file with the one that the visitor has given instead.
func (p *Page) RunOtherFile() {
	if n := p.Own.Needed; n != nil && n.Other != 0 && p.Player.Phase == player.Running {
		p.Replay.startWithFile([]string{n.script}, 0, n.Other, n.until)
	}
}

// findFile handles the refusal of a run whose file the worker does not have. If the browser has kept the file, the
// request is sent again. Otherwise the dialog asks for the file.
func (p *Page) findFile(s *player.Side, refused frame.Refused, request player.Request) {
	digest, lookedFor := scenario.FileOf(refused.Script), &p.Own.lookedFor[s.Number]
	if *lookedFor == digest {
		p.askForFile(refused, request)
		return
	}
	*lookedFor = digest
	p.outside.FindEngine(digest, func(name string) {
		switch {
		case *lookedFor != digest || s.Busy() || p.Player.Phase == player.Running: // another run was opened meanwhile
		case name == "":
			p.askForFile(refused, request)
		default:
			p.Player.AddFile(digest, name)
			s.Request(request)
		}
	})
}

// askForFile cancels the request that opens a run, and asks the visitor for its file.
func (p *Page) askForFile(refused frame.Refused, request player.Request) {
	origin, goal, needed := p.pendingOrigin, p.Player.Goal, p.Own.Needed
	request.Take(refused)
	p.Player.List = nil // the dialog replaces the notices
	if needed == nil {  // otherwise the page has just tried to return to the stored run, which lacks a file too
		needed = &NeededFile{Digest: scenario.FileOf(refused.Script), script: refused.Script, until: refused.Until, open: func() {
			if origin != nil {
				p.openOrigin(&share.Origin{Address: origin.Address, File: origin.File})
				return
			}
			p.replace([]string{refused.Script})
			p.Player.Goal = goal
		}}
	}
	p.Own.Open, p.Own.Needed, p.Player.Playing = true, needed, false
}

// showMistake shows the end of a run of an own engine that a search has found. Such a run gets no story, because a story
// explains rules. Its author needs the inspector instead.
func (p *Page) showMistake(f *foundRun) {
	p.foundRun = nil
	p.FocusSide(f.side)
	p.Player.Frontier = max(p.Player.Frontier, f.End)
	text := texts.Get("own.found")
	if broken, ok := p.Side().Run.Broken(); ok && f.Broken {
		p.Player.Frontier = max(p.Player.Frontier, broken.T)
		p.JumpToEvent(f.side, broken.Event)
	} else {
		p.JumpTo(f.End)
		text = texts.Join(texts.Get("own.found-stall"), texts.Get("stall."+f.Stalled))
	}
	notice := player.Notice{Text: text}
	if f.side == 0 { // a link has the first run
		notice.Label, notice.Do = texts.Get("own.get-link"), p.ToggleShare
	}
	p.Player.Notify(notice)
}

// withFile returns a script for another file of an own engine. It has no title and no captions, because
// they describe another run.
func withFile(script string, digest uint64) string {
	old := scenario.OwnAlgorithm(scenario.FileOf(script))
	return strings.Replace(player.WithoutTitle(player.WithRules(script, nil)), "engine "+old, "engine "+scenario.OwnAlgorithm(digest), 1)
}
