package gradebook

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
)

// entry is a link that was handed in, or a record without one.
type entry struct {
	homework.Found
	record   *record
	setID    string // "" unless the link is an intact result
	original *entry // the first entry with the same name and answers, or nil
	isCopy   bool   // an earlier entry also has the same cells, so this one was merely pasted again
	isGraded bool
	notes    []string // why the teacher should check it
}

// listEntries makes an entry for each link, and for each record without one. A result that a record has twice counts once.
func (b *Book) listEntries() {
	type result struct {
		setID, name string
		answers     [homework.ProblemsMax]problem.Answer
	}
	seen := map[result][]*entry{}
	for _, r := range b.sheet.records {
		if len(r.links) == 0 {
			b.entries = append(b.entries, &entry{record: r})
		}
		for _, found := range r.links {
			e := &entry{Found: found, record: r}
			if len(e.Answers) > 0 {
				e.setID = e.ID()
				key := result{setID: e.setID, name: strings.ToLower(e.Name)}
				copy(key.answers[:], e.Answers)
				if earlier := seen[key]; len(earlier) > 0 {
					if earlier[len(earlier)-1].record == r {
						continue
					}
					e.original = earlier[0]
					e.isCopy = slices.ContainsFunc(earlier, func(other *entry) bool { return slices.Equal(other.record.cells, r.cells) })
				}
				seen[key] = append(seen[key], e)
			}
			b.entries = append(b.entries, e)
			b.linkCount++
		}
	}
}

// admit decides which entries are graded, and writes the notes.
func (b *Book) admit(setID string) {
	refer := func(key string, to *entry) []string {
		place := "homework.row.number"
		if b.sheet.format == plainText {
			place = "homework.line.number"
		}
		return []string{b.lang.Get(key, "place", b.lang.Get(place, "number", strconv.Itoa(to.record.number)))}
	}
	firstByName := map[string]*entry{}
	for _, e := range b.entries {
		e.isGraded = e.setID != "" && e.setID == setID
		if e.isGraded && !e.isCopy {
			b.counted = append(b.counted, e)
		}

		name := strings.ToLower(e.Name)
		switch namesake := firstByName[name]; {
		case len(e.record.links) == 0:
			e.notes = []string{b.lang.Get("homework.no-link")}
		case e.Err != nil:
			e.notes = []string{b.lang.Error(e.Err)}
		case e.setID == "":
			e.notes = []string{b.lang.Get("homework.unanswered")}
		case !e.isGraded:
			e.notes = []string{b.lang.Get("homework.other-set", "title", titleOf(b.lang, e.Set))}
		case e.isCopy:
			e.notes = refer("homework.duplicate", e.original)
		case e.original != nil:
			e.notes = refer("homework.repeated", e.original)
		case namesake != nil:
			e.notes, namesake.notes = refer("homework.same-name", namesake), refer("homework.same-name", e)
		default:
			firstByName[name] = e
		}
	}
}

// mergeRecords leaves one entry for each record, unless it has several scores. Its other links become notes, because an
// import would let a second row without a score replace the first.
func (b *Book) mergeRecords() {
	byRecord := map[*record][]*entry{}
	for _, e := range b.entries {
		byRecord[e.record] = append(byRecord[e.record], e)
	}

	b.entries = nil
	for _, r := range b.sheet.records {
		all := byRecord[r]
		kept := slices.DeleteFunc(slices.Clone(all), func(e *entry) bool { return !e.isGraded })
		if len(kept) == 0 {
			kept = all[:1]
		}
		for _, e := range all {
			if !e.isGraded && e != kept[0] {
				kept[0].notes = append(kept[0].notes, e.notes...)
			} else if len(kept) > 1 {
				e.notes = append(e.notes, b.lang.Get("homework.several"))
			}
		}
		b.entries = append(b.entries, kept...)
	}
}
