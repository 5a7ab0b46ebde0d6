package spreadsheet

import "testing"

func TestCSV(t *testing.T) {
	got := CSV([][]string{{"李雷", `Ben "B"`, "a,b", ""}, {"=1", "x;@y", "two\nlines", "7"}})
	const want = `李雷,"Ben ""B""","a,b",` + "\r\n" + `'=1,x;'@y,two lines,7` + "\r\n"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestNoLineBeginsLikeAFormula(t *testing.T) {
	if got, want := CSV([][]string{{"-", "1+2", "-"}}), "'-,1+2,-\r\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
