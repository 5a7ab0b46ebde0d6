// Package skill tracks what a student has shown in practice. A skill is a kind of problem, and is earned by showing each
// of its required cases.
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
	state  string
	misses uint8
	tries  uint8 // until the case was shown
}

// The states of a case, as they are stored.
const (
	open    = "open"
	halfway = "halfway" // it has been missed, but the last try was right
	shown   = "shown"
)

const countMax = 255

func (p Progress) find(c problem.Case) record {
	for _, r := range p.records {
		if r.Case == c {
			return r
		}
	}
	return record{Case: c, state: open}
}

func (p *Progress) put(r record) {
	others := slices.DeleteFunc(slices.Clone(p.records), func(old record) bool { return old.Case == r.Case })
	p.records = append(others, r)
}

// Record adds a try, which is right if the first answer to each of its problems was. A case is shown by its first try, or
// else by two right tries in a row, because one can be luck. It stays shown after a miss.
func (p *Progress) Record(c problem.Case, isRight bool) {
	r := p.find(c)
	if !isRight && r.misses < countMax {
		r.misses++
	}
	if r.state != shown && r.tries < countMax {
		r.tries++
	}
	switch {
	case r.state == shown:
	case !isRight:
		r.state = open
	case r.misses > 0 && r.state == open:
		r.state = halfway
	default:
		r.state = shown
	}
	p.put(r)
}

// IsShown reports whether a case is shown, as [Progress.Record] defines it.
func (p Progress) IsShown(c problem.Case) bool { return p.find(c).state == shown }

// IsHalfway reports whether a missed case needs just one more right try.
func (p Progress) IsHalfway(c problem.Case) bool { return p.find(c).state == halfway }

// Tries returns how many tries it took to show a case, or has taken so far, up to 255.
func (p Progress) Tries(c problem.Case) int { return int(p.find(c).tries) }

// Misses returns the number of wrong tries of a case, up to 255.
func (p Progress) Misses(c problem.Case) int { return int(p.find(c).misses) }

// Remaining returns how many required cases of a kind are not shown yet.
func (p Progress) Remaining(k problem.Kind) int {
	return len(slices.DeleteFunc(k.RequiredCases(), p.IsShown))
}

// IsEarned reports whether every required case of a kind is shown.
func (p Progress) IsEarned(k problem.Kind) bool { return p.Remaining(k) == 0 }

// Next returns the required case to ask, or false if all are shown. It is the first with the fewest misses, so a missed
// case comes back after the others.
func (p Progress) Next(cases []problem.Case) (next problem.Case, ok bool) {
	for _, c := range cases {
		if !c.IsOptional() && !p.IsShown(c) && (!ok || p.Misses(c) < p.Misses(next)) {
			next, ok = c, true
		}
	}
	return next, ok
}

// Weakest returns the first skill with the most cases remaining and then the most misses, or false if all are earned.
func (p Progress) Weakest() (problem.Kind, bool) {
	misses := func(k problem.Kind) (n int) {
		for _, c := range k.RequiredCases() {
			n += p.Misses(c)
		}
		return n
	}
	weakest := problem.Kinds[0]
	for _, k := range problem.Kinds {
		if lead := p.Remaining(weakest) - p.Remaining(k); lead < 0 || lead == 0 && misses(k) > misses(weakest) {
			weakest = k
		}
	}
	return weakest, !p.IsEarned(weakest)
}

// String returns the name, state, misses and tries of each case that was tried, as in "gap:shown:0:1 conflict:open:2:3".
func (p Progress) String() string {
	var words []string
	for _, r := range p.records {
		words = append(words, r.Name()+":"+r.state+":"+strconv.Itoa(int(r.misses))+":"+strconv.Itoa(int(r.tries)))
	}
	return strings.Join(words, " ")
}

// Parse is the inverse of [Progress.String]. It skips unknown cases, and returns no progress if the text is damaged.
func Parse(text string) (p Progress) {
	for word := range strings.FieldsSeq(text) {
		name, rest, _ := strings.Cut(word, ":")
		r, ok := parseRecord(rest)
		if !ok {
			return Progress{}
		}
		for _, k := range problem.Kinds {
			for _, c := range k.Cases() {
				if c.Name() == name {
					r.Case = c
					p.put(r)
				}
			}
		}
	}
	return p
}

// parseRecord parses what follows the name of a case.
func parseRecord(text string) (record, bool) {
	state, counts, _ := strings.Cut(text, ":")
	missesText, triesText, _ := strings.Cut(counts, ":")
	misses, err := strconv.ParseUint(missesText, 10, 8)
	if err != nil || state != open && state != halfway && state != shown {
		return record{}, false
	}
	tries, err := strconv.ParseUint(triesText, 10, 8)
	return record{state: state, misses: uint8(misses), tries: uint8(tries)}, err == nil
}
