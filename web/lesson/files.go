package lesson

import (
	"maps"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/scenario"
)

// Files are the files of a lesson, by name: lesson.txt, run.txt, en.txt.
type Files map[string]string

// Languages returns the sorted codes of the lesson's languages. A file such as en.txt, whose name has two letters
// before ".txt", holds the texts of one language.
func (f Files) Languages() (codes []string) {
	for name := range f {
		if code, ok := strings.CutSuffix(name, ".txt"); ok && len(code) == 2 {
			codes = append(codes, code)
		}
	}
	slices.Sort(codes)
	return codes
}

// NextFile is the file of a bundle that names the next lesson: its folder, and its title on the second
// line. Authors do not write it.
const NextFile = "next"

// MomentsFile is the file of a bundle that holds the time of each question, as long as the reader does not change
// the run. Each line has the name of a run and a time. Authors do not write it.
const MomentsFile = "moments"

// Moments returns the time at which each Predict step begins, and 0 for all other steps.
func (f Files) Moments(steps []Step) []consensus.Time {
	times := make([]consensus.Time, len(steps))
	lines := strings.Split(f[MomentsFile], "\n")
	for i := range steps {
		for n, line := range lines {
			if span, found := strings.CutPrefix(line, steps[i].Run+" "); found && steps[i].Kind == Predict {
				times[i], _ = scenario.ParseSpan(span)
				lines[n] = "" // each line belongs to one step
				break
			}
		}
	}
	return times
}

// fileHeaderPrefix begins the line before each file in a bundle.
const fileHeaderPrefix = "=== "

// Bundle returns the files in one text. The page downloads a lesson in this form.
func Bundle(files Files) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(files)) {
		b.WriteString(fileHeaderPrefix + name + "\n" + strings.TrimRight(files[name], "\n") + "\n")
	}
	return b.String()
}

// Unbundle reads what Bundle returns.
func Unbundle(text string) Files {
	files := Files{}
	for _, part := range strings.Split("\n"+text, "\n"+fileHeaderPrefix)[1:] {
		name, body, _ := strings.Cut(part, "\n")
		files[name] = body
	}
	return files
}
