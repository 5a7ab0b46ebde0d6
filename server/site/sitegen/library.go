package sitegen

import (
	"fmt"
	"slices"
	"strings"

	"parley/web/texts"
)

// item is something that the search finds, and that a topic of the library can list.
type item struct {
	Kind, Name   string // together they identify it; the kind is a key of boostByKind
	Title, About string
	Keywords     string // what else people may type, separated by commas
	Headings     string // of a lesson's steps
	Algorithm    string // the title of the algorithm of a rule, an option or a question
	Address      string
}

// ProgressKey returns the key under which a reader's progress is stored, or "" if the item has none.
func (it item) ProgressKey() string {
	switch it.Kind {
	case "lesson", "challenge":
		return "lesson." + it.Name
	case "question", "practice", "article":
		return it.Kind + "." + it.Name
	}
	return ""
}

// findItem looks among the items that have been added. An author's own folder has only some of them.
func (b *builder) findItem(kind, name string) (_ item, ok bool) {
	for _, it := range b.items {
		if it.Kind == kind && it.Name == name {
			return it, true
		}
	}
	return item{}, false
}

// findItems looks up items by kind and name, and leaves out those that were not added.
func (b *builder) findItems(wanted []item) (found []item) {
	for _, w := range wanted {
		if it, ok := b.findItem(w.Kind, w.Name); ok {
			found = append(found, it)
		}
	}
	return found
}

// shelfKinds are the kinds of items that a topic lists, in their order.
var shelfKinds = []string{"lesson", "challenge", "question", "experiment", "article"}

// topic is a section of content/topics.txt in one language.
type topic struct {
	Name, Title, About, Keywords string
	namesByKind                  map[string][]string
	Shelves                      []shelf
}

// shelf holds a topic's items of one kind.
type shelf struct {
	Kind  string
	Items []item
}

// parseTopics reads a file in the format of content/topics.txt. A topic without a translation is in English.
func parseTopics(text, lang string) (topics []*topic, err error) {
	for i, line := range strings.Split(text, "\n") {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		key = strings.TrimSuffix(key, ":")
		parts := strings.Split(value, " | ")
		switch last := len(topics) - 1; {
		case key == "" || key == "#":
		case key == "==":
			topics = append(topics, &topic{Name: value, namesByKind: map[string][]string{}})
		case last >= 0 && slices.Contains(shelfKinds, key):
			topics[last].namesByKind[key] = append(topics[last].namesByKind[key], strings.Fields(value)...)
		case last < 0 || languageNames[key] == "" || len(parts) != 3:
			return nil, fmt.Errorf(`topics.txt:%d: expected "== NAME", "KIND: NAME…" or "LANGUAGE: title | description | keywords"`, i+1)
		case key == lang || key == texts.English && topics[last].Title == "":
			topics[last].Title, topics[last].About, topics[last].Keywords = parts[0], parts[1], parts[2]
		}
	}
	return topics, nil
}

func (b *builder) learnSection() section {
	return section{Name: "learn", Script: "/assets/learn.js", Type: "website", Prefetch: true}
}

// addLibrary adds the page learn/topics. Call it after the pages that it lists were added.
func (b *builder) addLibrary() error {
	topics, err := parseTopics(b.topicsText, b.code)
	if err != nil {
		return err
	}
	for _, t := range topics {
		for _, kind := range shelfKinds {
			s := shelf{Kind: kind}
			for _, name := range t.namesByKind[kind] {
				if it, ok := b.findItem(kind, name); ok {
					s.Items = append(s.Items, it)
				}
			}
			if s.Items != nil {
				t.Shelves = append(t.Shelves, s)
			}
		}
		if t.Shelves != nil {
			b.items = append(b.items, item{
				Kind: "topic", Name: t.Name, Title: t.Title, About: t.About, Keywords: t.Keywords, Address: b.address("learn/topics") + "#" + t.Name,
			})
		}
	}
	return b.addPage("library", page{
		section: b.learnSection(), Path: "learn/topics", Title: b.lang.Get("site.topics"), Description: b.lang.Get("site.topics.about"),
		Data: slices.DeleteFunc(topics, func(t *topic) bool { return t.Shelves == nil }),
	})
}
