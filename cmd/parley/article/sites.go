package article

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// checkScriptSite returns an error if the page loads embed.js from another site than a <parley-play>. The script that arrives
// first defines the element, and plays only the figures of its own site.
func (p *Page) checkScriptSite(m *Mention) error {
	src, err := url.Parse(m.RawAddress)
	if err != nil || src.Host == "" && !isHTML(src.Path) {
		return nil // a path such as /s/ID is on the script's site, whichever that is
	}

	ownHost := ""
	if page, err := url.Parse(p.Name); err == nil {
		ownHost = page.Host
	}
	figureHost := cmp.Or(src.Host, ownHost)

	// Beside an exported figure, the page's own script comes from that export, and not from a Parley site.
	isExported := func(other Mention) bool {
		u, err := url.Parse(other.RawAddress)
		return err == nil && other.isFigure() && isHTML(u.Path)
	}
	isBesideExport := !isExported(*m) && slices.ContainsFunc(p.Mentions, isExported)
	namesOneSite := len(p.scriptHosts) == 1 && !isBesideExport

	for _, host := range p.scriptHosts {
		host = cmp.Or(host, ownHost)

		// A file does not tell where it will be published, so the only site that it names may be its own.
		mayBeOwn := (host == "" || figureHost == "") && namesOneSite
		if !strings.EqualFold(host, figureHost) && !mayBeOwn {
			const own = "the page's own site"
			return fmt.Errorf("this figure is on %s, but the page loads embed.js from %s; take the script and all figures from one site",
				cmp.Or(figureHost, own), cmp.Or(host, own))
		}
	}
	return nil
}
