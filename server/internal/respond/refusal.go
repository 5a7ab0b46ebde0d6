package respond

import (
	"errors"
	"html"
	"net/http"
	"strconv"
	"strings"
	"time"

	"parley/internal/phrase"
	"parley/web/texts"
)

// Refusal is an error that is shown to a client.
type Refusal struct {
	Status     int
	Reason     string        // what is wrong and what to do, in the translatable form of package phrase
	RetryAfter time.Duration // 0 if waiting does not help

	// LinkLabel, if set, is the label of a link that the page offers. LinkAddress is relative to the site.
	LinkLabel, LinkAddress string
}

func (r *Refusal) Error() string { return phrase.English(r.Reason) }

// Refuse returns a *Refusal with an HTTP status and a phrase.
func Refuse(status int, reason string) error { return &Refusal{Status: status, Reason: reason} }

// TooOften returns a Refusal for a client that has to wait. {1} in the format is replaced by the number of seconds.
func TooOften(wait time.Duration, format string) error {
	return &Refusal{Status: http.StatusTooManyRequests, Reason: phrase.Format(format, formatSeconds(wait)), RetryAfter: wait}
}

// OverGeneralLimit returns a Refusal for a client that has exceeded the rate limit that counts requests of all kinds.
func OverGeneralLimit(wait time.Duration) error {
	reason := phrase.Format("Your network has sent too many requests. Try again in {1} seconds.",
		formatSeconds(wait))
	return &Refusal{Status: http.StatusTooManyRequests, Reason: reason, RetryAfter: wait}
}

// formatSeconds returns a duration in whole seconds, rounded up.
func formatSeconds(d time.Duration) string {
	return strconv.Itoa(int((d + time.Second - 1) / time.Second))
}

// Handler answers a request, or returns an error. Any error other than a *Refusal gets the status 500.
type Handler func(http.ResponseWriter, *http.Request) error

// ServeHTTP calls the handler and sends its error: as a page in the language of the client if the request accepts one, and
// otherwise as JSON. In the JSON, "error" is the English sentence, and "phrase" is the form that the page translates.
func (handle Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	err := handle(w, r)
	if err == nil {
		return
	}
	refusal := &Refusal{Status: http.StatusInternalServerError, Reason: err.Error()}
	errors.As(err, &refusal) // any other error leaves refusal unchanged
	if refusal.RetryAfter > 0 {
		w.Header().Set("Retry-After", formatSeconds(refusal.RetryAfter))
	}
	w.Header().Add("Vary", "Accept, Accept-Language")
	if strings.Contains(r.Header.Get("Accept"), "text/html") {
		link := ""
		if refusal.LinkLabel != "" {
			label, _ := texts.Translate(r.Header.Get("Accept-Language"), refusal.LinkLabel)
			link = `<p><a href="` + homeOf(r) + refusal.LinkAddress + `" target="_top">` + label + "</a></p>\n"
		}
		Send(w, r, refusal.Status, plainPage(w, r, http.StatusText(refusal.Status), refusal.Reason, link))
		return
	}
	AllowAnyOrigin(w.Header())
	Send(w, r, refusal.Status, MustJSON(map[string]string{"error": refusal.Error(), "phrase": refusal.Reason}))
}

// ReadOnly returns a handler that refuses all methods but GET and HEAD.
func ReadOnly(handle Handler) Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		if r.Method == http.MethodGet || r.Method == http.MethodHead {
			return handle(w, r)
		}
		w.Header().Set("Allow", "GET, HEAD")
		return Refuse(http.StatusMethodNotAllowed, "This URL accepts only GET and HEAD requests.")
	}
}

// plainPage returns a minimal HTML page, and sets the Content-Type for it. The page has the title and the description
// in the language of the client, followed by markup.
func plainPage(w http.ResponseWriter, r *http.Request, title, description, markup string) []byte {
	w.Header().Set("Content-Type", HTML)
	acceptLanguage := r.Header.Get("Accept-Language")
	description, languageCode := texts.Translate(acceptLanguage, description)
	title, _ = texts.Translate(acceptLanguage, title)
	homeLabel, _ := texts.Translate(acceptLanguage, "Go to the playground")
	return []byte(`<!doctype html>
<html lang="` + languageCode + `">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<meta name="darkreader-lock">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>` + html.EscapeString(title) + ` – Parley</title>
<body style="font: 18px/1.5 system-ui, sans-serif; max-width: 24em; margin: 10vh auto; padding: 0 16px">
<h1 style="font-size: 24px">` + html.EscapeString(title) + `</h1>
<p>` + html.EscapeString(description) + `</p>
` + markup + `<p><a href="` + homeOf(r) + `" target="_top">` + homeLabel + `</a></p>
</html>
`)
}

// homeOf returns the address of the playground relative to a request, because the site may have a path.
func homeOf(r *http.Request) string {
	return "./" + strings.Repeat("../", min(max(strings.Count(r.URL.Path, "/")-1, 0), 8))
}

// Form answers with a page that asks for a code. The page sends the code as ?code= to its own address.
func Form(w http.ResponseWriter, r *http.Request, status int, title, description, label, button string) {
	acceptLanguage := r.Header.Get("Accept-Language")
	label, _ = texts.Translate(acceptLanguage, label)
	button, _ = texts.Translate(acceptLanguage, button)
	const controlStyle = `font: inherit; box-sizing: border-box; width: 100%; padding: 12px; margin: 0 0 12px; `
	typed := r.URL.Query().Get("code") // a refused code stays in the field, to be corrected
	input := `<input name="code" value="` + html.EscapeString(typed) + `" aria-label="` + html.EscapeString(label) + `" ` +
		`required autofocus autocomplete="off" autocapitalize="characters" spellcheck="false" maxlength="16" style="` + controlStyle +
		`font: 600 32px ui-monospace, monospace; letter-spacing: 0.2em; text-transform: uppercase; text-align: center">`
	submit := `<button style="` + controlStyle +
		`border: 0; border-radius: 8px; font-weight: 600; background: CanvasText; color: Canvas">` +
		html.EscapeString(button) + `</button>`
	body := plainPage(w, r, title, description, "<form>\n"+input+"\n"+submit+"\n</form>\n")
	w.Header().Add("Vary", "Accept-Language")
	Send(w, r, status, body)
}
