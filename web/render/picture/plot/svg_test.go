package plot

import (
	"regexp"
	"strings"
	"testing"
)

func TestTheDescriptionCanBePastedIntoMarkdown(t *testing.T) {
	svg := new(picture).svgDocument("[z](/onload=alert(1)//) {{ 7*7 }} `a`")
	label := regexp.MustCompile(` aria-label="(.*?)"`).FindStringSubmatch(svg)[1]
	if strings.ContainsAny(label, "[]{}*`") {
		t.Errorf("the label is %s", label)
	}
}
