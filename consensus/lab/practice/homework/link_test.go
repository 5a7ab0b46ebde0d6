package homework

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/lab/practice/problem"
)

// golden is the link of example. Students have links like it, so it must never change.
const golden = "hw1-BuadjumbtwZXZWVrIDUGCwADAgIBAgIBAQEACwEDAgIBAgIBAQEACwIBAgIBAgMBAQEDEwMDggIBgQEDcmVkggIAAACCAgYQBAOCAgGBAQNyZWSCAgAAAA4FAoABATEBA4EAAAIEAQYDAgUBAgAe4646dce"

func example() Link {
	logs := []problem.Row{{Term: 2, Entries: []problem.Entry{{Term: 1}, {Term: 2}}}, {Term: 2, Entries: []problem.Entry{{Term: 1}}}, {Term: 1}}
	acceptors := []problem.Row{{Term: 258, Entries: []problem.Entry{{Term: 129, Value: "red"}}}, {Term: 258}, {}}
	return Link{Name: "李雷", Answers: []problem.Answer{3, 2, 5, 1, 2, 0}, Set: Set{Title: "Week 5", Problems: []problem.Problem{
		{Kind: problem.Election, Rows: logs},
		{Kind: problem.Loss, Rows: logs},
		{Kind: problem.Append, Rows: logs[:1], Request: problem.Request{Term: 3, PrevIndex: 1, PrevTerm: 1, Entries: []problem.Entry{{Term: 3}}}},
		{Kind: problem.Proposal, Rows: acceptors, Ballot: 258, Promised: consensus.FirstNodes(2)},
		{Kind: problem.Chosen, Rows: acceptors},
		{Kind: problem.Read, Asked: 1, Ops: []problem.Op{
			{Client: consensus.Client(1), IsWrite: true, Value: "1", Start: 1, End: 3}, {Client: consensus.Client(2), Start: 2, End: 4},
		}},
	}}}
}

func TestGoldenLink(t *testing.T) {
	if got := example().String(); got != golden {
		t.Errorf("the link has changed to %s", got)
	}
	if l, err := Parse(golden); err != nil || l.String() != golden {
		t.Errorf("Parse = %v, %v", l, err)
	}
}

func TestDamageIsDetected(t *testing.T) {
	for i := range len(golden) {
		variants := []string{golden[:i], golden[:i] + golden[i+1:]}
		for _, c := range alphabet {
			variants = append(variants, golden[:i]+string(c)+golden[i+1:])
		}
		for _, v := range variants {
			if _, err := Parse(v); err == nil && v != golden {
				t.Fatalf("accepted %s", v)
			}
		}
	}
	if _, err := Parse("hw2" + golden[3:]); err == nil || !strings.Contains(err.Error(), "newer") {
		t.Errorf("a later version: %v", err)
	}
}

func TestLimits(t *testing.T) {
	for _, c := range []struct {
		problems int
		answers  []problem.Answer
		ok       bool
	}{
		{0, nil, false}, {ProblemsMax, nil, true}, {ProblemsMax + 1, nil, false},
		{1, []problem.Answer{7}, true}, {1, []problem.Answer{8}, false}, {2, []problem.Answer{1}, false}, {1, []problem.Answer{1, 1}, false},
	} {
		l := Link{Set{Problems: slices.Repeat(example().Problems[:1], c.problems)}, "\x01\n" + strings.Repeat("𠮷", TextMax+1), c.answers}
		if got, err := Parse(l.String()); (err == nil) != c.ok || got.Name != strings.Repeat("𠮷", TextMax) {
			t.Errorf("%+v: name %q, error %v", c, got.Name, err)
		}
	}
}

func TestFind(t *testing.T) {
	const page = "https://u.example/a/practice/set"
	url := page + "#" + golden
	for text, want := range map[string]string{
		"Subject: hw1-answers":                                "",
		"Hi,\r\nsee <" + url + ">.\r\n" + url + "\r\nThanks":  "2 李雷 true;3 李雷 true;",
		"1\t\"" + page + "/#" + golden + "\"\t作业" + url + "。": "1 李雷 true;1 李雷 true;",
		url + url:                      "1 李雷 true;1 李雷 true;",
		page + "/?from=chat#" + golden: "1 李雷 true;",
		"https://filter.example/?url=https%3A%2F%2Fu.example%2Fpractice%2Fset%23" + golden + "&data=1": "1 李雷 true;",
		"https://filter.example/__" + page + "*" + golden + "__;Iw!!":                                  "1 李雷 true;",
		page + "*\n" + golden + "Thanks":                                                               "1 李雷 true;",
		"Re: hw1-answers\n" + golden + "\nset%2523" + golden:                                           "2 李雷 true;3 李雷 true;",
		"https://filter.example/?u=" + golden[:90]:                                                     "1 李雷 false;",
		url[:90] + "\n" + url: "1 李雷 false;2 李雷 true;",
		page + "\n" + url:     "1  false;2 李雷 true;",
		"> " + url[:70] + "\n> " + url[70:140] + "=\n" + url[140:] + "\n" + url: "1 李雷 true;4 李雷 true;",
	} {
		var got strings.Builder
		for _, f := range Find(text, 10) {
			fmt.Fprintf(&got, "%d %s %t;", f.Line, f.Name, f.Err == nil)
		}
		if got.String() != want {
			t.Errorf("%q: got %s, want %s", text, &got, want)
		}
	}
	for i := range len(url) {
		if all := Find(url[:i]+"\n> "+url[i:], 10); len(all) != 1 || all[0].Err != nil {
			t.Errorf("wrapped after %s: %v", url[:i], all)
		}
	}
}

func FuzzFind(f *testing.F) {
	f.Add("/practice/set#" + golden)
	f.Fuzz(func(t *testing.T, text string) {
		for _, found := range Find(text, 10) {
			if _, err := Parse(found.String()); found.Err == nil && err != nil {
				t.Error(err)
			}
		}
	})
}
