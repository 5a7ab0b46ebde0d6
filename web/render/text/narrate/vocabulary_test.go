package narrate_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/metrics"
	"parley/web/render/text/narrate"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

func TestVocabularyAgreesWithRoles(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		roles := []string{""}
		for _, r := range p.Roles {
			roles = append(roles, r.Name)
		}
		if slices.Contains(roles, "leader") != (p.LeaderWord == "") {
			t.Errorf("%s: LeaderWord = %q, but the roles are %q", p.Name, p.LeaderWord, roles)
		}
		for _, timer := range p.Timers {
			if !slices.ContainsFunc(timer.Effects, func(e spec.TimerEffect) bool { return e.Role == "" && !e.NeedsQuorum }) {
				t.Errorf("%s: timer %q does not name its effect in every role", p.Name, timer.Name)
			}
			for _, e := range timer.Effects {
				if !slices.Contains(roles, e.Role) {
					t.Errorf("%s: %q names the unknown role %q", p.Name, e.Label, e.Role)
				}
			}
		}
	}
}

func TestTimerEffectPredictsTheEngine(t *testing.T) {
	run := viewtest.Open(t, "engine zab\nnodes 3\nseed 1\nat 1s partition n1\n").Until(4 * consensus.Second).Run
	seen := map[string]bool{}
	for i := range run.Len() {
		e := run.Event(i)
		if e.Kind != trace.TimerFire || e.Timer() != 0 {
			continue
		}
		st := run.State(i)
		effect := wording.TimerEffect(run, st, st.Node(e.Node), 0)
		seen[effect] = true
		role := run.Role(run.State(run.CursorAt(e.T + 5*ms).Events).Node(e.Node).Role).Name
		if (effect == "finish election") == (role == "looking") {
			t.Errorf("%v: after %q, %v is %s", e.T, effect, e.Node, role)
		}
	}
	if len(seen) < 3 {
		t.Errorf("effects = %v, want at least three", seen)
	}
}

func TestHeadlineWithAQuorumOfOne(t *testing.T) {
	run := viewtest.Open(t, "engine primary-backup\nnodes 5\nat 1s crash n5\n").Until(3 * consensus.Second).Run
	if got := narrate.Headline(run, run.CursorAt(3*consensus.Second)); !strings.HasSuffix(got, "but one is enough.") {
		t.Errorf("headline = %q", got)
	}
}

// narration returns the sentence of every event, and the headline after it.
func narration(run *view.Run) (lines []string) {
	for i := range run.Len() {
		lines = append(lines, narrate.Sentence(run, i), narrate.Headline(run, run.CursorAt(run.Event(i).T)))
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

func TestNarrationAvoidsForeignWords(t *testing.T) {
	const duel = "engine synod\nclients 2\nloss 20%\nat 1ms crash n3\nat 1ms request c1 via n1: propose 1 red\n" +
		"at 9ms request c2 via n5: propose 1 blue\nat 600ms restart n3\nat 700ms crash n2\nat 800ms restart n2\n"
	const failover = "nodes 3\nat 1ms request c1: set x 1\nat 400ms partition n1\nat 900ms partition n2\nat 1400ms partition n3\n"
	for _, c := range []struct{ script, want, foreign string }{
		{duel, `”( is chosen\.|已选定。)$`, `(?i)slot|槽位|propose 1|accepts C.'s request`},
		{duel + "at 1s request c1: propose 2 green\n", `(slot|槽位) 1`, `accepts C.'s request`},
		{"engine primary-backup\n" + failover, `primary|主节点`, `(?i)leader|领导者|\bterm\b|任期`},
		{"engine redis\nnodes 6\nat 50ms request c1: set x 1\nat 100ms crash n4\nat 900ms restart n4\n", `ODOWN`, `\bterm\b|任期|is committed|fenced|in-sync|controller|副本|服务器`},
		{"engine zab\n" + failover, `leader|领导者`, `\bterm\b|任期`},
	} {
		run, foreign := viewtest.Open(t, c.script).Until(2*consensus.Second).Run, regexp.MustCompile(c.foreign+`|[{‹]`)
		for _, code := range []string{"en", "zh"} {
			run.SetLanguage(texts.For(code))
			lines := narration(run)
			if !slices.ContainsFunc(lines, regexp.MustCompile(c.want).MatchString) {
				t.Errorf("%s in %s: no line matches %s", run.Protocol.Name, code, c.want)
			}
			m := metrics.At(run, run.CursorAt(2*consensus.Second))
			for _, row := range metrics.Compare(run.Lang, m, m) {
				lines = append(lines, row.Group, row.Name, row.Description)
			}
			for _, line := range lines {
				if foreign.MatchString(line) {
					t.Errorf("%s says %q", run.Protocol.Name, line)
				}
			}
		}
	}
}

func TestRefusalIsToldOnce(t *testing.T) {
	refusal := regexp.MustCompile(`refuses|rejects|redirects|cannot serve|away|NOT_LEADER`)
	for _, engine := range []string{"raft", "multipaxos", "zab", "kafka", "primary-backup", "quorum"} {
		r := viewtest.Open(t, "engine "+engine+"\nmachine kv\nlatency 5ms\njitter 0ms\nat 1ms request c1 via n2: cas x 1 2\n").Until(14 * ms)
		if feed := told(narrate.Feed(r.Run, r.End(), narrate.FeedQuery{LinesBefore: 500})); len(refusal.FindAllString(feed, -1)) != 1 {
			t.Errorf("%s: want one refusal in\n%s", engine, feed)
		}
	}
}

func TestASentinelWaitsOnlyForSentinels(t *testing.T) {
	r := viewtest.Open(t, "engine redis\nnodes 6\noption quorum 1\nat 200ms crash n2\nat 200ms crash n3\nat 200ms crash n4\n").Until(900 * ms)
	got := strings.Join(narrate.WaitsFor(r.Run, r.End(), view.Pick{Node: 1, T: -1}), " ")
	if !strings.Contains(got, "1 of the 2 votes") || !strings.Contains(got, "N2 and N3") || strings.ContainsAny(got, "456") {
		t.Errorf("N1 waits for: %s", got)
	}
}
