package narrate_test

import (
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/trace"
	"parley/web/render/model/playback"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/presenter"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

func told(lines []narrate.Line) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString(l.Text)
		if l.RuleName != "" {
			b.WriteString(" [" + l.RuleName + "]")
		}
		b.WriteByte('\n')
	}
	return strings.ReplaceAll(b.String(), "\u202f", " ")
}

func TestARunWithRulesOffBeginsWithItsNodes(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\noff raft.vote-once\noff raft.majority-wins\n").Until(ms)
	if synopsis := told(narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500})); synopsis != "3 nodes start. There is no leader yet.\n" {
		t.Errorf("the story is %q", synopsis)
	}
}

func TestStoryOfALesson(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	synopsis := told(narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500}))
	at := 0
	for _, want := range []string{
		"5 nodes start. There is no leader yet.\n",
		"N4 timed out waiting for a leader: each starts an election in term 1 and votes for itself. [Start an election after a timeout]\n",
		" for N4 in term 1. [One vote per term]\n",
		"does not vote for N4",
		"N4 becomes the leader of term 1 with 3 of 5 votes. [A majority elects the leader]\n",
		"C1 requests “set x 3”.\n",
		"[Leaders only append]\n",
		"[Append only new entries]\n",
		"[Commit with a majority]\n",
		"C1 gets a response from N4: “set x 3” returns “ok”.\n",
		"N4 crashes. It loses its memory but keeps its disk.\n",
		"The link between N2 and N3 is cut.\n",
		"Latency is now 12 ms.\n",
		"becomes the leader of term 2",
		"N4 restarts with",
		"N4 restarts as a follower and recovers from disk: term 1, log up to index 2. [Restart from disk]\n",
		"The link between N2 and N3 is healed.\n",
		"The network is partitioned: N1 and N3 | N2, N4 and N5.\n",
		"C1 requests “get x”.\n",
		"returns “3”.\n",
		"The partition heals.\n",
		"The rule “One vote per term” is switched off: “A node votes for at most one candidate per term, first come, first served.” [One vote per term]\n",
		"N2's clock is now 5 ms ahead · 0.02% fast.\n",
		"is now 40 ms.\n",
		"Loss is now 20% on the link from N1 to N2.\n",
	} {
		k := strings.Index(synopsis[at:], want)
		if k < 0 {
			t.Fatalf("%q is not told, or too early, in\n%s", want, synopsis)
		}
		at += k
	}
	for _, never := range []string{"hears from its leader", "bytes to disk", "‹", "{", "resets its election timer"} {
		if strings.Contains(synopsis, never) {
			t.Errorf("the story says %q:\n%s", never, synopsis)
		}
	}
}

// Every kind of event has a sentence without unfilled placeholders.
func TestEveryEventHasASentence(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful+"at 1400ms loss 30%\nat 1400ms copies 30%\nat 1500ms request c1: delete y\nat 1900ms crash n1\nat 1950ms crash n2\nat 2000ms crash n3\n").Until(6000 * ms)
	seen := map[trace.Kind]bool{}
	for i := range r.Run.Len() {
		e := r.Run.Event(i)
		seen[e.Kind] = true
		s := narrate.Sentence(r.Run, i)
		if s == "" || strings.ContainsAny(s, "{}‹›") || strings.Contains(s, "nobody sends") || !strings.HasSuffix(strings.TrimRight(s, "”"), ".") {
			t.Fatalf("event %d (%v) is told as %q", i, e.Kind, s)
		}
		if e.Kind != trace.Rule && strings.Contains(s, "this version does not know") {
			t.Fatalf("kind %v has no sentence", e.Kind)
		}
	}
	for _, k := range []trace.Kind{trace.Send, trace.Deliver, trace.Loss, trace.Duplicate, trace.Retry, trace.Apply, trace.Crash} {
		if !seen[k] {
			t.Errorf("the run has no %v: the test tests less than it says", k)
		}
	}
	if narrate.Sentence(r.Run, -1) != "" || narrate.Sentence(r.Run, r.Run.Len()) != "" {
		t.Error("events that are not there have a sentence")
	}
}

func TestFeedAroundTheCursor(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	all := narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500})
	for n := 0; n <= r.Run.Len(); n += 37 {
		at := r.Run.CursorAfter(n)
		lines := narrate.Feed(r.Run, at, narrate.FeedQuery{LinesBefore: 5, LinesAfter: 3})
		before, after := 0, 0
		for i, l := range lines {
			if l.AfterCursor != (l.Event >= n) || l.AfterCursor && i < before {
				t.Fatalf("after %d events: line %+v", n, l)
			}
			if l.AfterCursor {
				after++
			} else {
				before++
			}
			if i > 0 && lines[i-1].Event >= l.Event {
				t.Fatalf("lines %d and %d are out of order", i-1, i)
			}
		}
		// These must be the same lines as in the whole feed, unless the limit cuts a group of
		// equal lines.
		whole := slices.IndexFunc(all, func(l narrate.Line) bool { return l.Event >= n })
		if whole < 0 {
			whole = len(all)
		}
		if want := min(5, whole); before < want {
			t.Errorf("after %d events: %d lines before the cursor, want %d", n, before, want)
		}
		if want := min(3, len(all)-whole); after < want-1 {
			t.Errorf("after %d events: %d lines behind the cursor, want %d", n, after, want)
		}
	}
	if l := narrate.Feed(r.Run, r.Run.CursorAfter(3), narrate.FeedQuery{LinesBefore: 5, LinesAfter: 50, Until: 250 * ms}); l[len(l)-1].T > 250*ms {
		t.Error("the feed tells what was not seen yet")
	}
	every := narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 40, Level: view.Everything})
	if len(every) != 40 || every[39].Event != r.Run.Len()-1 || every[0].Event != r.Run.Len()-40 {
		t.Errorf("everything is %d lines", len(every))
	}
}

func TestAnnouncements(t *testing.T) {
	r := viewtest.Open(t, viewtest.Eventful).Until(1500 * ms)
	s := r.Run
	crash := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Crash })
	if got := narrate.Announcement(s, crash, crash+1); got != narrate.Sentence(s, crash) {
		t.Errorf("the crash is spoken as %q", got)
	}
	if got := narrate.Announcement(s, crash+20, crash+1); !strings.Contains(got, narrate.Sentence(s, crash)) || !strings.Contains(got, wording.FormatTime(s, s.Event(crash).T)) {
		t.Errorf("going back is spoken as %q", got)
	}
	if got := narrate.Announcement(s, 40, 0); got != texts.Get("spoken.beginning") {
		t.Errorf("the beginning is spoken as %q", got)
	}
	if got := narrate.Announcement(s, 7, 7); got != texts.Get("spoken.end") {
		t.Errorf("no step is spoken as %q", got)
	}
	if got := strings.Count(narrate.Announcement(s, 0, s.Len()), ". "); got > 12 {
		t.Errorf("a long way is spoken in %d sentences", got)
	}
}

func TestEqualLinesAreShownAsOne(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nseed 3\nat 1ms crash n2\nat 1ms crash n3\n").Until(1000 * ms)
	s := r.Run
	lost := r.Find(0, func(e *trace.Event) bool { return e.Kind == trace.Loss })
	last := func(n int) string {
		lines := narrate.Feed(s, s.CursorAfter(n), narrate.FeedQuery{LinesBefore: 1})
		return lines[0].Text
	}
	if got := last(lost + 1); !strings.HasPrefix(got, "RequestVote from N1 to N") {
		t.Errorf("the first loss is told as %q", got)
	}
	if got := last(playback.NextStop(s, lost+1, view.Synopsis)); got != "2 messages from N1 are lost: the receivers are down." {
		t.Errorf("both losses are told as %q", got)
	}
	if lines := narrate.Feed(s, s.CursorAfter(lost), narrate.FeedQuery{LinesAfter: 1}); lines[0].Text != "2 messages from N1 are lost: the receivers are down." || !lines[0].AfterCursor {
		t.Errorf("behind the cursor they are told as %+v", lines)
	}
}

func TestNodesThatDoTheSameShareALine(t *testing.T) {
	for engine, want := range map[string]string{
		"raft":           "N1, N2, N4 and N5 learn from N3 that everything up to index 2 is committed.",
		"multipaxos":     "N1, N2, N4 and N5 learn from N3 that all slots up to 1 are chosen.",
		"synod":          "N1, N2, N4 and N5 accept N3's proposal",
		"tendermint":     "N1, N2, N3, N4 and N5 decide the block",
		"primary-backup": "N1, N2, N3 and N4 copy entry 1 from N5.",
	} {
		r := viewtest.Open(t, "engine "+engine+"\nat 300ms request c1 via n3: set x 1\n").Until(600 * ms)
		all := narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500})
		if !strings.Contains(told(all), want) {
			t.Errorf("%s: the feed lacks %q:\n%s", engine, want, told(all))
		}
		if last := narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 3}); !slices.Equal(last, all[len(all)-3:]) {
			t.Errorf("%s: a short feed ends with\n%s", engine, told(last))
		}
		r.Run.SetLanguage(texts.For("zh"))
		if chinese := told(narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500})); !strings.Contains(chinese, "N1、N2、") {
			t.Errorf("%s: nothing is merged in\n%s", engine, chinese)
		}
	}
	r := viewtest.Open(t, "at 300ms crash n1\nat 301ms cut n4 > n5\nat 302ms crash n2\nat 500ms crash n4\n").Until(501 * ms)
	if feed := told(narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500})); strings.Count(feed, " crashes.") != 3 {
		t.Errorf("crashes are merged across a fault or a long time:\n%s", feed)
	}
}

func TestWhyAClientAsksAgain(t *testing.T) {
	r := viewtest.Open(t, "nodes 3\nseed 3\nat 1000ms request c1 via n1: set x 1\nat 2000ms request c1 via n2: get x\nat 2000ms cut n1 > n2\nat 2000ms cut n3 > n2\n").Until(4000 * ms)
	synopsis := told(narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500}))
	if !strings.Contains(synopsis, "redirects C1's request 1") || !strings.Contains(synopsis, "” to N") {
		t.Errorf("a client that is sent on is not told in\n%s", synopsis)
	}
	gone := viewtest.Open(t, "nodes 3\nseed 3\nat 900ms crash n1\nat 1000ms request c1 via n1: set x 1\n").Until(2000 * ms)
	if synopsis := told(narrate.Feed(gone.Run, gone.End(), narrate.FeedQuery{LinesBefore: 500})); !strings.Contains(synopsis, "C1 retries “set x 1” at N2.") {
		t.Errorf("a client that waited in vain is not told in\n%s", synopsis)
	}
}

// Removed nodes ask for pre-votes after each timeout. The synopsis tells that once, and again after a fault.
func TestPreVotesOfRemovedNodesAreToldOnce(t *testing.T) {
	r := viewtest.Open(t, `nodes 5
clients 0
option pre-vote on
at 10ms timeout n1
at 100ms operator: remove n4
at 200ms operator: remove n5
at 4s crash n3
`).Until(5000 * ms)
	var first, repeated, afterCrash []narrate.Line
	for _, l := range narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500}) {
		switch {
		case l.T < 2000*ms:
			first = append(first, l)
		case l.T < 4000*ms:
			repeated = append(repeated, l)
		default:
			afterCrash = append(afterCrash, l)
		}
	}
	const refusal = "N1 denies N4 a pre-vote"
	if strings.Count(told(first), refusal) != 1 || len(repeated) > 0 || strings.Count(told(afterCrash), refusal) != 1 {
		t.Errorf("the story begins with\n%s\nrepeats\n%s\nand says after the crash\n%s", told(first), told(repeated), told(afterCrash))
	}
}

func TestTheFeedShowsExactlyWhatIsAskedFor(t *testing.T) {
	s := viewtest.Open(t, viewtest.EveryAction).Until(200 * ms).Run
	for _, level := range []view.Level{view.Synopsis, view.Everything} {
		at := s.CursorAt(49 * ms)
		few := narrate.Feed(s, at, narrate.FeedQuery{LinesAfter: 3, Level: level})
		seen := narrate.Feed(s, at, narrate.FeedQuery{LinesAfter: 99, Level: level, Until: 50 * ms})
		if len(few) != 3 || len(seen) == 0 || seen[len(seen)-1].T != 50*ms || len(narrate.Feed(s, s.CursorAfter(s.Len()), narrate.FeedQuery{LinesAfter: 3, Level: level})) > 0 {
			t.Errorf("level %d: %d lines follow the cursor, and up to 50 ms these: %+v", level, len(few), seen)
		}
	}
	for n := 1; n < 80; n++ {
		first, end := s.StepEvents(n - 1)
		for _, l := range narrate.Feed(s, s.CursorAfter(n), narrate.FeedQuery{LinesBefore: 9, LinesAfter: 9, Level: view.Everything}) {
			if l.InCurrentStep != (l.Event >= first && l.Event < end) {
				t.Fatalf("after %d events the line %+v is highlighted wrongly", n, l)
			}
		}
	}
}

// A paused room gets no further events, and neither does the end of a trace.
func TestTheLastStepOfATraceIsToldAtOnce(t *testing.T) {
	for _, script := range []string{viewtest.Eventful, "nodes 4\noption pre-vote on\nat 10ms timeout n1\nat 100ms operator: remove n4\n"} {
		whole, growing := viewtest.Open(t, script).Until(1500*ms).Run, viewtest.Open(t, script)
		var single view.Run // gets one event at a time, also within a step
		single.Open(whole.Protocol, whole.Machine, whole.Setup, presenter.For)
		for i := range whole.Len() {
			if err := single.AddEvents(uint32(i), []trace.Event{*whole.Event(i)}, 0, whole.Trace().Texts()); err != nil {
				t.Fatal(err)
			}
			at, last := whole.CursorAfter(i+1), narrate.FeedQuery{LinesBefore: 3}
			if at != whole.CursorAt(at.T) {
				continue
			}
			want := narrate.Feed(whole, at, last)
			for _, s := range []*view.Run{&single, growing.Until(at.T).Run} {
				if got := narrate.Feed(s, at, last); !slices.Equal(got, want) {
					t.Fatalf("at %v the feed ends with\n%swant\n%s", at.T, told(got), told(want))
				}
			}
		}
	}
}

// A line that is shown with a count stands only for events that say the same.
func TestRepeatedRulesHaveOneSentence(t *testing.T) {
	setups := []string{"engine quorum\npreset cassandra"}
	for _, p := range catalog.Known().Protocols {
		setups = append(setups, "engine "+p.Name)
	}
	for _, setup := range setups {
		run := viewtest.Open(t, setup+"\nclients 2\npace 20/s\nloss 10%\nat 400ms partition n2 n3\nat 1s heal all\n").Until(2000 * ms).Run
		for k, line := range run.Index.Synopsis {
			if line.RepeatCount == 0 || run.Event(int(line.Event)).Kind != trace.Rule {
				continue
			}
			if a, b := narrate.Sentence(run, int(run.Index.Synopsis[k-1].Event)), narrate.Sentence(run, int(line.Event)); a != b {
				t.Errorf("%s: %q counts as a repetition of %q", run.Protocol.Name, b, a)
			}
		}
	}
}

func TestFeedKeepsWhatDecidesARun(t *testing.T) {
	const takeover = "engine hdfs\nat 300ms crash n5\nat 300ms crash n6\nat 350ms crash n2\n"
	const emptyRestart = "engine redis\nat 100ms request c1 via n4: set a 1\nat 200ms request c1 via n4: set b 2\n" +
		"at 500ms kill n4\nat 520ms restart n4\n"
	for want, script := range map[string]string{
		"\nN2 crashes.": takeover,
		"N3 exits: 2 of 3 JournalNodes did not respond": takeover,
		"is lost. The same goes for one other write.":   emptyRestart,
	} {
		r := viewtest.Open(t, script).Until(7000 * ms)
		if feed := told(narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500})); !strings.Contains(feed, want) {
			t.Errorf("want %q in\n%s", want, feed)
		}
	}
}

func TestLossesAtOneReceiverNameIt(t *testing.T) {
	run := viewtest.Open(t, "engine synod\nnodes 3\nclients 2\nlatency 10ms jitter 0s\nat 0s crash n3\n"+
		"at 1ms request c1 via n1: propose 1 red\nat 1ms request c2 via n1: propose 2 blue\n").Until(1000 * ms).Run
	var said []string
	for _, l := range narrate.Feed(run, run.CursorAfter(run.Len()), narrate.FeedQuery{LinesBefore: 100}) {
		said = append(said, l.Text)
	}
	if got := strings.Join(said, "\n"); !strings.Contains(got, "are lost: N3 is down") || strings.Contains(got, "receivers") {
		t.Errorf("got\n%s", got)
	}
}
