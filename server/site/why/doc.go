// Package why checks the pages under /why and makes their files. Such a page answers one question that people ask
// again and again, or explains one known failure. It is a short lesson in one file, so package lessons checks its
// claims against its runs. docs/why.md describes the format.
//
//	page.go      reads the file of a page
//	script.go    the script of a variant, which is another script with some lines changed
//	check.go     finds the mistakes of all pages
//	run.go       one run of a page, as a reader sees it: a figure, a prediction and a timeline
//	glossary.go  the glossary: Parley's terms, and those of other systems
//	site.go      the files of the site; pages.html has their templates, and en.txt and zh.txt their labels
package why
