package figureedit

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"html"
	"image"
	"image/color"
	"image/draw"
	"image/gif"
	"regexp"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/picture/display"
)

func TestAGIFShowsEveryFrameAndRestsAtCaptions(t *testing.T) {
	d := newDraft(t)
	var drawn []*image.RGBA
	var hasCaption []bool
	d.Rasterize = func(drawing display.Drawing, w, h int, _ float64) *image.RGBA {
		picture := image.NewRGBA(image.Rect(0, 0, w, h))
		draw.Draw(picture, picture.Rect, image.White, image.Point{}, draw.Src)
		at := 4 + len(drawn)&2 // a dot that rests, jumps over (5, 5), rests and returns
		picture.Set(at, at, color.Black)
		drawn = append(drawn, &image.RGBA{Pix: bytes.Clone(picture.Pix)})
		hasCaption = append(hasCaption, slices.ContainsFunc(drawing.Shapes, func(s display.Shape) bool { return s.Text == "你好" }))
		return picture
	}
	for _, c := range [][2]string{
		{"add", "51230000"}, {"caption 0", "你好"}, {"t", "50ms"}, {"until", "56ms"}, {"gif", ""}, {"cancel", ""}, {"encode", ""},
	} {
		d.HandleCommand(c[0], c[1])
	}
	if len(drawn) > 0 {
		t.Fatal("encoding continues after Cancel")
	}
	for d.HandleCommand("gif", ""); d.IsEncoding(); {
		d.HandleCommand("encode", "")
	}
	g, err := gif.DecodeAll(bytes.NewReader(d.File))
	if err != nil {
		t.Fatal(err)
	}
	if len(g.Image) != len(drawn) || g.LoopCount != 0 || !slices.Contains(hasCaption, true) {
		t.Fatalf("%d frames, loop count %d, captions %v", len(g.Image), g.LoopCount, hasCaption)
	}
	screen := image.NewRGBA(g.Image[0].Rect)
	for i, frame := range g.Image {
		draw.Draw(screen, frame.Rect, frame, frame.Rect.Min, draw.Over)
		if !bytes.Equal(screen.Pix, drawn[i].Pix) {
			t.Errorf("frame %d differs from what was drawn", i)
		}
		if _, _, _, alpha := frame.At(5, 5).RGBA(); i > 0 && (frame.Rect.Dx() > 3 || image.Pt(5, 5).In(frame.Rect) && alpha != 0) {
			t.Errorf("frame %d repeats an unchanged pixel", i)
		}
		if rests := g.Delay[i] >= 100; rests != (i == slices.Index(hasCaption, true) || i == len(drawn)-1) {
			t.Errorf("frame %d lasts %d0 ms; captions: %v", i, g.Delay[i], hasCaption)
		}
	}
}

func TestALongGIFIsRefusedWithTheLimit(t *testing.T) {
	d := newDraft(t)
	d.HandleCommand("speed", "0.01")
	d.HandleCommand("gif", "")
	if d.IsEncoding() || !strings.Contains(d.problem, "at most 60 seconds") {
		t.Errorf("the editor says %q", d.problem)
	}
}

func TestPicturesOfTheFlowRunFromTheChosenStartToTheEnd(t *testing.T) {
	d := newDraft(t)
	for _, c := range [][2]string{
		{"part flow", "yes"}, {"t", "50ms"}, {"detail", "messages"}, {"form", "markdown"}, {"short " + d.LinkCode(), "abc"},
	} {
		d.HandleCommand(c[0], c[1])
	}
	if got := d.Snippet(); !strings.Contains(got, "/s/abc.svg?view=flow&t=50ms&until=100ms&detail=messages)](") ||
		!strings.HasSuffix(got, "/s/abc?view=flow&t=50ms)") {
		t.Errorf("the Markdown is %s", got)
	}
	for _, command := range []string{"poster", "format"} {
		d.HandleCommand(command, "svg")
		if svg := string(d.File); !strings.Contains(svg, ">crashes<") || strings.Contains(svg, ">vote?<") {
			t.Errorf("after %q, the file lacks the crash, or has the election", command)
		}
	}
}

func TestThePreviewOfAStillIsItsFileAndFollowsEveryEdit(t *testing.T) {
	source := regexp.MustCompile(`<img [^>]*src="data:image/(svg|png)[^,]*,([^"]+)"`)
	for _, format := range []string{"svg", "png"} {
		d := newDraft(t)
		d.Rasterize = func(drawing display.Drawing, _, _ int, _ float64) *image.RGBA { // one row of pixels that spells the texts
			var pixels []byte
			for _, s := range drawing.Shapes {
				for _, b := range []byte(s.Text + "|") {
					pixels = append(pixels, b, 0, 0, 255)
				}
			}
			return &image.RGBA{Pix: pixels, Stride: len(pixels), Rect: image.Rect(0, 0, len(pixels)/4, 1)}
		}
		var previous []byte
		for _, c := range [][2]string{
			{"format", format}, {"until", "90ms"}, {"part flow", "yes"}, {"detail", "rounds"}, {"detail", "messages"},
			{"t", "50ms"}, {"until", ""}, {"undo", ""},
		} {
			d.HandleCommand(c[0], c[1])
			match := source.FindStringSubmatch(html.UnescapeString(d.Form()))
			if match == nil || match[1] != format || match[2] != base64.StdEncoding.EncodeToString(d.File) {
				t.Fatalf("after %q, the preview is not the %s", c, format)
			}
			if bytes.Equal(d.File, previous) {
				t.Errorf("%q does not change the %s", c, format)
			}
			previous = d.File
		}
	}
}

func TestThePreviewOfAGIFHasItsColors(t *testing.T) {
	d := newDraft(t)
	d.HandleCommand("format", "gif")
	if got := d.PreviewAddress(); !strings.Contains(got, "theme=light") {
		t.Errorf("the preview is %s", got)
	}
}

func TestATimelineThatIsTooHighForAPNGIsWholeAsAnSVG(t *testing.T) {
	script := "nodes 3\n"
	for i := range 300 {
		script += fmt.Sprintf("at %dms disk n1 %dms\n", 1+3*i, 11+i)
	}
	d := draftOf(t, script, consensus.Second)
	d.Rasterize = func(display.Drawing, int, int, float64) *image.RGBA { return image.NewRGBA(image.Rect(0, 0, 1, 1)) }
	d.look.View = "timeline"

	d.HandleCommand("format", "png")
	if len(d.File) > 0 || !strings.Contains(d.problem, "SVG") || strings.Contains(d.Form(), "<img") {
		t.Errorf("the PNG has %d bytes, and the editor says %q", len(d.File), d.problem)
	}

	d.HandleCommand("format", "svg")
	if !bytes.Contains(d.File, []byte("Disk write = 310 ms")) || d.problem != "" {
		t.Errorf("the SVG lacks the last label, and the editor says %q", d.problem)
	}
}
