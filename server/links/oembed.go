package links

import (
	"math"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"parley/consensus/phrase"
	"parley/consensus/replay"
	"parley/server/answer"
	"parley/server/poster"
)

// The sizes of an embedded figure in CSS pixels. Its height is what its parts need, unless the request asks for less.
const (
	embedWidth   = 640
	embedSizeMin = 120 // the smallest maxwidth and maxheight
)

// oembedCacheSeconds is how long other sites may cache an oEmbed answer.
const oembedCacheSeconds = 24 * 60 * 60

// richAnswer is an oEmbed answer (oembed.com, section 2.3.4.4).
type richAnswer struct {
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
		return answer.Refuse(http.StatusNotImplemented, "oEmbed is answered as JSON here (format=json).")
	}
	maxSize := [2]int{embedWidth, math.MaxInt} // width and height
	for i, name := range []string{"maxwidth", "maxheight"} {
		if s := query.Get(name); s != "" {
			n, err := strconv.Atoi(s)
			if err != nil || n < embedSizeMin {
				return answer.Refuse(http.StatusBadRequest, phrase.Format("{1} is a number of pixels, at least {2}.", name, embedSizeMin))
			}
			maxSize[i] = min(maxSize[i], n)
		}
	}
	if query.Get("url") == "" {
		return answer.Refuse(http.StatusBadRequest, "oEmbed needs the address to embed (url=…).")
	}
	origin := h.config.Address.OriginOf(r)
	address, err := url.Parse(query.Get("url"))
	if err != nil || address.Scheme+"://"+address.Host != origin || address.User != nil {
		return answer.Refuse(http.StatusNotFound, phrase.Format("The address to embed is not of this site ({1}).", origin))
	}
	look, err := ParseLook(address.Query())
	if err != nil {
		return answer.Refuse(http.StatusNotFound, answer.Sentence(err))
	}
	embedded, err := h.embeddingOf(r, address, look)
	if err != nil {
		return err
	}
	run := embedded.run.translated(look.Lang)
	if run.needsEngineFile() {
		return answer.Refuse(http.StatusNotFound, phrase.Format("This run cannot be embedded: {1}.", errNoFigure))
	}
	width := maxSize[0]
	height := min(maxSize[1], poster.FigureHeight(&run.Script, look.WithScenarioView(&run).View, look.Mode == "play", width))
	iframe := answer.Tag("iframe", "src", origin+embedded.pagePath, "title", run.Title,
		"width", strconv.Itoa(width), "height", strconv.Itoa(height), "loading", "lazy", "style", "border:0;max-width:100%")
	answer.AllowAnyOrigin(w.Header())
	return h.sendAnswer(w, r, answer.JSON, answer.MustJSON(richAnswer{
		Version: "1.0", Type: "rich", Title: run.Title, ProviderName: "Parley", ProviderURL: origin + "/", CacheAge: oembedCacheSeconds,
		HTML: strings.TrimSpace(iframe) + "</iframe>", Width: width, Height: height,
		ThumbnailURL: origin + embedded.thumbnailPath, ThumbnailWidth: poster.Width, ThumbnailHeight: poster.Height,
	}), "public, max-age=3600")
}

// embedding is a run, with the paths of its page for iframes and of its picture.
type embedding struct {
	run                     Run
	pagePath, thumbnailPath string
}

// embeddingOf finds the run of a short or a full link of this site. The error is an *answer.Refusal.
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
		return embedding{}, answer.Refuse(http.StatusNotFound, "There is no run at this address that could be embedded.")
	}
	run, err := h.runOfLink(r, link)
	e := embedding{run, withQuery("/embed", params) + "#" + run.Link, "/poster.svg"}
	if name := run.scenarioName(); name != "" {
		e.thumbnailPath = "/s/" + name + ".svg"
	}
	return e, err
}

// runOfLink returns the run of a full link; the error is an *answer.Refusal.
func (h *Handler) runOfLink(r *http.Request, link string) (Run, error) {
	if a, err := replay.ParseAddress(link); err == nil && a.Scenario != "" {
		if run, ok := h.config.FindScenario(a.Scenario); ok {
			return run, nil
		}
	}
	return h.readRun(r, link, http.StatusNotFound, "The link does not hold a recording: {1}.")
}
