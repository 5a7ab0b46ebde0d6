package main

import (
	"fmt"
	"io"
)

// mistakesPerFileMax is how many errors or warnings of one file are printed. Later ones mostly follow from the first.
const mistakesPerFileMax = 50

// mistakeList prints the first mistakes of each file, and counts the others.
type mistakeList struct {
	out    io.Writer
	noun   string // "error" or "warning"
	files  []string
	counts map[string]int
}

func newMistakeList(out io.Writer, noun string) *mistakeList {
	return &mistakeList{out: out, noun: noun, counts: map[string]int{}}
}

func (l *mistakeList) add(file, message string) {
	if l.counts[file]++; l.counts[file] <= mistakesPerFileMax {
		fmt.Fprintln(l.out, message)
	} else if l.counts[file] == mistakesPerFileMax+1 {
		l.files = append(l.files, file)
	}
}

// finish says how many mistakes were not printed.
func (l *mistakeList) finish() {
	for _, file := range l.files {
		fmt.Fprintf(l.out, "%s: %s\n", file, formatCount(l.counts[file]-mistakesPerFileMax, "more "+l.noun, "more "+l.noun+"s"))
	}
}
