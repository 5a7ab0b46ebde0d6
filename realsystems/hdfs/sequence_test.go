package hdfs

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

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
//	FAULT JOURNALS for DURATION: STEP   begins a [fault] just before the step, and waits for the end of both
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
	for _, s := range timedSequences {
		all = append(all, sequence{s.name, strings.Split("activate A; mkdir A a; "+s.steps, "; ")})
	}
	return all
}

// timedSequences have faults on either side of Hadoop's limits: 20 s for a majority to store an edit, and 120 s for a
// single call or a step of a recovery.
var timedSequences = []struct{ name, steps string }{
	{"paused-journal", "pause J3 for 30s: mkdir A b; mkdir A c; kill J2; mkdir A d"},
	{"isolated-journal", "isolate J3 for 24s: mkdir A b; mkdir A c; kill J2; mkdir A d"},
	{"slow-recovery", "kill A; start B; pause J2 J3 for 30s: activate B; mkdir B b; " +
		"kill B; start A; isolate J2 J3 for 24s: activate A; mkdir A c"},
	{"majority-limits", "pause J2 J3 for 17s: mkdir A b; mute J2 J3 for 23s: mkdir A c; " +
		"start B; pause J2 J3 for 110s: activate B; kill B; start A; pause J2 J3 for 130s: activate A"},
	// J3 stores d, and would accept e. So A exits only because it no longer asks J3.
	{"skipped-journal", "pause J3 for 110s: mkdir A b; roll A; mkdir A c; mute J3 for 130s: mkdir A d; kill J2; mkdir A e"},
}

// A fault holds up some journals for a while. The zero value is no fault.
type fault struct {
	kind     string // pause, isolate, or mute, which loses only their responses
	journals []consensus.NodeID
	duration time.Duration // in Hadoop's time
}

// parseStep returns a step's fault, and its other words.
func parseStep(t *testing.T, step string) (f fault, words []string) {
	prefix, rest, hasFault := strings.Cut(step, ": ")
	if !hasFault {
		return fault{}, strings.Fields(step)
	}
	subject, span, _ := strings.Cut(prefix, " for ")
	kind, names, _ := strings.Cut(subject, " ")
	duration, err := time.ParseDuration(span)
	harness.Must(t, err)
	f = fault{kind: kind, duration: duration}
	for name := range strings.FieldsSeq(names) {
		f.journals = append(f.journals, idOf(name))
	}
	return f, strings.Fields(rest)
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
	do(f fault, verb, node string, args ...string) string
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
		f, words := parseStep(t, step)
		reply := c.do(f, words[0], words[1], words[2:]...)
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
