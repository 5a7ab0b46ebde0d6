package raster

import (
	"image"
	"image/color"
	"image/draw"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/gomono"
	"golang.org/x/image/font/gofont/gomonobold"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
	"golang.org/x/text/unicode/norm"
)

// typeface selects the font of a text.
type typeface struct{ mono, bold bool }

// builtinFonts are the fonts in this program. They have Latin, Greek and Cyrillic letters.
var builtinFonts = sync.OnceValue(func() map[typeface]*sfnt.Font {
	all := map[typeface]*sfnt.Font{}
	for style, b := range map[typeface][]byte{
		{}:                       goregular.TTF,
		{bold: true}:             gobold.TTF,
		{mono: true}:             gomono.TTF,
		{mono: true, bold: true}: gomonobold.TTF,
	} {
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
	find := systemRegular
	if style.bold {
		find = systemBold
	}
	f, _ := find()
	return f
}

// SystemFontFiles returns the files outside this program on which its pictures depend.
func SystemFontFiles() []string {
	_, regular := systemRegular()
	_, bold := systemBold()
	return slices.DeleteFunc([]string{regular, bold}, func(file string) bool { return file == "" })
}

var (
	systemRegular = sync.OnceValues(func() (*sfnt.Font, string) { return findSystemFont("Regular") })
	systemBold    = sync.OnceValues(func() (*sfnt.Font, string) { return findSystemFont("Bold") })
)

// cjkFontFiles are the files in which systems have fonts with Chinese, Japanese and Korean letters. WEIGHT is replaced
// by Regular or Bold.
var cjkFontFiles = []string{
	"NotoSansCJK-WEIGHT.ttc", "NotoSansCJK*-WEIGHT.otf", "NotoSansSC*.[ot]tf", "SourceHanSans*-WEIGHT.*", "wqy-*.ttc", // Linux
	"Hiragino Sans GB.ttc", "STHeiti Medium.ttc", // macOS
	"msyh.tt[cf]", // Windows
}

// findSystemFont returns the first of cjkFontFiles that the system has and its path, or nil and "".
func findSystemFont(weight string) (*sfnt.Font, string) {
	folders := []string{
		"/usr/share/fonts", "/usr/local/share/fonts", "/System/Library/Fonts", "/Library/Fonts", `C:\Windows\Fonts`,
	}
	if home, err := os.UserHomeDir(); err == nil {
		folders = append(folders, home+"/.local/share/fonts", home+"/.fonts", home+"/Library/Fonts")
	}
	for _, name := range cjkFontFiles {
		for _, folder := range folders {
			for _, subfolder := range []string{"", "*", "*/*"} {
				files, _ := filepath.Glob(filepath.Join(folder, subfolder, strings.Replace(name, "WEIGHT", weight, 1)))
				for _, file := range files {
					if f := openFont(file); f != nil {
						return f, file
					}
				}
			}
		}
	}
	return nil, ""
}

// openFont returns the font of a file, or nil.
func openFont(name string) *sfnt.Font {
	file, err := os.Open(name) // stays open: glyphs are read when they are needed
	if err != nil {
		return nil
	}
	collection, err := opentype.ParseCollectionReaderAt(file)
	if err != nil {
		_ = file.Close()
		return nil
	}
	return pickSimplifiedChinese(collection)
}

// pickSimplifiedChinese returns the font of a collection for simplified Chinese, or else its first font. Japanese fonts
// write some characters differently.
func pickSimplifiedChinese(collection *opentype.Collection) *sfnt.Font {
	var best *sfnt.Font
	for i := range collection.NumFonts() {
		f, err := collection.Font(i)
		if err != nil {
			continue
		}
		family, _ := f.Name(nil, sfnt.NameIDFamily)
		isPreferred := strings.HasSuffix(family, " SC") && !strings.Contains(family, "Mono")
		if best == nil || isPreferred {
			best = f
		}
	}
	return best
}

// HasGlyphs reports whether each character of a text is in one of the fonts.
func HasGlyphs(text string) bool { return MissingGlyphs(text) == "" }

// MissingGlyphs returns the characters of a text that no font has, each once. A picture leaves them out.
func MissingGlyphs(text string) (missing string) {
	var b sfnt.Buffer
	for _, c := range drawable(text) {
		if fontOf(&b, c, typeface{}) == nil && !strings.ContainsRune(missing, c) {
			missing += string(c)
		}
	}
	return missing
}

// drawable returns a text that looks the same, in characters that fonts have: accents are joined with their letters, all
// spaces are plain ones, and invisible characters are dropped.
func drawable(text string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case unicode.In(c, unicode.Cf, unicode.Variation_Selector):
			return -1
		case unicode.IsSpace(c):
			return ' '
		}
		return c
	}, norm.NFC.String(text))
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

// unitsPerPixel converts between pixels and fixed.Int26_6.
const unitsPerPixel = 64

// textDrawer measures and draws texts. It is not safe for concurrent use.
type textDrawer struct {
	buffer sfnt.Buffer
	faces  map[faceKey]font.Face
}

// faceKey is a font in a size.
type faceKey struct {
	font *sfnt.Font
	size float64
}

// eachGlyph calls visit with each character and its face. It skips characters that no font has.
func (w *textDrawer) eachGlyph(text string, size float64, style typeface, visit func(font.Face, rune)) {
	for _, c := range drawable(text) {
		glyphFont := fontOf(&w.buffer, c, style)
		if glyphFont == nil {
			continue
		}
		if w.faces == nil {
			w.faces = map[faceKey]font.Face{}
		}
		face := w.faces[faceKey{glyphFont, size}]
		if face == nil {
			var err error
			if face, err = opentype.NewFace(glyphFont, &opentype.FaceOptions{Size: size, DPI: 72}); err != nil {
				continue
			}
			w.faces[faceKey{glyphFont, size}] = face
		}
		visit(face, c)
	}
}

// measureText returns the width of a text in pixels.
func (w *textDrawer) measureText(text string, size float64, style typeface) float64 {
	var total fixed.Int26_6
	w.eachGlyph(text, size, style, func(face font.Face, c rune) {
		advance, _ := face.GlyphAdvance(c)
		total += advance
	})
	return float64(total) / unitsPerPixel
}

// drawText draws a text that begins at x, with its baseline at y.
func (w *textDrawer) drawText(dst draw.Image, text string, x, y, size float64, style typeface, color color.Color) {
	dot := fixed.Point26_6{X: fixed.Int26_6(x * unitsPerPixel), Y: fixed.Int26_6(y * unitsPerPixel)}
	w.eachGlyph(text, size, style, func(face font.Face, c rune) {
		bounds, mask, maskOrigin, advance, ok := face.Glyph(dot, c)
		if ok {
			draw.DrawMask(dst, bounds, image.NewUniform(color), image.Point{}, mask, maskOrigin, draw.Over)
		}
		dot.X += advance
	})
}
