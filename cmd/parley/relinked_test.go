package main

import (
	"strings"
	"testing"

	"parley/consensus"
)

// These links are from commit 77df648d3, built with Go 1.26. Later releases of Go compress the same runs differently.
const (
	scriptOfGo126 = "title Crash\nnodes 3\nfor 10s\nat 100ms mark One\nat 400ms crash n1\n"
	linkOfGo126   = "1LQAAAop5ngRyYWZ0AQFSZXUuSizOYM7NZRRiYmRkFGL2z0tlAgQAAP__LBqrHIU1_fXEAA"

	// This one plays examples/raft-rust/raft.wasm, and names that file by its digest.
	exampleLinkOfGo126 = "1KQAA0YO--ANvd27JikAlGuz5GwEBUmEWFmYUYmRkZGACBAAA__-BKRU4GKFvrQYA"
)

func TestLinksOfAnEarlierGoReplayExactly(t *testing.T) {
	parley("", "replay", "#"+linkOfGo126).mustMatch(t, statusOK, "the same as the recorded one")
	parley("", "replay", "-engine", "../../examples/raft-rust/raft.wasm", "#"+exampleLinkOfGo126).
		mustMatch(t, statusOK, "the same as the recorded one")
}

func TestAFigureOfAnEarlierGoIsTheSameFigure(t *testing.T) {
	inNewSite(t)
	exportFigure("#"+linkOfGo126, "-name", "a").mustMatch(t, statusOK)
	if !strings.Contains(textOfFile(t, "figures/a.html"), linkOfGo126) {
		t.Fatal("the page does not have the earlier link")
	}

	// The poster of the same run is right, whichever link its page has.
	writeFiles(t, ".", map[string]string{
		"moved.txt": scriptOfGo126,
		"post.html": `<parley-play src="figures/a.html"><img src="figures/b.svg"></parley-play>`,
	})
	exportFigure("moved.txt", "-name", "b").mustMatch(t, statusOK)
	parley("", "check", "post.html").mustMatch(t, statusOK, "no errors")

	exportFigure("moved.txt", "-name", "a").mustMatch(t, statusOK, `id="figure-a"`)

	// Another spelling is no revision, so the figure still belongs to its script.
	exportFigure("#"+linkOfGo126, "-name", "a").mustMatch(t, statusOK, "Replaced")
	writeFiles(t, ".", map[string]string{"moved.txt": scriptOfGo126 + "at 500ms mark Two\n"})
	exportFigure("moved.txt", "-name", "a").mustMatch(t, statusOK, "Replaced")
}

// The folder has the file of the link, but its sources would give another, or none.
func TestTheFileOfALinkIsNotBuiltAgain(t *testing.T) {
	example := textOfFile(t, "../../examples/raft-rust/raft.wasm")
	folder := t.TempDir()
	writeFiles(t, folder, map[string]string{"glue_wasip1.go": "not Go", "raft.wasm": example})

	var said strings.Builder
	if _, file := finderIn([]string{folder}, &said)(consensus.FileDigest([]byte(example))); string(file) != example || said.Len() > 0 {
		t.Errorf("it found %d bytes, and said %q", len(file), &said)
	}
	parley("", "replay", "#"+exampleLinkOfGo126, "-engine", folder).mustMatch(t, statusOK, "the same as the recorded one")

	if _, file := finderIn([]string{folder}, &said)(1); file != nil || !strings.Contains(said.String(), "cannot build") {
		t.Errorf("for another digest, it found %d bytes, and said %q", len(file), &said)
	}
}
