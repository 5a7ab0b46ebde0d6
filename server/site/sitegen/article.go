package sitegen

import (
	"context"
	"fmt"
	"html/template"
	"io/fs"
	"strings"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/web/lesson"
)

const articlePath = "learn/write-it-in-go"

// articleBlock is prose, a listing from File, or a figure.
type articleBlock struct {
	HTML   template.HTML
	File   string
	Figure *figure
}

func (b *builder) articleItem() item {
	return item{
		Kind: "article", Name: "write-it-in-go", Address: b.address(articlePath),
		Title: b.lang.Get("learn.part.go"), About: b.lang.Get("site.article.about"), Keywords: b.lang.Get("site.article.words"),
	}
}

// addArticle adds "Write it in Go". See content.Files for its format.
func (b *builder) addArticle(ctx context.Context) error {
	it := b.articleItem()
	b.items = append(b.items, it)
	if b.Quote == nil {
		return nil
	}

	text, err := fs.ReadFile(b.article, b.code+".md")
	if err != nil {
		return err
	}

	var blocks []articleBlock
	for paragraph := range strings.SplitSeq(string(text), "\n\n") {
		var block articleBlock
		switch words := strings.Fields(paragraph); {
		case len(words) == 3 && words[0] == "@listing":
			var code string
			code, err = b.Quote(words[1], words[2])
			block.HTML, block.File = template.HTML(code), words[1]
		case len(words) == 2 && words[0] == "@figure":
			block.Figure, err = b.addScenarioFigure(ctx, words[1])
		default:
			var prose strings.Builder
			source := []byte(paragraph)
			err = markdownRenderer.Render(&prose, source, markdownParser.Parse(source))
			block.HTML = template.HTML(prose.String())
		}
		if err != nil {
			return fmt.Errorf("article/%s.md: %s: %w", b.code, paragraph, err)
		}
		blocks = append(blocks, block)
	}

	p := page{section: b.questionsSection(), Path: articlePath, Title: it.Title, Description: it.About, Data: blocks}
	p.Name = "learn"
	return b.addPage("article", p)
}

// addScenarioFigure returns a figure that plays a scenario from its first marker, and adds its pictures.
func (b *builder) addScenarioFigure(ctx context.Context, name string) (*figure, error) {
	_, text, _ := library.Find(name)
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		return nil, err
	}
	if len(script.Markers) == 0 {
		return nil, fmt.Errorf("%s is not a scenario with markers", name)
	}

	script.Title = b.lang.Say(script.Title)
	for i, m := range script.Markers {
		script.Markers[i].Caption = b.lang.Say(m.Caption)
	}

	r := questionRun{Name: name, markedScript: script}
	end := lesson.ScriptLength(text)
	if r.Figure, err = r.newFigure(b.code, "ring,logs", []lesson.Place{{Start: script.Markers[0].At, End: end}}, end); err != nil {
		return nil, err
	}
	r.Figure.Title = script.Title
	return &r.Figure, r.drawPictures(ctx, b, b.filePath(articlePath)+"."+name, r.Figure.From)
}
