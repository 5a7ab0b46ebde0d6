package e2e

import "testing"

// The address bar always has the address of the run that is shown, and a reload opens that run again.
func TestAddress(t *testing.T) {
	t.Parallel()
	p := Open(t, "/#s=raft-leader-crash")
	p.Wait(drawn)
	shown := func() string {
		p.t.Helper()
		p.pause()
		return p.Text("#run-seed") + " " + p.cluster()
	}
	reload := func(what string) {
		p.t.Helper()
		before := shown()
		if at := p.address(); at != "/" {
			t.Errorf("%s has the address %s", what, at)
		}
		p.Reload()
		p.Wait(drawn)
		if after := shown(); after != before {
			t.Errorf("%s was %s, and after a reload it is %s", what, before, after)
		}
	}
	if at := p.address(); at != "/#s=raft-leader-crash" {
		t.Errorf("the link's run has the address %s", at)
	}
	p.setSpeed(100)
	p.WaitFor(leads)
	p.Click(`[data-act="crash-leader"]`)
	p.Wait(`location.hash === ""`)
	reload("the changed run")
	p.Go("/#s=raft-leader-crash")
	p.Wait(`!document.querySelector('[data-act="new"]').disabled && document.querySelector("#run-seed").hidden === false`)
	p.Click(`[data-act="new"]`)
	p.Click(`#pop button[type="submit"]`)
	p.Wait(`location.hash === ""`)
	p.setSpeed(100)
	p.WaitFor(leads)
	p.Click(`[data-act="crash-leader"]`)
	reload("the new run")
}
