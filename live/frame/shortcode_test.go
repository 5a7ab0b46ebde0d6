package frame

import "testing"

func TestCode(t *testing.T) {
	seen := map[string]bool{}
	for i := range 1000 {
		code := Code("room" + string(rune('a'+i%26)) + string(rune('a'+i/26)))
		if ParseCode(code) != code || seen[code] {
			t.Fatalf("%q is no code, or two rooms have it", code)
		}
		seen[code] = true
	}
	for typed, want := range map[string]string{
		"bcd fgh": "BCDFGH", "BCD-FGH": "BCDFGH", "BCDFG": "", "BCDFGHJ": "", "BCDFG1": "", "BCDFGA": "", "": "", "ſſſ": "",
		"ＢＣＤ\u3000ＸＹＺ": "BCDXYZ", "ｂｃd－ｘYｚ": "BCDXYZ", "ＢＣＤＦＧＡ": "", "ＢＣ": "",
	} {
		if got := ParseCode(typed); got != want {
			t.Errorf("%q is read as %q, want %q", typed, got, want)
		}
	}
}
