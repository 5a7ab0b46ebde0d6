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
	embedWidth = 640
	embedMin   = 120 // the smallest maxwidth and maxheight
)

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

// oembed answers GET /oembed?url=…: how to embed the run of a short or a full link of this site.
func (h *Handler) oembed(w http.ResponseWriter, r *http.Request) error {
	q := r.URL.Query()
	if format := q.Get("format"); format != "" && format != "json" { // section 2.3.2
		return answer.Refuse(http.StatusNotImplemented, "oEmbed is answered as JSON here (format=json).")
	}
	size := [2]int{embedWidth, math.MaxInt}
	for i, name := range []string{"maxwidth", "maxheight"} {
		if s := q.Get(name); s != "" {
			n, err := strconv.Atoi(s)
			if err != nil || n < embedMin {
				return answer.Refuse(http.StatusBadRequest, phrase.Format("{1} is a number of pixels, at least {2}.", name, embedMin))
			}
			size[i] = min(size[i], n)
		}
	}
	if q.Get("url") == "" {
		return answer.Refuse(http.StatusBadRequest, "oEmbed needs the address to embed (url=…).")
	}
	origin := h.c.Address.Of(r)
	address, err := url.Parse(q.Get("url"))
	if err != nil || address.Scheme+"://"+address.Host != origin || address.User != nil {
		return answer.Refuse(http.StatusNotFound, phrase.Format("The address to embed is not of this site ({1}).", origin))
	}
	look, err := ParseLook(address.Query())
	if err != nil {
		return answer.Refuse(http.StatusNotFound, answer.Sentence(err))
	}
	e, err := h.embeddingOf(r, address, look)
	if err != nil {
		return err
	}
	run := e.run.translated(look.Lang)
	if run.needsFile() {
		return answer.Refuse(http.StatusNotFound, phrase.Format("This run cannot be embedded: {1}.", errNoFigure))
	}
	width := size[0]
	height := min(size[1], poster.FigureHeight(&run.Script, look.For(&run).View, look.Mode == "play", width))
	iframe := answer.Tag("iframe", "src", origin+e.page, "title", run.Title,
		"width", strconv.Itoa(width), "height", strconv.Itoa(height), "loading", "lazy", "style", "border:0;max-width:100%")
	answer.Share(w.Header())
	return h.serve(w, r, answer.JSON, answer.Object(richAnswer{
		Version: "1.0", Type: "rich", Title: run.Title, ProviderName: "Parley", ProviderURL: origin + "/", CacheAge: 86400,
		HTML: strings.TrimSpace(iframe) + "</iframe>", Width: width, Height: height,
		ThumbnailURL: origin + e.thumbnail, ThumbnailWidth: poster.Width, ThumbnailHeight: poster.Height,
	}), "public, max-age=3600")
}

// embedding is a run, with the paths of its page for iframes and of its picture.
type embedding struct {
	run             Run
	page, thumbnail string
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
	if address.Path != "/" && address.Path != "" || link == "" || strings.ContainsAny(link, " \n") {
		return embedding{}, answer.Refuse(http.StatusNotFound, "There is no run at this address that could be embedded.")
	}
	run, err := h.runOfLink(r, link)
	e := embedding{run, withQuery("/embed", params) + "#" + run.Link, "/poster.svg"}
	if name := run.name(); name != "" {
		e.thumbnail = "/s/" + name + ".svg"
	}
	return e, err
}

// runOfLink returns the run of a full link; the error is an *answer.Refusal.
func (h *Handler) runOfLink(r *http.Request, link string) (Run, error) {
	if a, err := replay.ParseAddress(link); err == nil && a.Scenario != "" {
		if run, ok := h.c.Named(a.Scenario); ok {
			return run, nil
		}
	}
	return h.read(r, link, http.StatusNotFound, "The link does not hold a recording: {1}.")
}
