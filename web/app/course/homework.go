package course

import (
	"strconv"
	"strings"

	"parley/consensus/lab/practice/homework"
	"parley/consensus/lab/practice/problem"
	"parley/web/texts"
)

const (
	homeworkAnswersPrefix = "homework." // followed by the ID of a set
	storageKeyStudent     = "student"
)

// IsHomeworkKey reports whether a key of the storage holds a student's name or answers.
func IsHomeworkKey(key string) bool {
	return key == storageKeyStudent || strings.HasPrefix(key, homeworkAnswersPrefix)
}

// Homework is a student's work on a set from a link. Its Answers are the first answers so far, in order.
type Homework struct {
	homework.Link
	IsResult bool   // a result link was opened, so the answers may be someone else's and are never stored
	Status   string // whether the result link was copied, as a sentence

	course      *Course
	isRevisited bool // the set was begun on an earlier visit, perhaps by someone else
}

// LoadHomework parses the fragment of a link. For a set, it restores the name and the answers that this browser has stored.
func (c *Course) LoadHomework(fragment string) (*Homework, error) {
	link, err := homework.Parse(fragment)
	if err != nil {
		return nil, err
	}
	h := &Homework{Link: link, IsResult: len(link.Answers) > 0, course: c}
	if !h.IsResult {
		h.Name = c.ws.Storage.Load(storageKeyStudent)
		h.restore()
		h.isRevisited = len(h.Answers) > 0
	}
	c.ws.Share.FindSites(func() {})
	return h, nil
}

// restore appends the stored answers that h lacks.
func (h *Homework) restore() {
	for i, field := range strings.Fields(h.course.ws.Storage.Load(homeworkAnswersPrefix + h.ID())) {
		if a, err := strconv.ParseUint(field, 10, 64); err == nil && i == len(h.Answers) && !h.IsComplete() {
			h.Answers = append(h.Answers, problem.Answer(a))
		}
	}
}

// Record stores the answer to problem i, counted from 0, if that is the first unanswered problem.
func (h *Homework) Record(i int, answer problem.Answer) {
	h.restore() // another tab may have answered first
	if i != len(h.Answers) || h.IsComplete() {
		return
	}
	h.Answers = append(h.Answers, answer)
	var fields []string
	for _, a := range h.Answers {
		fields = append(fields, strconv.FormatUint(uint64(a), 10))
	}
	if ws := h.course.ws; !ws.Storage.Store(homeworkAnswersPrefix+h.ID(), strings.Join(fields, " ")) {
		ws.Player.Unsaved.Report(texts.Get("unsaved.answers"))
	}
}

// forget deletes the name and the answers, for the next student at a shared computer.
func (h *Homework) forget() {
	h.Answers, h.isRevisited = nil, false
	h.SetName("")
	h.course.ws.Storage.Store(homeworkAnswersPrefix+h.ID(), "")
}

// IsComplete reports whether every problem has an answer.
func (h *Homework) IsComplete() bool { return len(h.Answers) == len(h.Problems) }

// SetName sets the student's name, and remembers it for later sets.
func (h *Homework) SetName(name string) {
	h.Name, h.Status = name, ""
	h.course.ws.Storage.Store(storageKeyStudent, name)
}

// ResultURL returns the link to hand in, or "" while the name or an answer is missing.
func (h *Homework) ResultURL() string {
	if !h.IsComplete() || homework.Clean(h.Name) == "" {
		return ""
	}
	return h.course.ws.Share.Site() + "/" + homework.Path + "#" + h.String()
}

// CopyResult copies the result link to the clipboard.
func (h *Homework) CopyResult() {
	h.course.Platform.Copy(h.ResultURL(), func(ok bool) {
		h.Status = texts.Get("homework.copied")
		if !ok {
			h.Status = texts.Get("homework.not-copied")
		}
	})
}
