package linearizability_test

import (
	"slices"
	"testing"

	"parley/consensus"
	"parley/consensus/check/linearizability"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

func TestFilter(t *testing.T) {
	const client, clock = consensus.ClientFirst, consensus.Clock
	protocol := &spec.Protocol{SlotCommand: "propose", NoResultResponse: "chosen"}
	texts := []string{"set x 1", "ok", "propose 1 red", "chosen"}
	var filter linearizability.Filter
	var got []event
	for i, e := range []trace.Event{
		0:  {Kind: trace.Invoke, Node: client, B: 1},
		1:  {Kind: trace.Refuse, Node: client, Peer: 2, B: 1}, // a redirect; the client tries again
		2:  {Kind: trace.Apply, Node: 1, Peer: client, B: 1},
		3:  {Kind: trace.Apply, Node: 2, Peer: client, B: 1},
		4:  {Kind: trace.Apply, Node: 2}, // a no-op entry
		5:  {Kind: trace.Response, Node: client, Peer: 1, B: 1, D: 1},
		6:  {Kind: trace.Invoke, Node: client, Peer: consensus.Service, B: 2},
		7:  {Kind: trace.Invoke, Node: client, B: 3, D: 2},
		8:  {Kind: trace.Response, Node: client, Peer: 1, B: 4, D: 3},
		9:  {Kind: trace.GiveUp, Node: client, A: 20, B: 5},
		10: {Kind: trace.GiveUp, Node: client, B: 6},
		11: {Kind: trace.Apply, Node: 1, Peer: clock, B: 1},
	} {
		if next, ok := filter.Next(&e, uint32(i), protocol, func(id uint32) string { return texts[id] }); ok {
			got = append(got, next)
		}
	}
	want := []event{
		{Index: 0, Kind: linearizability.Invoke, Client: client, Seq: 1, Text: "set x 1"},
		{Index: 2, Kind: linearizability.Apply, Client: client, Seq: 1},
		{Index: 5, Kind: linearizability.Response, Client: client, Seq: 1, Text: "ok"},
		{Index: 7, Kind: linearizability.Propose, Client: client, Seq: 3, Text: "propose 1 red"},
		{Index: 8, Kind: linearizability.Abandon, Client: client, Seq: 4},
		{Index: 9, Kind: linearizability.Abandon, Client: client, Seq: 5},
		{Index: 10, Kind: linearizability.Refuse, Client: client, Seq: 6},
		{Index: 11, Kind: linearizability.Apply, Client: clock, Seq: 1},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}
