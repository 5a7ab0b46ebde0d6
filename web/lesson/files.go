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

// Languages returns the languages of the texts: the files whose names have two letters.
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

// MomentsFile is the file of a bundle that holds the times of the questions in unchanged runs. Each question has a
// line with the name of its run and its time. Authors do not write it.
const MomentsFile = "moments"

// Moments returns the time at which each Predict step begins, and 0 for all other steps.
func (f Files) Moments(steps []Step) []consensus.Time {
	all := make([]consensus.Time, len(steps))
	lines := strings.Split(f[MomentsFile], "\n")
	for i := range steps {
		for n, line := range lines {
			if at, found := strings.CutPrefix(line, steps[i].Run+" "); found && steps[i].Kind == Predict {
				all[i], _ = scenario.ParseSpan(at)
				lines[n] = "" // each line belongs to one step
				break
			}
		}
	}
	return all
}

// fileMark begins the line before each file in a bundle.
const fileMark = "=== "

// Bundle returns the files in one text. The page downloads a lesson in this form.
func Bundle(files Files) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(files)) {
		b.WriteString(fileMark + name + "\n" + strings.TrimRight(files[name], "\n") + "\n")
	}
	return b.String()
}

// Unbundle reads what Bundle returns.
func Unbundle(text string) Files {
	files := Files{}
	for _, part := range strings.Split("\n"+text, "\n"+fileMark)[1:] {
		name, body, _ := strings.Cut(part, "\n")
		files[name] = body
	}
	return files
}
