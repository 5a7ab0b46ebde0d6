package runner

import (
	"strings"
	"testing"

	"parley/consensus/catalog/library"
	"parley/internal/phrase"
	"parley/live/frame"
)

func TestScriptTypos(t *testing.T) {
	for line, want := range map[string]string{
		"at 1s crsh n1": "crash", "at 1s carsh n1": "crash", "at 1s CRASH n1": "crash", "nodez 3": "nodes",
		"latency 5ms jiter 1ms": "jitter", "option hartbeat 5ms": "heartbeat", "off raft.voteonce": "raft.vote-once",
		"at 1s request c1: sett x 2": "set", "at 1s request c1: GET x": "get",
	} {
		checked := checkScript(frame.CheckScript{Text: "seed 1\n" + line + "\n", ListsSkipped: true})
		if why := phrase.English(checked.Why); checked.Line != 2 || !strings.HasSuffix(why, `did you mean "`+want+`"?`) {
			t.Errorf("%s: line %d, %q; want %s on line 2", line, checked.Line, why, want)
		}
	}
	if why := checkScript(frame.CheckScript{Text: "at 1s crxxh n1\n", ListsSkipped: true}).Why; !strings.Contains(why, "the actions are") {
		t.Errorf("two wrong letters: %q", why)
	}
	if _, err := newRun("at 1s request c1: sett x 2\n"); err != nil {
		t.Errorf("a recorded typo does not replay: %v", err)
	}
	valid := []string{"machine cache\nat 1s request c1: set x 1\n"}
	for _, e := range library.All() {
		_, text, _ := library.Find(e.Name)
		valid = append(valid, text)
	}
	for _, text := range valid {
		if why := checkScript(frame.CheckScript{Text: text, ListsSkipped: true}).Why; why != "" {
			t.Error(why)
		}
	}
}

func TestEditorWarnsOfAnOverriddenOption(t *testing.T) {
	checked := checkScript(frame.CheckScript{Text: "option pre-vote on\noption pre-vote off\nfor 10ms\n", ListsSkipped: true})
	if got := phrase.English(strings.Join(checked.Warnings, "")); !strings.HasPrefix(got, "line 1") || !strings.Contains(got, "because line 2") {
		t.Errorf("got %q", got)
	}
}

func TestCommandsMustParse(t *testing.T) {
	for _, c := range []struct{ setup, command, want string }{
		{"machine kv", "put x 1", "use one of these: set KEY VALUE, get KEY"},
		{"machine kv", "set x=1", "as set KEY VALUE"},
		{"machine kv", "get x y", "as get KEY"},
		{"machine bank", "balance " + strings.Repeat("x", 100), "must be text of at most"},
		{"machine bank", "transfer a b ten", "AMOUNT must be a whole number"},
		{"machine cache", "set x 1 PX", "as SET KEY VALUE ["},
		{"machine cache", "set x 1 px 10", ""},
		{"engine raft", "propose 1 red", "no such command"},
		{"engine synod", "red", ", propose SLOT VALUE"},
		{"engine synod", "propose 0 red", "numbered from 1"},
		{"engine synod", "propose 1", "as propose SLOT VALUE"},
		{"engine synod", "propose dark red", "as propose SLOT VALUE"},
		{"engine synod", "propose 1 put x=1", ""},
	} {
		script := c.setup + "\nat 1s request c1: " + c.command + "\n"
		checked := checkScript(frame.CheckScript{Text: script, ListsSkipped: true})
		why := phrase.English(checked.Why)
		if (why == "") != (c.want == "") || !strings.Contains(why, c.want) || why != "" && checked.Line != 2 {
			t.Errorf("%q: got %q on line %d, want %q", script, why, checked.Line, c.want)
		}
		if _, err := newRun(script); err != nil {
			t.Errorf("%q does not replay: %v", script, err)
		}
	}
}
