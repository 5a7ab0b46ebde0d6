package links

import (
	"fmt"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"parley/consensus/sim/replay"
	"parley/internal/markup"
	"parley/internal/phrase"
	"parley/server/internal/respond"
	"parley/server/picture/poster"
)

// The sizes of an embedded figure in CSS pixels. Its height is what its parts need, unless the request asks for less.
const (
	embedWidth   = 640
	embedSizeMin = 120 // the smallest maxwidth and maxheight
)

// oembedCacheSeconds is how long other sites may cache an oEmbed answer. It may have spent an hour in an HTTP cache before,
// and a removed link's title must be gone within a day.
const oembedCacheSeconds = 23 * 60 * 60

// richResponse is an oEmbed answer (oembed.com, section 2.3.4.4).
type richResponse struct {
	Version         string `json:"version"`
	Type            string `json:"type"`
	Title           string `json:"title"`
	ProviderName    string `json:"provider_name"`
	ProviderURL     string `json:"provider_url"`
	CacheAge        int    `json:"cache_age"` // seconds
	HTML            string `json:"html"`
	Width           int    `json:"width"`
	Height          int    `json:"height"`
	ThumbnailURL    string `json:"thumbnail_url"`
	ThumbnailWidth  int    `json:"thumbnail_width"`
	ThumbnailHeight int    `json:"thumbnail_height"`
}

// serveOEmbed answers GET /oembed?url=…: how to embed the run of a short or a full link of this site.
func (h *Handler) serveOEmbed(w http.ResponseWriter, r *http.Request) error {
	query := r.URL.Query()
	if format := query.Get("format"); format != "" && format != "json" { // section 2.3.2
		return respond.Refuse(http.StatusNotImplemented, "This oEmbed endpoint supports only JSON (format=json).")
	}

	width, err := boundedSize(query, "maxwidth", embedWidth)
	if err != nil {
		return err
	}
	heightMax, err := boundedSize(query, "maxheight", math.MaxInt)
	if err != nil {
		return err
	}

	origin := h.config.Address.OriginOf(r)
	address, err := parseSiteAddress(query.Get("url"), origin)
	if err != nil {
		return err
	}
	look, err := ParseLook(address.Query())
	if err != nil {
		return respond.Refuse(http.StatusNotFound, phrase.Of(err))
	}

	embedded, err := h.embeddingOf(r, address, look)
	if err != nil {
		return err
	}
	run := embedded.run.translated(look.Lang)
	if run.needsEngineFile() {
		return respond.Refuse(http.StatusNotFound, phrase.Format("This run cannot be embedded: {1}.", errNoFigure))
	}

	height := min(heightMax, poster.FigureHeight(&run.Script, look.WithScenarioView(&run).View, look.Mode == "play", width))
	respond.AllowAnyOrigin(w.Header())
	response := embedded.toRichResponse(origin, run.Title, width, height)
	response.ThumbnailWidth, response.ThumbnailHeight = thumbnailSize(width, heightMax)
	return h.sendResponse(w, r, respond.JSON, respond.MustJSON(response), "public, max-age=3600")
}

// thumbnailSize returns the size of a poster that is scaled down to fit, as section 2.3.4 requires. A poster is an SVG,
// so one file serves for all sizes.
func thumbnailSize(widthMax, heightMax int) (width, height int) {
	width = min(widthMax, min(heightMax, poster.Height)*poster.Width/poster.Height)
	return width, width * poster.Height / poster.Width
}

// boundedSize returns size, or the value of the named parameter if that is smaller. The error is a *respond.Refusal.
func boundedSize(query url.Values, name string, size int) (int, error) {
	if query.Get(name) == "" {
		return size, nil
	}
	bound, err := strconv.Atoi(query.Get(name))
	if err != nil || bound < embedSizeMin {
		return 0, respond.Refuse(http.StatusBadRequest,
			phrase.Format("{1} must be a number of pixels, at least {2}.", name, embedSizeMin))
	}
	return min(size, bound), nil
}

// parseSiteAddress parses the address to embed, which must be on this site, and returns it with its path from the site's
// root. The error is a *respond.Refusal.
func parseSiteAddress(text, origin string) (*url.URL, error) {
	if text == "" {
		return nil, respond.Refuse(http.StatusBadRequest, "oEmbed needs the URL to embed (url=…).")
	}
	address, err := url.Parse(text)
	if err == nil && address.User == nil {
		path, ok := strings.CutPrefix(address.Scheme+"://"+address.Host+address.Path, origin)
		if address.Path = path; ok && (path == "" || path[0] == '/') {
			return address, nil
		}
	}
	return nil, respond.Refuse(http.StatusNotFound, phrase.Format("The URL to embed is not on this site ({1}).", origin))
}

// embedding is a run, with the paths of its page for iframes and of its picture.
type embedding struct {
	run                     Run
	pagePath, thumbnailPath string
}

// toRichResponse returns the oEmbed answer with an iframe of this size in CSS pixels. Some site generators put that
// iframe into the source of an article.
func (e *embedding) toRichResponse(origin, title string, width, height int) richResponse {
	iframe := fmt.Sprintf(`<iframe src="%s" title="%s" width="%d" height="%d" loading="lazy" style="border:0;max-width:100%%"></iframe>`,
		markup.Escape(origin+e.pagePath), markup.EscapePasted(title), width, height)
	return richResponse{
		Version: "1.0", Type: "rich", Title: title,
		ProviderName: "Parley", ProviderURL: origin + "/", CacheAge: oembedCacheSeconds,
		HTML: iframe, Width: width, Height: height,
		ThumbnailURL: origin + e.thumbnailPath,
	}
}

// embeddingOf finds the run of a short or a full link of this site. The error is a *respond.Refusal.
func (h *Handler) embeddingOf(r *http.Request, address *url.URL, look Look) (embedding, error) {
	params := look.Query()
	if id, ok := strings.CutPrefix(address.Path, "/s/"); ok {
		run, err := h.findRun(r, id)
		thumbnail := withQuery("/s/"+id+".svg", params)
		params.Set("s", id)
		return embedding{run, withQuery("/embed", params), thumbnail}, err
	}
	link := address.Fragment
	isFrontPage := address.Path == "/" || address.Path == ""
	if !isFrontPage || link == "" || strings.ContainsAny(link, " \n") {
		return embedding{}, respond.Refuse(http.StatusNotFound, "There is no run to embed at this URL.")
	}
	run, err := h.runOfLink(r, link)
	e := embedding{run, withQuery("/embed", params) + "#" + run.Link, "/poster.svg"}
	if name := run.scenarioName(); name != "" {
		e.thumbnailPath = "/s/" + name + ".svg"
	}
	return e, err
}

// runOfLink returns the run of a full link; the error is a *respond.Refusal.
func (h *Handler) runOfLink(r *http.Request, link string) (Run, error) {
	if a, err := replay.ParseAddress(link); err == nil && a.Scenario != "" {
		if run, ok := h.config.FindScenario(a.Scenario); ok {
			return run, nil
		}
	}
	return h.readRun(r, link, http.StatusNotFound, "The link does not contain a recording: {1}.")
}
