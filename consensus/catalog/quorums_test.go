package catalog_test

import (
	"fmt"
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/spec"
	"parley/internal/threshold"
	"parley/internal/tier"
)

// configuration says who counts in a cluster of five nodes. It does not use the engines' arithmetic.
type configuration struct {
	name             string
	options          string   // lines of a script
	operations       []string // lead to the configuration
	elects, confirms func(up consensus.NodeSet) bool
}

func configurations(p *spec.Protocol) []configuration {
	atLeast := func(n int, ids ...consensus.NodeID) func(consensus.NodeSet) bool {
		return func(up consensus.NodeSet) bool { return up.Intersect(consensus.SetOf(ids...)).Len() >= n }
	}
	anyOf := func(n int) func(consensus.NodeSet) bool { return atLeast(n, 1, 2, 3, 4, 5) }
	if p.IsByzantine() {
		return []configuration{{name: "all vote", elects: anyOf(4), confirms: anyOf(4)}}
	}
	list := []configuration{{name: "all vote", elects: anyOf(3), confirms: anyOf(3)}}
	if p.Quorum.OverlapRule != "" {
		for _, size := range []int{2, 4} {
			options := optionLines(p, int64(size), p.Quorum.DecisionOption)
			list = append(list, configuration{fmt.Sprint(size, " decide"), options, nil, anyOf(6 - size), anyOf(size)})
		}
	}
	firstThree := atLeast(2, 1, 2, 3)
	if acceptors := p.TierWith(spec.Acknowledges); acceptors != nil {
		list = append(list, configuration{"learners", optionLines(p, 0b111, acceptors.MaskOption), nil, firstThree, firstThree})
	}
	if p.ChangesMembers() {
		demotions := []string{"demote n4", "demote n5"}
		joint := func(name, change string, incoming func(consensus.NodeSet) bool) configuration {
			both := func(up consensus.NodeSet) bool { return firstThree(up) && incoming(up) }
			staysJoint := optionLines(p, 0, p.Options[p.OptionIndexByPurpose(spec.PurposeAutoLeaveJoint)].Name)
			return configuration{name, staysJoint, append(demotions, change), both, both}
		}
		list = append(list,
			configuration{"learners", "", demotions, firstThree, firstThree},
			configuration{"four voters", "", demotions[1:], atLeast(3, 1, 2, 3, 4), atLeast(3, 1, 2, 3, 4)},
			joint("joint with a learner", "promote n4, demote n3", atLeast(2, 1, 2, 4)),
			joint("joint without the leader", "promote n4, promote n5, remove n1, remove n2", atLeast(2, 3, 4, 5)),
		)
	}
	return list
}

// An engine counts nodes in several places: to commit, to confirm a read, to renew a lease, to stay in office, and to win a
// pre-vote or an election. The test tries each with every set of survivors. TestAWriteNeedsExactlyAQuorum covers the
// algorithms in which nodes differ or quorums need not overlap.
func TestEachDecisionNeedsExactlyAQuorum(t *testing.T) {
	const countsNodes = spec.PurposeReadMode | spec.PurposeCheckQuorum | spec.PurposePreventDisruption |
		spec.PurposeTolerateSlowDisk
	for _, a := range catalog.Algorithms() {
		p := a.Protocol
		if !p.IsSafe() || p.HasFixedTiers() {
			continue
		}
		for _, config := range configurations(p) {
			for _, v := range variants(p) {
				if v.lines != "" && v.Purpose&countsNodes == 0 {
					continue
				}
				t.Run(p.Name+"/"+config.name+"/"+v.Name, func(t *testing.T) {
					c := startCluster(t, a, "nodes 5\nclients 1\n"+config.options+v.lines)
					leader := config.establish(c)
					for mask := int64(1); mask < 1<<5; mask++ {
						up := c.nodes().Masked(mask)
						if up.Has(leader) {
							config.checkService(c.clone(), v, leader, up)
						}
						if hasStableLeader(p) && v.Purpose&spec.PurposeReadMode == 0 {
							config.checkElection(c.clone(), v, up)
						}
					}
				})
			}
		}
	}
}

// establish brings a new cluster into the configuration, and returns the node to which clients should turn.
func (config configuration) establish(c cluster) consensus.NodeID {
	leader := consensus.NodeID(1)
	if hasStableLeader(c.Protocol()) {
		leader = c.awaitElection(c.nodes())
	}
	c.run(200 * consensus.Millisecond)
	operations := config.operations
	if len(operations) > 0 && leader != 1 {
		leader, operations = 1, append([]string{"transfer n1"}, operations...)
	}
	for _, operation := range operations {
		c.act("operator: %s", operation)
		c.run(200 * consensus.Millisecond)
	}
	return leader
}

// checkService checks what a leader still does after the nodes that are not up have crashed.
func (config configuration) checkService(c cluster, v variant, leader consensus.NodeID, up consensus.NodeSet) {
	p := c.Protocol()
	want := config.confirms(up) && (hasStableLeader(p) || config.elects(up))
	before, _ := c.Inspect(leader)
	c.actOn(c.nodes().Minus(up), "crash")
	if served := c.clone().serves(leader, "set x 1"); served != want {
		c.fatalf("with %v up, a write is served: %t", up, served)
	}
	c.run(consensus.Second) // Any lease has expired, unless it was renewed.
	if v.Purpose&spec.PurposeCheckQuorum != 0 || p.Roles[before.Role].ChecksQuorum {
		after, _ := c.Inspect(leader)
		if stays := after.Role == before.Role && after.Term == before.Term; stays != want {
			c.fatalf("with %v up, the leader stays in office: %t", up, stays)
		}
	}
	if served := c.serves(slices.Max(up.Members()), "get x"); served != want {
		c.fatalf("with %v up, a read is served: %t", up, served)
	}
}

// checkElection crashes all nodes, and restarts some.
func (config configuration) checkElection(c cluster, v variant, up consensus.NodeSet) {
	before, _ := c.Inspect(1)
	c.actOn(c.nodes(), "crash")
	c.actOn(up, "restart")
	elected := c.awaitElection(up) != consensus.None
	if elected != config.elects(up) {
		c.fatalf("with %v up, a leader is elected: %t", up, elected)
	}
	hasPreVote := slices.ContainsFunc(c.Protocol().Roles, func(r spec.RoleInfo) bool { return r.IsPreVote })
	if elected || !hasPreVote || v.Purpose&spec.PurposePreventDisruption == 0 {
		return
	}
	for _, id := range up.Members() {
		if after, _ := c.Inspect(id); after.Term != before.Term {
			c.fatalf("with %v up, %v wins a pre-vote", up, id)
		}
	}
}

// Once a leader has served a client without an unanswered write, no later leader brings that write back. An algorithm
// with an option for this must show such a ghost while the option is off.
func TestEachLeaderFencesItsPredecessors(t *testing.T) {
	threshold.Shrink(t)
	seeds := tier.Scaled(t, uint64(40), 2000)
	for _, a := range catalog.Algorithms() {
		p := a.Protocol
		losesWrites := func(r spec.Relaxation) bool { return r.Permits&spec.LostWrite != 0 }
		nodeCount := max(3, p.UsualNodes())
		if !hasStableLeader(p) || slices.ContainsFunc(p.RelaxationsInForce(nodeCount, func(i int) int64 { return p.Options[i].Default }), losesWrites) {
			continue
		}
		t.Run(p.Name, func(t *testing.T) {
			fence := ""
			if i := p.OptionIndexByPurpose(spec.PurposeFence); i >= 0 {
				fence = optionLines(p, 1, p.Options[i].Name)
			}
			fenced, needsFence := 0, false
			for seed := range seeds {
				setup := fmt.Sprintf("nodes %d\nclients %d\nseed %d\n", nodeCount, consensus.ClientsMax, seed) +
					optionLines(p, int64(seed%3), "snapshot-every") + optionLines(p, int64(seed%2), "read-index")
				c := startCluster(t, a, setup+fence)
				ghost, missed := findGhost(c)
				if ghost != "" {
					c.fatalf("a leader has served a client without the key %s, but now it exists", ghost)
				}
				fenced += missed
				if fence != "" && !needsFence {
					ghost, _ = findGhost(startCluster(t, a, setup))
					needsFence = ghost != ""
				}
			}
			if fenced < 5*int(seeds) || fence != "" && !needsFence {
				t.Errorf("that proves little: leaders missed %d writes; one came back without a fence: %t", fenced, needsFence)
			}
		})
	}
}

// findGhost isolates one leader after another with writes that nobody else has, while its predecessor rejoins. It returns
// the key of a write that was missed and came back, or "", and the number of missed writes.
func findGhost(c cluster) (ghost string, missedCount int) {
	const writesPerLeader = 4 // more than the next leader overwrites
	r, connected := consensus.Rand(c.Setup().Seed), c.nodes()
	var unanswered []string
	missed := map[string]bool{}
	for client := 2; client+writesPerLeader <= consensus.ClientsMax; {
		leader := c.awaitElection(connected)
		if leader == consensus.None {
			break
		}
		// Some leaders are isolated while they are still taking over.
		if r.Below(3) > 0 {
			command := "set x 1"
			if r.Below(2) == 0 && len(c.Protocol().Relaxations) == 0 { // A read that may be stale proves nothing.
				command = "get x"
			}
			if !c.serves(leader, command) || c.leaderAmong(connected) != leader {
				break
			}
			state, _ := c.Inspect(leader)
			for _, key := range unanswered {
				if !slices.ContainsFunc(state.Machine, func(f consensus.Field) bool { return f.Name == key }) {
					missed[key] = true
				} else if missed[key] {
					return key, len(missed)
				}
			}
		}
		c.run(consensus.Duration(r.Below(3)) * 2 * consensus.Millisecond)
		connected = c.nodes().Minus(consensus.SetOf(leader))
		c.act("partition n%d", leader)
		for range writesPerLeader {
			key := fmt.Sprint("k", client)
			c.act("request c%d via n%d: set %s 1", client, leader, key)
			c.act("pause c%d 60s", client) // so that it never retries
			unanswered = append(unanswered, key)
			client++
		}
		if r.Below(3) == 0 && !c.Protocol().VolatileLog {
			c.actOn(connected, "crash")
			c.actOn(connected, "restart")
		}
	}
	return "", len(missed)
}
