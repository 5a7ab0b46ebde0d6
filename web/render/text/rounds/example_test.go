package rounds_test

import (
	"fmt"
	"log"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
	"parley/web/render/text/rounds"
)

// One election before its majority, after it, and after seeking back.
func ExampleStory() {
	const ms = consensus.Millisecond
	run, err := simulate("nodes 3\nlatency 10ms jitter 0s disk 0s\nat 0s timeout n1", 30*ms)
	if err != nil {
		log.Fatal(err)
	}

	var story rounds.Story
	for _, at := range []consensus.Time{5 * ms, 25 * ms, 5 * ms} {
		story.Update(run, run.CursorAt(at).Events)
		fmt.Printf("%v: %v\n", at, story.All().Line(0).Sentence)
	}
	// Output:
	// 5ms: N1 runs in term 1: 1 of 3 votes so far
	// 25ms: N1 wins term 1: 2 of 3 votes
	// 5ms: N1 runs in term 1: 1 of 3 votes so far
}

// simulate plays a script up to a moment, and returns its trace as the page sees it.
func simulate(text string, until consensus.Time) (*view.Run, error) {
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		return nil, err
	}
	config, err := catalog.Config(script.Setup)
	if err != nil {
		return nil, err
	}
	world, err := sim.New(config)
	if err != nil {
		return nil, err
	}
	if err := world.Schedule(script.Actions); err != nil {
		return nil, err
	}

	world.RunUntil(until, 0)
	_, events := world.Drain()
	var texts []string
	for i := range uint32(world.TextCount()) {
		texts = append(texts, world.Text(i))
	}

	run := new(view.Run)
	run.Open(world.Protocol(), world.Machine(), script.Setup, presenter.For)
	return run, run.AddEvents(0, events, 0, texts)
}
