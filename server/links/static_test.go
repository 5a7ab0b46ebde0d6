package links

import (
	"strings"
	"testing"

	"parley/consensus/catalog/library"
	"parley/internal/tier"
)

func TestExtendedStaticFilesHaveAPageAndPicturesForEachScenario(t *testing.T) {
	tier.Extended.Require(t)
	files, err := StaticFiles(t.Context(), nil, func(string) []byte { return []byte(testPage) }, "https://a.example")
	if err != nil {
		t.Fatal(err)
	}
	for _, scenario := range library.All() {
		name := "s/" + scenario.Name
		for extension, want := range map[string]string{".html": "https://a.example/" + name + ".png", ".svg": "<svg", ".png": "\x89PNG"} {
			if !strings.Contains(string(files[name+extension]), want) {
				t.Errorf("%s%s lacks %q", name, extension, want)
			}
		}
	}
}
