package slide

import (
	"cmp"
	"encoding/binary"
	"image"
	"image/color"
	"maps"
	"slices"

	"parley/internal/sorting"
)

// paletteSize is the largest number of colors in a PNG or GIF palette.
const paletteSize = 256

// ReduceColors keeps only the most frequent colors of a picture. Rarer colors are at the edges of lines and letters,
// where the nearest color is good enough. So the file is half as large, and is made in half the time.
func ReduceColors(src *image.RGBA) *image.Paletted {
	runs, pixelsByColor := findColorRuns(src)
	byFrequency := slices.Collect(maps.Keys(pixelsByColor))
	sorting.Func(byFrequency, func(a, b color.RGBA) int {
		return cmp.Or(int(a.A)-int(b.A), // nothing can stand in for transparency
			pixelsByColor[b]-pixelsByColor[a], int(a.R)-int(b.R), int(a.G)-int(b.G), int(a.B)-int(b.B))
	})
	dst := image.NewPaletted(src.Rect, nil)
	for _, c := range byFrequency[:min(len(byFrequency), paletteSize)] {
		dst.Palette = append(dst.Palette, c)
	}
	indexByColor := map[color.RGBA]uint8{}
	for _, c := range byFrequency {
		indexByColor[c] = uint8(dst.Palette.Index(c))
	}
	offset := 0
	for _, r := range runs {
		for index := indexByColor[r.color]; offset < r.end; offset++ {
			dst.Pix[offset] = index
		}
	}
	return dst
}

// colorRun is a sequence of pixels with the same color.
type colorRun struct {
	color color.RGBA
	end   int // the index of the pixel after its last one
}

// findColorRuns splits the pixels of a picture into runs, and counts the pixels of each color.
func findColorRuns(src *image.RGBA) (runs []colorRun, pixelsByColor map[color.RGBA]int) {
	pixelsByColor = map[color.RGBA]int{}
	pixel := func(i int) uint32 { return binary.LittleEndian.Uint32(src.Pix[4*i:]) }
	pixelCount := len(src.Pix) / 4
	for i := 0; i < pixelCount; {
		first, start := pixel(i), i
		for i < pixelCount && pixel(i) == first {
			i++
		}
		color := color.RGBA{uint8(first), uint8(first >> 8), uint8(first >> 16), uint8(first >> 24)}
		runs = append(runs, colorRun{color, i})
		pixelsByColor[color] += i - start
	}
	return runs, pixelsByColor
}
