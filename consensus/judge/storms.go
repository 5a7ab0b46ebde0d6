package judge

import (
	"slices"

	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/search"
	"parley/consensus/trace"
)

// randomBelow returns a random number from 0 to n-1.
func (d *driver) randomBelow(n int) int { return int(d.rand.Below(int64(n))) }

func (d *driver) anyNode() node { return node(1 + d.randomBelow(d.setup.Nodes)) }

// anyMajority returns a random majority of the smallest size that contains n.
func (d *driver) anyMajority(n node) []node {
	nodes := consensus.SetOf(n)
	for 2*nodes.Len() <= d.setup.Nodes {
		nodes.Add(d.anyNode())
	}
	return nodes.Members()
}

// unreliableNetwork delays, reorders and copies messages, also those of clients. The leader crashes once.
func unreliableNetwork(d *driver) {
	d.setup.Clients, d.setup.Dials[scenario.Reorder] = 3, scenario.Million
	d.setup.Dials[scenario.Patience] = int64(d.judge.timeout / 2)
	d.startWithLeader(3)
	d.setDial(scenario.Jitter, 0, 0, int64(2*hop)<<d.choose(2))
	d.setDial(scenario.Copies, 0, 0, scenario.Million/4)
	for _, n := range d.all() {
		d.setDial(scenario.Copies, consensus.Client(1), n, scenario.Million/2)
	}
	d.setDial(scenario.Pace, 0, 0, 50_000)
	d.wait(2 * timeoutMin)
	d.reboot(d.leader())
	d.wait(2*d.judge.timeout + timeoutMin)
	d.setDial(scenario.Pace, 0, 0, 0)
}

// ambush injects faults at critical moments, such as a vote or a write. Each run has only some kinds of faults.
func ambush(d *driver) {
	d.setup.Clients = 4
	dials := &d.setup.Dials
	dials[scenario.Patience] = int64(timeoutMin / 2)
	dials[scenario.Reorder], dials[scenario.TornTail] = int64(d.randomBelow(2))*scenario.Million, int64(d.randomBelow(2))*scenario.Million
	dials[scenario.Copies] = int64(d.randomBelow(2)) * scenario.Million / 8
	d.start(3 + 2*(d.randomBelow(3)/2)) // One run in three has five nodes.
	d.setDial(scenario.Pace, 0, 0, 10_000<<d.randomBelow(3))
	d.campaign(d.anyNode(), 3)
	kinds := 1 | d.randomBelow(1<<len(strikes)) // one bit for each of the strikes that this run has
	for range 25 {
		moment, victim := moments[d.randomBelow(len(moments))], d.leader()
		d.waitForEvent(4*hop, func(e trace.Event) bool {
			if e.Kind == moment && e.Node.IsNode() {
				victim = e.Node
			}
			return e.Kind == moment
		})
		i := d.randomBelow(len(strikes))
		for kinds>>i&1 == 0 {
			i = d.randomBelow(len(strikes))
		}
		strikes[i](d, victim)
	}
	d.setDial(scenario.Pace, 0, 0, 0)
}

// moments are the events for which an ambush waits.
var moments = [...]trace.Kind{trace.Write, trace.Sync, trace.Vote, trace.Role, trace.Entry, trace.Commit, trace.Answer, trace.Truncate}

// strikes are the faults of an ambush. Each run has the first.
var strikes = [...]func(d *driver, victim node){
	func(d *driver, _ node) { // another majority elects a leader
		n := d.anyNode()
		d.connect(d.anyMajority(n)...)
		d.campaign(n, 1+d.randomBelow(2))
	},
	func(d *driver, victim node) { d.reboot(victim) },
	func(d *driver, _ node) { d.heal() },
	func(d *driver, victim node) { d.cut(victim, d.anyNode()) },
	func(d *driver, _ node) { d.expire(d.anyNode()) },
	func(d *driver, victim node) { // what the victim has sent arrives late
		if d.isStopped() {
			return
		}
		for _, f := range slices.Clone(d.state.Messages) {
			if f.From == victim && f.To.IsNode() && d.randomBelow(2) == 0 {
				d.act(scenario.Action{Kind: scenario.Hold, Message: f.ID, Value: int64(hop) << d.randomBelow(5)})
			}
		}
	},
}

// storm plays random faults from search.Storm. Their times fit the timeouts of the paper, so it stretches them for a
// slower engine.
func storm(d *driver) {
	script, err := search.Storm(d.judge.setup, d.rand.Uint64())
	if d.err = err; err != nil {
		return
	}
	stretch := d.judge.timeout / timeoutMin
	d.setup.Seed, d.setup.Clients = script.Setup.Seed, script.Setup.Clients
	d.start(script.Setup.Nodes)
	for dial, value := range script.Setup.Dials {
		switch scenario.Dial(dial) {
		case scenario.Pace:
			value /= int64(stretch)
		case scenario.Patience:
			value = max(value*int64(stretch), int64(4*hop))
		}
		if value != d.setup.Dials[dial] {
			d.setDial(scenario.Dial(dial), 0, 0, value)
		}
	}
	for _, a := range script.Actions {
		d.wait(a.At*stretch - d.now())
		d.act(a)
	}
	d.wait(script.For*stretch - d.now())
	d.setDial(scenario.Pace, 0, 0, 0)
}
