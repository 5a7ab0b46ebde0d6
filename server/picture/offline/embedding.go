package offline

import (
	"compress/gzip"
	"encoding/base64"
	"io"
	"slices"
	"strconv"
	"strings"

	"parley/internal/markup"
	"parley/web/render/export/snippet"
)

// coverTemplate is the HTML that the iframe shows until the reader starts the figure: a link to the figure's file. A script
// decompresses the narrow and the wide picture into the link. gzip makes them ten times smaller. If the article forbids
// scripts, the link shows the title instead.
const coverTemplate = `<style>a{position:fixed;inset:0;font:14px system-ui}` +
	`a>svg{position:absolute;inset:0;width:100%;height:100%}` +
	`@media(width<560px){a>svg+svg{display:none}}@media(width>=560px){a>svg:first-child{display:none}}` +
	`a::after{content:'\25b6';position:absolute;left:8px;bottom:5px;width:48px;border-radius:8px;` +
	`background:#17191d;color:#fff;box-shadow:0 0 0 1px #fff;line-height:34px;text-align:center}</style>` +
	`<a href='{file}'>{title}</a>` +
	`<script>fetch('data:;base64,{pictures}')` +
	`.then(r=>new Response(r.body.pipeThrough(new DecompressionStream('gzip'))).text())` +
	`.then(t=>document.links[0].innerHTML=t)</script>`

// embedHTML returns one line of HTML that shows the figure in an article. The figure's file must be in the folder of the
// article. It is loaded only after a click.
func (f *Figure) embedHTML(fileName string) string {
	title := markup.EscapePasted(f.Title)
	pictures := base64.StdEncoding.EncodeToString(compress(slices.Concat(f.Narrow.SVG, f.Wide.SVG)))
	placeholders := strings.NewReplacer("{file}", snippet.EscapeParameter(fileName), "{title}", title, "{pictures}", pictures)
	coverHTML := placeholders.Replace(coverTemplate)
	height := snippet.HeightCSS(strconv.Itoa(f.Narrow.Height), strconv.Itoa(f.Wide.Height), "100%")
	return `<div style="position:relative;padding-top:` + height + `">` +
		`<iframe title="` + title + `" style="position:absolute;inset:0;width:100%;height:100%;border:0" ` +
		`srcdoc="` + snippet.EscapeHTML(coverHTML) + `"></iframe></div>`
}

// IsCover reports whether the srcdoc of an iframe comes from the line of HTML that shows a single page.
func IsCover(srcdoc string) bool {
	return strings.Contains(srcdoc, "DecompressionStream") && strings.Contains(srcdoc, "document.links[0]")
}

// CoverPictures returns the SVG documents in such a srcdoc, or "" if they cannot be read.
func CoverPictures(srcdoc string) string {
	const bytesMax = 16 << 20

	_, rest, _ := strings.Cut(srcdoc, "data:;base64,")
	encoded, _, _ := strings.Cut(rest, "'")
	r, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(encoded)))
	if err != nil {
		return ""
	}
	pictures, err := io.ReadAll(io.LimitReader(r, bytesMax))
	if err != nil {
		return ""
	}
	return string(pictures)
}
