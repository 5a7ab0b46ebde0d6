// Package raster draws the pictures of package scene as PNG, for programs that show no SVG, such as
// chats. font.go has the fonts, and card.go the picture that a chat shows for a link.
package raster

import (
	"bytes"
	"image"
	"image/color"
	"image/png"
	"math"

	"git.sr.ht/~sbinet/gg"

	"parley/server/picture/poster"
	"parley/web/render/export/slide"
	"parley/web/render/picture/display"
)

// canvas is a picture that is being drawn.
type canvas struct {
	*gg.Context
	image *image.RGBA
	textDrawer
}

func newCanvas(w, h int, background display.RGBA) *canvas {
	c := &canvas{image: image.NewRGBA(image.Rect(0, 0, w, h))}
	c.Context = gg.NewContextForRGBA(c.image)
	c.SetColor(withAlpha(background, 1))
	c.Clear()
	return c
}

// withAlpha returns a color whose opacity is multiplied by alpha, from 0 to 1.
func withAlpha(c display.RGBA, alpha float64) color.Color {
	return color.NRGBA{uint8(c >> 24), uint8(c >> 16), uint8(c >> 8), uint8(float64(c&0xff)*alpha + .5)}
}

// PNG renders a drawing of w by h pixels, enlarged by the factor scale.
func PNG(d display.Drawing, w, h, scale float64) ([]byte, error) {
	c := newCanvas(int(w*scale), int(h*scale), d.Theme.Paper)
	c.drawShapes(d.Shapes, 0, 0, scale)
	return c.encodePNG()
}

// Image is a [slide.Rasterizer].
func Image(d display.Drawing, w, h int, scale float64) *image.RGBA {
	c := newCanvas(w, h, d.Theme.Paper)
	c.drawShapes(d.Shapes, 0, 0, scale)
	return c.image
}

// SharpScale is the scale at which a picture looks sharp on a screen of high density.
const SharpScale = 2

// Poster draws a moment of a run as its poster, at SharpScale.
func Poster(m *poster.Moment) ([]byte, error) {
	return PNG(m.Draw(poster.Width, poster.Height), poster.Width, poster.Height, SharpScale)
}

func (c *canvas) encodePNG() ([]byte, error) {
	var b bytes.Buffer
	err := png.Encode(&b, slide.ReduceColors(c.image))
	return b.Bytes(), err
}

// drawShapes draws shapes with their origin at x, y. The constants of display.Op document the arguments of each shape.
func (c *canvas) drawShapes(shapes []display.Shape, x, y, scale float64) {
	c.Push()
	c.Translate(x, y)
	c.Scale(scale, scale)

	labelArea := c.image // the part of the picture that labels may cover
	labelX := 0.
	for i := range shapes {
		shape := &shapes[i]
		args := shape.Operands
		switch shape.Op {
		case display.OpLine:
			x1, y1, x2, y2 := args[0], args[1], args[2], args[3]
			left, right := -x/scale-lineMargin, (float64(c.Width())-x)/scale+lineMargin
			if from, to := clipSegment(x1, x2, left, right); from <= to {
				dx, dy := x2-x1, y2-y1
				c.DrawLine(x1+from*dx, y1+from*dy, x1+to*dx, y1+to*dy)
			}
		case display.OpCurve:
			c.MoveTo(args[0], args[1])
			c.QuadraticTo(args[2], args[3], args[4], args[5])
		case display.OpPoly:
			for i := 0; i+1 < len(args); i += 2 {
				c.LineTo(args[i], args[i+1])
			}
			if shape.Closed {
				c.ClosePath()
			}
		case display.OpCircle:
			c.DrawCircle(args[0], args[1], args[2])
			c.ClosePath()
		case display.OpArc:
			c.DrawArc(args[0], args[1], args[2], args[3], args[4])
		case display.OpRect:
			width, height, radius := args[2], args[3], args[4]
			c.DrawRoundedRectangle(args[0], args[1], width, height, min(radius, width/2, height/2))
		case display.OpLabel:
			if shape.Style.Continues && i > 0 {
				labelX += c.labelWidth(&shapes[i-1], scale)
			} else {
				labelX = x + args[0]*scale
			}
			c.drawLabel(labelArea, shape, labelX, y+args[1]*scale, scale)
			continue
		case display.OpClip:
			left, top, width, height := args[0], args[1], args[2], args[3]
			c.DrawRectangle(left, top, width, height)
			c.Clip()
			box := image.Rect(int(x+left*scale), int(y+top*scale),
				int(math.Ceil(x+(left+width)*scale)), int(math.Ceil(y+(top+height)*scale)))
			labelArea = c.image.SubImage(box).(*image.RGBA)
			continue
		case display.OpUnclip:
			c.ResetClip()
			labelArea = c.image
			continue
		default:
			continue
		}
		c.paintPath(shape, scale)
	}
	c.Pop()
}

// lineMargin is how far lines are drawn beyond the left and the right edge. In a timeline, a message that was sent an hour ago
// begins millions of pixels to the left. Each of its dashes would cost time and memory, also outside of the picture.
const lineMargin = 16

// clipSegment returns the part of the segment from a to b that lies between low and high, as fractions: 0 is a, and 1 is b.
// If no part lies there, from is larger than to. If a equals b, nothing is clipped.
func clipSegment(a, b, low, high float64) (from, to float64) {
	if a == b {
		return 0, 1
	}
	atLow, atHigh := (low-a)/(b-a), (high-a)/(b-a)
	return max(0, min(atLow, atHigh)), min(1, max(atLow, atHigh))
}

// paintPath fills and strokes the current path.
func (c *canvas) paintPath(s *display.Shape, scale float64) {
	style := &s.Style
	if style.Fill != 0 && s.Op != display.OpLine {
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
		if style.RoundEnds {
			c.SetLineCapRound()
		}
		c.StrokePreserve()
	}
	c.ClearPath()
}

func (c *canvas) labelWidth(s *display.Shape, scale float64) float64 {
	return c.measureText(s.Text, float64(s.Style.FontSize)*scale, typeface{s.Style.Mono, s.Style.Bold})
}

// drawLabel draws the text of a shape. The stroke is drawn as a halo behind the letters.
func (c *canvas) drawLabel(dst *image.RGBA, s *display.Shape, x, y, scale float64) {
	style := &s.Style
	face := typeface{style.Mono, style.Bold}
	size := float64(style.FontSize) * scale

	switch style.Align {
	case display.Middle:
		x -= c.labelWidth(s, scale) / 2
	case display.End:
		x -= c.labelWidth(s, scale)
	}

	if style.Stroke != 0 {
		const directions = 8
		for i := range directions {
			sin, cos := math.Sincos(2 * math.Pi * float64(i) / directions)
			radius := float64(style.Width) / 2 * scale
			c.drawText(dst, s.Text, x+radius*cos, y+radius*sin, size, face, withAlpha(style.Stroke, s.Alpha))
		}
	}
	c.drawText(dst, s.Text, x, y, size, face, withAlpha(style.Fill, s.Alpha))
}
