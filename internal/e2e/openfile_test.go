package e2e

import (
	byteorder "encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"parley/internal/tier"
)

// inUTF16 encodes a text without adding a byte order mark.
func inUTF16(order byteorder.AppendByteOrder, text string) string {
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = order.AppendUint16(encoded, unit)
	}
	return string(encoded)
}

// TestExtendedFilesAsPeopleSaveThem drops a script and an exported page as Windows and word processors save them.
func TestExtendedFilesAsPeopleSaveThem(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	p := Open(t, "/")
	p.Wait(ready)
	dir := t.TempDir()
	drop := func(name, content string) {
		t.Helper()
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		p.drop(filepath.Join(dir, name))
	}

	// Each variant has its own title, which shows that it has opened, and how it was decoded.
	const mark = "\ufeff"
	script := func(title string) string { return "title " + title + "\nnodes 3\nat 0s crash n2\n" }
	little, big := byteorder.LittleEndian, byteorder.BigEndian
	for _, c := range []struct {
		title string
		save  func(text string) string
	}{
		{"选举 café plain", func(text string) string { return text }},
		{"选举 café mark", func(text string) string { return mark + text }},
		{"选举 café CRLF", func(text string) string { return strings.ReplaceAll(text, "\n", "\r\n") }},
		{"选举 café LE", func(text string) string { return inUTF16(little, mark+strings.ReplaceAll(text, "\n", "\r\n")) }},
		{"选举 café BE", func(text string) string { return inUTF16(big, mark+text) }},
		{"a real \ufffd in UTF-8", func(text string) string { return text }},
		{"a real \ufffd in UTF-16", func(text string) string { return inUTF16(little, mark+text) }},
	} {
		drop("run.txt", c.save(script(c.title)))
		p.WaitText("body", c.title)
	}

	page, err := os.ReadFile(filepath.Join(Top(), "cmd/parley/testdata/stored/8d7ab05ca/article/figures/a-stored-figure.html"))
	if err != nil {
		t.Fatal(err)
	}
	for name, content := range map[string]string{
		"gbk.txt":           script("\xd1\xa1\xbe\xd9"),
		"windows-1252.txt":  script("caf\xe9"),
		"no-mark.txt":       inUTF16(little, script("election")),
		"windows-1252.html": string(page) + "<!-- caf\xe9 -->",
	} {
		drop(name, content)
		p.WaitText("#notices", name+" could not be opened: it is not UTF-8 text")
		p.WaitText("#notices", "save it as UTF-8")
	}

	// Large files are made in the browser, because sending them there is slow.
	dropLarge := func(name, beginning, size string) {
		t.Helper()
		Eval[bool](p, `(() => {
			const dataTransfer = new DataTransfer();
			dataTransfer.items.add(new File([`+quote(beginning)+`, new Uint8Array(`+size+`).fill(10)], `+quote(name)+`));
			return dispatchEvent(new DragEvent("drop", {dataTransfer}));
		})()`)
	}
	dropLarge("large.txt", script("large"), "2 << 20")
	p.WaitText("#notices", "large.txt could not be opened: it is larger than 2 MiB")
	dropLarge("large.html", "<!doctype html>", "16 << 20")
	p.WaitText("#notices", "large.html could not be opened: it is larger than 16 MiB")
	dropLarge("large.jsonl", `{"kind":"begin"}`, "2 << 20")
	p.WaitText("#notices", "parley link")

	p.share()
	p.WaitFor("#import")
	p.Upload("#import", dir)
	p.WaitText("body", filepath.Base(dir)+" could not be opened: it cannot be read")

	drop("figure.html", inUTF16(little, mark+string(page)))
	p.Wait(`document.querySelector("#draft-title")?.value === "A stored figure"`)
}
