package main

import (
	"cmp"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/docs"
)

var svgText = regexp.MustCompile(`<text[^>]* y="([^"]*)"[^>]*>([^<]*)</text>`)

// timelineTexts returns the texts of the timeline that export draws of a script, from the top down.
func timelineTexts(t *testing.T, script string, flags ...string) string {
	t.Helper()
	r := parley(script, append([]string{"export", "-view", "timeline", "-format", "svg", "-theme", "light", "-"}, flags...)...)
	if r.status != 0 {
		t.Fatalf("%+v", r)
	}

	y := func(match []string) float64 {
		value, _ := strconv.ParseFloat(match[1], 64)
		return value
	}
	matches := svgText.FindAllStringSubmatch(r.stdout, -1)
	slices.SortStableFunc(matches, func(a, b []string) int { return cmp.Compare(y(a), y(b)) })

	var texts []string
	for _, match := range matches {
		texts = append(texts, html.UnescapeString(match[2]))
	}
	return strings.Join(texts, " ")
}

func TestThePictureHasTheOutagesOfTheStory(t *testing.T) {
	names, _ := filepath.Glob("../../consensus/lab/whatif/testdata/*.txt")
	findings := regexp.MustCompile(`(?m)^(No service|No write|No quorum|A working leader).*$`)
	onlyOne := regexp.MustCompile(`No service for ([\d.]+ s), from`)

	count := 0
	for _, name := range names {
		script, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		story, picture := parley(string(script), "run", "-format", "story", "-").stdout, timelineTexts(t, string(script))

		lines := findings.FindAllString(story, -1)
		if len(lines) == 0 {
			lines = []string{"No outage"}
		}
		if match := onlyOne.FindStringSubmatch(story); match != nil && strings.Count(picture, match[1]) < 2 {
			t.Errorf("%s: no bar says %s in %s", name, match[1], picture)
		}
		for _, line := range lines {
			if count++; !strings.Contains(picture, line) {
				t.Errorf("%s: the story says %q, but the picture %s", name, line, picture)
			}
		}
	}
	if count < len(names) || count == 0 {
		t.Errorf("only %d findings were compared", count)
	}
}

func TestTheRangeOfATimeline(t *testing.T) {
	const script = "nodes 3\nclients 2\npace 5/s\nfor 20s\nat 1s cut n1 > n2\nat 2s heal all\nat 15s disk n3 9ms"
	for flags, want := range map[string][2]bool{"": {true, true}, "-until 10s": {true, false}, "-t 10s -until 20s": {false, true}, "-t 10s": {}} {
		got := timelineTexts(t, script, strings.Fields(flags)...)
		if strings.Contains(got, "N1 → N2 cut") != want[0] || strings.Contains(got, "Disk write") != want[1] {
			t.Errorf("with %q: %s", flags, got)
		}
	}
}

func TestTheManualExplainsAnOutage(t *testing.T) {
	for _, name := range []string{"outages.md", "outages.zh.md"} {
		page, err := docs.Files.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		blocks := regexp.MustCompile(`(?m)(^    .*\n)+`).FindAllString(string(page), -1)
		script, quoted := blocks[0], strings.ReplaceAll(blocks[2], "    ", "")

		if story := parley(script, "run", "-format", "story", "-").stdout; !strings.Contains(story, quoted) {
			t.Errorf("%s quotes\n%s\nbut the story is\n%s", name, quoted, story)
		}
	}
}

func TestAShortRunKeepsItsMechanismInTheStory(t *testing.T) {
	parley("", "run", "multipaxos-lease", "-format", "story").mustMatch(t, statusOK, "N1 holds a lease", "N2 ignores N3's prepare request")
}
