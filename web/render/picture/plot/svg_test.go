package plot

import (
	"html"
	"regexp"
	"testing"
)

func TestTheDescriptionKeepsTheAuthorsText(t *testing.T) {
	const description = `"{N1, N2}" < 3`
	svg := new(picture).svgDocument(description)
	label := regexp.MustCompile(` aria-label="([^{<]*?)"`).FindStringSubmatch(svg)
	if label == nil || html.UnescapeString(label[1]) != description {
		t.Errorf("the plot is %s", svg)
	}
}
