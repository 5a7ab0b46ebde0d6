package raster

import (
	"strings"

	"parley/server/poster"
	"parley/web/scene"
)

// CardWidth and CardHeight are the size of the picture that chats show for a link, in pixels (Open
// Graph, Twitter).
const (
	CardWidth  = 1200
	CardHeight = 630
)

// The layout of a card, in pixels. The text is on the left, and the scene on the right.
const (
	margin    = 56.
	textWidth = 500.
	sceneLeft = margin + textWidth + 24
	zoom      = 1.3 // pixels for each pixel of the scene
)

// Card draws a moment of a run with its title. If no font has the characters of the title, it draws the fallback
// title.
func Card(m *poster.Moment, fallbackTitle string) ([]byte, error) {
	w, h := (CardWidth-sceneLeft)/zoom, (CardHeight-margin)/zoom
	if m.Part == "logs" {
		h = min(h, 1.3*scene.LogsHeight(m.Scene.Run))
	}
	d := m.Draw(w, h)
	c := newCanvas(CardWidth, CardHeight, d.Theme.Paper)
	c.draw(d.Shapes, sceneLeft, (CardHeight-h*zoom)/2, zoom)

	title, description := m.Title, m.Description
	if title == "" || !Readable(title) {
		title = fallbackTitle
	}
	if !Readable(description) {
		description = ""
	}
	y := margin - 8
	for _, block := range []struct {
		text     string
		sizes    []float64 // the first size with which the text fits is used
		linesMax int
		style    typeface
		colour   scene.RGBA
	}{
		{title, []float64{60, 48, 38}, 4, typeface{bold: true}, d.Theme.Text},
		{description, []float64{30, 26}, 6, typeface{}, d.Theme.Dim},
	} {
		var lines []string
		var size float64
		for _, size = range block.sizes {
			if lines = c.wrap(block.text, size, block.style, textWidth); len(lines) <= block.linesMax {
				break
			}
		}
		if len(lines) > block.linesMax {
			lines = append(lines[:block.linesMax-1], strings.TrimRight(lines[block.linesMax-1], " .,")+" …")
		}
		for _, line := range lines {
			y += size * 1.25
			c.write(c.image, line, margin, y, size, block.style, withAlpha(block.colour, 1))
		}
		y += 20
	}
	c.write(c.image, "Parley", margin, CardHeight-margin, 30, typeface{bold: true}, withAlpha(d.Theme.Accent, 1))
	return c.encode()
}

const (
	// firstCJK is the first code point of Chinese characters and their punctuation.
	firstCJK = 0x2e80
	// closingMarks are the Chinese punctuation marks with which no line begins.
	closingMarks = "，。、；：？！）》”"
)

// wrap breaks a text into lines. Chinese has no spaces, so a line can end after each Chinese character.
func (w *writer) wrap(text string, size float64, style typeface, widthMax float64) (lines []string) {
	line, word := "", ""
	flush := func() {
		if line != "" && w.width(line+word, size, style) > widthMax {
			lines, line = append(lines, strings.TrimSpace(line)), ""
		}
		line, word = line+word, ""
	}
	for _, c := range text {
		mayBeginLine := c >= firstCJK && !strings.ContainsRune(closingMarks, c)
		if mayBeginLine || w.width(word+string(c), size, style) > widthMax {
			flush()
		}
		word += string(c)
		if c == ' ' {
			flush()
		}
	}
	flush()
	if line != "" {
		lines = append(lines, strings.TrimSpace(line))
	}
	return lines
}
