package sitegen

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/scenario"
	"parley/web/render/presenter"
	"parley/web/texts"
)

// boostByKind decides between items that match a query equally well. web/static/site/rank.js has the other points.
// A term always matches its own name best, but a run that shows it is more useful than its definition.
var boostByKind = map[string]int{
	"command": 7, "topic": 6, "lesson": 6, "question": 6, "system": 5, "experiment": 5, "scenario": 2,
	"challenge": 2, "option": 3, "term": -9, "rule": 0, "teaching": 6, "article": 6, "guide": 2, "guide-section": -11,
}

// searchEntry is an item as the script of the search reads it.
type searchEntry struct {
	Kind     string `json:"kind"` // in words
	Title    string `json:"title"`
	About    string `json:"about"`
	Keywords string `json:"keywords"`
	Headings string `json:"headings,omitempty"`
	Address  string `json:"address"`
	Boost    int    `json:"boost"`
}

// commandKey finds the names of the playground's commands in its texts.
var commandKey = regexp.MustCompile(`(?m)^command\.([a-z-]+) = `)

// addSearchIndex adds learn/search.CODE.json. The titles and keywords of the English items also find their translations,
// because engineers use the English terms in any language.
func (b *builder) addSearchIndex(english []item) error {
	for _, m := range commandKey.FindAllStringSubmatch(texts.File(texts.English), -1) {
		key := "command." + m[1]
		b.items = append(b.items, item{
			Kind: "command", Name: m[1], Title: b.lang.Get(key), About: b.lang.Or(key+".about", ""),
			Keywords: b.lang.Or(key+".words", ""), Address: playground("do=" + m[1]),
		})
	}
	if err := b.addAlgorithmItems(); err != nil {
		return err
	}
	englishWords := map[[2]string]string{}
	for _, it := range english {
		englishWords[[2]string{it.Kind, it.Name}] = "," + it.Title + "," + it.Keywords
	}
	var entries []searchEntry
	for _, it := range b.items {
		entries = append(entries, searchEntry{
			Kind:  strings.TrimSuffix(b.lang.Get("site.kind."+it.Kind)+" · "+it.Algorithm, " · "),
			Title: it.Title, About: strings.ReplaceAll(it.About, "**", ""), Keywords: it.Keywords + englishWords[[2]string{it.Kind, it.Name}],
			Headings: it.Headings, Address: it.Address, Boost: boostByKind[it.Kind],
		})
	}
	index, err := json.Marshal(entries)
	b.files["learn/search."+b.code+".json"] = index
	return err
}

// addScenarioItems adds the scenarios. No page lists them, but the search finds them, and a system can link to one.
func (b *builder) addScenarioItems() {
	for _, s := range library.All() {
		b.items = append(b.items, item{
			Kind: "scenario", Name: s.Name, Title: b.lang.Say(s.Title), About: b.lang.Say(s.Summary),
			Keywords: s.Name + "," + b.lang.Get("algorithm."+s.Engine), Address: playground("s=" + s.Name),
		})
	}
}

// addAlgorithmItems adds the items that open a new run of an algorithm: its rules, its options, and related systems
// that have no page of their own.
func (b *builder) addAlgorithmItems() error {
	for _, a := range catalog.Algorithms() {
		p := a.Protocol
		code, err := newRunFragment(p.Name)
		if err != nil {
			return err
		}

		algorithm := b.lang.Get("algorithm." + p.Name)
		for system := range strings.SplitSeq(b.lang.Or("algorithm."+p.Name+".closest-to", ""), ", ") {
			if system != "" {
				b.items = append(b.items, item{
					Kind: "system", Name: system, Title: system, Algorithm: algorithm, Address: openingAddress(p.Name),
					About: b.lang.Get("top.closest", "system", system, "algorithm", algorithm),
				})
			}
		}

		add := func(kind, id, title, about string) {
			b.items = append(b.items, item{
				Kind: kind, Name: p.Name + " " + id, Title: b.lang.Say(title), About: b.lang.Say(about),
				Keywords: id + "," + algorithm + " " + b.lang.Say(title), Algorithm: algorithm, Address: playground(code + "&show=" + id),
			})
		}
		for _, o := range p.Options {
			add("option", o.Name, o.Label, o.Description)
		}
		for _, r := range p.Rules {
			add("rule", r.ID, r.Title, r.Description)
			b.addBrokenRunItem(r.ID, algorithm)
		}
	}
	return nil
}

// newRunFragment returns the part after the # of a link that opens a new run of an algorithm, on its best stage.
func newRunFragment(algorithm string) (string, error) {
	intro := presenter.IntroductionOf(algorithm)
	text := fmt.Sprintf("engine %s\nnodes %d\nclients 2\n", algorithm, intro.Nodes)
	if intro.Machine != "" {
		text += "machine " + intro.Machine + "\n"
	}
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		return "", fmt.Errorf("set up a run of %s: %w", algorithm, err)
	}
	intro.Apply(&script.Setup)
	code, err := encodeLink(script, 0)
	return code + intro.Stage.LinkParameter(), err
}
