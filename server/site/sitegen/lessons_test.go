package sitegen

import (
	"maps"
	"os"
	"strings"
	"testing"

	"parley/web/app/shell"
	"parley/web/lesson"
)

// TestLessonPages makes the pages of a lesson and the library.
func TestLessonPages(t *testing.T) {
	index, err := os.ReadFile("../../../index.html")
	if err != nil {
		t.Fatal(err)
	}
	page, err := shell.Render(string(index))
	if err != nil {
		t.Fatal(err)
	}
	files := lesson.Files{"lesson.txt": steps, "run.txt": run, "en.txt": strings.Replace(english, "title: T", "title: <T>", 1)}
	files["zh.txt"] = strings.NewReplacer("title: T", "title: 甲", "Says.", "有 {nodes} 个。").Replace(english)
	numbered := func(line string) lesson.Files {
		other := maps.Clone(files)
		other["lesson.txt"] = strings.Replace(steps, "lesson 1 raft", line, 1)
		return other
	}
	c := Content{Lessons: map[string]lesson.Files{"a": files, "b": numbered("lesson 3 raft"), "c": numbered("lesson 2 raft"), "d": numbered("lesson 9 why")}}
	c.Lessons["c"]["lesson.txt"] += "\nshow large-logs\n" // in its last step, and so in all
	c.Lessons["d"]["lesson.txt"] += "\nbreaks raft.vote-once\n"
	site, err := c.Build(t.Context(), page)
	if err != nil {
		t.Fatal(err)
	}
	for name, parts := range map[string][]string{
		"learn/index.html":                 {`href="/learn/a"`, "&lt;T&gt;", `src="/learn/a.svg"`},
		"learn/search.en.json":             {"/#s=raft-figure-8", "/#s=raft-without-vote-once", "prevLogTerm", "maxVBal", `"headings":"`},
		"learn/search.zh.json":             {"prevLogTerm", "重复投票"},
		"learn/d.en.txt":                   {"=== breaks\nraft-without-vote-once One vote per term\n"},
		"learn/b.en.txt":                   {"=== exit\npractice/raft\n"},
		"learn/a.html":                     {"<title>&lt;T&gt; · Parley</title>", `data-lesson data-mode="lesson"`, "<p>Says.</p>", "<p>有 3 个。</p>", `"/learn/a.png"`, `data-task="false"`, `href="/learn" aria-current`},
		"learn/c.html":                     {`data-fold="panels ring timeline"`, "/learn/c.first.en.svg", "/learn/c.first-logs-narrow.zh.svg"},
		"learn/c.first-logs-narrow.zh.svg": {"<svg"},
		"learn/a.start.en.svg":             {"<svg"},
		"learn/a.svg":                      {"<svg"},
		"learn/a.en.txt":                   {"=== lesson.txt\nlesson 1 raft\n", "=== moments\nrun ", "=== next\nc\n<T>\n"},
		"learn/d.zh.txt":                   {"=== zh.txt\ntitle: 甲\n", "=== moments\nrun ", "=== next\na\n甲\n"},
		"learn/list.zh.txt":                {"d why 甲\na raft 甲\nc raft 甲\nb raft 甲\n"},
	} {
		for _, part := range parts {
			if !strings.Contains(string(site[name]), part) {
				t.Errorf("%s has no %q", name, part)
			}
		}
	}
	if last := lesson.Unbundle(string(site["learn/b.zh.txt"])); last["en.txt"] != "" || last[lesson.NextFile] != "" || last["run.txt"] == "" {
		t.Errorf("the last lesson in Chinese has the files %q", last)
	}
}

func TestBold(t *testing.T) {
	if got := bold("We call them **nodes**, and <b> is no **markup**."); got != `We call them <span class="bold">nodes</span>, and &lt;b&gt; is no <span class="bold">markup</span>.` {
		t.Errorf("the text is %s", got)
	}
}
