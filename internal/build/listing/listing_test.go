package listing

import (
	"html"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/paxos"
	"parley/consensus/raft"
	"parley/consensus/spec"
)

var module = os.DirFS("../../..")

func extract(t *testing.T, a spec.Algorithm) *Listing {
	t.Helper()
	l, err := Extract(module, a)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestEveryRuleHasSource(t *testing.T) {
	tag, link := regexp.MustCompile(`<[^>]*>`), regexp.MustCompile(`data-func="(\d+)">([^<]*)`)
	for _, a := range catalog.Algorithms() {
		l := extract(t, a)
		for _, r := range a.Protocol.Rules {
			if len(l.Rules[r.ID]) == 0 {
				t.Errorf("%s: no function that is reachable from the constructor uses its constant", r.ID)
			}
			for _, u := range l.Rules[r.ID] {
				if u.Outcome >= len(r.Sentences) {
					t.Errorf("%s has no outcome %d, which %s is said to report", r.ID, u.Outcome, l.Funcs[u.Func].Name)
				}
			}
		}
		for i, f := range l.Funcs {
			file, err := fs.ReadFile(module, f.File)
			if err != nil {
				t.Fatal(err)
			}
			markup := strings.Join(f.HTML, "\n")
			want := strings.Join(strings.Split(string(file), "\n")[f.Line-1:][:len(f.HTML)], "\n")
			if got := html.UnescapeString(tag.ReplaceAllString(markup, "")); !strings.HasPrefix(want, got) || !strings.HasSuffix(got, "}") {
				t.Errorf("%s:%d is listed as\n%s", f.File, f.Line, got)
			}
			for _, m := range link.FindAllStringSubmatch(markup, -1) {
				if n, _ := strconv.Atoi(m[1]); l.Funcs[n].Name != m[2] || !slices.Contains(l.Funcs[n].Callers, i) {
					t.Errorf("%s: %s links to %s, whose callers are %v", f.Name, m[2], l.Funcs[n].Name, l.Funcs[n].Callers)
				}
			}
		}
	}
}

func TestARefusedVoteLeadsToItsLine(t *testing.T) {
	l := extract(t, raft.Algorithm())
	uses := slices.DeleteFunc(l.Rules["raft.vote-once"], func(u Use) bool { return l.Funcs[u.Func].Name != "voteIsFree" })
	if len(uses) != 1 || uses[0].Outcome < 0 {
		t.Fatalf("uses in voteIsFree = %v, want only the report, with its outcome", uses)
	}
	f := l.Funcs[uses[0].Func]
	if line := f.HTML[uses[0].Line-f.Line]; !strings.Contains(line, "fire</a>(out, ruleVoteOnce, voteRefused") {
		t.Errorf("the marked line is %s", line)
	}
	if !strings.Contains(f.HTML[0], "go-comment") {
		t.Errorf("the listing starts with %s, want its comment", f.HTML[0])
	}
}

func TestEnginesOfOnePackageStayApart(t *testing.T) {
	for other, a := range map[string]spec.Algorithm{"/multi": paxos.Synod(), "/synod": paxos.MultiPaxos()} {
		l := extract(t, a)
		for rule, uses := range l.Rules {
			for _, u := range uses {
				if f := l.Funcs[u.Func]; strings.Contains(f.File, other) {
					t.Errorf("%s is found in %s of %s", rule, f.Name, f.File)
				}
			}
		}
	}
}
