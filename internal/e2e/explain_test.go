package e2e

import (
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// covers lists what an element lies over, among the nodes of the ring.
const covers = `(selector => {
	const box = document.querySelector(selector).getBoundingClientRect();
	return [...document.querySelectorAll('#ring [data-testid^="node-"] circle')].filter(c => {
		const b = c.getBoundingClientRect();
		return b.left < box.right && box.left < b.right && b.top < box.bottom && box.top < b.bottom;
	}).length;
})`

// TestPageExplainsItself asks a stopped run what its symbols mean, what it waits for, and why.
func TestPageExplainsItself(t *testing.T) {
	t.Parallel()
	p := Open(t, "/#s=raft-minority")
	p.Size(1366, 650)
	p.Wait(ready)
	const told = `[...document.querySelectorAll("#feed li[data-now=now]")].map(l => l.textContent).join()`
	step := func() {
		t.Helper()
		before := Eval[string](p, told)
		p.Press(kb.ArrowRight)
		p.Wait(told + " !== " + quote(before))
	}
	for !strings.HasPrefix(p.Text("#headline"), "Two leaders") {
		step()
	}

	// The legend lists what is on the scene, and the key closes it again.
	p.Press("?")
	for _, name := range []string{"leads", "term", "wall"} {
		p.WaitFor(`[data-legend="` + name + `"]`)
	}
	p.Press("?")
	p.Wait(`document.querySelector("[data-legend]") === null`)

	// The leader that is cut off says why it cannot commit.
	p.Click(ByTest("node-1"))
	p.WaitText("#pop .waits", "N1 cannot commit x=old: it is on 2 of 5 servers, 3 are needed.")
	p.Press(kb.Escape)
	p.Click(ByTest("client-1"))
	p.WaitText("#pop .waits", "C1 waits for an answer from N1.")
	p.Press(kb.Escape)

	// A sentence shows the state after it and stays where it is.
	for range 4 {
		step()
	}
	won := `[...document.querySelectorAll("#feed button")].find(b => b.textContent.includes("N3 becomes the leader of term 2"))`
	p.Wait(won + ` !== undefined`)
	Eval[bool](p, `(`+won+`.scrollIntoView({block: "nearest"}), true)`)
	top := Eval[float64](p, won+`.getBoundingClientRect().top`)
	Eval[bool](p, `(`+won+`.click(), true)`)
	p.Wait(won + `.parentElement.dataset.now === "now"`)
	if moved := Eval[float64](p, won+`.getBoundingClientRect().top`) - top; moved < -1 || moved > 1 {
		t.Errorf("the sentence moved by %v pixels", moved)
	}
	if got := p.Text("#headline"); !strings.Contains(got, "N3 (term 2) can commit") {
		t.Errorf("after the election the headline is %q", got)
	}

	// A word is found by typing.
	p.Click("#tab-words")
	p.Type("#sought", "quorum")
	p.WaitText("#glossary", "majority")
	if Eval[int](p, `document.querySelectorAll("#glossary dt").length`) > 5 {
		t.Errorf("“quorum” finds %s", p.Text("#glossary"))
	}

	// A notice covers no node.
	p.Click(`[data-act="crash-leader"]`)
	p.WaitFor(".notice")
	if n := Eval[int](p, covers+`(".notice")`); n > 0 {
		t.Errorf("the notice lies over %d parts of nodes", n)
	}
}
