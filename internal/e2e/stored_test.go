package e2e

import (
	"os"
	"path/filepath"
	"testing"

	"parley/internal/tier"
)

// The tests of package page check what the Go code makes of this dump. This one adds the scripts, and the real storage.
func TestExtendedStoredBrowserStorageOpens(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	dump, err := os.ReadFile(filepath.Join(Top(), "web/app/page/testdata/stored/8d7ab05ca/localStorage.json"))
	if err != nil {
		t.Fatal(err)
	}
	p := New(t, Serve(t))
	p.Go("/learn")
	Eval[string](p, `String(Object.assign(localStorage, `+string(dump)+`))`)

	p.Reload()
	p.Wait(`document.querySelector('[data-unit="lesson.leader-crash"] .state').textContent.includes("Done")`)
	p.Wait(`document.querySelector("#up-next a").href.endsWith("/learn/paxos-chosen-unknown")`)

	p.Go("/learn/paxos-chosen-unknown")
	p.WaitText("#card-progress", "3 of")

	p.Go("/homework")
	p.WaitText("#own", "N7")
	p.Wait(`document.querySelector("#own").children.length === 2`)
}
