package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"

	"parley/consensus/sim/replay"
)

// A sample is a folder with one kind of file, and a command that reads it. The file has a letter that is not ASCII.
type sample struct {
	file   string
	others map[string]string
	args   []string
}

func samples(t *testing.T) map[string]sample {
	lesson := map[string]string{}
	for _, name := range []string{"lesson.txt", "run.txt", "en.txt"} {
		lesson["mine/"+name] = "# é\n" + textOfFile(t, "../../content/lessons/leader-crash", name)
	}
	const script = "title Café\nnodes 3\nfor 1s\nat 600ms crash n1\n"
	asciiQuestion := strings.Map(func(r rune) rune { return min(r, '~') }, textOfFile(t, "../../content/questions/odd.txt"))
	one := func(name, text string, args ...string) sample {
		return sample{name, map[string]string{name: text}, args}
	}

	return map[string]sample{
		"script":     one("run.txt", script, "run", "run.txt"),
		"journal":    one("run.json", parley(script, "run", "-format", "json", "-").stdout, "link", "run.json"),
		"experiment": one("a.txt", "title Café\nseeds 2\nmeasure leaderless\nfor 1s\n", "sweep", "a.txt"),
		"post":       one("post.md", "# Café\n\n<parley-play src=\"/#s=raft-figure-8\" t=\"m99\"></parley-play>\n", "check", "post.md"),
		"question":   one("mine.txt", "# é\n"+asciiQuestion, "check", "."),
		"steps":      {"mine/lesson.txt", lesson, []string{"check", "mine"}},
		"run":        {"mine/run.txt", lesson, []string{"check", "mine"}},
		"texts":      {"mine/en.txt", lesson, []string{"check", "mine"}},
	}
}

func TestFilesAsEditorsSaveThem(t *testing.T) {
	for name, s := range samples(t) {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeFiles(t, ".", s.others)
			want := parley("", s.args...)
			savedAs := func(e encoding.Encoding) result {
				text, err := encoding.ReplaceUnsupported(e.NewEncoder()).String(strings.ReplaceAll(s.others[s.file], "\n", "\r\n"))
				if err != nil {
					t.Fatal(err)
				}
				writeFiles(t, ".", map[string]string{s.file: text})
				return parley("", s.args...)
			}

			for _, e := range []encoding.Encoding{
				unicode.UTF8BOM, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM),
			} {
				if got := savedAs(e); got.status != want.status || got.stdout != want.stdout {
					t.Errorf("as %v: got %.300v, want %.300v", e, got, want)
				}
			}

			for _, e := range []encoding.Encoding{
				charmap.Windows1252, simplifiedchinese.GBK, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
			} {
				got := savedAs(e)
				said := got.stdout + got.stderr
				if got.status == statusOK || !strings.Contains(said, s.file+": the file is not Unicode text; save it as UTF-8") {
					t.Errorf("as %v: %.300v", e, got)
				}
			}
		})
	}
}

func TestALargeFileIsRefusedWithItsLimit(t *testing.T) {
	limited := samples(t)
	delete(limited, "journal")
	for name, s := range limited {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeFiles(t, ".", s.others)
			if err := os.Truncate(s.file, 200<<20); err != nil {
				t.Fatal(err)
			}
			if r := parley("", s.args...); r.status == statusOK || !strings.Contains(r.stdout+r.stderr, s.file+": the file is too large: the limit for") {
				t.Errorf("%.300v", r)
			}
		})
	}
}

func TestOtherFilesHideNoMistakeOfALesson(t *testing.T) {
	dir := ownLesson(t, "mine")
	writeFiles(t, dir, map[string]string{"README.md": "# Mine\n", "old.txt": "caf\xe9", "mine/leader.txt": "caf\xe9", "big.txt": ""})
	if err := os.Truncate(filepath.Join(dir, "big.txt"), 600<<20); err != nil {
		t.Fatal(err)
	}
	parley("", "check", dir).mustMatch(t, statusOK, "1 lesson, no errors")

	writeFiles(t, dir, map[string]string{"mine/lesson.txt": "lesson own\ndance\n"})
	symlink(t, "gone", filepath.Join(dir, "notes.txt"))
	parley("", "check", dir).mustMatch(t, statusUsage, "mine/lesson.txt:2: ", "notes.txt: cannot read the file")
}

func TestAnUnreadablePageHidesNoOther(t *testing.T) {
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"a.md": "caf\xe9 <parley-play src=\"/#s=raft-figure-8\"></parley-play>", "b.md": "fine"})
	if r := parley("", "check", dir); r.status != statusFailed || strings.Contains(r.stdout, "no errors") {
		t.Errorf("%+v", r)
	}

	writeFiles(t, dir, map[string]string{"b.md": `<parley-play src="/#s=raft-figure-8" t="m99"></parley-play>`})
	parley("", "check", dir).mustMatch(t, statusUsage, `a\.md: .*UTF-8`, `b\.md:1: .*m99`)
}

func TestManyMistakesAreCounted(t *testing.T) {
	dir := ownLesson(t, "mine")
	steps := textOfFile(t, dir, "mine/lesson.txt")
	writeFiles(t, dir, map[string]string{
		"mine/lesson.txt": steps + strings.Repeat("dance\n", 1000),
		"post.md":         strings.Repeat("<a data-parley-goto=\"x#m1\">x</a>\n", 51),
	})
	r := parley("", "check", dir)
	r.mustMatch(t, statusUsage, "mine/lesson.txt: 950 more errors\n", "1 lesson, 1000 errors", "post.md: 1 more error\n")
	if lines := strings.Count(r.stdout, "\n"); lines > 2*mistakesPerFileMax+10 {
		t.Errorf("%d lines were printed", lines)
	}
}

func TestAnExperimentRefusesACommaAfterAName(t *testing.T) {
	const experiment = "seeds 1\nmeasure leaderless\nclients 2\nnames Ann, Bo\nfor 1s\n"
	parley(experiment, "sweep", "-").mustMatch(t, statusUsage, "standard input:4: .*without commas")
	parley("", "sweep", "#"+replay.TextCode(experiment)).mustMatch(t, statusOK, "without a leader")
}
