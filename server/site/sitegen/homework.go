package sitegen

import (
	"parley/consensus/lab/practice/homework"
	"parley/web/render/export/gradebook"
)

// addHomework adds homework/index.html or homework/zh.html.
func (b *builder) addHomework() error {
	title := b.lang.Get("site.homework.title")
	about := b.lang.Get("site.homework.about")
	b.items = append(b.items, item{
		Kind: "teaching", Name: "homework", Title: title, About: about, Keywords: b.lang.Get("site.homework.words"), Address: b.address("homework"),
	})

	return b.addPage("homework", page{
		section: section{
			Name: "learn", Styles: []string{"/assets/board.css", "/assets/homework.css"},
			Script: "/assets/homework.js", Texts: "/assets/" + b.code + ".txt", Type: "website",
		},
		Path: "homework", Title: title, Description: about,
		Data: map[string]any{
			"Kinds": gradebook.KindNames(b.lang), "ProblemsMax": homework.ProblemsMax, "TextMax": homework.TextMax,
			"Formats": gradebook.Formats,
			"Tables":  []string{"attention", "mistakes", "students"}, "Editor": playground("do=own-problem"),
		},
	})
}
