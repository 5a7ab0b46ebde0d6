package article

import (
	"bytes"
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"parley/consensus/sim/scenario"
)

// heights are those of a figure, in pixels. 0 means that one is unknown.
type heights struct{ narrow, wide int }

// parseHeights reads the attribute height of a <parley-play>, which has one number or two.
func parseHeights(attribute string) (h heights) {
	if n, _ := fmt.Sscan(attribute, &h.narrow, &h.wide); n == 1 {
		h.wide = h.narrow
	}
	return h
}

// paddingStyle matches the style with which the line of a single page reserves its space. The wide height comes first.
var paddingStyle = regexp.MustCompile(`padding-top:clamp\((\d+)px,[^,]*,(\d+)px\)`)

func parsePadding(style string) heights {
	m := paddingStyle.FindStringSubmatch(style)
	if m == nil {
		return heights{}
	}
	return parseHeights(m[2] + " " + m[1])
}

// checkHeights warns if a figure of p is lower than the snippet of its exported page says.
//
// The heights come from the export and not from this program, because an exported page keeps the layout of its own release.
func (c *Checker) checkHeights(ctx context.Context, p *Page, figure *Mention, exported *Page) {
	hasOwnLayout := figure.look.Has("view") || figure.look.Has("mode")
	if figure.heights == (heights{}) || hasOwnLayout {
		return
	}

	var needed heights
	if own := Parse("", []byte(exported.ownSnippet)).Mentions; len(own) > 0 {
		needed = own[0].heights
	} else {
		needed = posterHeights(ctx, strings.TrimSuffix(exported.Name, ".html"))
	}

	const format = "this figure is %d px high%s, but needs %d px; paste its snippet again, unless you chose that height"
	switch has := figure.heights; {
	case has.wide < needed.wide:
		c.warn(p, figure.Line, fmt.Sprintf(format, has.wide, "", needed.wide))
	case has.narrow < needed.narrow:
		c.warn(p, figure.Line, fmt.Sprintf(format, has.narrow, " on phones", needed.narrow))
	}
}

var posterSize = regexp.MustCompile(`\A<svg [^>]*viewBox="0 0 \d+ (\d+)"`)

// posterHeights returns the heights of the posters beside an exported page. stem is its name without the extension.
func posterHeights(ctx context.Context, stem string) heights {
	narrow, _, _ := read(ctx, stem+scenario.PhonePosterSuffix)
	wide, _, _ := read(ctx, stem+".svg")
	if bytes.Equal(narrow, wide) { // a figure that is too full to draw has one smaller picture for both
		return heights{}
	}

	heightOf := func(svg []byte) (height int) {
		if m := posterSize.FindSubmatch(svg); m != nil {
			height, _ = strconv.Atoi(string(m[1]))
		}
		return height
	}
	return heights{heightOf(narrow), heightOf(wide)}
}
