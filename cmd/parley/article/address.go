package article

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"

	"parley/consensus/sim/replay"
	"parley/internal/textfile"
	"parley/server/links"
)

// Address is the parsed web address of a run. It may have any of the forms that the site writes:
//
//	https://parley.example/s/ID?t=m3         a short link, also with .svg, .png or .json after the ID
//	https://parley.example/#1eJx…&t=1.84s    a full link
//	https://parley.example/embed?s=ID&t=m3   a page for an iframe
//	https://parley.example/embed?t=m3#1eJx…
//
// The site may be left out: /s/ID, /#1eJx…, #s=raft-figure-8. It may also be under a sub-path, on a host that adds
// trailing slashes: https://user.github.io/parley/s/ID/.
type Address struct {
	Site string     // "https://parley.example", with its sub-path if it has one; "" if the address begins with its path
	ID   string     // the ID of a short link, or the name of a scenario; "" for a full link
	Link string     // the fragment of a full link, including the #; "" for a short link
	Look url.Values // how the run is to be shown, see links.ParseLook
}

// codeLengthMin is less than the length of every encoded recording. A shorter fragment, such as #1, is an
// ordinary anchor, for example of a footnote.
const codeLengthMin = 24

// codeVersion is the first character of an encoded recording.
const codeVersion = '1'

// replyFile is the JSON with which a site resolves a short link.
var replyFile = textfile.Kind{Name: "a short link's recording", BytesMax: 4 * replay.TextMax}

// These patterns match the paths of a site's pages. The first group is the sub-path of the site.
var (
	shortLinkPath  = regexp.MustCompile(`^(.*)/s/([^/.]+)(?:\.\w+|/|/index\.html)?$`)
	lessonPath     = regexp.MustCompile(`^(.*)/learn/([\w-]+(?:/\d+)?)(?:/|/index\.html)?$`)
	embedPath      = regexp.MustCompile(`^(.*)/embed(?:/|/index\.html)?$`)
	playgroundPath = regexp.MustCompile(`^(?:(.*)/(?:index\.html)?)?$`)
)

// parseURL reads a web address that is absolute, or begins with its path or its fragment.
func parseURL(text string) (*url.URL, bool) {
	u, err := url.Parse(text)
	if err != nil {
		return nil, false
	}
	isAbsolute := u.Scheme == "http" || u.Scheme == "https"
	isOnSameSite := u.Host == "" && (strings.HasPrefix(text, "/") || strings.HasPrefix(text, "#"))
	return u, isAbsolute || isOnSameSite
}

// ParseAddress reads an address. It returns false if the text is not the address of a run.
func ParseAddress(text string) (Address, bool) {
	text = strings.TrimSpace(text)
	u, ok := parseURL(text)
	if !ok {
		return Address{}, false
	}

	address := Address{Look: u.Query()}
	path := u.EscapedPath()
	var m []string
	if m = shortLinkPath.FindStringSubmatch(path); m != nil {
		address.ID = m[2]
	} else if m = embedPath.FindStringSubmatch(path); m != nil {
		address.ID = address.Look.Get("s")
	} else if m = playgroundPath.FindStringSubmatch(path); m == nil {
		return Address{}, false
	}

	subPath := m[1]
	if address.ID == "" {
		_, fragment, _ := strings.Cut(text, "#")
		// Any article may be at such a path, with an anchor like #1-why-raft-needs-a-leader. Recordings have capitals.
		isHeading := subPath != "" && !strings.HasPrefix(fragment, "s=") && fragment == strings.ToLower(fragment)
		if address.Link = "#" + fragment; isHeading || !isRunFragment(address.Link) {
			return Address{}, false
		}
	}

	if u.Host != "" {
		address.Site = u.Scheme + "://" + u.Host + subPath
	}
	address.Look.Del("s")
	return address, true
}

// ParseLesson reads the address of a lesson: /learn/NAME/STEP or /embed?lesson=NAME/STEP, on a site as in [Address].
// It returns NAME/STEP, or NAME if there is no step, and the parameters. nameAndStep is "" for other texts.
func ParseLesson(text string) (nameAndStep string, look url.Values) {
	u, ok := parseURL(strings.TrimSpace(text))
	if !ok {
		return "", nil
	}
	if look = u.Query(); embedPath.MatchString(u.Path) && look.Has("lesson") {
		return look.Get("lesson"), look
	}
	if m := lessonPath.FindStringSubmatch(u.Path); m != nil {
		return m[2], look
	}
	return "", nil
}

// isRunFragment reports whether a fragment holds a run. Other fragments, such as #results, lead to parts of a page.
func isRunFragment(fragment string) bool {
	link, err := replay.ParseAddress(fragment)
	isRecording := len(link.Code) >= codeLengthMin && link.Code[0] == codeVersion
	return err == nil && (link.Scenario != "" || isRecording)
}

// Resolve returns the fragment of the run's full link, including the #. For a short link it sends a request to the
// site, unless the link names a scenario that comes with Parley.
func (a *Address) Resolve(ctx context.Context) (string, error) {
	if a.Link != "" {
		return a.Link, nil
	}
	if run, ok := links.FindScenario(a.ID); ok {
		return "#" + run.Link, nil
	}
	if a.Site == "" {
		return "", fmt.Errorf("short link /s/%s has no host: prefix it with https:// and the site's name", a.ID)
	}
	got, err := fetch(ctx, a.Site+"/s/"+url.PathEscape(a.ID)+".json", func(string) textfile.Kind { return replyFile })
	if err != nil {
		return "", fmt.Errorf("look up the short link: %w", err)
	}
	var reply struct{ Link, Error string }
	err = json.Unmarshal(got.body, &reply)
	switch {
	case reply.Error != "":
		return "", errors.New("look up the short link: " + reply.Error)
	case err != nil || reply.Link == "":
		return "", fmt.Errorf("look up the short link: there is no recording at %s/s/%s", a.Site, a.ID)
	}
	return "#" + reply.Link, nil
}
