package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"parley/cmd/parley/article"
	"parley/content"
	"parley/internal/stray"
	"parley/server/picture/poster"
	"parley/server/picture/raster"
	"parley/server/site/sitegen"
	"parley/web/render/export/snippet"
)

const checkUsage = `Checks articles and lessons against the runs they describe, and prints each error with its file and line.

PAGE is an HTML or Markdown file, or a URL. DIR stands for all such files in that directory.

Every run that a page shows or links to is replayed: figures, links, images, and pages written by parley
export. It must match its recording and contain the moments that the page refers to. Short links are
fetched from their site. An action that could not happen is a warning, which changes no exit status.

Lessons in DIR are played through. It is an error if the run never reaches a step or contradicts an
answer, if a solution does not solve its task, or if a text is missing. See docs/lessons.md for how to
write a lesson, and docs/questions.md for how to write a page for /why.

exit status: 0 no errors, 1 a page cannot be read, 2 other errors, 4 a run does not match its recording,
5 the linearizability of a lesson's run is unknown
`

// checkOptions are the flags of parley check, and the state that it keeps from one page to the next.
type checkOptions struct {
	verbose, replace   bool
	siteURL, posterDir string

	usedPosterNames map[string]bool // in lower case
	stderr          io.Writer
}

func newCheckFlags(o *checkOptions) *pflag.FlagSet {
	f := newFlags("check")
	f.BoolVarP(&o.verbose, "verbose", "v", false,
		"also print what readers see: the captions that a page refers to, and the text of lessons")
	f.StringVar(&o.siteURL, "site", "", "base `URL` for short links that have no host")
	f.StringVar(&o.posterDir, "posters", "", "write an SVG and a PNG image of each figure to `DIR`")
	f.BoolVar(&o.replace, "replace", false, "let -posters replace images that you have edited")
	return f
}

func (o *checkOptions) run(ctx context.Context, c *invocation) error {
	if c.flags.NArg() == 0 {
		return wrongUsage(errors.New("expected pages, or a directory of pages or lessons"))
	}
	worstStatus := statusOK
	o.usedPosterNames = map[string]bool{}
	o.stderr = c.stderr
	for _, arg := range expandPatterns(c.flags.Args()) {
		err := o.checkArgument(ctx, arg, terminalWriter{c.stdout})
		if ctx.Err() != nil {
			return errInterrupted
		}
		worstStatus = max(worstStatus, reportError(c.stderr, "parley check", err))
	}
	return &exitError{status: worstStatus}
}

// checkArgument checks a page or a folder, and prints its mistakes. After a completed check it returns an
// *exitError with the status, even if that is statusOK.
func (o *checkOptions) checkArgument(ctx context.Context, arg string, stdout io.Writer) error {
	var transcript io.Writer // gets the captions and texts that readers see; nil without -v
	if o.verbose {
		transcript = stdout
	}
	status, hasLessons := statusOK, false
	if isDir(arg) {
		folder, err := readLessons(arg)
		if hasLessons = !errors.Is(err, sitegen.ErrNoLessons); hasLessons && err != nil {
			return err
		}
		if hasLessons {
			published, err := sitegen.Published(content.Files)
			if err != nil {
				return err
			}
			published.Add(folder) // its questions may refer to Parley's, as with -content
			status = checkLessons(ctx, folder, stdout, transcript)
		}
	}

	pages, err := o.readPages(ctx, arg)
	if len(pages) > 0 {
		status = max(status, checkPages(ctx, o.newChecker(ctx, transcript), pages, err != nil, stdout))
	}
	switch {
	case err != nil:
		return &exitError{status: max(status, statusFailed), err: err}
	case len(pages) == 0 && !hasLessons:
		return fmt.Errorf("%s has no pages (.html, .md) and no lessons (lesson.txt)", arg)
	}
	return &exitError{status: status}
}

func isDir(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}

// checkPages prints the mistakes of the pages, and returns the exit status. isPartial says that other pages could not be read.
func checkPages(ctx context.Context, checker *article.Checker, pages []*article.Page, isPartial bool, stdout io.Writer) (status int) {
	checker.Warnings = stdout
	var mentionCount, mistakeCount int
	list := newMistakeList(stdout, "error")
	for _, p := range pages {
		mistakes := checker.Check(ctx, p)
		if ctx.Err() != nil { // runs that were cut short look like mistakes
			return statusFailed
		}
		for _, m := range mistakes {
			mistakeCount++
			list.add(m.Page, m.Error())
			status = max(status, statusUsage)
			if errors.Is(m.Err, article.ErrDiffers) {
				status = statusDiffers
			}
		}
		mentionCount += len(p.Mentions)
	}
	list.finish()
	if !isPartial { // "no errors" would be untrue
		printSummary(stdout, formatCount(mentionCount, "figure or link", "figures and links"), mistakeCount)
	}
	return status
}

// readLessons reads a folder. It is an error if the folder has neither lessons nor pages for /why. Errors name the folder.
func readLessons(dir string) (*sitegen.Content, error) {
	root := dir
	if absolute, err := filepath.Abs(dir); err == nil { // so that "." has a name
		root = absolute
	}

	folder, err := sitegen.Read(os.DirFS(root), filepath.Base(root))
	if pathErr, ok := errors.AsType[*fs.PathError](err); ok && pathErr.Path == "." { // the folder itself
		err = pathErr.Err
	}
	if err != nil {
		return folder, fmt.Errorf("read %s: %w", dir, err)
	}
	return folder, nil
}

// checkLessons prints the mistakes of a folder, and returns the exit status. If transcript is not nil, it gets the texts
// that readers see.
func checkLessons(ctx context.Context, folder *sitegen.Content, stdout, transcript io.Writer) (status int) {
	mistakes := folder.Check(ctx, transcript)
	if ctx.Err() != nil { // runs that were cut short look like mistakes
		return statusFailed
	}
	list := newMistakeList(stdout, "error")
	for _, m := range mistakes {
		list.add(m.File, m.Error())
		if status = max(status, statusUsage); sitegen.IsUndecided(m) {
			status = statusUnknown
		}
	}
	list.finish()

	if len(mistakes) == 0 {
		for _, warning := range folder.TaskWarnings(ctx) {
			fmt.Fprintln(stdout, "warning:", warning)
		}
	}
	gaps := newMistakeList(stdout, "warning")
	for _, lang := range folder.Languages() {
		for _, gap := range folder.MissingTranslations(lang) {
			gaps.add(gap.File, "warning: "+gap.Error())
		}
	}
	gaps.finish()

	printSummary(stdout, formatCount(len(folder.Lessons)+len(folder.Questions), "lesson", "lessons"), len(mistakes))
	return status
}

// printSummary prints a line such as "3 lessons, 2 mistakes".
func printSummary(stdout io.Writer, checked string, mistakeCount int) {
	if mistakeCount == 0 {
		fmt.Fprintf(stdout, "%s, no errors\n", checked)
	} else {
		fmt.Fprintf(stdout, "%s, %s\n", checked, formatCount(mistakeCount, "error", "errors"))
	}
}

// formatCount returns a number with its noun, such as "1 lesson" or "3 lessons".
func formatCount(n int, singular, plural string) string {
	if n == 1 {
		return "1 " + singular
	}
	return fmt.Sprint(n, " ", plural)
}

// readPages reads the pages that an argument names. It returns those that it could read, and the errors of the others.
func (o *checkOptions) readPages(ctx context.Context, arg string) (all []*article.Page, err error) {
	if filepath.Ext(arg) == ".txt" {
		return nil, fmt.Errorf("%s is not a page; to check a lesson, pass its directory", arg)
	}
	names := []string{arg}
	if isDir(arg) {
		if names, err = pagesIn(arg); err != nil {
			return nil, err
		}
	}
	var failures []error
	for _, name := range names {
		if page, err := article.Load(ctx, name); err != nil {
			failures = append(failures, err)
		} else {
			all = append(all, page)
		}
	}
	return all, errors.Join(failures...)
}

// pagesIn returns the names of the pages in a folder.
func pagesIn(dir string) (names []string, err error) {
	err = filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != dir && (stray.Is(name) || d.Name() == "node_modules"):
			return fs.SkipDir
		case !d.IsDir() && article.IsPage(name) && !stray.Is(name):
			names = append(names, name)
		}
		return nil
	})
	return names, err
}

// newChecker returns an article.Checker with the options of the command.
func (o *checkOptions) newChecker(ctx context.Context, transcript io.Writer) *article.Checker {
	c := &article.Checker{DefaultSite: strings.TrimSuffix(o.siteURL, "/"), Captions: transcript}
	if o.posterDir != "" {
		c.OnFigure = func(page, id string, run *article.Run) error { return o.writePosters(ctx, page, id, run) }
	}
	c.CheckLesson = checkLessonExists
	return c
}

// otherLearnPages are the pages whose addresses look like those of lessons. An article may embed them too.
var otherLearnPages = []string{"index", "zh", "glossary", "raft-and-paxos", "systems", "topics", "write-it-in-go"}

// checkLessonExists returns an error unless Parley has a lesson. It does not ask the site, which may have to be built first.
func checkLessonExists(name string) error {
	_, err := fs.Stat(content.Files, "lessons/"+name+"/lesson.txt")
	if err != nil && !slices.Contains(otherLearnPages, name) {
		return fmt.Errorf("unknown lesson %q", name)
	}
	return nil
}

// writePosters writes the pictures of a figure, as SVG and as PNG.
func (o *checkOptions) writePosters(ctx context.Context, page, id string, run *article.Run) error {
	look := run.Look.PosterOptions(run.End)
	svg, err := poster.Draw(ctx, &run.Script, look, poster.LocalBudget)
	if err != nil {
		return err
	}
	moment, err := poster.FindMoment(ctx, &run.Script, look, poster.LocalBudget)
	if err != nil {
		return err
	}
	png, err := raster.Poster(moment)
	if err != nil {
		return err
	}

	name := claimFileName(o.usedPosterNames, posterName(page, id, run.Title))
	return changeOutputFolder(ctx, o.posterDir, exportMarker, o.replace, o.stderr, func(folder *outputFolder) error {
		_, err := folder.write(ctx, map[string][]byte{name + ".svg": svg, name + ".png": png})
		return err
	})
}

// posterName joins the name of a page and the id of a figure in it. A figure without an id is named by its title.
func posterName(page, id, title string) string {
	id = strings.NewReplacer("/", "-", `\`, "-").Replace(id) // an id must not lead outside the folder of the posters
	pageName := strings.TrimSuffix(path.Base(filepath.ToSlash(page)), path.Ext(page))
	return pageName + "-" + cmp.Or(id, snippet.FileName(title))
}

// claimFileName adds a name to usedNames and returns it. A name that is taken gets a suffix: -2, -3 and so on.
// The comparison ignores case, as some file systems do.
func claimFileName(usedNames map[string]bool, name string) string {
	free := name
	for n := 2; usedNames[strings.ToLower(free)]; n++ {
		free = fmt.Sprint(name, "-", n)
	}
	usedNames[strings.ToLower(free)] = true
	return free
}
