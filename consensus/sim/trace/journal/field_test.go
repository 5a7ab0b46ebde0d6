package journal

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"parley/consensus/sim/trace"
	"parley/consensus/spec"
)

// The accessors of trace.Event and the journal's table describe the same layout independently. An accessor must read
// exactly the parts of an event that its field in the journal reads, and return the same number.
func TestAccessorsAgreeWithTheJournal(t *testing.T) {
	type kinds = []trace.Kind
	messages := kinds{trace.Send, trace.Deliver, trace.Loss, trace.Duplicate, trace.Delay, trace.Lie}
	entries := kinds{trace.Entry, trace.Apply}
	cases := []struct {
		accessor, field string
		kinds           kinds
	}{
		{"MessageKind", "type", messages},
		{"Arrival", "arrives", kinds{trace.Send, trace.Duplicate, trace.Delay}},
		{"MessageSize", "bytes", kinds{trace.Send}},
		{"OriginalID", "of", kinds{trace.Duplicate}},
		{"Cause", "cause", kinds{trace.Loss}},
		{"Lie", "lie", kinds{trace.Send, trace.Byzantine}},
		{"Timer", "timer", kinds{trace.TimerSet, trace.TimerCancel, trace.TimerFire}},
		{"Deadline", "expires", kinds{trace.TimerSet}},
		{"Deadline", "until", kinds{trace.Pause}},
		{"Timeout", "runs", kinds{trace.TimerSet}},
		{"DiskBytes", "bytes", kinds{trace.Write, trace.Sync, trace.WriteLost, trace.Boot}},
		{"DurableAt", "durable", kinds{trace.Write}},
		{"TornBytes", "torn", kinds{trace.WriteLost}},
		{"Role", "role", kinds{trace.Role}},
		{"Index", "index", kinds{trace.Entry, trace.Truncate, trace.Commit, trace.Chosen, trace.Apply, trace.Compact}},
		{"Slot", "slot", kinds{trace.Term}},
		{"Seq", "request", append(entries, trace.Invoke, trace.Retry, trace.Response, trace.Refuse, trace.GiveUp, trace.Served)},
		{"ValueHash", "hash", entries},
		{"WasLearned", "learned", kinds{trace.Entry}},
		{"IsRepeated", "repeated", kinds{trace.Apply}},
		{"NextIndex", "next", kinds{trace.Progress}},
		{"MatchIndex", "match", kinds{trace.Progress}},
		{"MemberSet", "set", kinds{trace.Members}},
		{"MembersIndex", "index", kinds{trace.Members}},
		{"Outcome", "outcome", kinds{trace.Rule}},
		{"Outcome", "how", kinds{trace.Served}},
		{"Invariant", "invariant", kinds{trace.Violation}},
		{"TextID", "text", kinds{trace.Invoke, trace.Response, trace.Served, trace.Operate, trace.Refused, trace.Remark}},
		{"Attempts", "attempts", kinds{trace.Retry, trace.GiveUp}},
		{"Status", "status", kinds{trace.Refuse}},
		{"LeaderHint", "leader", kinds{trace.Refuse}},
		{"Token", "token", kinds{trace.Served}},
		{"NewestToken", "newest", kinds{trace.Served}},
		{"IsFromDisk", "disk", kinds{trace.Boot}},
		{"IsTrap", "trapped", kinds{trace.Crash}},
		{"Group", "group", kinds{trace.Partition}},
		{"ClockOffset", "offset", kinds{trace.Clock}},
		{"DriftPPM", "drift", kinds{trace.Clock}},
		{"Setting", "dial", kinds{trace.Parameter}},
		{"Setting", "option", kinds{trace.Option}},
		{"Value", "value", kinds{trace.Parameter, trace.Option}},
		{"IsOff", "to", kinds{trace.Switch}},
		{"Operation", "operation", kinds{trace.Operate}},
	}
	formats := lineFormats(new(spec.Protocol), nil)
	for _, c := range cases {
		for _, kind := range c.kinds {
			fields := formats[kind].fields
			f := fields[slices.IndexFunc(fields, func(f field) bool { return f.name == c.field })]
			read := func(e trace.Event) (byAccessor string, byJournal any) {
				e.Kind = kind
				return fmt.Sprintf("%#v", reflect.ValueOf(&e).MethodByName(c.accessor).Call(nil)[0]), f.write(&e)
			}
			zero, zeroInJournal := read(trace.Event{})
			for _, e := range []trace.Event{{A: 1}, {B: 1}, {C: 1}, {D: 1}, {Sub: 1}, {Rule: 1}, {Term: 1}} {
				if c.field == "group" && e.NodeSet().Len() > 0 {
					continue // The journal numbers a group only if it has nodes.
				}
				got, want := read(e)
				n, isNumber := want.(int64)
				if (got == zero) != (want == zeroInJournal) || isNumber && got != fmt.Sprint(n) && got != fmt.Sprintf("%#x", n) {
					t.Errorf("%v %+v: %s() = %s, but the journal has %q: %v", kind, e, c.accessor, got, c.field, want)
				}
			}
		}
	}
}
