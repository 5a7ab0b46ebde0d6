package main

import (
	"os"
	"strings"
	"testing"

	"parley/server/site"
	"parley/server/site/dist"
)

func TestCommandsThatNeedNoSiteDoNotAskForIt(t *testing.T) {
	original := dist.Site
	t.Cleanup(func() { dist.Site = original })
	dist.Site = func() (*site.Site, error) {
		t.Error("an installed program would build its site")
		return nil, site.ErrNotBuilt
	}

	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{
		"good.html": `<parley-play src="/learn/leader-crash/2"></parley-play><parley-play src="/learn/glossary"></parley-play>`,
		"bad.html":  `<parley-play src="/learn/telepathy"></parley-play>`,
	})
	parley("", "licenses").mustMatch(t, statusOK, "coder/websocket")
	parley("", "check", dir+"/good.html").mustMatch(t, statusOK, "2 figures and links, no errors")
	parley("", "check", dir+"/bad.html").mustMatch(t, statusUsage, `unknown lesson "telepathy"`)
	parley("", "check", "../../content/lessons/leader-crash").mustMatch(t, statusOK, "1 lesson, no errors")
}

func TestCheckKnowsEveryPageBelowLearn(t *testing.T) {
	needSite(t)
	files, err := os.ReadDir("../../server/site/dist/learn")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range files {
		name, isPage := strings.CutSuffix(strings.TrimSuffix(f.Name(), ".br"), ".html")
		if isPage && !strings.Contains(name, ".") && checkLessonExists(name) != nil {
			t.Errorf("add %q to otherLearnPages", name)
		}
	}
}
