package links

import (
	"context"
	"fmt"
	"html"
	"net/url"
	"path"
	"regexp"
	"strings"

	"parley/consensus/catalog/library"
	"parley/server/internal/respond"
	"parley/server/picture/poster"
)

// pictureWithLook matches the quoted address of a picture with parameters, which a file server would ignore.
var pictureWithLook = regexp.MustCompile(`"/s/([\w-]+)\.svg\?([^"]+)"`)

// StaticFiles returns, by path, what a [Handler] serves without a store: the page and the pictures of each scenario, and
// poster.svg. Pages of the site that show pictures with parameters are returned too, changed to refer to files.
// names and read give the site's files. siteURL may be "".
func StaticFiles(ctx context.Context, names []string, read func(name string) []byte, siteURL string) (map[string][]byte, error) {
	playground, err := respond.ParsePage("the playground", read("index.html"), pageSlots...)
	if err != nil {
		return nil, err
	}

	files := map[string][]byte{"poster.svg": poster.PlaceholderSVG()}
	for _, scenario := range library.All() {
		name := "s/" + scenario.Name
		run, _ := FindScenario(scenario.Name)
		files[name+".html"] = run.fillPlayground(playground, run.previewTags(siteURL, scenario.Name, Look{}))
		if files[name+".svg"], err = drawPoster(ctx, run, Look{}); err == nil {
			files[name+".png"], err = drawCard(ctx, run, Look{})
		}
		if err != nil {
			return nil, fmt.Errorf("draw %s: %w", name, err)
		}
	}

	for _, name := range names {
		if path.Ext(name) != ".html" {
			continue
		}
		page := string(read(name))
		for _, m := range pictureWithLook.FindAllStringSubmatch(page, -1) {
			run, _ := FindScenario(m[1])
			query, _ := url.ParseQuery(html.UnescapeString(m[2]))
			look, err := ParseLook(query)

			// A file server ignores the query, so each look needs a file name of its own.
			picture := "s/" + m[1] + "." + longestID([]byte(m[2]))[:idLengthMin] + ".svg"
			if err == nil {
				files[picture], err = drawPoster(ctx, run, look)
			}
			if err != nil {
				return nil, fmt.Errorf("draw %s for %s: %w", m[0], name, err)
			}

			page = strings.ReplaceAll(page, m[0], `"/`+picture+`"`)
			files[name] = []byte(page)
		}
	}
	return files, nil
}
