package sitegen

import (
	"cmp"
	"html"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"parley/consensus/catalog"
	"parley/consensus/raft"
	"parley/consensus/sim/replay"
	"parley/content"
	"parley/web/lesson"
	"parley/web/texts"
)

// explainingPages returns the name of the question or lesson that each link from the playground leads to.
func explainingPages(t *testing.T) map[string]string {
	t.Helper()
	b, pages := publishedCourse(t, texts.English), map[string]string{}
	for _, q := range b.Questions {
		for _, id := range b.playgroundIDs(q.protocol(), q.Explains) {
			pages[id] = cmp.Or(pages[id], q.Name)
		}
	}
	for _, l := range b.newOverview(nil).Lessons {
		for _, id := range l.PlaygroundIDs {
			pages[id] = cmp.Or(pages[id], l.Name)
		}
	}
	return pages
}

func TestLessonExplainsOnlyItsAlgorithm(t *testing.T) {
	files := maps.Clone(published(t).Lessons["majority"])
	files["lesson.txt"] += "explains synod.adopt\n"
	c := Content{Lessons: map[string]lesson.Files{"majority": files}}
	if mistakes := c.Check(t.Context(), nil); len(mistakes) != 1 || mistakes[0].Why != unknownControl+"synod.adopt" {
		t.Errorf("got %v, want one mistake about synod.adopt", mistakes)
	}
}

// The playground links each rule, option and operation of Raft to /why#raft/ID. The overview passes the reader on.
func TestEachPartOfRaftHasAPage(t *testing.T) {
	exempt := []string{"raft.malformed-ignored", "raft.time-through-log"} // these are not about Raft; the reader stays at the overview
	protocol := raft.Algorithm().Protocol
	pages := explainingPages(t)
	var all []string
	for _, r := range protocol.Rules {
		all = append(all, r.ID)
	}
	for _, o := range protocol.Options {
		all = append(all, o.Name)
	}
	for _, o := range protocol.Operations {
		all = append(all, o.Name)
	}
	for _, id := range all {
		if pages["raft/"+id] == "" && !slices.Contains(exempt, id) {
			t.Errorf(`add the line "explains %s" to the lesson or the question in content that comes closest`, id)
		}
	}
}

// Paxos has a page for each rule that protects agreement, and the same rule of Multi-Paxos leads there too.
func TestPlaygroundLinksOfPaxos(t *testing.T) {
	pages := explainingPages(t)
	synod, err := catalog.Algorithm("synod")
	if err != nil {
		t.Fatal(err)
	}
	for _, r := range synod.Protocol.Rules {
		if r.Protects == "paxos.agreement" && pages["synod/"+r.ID] == "" {
			t.Errorf(`add the line "explains %s" to the lesson or the question in content that comes closest`, r.ID)
		}
	}
	for id, want := range map[string]string{
		"multipaxos/multipaxos.adopt": "paxos-chosen-unknown", "raft/heartbeat": "deaf-leader", "multipaxos/multipaxos.find-out": "",
	} {
		if pages[id] != want {
			t.Errorf("/why#%s leads to %q, want %q", id, pages[id], want)
		}
	}
	if name := pages["multipaxos/heartbeat"]; name == pages["raft/heartbeat"] {
		t.Errorf("an option of Multi-Paxos leads to %s, which is about Raft", name)
	}
}

func TestOverviewSeparatesRaftFromPaxos(t *testing.T) {
	b := glossaryIn(t, texts.English)
	var views []*questionView
	for _, name := range []string{"odd", "lwt-timeout", "paxos-holes", "kafka"} {
		q := published(t).question(name)
		views = append(views, &questionView{Question: q, Family: b.family(q.protocol())})
	}
	o := b.newOverview(views)
	var got []string
	for _, f := range o.Families {
		for _, g := range f.Groups {
			for _, v := range g.Questions {
				got = append(got, f.ID+"/"+g.Name+" "+v.Name)
			}
		}
	}
	want := []string{"raft/operating odd", "paxos/implementing paxos-holes", "paxos/operating lwt-timeout"}
	if !slices.Equal(got, want) || len(o.Failures) != 1 {
		t.Errorf("got %q and %d failures, want %q and 1", got, len(o.Failures), want)
	}
}

// changed returns a folder with one page of the repository, in which a text is replaced once.
func changed(t *testing.T, name, old, replacement string) (f *Content, line int) {
	t.Helper()
	file, err := content.Files.ReadFile("questions/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	text := regexp.MustCompile(`(?m)^see .*`).ReplaceAllString(string(file), "see "+name)
	before, _, found := strings.Cut(text, old)
	if !found {
		t.Fatalf("the page %s has no %q", name, old)
	}
	if f, err = Read(fstest.MapFS{name + ".txt": {Data: []byte(strings.Replace(text, old, replacement, 1))}}, ""); err != nil {
		t.Fatal(err)
	}
	return f, 1 + strings.Count(before, "\n")
}

// TestQuestionMistakes changes a line of a page, and expects a message. If here is true, the message names that line.
func TestQuestionMistakes(t *testing.T) {
	for _, c := range []struct {
		old, new, message string
		here              bool
	}{
		{"nodes 4\n", "nodes 5\n", "neither adds a line nor removes one", false},
		{"right stops: c1 waits", "right stops: c1 got", "this answer is not right", true},
		{"at 110ms request", "at 110ms requests", "requests", true},
		{"+ nodes 5", "+ nodes 4", "the run never shows the answer", false},
		{"=== five.txt\n- nodes 4\n+ nodes 5", "=== five.txt\n- nodes 4\n+ nudes 5", "nudes", true},
		{"question 6 operating", "question 6 sailing", "the readers of a question are", true},
		{"question 6", "quest 6", "a page begins with lines such as", true},
		{"question 6 operating learning", "warning 6", `each failure has a run "cure"`, false},
		{"source https", "# https", `missing a line like "source https://… its name"`, false},
		{"see odd", "see learn/odd", "there is no page learn/odd", false},
		{"see odd", "see even", "there is no page even", false},
		{"see odd", "explains add-judge\nsee odd", "no rule, option or operation add-judge", false},
		{"advice: An even number is fine", "words: An even number is fine", `zh.txt has more lines "advice:"`, false},
		{"\nwords: ", "\nadvice: ", `en.txt has no line "words:"`, false},
	} {
		f, line := changed(t, "odd", c.old, c.new)
		mistakes, found := f.Check(t.Context(), nil), false
		for _, m := range mistakes {
			found = found || m.File == "odd.txt" && strings.Contains(m.Why, c.message) && (!c.here || m.Line == line)
		}
		if !found {
			t.Errorf("%q instead of %q in line %d: want %q, got %v", c.new, c.old, line, c.message, mistakes)
		}
	}
}

// Of the ten orders, exactly one leaves the cache stale, and none does with leases.
func TestOrderings(t *testing.T) {
	all, err := published(t).question("stale-cache").orderings(t.Context(), texts.English, "page")
	if err != nil {
		t.Fatal(err)
	}
	var stale []string
	complete := 0
	for _, o := range all {
		for order, state := range o.States {
			if state.Outcome == "" {
				continue
			}
			complete++
			isStale := strings.Contains(string(state.Outcome), "Stale!")
			if isStale {
				stale = append(stale, o.run+" "+order+": "+state.Description)
			}
			if strings.Contains(string(o.pictures[state.Picture[1:]]), "Cache: stale") != isStale {
				t.Errorf("%s contradicts %q", state.Picture, state.Outcome)
			}
		}
	}
	want := []string{"run 00110: Bob, get → blue. Database, green. Cache, blue. Alice, blue. Bob, blue."}
	if complete != 20 || !slices.Equal(stale, want) {
		t.Errorf("of %d orders, these are stale: %q", complete, stale)
	}
	for _, c := range [][3]string{
		{"outcome: run blue", "outcome: run red", `no line "outcome: run blue | …"`},
		{"step: fill", "step: set", `no line "step: fill | …"`},
		{"order: run", "order: walk", "with a run of this page"},
		{"order: run", "order: restart", "needs 3 to 7 requests"},
	} {
		f, _ := changed(t, "stale-cache", c[0], c[1])
		if mistakes := f.Check(t.Context(), nil); len(mistakes) != 1 || !strings.Contains(mistakes[0].Why, c[2]) {
			t.Errorf("%q: got %v, want %q", c[1], mistakes, c[2])
		}
	}
}

// Memcached has no backups, but the playground would narrate its runs as primary-backup replication.
func TestMemcachedHasNoPlayground(t *testing.T) {
	f, _ := changed(t, "stale-cache", "", "")
	site, err := f.Build(t.Context(), "")
	if page := string(site["why/stale-cache.html"]); err != nil || page == "" || strings.Contains(page, "show=playground") {
		t.Errorf("the page is missing, or links to the playground: %v", err)
	}
}

// TestQuestionPages makes the files of one failure. Its HTML has everything that a reader without JavaScript needs.
func TestQuestionPages(t *testing.T) {
	f, _ := changed(t, "kafka", "title: How Kafka", "title: How <Kafka>")
	f.glossaryText = "page | en | zh | Kafka\ntable | Things | 概念 | https://kafka.example\nkafka | Term | 任期 | leader epoch\n" +
		"page | en | zh | PhxPaxos | Ceph\ntable | More | 更多 | https://a.example | https://b.example\nkafka | Slot | 槽位 | instance | version\n"
	site, err := f.Build(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	for name, parts := range map[string][]string{
		"why/kafka.html": {
			"<h1>How &lt;Kafka&gt; lost", `content="/why/kafka.png"`, `hreflang="zh" href="/why/zh/kafka"`, "A warning from maintainers",
			"Does N3 have m2 when it takes over?", "It removed m2", `<span class="bold">leader epochs</span>`, "What you would see",
			"<del>off kafka.truncate-by-epoch</del>", "What if N2 does not crash?", "What we simplify", "&amp;show=kafka.truncate-by-epoch",
			`href="#answer"`, `id="answer"`, "when it takes over? → No</a>",
		},
		"why/kafka.run-end.640.svg": {"but lost"},
		"why/zh/kafka.html":         {`<html lang="zh" data-prefetch>`, "N3 接管时，还有 m2 吗？", ">按 leader epoch 截断</a>", `src="/why/zh/kafka.run.640.svg"`},
		"why/index.html":            {`href="/why/kafka"`, `data-explains="kafka/kafka.truncate-by-epoch `},
		"learn/search.en.json":      {"KIP-101", `"address":"/why/kafka"`, `"title":"Chubby"`, "PBFT itself. The closest algorithm here is Tendermint."},
		"why/zh.html":               {`href="/why/zh/kafka"`, `href="/learn/zh/glossary"`, `href="/learn/generals"`},
		"learn/zh/glossary.html":    {`<a href="/why/zh/kafka">任期</a>`, "leader epoch", `href="https://kafka.example"`, `"Ceph"><span>version`},
		"why/zh/kafka.png":          {"PNG"},
	} {
		for _, part := range parts {
			if !strings.Contains(string(site[name]), part) {
				t.Errorf("%s has no %q", name, part)
			}
		}
	}
	page := html.UnescapeString(string(site["why/kafka.html"]))
	for _, picture := range regexp.MustCompile(`"/(why/[^"]*\.svg)"`).FindAllStringSubmatch(page, -1) {
		if site[picture[1]] == nil {
			t.Errorf("the picture %s is missing", picture[1])
		}
	}
	_, apart, _ := strings.Cut(page, `class="button apart" href="`)
	apart, _, _ = strings.Cut(apart, `"`)
	address, err := replay.ParseAddress(apart)
	if err != nil || address.At.String() != "250ms" {
		t.Fatalf("“Open in playground” leads to %s: %v", apart, err)
	}
	if recording, err := replay.ReadLink(address.Code); err != nil || len(recording.Script.Markers) != 4 {
		t.Errorf("its run has the markers %v: %v", recording.Script.Markers, err)
	}
}

// N3 steps down "and nobody replaces it". Only the comparison goes on to the later elections.
func TestPredictionOfAFailureStopsAtItsAnswer(t *testing.T) {
	f, _ := changed(t, "cloudflare", "", "")
	site, err := f.Build(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	moment := func(pattern, unit string) time.Duration {
		match := regexp.MustCompile(pattern).FindSubmatch(site["why/cloudflare.html"])
		if match == nil {
			t.Fatalf("the page has no %s", pattern)
		}
		d, _ := time.ParseDuration(string(match[1]) + unit)
		return d
	}

	answered := moment(`data-answered="(\d+)"`, "ns")
	prediction := moment(`id="run-run" [^>]*until="(.*?)"`, "")
	comparison := moment(`id="run-run-end" [^>]*until="(.*?)"`, "")
	if prediction != answered || comparison <= answered {
		t.Errorf("the answer is at %v, but the figures stop at %v and %v", answered, prediction, comparison)
	}
}

func TestAPosterDoesNotAnswerItsQuestion(t *testing.T) {
	for _, name := range []string{"lost-quorum", "redis-failover"} {
		f, _ := changed(t, name, "", "")
		site, err := f.Build(t.Context(), "")
		if err != nil {
			t.Fatal(err)
		}

		poster := string(site["why/"+name+".run.640.svg"])
		if !strings.Contains(poster, "2: ok") || regexp.MustCompile(`but (lost|missing)`).MatchString(poster) {
			t.Errorf("%s: the poster must show the acknowledged write, but not its fate", name)
		}
	}
}
