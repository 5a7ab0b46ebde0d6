// Package homework defines the links that assign a set of practice problems and hand in the answers.
//
// A link carries its problems rather than their seeds, so a change to a generator cannot alter a set that has been
// assigned. It carries no score: whoever reads it grades the answers again. The checksum detects damage, not forgery.
//
// The fragment of a link is "hw1-", the body in unpadded base64url, and the body's CRC-32 as eight hex digits. The
// checksum comes last because mail programs don't treat a final "-" or "_" as part of a link.
package homework

import (
	"encoding/base64"
	"hash/crc32"
	"strconv"
	"strings"
	"unicode"

	"parley/consensus/lab/practice/problem"
	"parley/internal/phrase"
	"parley/internal/wire"
)

// Path is the page that opens links, relative to the root of the site.
const Path = "practice/set"

// The limits of a link.
const (
	ProblemsMax = 20
	TextMax     = 60      // characters in a title or a name
	FragmentMax = 1 << 13 // bytes
)

const (
	prefix         = "hw1-"
	checksumDigits = 8
)

// Set is an assignment of 1 to ProblemsMax problems.
type Set struct {
	Title    string // may be ""
	Problems []problem.Problem
}

// ID returns eight hex digits that depend on the title and the problems.
func (s Set) ID() string {
	fragment := Link{Set: s}.String()
	return fragment[len(fragment)-checksumDigits:]
}

// Link is a set, or a student's result for a set.
type Link struct {
	Set
	Name    string
	Answers []problem.Answer // the first answer to each problem; empty in a link that assigns the set
}

// String returns the fragment of the link, without "#". It applies [Clean] to the title and the name.
func (l Link) String() string {
	var c wire.Coder
	l.Name, l.Title = Clean(l.Name), Clean(l.Title)
	l.code(&c)
	return prefix + base64.RawURLEncoding.EncodeToString(c.Out) + checksum(c.Out)
}

// IsFragment reports whether text begins like the fragment of a link, of this version or another.
func IsFragment(text string) bool {
	return len(text) >= len(prefix) && text[:2] == "hw" && '1' <= text[2] && text[2] <= '9' && text[3] == '-'
}

// Parse decodes the result of [Link.String]. It fails if the link is damaged, exceeds a limit, or has a later version.
// A damaged link still returns its Name if that is legible, so that a teacher knows whom to ask.
func Parse(fragment string) (Link, error) {
	damaged := phrase.Errorf("This link is incomplete or damaged. Ask for the whole link again.")
	text, isCurrent := strings.CutPrefix(fragment, prefix)
	switch {
	case !IsFragment(fragment) || len(fragment) > FragmentMax:
		return Link{}, damaged
	case !isCurrent:
		return Link{}, phrase.Errorf("This link needs a newer version of Parley. Use the site that created it.")
	}
	end := max(0, len(text)-checksumDigits)
	body, err := base64.RawURLEncoding.Strict().DecodeString(text[:end])
	var l Link
	c := wire.Coder{In: body, Reading: true}
	l.code(&c)
	c.End()
	l.Name, l.Title = Clean(l.Name), Clean(l.Title)
	if err != nil || c.Problem != "" || text[end:] != checksum(body) || !l.isValid() {
		return Link{Name: l.Name}, damaged
	}
	return l, nil
}

func (l *Link) code(c *wire.Coder) {
	c.Text(&l.Name, 4*TextMax) // first, so that it survives truncation
	c.Text(&l.Title, 4*TextMax)
	wire.List(c, &l.Problems, ProblemsMax, func(c *wire.Coder, p *problem.Problem) {
		var data []byte
		if !c.Reading {
			data, _ = base64.RawURLEncoding.DecodeString(p.String()) // encoding it twice would make links a third longer
		}
		c.Bytes(&data, FragmentMax)
		if c.Reading {
			var err error
			if *p, err = problem.Parse(base64.RawURLEncoding.EncodeToString(data)); err != nil {
				c.Fail(err.Error())
			}
		}
	})
	wire.List(c, &l.Answers, ProblemsMax, func(c *wire.Coder, a *problem.Answer) { c.Uint64((*uint64)(a)) })
}

func (l *Link) isValid() bool {
	if len(l.Problems) == 0 || len(l.Answers) != 0 && len(l.Answers) != len(l.Problems) {
		return false
	}
	for i, a := range l.Answers {
		if a>>len(l.Problems[i].Options()) != 0 {
			return false
		}
	}
	return true
}

func checksum(body []byte) string {
	return strconv.FormatUint(1<<32|uint64(crc32.ChecksumIEEE(body)), 16)[1:] // the extra bit keeps leading zeros
}

// Clean returns a title or a name as one line of at most TextMax characters, with single spaces between its words.
func Clean(text string) string {
	words := strings.FieldsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || phrase.IsControl(r) })
	runes := []rune(strings.Join(words, " "))
	return strings.TrimSpace(string(runes[:min(len(runes), TextMax)]))
}
