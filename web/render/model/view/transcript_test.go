package view_test

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/internal/stray"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/presenter"
	"parley/web/render/text/inspect"
	"parley/web/render/text/metrics"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
)

// TestTranscripts checks the files in testdata/transcripts. Each case begins with "== " and its name. A script follows,
// and then questions with their responses. A question names one of the parts, perhaps a selection, and perhaps moments:
//
//	> waits n1 at 20ms 30ms
//
// Its response has a line for each moment. Without moments, it has a line for each change of the part.
// Unless the script says otherwise, it has three nodes, messages take 10 ms and disks take no time.
func TestTranscripts(t *testing.T) {
	files, _ := stray.Glob("testdata/transcripts/*.txt")
	if len(files) == 0 {
		t.Fatal("there are no transcripts")
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, c := range strings.Split("\n"+string(text), "\n== ")[1:] {
			name, body, _ := strings.Cut(c, "\n")
			t.Run(name, func(t *testing.T) {
				sections := strings.Split(body, "\n> ")
				s, end := viewtest.Play(t, withDefaults(sections[0]))
				for _, section := range sections[1:] {
					question, want, _ := strings.Cut(section, "\n")
					if got := transcript(t, s, end, question); got != strings.TrimSpace(want) {
						t.Errorf("> %s\n%s\nwant\n%s", question, got, want)
					}
				}
			})
		}
	}
}

// withDefaults adds the lines of a small cluster without chance that a script does not have.
func withDefaults(script string) string {
	for _, line := range []string{"disk 0s", "jitter 0s", "latency 10ms", "nodes 3"} {
		if keyword, _, _ := strings.Cut(line, " "); !strings.Contains("\n"+script, "\n"+keyword+" ") {
			script = line + "\n" + script
		}
	}
	return script + "\n"
}

// transcript answers a question about a run that ends at end.
func transcript(t *testing.T, s *view.Run, end consensus.Time, question string) string {
	question, times, atMoments := strings.Cut(question, " at ")
	name, selection, _ := strings.Cut(question, " ")
	var moments []consensus.Time
	for word := range strings.FieldsSeq(times) {
		at, err := scenario.ParseSpan(word)
		if err != nil {
			t.Fatal(err)
		}
		moments = append(moments, at)
	}
	for i := 0; !atMoments && i < s.Len() && s.Event(i).T <= end; i++ {
		moments = append(moments, s.Event(i).T)
	}
	var lines []string
	last := ""
	for _, at := range moments {
		if said := viewtest.Plain(parts[name](s, s.CursorAt(at), pickOf(selection))); atMoments || said != last {
			lines, last = append(lines, scenario.FormatSpan(at)+": "+cmp.Or(said, "nothing")), said
		}
	}
	return strings.Join(lines, "\n")
}

// pickOf reads a selection: "n1", "c1", "service", the entry "n1[2]", the link "n1-n2" or the message "#7".
func pickOf(text string) view.Pick {
	var a, b int
	matches := func(format string, values ...any) bool {
		_, err := fmt.Sscanf(text, format, values...)
		return err == nil
	}
	switch {
	case text == "service":
		return view.Pick{Node: consensus.Service}
	case matches("n%d[%d]", &a, &b):
		return view.Pick{Node: consensus.NodeID(a), Entry: consensus.Index(b)}
	case matches("n%d-n%d", &a, &b):
		return view.Pick{NetworkLink: view.NetworkLink{consensus.NodeID(a), consensus.NodeID(b)}}
	case matches("n%d", &a):
		return view.Pick{Node: consensus.NodeID(a)}
	case matches("c%d", &a):
		return view.Pick{Node: consensus.Client(a)}
	case matches("#%d", &a):
		return view.Pick{Message: uint32(a)}
	}
	return view.Pick{}
}

// parts write what the parts of the page show at a moment.
var parts = map[string]func(s *view.Run, at view.Cursor, p view.Pick) string{
	"headline": func(s *view.Run, at view.Cursor, _ view.Pick) string { return narrate.Headline(s, at) },
	"waits": func(s *view.Run, at view.Cursor, p view.Pick) string {
		return strings.Join(narrate.WaitsFor(s, at, p), " ")
	},
	"inspector": func(s *view.Run, at view.Cursor, p view.Pick) string {
		v := inspect.Pick(s, at, p, nil)
		return v.Title + list(v.Groups, "", func(g inspect.RowGroup) string {
			g.Rows = slices.DeleteFunc(g.Rows, func(r inspect.Row) bool { return r.Value == "not running" }) // a new timer changes no transcript
			return "\n  " + g.Title + ". " + viewtest.Rows(g)
		})
	},
	"feed": func(s *view.Run, at view.Cursor, _ view.Pick) string { // only the lines of this moment
		return strings.TrimSpace(list(narrate.Feed(s, at, narrate.FeedQuery{LinesBefore: 20}), "", func(l narrate.Line) string {
			if l.T != at.T {
				return ""
			}
			return "\n  (" + l.Class.String() + strings.Repeat("+", l.MergedLines-1) + ") " + l.Text
		}))
	},
	"marks": func(s *view.Run, at view.Cursor, _ view.Pick) string { // a pixel is a millisecond
		return list(s.Scrubber(int(at.T/ms), view.Scale{}, at.T).Marks, ", ", func(m view.ScrubberMark) string {
			return fmt.Sprint([]string{"election", "fault", "repair", "commit", "violation"}[m.Kind], strings.Repeat("+", m.Count-1), " ", m.X)
		})
	},
	"cure": func(s *view.Run, at view.Cursor, _ view.Pick) string {
		c, _ := narrate.SuggestCure(s, at)
		if c.WouldHelpFrom != nil && c.WouldHelpFrom() != at.T {
			return c.Text + " It helps from " + scenario.FormatSpan(c.WouldHelpFrom()) + " on."
		}
		return c.Text
	},
	"promises": func(s *view.Run, at view.Cursor, _ view.Pick) string {
		return list(narrate.LostGuarantees(s, at), " ", func(p narrate.LostGuarantee) string { return p.Why })
	},
	"violations": func(s *view.Run, at view.Cursor, _ view.Pick) string {
		return list(narrate.Violations(s, at, 2), " ", func(b narrate.Violation) string { return b.Text })
	},
	"standing": func(s *view.Run, at view.Cursor, p view.Pick) string {
		st := s.State(at.Events)
		if n := st.Node(p.Node); n != nil {
			return wording.MembershipSymbol(s, at, st, n)
		}
		return ""
	},
	"refusal": func(s *view.Run, at view.Cursor, p view.Pick) string {
		line, _ := narrate.LastRefusal(s, at, consensus.SetOf(p.Node))
		return line.Text
	},
	"clients": func(s *view.Run, at view.Cursor, _ view.Pick) string {
		h := inspect.History(s, at, 9)
		return fmt.Sprintf("%d answered, %d unanswered, %d lost, outage %s. %s", h.Answered, h.GivenUp, h.LostWrites, wording.FormatDuration(h.LongestOutage), h.Verdict) +
			list(h.Anomalies, "", func(a inspect.WrongResponse) string { return "\n  " + a.Text }) +
			list(h.Lanes, "", func(l inspect.Lane) string { return "\n  " + l.Client.String() + ":" + list(l.Bars, ";", describeBar) })
	},
}

// describeBar writes a request, and its place in its lane in percent.
func describeBar(b inspect.Bar) string {
	text := fmt.Sprintf(" %s %s %.0f-%.0f", b.Command, b.State, b.From*100, b.To*100)
	if b.Incorrect {
		text += " incorrect"
	}
	if view.IsAbsent(b.Fate) {
		text += " " + b.Fate.String()
	}
	return text
}

// shown returns everything that the page shows about a moment.
func shown(s *view.Run, at view.Cursor) map[string]string {
	all := map[string]string{"metrics": fmt.Sprint(metrics.At(s, at)), "rules": fmt.Sprint(inspect.LastFiredRules(s, at, 1))}
	for _, part := range []string{"headline", "cure", "promises", "violations", "clients"} {
		all[part] = parts[part](s, at, view.Pick{})
	}
	for _, part := range []string{"waits", "inspector", "standing"} {
		for _, selection := range []string{"n1", "n3", "n2[2]", "c1", "n1-n2", "#9", "service"} {
			all[part+" "+selection] = parts[part](s, at, pickOf(selection))
		}
	}
	return all
}

// The first violations of this run only name the Byzantine nodes. A guarantee breaks later.
func TestByzantineNodesDoNotHideABrokenGuarantee(t *testing.T) {
	_, script, _ := library.Find("tendermint-two-liars")
	run, _ := viewtest.Play(t, script)
	if _, broken := narrate.FirstViolation(run); !broken {
		t.Error("no promise is broken")
	}
}

// A Run that is new and knows only the past must show the same as one that knows the future, has shown other moments,
// and has held other runs and other branches before.
func TestAMomentDependsOnlyOnItsPast(t *testing.T) {
	var used view.Run
	for _, name := range []string{
		"raft-figure-8-broken", "raft-joint-consensus", "raft-lock-paused", "raft-lease-drift", "raft-snapshot", "raft-wiped-disk",
		"multipaxos-gap", "synod-duelling", "tendermint-two-liars", "primary-backup-lost-write", "raft-lie-two-faced",
	} {
		_, script, _ := library.Find(name)
		whole, _ := viewtest.Play(t, script)
		events, texts := whole.Trace().Events(0, whole.Len()), whole.Trace().Texts()
		add := func(s *view.Run, from, to int) {
			if err := s.AddEvents(uint32(from), events[from:to], 0, texts); err != nil {
				t.Fatal(err)
			}
		}
		used.Open(whole.Protocol, whole.Machine, whole.Setup, presenter.For)
		add(&used, 0, len(events))
		random := consensus.Rand(1)
		for i := range 16 {
			if i%4 == 3 {
				add(&used, int(random.Below(int64(len(events)))), len(events))
			}
			at := used.CursorAt(used.Event(int(random.Below(int64(len(events))))).T)
			var fresh view.Run
			fresh.Open(whole.Protocol, whole.Machine, whole.Setup, presenter.For)
			add(&fresh, 0, at.Events)
			got := shown(&used, at)
			for part, want := range shown(&fresh, at) {
				if got[part] != want {
					t.Errorf("%s at %v, %s:\n%s\nwant\n%s", name, at.T, part, got[part], want)
				}
			}
		}
	}
}
