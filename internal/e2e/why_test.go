package e2e

import (
	"testing"

	"parley/internal/tier"
)

// TestExtendedWhy opens a question, predicts wrongly, waits for the run's answer, and takes the run apart. A link from the
// playground then leads to the page about its option.
func TestExtendedWhy(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/why")
	p.Click(`.overview a[href="/why/two-leaders"]`)
	p.WaitText("h1", "Two leaders at once")
	p.Click(".choice:not(.right) label")
	p.WaitFor(".answer[open]")
	p.Wait(`document.querySelector(".choice.right p").checkVisibility()`)
	p.Wait(`document.querySelector(".apart").hash.includes("&t=510000000ns&")`)
	p.Click(".apart")
	p.WaitText("#headline", "N3")

	p.Go("/why#raft/read-index")
	p.WaitText("h1", "Can a read from the leader be stale?")
	p.Go("/why#multipaxos/multipaxos.adopt")
	p.WaitText("h1", "Chosen, and nobody knows")
	p.Go("/why#synod/learn-interval") // no page explains it
	p.Wait(`Math.abs(document.getElementById("paxos").getBoundingClientRect().top) < 100`)
}

// TestExtendedOrdering makes the cache stale with the mouse and the keyboard, and then repeats that order with leases.
func TestExtendedOrdering(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/why/stale-cache")
	for _, client := range []string{"Alice", "Bob"} {
		p.Click(`.moves:not([hidden]) [aria-label=` + client + `] :enabled`)
		p.Press("\r") // the focus is on the client's next step
	}
	p.Press("\r")
	p.WaitText(".outcome", "Stale!")
	p.Click(".modes label:last-child")
	p.WaitText(".outcome", "Not stale")
	p.Click("[name=undo]")
	p.WaitFor(`.state img[alt^="Bob, delete"]`)
	p.Wait(`document.querySelector(".state img").naturalWidth > 0`)
}
