package article

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"parley/consensus/replay"
	"parley/server/links"
)

// Address is where a run is, in any form that the site writes:
//
//	https://parley.example/s/ID?t=m3         a short link, also with .svg, .png or .json after the ID
//	https://parley.example/#1eJx…&t=1.84s    a full link
//	https://parley.example/embed?s=ID&t=m3   a page for an iframe
//	https://parley.example/embed?t=m3#1eJx…
//
// The site may be left out: /s/ID, /#1eJx…, #s=raft-figure-8.
type Address struct {
	Site string     // "https://parley.example"; "" if the address begins with its path
	ID   string     // the ID of a short link, or the name of a scenario; "" for a full link
	Link string     // the full link, from its #; "" for a short one
	Look url.Values // how the run is to be shown, see links.ParseLook
}

// codeMin is less than the length of every recording in a link. A shorter fragment, such as #1, leads to a footnote.
const codeMin = 24

// ParseAddress reads an address. It returns false if it is not the address of a run.
func ParseAddress(text string) (Address, bool) {
	text = strings.TrimSpace(text)
	u, err := url.Parse(text)
	if err != nil {
		return Address{}, false
	}
	isAbsolute := u.Scheme == "http" || u.Scheme == "https"
	isOnSameSite := u.Host == "" && (strings.HasPrefix(text, "/") || strings.HasPrefix(text, "#"))
	if !isAbsolute && !isOnSameSite {
		return Address{}, false
	}
	a := Address{Look: u.Query()}
	if u.Host != "" {
		a.Site = u.Scheme + "://" + u.Host
	}
	if _, fragment, ok := strings.Cut(text, "#"); ok {
		a.Link = "#" + fragment
	}
	name, short := strings.CutPrefix(u.Path, "/s/")
	switch {
	case short:
		a.ID, _, _ = strings.Cut(name, ".")
		a.Link = ""
	case u.Path == "/embed" && u.Query().Get("s") != "":
		a.ID, a.Link = u.Query().Get("s"), ""
	case u.Path == "/embed" || u.Path == "/" || u.Path == "":
		if !isRunFragment(a.Link) {
			return Address{}, false
		}
	default:
		return Address{}, false
	}
	a.Look.Del("s")
	return a, a.ID != "" || a.Link != ""
}

// isRunFragment reports whether a fragment holds a run. Other fragments, such as #results, lead to parts of a page.
func isRunFragment(fragment string) bool {
	link, err := replay.ParseAddress(fragment)
	isRecording := len(link.Code) >= codeMin && link.Code[0] == '1'
	return err == nil && (link.Scenario != "" || isRecording)
}

// Resolve returns the full link of a run, from its #. It asks the site of a short link, except for the
// scenarios that come with Parley.
func (a *Address) Resolve(ctx context.Context) (string, error) {
	if a.Link != "" {
		return a.Link, nil
	}
	if run, ok := links.Named(a.ID); ok {
		return "#" + run.Link, nil
	}
	if a.Site == "" {
		return "", fmt.Errorf("/s/%s is a short link without its site: begin it with https:// and the name of the site", a.ID)
	}
	b, _, err := fetch(ctx, &client, a.Site+"/s/"+url.PathEscape(a.ID)+".json", 4*replay.TextMax)
	if err != nil {
		return "", fmt.Errorf("look up the short link: %w", err)
	}
	var reply struct{ Link, Error string }
	err = json.Unmarshal(b, &reply)
	switch {
	case reply.Error != "":
		return "", errors.New("look up the short link: " + reply.Error)
	case err != nil || reply.Link == "":
		return "", fmt.Errorf("look up the short link: there is no recording at %s/s/%s", a.Site, a.ID)
	}
	return "#" + reply.Link, nil
}
