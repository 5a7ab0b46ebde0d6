package e2e

import (
	"context"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
)

// The tests of this file are not parallel, because all pages of a browser share its clipboard.

// serveInsecure starts a server that pages reach as phones reach a teacher's laptop: outside a secure context.
func serveInsecure(t *testing.T) *Server {
	t.Helper()
	s := Serve(t)
	s.URL = strings.Replace(s.URL, "127.0.0.1", insecureHost, 1)
	return s
}

// openInsecure opens a path of such a server in a new profile.
func openInsecure(t *testing.T, s *Server, path string) *Page {
	t.Helper()
	p := New(t, s)
	p.Expect("Cross-Origin-Opener-Policy header has been ignored")
	p.Go(path)
	return p
}

// paste presses Ctrl+V, and returns what the clipboard holds in a format, such as text/plain.
func (p *Page) paste(format string) string {
	p.t.Helper()
	Eval[bool](p, `(window.pasted = null, addEventListener("paste", (event) => {
		window.pasted = event.clipboardData.getData(`+quote(format)+`);
		event.preventDefault();
	}, {once: true}), true)`)
	p.do("paste", chromedp.Func(func(ctx context.Context, tab *chromedp.Target) error {
		_, err := cdp.Call(ctx, tab, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "keyDown", Commands: []string{"paste"}})
		return err
	}))
	p.Wait(`pasted !== null`)
	return Eval[string](p, `pasted`)
}

// expectCopy clicks a Copy button, and checks that the clipboard then holds the text of a field.
func (p *Page) expectCopy(button, field string) {
	p.t.Helper()
	if Eval[bool](p, `isSecureContext`) {
		p.t.Fatal("the page is in a secure context")
	}
	p.Click(button)
	p.WaitText(button, "Copied")
	if got, want := p.paste("text/plain"), p.value(field); got != want || got == "" {
		p.t.Errorf("%s copied %q, want %q", button, got, want)
	}
}

// expectGradeFile clicks a button that saves a CSV file. It checks that the file has a row for the student, and the byte
// order mark without which Excel misreads the name.
func (p *Page) expectGradeFile(button, student string) {
	p.t.Helper()
	Eval[bool](p, `(URL.createObjectURL = (blob) => { window.saved = blob; return "#"; }, HTMLAnchorElement.prototype.click = () => {}, true)`)
	p.Click(button)
	p.Wait(`window.saved !== undefined`)

	// Blob.text would drop the mark.
	var file []byte
	for _, b := range Eval[[]int](p, `saved.arrayBuffer().then((buffer) => [...new Uint8Array(buffer)])`) {
		file = append(file, byte(b))
	}
	if !strings.HasPrefix(string(file), "\ufeff") || strings.Count(string(file), "\ufeff") != 1 || !strings.Contains(string(file), "\n"+student+",") {
		p.t.Errorf("%s saved %q, want one byte order mark and a row for %s", button, file, student)
	}
}

// TestExtendedClassOverPlainHTTP holds a short class. A student joins by code and answers a question, and the teacher
// copies the invitation and saves the results.
func TestExtendedClassOverPlainHTTP(t *testing.T) {
	tier.Extended.Require(t)
	s := serveInsecure(t)
	teacher := openInsecure(t, s, "/")
	teacher.Wait(ready)
	teacher.Click("#room")
	teacher.Click("#room-class")
	teacher.Type("#room-name", "Anna"+kb.Enter)
	teacher.WaitFor(inRoom)
	teacher.WaitText("#members", "Anna")
	teacher.expectCopy("#room-copy", "#room-link")
	teacher.pick("#room-asking", "2")

	// A Chinese input method may type full-width letters.
	var code strings.Builder
	for _, letter := range strings.ReplaceAll(teacher.Text("#room-code"), " ", "") {
		code.WriteRune(letter - 'A' + 'ａ')
	}
	student := openInsecure(t, s, "/join")
	student.Size(390, 664)
	student.Type(`input[name="code"]`, code.String()+kb.Enter)
	student.Type("#room-name", "张三")
	if Eval[bool](student, `[...document.querySelectorAll("#ring > .static")].some((e) => e.checkVisibility({visibilityProperty: true}))`) {
		t.Error("the front page's cluster stands behind the invitation")
	}
	student.Click(`#rooming [data-act="watch"]`)
	teacher.WaitText("#members", "张三")

	teacher.startRoom()
	student.Click("#card .answers button:enabled")
	student.WaitFor(`#card .answers [aria-pressed="true"]`)
	student.WaitFor(leads)

	teacher.Click("#room")
	teacher.Click(`#rooming [data-act="results"]`)
	teacher.WaitText("#results", "张三")
	teacher.expectGradeFile(`#rooming [data-act="save-results"]`, "张三")
}

// TestExtendedCopyOverPlainHTTP presses a Copy button of each script that has one.
func TestExtendedCopyOverPlainHTTP(t *testing.T) {
	tier.Extended.Require(t)
	p := openInsecure(t, serveInsecure(t), "/homework")
	p.Click("#assign .main")
	p.WaitFor("#assigned:not([hidden])")
	p.expectCopy(`[data-copy="set-link"]`, "#set-link")

	p.Go("/")
	p.elect()
	p.pause()
	p.share()

	// Tab moves to the link while it is renewed. The field must still show the link's beginning.
	old := p.value("#share-link")
	p.Type("#share-title", "A title that makes the link much longer than its field\t")
	p.Wait(`(link => link.startsWith("http") && link !== ` + quote(old) + `)(document.querySelector("#share-link").value)`)
	p.expectCopy(`[data-copy="link"]`, "#share-link")
	if scrolled := Eval[float64](p, `document.querySelector("#share-link").scrollLeft`); scrolled != 0 {
		t.Errorf("the link's field has scrolled by %v pixels", scrolled)
	}

	p.Click(`[data-copy="qr"]`)
	p.WaitText(`[data-copy="qr"]`, "Copied")
	if width := Eval[int](p, `(async () => {
		const image = new DOMParser().parseFromString(`+quote(p.paste("text/html"))+`, "text/html").images[0];
		const bytes = Uint8Array.from(atob(image.src.split(",")[1]), (c) => c.charCodeAt(0));
		return (await createImageBitmap(new Blob([bytes]))).width;
	})()`); width != Eval[int](p, `8 * document.querySelector("#qr svg").viewBox.baseVal.width`) {
		t.Errorf("the copied QR code is %d pixels wide", width)
	}

	p.Click("#draft")
	p.WaitFor("#draft-preview iframe.ready")
	p.expectCopy(`[data-page="copy draft-snippet"]`, "#draft-snippet")
}
