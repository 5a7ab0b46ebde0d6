package paxos

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"parley/consensus"
	"parley/internal/tier"
)

// Leaders follow one another before they have caught up, so that their logs have gaps longer than aheadMax. The referee
// checks the invariants after every step. In the end, a bare majority must serve a client.
func TestSampledSuccessiveLeadersThatLag(t *testing.T) {
	shrinkLimits(t)
	options := []string{"snapshot-every=0", "snapshot-every=3", "fencing=1", "read-index=1"}
	for seed := range tier.Scaled(t, tier.Sample[uint64](200, 2000), 20_000) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			nodeCount := min(3+r.IntN(5), 5)
			s := succession{hand: newHand(t, MultiPaxos(), nodeCount, "window=2", options[r.IntN(len(options))]), rand: r}
			s.leaveMinorityBehind()
			for range 6 {
				s.playBallot()
			}
			s.wantRecovery()
		})
	}
}

// succession is a cluster in which random nodes lead random majorities.
type succession struct {
	*hand
	rand     *rand.Rand
	upToDate consensus.NodeSet   // the majority of the first ballot
	seq      uint32              // of the latest request
	late     []consensus.Message // withheld so far
}

func (s *succession) leaveMinorityBehind() {
	s.upToDate = s.majorityWith(1)
	s.seq = s.rand.Uint32N(12)
	s.lead(1)
	s.writeAmong(1, s.seq, 1, s.upToDate.Members()...)
	s.heartbeat(1, s.upToDate.Members()...)
}

// playBallot lets a node run phase 1 with one majority, and phase 2 with the same or another.
func (s *succession) playBallot() {
	leader := s.laggingNode()
	withholdsCatchUp := s.rand.IntN(5) > 0
	acceptors := s.majorityWith(leader)
	s.takeOver(leader, acceptors, withholdsCatchUp)
	if s.rand.IntN(2) == 0 {
		acceptors = s.upToDate.Union(consensus.SetOf(leader))
	}
	for range 1 + s.rand.IntN(5) {
		s.seq++
		s.request(leader, 1, s.seq, fmt.Sprint("command ", s.seq))
		s.deliverAmong(acceptors, withholdsCatchUp)
	}
	if len(s.late) > 0 {
		s.put(s.late[s.rand.IntN(len(s.late))])
	}
	if s.rand.IntN(4) == 0 {
		s.restart(s.randomNode())
	}
}

func (s *succession) wantRecovery() {
	const withholdsCatchUp = false
	leader := s.randomNode()
	majority := s.majorityWith(leader)
	isServed := func(r consensus.Reply) bool {
		return r.Client == consensus.Client(2) && r.Status == consensus.StatusDone
	}
	for range 3 * stalledHeartbeatsMax {
		if s.state(leader).Role == Leader {
			s.request(leader, 2, 1, "last")
			s.expire(leader, HeartbeatTimer)
			s.deliverAmong(majority, withholdsCatchUp)
		} else {
			s.takeOver(leader, majority, withholdsCatchUp)
		}
		if slices.ContainsFunc(s.replies, isServed) {
			return
		}
	}
	s.t.Errorf("%v serves no client with %v", leader, majority.Members())
}

// takeOver runs phase 1. The first attempt may only show how high the ballot has to be.
func (s *succession) takeOver(id consensus.NodeID, majority consensus.NodeSet, withholdsCatchUp bool) {
	for attempt := 0; attempt < 2 && s.state(id).Role != Leader; attempt++ {
		s.expire(id, ElectionTimer)
		s.deliverAmong(majority, withholdsCatchUp)
	}
}

// deliverAmong delivers the mail among some nodes in random order, and withholds the rest.
func (s *succession) deliverAmong(nodes consensus.NodeSet, withholdsCatchUp bool) {
	for len(s.mail) > 0 {
		i := s.rand.IntN(len(s.mail))
		m := s.mail[i]
		s.mail = slices.Delete(s.mail, i, i+1)
		isConnected := nodes.Has(m.From) && nodes.Has(m.To)
		isCatchUp := m.Kind == KindLearn || m.Kind == KindSnapshot
		if !isConnected || isCatchUp && withholdsCatchUp {
			s.late = append(s.late, m)
		} else {
			s.put(m)
		}
	}
}

func (s *succession) restart(id consensus.NodeID) {
	s.crash(id)
	s.start(id)
}

func (s *succession) randomNode() consensus.NodeID { return consensus.NodeID(1 + s.rand.IntN(s.n)) }

// laggingNode returns the one of two random nodes that knows fewer slots to be chosen.
func (s *succession) laggingNode() consensus.NodeID {
	first, second := s.randomNode(), s.randomNode()
	if s.state(first).Commit < s.state(second).Commit {
		return first
	}
	return second
}

func (s *succession) majorityWith(id consensus.NodeID) consensus.NodeSet {
	majority := consensus.SetOf(id)
	for 2*majority.Len() <= s.n {
		majority.Add(s.randomNode())
	}
	return majority
}
