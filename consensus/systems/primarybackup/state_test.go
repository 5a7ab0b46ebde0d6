package primarybackup_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/spec"
	"parley/consensus/systems/primarybackup"
	"parley/internal/phrase"
)

// expectFields checks that each "name = value" is among the fields.
func expectFields(t *testing.T, fields []consensus.Field, want ...string) {
	t.Helper()
	var got []string
	for _, f := range fields {
		got = append(got, phrase.English(f.Name)+" = "+f.Value)
	}
	for _, line := range want {
		if !slices.Contains(got, line) {
			t.Errorf("%q is not among %q", line, got)
		}
	}
}

func (c *cluster) shows(id consensus.NodeID, want ...string) {
	c.t.Helper()
	expectFields(c.t, c.nodes[id].Inspect().Fields, want...)
}

// ledByN1 returns a cluster in which all nodes follow N1.
func ledByN1(t *testing.T, options map[string]int64) *cluster {
	c := newCluster(t, options)
	c.timeOut(1)
	c.deliver(1, 2, 3)
	return c
}

// write sends the request of a client that changes the bank.
func (c *cluster) write(id consensus.NodeID, client int, seq uint32) {
	c.request(id, client, seq, "transfer alice bob 1")
}

func TestTheInspectorFollowsAWrite(t *testing.T) {
	c := ledByN1(t, map[string]int64{"copies": 2})
	c.write(1, 1, 1)
	c.shows(1, "role = primary", "entries = 1", "applied = 0", "pending requests = 1", "N2 has = 0")
	expectFields(t, primarybackup.Describe(c.inFlight[0]), "first index = 1", "primary's last index = 1", "entries = 1")

	c.deliver(1, 2)
	c.shows(1, "applied = 1", "pending requests = 0", "N2 has = 1", "N3 has = 0")
	c.shows(2, "role = backup", "primary = N1", "matches the primary up to = 1")

	c.heartbeat(1)
	expectFields(t, primarybackup.Describe(c.inFlight[0]), "first index = 2", "entries = 0")
}

func TestWritesAfterATornRecordSurviveARestart(t *testing.T) {
	c := ledByN1(t, nil)
	c.write(1, 1, 1)
	c.disks[1] = append(c.disks[1], "torn"...)
	c.restart(1)
	c.timeOut(1)
	c.write(1, 1, 2)
	c.restart(1)
	c.shows(1, "entries = 2")
}

func TestFewerCopiesReleaseAWaitingWrite(t *testing.T) {
	c := ledByN1(t, map[string]int64{"copies": 3})
	c.write(1, 1, 1)
	c.expect()
	c.step(1, consensus.Input{Kind: consensus.InputConfigure, Settings: consensus.Settings{Options: primarybackup.Algorithm().Protocol.Defaults()}})
	c.shows(1, "applied = 1", "pending requests = 0")
}

func TestAtMost256RequestsWait(t *testing.T) {
	c := ledByN1(t, map[string]int64{"copies": 3})
	for seq := uint32(1); seq <= 257; seq++ {
		c.write(1, 1, seq)
	}
	c.shows(1, "entries = 256", "pending requests = 256")
	c.expect("C1 #257: busy")
	c.tells("N1 is busy and rejects C1's request 257")
}

func TestAViewNeedsAllItsVotes(t *testing.T) {
	c := newCluster(t, map[string]int64{"votes": 3})
	c.timeOut(1)
	c.deliver(1, 2)
	c.shows(1, "role = candidate", "agree = "+consensus.SetOf(1, 2).String())
	c.timeOut(1)
	c.deliver(1, 2, 3)
	c.shows(1, "role = primary")
}

func TestANodeThatHeardThePrimaryOrRestartedJustNowRefusesAView(t *testing.T) {
	for name, justNow := range map[string]func(*cluster){
		"heard":     func(c *cluster) { c.inFlight = c.inFlight[:1]; c.deliver(1, 2) },
		"restarted": func(c *cluster) { c.inFlight = nil; c.restart(2) },
	} {
		t.Run(name, func(t *testing.T) {
			c := ledByN1(t, map[string]int64{"votes": 2})
			c.heartbeat(1)
			c.now += consensus.Second
			justNow(c)
			c.step(3, consensus.Input{Kind: consensus.InputTimer, Timer: primarybackup.ViewChangeTimer})
			c.deliver(2, 3)
			c.shows(3, "role = candidate")
		})
	}
}

func TestAnEarlyTimerStartsNoVote(t *testing.T) {
	c := ledByN1(t, map[string]int64{"votes": 2})
	c.step(2, consensus.Input{Kind: consensus.InputTimer, Timer: primarybackup.ViewChangeTimer})
	c.shows(2, "role = backup", "primary = N1")
}

func TestEachLieChangesOnlyItsOwnPartOfACopy(t *testing.T) {
	c := ledByN1(t, nil)
	c.write(1, 1, 1)
	honest, lie := c.inFlight[0], primarybackup.Algorithm().ApplyLie
	if got := lie(spec.VoteAll, honest); got != nil {
		t.Errorf("a node that says yes to everybody sends %v", got)
	}
	if got := lie(spec.ClaimTerm, honest)[0]; got.Term <= honest.Term || !slices.Equal(got.Data, honest.Data) {
		t.Errorf("a node that claims a later takeover sends %v instead of %v", got, honest)
	}
	c.inFlight = lie(spec.TwoFaced, honest)
	c.deliver(1, 2)
	if got := string(c.nodes[2].Inspect().Entries[0].Command); got != "transfer alice bob red" {
		t.Errorf("the backup of a two-faced primary has %q", got)
	}
}
