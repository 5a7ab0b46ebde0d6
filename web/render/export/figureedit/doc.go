// Package figureedit is the editor in which an author turns a run into a figure for an article. It needs no browser. The
// program wasm/tools runs it in a worker, so the page does not contain it. draft.js shows its form.
//
//	draft.go     the figure, and what the author does to it ([Draft.HandleCommand])
//	name.go      the figure's name, and whether its command replaces another
//	look.go      the look as a query, in which the page keeps it
//	caption.go   captions: they are the markers of the recording
//	typed.go     texts that the author types, and those that are too long
//	snippet.go   what the author copies: HTML for the article, links for its text
//	picture.go   the figure as an SVG, a PNG or a GIF
//	form.go      the form as HTML
package figureedit
