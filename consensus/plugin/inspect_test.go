package plugin

import (
	"fmt"
	"strings"
	"testing"

	"parley/consensus"
)

func joinFields(fields []consensus.Field) string {
	var words []string
	for _, f := range fields {
		words = append(words, f.Name+"="+f.Value)
	}
	return strings.Join(words, " ")
}

func TestTheInspectorShowsTheNotesAndTheLastLines(t *testing.T) {
	e := newPuppet()
	if got := joinFields(e.Inspect().Fields); got != "lastApplied=0" {
		t.Errorf("before any note: %s", got)
	}
	perform(e, "note 1 7 2 3 5; note_log 5 | 6 7; note_apply 4 0 0 0; print | "+strings.Repeat("old\n", 20))
	perform(e, "print | a\nb\nc\nd\ne\nf\ng\nh\ni\nj\nk; print | k\n")
	s := e.Inspect()
	got := fmt.Sprintf("%d %d %d %d %d %d %d %d: %s", s.Role, s.Term, s.Vote, s.Leader, s.Commit, s.Applied, s.FirstIndex, len(s.Entries), joinFields(s.Fields))
	want := "1 7 2 3 5 4 5 2: currentTerm=7 votedFor=" + s.Vote.String() + " commitIndex=5 lastApplied=4 1=old 2=a 3=b 4=c 5=d 6=e 7=f 8=g 9=h 10=i 11=j 12=kk"
	if got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}

func TestMessagesAreShownByTheirMembers(t *testing.T) {
	for data, want := range map[string]string{
		"":                                   "term=3",
		"hello, you":                         "term=3 data=hello, you",
		"\x01\x02":                           "term=3 data=0102",
		`{}`:                                 "term=3",
		`{"open": 1`:                         `term=3 data={"open": 1`,
		`{"Term": 3, "a": [1, 2], "b": 4}`:   "term=3 a=[1, 2] b=4",
		`{"a": {"x": 1, "y": 2}, "b": true}`: `term=3 a={"x": 1, "y": 2} b=true`,
		`{"a": "\",}:", "b": 1}`:             `term=3 a="\",}:" b=1`,
	} {
		if got := joinFields(Describe(consensus.Message{Term: 3, Data: []byte(data)})); got != want {
			t.Errorf("%q: got %s, want %s", data, got, want)
		}
	}
}
