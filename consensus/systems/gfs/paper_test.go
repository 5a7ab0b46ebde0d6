package gfs_test

import (
	"strings"
	"testing"

	"parley/consensus/sim/trace/tracetest"
)

const (
	appendX  = "at 200ms request c1: append x"
	n4Misses = "at 190ms drop next Apply n2 > n4"
)

// Section 3.1: a client asks the master only until it knows the primary, and again once that primary fails it.
func TestClientsCacheThePrimary(t *testing.T) {
	r := play(t, "for 4s", appendX, "at 400ms request c1: append y; at 500ms crash n2; at 2s request c1: append z")
	r.expect("requests", r.asked(), "N1, N2, N2, N2, N1, N3")
	r.expect("responses", r.responses(), "offset 0, offset 1, offset 2")
}

// Section 3.1: heartbeats extend a lease indefinitely.
func TestHeartbeatsExtendTheLease(t *testing.T) {
	r := play(t, "for 5s")
	r.expect("leases", r.leases(), "N2 v1")
}

// Section 3.1: the master replaces an unreachable primary only after its lease has expired.
func TestAppendsWaitForTheLease(t *testing.T) {
	for duration, want := range map[string]string{"for 1100ms": "", "for 1400ms": "offset 0"} {
		r := play(t, duration, "at 150ms crash n2", appendX)
		r.expect(duration, r.responses(), want)
	}
}

// Section 3.1: the master can revoke a lease early, but only if the primary answers.
func TestRevokingALease(t *testing.T) {
	r := play(t, "for 800ms; at 100ms crash n4")
	r.expect("leases", r.leases(), "N2 v1, N2 v2")
	r = play(t, "for 2s; at 100ms crash n4; at 590ms partition n2")
	r.expect("without an answer", r.leases(), "N2 v1, N3 v3")
}

// Section 3.1: all replicas follow the primary's order.
func TestConcurrentAppendsHaveOneOrder(t *testing.T) {
	r := play(t, "for 1s; at 190ms hold next Apply n2 > n4 150ms", appendX, "at 210ms request c2: append y",
		"at 300ms request c2 via n4: read; at 600ms request c2 via n4: read")
	r.expect("replicas", r.replicas(), "v1 x y, v1 x y, v1 x y")
	r.expect("responses", r.responses(), "offset 1, y, offset 0, x y")
}

// Section 3.3: an append that fails at any replica is retried, so replicas can have duplicates and need not be identical.
func TestARetryLeavesADuplicateAndAGap(t *testing.T) {
	r := play(t, "for 2s", n4Misses, appendX, "at 300ms request c2: append y; at 1s request c2 via n3: read; at 1100ms request c2 via n4: read")
	r.expect("replicas", r.replicas(), "v1 x y x, v1 x y x, v1 _ y x")
	r.expect("responses", r.responses(), "offset 1, failed, offset 2, x y x, y x")
	if v := tracetest.CheckLinearizability(r.events, r.Protocol(), r.MachineType(), r.Text, r.Setup()); len(v.Anomalies) > 0 {
		t.Errorf("the duplicate counts as an anomaly: %+v", v.Anomalies)
	}
}

// Section 2.7.1: a failed mutation leaves a region in which clients see different data.
func TestAFailedAppendIsVisible(t *testing.T) {
	r := play(t, "for 1s", n4Misses, appendX, "at 550ms pause c1 5s; at 600ms request c2 via n3: read; at 700ms request c2 via n4: read")
	r.expect("responses", r.responses(), "failed, x, no records")
}

// Section 3.3: whichever replica becomes the primary, later records get higher offsets than a successful one.
func TestANewPrimaryOverwritesOnlyFailedAppends(t *testing.T) {
	r := play(t, "for 3s", appendX, "at 300ms drop next Apply n2 > n3; at 300ms request c1: append y; at 400ms pause c1 5s; at 400ms crash n2",
		"at 500ms request c2 via n4: read; at 2s request c2: append z")
	r.expect("responses", r.responses(), "offset 0, x y, offset 1")
	r.expect("replicas", r.replicas(), "down, v2 x z, v2 x z")
}

// Section 2.7.1: through a cached location, a client can read a stale replica, which ends early.
func TestAStaleReplicaEndsEarly(t *testing.T) {
	r := play(t, "for 2s", appendX, "at 300ms request c2 via n4: read; at 400ms partition n4; at 1200ms request c1: append y",
		"at 1400ms request c2: read; at 1500ms request c2 via n1: read")
	r.expect("responses", r.responses(), "offset 0, x, offset 1, x, x y")
	r.expect("replicas", r.replicas(), "v2 x y, v2 x y, v1 x")
}

// onlyStaleSurvives leaves only N4 running, which has missed x.
const onlyStaleSurvives = "at 100ms crash n4; at 1s request c1: append x; at 1200ms crash n2; at 1200ms crash n3; at 1200ms restart n4"

// Section 4.5: the master treats a stale replica as if it did not exist.
func TestAStaleReplicaGetsNoLeaseAndNoClient(t *testing.T) {
	r := play(t, "for 4s", onlyStaleSurvives, "at 2500ms request c2: read")
	r.expect("leases", r.leases(), "N2 v1, N2 v2")
	r.expect("responses", r.responses(), "offset 0")
}

// Section 4.5: without a new version for each lease, nothing tells a stale replica from a current one.
func TestWithoutVersionsAConfirmedRecordIsOverwritten(t *testing.T) {
	const script = "for 4s; " + onlyStaleSurvives + "; at 2500ms restart n2; at 2500ms restart n3; at 3s request c2: append y"
	r := play(t, script)
	r.expect("with the rule", r.responses(), "offset 0, offset 1")
	r = playScript(t, parse(t, "off gfs.raise-version", script))
	r.expect("responses", r.responses(), "offset 0, offset 0")
	r.expect("replicas", r.replicas(), "v1 y, v1 y, v1 y")
	if got := r.reports(); !strings.HasPrefix(got, "gfs.at-offset N4, gfs.one-primary N4, missing, gfs.at-offset") || !strings.HasSuffix(got, "lost") {
		t.Errorf("reports: %s", got)
	}
}

// Section 4.5: chunkservers verify the version. Here the master's timer is wrong, so only that stops the old primary.
func TestAReplacedPrimaryCannotAppend(t *testing.T) {
	r := play(t, "for 1200ms; at 150ms cut n2 > n1; at 650ms timeout n1; at 700ms request c2: append y; at 800ms request c1 via n2: append x")
	r.expect("responses", r.responses(), "offset 0, failed, offset 1")
	r.expect("replicas", r.replicas(), "v1 x, v2 y x, v2 y x")
}

// Section 4.5: a version above the master's means that it failed during a grant. Our own rule adds that it is not reused.
func TestTheMasterFailsDuringAGrant(t *testing.T) {
	r := play(t, "for 3s", appendX, "at 290ms crash n4; at 615ms crash n1; at 700ms restart n1")
	r.expect("leases", r.leases(), "N2 v1, N2 v3")
	r.expect("replicas", r.replicas(), "v3 x, v3 x, down")
}

// Sections 4.3 and 4.5: a stale or lost replica is replaced by a copy. By our own rule, that takes a version of its own.
func TestReReplication(t *testing.T) {
	for _, fault := range []string{"at 1500ms restart n4", "at 1400ms wipe n4; at 1500ms restart n4"} {
		r := play(t, "for 3s", appendX, "at 300ms crash n4; at 1200ms request c1: append y", fault, "at 2s request c1: append z")
		r.expect("leases", r.leases(), "N2 v1, N2 v2, N2 v4")
		r.expect("replicas", r.replicas(), "v4 x y z, v4 x y z, v4 x y z")
	}
}

// Sections 2.4 and 2.6.2: data does not pass through the master, and it relearns the locations when it starts.
func TestTheMasterIsNotOnTheDataPath(t *testing.T) {
	r := play(t, "for 2500ms", appendX, "at 300ms crash n1; at 400ms request c1: append y; at 1500ms request c1: read",
		"at 2s restart n1; at 2200ms request c2: read")
	r.expect("responses", r.responses(), "offset 0, offset 1, x y, x y")
}

// The remaining tests are of our own rules.

func TestAnUnconfirmedVersionIsSkipped(t *testing.T) {
	r := play(t, "for 1s; at 15ms cut n4 > n1; at 500ms request c1: append x")
	r.expect("replicas", r.replicas(), "v2 x, v2 x, v1")
}

func TestALeaseCountsFromItsRequest(t *testing.T) {
	r := play(t, "for 3s; at 100ms hold next HeartBeat-reply n1 > n2 500ms; at 150ms cut n2 > n1")
	r.expect("leases", r.leases(), "N2 v1, N3 v2")
}

func TestARestartedMasterWaitsForOneLease(t *testing.T) {
	r := play(t, "for 3s; at 150ms partition n2; at 150ms crash n1; at 160ms restart n1")
	r.expect("leases", r.leases(), "N2 v1, N3 v2")
}

func TestAFailedCloneDoesNotBlockAppends(t *testing.T) {
	r := play(t, "for 2s; at 100ms crash n4; at 100ms cut n4 > n2; at 100ms cut n4 > n3; at 1s restart n4; at 1100ms request c1: append x")
	r.expect("replicas", r.replicas(), "v4 x, v4 x, v1")
}

func TestALateVersionDoesNotReviveAWipedReplica(t *testing.T) {
	r := play(t, "for 700ms; at 1ms hold next SetVersion n1 > n4 500ms", appendX,
		"at 400ms cut n4 > n1; at 400ms crash n4; at 400ms wipe n4; at 410ms restart n4")
	r.expect("replicas", r.replicas(), "v1 x, v1 x, v0")
}

// N2 uses offset 0 again after its replica was replaced. N3's acknowledgment of the first record then arrives.
func TestALateAcknowledgmentConfirmsNothing(t *testing.T) {
	r := play(t, "for 4s", n4Misses, "at 190ms hold next Apply-reply n3 > n2 2900ms", appendX,
		"at 300ms pause c1 5s; at 300ms crash n2; at 300ms crash n3; at 1400ms restart n2; at 1400ms restart n3; at 1700ms crash n4",
		"at 3s drop next Apply n2 > n3; at 3s request c2: append y")
	r.expect("responses", r.responses(), "failed, offset 1")
}
