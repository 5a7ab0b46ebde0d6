package e2e

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"testing"

	"parley/consensus"
	"parley/internal/tier"
	"parley/live/frame"
	"parley/live/room"
	"parley/server/relay/bot"
	lessons "parley/web/lesson"
)

// hiddenParts lists the parts of a question that are cut off or covered, and says if the type is too small for a hall.
const hiddenParts = `[...document.querySelectorAll("#card :is(.told p, h3, .answers button)")].flatMap(e => {
	const {left, right, top, bottom} = e.getBoundingClientRect();
	const corners = [left + 8, right - 8].flatMap(x => [top + 2, bottom - 2].map(y => document.elementFromPoint(x, y)));
	const size = parseFloat(getComputedStyle(e).fontSize);
	return !corners.every(corner => e.contains(corner)) ? ["hidden: " + e.innerText] : size < 15 ? [size + "px: " + e.innerText] : [];
})`

// download returns a text file of the site.
func (s *Server) download(t *testing.T, path string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, s.URL+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("get %s: %s, %v", path, response.Status, err)
	}
	return string(text)
}

// A bot leads each lesson from question to question, before one projector for each language, and a small phone.
func TestExtendedProjectorShowsEveryQuestion(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	all := lessons.ParseList(Serve(t).download(t, "/learn/"+lessons.ListName+".en.txt"))
	if len(all) == 0 {
		t.Fatal("the site lists no lessons")
	}

	const lessonsPerRoom = 24
	for group := range slices.Chunk(all, lessonsPerRoom) {
		t.Run("from "+group[0].Name, func(t *testing.T) {
			t.Parallel()
			h := newHall(t)
			h.phones = []*Page{join(t, h.server, "/r/"+h.room, "Ben", "watch")}
			for _, l := range group {
				h.teach(l.Name)
			}
		})
	}
}

// hall is a class with one student, and a projector for each language.
type hall struct {
	*class
	student    *bot.Bot
	projectors []*Page
	phones     []*Page

	checksSideways bool // a phone that is held sideways must show all answers too
}

func newHall(t *testing.T) *hall {
	h := &hall{class: newClass(t, "nodes 3\n", serve)}
	h.student = bot.Join(bot.Config{URL: h.server.URL, Room: h.room, Name: "Ada"})
	t.Cleanup(h.student.Leave)
	for _, language := range []string{"en", "zh"} {
		p := New(t, h.server)
		p.Size(1280, 720)
		p.Go("/r/" + h.room + "?lang=" + language + "#wall")
		h.projectors = append(h.projectors, p)
	}
	for i, language := range []string{"en", "zh"} {
		h.projectors[i].WaitFor(`:lang(` + language + `) [data-play="wall"]`)
	}
	h.do(frame.Conduct{Verb: frame.SetQuestionMode, Value: uint64(frame.AsksAndWaits)})
	return h
}

// teach asks the questions of all runs of a lesson, and shows their answers.
func (h *hall) teach(name string) {
	// Each lesson has a new teacher, because a room limits how many requests a member sends.
	h.owner = bot.Join(bot.Config{URL: h.server.URL, Room: h.room, Token: h.key, Name: "Teacher"})
	defer h.owner.Leave()
	h.until("the teacher has joined", func(v *bot.View) bool { return len(v.Room.Seats) > 0 })

	plan, files := lessons.ParseBundle(name, h.server.download(h.t, "/learn/"+name+".en.txt"))
	stepCounts, loadedRun := map[string]uint64{}, ""
	for i, step := range plan.Steps {
		stepCounts[step.Run]++
		if step.Kind != lessons.Predict {
			continue
		}
		if step.Run != loadedRun {
			loadedRun = step.Run
			h.do(frame.Load{Script: files[step.Run+".txt"], Lesson: name + "/" + step.Run})
			h.do(frame.Conduct{Verb: frame.SetPace, Value: room.PaceMax})
		}
		number := stepCounts[step.Run]
		span := files.Moments(step.Run)[number-1]

		h.playUntil(span.Start)
		h.do(frame.Conduct{Verb: frame.AskQuestion, Value: number})
		h.look(name+", "+step.ID+", open", `.page:has(.answers button):not(:has([data-state="right"]))`, len(step.Answers))
		h.lookAtPhones(name+", "+step.ID, step, files)

		h.do(frame.Conduct{Verb: frame.Pause})
		h.answer(number)
		h.playUntil(span.End)
		h.do(frame.Conduct{Verb: frame.ShowStep, Value: number, Millis: frame.ReadingMillisMax})
		isStillToCome := func(s lessons.Step) bool { return s.Run == step.Run && s.Kind != lessons.Do }
		if !slices.ContainsFunc(plan.Steps[i+1:], isStillToCome) {
			h.do(frame.Conduct{Verb: frame.EndLesson, Value: uint64(h.owner.View().Room.RunNumber)})
		}
		h.do(frame.Conduct{Verb: frame.Pause})
		answered := `.page:has(.roombar[data-state="wait"]):has([data-state="right"])`
		if name == "two-copies" && step.ID == "back" {
			answered += ":has(.told p)" // about the lost write
		}
		h.look(name+", "+step.ID+", answered", answered, len(step.Answers))
	}
}

// answer gives the student's answer to the question of a step.
func (h *hall) answer(step uint64) {
	isAsked := func(q frame.Question) bool { return q.Kind == frame.QuestionFromLesson && uint64(q.Index) == step }
	list := h.until("the question is asked", func(v *bot.View) bool { return slices.ContainsFunc(v.Questions.List, isAsked) }).Questions.List
	choice := frame.Choose{QuestionNumber: list[slices.IndexFunc(list, isAsked)].Number, Choice: 1}
	if why, err := h.student.Do(h.t.Context(), choice); why != "" || err != nil {
		h.t.Fatal(why, err)
	}
}

// playUntil plays a run that is paused, or has not started, up to a moment of the lesson.
func (h *hall) playUntil(at consensus.Time) {
	at = max(at, 1)
	h.do(frame.Conduct{Verb: frame.ExpectStep, Value: uint64(at)})
	h.do(frame.Conduct{Verb: frame.Play})
	h.until("the run arrives", func(v *bot.View) bool { return v.Head.Time == at })
}

// look waits until the projectors match a selector, and checks that everything is in sight.
func (h *hall) look(what, state string, answerCount int) {
	for _, p := range h.projectors {
		p.WaitFor(state)
		problems := Eval[[]string](p, hiddenParts)
		if count := Eval[int](p, `document.querySelectorAll("#card .answers button").length`); count != answerCount {
			problems = append(problems, fmt.Sprintf("%d of %d answers", count, answerCount))
		}
		if len(problems) > 0 {
			h.t.Errorf("%s: %.60q", what, problems)
		}
	}
}

func TestExtendedProjectorShowsAllOfALongAddress(t *testing.T) {
	tier.Extended.Require(t)
	t.Parallel()
	for _, p := range newHall(t).projectors {
		p.WaitText(".card .told", "-addr") // On loopback, the card has advice in place of the address.
		isCutOff := Eval[bool](p, `(() => {
			const told = document.querySelector(".card .told");
			told.innerHTML = "<p><b>192.168.178.123:8080/join</b></p>";
			const text = document.createRange();
			text.selectNodeContents(told);
			return text.getBoundingClientRect().right > told.closest(".card").getBoundingClientRect().right;
		})()`)
		if isCutOff {
			t.Error("the address is wider than its card")
		}
	}
}
