package share

import (
	"strconv"

	"rsc.io/qr/coding" // package qr itself would add the image packages to the download
)

// QRCode returns the smallest QR code for a text: its width in modules, without the quiet zone, and its dark modules
// as SVG path data. The width is 0 if the text is empty or too long for a code.
func QRCode(text string) (width int, path string) {
	code := encodeQR(coding.String(text))
	if text == "" || code == nil {
		return 0, ""
	}
	var b []byte
	for y := range code.Size {
		for x := 0; x < code.Size; x++ {
			start := x
			for code.Black(x, y) {
				x++
			}
			if x > start { // one rectangle for each run of dark modules
				left := strconv.Itoa(start)
				b = append(b, "M"+left+" "+strconv.Itoa(y)+"H"+strconv.Itoa(x)+"v1H"+left+"z"...)
			}
		}
	}
	return code.Size, string(b)
}

// encodeQR returns the smallest code that holds a text, with as much error correction as fits, or nil if there is none.
func encodeQR(text coding.String) *coding.Code {
	for version := coding.Version(coding.MinVersion); version <= coding.MaxVersion; version++ {
		for level := coding.H; level >= coding.L; level-- {
			if text.Bits(version) > 8*version.DataBytes(level) {
				continue
			}
			plan, _ := coding.NewPlan(version, level, 0) // fails only for an invalid version
			code, _ := plan.Encode(text)                 // fails only if the text does not fit
			return code
		}
	}
	return nil
}
