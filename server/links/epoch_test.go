package links

import (
	"testing"

	"parley/consensus/catalog/catalogtest"
)

func init() { catalogtest.KeepEarlierRaft() }

// The picture of a short link shows the run of the link's own epoch.
func TestThePictureOfAnEarlierEpoch(t *testing.T) {
	picture := func(engine string) string {
		t.Helper()
		rec := recorded(t, engine+"nodes 3\nfor 1s\nat 700ms crash n1\n")
		code, err := rec.Link()
		if err != nil {
			t.Fatal(err)
		}
		run, err := Read(code)
		if err != nil || run.HasOtherEpoch {
			t.Fatalf("the server does not have the engine of %s: %v", rec.Epochs, err)
		}
		png, err := drawCard(t.Context(), run, Look{})
		if err != nil {
			t.Fatal(err)
		}
		return string(png)
	}
	if picture(catalogtest.EarlierEngine) == picture("") {
		t.Error("the picture shows the run of the present engine")
	}
}
