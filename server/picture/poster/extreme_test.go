package poster

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/paxos"
	"parley/consensus/record"
	"parley/consensus/sim/scenario"
	"parley/internal/scripttest"
)

// Whatever a script does, it has a picture, unless that costs too much.
func TestExtremeScripts(t *testing.T) {
	budget := ServerBudget
	budget.Events = 20_000
	for seed := range uint64(40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			script := scripttest.Extreme(seed)
			parsed, err := scenario.ParseFor(script, catalog.Known())
			if err != nil {
				t.Fatal(err)
			}
			look := Options{Moment: "2s", View: []string{"ring", "logs", "timeline"}[seed%3]}
			if seed%4 == 0 { // a whole figure
				look.Width, look.View = Width, look.View+",inspector"
			}
			if _, err := Draw(t.Context(), &parsed, look, budget); err != nil && !errors.Is(err, ErrBudget) {
				t.Errorf("%v\n%s", err, script)
			}
		})
	}
}

// A disk has a chosen command, and then a damaged record with a very long text for the same request.
func TestADamagedCommandIsNotDrawn(t *testing.T) {
	const mark, recordAccept, recordChosenValue = record.Mark(0x5a), 3, 4
	entry := consensus.Entry{Term: paxos.Ballot(1, 1), Client: consensus.Client(9), Seq: 1, Command: []byte("x")}
	disk := mark.AppendEntry(nil, recordChosenValue, 1, &entry)
	entry.Command = []byte(strings.Repeat("a", 20_000))
	script := parse(t, "engine multipaxos\nnodes 3\nclients 0\n")
	script.Setup.Disks = map[consensus.NodeID][]byte{1: mark.AppendEntry(disk, recordAccept, 1, &entry)}
	svg, err := Draw(t.Context(), script, Options{Moment: "100ms", View: "inspector", Width: Width}, ServerBudget)
	if err != nil || strings.Contains(string(svg), "aaaa") {
		t.Errorf("the picture has %d bytes: %v", len(svg), err)
	}
}
