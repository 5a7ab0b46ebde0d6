package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestValuesThatFlagsOfServeTake(t *testing.T) {
	for name, c := range map[string]struct{ taken, refused []string }{
		"rooms":      {[]string{"1", "1000000"}, []string{"0", "1000001", "many"}},
		"link-space": {[]string{"0", "1"}, []string{"-1"}},
		"room-idle":  {[]string{"1m", "10000h"}, []string{"59s", "10001h", "5"}},
		"addr":       {[]string{":0", "[::1]:65535"}, []string{"localhost", "localhost:65536", "localhost:http"}},
		"url":        {[]string{"", "http://a.example", "https://a.example:8443", "https://a.example/b/"}, []string{"a.example", "ftp://a.example", "https://", "https://a.example/?b"}},
		"origins":    {[]string{"https://a.example, https://b.example"}, []string{"a.example,https://b.example", "https://a.example,b.example"}},
		"metrics":    {[]string{"", "localhost:9090", "/metrics-7f3a"}, []string{"metrics", "/", "/a/b", "/s", "/rooms", "/healthz"}},
		"log-format": {[]string{"text", "json"}, []string{"", "xml"}},
	} {
		for _, value := range slices.Concat(c.taken, c.refused) {
			if err := newServeFlags(new(serveOptions)).Set(name, value); (err == nil) != slices.Contains(c.taken, value) {
				t.Errorf("-%s %q: %v", name, value, err)
			}
		}
	}
}

func TestWhichArgumentsAreLinks(t *testing.T) {
	for text, want := range map[string]bool{
		"#s=raft-figure-8": true, "/s/raft-figure-8": true, "1AAAAAAAAAAAAAAA": true,
		"1AAAAAAAAAAAAAA": false, "2026-lecture-run.txt": false, "2026/lecture-number-1": false, "lecture-number-one": false, "nodes 3 # small": false, "": false,
	} {
		if looksLikeLink(text) != want {
			t.Errorf("%q is a link: %t", text, !want)
		}
	}
}

func TestEquivalentCommandLines(t *testing.T) {
	for _, lines := range [][]string{
		{
			"export -format mermaid -t 1s -until 1.1s #s=raft-minority",
			"export raft-minority --format mermaid --t 1s --until=1.1s",
			"export -t=1s -format=mermaid raft-minority -until 1.1s",
		},
		{"link #s=raft-figure-8", "link raft-figure-8"},
		{"export -format json -", "export - -format json"},
		{"version", "--version"},
	} {
		const stdin = "for 10ms\n"
		want := parley(stdin, strings.Fields(lines[0])...)
		for _, line := range lines[1:] {
			if r := parley(stdin, strings.Fields(line)...); r != want || r.status != statusOK {
				t.Errorf("parley %s: %v, want %v", line, r, want)
			}
		}
	}
}

func TestFileHidesScenarioOfSameName(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("raft-minority", []byte("seed 4711\nfor 10ms\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	parley("", "run", "-script", "raft-minority").mustMatch(t, statusOK, "seed 4711")
}
