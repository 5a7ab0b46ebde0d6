// Package article checks articles that embed Parley runs or link to them. Each run must still replay as it was
// recorded, and each link must lead to a moment that exists.
//
//	page.go        finds runs in a page
//	markdown.go    does the same for Markdown
//	tags.go        finds the tags of figures that do not work
//	address.go     reads the addresses of runs and lessons
//	load.go        reads files and web pages, with limits on size and time
//	check.go       finds the mistakes of a page
//	exported.go    reads the run and the look of an exported page
//	figurepage.go  checks an exported page and its program
//	figurelink.go  checks a link to such a page
//	posters.go     finds posters that are not of their figure
//	heights.go     finds figures that need more height than their article gives them
//	captions.go    finds captions that readers never see
//	sites.go       finds figures that the page's script cannot play
//	replay.go      runs a recording again
package article
