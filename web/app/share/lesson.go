package share

import (
	"strings"

	"parley/web/render/export/snippet"
	"parley/web/render/picture/scene"
	"parley/web/texts"
)

// Lesson is a step of a lesson that the dialog offers instead of a run.
type Lesson struct {
	Address string // "learn/leader-crash/3"
	Title   string
}

// figure returns the lesson as a figure.
func (l *Lesson) figure(site string) snippet.Figure {
	name := strings.TrimPrefix(l.Address, "learn/")
	folder, _, _ := strings.Cut(name, "/")
	picture := site + "/learn/" + folder + ".start." + texts.Page().Code() + ".svg"
	return snippet.Figure{
		Site: site, Title: l.Title, Picture: picture,
		Address: site + "/" + l.Address, IframeAddress: site + "/embed?lesson=" + name,
		Attributes: []snippet.Attribute{{Name: "height", Value: scene.LessonHeights}},
	}
}

// OpenForLesson opens the dialog for a step of a lesson.
func (s *Share) OpenForLesson(l Lesson) {
	s.IsOpen = true
	s.Lesson = &l
	s.CopiedItem, s.CopyError = "", ""
	s.FindSites(func() {})
}
