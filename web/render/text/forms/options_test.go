package forms_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/spec"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/forms"
	"parley/web/render/text/wording"
)

const ms = consensus.Millisecond

func TestNoBandwidthLimitIsCalledUnlimited(t *testing.T) {
	text := wording.FormatParameter(nil, scenario.Bandwidth, 0)
	if v, err := forms.ParseParameter(nil, scenario.Bandwidth, text, 0); text != "unlimited" || v != 0 || err != nil {
		t.Errorf("%q is read as %d, %v", text, v, err)
	}
}

func TestABareNumberTakesTheUnitOfItsField(t *testing.T) {
	for _, c := range []struct {
		engine, option string
		current        consensus.Duration
		text           string
		want           consensus.Duration
	}{
		{"raft", "election-timeout-max", 150 * ms, "900", 900 * ms},
		{"raft", "election-timeout-max", 2000 * ms, " 1,5", 1500 * ms},
		{"raft", "election-timeout-max", 2000 * ms, "900 ms", 900 * ms},
		{"raft", "election-timeout-max", 0, "2", 2000 * ms}, // the field shows "0 s"
		{"kafka", "replica.lag.time.max.ms", 2000 * ms, "900", 900 * ms},
	} {
		run := viewtest.Open(t, "engine "+c.engine+"\nnodes 5\n").Run
		i := slices.IndexFunc(run.Protocol.Options, func(o spec.OptionInfo) bool { return o.Name == c.option })
		if got, err := forms.ParseOption(run, i, c.text, int64(c.current)); got != int64(c.want) || err != nil {
			t.Errorf("%+v: got %d, %v", c, got, err)
		}
	}
}

func TestFormsSayWhatIsWrong(t *testing.T) {
	for _, c := range []struct {
		d     scenario.Parameter
		text  string
		value int64
		wrong string
	}{
		{scenario.Latency, "12ms", int64(12 * ms), ""},
		{scenario.Latency, "12", int64(12 * ms), ""},
		{scenario.Latency, wording.FormatParameter(nil, scenario.Latency, int64(12*ms)), int64(12 * ms), ""},
		{scenario.LossRate, "2.5%", 25_000, ""},
		{scenario.LossRate, " 2.5 % ", 25_000, ""},
		{scenario.LossRate, wording.FormatParameter(nil, scenario.LossRate, 25_000), 25_000, ""},
		{scenario.Latency, "2,5 ms", int64(2500 * consensus.Microsecond), ""},
		{scenario.DiskTime, "250 µs", int64(250 * consensus.Microsecond), ""},
		{scenario.Pace, "20 /s", 20_000, ""},
		{scenario.Pace, "20/s", 20_000, ""},
		{scenario.Latency, "<b>", 0, "Latency must be a time from 0 to 1 min, for example 10 ms or 1.5 s."},
		{scenario.Latency, "-1ms", 0, "Latency must be a time from 0 to 1 min, for example 10 ms or 1.5 s."},
		{scenario.Latency, "2000s", 0, "Latency must be a time from 0 to 1 min, for example 10 ms or 1.5 s."},
		{scenario.LossRate, "101%", 0, "Loss must be a percentage from 0% to 100%, for example 2.5%."},
		{scenario.Pace, "", 0, "Request rate can be at most "},
	} {
		v, err := forms.ParseParameter(nil, c.d, c.text, int64(ms))
		if v != c.value || (err == nil) != (c.wrong == "") || err != nil && !strings.HasPrefix(viewtest.Plain(err.Error()), c.wrong) {
			t.Errorf("%q for %v gives %d, %v", c.text, c.d, v, err)
		}
	}
	r := viewtest.Open(t, "nodes 3\n")
	for i, o := range r.Run.Protocol.Options {
		if v, err := forms.ParseOption(r.Run, i, scenario.FormatOption(&o, o.Default), o.Default); v != o.Default || err != nil {
			t.Errorf("the %s's default is rejected: %v", o.Name, err)
		}
		label, says := wording.OptionLabel(r.Run, i)
		if _, err := forms.ParseOption(r.Run, i, "nonsense", o.Default); err == nil || !strings.HasPrefix(err.Error(), label) || label == "" || says == "" {
			t.Errorf("nonsense for %s is answered with %v", o.Name, err)
		}
		if wording.FormatOption(r.Run, i, o.Default) == "" {
			t.Errorf("the default of %s is not written", o.Name)
		}
	}
}

// The page says why a quorum size is not in effect. When the rule is off that quorums must
// overlap, every size is in effect.
func TestQuorumsThatAreNotInEffectSayWhy(t *testing.T) {
	r := viewtest.Open(t, "engine multipaxos\nnodes 5\nseed 1\n"+
		"at 100ms option phase1-quorum 1\n"+
		"at 200ms option phase2-quorum 1\n"+
		"at 300ms option phase1-quorum 5\n"+
		"at 400ms off multipaxos.quorums-meet\n")
	r.Until(500 * ms)
	lead, decide := -1, -1
	for i, o := range r.Run.Protocol.Options {
		switch o.Name {
		case "phase1-quorum":
			lead = i
		case "phase2-quorum":
			decide = i
		}
	}
	const refused = "Rejected: 1 of 5 nodes cannot be a quorum, or might not overlap with the other quorum. In effect: 3."
	for _, c := range []struct {
		at           consensus.Time
		lead, decide string
		sizes        [2]int
	}{
		{50 * ms, "", "", [2]int{3, 3}},
		{150 * ms, "In effect: 3. If you restart this run, it will use 1.", "In effect: 3. If you restart this run, it will use 5.", [2]int{3, 3}},
		{250 * ms, refused, refused, [2]int{3, 3}},
		{350 * ms, "In effect: 3. If you restart this run, it will use 5.", "In effect: 3. If you restart this run, it will use 1.", [2]int{3, 3}},
		{450 * ms, "", "", [2]int{5, 1}},
	} {
		st := r.Run.State(r.Run.CursorAt(c.at).Events)
		if got, _ := forms.QuorumOption(r.Run, st, lead); got.Refusal+got.RestartNote != c.lead {
			t.Errorf("at %v, phase 1: %+v, want %q", c.at, got, c.lead)
		}
		if got, _ := forms.QuorumOption(r.Run, st, decide); got.Refusal+got.RestartNote != c.decide {
			t.Errorf("at %v, phase 2: %+v, want %q", c.at, got, c.decide)
		}
		if q := r.Run.Quorums(st); q.ElectionSize != c.sizes[0] || q.DecisionSize != c.sizes[1] {
			t.Errorf("at %v the quorums in effect are %d and %d, want %v", c.at, q.ElectionSize, q.DecisionSize, c.sizes)
		}
	}
}
