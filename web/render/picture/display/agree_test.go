package display

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// The constants that Go, JavaScript and CSS share must agree.

// asset returns a file of web/static, with each run of white space reduced to one space.
func asset(t *testing.T, name string) string {
	t.Helper()
	b, err := os.ReadFile("../../../static/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(strings.Fields(string(b)), " ")
}

func TestScriptsHaveTheSameInstructions(t *testing.T) {
	js := asset(t, "shared/display.js")
	for name, op := range map[string]Op{
		"RESET": OpReset, "STYLE": OpStyle, "TEXT": OpText, "LAYER": OpLayer, "LINE": OpLine, "CURVE": OpCurve,
		"POLY": OpPoly, "CIRCLE": OpCircle, "ARC": OpArc, "RECT": OpRect, "LABEL": OpLabel, "CLIP": OpClip,
		"UNCLIP": OpUnclip, "GROUP": OpGroup, "UNGROUP": OpUngroup,
	} {
		m := regexp.MustCompile(`\b` + name + ` = (\d+)`).FindStringSubmatch(js)
		if m == nil || m[1] != strconv.Itoa(int(op)) {
			t.Errorf("%s is %d here and %q in display.js", name, op, m)
		}
	}
	m := regexp.MustCompile(`const WORDS = \[([^\]]*)\]`).FindStringSubmatch(js)
	if m == nil {
		t.Fatal("display.js has no table of lengths")
	}
	lengths := strings.Split(m[1], ", ")
	var l List
	l.Begin()
	everything(&l)
	for _, s := range l.Shapes() {
		one := List{shapes: []Shape{s}}
		one.Encode() // defines styles and texts
		if want := len(one.Encode()) / 4; s.Op != OpPoly && s.Op != OpGroup && lengths[s.Op] != strconv.Itoa(want) {
			t.Errorf("instruction %d has %d words here and %s in display.js", s.Op, want, lengths[s.Op])
		}
	}
	for _, face := range []string{sansFace, monoFace} {
		if !strings.Contains(js, face) {
			t.Errorf("display.js does not have the type face %s", face)
		}
	}
}

func TestStyleSheetHasTheSameColors(t *testing.T) {
	css := asset(t, "base.css")
	blocks := map[bool]string{}
	for dark, selector := range map[bool]string{false: ":root {", true: `:root[data-theme="dark"] {`} {
		_, rest, ok := strings.Cut(css, selector)
		if !ok {
			t.Fatalf("base.css has no %s", selector)
		}
		blocks[dark], _, _ = strings.Cut(rest, "}")
	}
	hex := func(c RGBA) string { return "#" + strconv.FormatUint(uint64(c>>8|1<<24), 16)[1:] }
	for i := 1; i < len(lightHues); i++ {
		want := ".hue-" + strconv.Itoa(i) + " { --hue: var(--light, " + hex(lightHues[i].fill) + ") var(--dark, " + hex(darkHues[i].fill) + "); }"
		if !strings.Contains(css, want) {
			t.Errorf("base.css does not say %s", want)
		}
	}
	for dark, block := range blocks {
		for name, c := range map[string]RGBA{
			"ground": PageTheme(dark).Paper, "panel": PanelTheme(dark).Paper, "ink": PageTheme(dark).Text,
			"accent": PageTheme(dark).Accent, "danger": PageTheme(dark).Danger,
		} {
			if want := "--" + name + ": " + hex(c) + ";"; !strings.Contains(block, want) {
				t.Errorf("base.css (dark %v) does not say %s", dark, want)
			}
		}
	}
}
