package consensus

import "testing"

func TestAJointMembershipNeedsBothMajorities(t *testing.T) {
	m := Membership{Voters: SetOf(1, 2, 3, 4), Outgoing: SetOf(4, 5), Learners: SetOf(5, 6, NodesMax)}
	for nodes, want := range map[NodeSet]bool{SetOf(1, 2, 4, 5): true, SetOf(1, 2, 3, 4): false, SetOf(1, 4, 5, 6): false} {
		if m.IsQuorum(nodes) != want {
			t.Errorf("%v should be a quorum: %t", nodes, want)
		}
	}
	for id, want := range map[NodeID]MemberKind{1: Voter, 5: Voter, 6: Learner, 7: NonMember, NodesMax: Learner} {
		if got := m.Kind(id); got != want {
			t.Errorf("%v is of the kind %d, want %d", id, got, want)
		}
	}
	const want = "voters: N1, N2, N3, N4; outgoing: N4, N5; learners: N5, N6, N100"
	if got := (Entry{Seq: SeqJoint, Command: m.Append(nil)}).String(); got != want {
		t.Errorf("its entry is shown as %q", got)
	}
}

func TestMalformedMembershipsAreRefused(t *testing.T) {
	for name, b := range map[string][]byte{
		"no voter": {1, 4}, "half a member": {1, 1, 2}, "a client": {1, 1, byte(ClientFirst), 1},
		"a node twice": {1, 1, 1, 4}, "descending": {2, 1, 1, 1}, "in no set": {1, 1, 2, 0}, "an unknown set": {1, 1, 2, 16},
	} {
		if m, ok := DecodeMembership(b); ok {
			t.Errorf("%s: decoded as %v", name, m)
		}
	}
}
