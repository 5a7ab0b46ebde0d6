package sitegen

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/server/picture/poster"
	"parley/web/lesson"
	"parley/web/texts"
)

// system is a section of content/systems.txt in one language. A comment in that file explains the fields.
type system struct {
	ID, Name                                 string
	Runs, OK, Keywords, How, Survives, Model string
	Settings                                 []setting
	Sources                                  []link
	Run                                      item
	Questions, Related                       []item
	Algorithm                                string // its name in scripts; "" if the playground does not have it
	Playground                               string // the address of a new run of Algorithm
	PlaygroundTitle                          string // names the settings of that run
	Moment                                   string
	Picture                                  string // its address; "" if the site does not have Run
}

type setting struct{ Name, Text string }

// parseSystems reads a file in the format of content/systems.txt. The items that it returns have only a kind and a name.
// A line without a translation is in English.
func parseSystems(text, lang string) (systems []*system, err error) {
	s := new(system)
	for i, line := range strings.Split(text, "\n") {
		key, value, _ := strings.Cut(strings.TrimSpace(line), ": ")
		prefix, name, _ := strings.Cut(key, " ")
		first, rest, _ := strings.Cut(value, " ")
		field := map[string]*string{"runs": &s.Runs, "ok": &s.OK, "words": &s.Keywords, "how": &s.How, "survives": &s.Survives, "model": &s.Model}[name]
		isRead := prefix == lang || prefix == texts.English

		switch {
		case key == "" || prefix == "#" || !isRead && languageNames[prefix] != "":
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
		case key == "moment":
			s.Moment = value
		case isRead && name == "setting" && strings.Contains(value, " | "):
			name, text, _ := strings.Cut(value, " | ")
			if at := slices.IndexFunc(s.Settings, func(other setting) bool { return other.Name == name }); at < 0 {
				s.Settings = append(s.Settings, setting{name, text})
			} else if prefix == lang {
				s.Settings[at].Text = text
			}
		case isRead && field != nil:
			if prefix == lang || *field == "" {
				*field = value
			}
		default:
			return nil, fmt.Errorf("systems.txt:%d: invalid line %q; see the comment at the top of the file", i+1, key)
		}
	}
	return systems, nil
}

// addSystems adds learn/systems.html. Call it after the items that it links to were added.
func (b *builder) addSystems(ctx context.Context) error {
	systems, err := parseSystems(b.systemsText, b.code)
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
		s.Questions = b.findItems(s.Questions)
		s.Related = b.findItems(s.Related)
		if err := errors.Join(b.linkPlayground(s), b.addSystemPicture(ctx, s)); err != nil {
			return fmt.Errorf("add the system %s: %w", s.Name, err)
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

// linkPlayground links to a new run with the system's preset. If the algorithm has presets only for other systems, the
// title says that the run is a plain one.
func (b *builder) linkPlayground(s *system) error {
	if s.Algorithm == "" {
		return nil
	}
	algorithm, err := catalog.Algorithm(s.Algorithm)
	if err != nil {
		return err
	}

	title := b.lang.Get("algorithm." + s.Algorithm)
	address := openingAddress(s.Algorithm)
	plainTitle := b.lang.Get("site.systems.plain", "algorithm", title)
	for _, p := range algorithm.Protocol.Presets {
		if p.RestoresTimes() { // A visitor would wait up to half a minute for a failover.
			continue
		}
		if p.Name == s.ID {
			title, address = b.lang.Say(p.Title), address+"/"+p.Name
			break
		}
		title = plainTitle
	}

	s.Playground, s.PlaygroundTitle = address, title
	return nil
}

// openingAddress returns the address at which the playground opens an algorithm as its menu does.
func openingAddress(algorithm string) string { return playground("do=open/" + algorithm) }

// addSystemPicture finds the cover of the system's run in the course. A scenario has none, so it is drawn here.
func (b *builder) addSystemPicture(ctx context.Context, s *system) (err error) {
	if script, ok := library.Script(s.Run.Name, catalog.Known()); ok && s.Run.Kind == "scenario" {
		file := b.filePath(lesson.IndexPath(lesson.Systems)) + "." + s.ID + ".svg"
		s.Picture = fileAddress(file)
		b.files[file], err = poster.Draw(ctx, &script, poster.Options{Moment: s.Moment, Lang: b.code}, poster.LocalBudget)
		return err
	}
	for _, part := range b.parts {
		for _, u := range part.Units {
			if u.Kind == s.Run.Kind && u.Name == s.Run.Name {
				s.Picture = u.Cover
			}
		}
	}
	return nil
}
