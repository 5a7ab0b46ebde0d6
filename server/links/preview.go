package links

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"golang.org/x/sync/errgroup"

	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/server/picture/poster"
	"parley/web/texts"
)

// previewVariant is one of the forms in which a run's [poster.Preview] is drawn.
type previewVariant struct {
	size        poster.PreviewSize
	theme, lang string
}

// previews are the variants by their extension, as in /s/ID.wide-dark-en.svg. They are part of the path, so that a file
// server can tell them apart.
var previews = func() map[string]previewVariant {
	variants := map[string]previewVariant{}
	for name, size := range poster.PreviewSizes() {
		for _, theme := range []string{"light", "dark"} {
			for _, lang := range texts.Codes() {
				variants[name+"-"+theme+"-"+lang+".svg"] = previewVariant{size, theme, lang}
			}
		}
	}
	return variants
}()

// withPreview returns the look of a preview, without the parameters that do not affect it.
func (l Look) withPreview(v previewVariant) Look {
	l.previewSize, l.Theme, l.Lang = v.size, v.theme, v.lang
	l.Width, l.Mode, l.Loop, l.Detail, l.Poster = "", "", "", "", ""
	return l
}

// exportedPreview is the path of an exported page's previews, without their extensions.
const exportedPreview = "preview"

// drawExportedPreviews returns, by path, the previews that an exported figure with this look may ask for. It returns nil
// if the run has no animated preview. The page then keeps its picture while it loads.
func drawExportedPreviews(ctx context.Context, run Run, look Look) map[string][]byte {
	if look.Mode != "play" && run.End > 0 {
		look.Until = cmp.Or(look.Until, scenario.FormatSpan(run.End))
	}
	hasOneLanguage := slices.Contains(texts.Codes(), look.Lang)

	files := map[string][]byte{}
	for extension, v := range previews {
		if !v.size.IsFigure || v.theme != cmp.Or(look.Theme, v.theme) || hasOneLanguage && v.lang != look.Lang {
			continue
		}
		svg, err := drawPoster(ctx, run, look.withPreview(v))
		if err != nil || !bytes.Contains(svg, []byte(`class="live"`)) {
			return nil
		}
		files["/"+exportedPreview+"."+extension] = svg
	}
	return files
}

// StaticPreviews returns all previews of built-in scenarios by path, compressed with gzip. The page inflates them.
func StaticPreviews(ctx context.Context, scenarios []library.Entry) (map[string][]byte, error) {
	files := map[string][]byte{}
	var mu sync.Mutex
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, entry := range scenarios {
		run, _ := FindScenario(entry.Name)
		for extension, variant := range previews {
			group.Go(func() error {
				name := "s/" + entry.Name + "." + extension
				svg, err := drawPoster(ctx, run, Look{}.withPreview(variant))
				if err != nil {
					return fmt.Errorf("draw %s: %w", name, err)
				}
				svg = compress(svg)
				mu.Lock()
				defer mu.Unlock()
				files[name] = svg
				return nil
			})
		}
	}
	return files, group.Wait()
}

func compress(data []byte) []byte {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, _ = w.Write(data) // writing to a buffer cannot fail
	_ = w.Close()
	return b.Bytes()
}
