// Package skill tracks what a student has shown in practice. A skill is a kind of problem, and is earned by showing each
// of its cases.
package skill

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus/lab/practice/problem"
)

// Progress records the tries of each case. The zero value has none. Copies are independent.
type Progress struct{ records []record }

type record struct {
	problem.Case
	isShown bool
	misses  uint8
}

const missesMax = 255

func (p Progress) find(c problem.Case) record {
	for _, r := range p.records {
		if r.Case == c {
			return r
		}
	}
	return record{Case: c}
}

func (p *Progress) put(r record) {
	others := slices.DeleteFunc(slices.Clone(p.records), func(old record) bool { return old.Case == r.Case })
	p.records = append(others, r)
}

// Record adds a try, which is right if the first answer to each of its problems was. A case stays shown after a miss.
func (p *Progress) Record(c problem.Case, isRight bool) {
	r := p.find(c)
	if isRight {
		r.isShown = true
	} else if r.misses < missesMax {
		r.misses++
	}
	p.put(r)
}

// IsShown reports whether some try of a case was right.
func (p Progress) IsShown(c problem.Case) bool { return p.find(c).isShown }

// Misses returns the number of wrong tries of a case, up to 255.
func (p Progress) Misses(c problem.Case) int { return int(p.find(c).misses) }

// Shown returns how many cases of a kind are shown, from 0 to [problem.Levels].
func (p Progress) Shown(k problem.Kind) int {
	return problem.Levels - len(slices.DeleteFunc(k.Cases(), p.IsShown))
}

// IsEarned reports whether every case of a kind is shown.
func (p Progress) IsEarned(k problem.Kind) bool { return p.Shown(k) == problem.Levels }

// Next returns the case to ask, or false if all are shown. It is the first with the fewest misses, so a missed case comes
// back after the others.
func (p Progress) Next(cases []problem.Case) (next problem.Case, ok bool) {
	for _, c := range cases {
		if !p.IsShown(c) && (!ok || p.Misses(c) < p.Misses(next)) {
			next, ok = c, true
		}
	}
	return next, ok
}

// Weakest returns the first skill with the fewest cases shown and then the most misses, or false if all are earned.
func (p Progress) Weakest() (problem.Kind, bool) {
	misses := func(k problem.Kind) (n int) {
		for _, c := range k.Cases() {
			n += p.Misses(c)
		}
		return n
	}
	weakest := problem.Kinds[0]
	for _, k := range problem.Kinds {
		if lead := p.Shown(k) - p.Shown(weakest); lead < 0 || lead == 0 && misses(k) > misses(weakest) {
			weakest = k
		}
	}
	return weakest, !p.IsEarned(weakest)
}

// String returns the name, state and misses of each case that was tried, as in "last-term:shown:0 log-length:open:2".
func (p Progress) String() string {
	var words []string
	for _, r := range p.records {
		state := "open"
		if r.isShown {
			state = "shown"
		}
		words = append(words, r.Name()+":"+state+":"+strconv.Itoa(int(r.misses)))
	}
	return strings.Join(words, " ")
}

// Parse is the inverse of [Progress.String]. It skips unknown cases, and returns no progress if the text is damaged.
func Parse(text string) (p Progress) {
	for word := range strings.FieldsSeq(text) {
		name, rest, _ := strings.Cut(word, ":")
		state, count, _ := strings.Cut(rest, ":")
		misses, err := strconv.ParseUint(count, 10, 8)
		if err != nil || state != "open" && state != "shown" {
			return Progress{}
		}
		for _, k := range problem.Kinds {
			for _, c := range k.Cases() {
				if c.Name() == name {
					p.put(record{c, state == "shown", uint8(misses)})
				}
			}
		}
	}
	return p
}
