package links

import (
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"

	"parley/internal/markup"
	"parley/server/internal/respond"
	"parley/server/picture/raster"
)

var (
	// pageSlots are the places in the playground that are filled: the title, the description,
	// and the meta tags from which chat apps make a preview.
	pageSlots = []respond.Slot{
		{Before: "<title>", After: "</title>"},
		{Before: `<meta name="description" content="`, After: `"`},
		{Before: ">", After: `<meta name="theme-color"`},
	}
	// embedSlots are the places in the page for iframes that are filled: the title, the rest of
	// the head, the run's name, the link to the playground, the poster and its description.
	embedSlots = []respond.Slot{
		{Before: "<title>", After: "</title>"},
		{Before: `<meta name="robots" content="noindex">`},
		{Before: `id="name">`, After: "<"},
		{Before: `id="open" href="`, After: `"`},
		{Before: `id="still" src="`, After: `"`},
		{Before: `alt="`, After: `"`},
	}
)

// recordingTag returns the element that holds a page's run, as a link without #. The page reads the run from it.
func (r *Run) recordingTag() string {
	return metaTag("parley-recording", r.Link)
}

// servePlayground answers GET /s/ID: the playground with the run in it.
func (h *Handler) servePlayground(w http.ResponseWriter, r *http.Request, id string, run Run) error {
	look, err := ParseLook(r.URL.Query())
	if err != nil {
		look = Look{} // show the run even if its parameters are wrong
	}
	run = run.translated(look.Lang) // chats show the title in the language of the link
	origin := h.config.Address.OriginOf(r)
	oembedURL := origin + "/oembed?" + url.Values{"format": {"json"}, "url": {withQuery(origin+"/s/"+id, look.Query())}}.Encode()
	head := run.previewTags(origin, id, look) +
		respond.Tag("link", "rel", "alternate", "type", "application/json+oembed", "title", run.Title, "href", oembedURL)
	if run.scenarioName() == "" { // search engines must not list texts that clients have written
		head += metaTag("robots", "noindex")
	}
	return h.sendResponse(w, r, respond.HTML, run.fillPlayground(h.playgroundTemplate, head), "no-cache")
}

// fillPlayground returns the playground with the run in it, and with more elements in its head.
func (r *Run) fillPlayground(playground respond.Page, head string) []byte {
	return playground.Fill(markup.Escape(r.Title)+" – Parley", markup.Escape(r.Description), "\n"+head+r.recordingTag())
}

// previewTags returns the elements from which chat apps, other sites and the loading page make a preview of a short link.
func (r *Run) previewTags(origin, id string, look Look) string {
	shortLink := origin + "/s/" + id
	address := withQuery(shortLink, look.Query())
	return respond.Tag("link", "rel", "canonical", "href", shortLink) +
		metaTag("parley-preview", "s/"+id) +
		metaTag("og:type", "website") +
		metaTag("og:site_name", "Parley") +
		metaTag("og:title", r.Title) +
		metaTag("og:description", r.Description) +
		metaTag("og:url", address) +
		metaTag("og:image", withQuery(shortLink+".png", look.Query())) +
		metaTag("og:image:type", pictureTypes["png"]) +
		metaTag("og:image:width", strconv.Itoa(raster.CardWidth)) +
		metaTag("og:image:height", strconv.Itoa(raster.CardHeight)) +
		metaTag("og:image:alt", r.Title) +
		metaTag("twitter:card", "summary_large_image")
}

// metaTag returns a meta element. Those of Open Graph (og:) have their name in the attribute "property".
func metaTag(name, content string) string {
	if strings.HasPrefix(name, "og:") {
		return respond.Tag("meta", "property", name, "content", content)
	}
	return respond.Tag("meta", "name", name, "content", content)
}

// lessonStepPattern matches the name of a lesson with an optional step, such as leader-crash/3.
var lessonStepPattern = regexp.MustCompile(`^([\w-]{1,60})(/[0-9]{1,3})?$`)

// serveEmbed answers GET /embed: the page that other sites show in an iframe. With s=ID it shows that
// run, and with lesson=NAME/STEP a lesson. Otherwise the run is in the fragment, which browsers do not send
// to a server.
func (h *Handler) serveEmbed(w http.ResponseWriter, r *http.Request) error {
	allowFraming(w.Header())
	look, err := lookOf(r)
	if err != nil {
		return err
	}

	id := r.URL.Query().Get("s")
	if lesson := lessonStepPattern.FindStringSubmatch(r.URL.Query().Get("lesson")); lesson != nil && id == "" && lesson[0] != "practice" {
		nameAndStep, name := lesson[0], lesson[1]
		page := h.embedTemplate.Fill("Parley", "", "Parley", "learn/"+nameAndStep, "learn/"+name+".start.en.svg",
			"A lesson on a live cluster")
		return h.sendResponse(w, r, respond.HTML, page, "no-cache")
	}
	if id == "" {
		return h.sendResponse(w, r, respond.HTML, h.embedTemplate.Fill(), "no-cache")
	}

	run, err := h.findRun(r, id)
	if err != nil {
		return err
	}
	run = run.translated(look.Lang)

	defaults := Look{}.WithScenarioView(&run).Query().Encode()
	playgroundURL := withQuery("s/"+id, look.Query())
	posterURL := withQuery("s/"+id+".svg", look.Query())
	page := run.fillEmbedPage(h.embedTemplate, metaTag("parley-preview", "s/"+id), defaults, playgroundURL, posterURL)
	return h.sendResponse(w, r, respond.HTML, page, "no-cache")
}

// withQuery returns an address with parameters, if there are any.
func withQuery(address string, q url.Values) string {
	if len(q) == 0 {
		return address
	}
	return address + "?" + q.Encode()
}

// fillEmbedPage returns the page for iframes with the run in it. defaultQuery has the values for parameters that the
// page's own address lacks, and tags are more elements for its head.
func (r *Run) fillEmbedPage(embed respond.Page, tags, defaultQuery, playgroundURL, posterURL string) []byte {
	tags += r.recordingTag()
	if defaultQuery != "" {
		tags += metaTag("parley-look", defaultQuery)
	}
	return embed.Fill(
		markup.Escape(r.Title)+" – Parley", "\n"+tags,
		markup.Escape(r.Title), markup.Escape(playgroundURL), markup.Escape(posterURL),
		markup.Escape(r.Title+". "+r.Description),
	)
}

// allowFraming lets other sites show a response in an iframe. Of these routes, only /embed allows that.
func allowFraming(h http.Header) {
	var policy []string // without frame-ancestors, because even * excludes an article that is opened from disk
	for directive := range strings.SplitSeq(h.Get("Content-Security-Policy"), ";") {
		if directive = strings.TrimSpace(directive); directive != "" && !strings.HasPrefix(directive, "frame-ancestors") {
			policy = append(policy, directive)
		}
	}
	h.Set("Content-Security-Policy", strings.Join(policy, "; "))
	h.Set("Cross-Origin-Resource-Policy", "cross-origin")
}
