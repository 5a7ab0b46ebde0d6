package e2e

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/draw"
	"image/gif"
	"image/png"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"parley/internal/tier"
	"parley/web/render/export/slide"
)

// TestExtendedReadmeCommands runs the README's parley commands in order, in an empty folder.
func TestExtendedReadmeCommands(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	commands := readCommands(t, "README.md")
	if translated := readCommands(t, "README.zh.md"); !slices.Equal(translated, commands) {
		t.Errorf("README.zh.md has the commands %q, want %q", translated, commands)
	}
	folder := t.TempDir()
	for _, command := range commands {
		args := strings.Fields(command)
		if args[0] == "serve" {
			// The last value of a flag counts, so the server stays on loopback and out of the checkout.
			serve(t, folder, append(args[1:], "-addr", "127.0.0.1:0", "-data", t.TempDir())...)
			continue
		}
		cmd := exec.CommandContext(t.Context(), binary(t), args...)
		cmd.Dir = folder
		output, err := cmd.CombinedOutput()
		const statusBug = 3 // the skeleton is not a complete Raft
		if exit, ok := errors.AsType[*exec.ExitError](err); ok && args[0] == "judge" && exit.ExitCode() == statusBug {
			continue
		}
		if err != nil {
			t.Fatalf("parley %s: %v\n%s", command, err, output)
		}
	}
}

// TestExtendedReadmeInOrder takes the README's steps in one profile, each from the state that the earlier ones leave. The
// restarted server gets its public address from -url, which the browser maps to loopback.
func TestExtendedReadmeInOrder(t *testing.T) {
	tier.Extended.Require(t)
	data := t.TempDir()
	s := serve(t, data)
	site := strings.Replace(s.URL, "127.0.0.1", insecureHost, 1)

	// The leader moves into a tab.
	p := New(t, s)
	p.Go("/")
	p.elect()
	leader := "N" + strconv.Itoa(p.attribute(leads, "data-node"))
	p.Click("#room")
	nodeTab := p.openNodeTab(`#rooming [data-act="node-tab"]`, leader)
	nodeTab.Wait(`document.title.startsWith("` + leader + ` leader")`)
	roleAndTerm := Eval[string](nodeTab, `document.title`)

	// The open invitation follows the restart.
	p.front()
	p.Click("#room")
	p.Click("#room-class")
	p.WaitText("#room-unreachable", "-addr 0.0.0.0")
	duringOutage([]*Page{p, nodeTab}, func() {
		s.stop(t)
		serve(t, data, "-addr", strings.TrimPrefix(s.URL, "http://"), "-url", site)
		p.Wait(`document.querySelector("#room-link").value.startsWith(` + quote(site) + `)`)
		nodeTab.Wait(`document.title === ` + quote(roleAndTerm))
	})
	code := p.Text("#room-code")
	p.Press(kb.Escape)

	// Two phones join together.
	var phones []*Page
	for _, name := range []string{"Ben", "Cleo"} {
		phone := openInsecure(t, &Server{URL: site}, "/join")
		phone.Size(390, 664)
		phone.Type(`input[name="code"]`, code+kb.Enter)
		phone.Type("#room-name", name)
		phones = append(phones, phone)
	}
	for _, phone := range phones {
		phone.Click(`#rooming [data-act="join"]`)
	}
	for _, phone := range phones {
		phone.Wait(`/^N\d follower/.test(document.title)`)
		phone.WaitText("#room-mine", "You are N") // unlike the title, the bar waits for the next render
	}
	if mine := phones[0].Text("#room-mine"); mine == phones[1].Text("#room-mine") {
		t.Errorf("both phones read %q", mine)
	}
	p.Click(`[data-act="request"]`)
	p.Click("#tab-state")
	p.Click("#page-clients")
	p.Wait(writeAnswered(2))
	if title := Eval[string](nodeTab, `document.title`); title != roleAndTerm {
		t.Errorf("the leader's tab has gone from %q to %q", roleAndTerm, title)
	}

	// A shared link replays on another device.
	p.share()
	link, isPublic := strings.CutPrefix(p.value("#share-link"), site)
	if !isPublic {
		t.Fatalf("the link is %s", link)
	}
	phones[1].Leave()
	nodeTab.Leave()
	phones[0].Go(link)
	phones[0].Wait(`document.querySelector("#origin")?.textContent.includes("Same as recorded")`)
	phones[0].Leave()

	// The README's figure still loads from localhost.
	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	figure := regexp.MustCompile("(?s)```html\n(.*?)```").FindStringSubmatch(string(readme))[1]
	p.visit(elsewhere(t, s, strings.NewReplacer("http://localhost:8080", s.URL, "<parley-play", `<parley-play id="a"`).Replace(figure)))
	Eval[bool](p, `(() => {`+hearFigures+`; return true })()`)
	p.Wait(`document.getElementById("a").shadowRoot`)
	p.send("a", `{type: "play"}`)
	p.Wait(heard("a", "time") + `.some((moment) => moment.playing)`)

	p.Go("/learn")
	p.finishElectionLesson(func() {})
}

// readCommands returns the arguments of each parley command in the code blocks of a Markdown file.
func readCommands(t *testing.T, file string) []string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	var commands []string
	for _, match := range regexp.MustCompile(`(?m)^ *(?:bin/)?parley ([^#\n]+)`).FindAllSubmatch(text, -1) {
		commands = append(commands, string(bytes.TrimSpace(match[1])))
	}
	if len(commands) == 0 {
		t.Fatalf("%s has no parley command", file)
	}
	return commands
}

// holdFrames takes over the page's animation frames, which are its only clock. From then on, the page moves only in
// calls of advance, so a film of it does not depend on the speed of the machine.
const holdFrames = `{
	let now = 1e9, waiting = [];
	window.requestAnimationFrame = (callback) => waiting.push(callback);
	window.advance = (ms) => {
		now += ms;
		waiting.splice(0).forEach((callback) => callback(now));
		return Number(document.querySelector('[data-testid="scrubber"]').getAttribute("aria-valuenow"));
	};
	true
}`

// TestFilmPlayground writes the picture that opens each README into the folder PARLEY_PICTURES.
func TestFilmPlayground(t *testing.T) {
	folder := os.Getenv("PARLEY_PICTURES")
	if folder == "" {
		t.Skip("make pictures runs this test")
	}
	for lang, name := range map[string]string{"en": "playground.gif", "zh": "playground.zh.gif"} {
		t.Run(lang, func(t *testing.T) {
			t.Parallel()
			var file bytes.Buffer
			if err := gif.EncodeAll(&file, filmLeaderCrash(t, lang)); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(filepath.Join(folder, name), file.Bytes(), 0o644); err != nil {
				t.Fatal(err)
			}
			if file.Len() >= 1_500_000 {
				t.Errorf("%s has %d bytes, want less than 1.5 MB", name, file.Len())
			}
		})
	}
}

// filmLeaderCrash plays a crash and the election that follows, and takes a screenshot of each frame.
func filmLeaderCrash(t *testing.T, lang string) *gif.GIF {
	const (
		width, height   = 1040, 680 // narrow, because GitHub scales the picture down to about 830 pixels
		frameMs, restMs = 80, 2000
		delayUnitMs     = 10 // of the GIF format
	)
	p := New(t, Serve(t))
	p.Size(width, height)
	p.preferLanguage(lang)
	p.Go("/s/raft-leader-crash?t=562ms")
	p.Wait(`document.documentElement.lang === ` + quote(lang))
	p.Wait(drawn)
	p.Wait(`document.querySelector('[data-testid="scrubber"]')?.getAttribute("aria-valuenow") === "562"`)
	p.WaitFor(ByTest("story-line"))
	Eval[bool](p, `document.fonts.ready.then(() => new Promise(requestAnimationFrame)).then(() => true)`)
	Eval[bool](p, holdFrames)
	for range 10 { // the page creates one painter per frame
		Eval[int](p, `advance(0)`)
	}

	film := new(gif.GIF)
	previous := image.NewRGBA(image.Rect(0, 0, width, height))
	shoot := func(ms int) {
		picture := p.capture()
		film.Image = append(film.Image, slide.ReduceColors(slide.FindChanges(previous, picture)))
		film.Delay = append(film.Delay, ms/delayUnitMs)
		previous = picture
	}
	shoot(restMs)
	Eval[bool](p, `document.querySelector("#play").click(), true`)
	now := 0
	for _, leg := range []struct{ speed, untilMs int }{{thirtiethSpeed, 738}, {hundredthSpeed, 790}, {thirtiethSpeed, 865}} {
		p.setSpeed(leg.speed)
		for now < leg.untilMs {
			if len(film.Image) > 500 {
				t.Fatalf("the run is stuck at %d ms", now)
			}
			now = Eval[int](p, fmt.Sprintf(`advance(%d)`, frameMs))
			shoot(frameMs)
		}
	}
	// Where GIFs do not play, readers see only the first frame. So the loop begins at its end, with the whole story.
	film.Image = slices.Insert(film.Image, 0, slide.ReduceColors(previous))
	film.Delay = slices.Insert(film.Delay, 0, restMs/delayUnitMs)
	return film
}

// capture returns what the window shows.
func (p *Page) capture() *image.RGBA {
	p.t.Helper()
	file, err := p.capturePNG()
	if err != nil {
		p.t.Fatal(err)
	}
	decoded, err := png.Decode(bytes.NewReader(file))
	if err != nil {
		p.t.Fatal(err)
	}
	picture := image.NewRGBA(decoded.Bounds())
	draw.Draw(picture, picture.Rect, decoded, image.Point{}, draw.Src)
	return picture
}
