// Package raster draws the pictures of package scene as PNG, for programs that show no SVG, such as
// chats. font.go has the fonts, and card.go the picture that a chat shows for a link.
package raster

import (
	"bytes"
	"cmp"
	"image"
	"image/color"
	"image/png"
	"maps"
	"math"
	"slices"

	"git.sr.ht/~sbinet/gg"

	"parley/server/poster"
	"parley/web/scene"
)

// canvas is a picture that is being drawn.
type canvas struct {
	*gg.Context
	image *image.RGBA
	writer
}

func newCanvas(w, h int, background scene.RGBA) *canvas {
	c := &canvas{image: image.NewRGBA(image.Rect(0, 0, w, h))}
	c.Context = gg.NewContextForRGBA(c.image)
	c.SetColor(withAlpha(background, 1))
	c.Clear()
	return c
}

// withAlpha returns a colour whose opacity is multiplied by alpha, from 0 to 1.
func withAlpha(c scene.RGBA, alpha float64) color.Color {
	return color.NRGBA{uint8(c >> 24), uint8(c >> 16), uint8(c >> 8), uint8(float64(c&0xff)*alpha + .5)}
}

// PNG draws w by h pixels of a drawing, each as scale by scale pixels.
func PNG(d scene.Drawing, w, h, scale float64) ([]byte, error) {
	c := newCanvas(int(w*scale), int(h*scale), d.Theme.Paper)
	c.draw(d.Shapes, 0, 0, scale)
	return c.encode()
}

// SharpScale is the scale at which a picture looks sharp on a screen of high density.
const SharpScale = 2

// Poster draws a moment of a run as its poster, at SharpScale.
func Poster(m *poster.Moment) ([]byte, error) {
	return PNG(m.Draw(poster.Width, poster.Height), poster.Width, poster.Height, SharpScale)
}

func (c *canvas) encode() ([]byte, error) {
	var b bytes.Buffer
	err := png.Encode(&b, paletted(c.image))
	return b.Bytes(), err
}

// paletted reduces a picture to its 256 most frequent colours. Rarer colours are at the edges of lines and letters,
// where the nearest colour is good enough. So the file is half as large, and is made in half the time.
func paletted(from *image.RGBA) *image.Paletted {
	type run struct { // a sequence of pixels with the same colour
		color.RGBA
		end int
	}
	var runs []run
	counts := map[color.RGBA]int{}
	pixel := func(i int) color.RGBA {
		return color.RGBA{from.Pix[4*i], from.Pix[4*i+1], from.Pix[4*i+2], from.Pix[4*i+3]}
	}
	for i, n := 0, len(from.Pix)/4; i < n; {
		c, start := pixel(i), i
		for i < n && pixel(i) == c {
			i++
		}
		runs = append(runs, run{c, i})
		counts[c] += i - start
	}
	order := slices.SortedFunc(maps.Keys(counts), func(a, b color.RGBA) int {
		return cmp.Or(counts[b]-counts[a], int(a.R)-int(b.R), int(a.G)-int(b.G), int(a.B)-int(b.B))
	})
	to := image.NewPaletted(from.Rect, nil)
	for _, c := range order[:min(len(order), 256)] {
		to.Palette = append(to.Palette, c)
	}
	indexes := map[color.RGBA]uint8{}
	for _, c := range order {
		indexes[c] = uint8(to.Palette.Index(c))
	}
	at := 0
	for _, r := range runs {
		for index := indexes[r.RGBA]; at < r.end; at++ {
			to.Pix[at] = index
		}
	}
	return to
}

// draw draws shapes with their origin at x, y. The meaning of a shape's numbers depends on its scene.Op.
func (c *canvas) draw(shapes []scene.Shape, x, y, scale float64) {
	c.Push()
	c.Translate(x, y)
	c.Scale(scale, scale)
	texts := c.image // the part of the picture that texts may cover
	for i := range shapes {
		s := &shapes[i]
		n := s.N
		switch s.Op {
		case scene.OpLine:
			if from, to := partBetween(n[0], n[2], -x/scale-lineMargin, (float64(c.Width())-x)/scale+lineMargin); from <= to {
				dx, dy := n[2]-n[0], n[3]-n[1]
				c.DrawLine(n[0]+from*dx, n[1]+from*dy, n[0]+to*dx, n[1]+to*dy)
			}
		case scene.OpCurve:
			c.MoveTo(n[0], n[1])
			c.QuadraticTo(n[2], n[3], n[4], n[5])
		case scene.OpPoly:
			for i := 0; i+1 < len(n); i += 2 {
				c.LineTo(n[i], n[i+1])
			}
			if s.Closed {
				c.ClosePath()
			}
		case scene.OpCircle:
			c.DrawCircle(n[0], n[1], n[2])
			c.ClosePath()
		case scene.OpArc:
			c.DrawArc(n[0], n[1], n[2], n[3], n[4])
		case scene.OpRect:
			c.DrawRoundedRectangle(n[0], n[1], n[2], n[3], min(n[4], n[2]/2, n[3]/2))
		case scene.OpLabel:
			c.label(texts, s, x+n[0]*scale, y+n[1]*scale, scale)
			continue
		case scene.OpClip:
			c.DrawRectangle(n[0], n[1], n[2], n[3])
			c.Clip()
			box := image.Rect(int(x+n[0]*scale), int(y+n[1]*scale), int(math.Ceil(x+(n[0]+n[2])*scale)), int(math.Ceil(y+(n[1]+n[3])*scale)))
			texts = c.image.SubImage(box).(*image.RGBA)
			continue
		case scene.OpUnclip:
			c.ResetClip()
			texts = c.image
			continue
		default:
			continue
		}
		c.paint(s, scale)
	}
	c.Pop()
}

// lineMargin is how far lines are drawn beyond the left and the right edge. In a diagram, a message that was sent an hour ago
// begins millions of pixels to the left. Each of its dashes would cost time and memory, also outside of the picture.
const lineMargin = 16

// partBetween returns which part of the way from a to b lies between low and high. 0 means a, and 1 means b. If no part
// lies there, from is larger than to.
func partBetween(a, b, low, high float64) (from, to float64) {
	if a == b {
		return 0, 1
	}
	atLow, atHigh := (low-a)/(b-a), (high-a)/(b-a)
	return max(0, min(atLow, atHigh)), min(1, max(atLow, atHigh))
}

// paint fills and strokes the current path.
func (c *canvas) paint(s *scene.Shape, scale float64) {
	style := &s.Style
	if style.Fill != 0 && s.Op != scene.OpLine {
		c.SetColor(withAlpha(style.Fill, s.Alpha))
		c.FillPreserve()
	}
	if style.Stroke != 0 && style.Width > 0 {
		c.SetColor(withAlpha(style.Stroke, s.Alpha))
		c.SetLineWidth(float64(style.Width) * scale)
		c.SetDash()
		if style.DashOn > 0 {
			c.SetDash(float64(style.DashOn)*scale, float64(style.DashOff)*scale)
		}
		c.SetLineCapButt()
		if style.Round {
			c.SetLineCapRound()
		}
		c.StrokePreserve()
	}
	c.ClearPath()
}

// label writes a text. Its stroke is a halo behind the letters.
func (c *canvas) label(to *image.RGBA, s *scene.Shape, x, y, scale float64) {
	style := &s.Style
	face, size := typeface{style.Mono, style.Bold}, float64(style.Size)*scale
	switch style.Align {
	case scene.Middle:
		x -= c.width(s.Text, size, face) / 2
	case scene.End:
		x -= c.width(s.Text, size, face)
	}
	if style.Stroke != 0 {
		const directions = 8
		for i := range directions {
			sin, cos := math.Sincos(2 * math.Pi * float64(i) / directions)
			r := float64(style.Width) / 2 * scale
			c.write(to, s.Text, x+r*cos, y+r*sin, size, face, withAlpha(style.Stroke, s.Alpha))
		}
	}
	c.write(to, s.Text, x, y, size, face, withAlpha(style.Fill, s.Alpha))
}
