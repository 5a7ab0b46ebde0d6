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
	reading := func(want string) string {
		return `[...document.querySelectorAll("#reading :checked")].map((input) => input.id || input.value).join() === ` + quote(want)
	}
	p := Open(t, "/homework")

	p.drop(filepath.Join(Top(), exports, "canvas-quiz.csv"))
	p.WaitText("#summary", "Row 1 has the headings")
	p.Wait(reading("commas,headings"))

	p.Click("#headings")
	p.WaitText("#attention", "sis_id")
	p.Wait(reading("commas") + ` && document.activeElement.id === "headings"`)
	p.Click(`#reading [value="text"]`)
	p.Wait(reading("text") + ` && document.querySelector("#attention").hidden`)

	// A refused file leaves the report alone.
	legacy := filepath.Join(t.TempDir(), "legacy.csv")
	if err := os.WriteFile(legacy, []byte("Z\xf6e,link\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	p.drop(legacy)
	p.WaitText("#grade [role=alert]", "CSV UTF-8")
	p.WaitText("#summary", "Graded: 3")

	p.Upload("#file", filepath.Join(Top(), exports, "moodle-responses.csv"))
	p.WaitText("#summary", "Links found: 2. Graded: 2")
	p.Wait(reading("commas,headings"))
}
