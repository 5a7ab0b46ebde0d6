package main

import (
	"regexp"
	"strings"
	"testing"

	"parley/docs"
)

func TestManualsLaterProposerAdoptsTheChosenValue(t *testing.T) {
	manual, err := docs.Files.ReadFile("scripts.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(manual), "## A later proposer")
	script := regexp.MustCompile(`(?m)(^    .*\n)+`).FindString(section)
	withoutDrops := regexp.MustCompile(`.* drop .*\n`).ReplaceAllString(script, "")
	defaultRoles := regexp.MustCompile(`.* option .*\n`).ReplaceAllString(script, "")
	beforeSecondRequest := func(action string) string {
		return strings.Replace(defaultRoles, "at 70ms", "at 69ms "+action+"\nat 70ms", 1)
	}
	dropPrepare := regexp.MustCompile("drop next prepare[^`]*").FindString(section)

	proposesRed := regexp.MustCompile(`entry +slot 1, ballot \d\.N2, C1: propose 1 red`)
	for script, want := range map[string]bool{
		script:                               true,
		"off synod.pass-on\n" + withoutDrops: true,
		"option learners 1\n" + withoutDrops: false,
		defaultRoles:                         false,
		beforeSecondRequest("crash n1"):      true,
		beforeSecondRequest(dropPrepare):     true,
	} {
		r := parley(script, "run", "-format", "text", "-")
		if r.status != statusOK || proposesRed.MatchString(r.stdout) != want {
			t.Errorf("N2 should propose red: %t\n%s\n%v", want, script, r)
		}
	}
}
