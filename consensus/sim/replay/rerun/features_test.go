package rerun_test

import (
	"maps"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// stormSetup and stormFaults surround the lines of a run under load. In it, a follower falls behind, the first leader
// is left in a minority, and a node crashes. Algorithms without a leader skip the timeout.
const (
	stormSetup = `nodes 5
clients 4
loss 2% copies 2% reorder 5% disk 4ms torn 50% patience 150ms pace 100/s
for 2s
`
	stormFaults = `
at 0s timeout n1
at 200ms partition n5
at 550ms heal all
at 900ms partition n1 n2 | n3 n4 n5
at 1400ms heal all
at 1600ms crash n3
at 1700ms restart n3
`
)

// optionRuns has the settings of one storm in each row, by engine. Options that would hide each other are in different rows.
var optionRuns = map[string]map[string]string{
	"raft": {
		"timeouts":         "election-timeout-min 80ms, election-timeout-max 120ms, heartbeat 30ms",
		"limits":           "max-entries 2, inflight 2, max-pending 2",
		"bytes":            "max-bytes 256",
		"pre-vote":         "pre-vote on, check-quorum on",
		"stickiness":       "leader-stickiness on",
		"snapshots":        "snapshot-every 8, snapshot-keeps 4, snapshot-piece 32",
		"read-index":       "read-index on",
		"lease-reads":      "lease-reads on, lease-drift 45",
		"follower-reads":   "follower-reads on",
		"local-reads":      "local-reads on",
		"parallel-write":   "parallel-write on",
		"heartbeat-thread": "heartbeat-thread on",
		"leader-lease":     "check-quorum on, leader-lease on",
	},
	"multipaxos": {
		"timeouts":     "election-timeout-min 80ms, election-timeout-max 120ms, heartbeat 30ms",
		"quorums":      "phase1-quorum 4, phase2-quorum 3",
		"small-quorum": "phase2-quorum 2, announce on, fencing on",
		"limits":       "window 2, max-pending 3",
		"snapshots":    "snapshot-every 8, snapshot-piece 32",
		"read-index":   "read-index on",
		"leader-lease": "leader-lease on",
		"lease-reads":  "leader-lease on, lease-reads on, lease-drift 45",
		"local-reads":  "local-reads on",
	},
	"synod": {
		"timeouts":     "retry 40ms, back-off-min 20ms, back-off-max 60ms, learn-interval 100ms",
		"quorums":      "phase1-quorum 4, phase2-quorum 3",
		"small-quorum": "phase2-quorum 2, tell-learners on",
		"roles":        "proposers 3, acceptors 28, learners 19",
		"window":       "window 1",
		"pending":      "max-pending 1",
	},
	"caspaxos": {
		"timeouts": "retry 40ms, back-off-min 20ms, back-off-max 25ms, contention-timeout 200ms",
	},
}

// machineCommands has commands for each state machine, some of which it refuses. See machineRun.
var machineCommands = map[string]string{
	"kv": "get x, set x 1, cas x 1 2, cas x 1 3, get x, delete x, delete x, cas x 2 3",
	"bank": "open erin, open erin, transfer alice erin 10, transfer erin bob 11, transfer erin nobody 1, " +
		"txn erin-4 bob+4 erin?, txn erin-1, balance erin, total",
	"cache": "SET x 1 PX 150, SET x 2 NX, INCR x, GET x, SET y word EX 1, INCR y, GET x, DEL y, DEL y",
	"lookaside": "update green, lease a, lease b, fetch a, fill a ttl 150, get b, invalidate, lease b, fetch b, delete, " +
		"fill b, add b, restart, get a",
	"chunk": "read, append one, append two, read",
	"queue": "fetch mail staff, produce mail one, produce mail two, fetch mail staff, fetch mail staff, " +
		"ack mail staff message 2, ack mail staff message 2, ack mail staff, ack mail staff, produce mail three, fetch mail audit",
	"topic": "fetch 0, produce one, produce two, fetch 1",
	"lock": "session a for 300, session b, lock door a, lock door b, watch door b, create job x ephemeral a sequential, " +
		"get door, unlock door b, unlock door a, session b, create note x, delete note, delete note",
	"files": "mkdir /x, create /x/f, create /x/f, append /x/f, delete /x, rename /x /y, list /y/f, list /x, delete /y/f, list /",
}

// actionRuns has whole scripts, for what the other runs lack.
var actionRuns = map[string]string{
	"raft-actions": `engine raft
nodes 3
clients 2
pace 40/s
for 2s
at 0s timeout n1
at 0s lie next RequestVote-reply n2 > n1
at 100ms drop next AppendEntries n1 > n2
at 150ms copy next AppendEntries n1 > n3
at 200ms hold next AppendEntries n1 > n2 60ms
at 300ms latency n1 > n3 30ms
at 350ms clock n1 offset 20ms drift 100000ppm
at 400ms option heartbeat 30ms
at 450ms off raft.commit-majority
at 550ms on raft.commit-majority
at 600ms pause n2 1s
at 700ms wake n2
at 750ms pause c1 100ms
at 800ms cut n1 > n3
at 900ms heal n1 > n3
at 1s lie n1 two-faced to n3
at 1100ms lie n1 honest
at 1200ms wipe n2
at 1500ms remove n1
`,
	"kafka-exits": `engine kafka
clients 2
pace 40/s
for 2s
at 500ms stop n2
at 900ms restart n2
at 1200ms kill n3
at 1500ms restart n3
`,
	"raft-parallel-interruptions": "option parallel-write on\n" + interruptions,
	"raft-stalled-disk": `nodes 3
clients 2
pace 40/s
option parallel-write on
option heartbeats-wait on
for 2s
at 0s timeout n1
at 300ms disk n1 120ms
at 700ms disk n1 1s
`,
	"raft-paused-settings": `nodes 3
clients 1
pace 40/s
option lease-reads on
for 600ms
at 0s timeout n1
at 200ms pause n1 50ms
at 210ms option lease-reads off
at 220ms option lease-reads on
`,
	"raft-replaced-read": `nodes 3
clients 1
option read-index on
option follower-reads on
for 3s
at 10ms timeout n1
at 200ms drop next ReadIndex n2 > n1
at 200ms request c1 via n2: get x
at 1.5s request c1 via n2: get x
`,
	// The slots differ from the numbers of the requests, so that TestSentences can tell them apart. C1 asks again while
	// its request waits, and C2 asks for a slot that is decided.
	"synod-distant-slots": `engine synod
nodes 3
clients 2
latency 10ms jitter 0s patience 10s
for 1500ms
at 10ms request c1 via n1: propose 7 red
at 11ms copy 1
at 200ms request c2 via n1: propose 7 blue
at 300ms request c2 via n2: propose 0 blue
at 400ms request c1 via n3: set x 1
`,
	"raft-operations":             operations,
	"raft-operations-with-leases": "option lease-reads on\noption pre-vote on\noption snapshot-every 8\n" + operations,
	"raft-manual":                 "engine raft\n" + manualDelivery("RequestVote"),
	"multipaxos-manual":           "engine multipaxos\n" + manualDelivery("prepare"),
}

// interruptions is a script in which crashes interrupt slow writes.
const interruptions = `nodes 3
clients 3
latency 5ms jitter 0s disk 20ms torn 100% pace 60/s
for 2s
at 0s timeout n1
at 10ms crash n1
at 20ms restart n1
at 30ms timeout n1
at 300ms crash n2
at 320ms restart n2
at 450ms pause n3 100ms
at 500ms crash n3
at 560ms restart n3
at 700ms crash n1
at 720ms restart n1
at 1s torn 0%
at 1200ms crash n2
at 1220ms restart n2
`

// operations is a script with each operation of Raft.
const operations = `engine raft
nodes 3
clients 2
pace 40/s
option joint-consensus on
for 2500ms
at 0s timeout n1
at 100ms add n4
at 100ms add n5
at 150ms operator: add-learner n4
at 400ms operator: promote n4
at 600ms operator: snapshot n1
at 650ms option auto-leave off
at 700ms operator: add-voter n5, demote n3
at 1s operator: leave-joint
at 1200ms option auto-leave on
at 1200ms operator: remove n3
at 1500ms operator: transfer n2
at 1800ms operator: force-new-cluster n4
`

// manualDelivery returns a script in which two nodes compete, each with a first message of the given kind.
func manualDelivery(message string) string {
	return `nodes 3
clients 1
for 1s
at 0s manual
at 10ms timeout n1
at 20ms timeout n3
at 30ms deliver next ` + message + ` n3 > n2
at 50ms deliver-all
at 70ms deliver-all
at 90ms request c1 via n3: set x 1
at 150ms deliver-all
at 170ms retry c1
at 200ms cut n3 > n1
at 220ms deliver-all
at 230ms heal all
at 240ms timeout n2
at 245ms copy next ` + message + ` n2 > n1
at 250ms drop next ` + message + ` n2 > n3
at 260ms automatic
`
}

// featureScripts returns the text of the scripts that exercise the features, by the name of their recording.
func featureScripts() map[string]string {
	all := maps.Clone(actionRuns)

	for _, p := range exactProtocols() {
		all[p.Name+"-interruptions"] = "engine " + p.Name + "\n" + interruptions

		setup := "engine " + p.Name + "\n" + stormSetup
		all[p.Name+"-instant-disk"] = strings.Replace(setup, "disk 4ms", "disk 0s", 1) + stormFaults
		all[p.Name+"-one-hot-key"] = setup + "contention 100%" + stormFaults
		for name, settings := range optionRuns[p.Name] {
			all[p.Name+"-options-"+name] = setup + "option " + strings.ReplaceAll(settings, ", ", "\noption ") + stormFaults
		}
		for _, preset := range p.Presets {
			all[p.Name+"-preset-"+preset.Name] = setup + "preset " + preset.Name + stormFaults
		}
		// N1 is the first leader, and N5 is the follower that falls behind.
		for _, info := range p.Lies {
			lie := info.Lie.String()
			all[p.Name+"-liars-"+lie] = setup + "at 0s lie n1 " + lie + "\nat 0s lie n5 " + lie + stormFaults
		}
	}

	for machine, commands := range machineCommands {
		all["raft-machine-"+machine] = machineRun(machine, strings.Split(commands, ", "))
	}
	return all
}

// machineRun returns a script that sends the commands twice, with the built-in load in between. The second time, deadlines
// have expired, and the leader is a node that has caught up from a snapshot.
func machineRun(machine string, commands []string) string {
	requestsFrom := func(at consensus.Time) (lines string) {
		for _, command := range commands {
			at += 50 * consensus.Millisecond
			lines += "at " + scenario.FormatSpan(at) + " request c1: " + command + "\n"
		}
		return lines
	}
	return "engine raft\nmachine " + machine + `
nodes 3
clients 3
latency 5ms jitter 0s
option snapshot-every 8
for 5s
at 0s timeout n1
at 0s crash n3
` + requestsFrom(0) + `at 1s pace 50/s
at 1500ms pace 0/s
at 1500ms restart n3
at 1800ms operator: transfer n3
` + requestsFrom(4*consensus.Second)
}

// exactProtocols returns Raft and the Paxos family, whose links must replay exactly.
func exactProtocols() []*spec.Protocol {
	return slices.DeleteFunc(catalog.Known().Protocols, func(p *spec.Protocol) bool { return catalog.IsModel(p.Name) })
}

// feature is something that a link can use.
type feature struct {
	name     string
	engine   string // empty if any engine will do
	machine  string // empty if any state machine will do
	option   string // the option that it is, if any
	isUsedBy func(a scenario.Action) bool
}

// features lists what must have a recording. It reads the tables of the code, so it grows with them.
func features() (all []feature) {
	for kind := scenario.Crash; ; kind++ {
		example := scenario.Action{Kind: kind}.String()
		if example == (scenario.Action{}).String() { // There is no such kind.
			break
		}
		all = append(all, feature{
			name:     "actions like `" + example + "`",
			isUsedBy: func(a scenario.Action) bool { return a.Kind == kind },
		})
	}

	for _, p := range exactProtocols() {
		for _, o := range p.Options {
			all = append(all, feature{
				name: p.Name + "'s option " + o.Name, engine: p.Name, option: o.Name,
				isUsedBy: func(a scenario.Action) bool { return a.Kind == scenario.SetOption && a.Text == o.Name },
			})
		}
		for _, info := range p.Lies {
			all = append(all, feature{
				name: p.Name + "'s lie " + info.Lie.String(), engine: p.Name,
				isUsedBy: func(a scenario.Action) bool { return a.Kind == scenario.Byzantine && a.Value == int64(info.Lie) },
			})
		}
		for _, o := range p.Operations {
			all = append(all, feature{
				name: p.Name + "'s operation " + o.Name, engine: p.Name,
				isUsedBy: func(a scenario.Action) bool {
					return a.Kind == scenario.Operate && slices.Contains(strings.Fields(a.Text), o.Name)
				},
			})
		}
	}

	for _, m := range catalog.Known().Machines {
		for i := range m.Commands {
			command := &m.Commands[i]
			if command.FromClock {
				continue
			}
			all = append(all, feature{
				name: m.Name + "'s command " + command.Name, machine: m.Name,
				isUsedBy: func(a scenario.Action) bool { return a.Kind == scenario.Request && m.Command(a.Text) == command },
			})
		}
	}
	return all
}

// removeFrom returns the script without the feature, and whether the script used it.
func (f feature) removeFrom(s scenario.Script) (without scenario.Script, wasUsed bool) {
	if f.engine != "" && f.engine != s.Setup.Engine || f.machine != "" && f.machine != s.Setup.Machine {
		return s, false
	}

	without = s
	without.Actions = slices.DeleteFunc(slices.Clone(s.Actions), f.isUsedBy)
	without.Setup.Options = slices.DeleteFunc(slices.Clone(s.Setup.Options), func(o scenario.Option) bool { return o.Name == f.option })
	return without, len(without.Actions) < len(s.Actions) || len(without.Setup.Options) < len(s.Setup.Options)
}

// behavior returns the digest of the messages and the engines' notes in a run. The digest of the whole run would not do,
// because an action leaves an event even if it has no effect.
func behavior(s scenario.Script, end consensus.Time) (trace.Digest, error) {
	w, err := catalog.Start(s)
	if err != nil {
		return 0, err
	}
	w.RunUntil(end, 0)

	var digest trace.Digest
	_, events := w.Drain()
	for _, e := range events {
		if e.Kind == trace.Send || e.Kind.IsNote() {
			e.Rule = 0 // In a Send, it only names the sender's lie.
			digest = digest.Add(&e)
		}
	}
	return digest, nil
}
