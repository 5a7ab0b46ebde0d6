package hdfs

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/realsystems/harness"
)

var (
	nameNodes = []string{"A", "B"}
	journals  = []string{"J1", "J2", "J3"}
	nodes     = slices.Concat(nameNodes, journals)
)

// idOf numbers the nodes as the engine does, whose N1 is ZooKeeper.
func idOf(node string) consensus.NodeID { return consensus.NodeID(2 + slices.Index(nodes, node)) }

// A sequence runs on a newly formatted cluster, in which the journals and A are up. Its steps are:
//
//	kill NODE, start NODE
//	activate NAMENODE       makes it take over, without telling the other one
//	mkdir NAMENODE NAME
//	roll NAMENODE
type sequence struct {
	name  string
	steps []string
}

const recordedSeeds = 10

func sequences() []sequence {
	const threeExits = "activate A; mkdir A a; start B; activate B; mkdir B b; mkdir A c; " + // A is fenced
		"start A; kill J1; mkdir B d; start J1; mkdir B e; roll B; mkdir B f; " + // J1 rejoins at the roll
		"kill J2; mkdir B g; start J2; kill J3; mkdir B h; activate A; " + // B exits with two journals up, yet h survives
		"start B; start J3; roll A; kill J2; kill J3; mkdir A i; kill J1; start J2; start J3; activate B" // i is lost
	all := []sequence{{"three-exits", strings.Split(threeExits, "; ")}}
	for seed := consensus.Rand(1); seed <= recordedSeeds; seed++ {
		all = append(all, sequence{fmt.Sprintf("seed-%02d", seed), randomSteps(seed)})
	}
	return all
}

// A generator writes a sequence. It predicts exits only to choose useful steps.
type generator struct {
	random        consensus.Rand
	steps         []string
	active, other string
	down          []string // journals
	behind        []string // journals that have been down during this segment
}

// randomSteps returns eight kills, starts, rolls or failovers, each followed by a write, and a failover after each exit.
func randomSteps(seed consensus.Rand) []string {
	g := generator{random: seed, steps: []string{"activate A", "mkdir A a"}, active: "A", other: "B"}
	for name := 'b'; name < 'b'+8; name++ {
		switch g.random.Below(6) {
		case 0:
			g.failOver()
			g.add("mkdir %s stale", g.other)
		case 1, 2:
			g.add("roll %s", g.active)
			g.behind = slices.Clone(g.down)
		default:
			journal := g.pickJournal()
			if len(g.down) > 0 && g.random.Below(2) == 0 {
				journal = g.down[0]
			}
			g.setDown(journal, !slices.Contains(g.down, journal))
		}
		g.add("mkdir %s %c", g.active, name)
		if len(g.behind) > 1 {
			// With all three up, the fate of the failed write would depend on which two answer first.
			absent := g.pickJournal()
			for _, journal := range journals {
				g.setDown(journal, journal == absent)
			}
			g.failOver()
		}
	}
	return g.steps
}

func (g *generator) add(format string, args ...any) {
	g.steps = append(g.steps, fmt.Sprintf(format, args...))
}

func (g *generator) pickJournal() string { return journals[g.random.Below(int64(len(journals)))] }

func (g *generator) setDown(journal string, down bool) {
	switch i := slices.Index(g.down, journal); {
	case down && i < 0:
		g.add("kill %s", journal)
		g.down = append(g.down, journal)
		if !slices.Contains(g.behind, journal) {
			g.behind = append(g.behind, journal)
		}
	case !down && i >= 0:
		g.add("start %s", journal)
		g.down = slices.Delete(g.down, i, i+1)
	}
}

func (g *generator) failOver() {
	g.active, g.other = g.other, g.active
	g.add("start %s", g.active)
	g.add("activate %s", g.active)
	g.behind = slices.Clone(g.down)
}

// A cluster is real or simulated.
type cluster interface {
	// do carries out a step and waits for its effects. It returns "OK" or "exit", or "" for kill and start.
	do(verb, node string, args ...string) string
	// list returns the directories that a NameNode serves, or listStandby or listDown.
	list(nameNode string) string
	// disk returns what a journal has stored, even if it is down.
	disk(journal string) disk
}

const listStandby, listDown = "(standby)", "(down)"

type disk struct {
	promised, writer string   // epochs
	segments         []string // in order, such as "1-4" if finalized and "5-" if not
}

// segmentFile matches the name of a segment, with its first txid and, if it is finalized, its last.
var segmentFile = regexp.MustCompile(`^edits_(?:inprogress_)?(\d+)(?:-0*(\d+))?$`)

var columns = slices.Concat(harness.Row{"step", "reply", "promised", "writer"}, journals, nameNodes)

func (s sequence) run(t *testing.T, c cluster) (rows []harness.Row) {
	for _, step := range s.steps {
		words := strings.Fields(step)
		reply := c.do(words[0], words[1], words[2:]...)
		var promised, writer, segments []string
		for _, journal := range journals {
			d := c.disk(journal)
			promised, writer = append(promised, d.promised), append(writer, d.writer)
			segments = append(segments, strings.Join(d.segments, " "))
		}
		row := append(harness.Row{step, reply, strings.Join(promised, " "), strings.Join(writer, " ")}, segments...)
		for _, nameNode := range nameNodes {
			row = append(row, c.list(nameNode))
		}
		t.Log(strings.Join(row, " | "))
		rows = append(rows, row)
	}
	return rows
}
