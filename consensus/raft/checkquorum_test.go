package raft

import "testing"

func TestALeaderNeedsAMajorityInEachPeriodOfCheckQuorum(t *testing.T) {
	c := led(t, 3, nil)
	if got := c.node(1).timers[QuorumTimer]; got != 0 {
		t.Errorf("without CheckQuorum, its timer runs for %v", got)
	}
	c.change(values{optCheckQuorum: 1})
	if got := c.node(1).timers[QuorumTimer]; got != 150*millisecond {
		t.Errorf("the first period lasts %v, want the shortest election timeout", got)
	}
	c.heartbeat(1)
	c.exchange(1, 2)
	c.change(values{optInflight: 1}) // this begins no new period
	c.expire(1, QuorumTimer)
	c.wantRole(1, Leader, 1)

	c.change(values{optCheckQuorum: 0})
	c.expire(1, QuorumTimer)
	c.wantRole(1, Leader, 1)
	c.change(values{optCheckQuorum: 1})
	c.expire(1, QuorumTimer)
	c.wantRole(1, Follower, 1)
}

func TestANewVoterHasAWholePeriodToAnswer(t *testing.T) {
	c := led(t, 1, values{optCheckQuorum: 1})
	c.operate(1, opAddVoter, c.addNode())
	c.expire(1, QuorumTimer)
	c.wantRole(1, Leader, 1)
	c.expire(1, QuorumTimer)
	c.wantRole(1, Follower, 1)
}

func TestTheLeaderLeaseFollowsTheTimeouts(t *testing.T) {
	for _, test := range []struct{ election, heartbeat, want int64 }{
		{1000, 100, 500}, {5000, 100, 2500}, {250, 25, 125}, {300, 100, 200}, {150, 100, 150},
	} {
		c := led(t, 3, nil)
		c.change(values{optCheckQuorum: 1, optLeaderLease: 1, optElectionMin: test.election * ms, optHeartbeat: test.heartbeat * ms})
		if got := c.node(1).timers[QuorumTimer]; int64(got) != test.want*ms {
			t.Errorf("%+v: the lease lasts %d ns", test, got)
		}
	}
}
