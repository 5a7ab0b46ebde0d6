package presenter_test

import (
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/web/render/model/view/viewtest"
	"parley/web/texts"
)

// extraPlaceholders lists, by key, the values that callers supply although only variants use them.
var extraPlaceholders = map[string]string{"event.commit": "{n}", "symbol.open.says": "{term}", "wait.undecided": "{term} {need}"}

// A caller doesn't know which variant it gets. Package texts checks that translations have the same placeholders.
func TestVariantsUseThePlaceholdersOfTheirBase(t *testing.T) {
	english := texts.For(texts.English)
	for _, a := range catalog.Algorithms() {
		run := viewtest.Open(t, "engine "+a.Protocol.Name).Run
		for _, v := range run.Presenter.TextVariants(run) {
			count := 0
			for line := range strings.Lines(texts.File(texts.English)) {
				key, base, _ := strings.Cut(line, " = ")
				text := english.Or(v.Prefix+key, "")
				if text == "" {
					continue
				}
				count++
				texts.Expand(text, func(name string) string {
					if !strings.Contains(base+extraPlaceholders[key], "{"+name+"}") {
						t.Errorf("%s replaces %s, which has no {%s}", v.Prefix+key, key, name)
					}
					return ""
				})
			}
			if count == 0 {
				t.Errorf("%s: the prefix %q replaces no text", a.Protocol.Name, v.Prefix)
			}
		}
	}
}
