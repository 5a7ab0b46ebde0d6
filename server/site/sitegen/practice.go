package sitegen

import (
	"cmp"
	"maps"
	"slices"

	"parley/web/lesson"
	"parley/web/texts"
)

// addPractice adds /practice, its topics, and the page that opens homework. The program draws all that they show.
func (b *builder) addPractice(indexHTML string) (err error) {
	if indexHTML, err = withHeader(indexHTML, "learn"); err != nil {
		return err
	}

	topics := lesson.PracticeTopics()
	topics[""], topics["set"] = lesson.PracticeTopic{}, lesson.PracticeTopic{Name: "set"}
	for _, name := range slices.Sorted(maps.Keys(topics)) {
		t := topics[name]
		title := func(code string) string { return t.Title(texts.For(code)) }
		address := lesson.PracticePath + "/" + cmp.Or(t.Name, "index")
		about := b.lang.Or("practice.about."+t.Name, b.lang.Get("practice.about"))

		if t.IsSkill {
			b.items = append(b.items, item{
				Kind: "practice", Name: t.Name, Title: title(b.code), About: about, Address: fileAddress(address), Keywords: b.lang.Get("command.practice.words"),
			})
		}
		if b.code == texts.English {
			meta := `content="` + lesson.PracticePath + `" data-fold="panels logs timeline"`
			b.files[address+".html"], err = playerPage(translateElements(indexHTML), title, about, meta, [][2]string{{`data-lesson `, `data-lesson data-practice `}})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// addComparison adds the table of Raft and Paxos that ends the core.
func (b *builder) addComparison() error {
	p := page{
		section: b.learnSection(), Path: lesson.ComparisonPath,
		Title: b.lang.Get("practice.comparison"), Description: b.lang.Get("site.comparison.about"),
		Data: map[string][]string{
			"Different": {"number", "leader", "takeover", "old", "final", "gaps", "disk"},
			"Same":      {"cost", "faults", "progress"},
		},
	}
	b.items = append(b.items, item{Kind: "guide", Name: p.Path, Title: p.Title, About: p.Description, Address: b.address(p.Path)})
	return b.addPage("comparison", p)
}

// addChallenges adds the page of Practice that lists the challenges.
func (b *builder) addChallenges(challenges part) error {
	p := page{
		section: b.learnSection(), Path: lesson.IndexPath(lesson.Challenges), Data: challenges,
		Title: b.lang.Get("learn.part.challenges"), Description: b.lang.Get("practice.about.challenges"),
	}
	b.items = append(b.items, item{Kind: "practice", Name: challenges.Name, Title: p.Title, About: p.Description, Address: b.address(p.Path)})
	return b.addPage("challenges", p)
}
