package sitegen

import (
	"fmt"
	"slices"
	"strings"

	"parley/content"
	"parley/web/lesson"
)

// system is a section of content/systems.txt in one language. A comment in that file explains the fields.
type system struct {
	ID, Name, Match                      string
	Runs, Keywords, How, Survives, Model string
	Settings                             []setting
	Sources                              []link
	Run                                  item
	Questions, Related                   []item
	Algorithm                            string // its name in scripts; "" if the playground does not have it
	Playground                           string // the address of a new run of Algorithm
}

type setting struct{ Name, Text string }

// systemMatches are the ways in which a run can relate to a real system, from the closest to the loosest.
var systemMatches = []string{"protocol", "relative", "idea"}

// parseSystems reads a file in the format of content/systems.txt. The items that it returns have only a kind and a name.
func parseSystems(text, lang string) (systems []*system, err error) {
	s := new(system)
	for i, line := range strings.Split(text, "\n") {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		prefix, name, _ := strings.Cut(key, " ")
		first, rest, _ := strings.Cut(value, " ")
		field := map[string]*string{"runs": &s.Runs, "words": &s.Keywords, "how": &s.How, "survives": &s.Survives, "model": &s.Model}[name]
		switch {
		case key == "" || prefix == "#" || prefix != lang && languageNames[prefix] != "":
		case prefix == "==":
			s = &system{ID: strings.ToLower(name), Name: name}
			systems = append(systems, s)
		case key == "source":
			s.Sources = append(s.Sources, link{rest, first})
		case key == "run":
			s.Run = item{Kind: first, Name: rest}
		case key == "playground":
			s.Algorithm = value
		case key == "see" && first == "question":
			s.Questions = append(s.Questions, item{Kind: first, Name: rest})
		case key == "see":
			s.Related = append(s.Related, item{Kind: first, Name: rest})
		case key == "match" && slices.Contains(systemMatches, value):
			s.Match = value
		case key == lang+" setting" && strings.Contains(value, " | "):
			name, text, _ := strings.Cut(value, " | ")
			s.Settings = append(s.Settings, setting{name, text})
		case prefix == lang && field != nil:
			*field = value
		default:
			return nil, fmt.Errorf("systems.txt:%d: invalid line %q; see the comment at the top of the file", i+1, key)
		}
	}
	return systems, nil
}

// addSystems adds learn/systems.html. Call it after the items that it links to were added.
func (b *builder) addSystems() error {
	systems, err := parseSystems(content.Systems, b.code)
	if err != nil {
		return err
	}
	p := page{
		section: b.learnSection(), Path: lesson.IndexPath(lesson.Systems),
		Title: b.lang.Get("site.systems"), Description: b.lang.Get("site.systems.about"), Data: systems,
	}
	p.Name = sectionOf(lesson.Systems)
	b.items = append(b.items, item{Kind: "topic", Name: p.Path, Title: p.Title, About: p.Description, Address: b.address(p.Path)})
	for _, s := range systems {
		s.Run, _ = b.findItem(s.Run.Kind, s.Run.Name)
		s.Questions, s.Related = b.findItems(s.Questions), b.findItems(s.Related)
		if s.Algorithm != "" {
			code, err := newRunFragment(s.Algorithm)
			if err != nil {
				return err
			}
			s.Playground = playground(code)
		}
		keywords := s.Keywords
		for _, setting := range s.Settings {
			keywords += "," + s.Name + " " + setting.Name
		}
		b.items = append(b.items, item{
			Kind: "system", Name: s.ID, Title: s.Name, About: s.Runs, Keywords: keywords, Address: b.address(p.Path) + "#" + s.ID,
		})
	}
	return b.addPage("systems", p)
}
