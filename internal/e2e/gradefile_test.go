package e2e

import (
	"os"
	"path/filepath"
	"testing"

	"parley/internal/tier"
)

func TestExtendedTeacherOpensAFileAndCorrectsItsReading(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	const exports = "web/render/export/gradebook/testdata"
	const hasNoReport = `!document.querySelector("#save").checkVisibility()`
	reading := func(want string) string {
		return `[...document.querySelectorAll("#reading :checked")].map((choice) => choice.value).join() === ` + quote(want)
	}
	p := Open(t, "/homework")

	p.drop(filepath.Join(Top(), exports, "canvas-quiz.csv"))
	p.WaitText("#summary", "Row 1 has the headings")
	p.Wait(reading("commas,1"))

	p.pick("#headings", "none")
	p.WaitText("#attention", "sis_id")
	p.Wait(reading("commas,none") + ` && document.activeElement.id === "headings"`)

	// The choice lasts as long as the text.
	p.Click("#grade .main")
	p.Wait(reading("commas,none") + ` && document.activeElement.id === "report-title"`)
	p.Click(`#reading [value="text"]`)
	p.Wait(reading("text,none") + ` && document.querySelector("#attention").hidden`)

	// After a refused file, the old grades can no longer be saved.
	legacy := filepath.Join(t.TempDir(), "legacy.csv")
	if err := os.WriteFile(legacy, []byte("Z\xf6e,link\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p.drop(legacy)
	p.WaitText("#grade [role=alert]", "CSV UTF-8")
	p.Wait(hasNoReport)

	p.Upload("#file", filepath.Join(Top(), exports, "moodle-responses.csv"))
	p.WaitText("#summary", "Links found: 2. Graded: 2")
	p.Wait(reading("commas,1"))

	p.Type("#grade textarea", "another table")
	p.Wait(hasNoReport)

	// The text is replaced while it is being graded.
	p.Upload("#file", filepath.Join(Top(), exports, "moodle-responses.csv"))
	p.Wait("!(" + hasNoReport + ")")
	Eval[bool](p, `(() => {
		const form = document.querySelector("#grade");
		form.requestSubmit();
		return form.elements.links.dispatchEvent(new InputEvent("input", {bubbles: true}));
	})()`)
	p.Wait(`!document.querySelector("#grade .main").disabled`)
	if !Eval[bool](p, hasNoReport) {
		t.Error("the page shows the report of the text before")
	}
}
