package sitegen

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"parley/web/lesson"
	"parley/web/texts"
)

// part is a part of the core, or a track.
type part struct {
	Name  string // one of lesson.Parts
	Units []unit // never empty
}

// unit is a page of the course: a lesson, a challenge, a question, or a topic of practice.
type unit struct {
	item
	Cover string         // the address of its picture; "" for none
	Plan  *lesson.Lesson // nil unless it is a lesson or a challenge
	Level string         // the level of difficulty that begins with this challenge, if any
	Cases string         // in practice: the names of its cases, with spaces within a skill and commas between skills
}

// IsCore reports whether the part belongs to the core.
func (p part) IsCore() bool { return slices.Contains(lesson.CoreParts, p.Name) }

// Ladder returns the part's units. In the challenges, it marks the first of each level.
func (p part) Ladder() []unit {
	units := slices.Clone(p.Units)
	levels := []string{"easy", "medium", "hard"}
	if p.Name == lesson.Challenges && len(units) >= len(levels) {
		for i, level := range levels {
			units[(i*len(units)+len(levels)-1)/len(levels)].Level = level
		}
	}
	return units
}

// outlineEntry is a page that content/course.txt lists.
type outlineEntry struct{ part, kind, name string }

// courseOutline returns the entries of content/course.txt in order.
func (c *Content) courseOutline() (entries []outlineEntry) {
	partName := ""
	for line := range strings.Lines(c.courseText) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		if key == "==" {
			partName = value
		} else if kind, ok := strings.CutSuffix(key, ":"); ok {
			for name := range strings.FieldsSeq(value) {
				entries = append(entries, outlineEntry{partName, kind, name})
			}
		}
	}
	return entries
}

// position returns the index of a page in the outline. Pages that it does not list come last.
func position(outline []outlineEntry, kind, name string) int {
	if i := slices.IndexFunc(outline, func(e outlineEntry) bool { return e.kind == kind && e.name == name }); i >= 0 {
		return i
	}
	return len(outline)
}

func lessonKind(l *lesson.Lesson) string {
	if l.IsChallenge {
		return "challenge"
	}
	return "lesson"
}

// parseCourse returns the lessons in a language, in the order of the course. It leaves out lessons that cannot be parsed;
// Check reports their mistakes.
func (c *Content) parseCourse(lang string) (course []*lesson.Lesson) {
	for _, name := range slices.Sorted(maps.Keys(c.Lessons)) {
		if l, problems := lesson.Parse(name, c.Lessons[name], lang); len(problems) == 0 && len(l.Steps) > 0 {
			course = append(course, l)
		}
	}
	outline := c.courseOutline()
	slices.SortStableFunc(course, func(a, b *lesson.Lesson) int {
		return cmp.Or(slices.Index(lesson.Parts, a.Part)-slices.Index(lesson.Parts, b.Part),
			position(outline, lessonKind(a), a.Name)-position(outline, lessonKind(b), b.Name), a.Number-b.Number)
	})
	return course
}

// arrangeCourse returns the parts of the course that have any pages.
func (b *builder) arrangeCourse() (parts []part) {
	outline := b.courseOutline()
	unitsByPart := map[string][]unit{}
	for _, l := range b.parseCourse(b.code) {
		it := item{Kind: lessonKind(l), Name: l.Name, Title: l.Text.Title, About: l.Text.About, Address: fileAddress("learn/" + l.Name)}
		cover := strings.TrimSuffix(it.Address+"."+b.code, "."+texts.English) + ".svg"
		unitsByPart[l.Part] = append(unitsByPart[l.Part], unit{item: it, Cover: cover, Plan: l})
	}

	for _, e := range outline {
		if e.kind == "article" {
			it := b.articleItem()
			unitsByPart[e.part] = append(unitsByPart[e.part], unit{item: it, Cover: it.Address + ".raft-first-election.640.svg"})
		}
		if q := b.question(e.name); e.kind == "question" && q != nil {
			l, _ := lesson.Parse(q.Name, q.Parts, b.code)
			it := item{Kind: e.kind, Name: q.Name, Title: l.Text.Title, About: l.Text.About, Address: b.address("why/" + q.Name)}
			unitsByPart[e.part] = append(unitsByPart[e.part], unit{item: it, Cover: it.Address + ".run.640.svg"})
		}
	}

	for _, name := range lesson.Parts {
		p := part{name, unitsByPart[name]}
		if p.Units == nil {
			continue
		}
		slices.SortStableFunc(p.Units, func(a, b unit) int { return position(outline, a.Kind, a.Name) - position(outline, b.Kind, b.Name) })
		if p.IsCore() {
			p.Units = b.withPractice(p)
		}
		parts = append(parts, p)
	}
	return parts
}

// withPractice returns the units of a part of the core, with practice after each lesson that introduces a skill, and at the end.
func (b *builder) withPractice(p part) (units []unit) {
	topics := lesson.PracticeTopics()
	for i, u := range p.Units {
		units = append(units, u)
		if i == len(p.Units)-1 { // the part's topic begins with the easiest cases that are still open
			units = append(units, b.practiceUnit(topics[p.Name], b.lang.Get("learn.part."+p.Name)))
		} else if t, ok := topics[lesson.TopicAfter(u.Name)]; ok {
			units = append(units, b.practiceUnit(t, u.Title))
		}
	}
	return units
}

func (b *builder) practiceUnit(t lesson.PracticeTopic, subject string) unit {
	var skills []string
	for _, k := range t.Kinds() {
		var names []string
		for _, c := range t.Cases {
			if c.Kind == k {
				names = append(names, c.Name())
			}
		}
		skills = append(skills, strings.Join(names, " "))
	}

	title := b.lang.Get("site.course.practice.title", "part", subject)
	address := fileAddress(lesson.PracticePath + "/" + t.Name)
	return unit{item: item{Kind: "practice", Name: t.Name, Title: title, Address: address}, Cases: strings.Join(skills, ",")}
}

// onward says where a page of the course leads.
type onward struct {
	link
	Part     string // of the page itself
	Index    string // the address at which that part is listed
	IsLesson bool   // the next page is a lesson or a challenge
}

// after returns what follows a page, or nil if the page is not in the course. The last page of a track leads to its index.
func (b *builder) after(kind, name string) *onward {
	for _, p := range b.parts {
		i := slices.IndexFunc(p.Units, func(u unit) bool { return u.Kind == kind && u.Name == name })
		if i < 0 {
			continue
		}
		index := b.address(lesson.IndexPath(p.Name))
		if lesson.IndexPath(p.Name) == lesson.CoursePath {
			index += "#part-" + p.Name
		}
		if i == len(p.Units)-1 {
			label := b.lang.Or("site.course.all."+p.Name, b.lang.Get("learn.all"))
			return &onward{link: link{label, b.address(lesson.IndexPath(p.Name))}, Part: p.Name, Index: index}
		}
		next := p.Units[i+1]
		label := b.lang.Get("learn.next", "title", next.Title)
		if next.Kind == "practice" {
			label = b.lang.Get("site.course.practice.next")
		}
		return &onward{link{label, next.Address}, p.Name, index, next.Plan != nil}
	}
	return nil
}

// addCourse adds learn/index.html or learn/zh.html, and the list of challenges.
func (b *builder) addCourse() error {
	groups := map[string][]part{}
	for _, p := range b.parts {
		switch {
		case p.Name == lesson.Systems: // see addSystems
		case p.Name == lesson.Challenges:
			if err := b.addChallenges(p); err != nil {
				return err
			}
		case p.Name == lesson.OwnPart:
			groups["Own"] = append(groups["Own"], p)
		case p.IsCore():
			groups["Core"] = append(groups["Core"], p)
		default:
			groups["Tracks"] = append(groups["Tracks"], p)
		}
	}
	groups["All"] = slices.Concat(groups["Own"], groups["Core"], groups["Tracks"])
	return b.addPage("course", page{
		section: b.learnSection(), Path: "learn", Data: groups,
		Title: b.lang.Get("site.library"), TabTitle: b.lang.Get("site.library.tab"), Description: b.lang.Get("site.library.about"),
	})
}
