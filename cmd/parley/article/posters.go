package article

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/net/html"

	"parley/consensus/sim/scenario"
	"parley/server/picture/offline"
)

// recordingTag returns the mention of an exported page's own run, or nil.
func (p *Page) recordingTag() *Mention {
	if i := slices.IndexFunc(p.Mentions, func(m Mention) bool { return m.Element == "meta" }); i >= 0 {
		return &p.Mentions[i]
	}
	return nil
}

// checkPosterFile returns an error if a figure of p plays an exported page, but shows the poster that was exported
// with another run. Any other picture is the author's choice.
func checkPosterFile(ctx context.Context, p *Page, figure *Mention, exported *Page) error {
	name, isSVG := strings.CutSuffix(figure.poster, ".svg")
	ownerAddress := strings.TrimSuffix(name, ".phone") + ".html"
	if !isSVG || ownerAddress == figure.RawAddress || isWebAddress(name) {
		return nil
	}

	linkOf := func(page *Page) string { return strings.TrimPrefix(page.recordingTag().RawAddress, "#") }
	owner, err := Load(ctx, resolveReference(p.Name, ownerAddress))
	if err != nil || owner.recordingTag() == nil || isSameRun(linkOf(owner), linkOf(exported)) {
		return nil
	}
	return fmt.Errorf("this figure plays %s, but shows the poster of %s; paste the figure's HTML again", figure.RawAddress, ownerAddress)
}

// checkCover returns an error if the poster in the iframe of a single page cannot be of that page's run.
//
// The page has its poster too, but an article may keep one that an earlier release drew differently. So only what the author
// has decided is compared: the title, the captions and the size of the cluster.
func checkCover(figure *Mention, exported *Page, run *Run) error {
	own := Parse("", []byte(exported.ownSnippet)).Mentions
	if figure.cover == "" || len(own) == 0 {
		return nil
	}
	got, want := readCover(figure.cover), readCover(own[0].cover)
	if got.text == "" {
		return nil
	}

	var captions []string
	for _, m := range run.Script.Markers {
		captions = append(captions, m.Caption)
	}
	lacks := func(texts ...string) bool {
		return slices.ContainsFunc(texts, want.shows) && !slices.ContainsFunc(texts, got.shows)
	}
	hasOtherTitle, hasOtherCaption := lacks(run.Script.Title), lacks(captions...)
	canGrow := slices.ContainsFunc(run.Script.Actions, func(a scenario.Action) bool { return a.Kind == scenario.Add })
	hasOtherNodes := !canGrow && got.nodeCount > 0 && want.nodeCount > 0 && got.nodeCount != want.nodeCount

	isOther := hasOtherTitle || hasOtherCaption || hasOtherNodes
	if strings.HasPrefix(run.Link, "s=") { // a release may revise a scenario
		isOther = hasOtherTitle && hasOtherCaption
	}
	if !isOther {
		return nil
	}
	return fmt.Errorf("this poster is not of the figure in %s; if two figures have that name, export one under another name; "+
		"otherwise paste the line at the top of that file again", figure.RawAddress)
}

// coverContent is what the pictures of a cover show.
type coverContent struct {
	text      string // see lettersOf
	nodeCount int    // 0 if the cluster is not shown
}

var nodeAttribute = regexp.MustCompile(`data-testid="node-\d+"`)

func readCover(srcdoc string) coverContent {
	pictures := offline.CoverPictures(srcdoc)

	var text strings.Builder
	tokenizer := html.NewTokenizer(strings.NewReader(pictures))
	for kind := tokenizer.Next(); kind != html.ErrorToken; kind = tokenizer.Next() {
		if kind == html.TextToken {
			text.Write(tokenizer.Text())
		}
	}

	nodes := nodeAttribute.FindAllString(pictures, -1)
	slices.Sort(nodes)
	return coverContent{text: lettersOf(text.String()), nodeCount: len(slices.Compact(nodes))}
}

// shows reports whether the pictures have a text. Its beginning is enough, because they shorten a long one.
func (c coverContent) shows(text string) bool {
	const lettersMax = 40
	letters := []rune(lettersOf(text))
	return len(letters) > 0 && strings.Contains(c.text, string(letters[:min(len(letters), lettersMax)]))
}

// lettersOf returns the letters and digits of a text, which neither markup nor line breaks change.
func lettersOf(text string) string {
	isOther := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	return strings.Join(strings.FieldsFunc(text, isOther), "")
}
