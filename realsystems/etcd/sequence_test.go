package etcd

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/consensus"
	"parley/realsystems/harness"
)

// A sequence runs on a new cluster with the members A, B and C, in which A leads and x is 1. D can be added.
// Semicolons separate its steps, and commas the actions of a step, which follow each other at once:
//
//	set MEMBER KEY VALUE, get MEMBER KEY
//	retry                        repeats the last request that failed
//	kill MEMBER, stop MEMBER     SIGKILL and SIGTERM
//	wipe MEMBER                  kills it, and deletes its data
//	start MEMBER                 with the flags of a founding member
//	join MEMBER                  starts it with --initial-cluster-state=existing
//	force-new-cluster MEMBER
//	pause MEMBER, wake MEMBER
//	stall MEMBER, unstall MEMBER each write to its disk takes stallTime
//	isolate MEMBER, cut MEMBER MEMBER, heal
//	add-voter D, add-learner D, promote D, remove MEMBER
//	wait DURATION                ends a step, in place of settleTime
type sequence struct {
	name   string
	script string
}

// heal waits longer than other steps, because TCP has backed off during the cut.
const heal = "heal, wait 30s"

var sequences = []sequence{
	{"isolated-leader", "isolate A, set A y 1; set B x 2, get A x; " + heal + "; get A x"},
	{"killed-leader", "kill A, wait 500ms; wait 6s; set B x 2; start A; set A y 1, get C y"},
	{"stopped-leader", "stop A, wait 500ms; set B x 2; start A"},
	{"paused-leader", "pause A; set B x 2; wake A; get A x"},
	{"isolated-follower", "isolate C; get C x; " + heal + "; set C x 2"},
	{"cut-link", "cut A C; set A x 2; kill A; get C x"},
	{"lost-quorum", "kill B, kill C, set A x 2; get A x; start B; get B x; start C"},
	{"forced-new-cluster", "isolate C, set A x 2; kill A, kill B; force-new-cluster C; set C y 1, get C x"},
	{"removed-members", "remove A; set B x 2; remove C; set B x 3"},
	{"unstarted-voter", "add-voter D; set A x 2; kill C; set A x 3"},
	{"promoted-learner", "add-learner D; promote D; join D; promote D; kill C, set A x 2; kill D"},
	{"replaced-member", "kill C; remove C; add-learner D; join D; promote D; kill B, set A x 2"},
	{"wipe-loses-write", "cut A C, set A x 2; kill A, wipe B; join B, wait 15s; get C x"},
	{"stalled-disk", "stall A, set A x 2; set B y 1; unstall A, wait 15s; get A y"},

	// These have knownDifferences.
	{"retried-write", "kill B, kill C, set A x 2; start B; start C; set B x 3; retry"},
	{"wiped-member", "wipe C; start C; wipe C; join C"},
	{"add-while-one-is-down", "kill C; add-voter D; set A x 2"},
	{"learner-while-one-is-down", "kill C; add-learner D; set A x 2"},
	{"remove-while-one-is-down", "kill C; remove B; set A x 2"},
	{"read-at-learner", "add-learner D; join D; get D x"},
}

func (s sequence) steps() []string { return strings.Split("set A x 1; "+s.script, "; ") }

// settleTime allows for an election, and for the five seconds that etcd's members must have been connected before it
// accepts a membership change.
const settleTime = 7 * time.Second

// stallTime outlasts a request and an election.
const stallTime = "20s"

// The founding members are N1 to lastFounder.
const lastFounder, newcomer consensus.NodeID = 3, 4

// A cluster is real or simulated.
type cluster interface {
	// request sends a set or a get to one member. It returns replyOK, the value, replyFailed, or an error message.
	request(id consensus.NodeID, verb string, args ...string) string
	retry() string
	// change asks the leader for a membership change. It returns replyOK, replyBehind, or an error message.
	change(leader consensus.NodeID, verb string, id consensus.NodeID) string
	// control carries out any other action on one member.
	control(verb string, id consensus.NodeID)
	Cut(left, right []consensus.NodeID)
	Heal()
	wait(time.Duration)
	inspect(consensus.NodeID) state
}

const (
	replyOK     = "ok"
	replyFailed = "failed" // a write may still take effect
	replyBehind = "not caught up"
)

// A state is what one member reports without asking the others.
type state struct {
	leads   bool
	term    int
	keys    []string // sorted, such as "x=1"
	failure string   // why it reports nothing else
}

var (
	names   = []string{"A", "B", "C", "D"}
	columns = slices.Concat(harness.Row{"step", "replies", "leader"}, names)
)

// A member is the node that a name stands for.
type member struct {
	id consensus.NodeID
	// distinct is set once it has led, or an action has named it. Until then, it can trade names with another such member.
	distinct bool
	// absent is set while the sequence keeps it down, paused, stalled or removed.
	absent bool
}

// A runner takes a cluster through a sequence.
type runner struct {
	cluster
	members   []member // in the order of names
	leader    consensus.NodeID
	firstTerm int
}

// run returns a row for each step. A member's cell holds its term, relative to the first leader's, and its keys.
func (s sequence) run(t *testing.T, c cluster) (rows []harness.Row) {
	r := runner{cluster: c, members: []member{{id: 1}, {id: 2}, {id: 3}, {id: newcomer, distinct: true, absent: true}}}
	r.observe()
	r.firstTerm = c.inspect(r.leader).term
	for _, step := range s.steps() {
		var replies []string
		delay := settleTime
		for action := range strings.SplitSeq(step, ", ") {
			if words := strings.Fields(action); words[0] == "wait" {
				var err error
				delay, err = time.ParseDuration(words[1])
				harness.Must(t, err)
			} else if reply := r.do(words[0], words[1:]); reply != "" {
				replies = append(replies, reply)
			}
		}
		c.wait(delay)
		rows = append(rows, append(harness.Row{step, strings.Join(replies, ", ")}, r.observe()...))
	}
	return rows
}

func (r *runner) do(verb string, args []string) (reply string) {
	switch verb {
	case "set", "get":
		return r.request(r.member(args[0]).id, verb, args[1:]...)
	case "retry":
		return r.retry()
	case "isolate":
		r.Cut(harness.Nodes([]string{r.member(args[0]).id.String()}, lastFounder))
	case "cut":
		r.Cut([]consensus.NodeID{r.member(args[0]).id}, []consensus.NodeID{r.member(args[1]).id})
	case "heal":
		r.Heal()
	case "add-voter", "add-learner", "promote", "remove":
		m := r.member(args[0])
		reply = r.change(r.leader, verb, m.id)
		m.absent = m.absent || verb == "remove" && reply == replyOK
	default:
		m := r.member(args[0])
		r.control(verb, m.id)
		m.absent = slices.Contains([]string{"kill", "stop", "wipe", "pause", "stall"}, verb)
	}
	return reply
}

// member returns the member with a name, which it keeps from now on.
func (r *runner) member(name string) *member {
	m := &r.members[slices.Index(names, name)]
	m.distinct = true
	return m
}

// observe returns the cells from the column "leader" on.
func (r *runner) observe() []string {
	states := map[consensus.NodeID]state{}
	for i, m := range r.members {
		if m.absent {
			states[m.id] = state{failure: "-"}
			continue
		}
		states[m.id] = r.inspect(m.id)
		if states[m.id].leads && !m.distinct {
			// Chance decides among equal members, so the winner takes the first of their names.
			first := slices.IndexFunc(r.members, func(m member) bool { return !m.distinct })
			r.members[i], r.members[first] = r.members[first], m
			r.members[first].distinct = true
		}
	}
	var leaders, cells []string
	for i, m := range r.members {
		s := states[m.id]
		if s.leads {
			leaders, r.leader = append(leaders, names[i]), m.id
		}
		cell := s.failure
		if cell == "" {
			cell = strings.Join(append([]string{fmt.Sprintf("%+d", s.term-r.firstTerm)}, s.keys...), " ")
		}
		cells = append(cells, cell)
	}
	return append([]string{strings.Join(leaders, " ")}, cells...)
}
