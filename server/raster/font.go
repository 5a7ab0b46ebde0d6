package raster

import (
	"image"
	"image/color"
	"image/draw"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/gomono"
	"golang.org/x/image/font/gofont/gomonobold"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
)

// typeface selects the font of a text.
type typeface struct{ mono, bold bool }

// builtinFonts are the fonts in this program. They have Latin, Greek and Cyrillic letters.
var builtinFonts = sync.OnceValue(func() map[typeface]*sfnt.Font {
	all := map[typeface]*sfnt.Font{}
	for style, b := range map[typeface][]byte{{}: goregular.TTF, {bold: true}: gobold.TTF, {mono: true}: gomono.TTF, {true, true}: gomonobold.TTF} {
		f, err := opentype.Parse(b)
		if err != nil {
			panic(err) // the fonts are compiled in, so they are valid
		}
		all[style] = f
	}
	return all
})

// systemFont returns the system's font for letters that the built-in fonts lack, or nil.
func systemFont(style typeface) *sfnt.Font {
	if style.bold {
		return systemBold()
	}
	return systemRegular()
}

var (
	systemRegular = sync.OnceValue(func() *sfnt.Font { return findSystemFont("Regular") })
	systemBold    = sync.OnceValue(func() *sfnt.Font { return findSystemFont("Bold") })
)

// cjkFontFiles are the files in which systems have fonts with Chinese, Japanese and Korean letters. WEIGHT is replaced
// by Regular or Bold.
var cjkFontFiles = []string{
	"NotoSansCJK-WEIGHT.ttc", "NotoSansCJK*-WEIGHT.otf", "NotoSansSC*.[ot]tf", "SourceHanSans*-WEIGHT.*", "wqy-*.ttc", // Linux
	"Hiragino Sans GB.ttc", "STHeiti Medium.ttc", // macOS
	"msyh.tt[cf]", // Windows
}

// findSystemFont returns the first of cjkFontFiles that the system has, or nil.
func findSystemFont(weight string) *sfnt.Font {
	folders := []string{"/usr/share/fonts", "/usr/local/share/fonts", "/System/Library/Fonts", "/Library/Fonts", `C:\Windows\Fonts`}
	if home, err := os.UserHomeDir(); err == nil {
		folders = append(folders, home+"/.local/share/fonts", home+"/.fonts", home+"/Library/Fonts")
	}
	for _, name := range cjkFontFiles {
		for _, folder := range folders {
			for _, below := range []string{"", "*", "*/*"} {
				files, _ := filepath.Glob(filepath.Join(folder, below, strings.Replace(name, "WEIGHT", weight, 1)))
				for _, file := range files {
					if f := openFont(file); f != nil {
						return f
					}
				}
			}
		}
	}
	return nil
}

// openFont returns the font of a file, or nil.
func openFont(name string) *sfnt.Font {
	file, err := os.Open(name) // stays open: glyphs are read when they are needed
	if err != nil {
		return nil
	}
	all, err := opentype.ParseCollectionReaderAt(file)
	if err != nil {
		_ = file.Close()
		return nil
	}
	return simplifiedChinese(all)
}

// simplifiedChinese returns the font of a collection for simplified Chinese, or else its first font. Japanese fonts
// write some characters differently.
func simplifiedChinese(all *opentype.Collection) *sfnt.Font {
	var best *sfnt.Font
	for i := range all.NumFonts() {
		f, err := all.Font(i)
		if err != nil {
			continue
		}
		if name, _ := f.Name(nil, sfnt.NameIDFamily); best == nil || strings.HasSuffix(name, " SC") && !strings.Contains(name, "Mono") {
			best = f
		}
	}
	return best
}

// Readable reports whether each character of a text is in one of the fonts.
func Readable(text string) bool {
	var b sfnt.Buffer
	for _, c := range text {
		if fontOf(&b, c, typeface{}) == nil {
			return false
		}
	}
	return true
}

// fontOf returns the font that has a character, or nil.
func fontOf(b *sfnt.Buffer, c rune, style typeface) *sfnt.Font {
	for _, f := range []*sfnt.Font{builtinFonts()[style], builtinFonts()[typeface{}], systemFont(style)} {
		if f == nil {
			continue
		}
		if i, err := f.GlyphIndex(b, c); err == nil && i != 0 {
			return f
		}
	}
	return nil
}

// writer draws texts. It is not safe for concurrent use.
type writer struct {
	buffer sfnt.Buffer
	faces  map[faceKey]font.Face
}

// faceKey is a font in a size.
type faceKey struct {
	font *sfnt.Font
	size float64
}

// eachGlyph calls f with each character and its face. It skips characters that no font has.
func (w *writer) eachGlyph(text string, size float64, style typeface, f func(font.Face, rune)) {
	for _, c := range text {
		from := fontOf(&w.buffer, c, style)
		if from == nil {
			continue
		}
		if w.faces == nil {
			w.faces = map[faceKey]font.Face{}
		}
		face := w.faces[faceKey{from, size}]
		if face == nil {
			var err error
			if face, err = opentype.NewFace(from, &opentype.FaceOptions{Size: size, DPI: 72}); err != nil {
				continue
			}
			w.faces[faceKey{from, size}] = face
		}
		f(face, c)
	}
}

// width returns the width of a text in pixels.
func (w *writer) width(text string, size float64, style typeface) float64 {
	var all fixed.Int26_6
	w.eachGlyph(text, size, style, func(face font.Face, c rune) {
		advance, _ := face.GlyphAdvance(c)
		all += advance
	})
	return float64(all) / 64
}

// write draws a text that begins at x, with its baseline at y.
func (w *writer) write(to draw.Image, text string, x, y, size float64, style typeface, colour color.Color) {
	dot := fixed.Point26_6{X: fixed.Int26_6(x * 64), Y: fixed.Int26_6(y * 64)}
	w.eachGlyph(text, size, style, func(face font.Face, c rune) {
		place, mask, at, advance, ok := face.Glyph(dot, c)
		if ok {
			draw.DrawMask(to, place, image.NewUniform(colour), image.Point{}, mask, at, draw.Over)
		}
		dot.X += advance
	})
}
