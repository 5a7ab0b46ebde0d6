// Package content embeds the text files that the site's pages are generated from. The site generator does not import it,
// and reads the same files from disk.
package content

import "embed"

// Files has the layout of this folder:
//
//   - lessons has a folder for each lesson. docs/lessons.md describes the format.
//   - questions has a file for each page of /why. docs/questions.md describes the format.
//   - experiments has the sweeps, their stored results and the texts of their pages. docs/experiments.md describes the format.
//   - article has "Write it in Go" as LANGUAGE.md. A paragraph is Markdown, "@listing FILE FUNCTION" or "@figure SCENARIO".
//   - course.txt is the order of the course at /learn.
//   - topics.txt sorts the lessons, scenarios, challenges, questions and experiments into /learn/topics.
//   - systems.txt says what real systems run, for /learn/systems.
//
// Each of the last three describes its format in a comment.
//
//go:embed lessons/*/[^.]*.txt questions/[^.]*.txt experiments/[^.]*.txt experiments/*/[^.]*.txt
//go:embed article/[^.]*.md course.txt topics.txt systems.txt
var Files embed.FS
