package judge

import (
	"slices"

	"parley/consensus"
	"parley/consensus/lab/fuzz"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// randomBelow returns a random number from 0 to n-1.
func (d *driver) randomBelow(n int) int { return int(d.rand.Below(int64(n))) }

func (d *driver) randomNode() node { return node(1 + d.randomBelow(d.setup.Nodes)) }

// randomMajority returns a random majority of the smallest size that contains n.
func (d *driver) randomMajority(n node) []node {
	nodes := consensus.SetOf(n)
	for 2*nodes.Len() <= d.setup.Nodes {
		nodes.Add(d.randomNode())
	}
	return nodes.Members()
}

// unreliableNetwork delays, reorders and copies messages, also those of clients. The leader crashes once.
func unreliableNetwork(d *driver) {
	const nodeCount, clientCount = 3, 3
	d.setup.Clients, d.setup.Parameters[scenario.Reorder] = clientCount, scenario.Million // Million is a probability of 100%
	d.setup.Parameters[scenario.Patience] = int64(d.judge.electionTime / 2)
	d.startWithLeader(nodeCount)
	d.setGlobalParameter(scenario.Jitter, int64(2*hopTime)<<d.choose(2)) // 2 or 4 times hopTime, depending on the variant
	d.setGlobalParameter(scenario.Copies, scenario.Million/4)
	for _, n := range d.allNodes() {
		d.setParameter(scenario.Copies, consensus.Client(1), n, scenario.Million/2)
	}
	d.setGlobalParameter(scenario.Pace, fastPace/4)
	d.wait(2 * electionTimeMin)
	d.reboot(d.leader())
	d.wait(2*d.judge.electionTime + electionTimeMin)
	d.setGlobalParameter(scenario.Pace, 0)
}

// targetedDisturbances disturbs the cluster at critical events, such as a vote or a write. Each run uses only some
// kinds of disturbances.
func targetedDisturbances(d *driver) {
	const rounds = 25
	d.startWithRandomSetup()
	d.campaign(d.randomNode(), quickAttempts)
	enabledBits := 1 | d.randomBelow(1<<len(disturbances)) // bit i is set if this run uses disturbances[i]
	for range rounds {
		victim := d.waitForVictim(criticalEvents[d.randomBelow(len(criticalEvents))])
		i := d.randomBelow(len(disturbances))
		for enabledBits>>i&1 == 0 {
			i = d.randomBelow(len(disturbances))
		}
		disturbances[i](d, victim)
	}
	d.setGlobalParameter(scenario.Pace, 0)
}

// startWithRandomSetup starts a cluster under load, with random parameters: each is either 0 or a fixed probability.
func (d *driver) startWithRandomSetup() {
	d.setup.Clients = 4
	parameters := &d.setup.Parameters
	parameters[scenario.Patience] = int64(electionTimeMin / 2)
	parameters[scenario.Reorder] = int64(d.randomBelow(2)) * scenario.Million
	parameters[scenario.TornTail] = int64(d.randomBelow(2)) * scenario.Million
	parameters[scenario.Copies] = int64(d.randomBelow(2)) * scenario.Million / 8
	nodeCounts := []int{3, 3, 5} // small clusters are twice as likely
	d.start(nodeCounts[d.randomBelow(len(nodeCounts))])
	d.setGlobalParameter(scenario.Pace, 10_000<<d.randomBelow(3)) // 10, 20 or 40 requests per second
}

// waitForVictim waits briefly for an event of a kind, and returns the node where it happened. If there is no such node,
// it returns the leader from before the wait.
func (d *driver) waitForVictim(kind trace.Kind) node {
	victim := d.leader()
	d.waitForEvent(4*hopTime, func(e trace.Event) bool {
		if e.Kind == kind && e.Node.IsNode() {
			victim = e.Node
		}
		return e.Kind == kind
	})
	return victim
}

// criticalEvents are the events for which targetedDisturbances waits.
var criticalEvents = [...]trace.Kind{
	trace.Write, trace.Sync, trace.Vote, trace.Role, trace.Entry, trace.Commit, trace.Response, trace.Truncate,
}

// disturbances are the actions of targetedDisturbances. The first one is enabled in every run.
var disturbances = [...]func(d *driver, victim node){
	func(d *driver, _ node) { // another majority elects a leader
		n := d.randomNode()
		d.connectOnly(d.randomMajority(n)...)
		attempts := 1 + d.randomBelow(2)
		d.campaign(n, attempts)
	},
	func(d *driver, victim node) { d.reboot(victim) },
	func(d *driver, _ node) { d.heal() },
	func(d *driver, victim node) { d.cut(victim, d.randomNode()) },
	func(d *driver, _ node) { d.expireTimers(d.randomNode()) },
	func(d *driver, victim node) { // about half of the victim's messages are delayed by 1 to 16 times hopTime
		if d.isStopped() {
			return
		}
		for _, f := range slices.Clone(d.state.Messages) {
			if f.From == victim && f.To.IsNode() && d.randomBelow(2) == 0 {
				d.act(scenario.Action{Kind: scenario.Hold, Message: f.ID, Value: int64(hopTime) << d.randomBelow(5)})
			}
		}
	},
}

// randomFaults plays random disturbances from fuzz.RandomFaults. Their times fit the timeouts of the Raft paper, so
// they are scaled for a slower engine.
func randomFaults(d *driver) {
	script, err := fuzz.RandomFaults(d.judge.setup, d.rand.Uint64())
	if err != nil {
		d.err = err
		return
	}
	timeScale := d.judge.electionTime / electionTimeMin
	d.setup.Seed, d.setup.Clients = script.Setup.Seed, script.Setup.Clients
	d.start(script.Setup.Nodes)
	for parameter, value := range script.Setup.Parameters {
		switch scenario.Parameter(parameter) {
		case scenario.Pace:
			value /= int64(timeScale)
		case scenario.Patience:
			value = max(value*int64(timeScale), int64(4*hopTime))
		}
		if value != d.setup.Parameters[parameter] {
			d.setGlobalParameter(scenario.Parameter(parameter), value)
		}
	}
	for _, a := range script.Actions {
		d.wait(a.At*timeScale - d.now())
		d.act(a)
	}
	d.wait(script.Duration*timeScale - d.now())
	d.setGlobalParameter(scenario.Pace, 0)
}
