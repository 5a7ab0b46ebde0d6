package content_test

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/content"
	"parley/internal/stray"
	"parley/internal/tier"
	"parley/web/lesson"
)

// readLessons returns the built-in lessons in a language, by name.
func readLessons(t *testing.T, lang string) map[string]*lesson.Lesson {
	t.Helper()
	lessons := map[string]*lesson.Lesson{}
	folders, _ := fs.Glob(content.Files, "lessons/*")
	for _, folder := range folders {
		files := lesson.Files{}
		names, _ := fs.Glob(content.Files, folder+"/*")
		for _, name := range names {
			text, _ := content.Files.ReadFile(name)
			files[path.Base(name)] = string(text)
		}
		l, diagnostics := lesson.Parse(path.Base(folder), files, lang)
		if len(diagnostics) > 0 {
			t.Fatal(diagnostics)
		}
		lessons[l.Name] = l
	}
	return lessons
}

// A phone with room for one picture shows the logs only if the step points at an entry.
func TestAQuestionAboutTheLogsShowsThemOnAPhone(t *testing.T) {
	aboutLogs := regexp.MustCompile(`\b(slots?|entry|entries|index|logs?)\b`)
	for name, l := range readLessons(t, "en") {
		for _, step := range l.Steps {
			if aboutLogs.MatchString(step.Text.Question) && step.LogsRole() == "context" {
				t.Errorf("%s, %s: %q must point at an entry", name, step.ID, step.Text.Question)
			}
		}
	}
}

func TestCore(t *testing.T) {
	checkCore(t, "en", "promise,accept,consensus,state machine,safety,liveness,commit index,applies,Log Matching,proposer,acceptor,phase 1,phase 2,followers,learner,split brain,Two-phase commit")
}

func TestExtendedCoreInChinese(t *testing.T) {
	tier.Extended.Require(t)
	checkCore(t, "zh", "承诺,接受,共识,状态机,安全性,活性,提交索引,应用,日志匹配,提案者,接受者,第一阶段,第二阶段,跟随者,学习者,脑裂,两阶段提交")
}

// checkCore checks that the core's lessons take about 75 minutes without practice, and introduce
// the terms of the papers where every reader sees them.
func checkCore(t *testing.T, lang, terms string) {
	const messages = "RequestVote,AppendEntries,prevLogIndex,prevLogTerm,nextIndex,matchIndex,ReadIndex,Multi-Paxos,prepare,"
	lessons, minutes := readLessons(t, lang), 0
	var paragraphs []string
	for _, l := range lessons {
		if !slices.Contains(lesson.CoreParts, l.Part) {
			continue
		}
		minutes += l.Minutes()
		for _, step := range l.Steps {
			paragraphs = append(paragraphs, step.Text.Paragraphs...)
		}
	}
	t.Logf("%s: %d minutes", lang, minutes)
	if minutes > 80 {
		t.Errorf("%s: the core takes %d minutes, want about 75", lang, minutes)
	}
	text := strings.Join(paragraphs, "\n")
	for term := range strings.SplitSeq(messages+terms, ",") {
		if !strings.Contains(text, "**"+term+"**") {
			t.Errorf("%s: the core does not introduce %q", lang, term)
		}
	}
}

// TestCoreExplainsItsCommands checks that the core's runs have no random load, and that each command either speaks for
// itself or is of a kind that the lesson quotes.
func TestCoreExplainsItsCommands(t *testing.T) {
	var (
		load    = regexp.MustCompile(`\bpace [\d.]*[1-9]`)
		lists   = regexp.MustCompile(`(?m)^(?:at \S+ request|log) [^:\n]+: (.+)$`)
		term    = regexp.MustCompile(`^(\d\S*|-) ?`)
		obvious = regexp.MustCompile(`^(set [a-z]+ (\d+|[a-z]+)|(get|balance|propose 1) [a-z]+|transfer [a-z]+ [a-z]+ \d+|)$`)
	)
	for _, lang := range []string{"en", "zh"} {
		for name, l := range readLessons(t, lang) {
			if !slices.Contains(lesson.CoreParts, l.Part) {
				continue
			}
			textByRun := map[string]string{}
			for _, step := range l.Steps {
				textByRun[step.Run] += strings.Join(step.Text.Paragraphs, "\n")
			}
			for run, text := range textByRun {
				file := path.Join("lessons", name, run+".txt")
				script, err := content.Files.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				if load.Match(script) {
					t.Errorf("%s has a random load", file)
				}
				for _, list := range lists.FindAllStringSubmatch(string(script), -1) {
					for entry := range strings.SplitSeq(list[1], " | ") {
						command := term.ReplaceAllString(entry, "")
						if verb, _, _ := strings.Cut(command, " "); !obvious.MatchString(command) && !strings.Contains(text, "“"+verb+" ") {
							t.Errorf("%s: %s.txt does not explain %q", file, lang, command)
						}
					}
				}
			}
		}
	}
}

// TestLessonReferences checks that texts refer to lessons by titles that exist, so that the course can be reordered.
func TestLessonReferences(t *testing.T) {
	titles := map[string]bool{}
	files, _ := fs.Glob(content.Files, "lessons/*/??.txt")
	for _, file := range files { // not parsed, because an incomplete translation would get the English title
		text, _ := content.Files.ReadFile(file)
		if match := regexp.MustCompile(`(?m)^title: (.+)`).FindSubmatch(text); match != nil {
			titles[string(match[1])] = true
		}
	}
	// A backquote precedes the first line of a lesson.txt in the documentation.
	reference := regexp.MustCompile("[^`][Ll]essons? \\d+|第 ?\\d+ ?课|[Ii]n the (?:next|previous) lesson|lesson “(.+?)”|“([^“]+)”一课")
	for _, pattern := range []string{
		"lessons/*/??.txt", "questions/*.txt", "../README.md", "../docs/*.md", "../web/texts/*.txt", "../server/site/sitegen/texts/*.txt",
	} {
		names, _ := stray.Glob(pattern)
		if len(names) == 0 {
			t.Errorf("no file matches %s", pattern)
		}
		for _, name := range names {
			text, err := os.ReadFile(name)
			if err != nil {
				t.Fatal(err)
			}
			for _, match := range reference.FindAllStringSubmatch(string(text), -1) {
				if !titles[match[1]+match[2]] {
					t.Errorf("%s: %q does not give the title of a lesson", name, match[0])
				}
			}
		}
	}
}
