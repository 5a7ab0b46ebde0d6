package spreadsheet

import "testing"

func TestCSV(t *testing.T) {
	got := CSV([][]string{{"李雷", `Ben "B"`, "a,b", ""}, {"=1", "x;@y", "two\nlines", "7"}})
	const want = `李雷,"Ben ""B""","a,b",` + "\r\n" + `'=1,x;'@y,two lines,7` + "\r\n"
	if got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
