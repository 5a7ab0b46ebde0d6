package pagetest

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/frame"
	"parley/consensus/guest"
	"parley/consensus/guest/guesttest"
	"parley/consensus/hosting"
	"parley/consensus/registry"
	"parley/consensus/scenario"
	"parley/consensus/sim"
	"parley/web/components"
	"parley/web/page"
	"parley/web/scene"
	"parley/web/view"
)

// loadOwnEngines begins a run of three nodes with the files of package guesttest, and sends its first two seconds.
func (r *relay) loadOwnEngines(files ...uint64) {
	must := func(err error) {
		if err != nil {
			r.p.t.Fatal(err)
		}
	}
	script, err := scenario.ParseFor("engine own tabs\nnodes 3\nclients 2\npace 30/s\nat 1990ms restart n3\n", registry.Known())
	must(err)
	config, err := registry.ConfigWithoutFile(script.Setup)
	must(err)
	w, err := sim.New(config)
	must(err)
	must(w.Schedule(script.Actions))
	var engines [4]consensus.Engine
	for work, more := w.NextWork(2 * second); more && w.EventCount() < 5000; work, more = w.NextWork(2 * second) {
		if work.Input.Kind == consensus.InputStart {
			engines[work.Node], _ = guesttest.New(work.Node, hosting.Config{Nodes: work.Config.Nodes, Seed: work.Config.Seed}, files[work.Node-1])
		}
		var fx consensus.Effects
		if engines[work.Node].Step(&work.Input, &fx); guest.AdmitRemote(&fx, work.Node, 3) != nil {
			fx.Reset()
		}
		must(w.Complete(work, &fx))
	}
	events := frame.Events{}
	for i := range w.TextCount() {
		events.Texts = append(events.Texts, w.Text(uint32(i)))
	}
	_, events.Events = w.Drain()
	r.change(func(room *frame.Room) { room.OwnEngines, room.RunNumber = true, room.RunNumber+1 })
	r.say(frame.Opened{Protocol: *w.Protocol(), Machine: *w.Machine(), Script: script.String(), Setup: script.Setup},
		events, frame.Head{Time: w.Now(), EventCount: uint32(w.EventCount())})
}

func TestTheOwnerAllowsOwnEngines(t *testing.T) {
	r := newRelay()
	p, _ := inRoom(t, r)
	p.drop("mine.wasm", build('a'))
	contains(t, "the notice in a room with our engines", p.notices(), "You cannot do this in a live room")
	r.owns()
	p.acted(func() { p.LoadNextRun(page.NextEngines) })
	contains(t, "the next run", strings.Join(r.loads, ""), "engine own tabs")
}

func TestAPupilBringsAnEngine(t *testing.T) {
	r, kept := newRelay(), map[uint64]namedFile{}
	r.room.State, r.room.Seats[1].File = frame.Playing, frame.File{Name: "ben\u202e.wasm", Digest: 0xabcdef << 40}
	enter := func(store storage) *visitor {
		r.room.OwnEngines = false // until the browser has its files
		_, files := visitWithFiles(t, storage{}, "", kept)
		p, out := visit(t, r, store)
		out.engineFiles = files.engineFiles
		p.RoomDialog.Name.Edit("Cleo")
		p.acted(func() { p.RoomDialog.JoinRoom(false) })
		r.loadOwnEngines(guesttest.Raft, guesttest.Raft, guesttest.Raft)
		return p
	}
	p := enter(nil)
	expect(t, "a spectator is asked for a file", p.EngineDialog.Open, false)
	r.change(func(room *frame.Room) { room.Seats[2] = frame.Seat{Member: r.me, State: frame.SeatInTab} })
	contains(t, "the dialog", p.Screen().Loader.Description, "N3 runs the engine that you have built")
	expect(t, "the dialog is open", p.EngineDialog.Open, true)

	p.drop(strings.Repeat("长", 30)+".wasm", build('a'))
	brought := frame.Conduct{Verb: frame.UseOwnEngine, Value: consensus.FileDigest(build('a')), Text: strings.Repeat("长", 21)}
	expect(t, "the request", r.asked[len(r.asked)-1], brought)
	r.asked = nil
	if p = enter(p.store); p.EngineDialog.Open || !slices.Contains(r.asked, brought) {
		t.Errorf("after a reload, the dialog is %+v and the requests are %+v", p.EngineDialog, r.asked)
	}

	r.change(func(room *frame.Room) {
		room.Seats[2].File, room.Seats[2].Failure = frame.File{Name: "mine.wasm", Digest: brought.Value}, guesttest.FailureText
	})
	contains(t, "the notice", p.notices(), "Your engine has failed, so N3 is down")
	p.acted(p.Player.List[len(p.Player.List)-1].OnClick)
	nodes := p.Screen().Engine.Nodes
	expect(t, "the own engine", nodes[0].Aside+": "+nodes[0].Failure, "failed: mine.wasm: "+guesttest.FailureText)
	expect(t, "the engine of Ben", nodes[2].Aside+" "+nodes[2].Digest, "ben.wasm abcdef")

	p.acted(p.RoomDialog.CreateAnotherRoom)
	expect(t, "the algorithm after the room", p.chosenAlgorithm(), "Raft")
}

func TestAMendedEngineLeavesTheHeadline(t *testing.T) {
	r := newRelay()
	p, _ := inRoom(t, r)
	r.loadOwnEngines(guesttest.Raft, guesttest.Raft, guesttest.Traps)
	p.JumpTo(second)
	contains(t, "the headline", p.Screen().Top.Headline, "The engine of N3 has crashed")
	p.JumpTo(1990 * ms)
	contains(t, "the headline after its restart", p.Screen().Top.Headline, "leads")
}

// Whatever the relay admits of a stranger's engine, each part of the page shows it, and only as text.
func TestWildEnginesHurtNoPage(t *testing.T) {
	r := newRelay()
	p, _ := inRoom(t, r)
	for file := range uint64(4) {
		r.loadOwnEngines(guesttest.Raft+file%2*guesttest.Wild, guesttest.Wild+file, guesttest.Wild+file)
		s := p.Side()
		if s.Head.EventCount < 200 || s.Cursor.Events != int(s.Head.EventCount) {
			t.Fatalf("the page shows %d of %d events: %s", s.Cursor.Events, s.Head.EventCount, p.notices())
		}
		for event := 0; event < int(s.Head.EventCount); event += int(s.Head.EventCount) / 5 {
			p.JumpToEvent(0, event)
			s.Selected = view.Pick{Node: consensus.NodeID(1 + event%3), T: -1}
			for _, p.Tab = range []page.Tab{page.TabEngine, page.TabInspect, page.TabStore, page.TabClients} {
				components.Show(p.Page)
				p.pump()
			}
			for _, part := range []string{"ring", "logs", "diagram"} {
				if svg := string(scene.SVG(part, p.Scene(s), 800, 600, scene.Picture{})); strings.Contains(svg, "<b>") || len(svg) > 4<<20 {
					t.Errorf("the %s has %d bytes, or markup of a stranger", part, len(svg))
				}
			}
		}
	}
}
