package e2e

import (
	"bytes"
	"encoding/base64"
	"image/png"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"parley/internal/tier"
)

// TestExtendedADroppedOutageLeadsToItsPictureAndItsCure takes two clicks to the table, and then saves the overview.
func TestExtendedADroppedOutageLeadsToItsPictureAndItsCure(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const still = `document.querySelector("#draft-still")`

	for _, size := range [][2]int{{1366, 650}, {390, 664}} {
		p := Open(t, "/")
		p.Size(size[0], size[1])
		p.Wait(ready)
		p.drop(filepath.Join(Top(), "consensus/lab/whatif/testdata/a-follower-can-send-but-not-receive.txt"))

		p.Click(`.notice [data-do="incident"]`)
		p.WaitFor(`#whole-run[aria-pressed="true"]`)
		p.Wait(`(box => box.height > 120 && box.bottom <= innerHeight)(document.querySelector("#timeline").getBoundingClientRect())`)
		p.Click(whatIfButton)
		p.Wait(`document.querySelector('[data-replay="prevents"]')?.textContent.includes("PreVote")`)
		if cells := p.Text(`[data-replay="original"]`); !regexp.MustCompile(`\d\x{a0}s\b`).MatchString(cells) {
			t.Errorf("a line may end between a number and its unit: %q", cells)
		}
		p.Press("\x1b")
		p.Wait(`document.querySelector("#replays") === null`) // on a phone, the table covers Share

		p.share()
		p.Click("#save-picture:enabled")
		p.Wait(still + `?.naturalWidth > 0`)
		p.Wait(`new TextDecoder().decode(Uint8Array.fromBase64(` + still + `.src.split(",")[1])).includes("No service for 11.5 s in all")`)

		p.choosePictureFormat("png")
		Eval[bool](p, `(parley.outside.save = (name, type, file) => { window.saved = file.toBase64(); }, true)`)
		p.Click(savePicture)
		p.Wait(`window.saved !== undefined`)

		file, _ := base64.StdEncoding.DecodeString(Eval[string](p, `saved`))
		if picture, err := png.DecodeConfig(bytes.NewReader(file)); err != nil || picture.Width != 1600 || picture.Height > 800 {
			t.Errorf("at %v, the file is %+v: %v", size, picture, err)
		}
		p.Leave()
	}
}

// TestExtendedALongRunIsWhole follows two runs that are longer than what the page computes unasked.
func TestExtendedALongRunIsWhole(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const still = `document.querySelector("#draft-still")`

	p := Open(t, "/")
	p.Wait(ready)
	p.drop(filepath.Join(Top(), "internal/e2e/testdata/a-late-outage.txt"))
	p.Click(`.notice [data-do="uncomputed"]`)
	p.Wait(`document.querySelector("[data-testid=scrubber]").getAttribute("aria-valuenow") === "120000"`)

	p.share()
	p.Click("#save-picture:enabled")
	p.Wait(still + `?.naturalWidth > 0`)
	p.Wait(`new TextDecoder().decode(Uint8Array.fromBase64(` + still + `.src.split(",")[1])).includes("No service for 10.1 s")`)
	p.Leave()

	record := exec.Command(binary(t), "run", "-script", "-", "-format", "link")
	record.Stdin = strings.NewReader("preset etcd\npace 20/s\nfor 210s\nat 1s mark One.\nat 2s mark Two.\nat 200s mark Three.\n")
	link, err := record.Output()
	if err != nil {
		t.Fatal(err)
	}

	p = Open(t, "/"+strings.TrimSpace(string(link)))
	for _, caption := range []string{"One.", "Two."} {
		p.Wait(`document.querySelector(".card")?.textContent.includes("` + caption + `")`)
		p.Click("#card-on:enabled")
	}
	p.Wait(`document.querySelector(".card")?.textContent.includes("Three.")`)
}

// TestExtendedAClickInTheOverviewKeepsItsTotal follows the total from a laptop to the phone that gets its link.
func TestExtendedAClickInTheOverviewKeepsItsTotal(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const (
		notice = `.notice[data-kind="incident"] p`
		cursor = `Number(document.querySelector("[data-testid=scrubber]")?.getAttribute("aria-valuenow"))`
	)

	p := Open(t, "/")
	p.Size(1366, 650)
	p.Wait(ready)
	p.drop(filepath.Join(Top(), "internal/e2e/testdata/a-brokers-update.txt"))
	p.WaitText(notice, "An outage lies ahead")

	p.share()
	p.Click("#share-whole")
	p.Wait(`document.querySelector("#share-link")?.value.endsWith("&show=overview")`)
	p.Click("#share-close")
	p.WaitText(notice, "for 1\u00a0min")
	p.WaitText(notice, "Only 1\u00a0in sync")
	total := p.Text(notice)

	at := Eval[[2]float64](p, `(b => [b.left + b.width * .45, b.bottom - 70])(document.querySelector("#timeline").getBoundingClientRect())`)
	p.ClickAt(at[0], at[1])
	p.Wait(cursor + ` > 30000 && ` + cursor + ` < 90000`)
	p.WaitText(notice, total)

	p.Reload()
	p.WaitFor(`#whole-run[aria-pressed="true"]`)
	p.WaitText(notice, total)

	p.share()
	_, link, _ := strings.Cut(p.value("#share-link"), "#")
	p.Leave()

	phone := New(t, Serve(t))
	phone.Size(390, 664)
	phone.Go("/#" + link)
	phone.WaitText(notice, total)
	phone.WaitText(`.notice[data-kind="title"]`, "Writes fail during a broker's update")
	phone.Wait(cursor + ` > 30000 && ` + cursor + ` < 90000`)
	phone.Wait(`(box => box.height > 120 && box.bottom <= innerHeight)(document.querySelector("#timeline").getBoundingClientRect())`)
}
