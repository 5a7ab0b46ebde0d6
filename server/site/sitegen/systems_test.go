package sitegen

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"parley/consensus/catalog/library"
	"parley/web/lesson"
	"parley/web/texts"
)

func TestSystemsAreComplete(t *testing.T) {
	all := publishedItems(t)
	for _, s := range library.All() {
		all = append(all, "scenario: "+s.Name)
	}
	english, _ := parseSystems(published(t).systemsText, texts.English)
	for _, code := range texts.Codes() {
		systems, err := parseSystems(published(t).systemsText, code)
		if err != nil || len(systems) < 11 {
			t.Fatalf("%s: got %d systems: %v", code, len(systems), err)
		}
		for i, s := range systems {
			if slices.Contains([]string{s.OK, s.Runs, s.Keywords, s.How, s.Survives, s.Model}, "") || s.Sources == nil || s.Settings == nil {
				t.Errorf("%s: a line is missing in %+v", code, s)
			}
			if !slices.EqualFunc(s.Settings, english[i].Settings, func(a, b setting) bool { return a.Name == b.Name }) {
				t.Errorf("%s: the settings of %s differ from the English ones", code, s.Name)
			}
			for _, it := range slices.Concat(s.Questions, s.Related, []item{s.Run}) {
				if !slices.Contains(all, it.Kind+": "+it.Name) {
					t.Errorf("%s links to the %s %q, which does not exist", s.Name, it.Kind, it.Name)
				}
			}
		}
	}
}

// The course does not list the lessons about systems, so the Systems page must.
func TestSystemsLeadToTheirLessons(t *testing.T) {
	systems, _ := parseSystems(published(t).systemsText, texts.English)
	for _, e := range published(t).courseOutline() {
		it := item{Kind: e.kind, Name: e.name}
		leadsThere := func(s *system) bool { return s.Run == it || slices.Contains(slices.Concat(s.Questions, s.Related), it) }
		if e.part == lesson.Systems && !slices.ContainsFunc(systems, leadsThere) {
			t.Errorf("no system leads to the %s %s", e.kind, e.name)
		}
	}
	c := published(t)
	for _, s := range systems {
		if s.Run.Kind != "lesson" {
			continue
		}
		for _, code := range texts.Codes() {
			if l, _ := c.pageLink("learn/"+s.Run.Name, code); !strings.Contains(l.Text, s.Name) || !strings.Contains(l.Address, s.ID) {
				t.Errorf("the lesson %+v needs %s in its title and address", l, s.Name)
			}
			if l, _ := lesson.Parse(s.Run.Name, c.Lessons[s.Run.Name], code); l.Text.Simplification == "" {
				t.Errorf(`%s/%s.txt needs a line "simplified:"`, s.Run.Name, code)
			}
		}
	}
}

func TestSystemMistakes(t *testing.T) {
	for _, line := range []string{"match: exact", "en hwo: Raft", "how: Raft", "xx how: Raft", "en setting: acks"} {
		if _, err := parseSystems("== etcd\n"+line, texts.English); err == nil || !strings.HasPrefix(err.Error(), "systems.txt:2:") {
			t.Errorf("%q: got %v, want an error in line 2", line, err)
		}
	}
}

func TestSystemsPage(t *testing.T) {
	site, err := (&Content{systemsText: published(t).systemsText}).Build(t.Context(), "")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][]string{
		{"learn/systems.html", "rabbitmq", "Playground: plain Raft", `src="/learn/systems.rabbitmq.svg"`, `href="/#s=raft-queue-same-faults"`, "x-queue-type", `href="https://www.rabbitmq.com/`},
		{"learn/systems.html", "kafka", "Playground: Kafka", "compared with Kafka 4.1.2", `href="/#s=kafka-minimum-one"`},
		{"learn/systems.html", "memcached", "no protocol between servers"},
		{"learn/zh/systems.html", "hdfs", "日志段", "流水线", "Hadoop 3.5.0"},
	} {
		section := between(string(site[c[0]]), `id="`+c[1]+`"`, "</section>")
		for _, want := range c[2:] {
			if !strings.Contains(section, want) {
				t.Errorf("%s#%s has no %q", c[0], c[1], want)
			}
		}
		if strings.Contains(section, `href=""`) {
			t.Errorf("%s#%s links to a page that this site does not have", c[0], c[1])
		}
	}
}

func TestSystemsHaveTheirPresetsAndPictures(t *testing.T) {
	b := &builder{Content: published(t), files: map[string][]byte{}, code: texts.English, lang: texts.For(texts.English)}
	b.parts = b.arrangeCourse()
	presets := map[string]string{"etcd": "/etcd", "Cassandra": "/cassandra"}
	systems, _ := parseSystems(published(t).systemsText, b.code)
	for _, s := range systems {
		if err := errors.Join(b.linkPlayground(s), b.addSystemPicture(t.Context(), s)); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(s.Picture, s.ID) && !strings.Contains(s.Picture, s.Run.Name) {
			t.Errorf("%s has the picture %q", s.Name, s.Picture)
		}
		if s.Algorithm == "" {
			continue
		}
		if want := "/#do=open/" + s.Algorithm + presets[s.Name]; s.Playground != want {
			t.Errorf("%s opens %s, want %s", s.Name, s.Playground, want)
		}
	}
}
