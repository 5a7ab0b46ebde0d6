package share

import (
	"fmt"
	"strings"
	"testing"

	"rsc.io/qr/coding"
)

func TestAQRCodeIsAsSmallAsItsTextAllows(t *testing.T) {
	for length, want := range map[int]int{0: 0, 17: 21, 18: 25, 300: 61, 2953: 177, 2954: 0} {
		if width, _ := QRCode(strings.Repeat("x", length)); width != want {
			t.Errorf("the code for %d bytes is %d modules wide, want %d", length, width, want)
		}
	}
}

func TestThePathOfAQRCodeCoversExactlyItsDarkModules(t *testing.T) {
	const link = "https://parley.example/r/xyz"
	width, path := QRCode(link)
	covered := map[[2]int]bool{}
	for rectangle := range strings.SplitSeq(strings.TrimSuffix(path, "z"), "z") {
		var left, y, right, back int
		if _, err := fmt.Sscanf(rectangle, "M%d %dH%dv1H%d", &left, &y, &right, &back); err != nil || back != left {
			t.Fatalf("%q is not a rectangle: %v", rectangle, err)
		}
		for x := left; x < right; x++ {
			covered[[2]int{x, y}] = true
		}
	}
	code := encodeQR(coding.String(link))
	for y := range width {
		for x := range width {
			if got := covered[[2]int{x, y}]; got != code.Black(x, y) {
				t.Errorf("module %d,%d: covered is %t, want %t", x, y, got, !got)
			}
		}
	}
}
