package scenario_test

import (
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
)

func TestALaterOptionLineOverridesAnEarlierOne(t *testing.T) {
	const head, pasted = "preset etcd\noption leader-stickiness off\n", "option pre-vote on\n"
	want, _ := scenario.ParseFor(head+pasted, catalog.Known())
	got, err := scenario.ParseFor("option pre-vote off\n"+head+pasted, catalog.Known())
	if err != nil || got.String() != want.String() {
		t.Errorf("got %v and\n%s\nwant\n%s", err, got, want)
	}
}
