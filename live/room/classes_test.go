package room

import (
	"fmt"
	"io/fs"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"parley/consensus"
	"parley/content"
	"parley/internal/tier"
	"parley/live/frame"
)

// TestSampledRandomClasses plays random classes, each of which can be an hour long, without waiting: members join, answer in
// time, late, wrongly or never, sleep, leave and return; the teacher reloads the page, loads the next lesson, and presses
// everything; the server is killed. In all of them the rules of school hold. The soak tier plays thousands.
func TestSampledRandomClasses(t *testing.T) {
	classes := tier.Scaled(t, tier.Sample[uint64](6, 16), 3000)
	lessons := raftLessons(t)
	var next, ends atomic.Uint64
	var all sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		all.Go(func() {
			for seed := next.Add(1); seed <= classes && !t.Failed(); seed = next.Add(1) {
				plan := randomPlan(seed)
				s := &school{lessons: lessons}
				why := s.play(seed, plan)
				ends.Add(uint64(s.ends))
				if why == "" {
					continue
				}
				plan = shrinkPlan(plan, func(p []deed) bool { return (&school{lessons: lessons}).play(seed, p) != "" })
				s = &school{lessons: lessons}
				why = s.play(seed, plan)
				t.Errorf("class %d: %s\nWhat was done, as far as it is needed:\n%s", seed, why, strings.Join(s.done, "\n"))
			}
		})
	}
	all.Wait()
	if ends.Load() < classes/2 {
		t.Errorf("only %d lessons were played to their end in %d classes", ends.Load(), classes)
	}
}

// raftLessons returns the scripts of all runs of lessons that use Raft, as the tabs of these tests do.
func raftLessons(t *testing.T) (scripts []string) {
	files, err := fs.Glob(content.Files, "lessons/*/*.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		b, err := content.Files.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Contains(string(b), "\nengine raft\n") {
			scripts = append(scripts, string(b))
		}
	}
	if len(scripts) < 10 {
		t.Fatalf("there are only %d lessons", len(scripts))
	}
	return scripts
}

// deed is one thing that happens in a class. It is valid in any state, so any part of a plan is a plan too.
type deed struct {
	what, who, how int
	after          RealTime
}

func randomPlan(seed uint64) []deed {
	draw := consensus.Rand(seed)
	below := func(n int64) int { return int(draw.Below(n)) }
	plan := make([]deed, 5+below(40))
	for i := range plan {
		plan[i] = deed{below(1000), below(1000), below(1000), []RealTime{0, Millisecond, 50 * Millisecond, Second, 3 * Second, 15 * Second, 30 * Second}[below(7)]}
	}
	return plan
}

// shrinkPlan leaves out what a plan does not need in order to fail.
func shrinkPlan(plan []deed, fails func([]deed) bool) []deed {
	for size := len(plan) / 2; size > 0; size /= 2 {
		for i := 0; i+size <= len(plan); {
			if less := slices.Delete(slices.Clone(plan), i, i+size); fails(less) {
				plan = less
			} else {
				i += size
			}
		}
	}
	return plan
}

// school plays a class, and checks its rules:
//
//   - While somebody is there and the room plays, the World reaches the next moment within waitMax.
//   - Each lesson reaches its end. Nothing is done in its run that no member wanted.
//   - No move adds an action, except a restart that somebody has chosen, and that of a node that has crashed with its tab.
//   - The recording of the room gives its run.
//   - Open questions and their answers survive a restart of the server.
//   - All tabs know the room and its questions, and none knows a secret answer.
type school struct {
	lessons []string
	*lab
	students []*student
	done     []string
	ends     int // lessons that were played to their end

	chosenRestarts map[uint32]int // by member, how often they have allowed a move to restart a node

	at    consensus.Time // where the World is,
	run   uint32         // in this run,
	step  uint32         // with this text,
	since RealTime       // since this moment
}

// readingMillis is how long a class reads a text of its lesson.
const readingMillis = 3000

// waitMax is how long the World stands still at most after a text: while the class reads it, until a page asks the
// question of the lesson, and until the members have answered.
const waitMax = (readingMillis+2*frame.AnswerMillisMax)*Millisecond + 2*Second

// student is a member, or somebody who will be one. The first two are teachers.
type student struct {
	*tab
	there bool     // the page is open: it connects again by itself
	back  RealTime // when it does
	habit int      // how they answer
	// What a teacher's page knows of the lesson (see pose in package page).
	posed int
	due   consensus.Time
}

// bad is the reason why a class has failed.
type bad string

func (*school) Helper()                   {}
func (*school) Logf(string, ...any)       {}
func (*school) Errorf(f string, a ...any) { panic(bad(fmt.Sprintf(f, a...))) }
func (*school) Fatalf(f string, a ...any) { panic(bad(fmt.Sprintf(f, a...))) }
func (*school) Fatal(a ...any)            { panic(bad(fmt.Sprint(a...))) }

// play returns why a class has failed, "" if it has not.
func (s *school) play(seed uint64, plan []deed) (why string) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case bad:
			why = string(p)
		default:
			why = fmt.Sprintf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	s.lab, s.chosenRestarts = newLab(s, classScript, seed), map[uint32]int{}
	if seed%3 == 0 { // as on Cloudflare, when the creator has other busy rooms
		s.c.Throttle = func(now RealTime, effort int) RealTime { return now + RealTime(effort)*Millisecond/4 }
		s.room.config.Throttle = s.c.Throttle
	}
	s.lag = RealTime(s.draw.Below(3)) * 20 * Millisecond
	for i := range 8 {
		p := &student{tab: s.newTab(fmt.Sprint("P", i), ""), habit: i % 4}
		if i < 2 {
			p.token = s.owner
		}
		s.students = append(s.students, p)
	}
	teacher := s.students[0]
	s.opens(teacher)
	for i, p := range s.students[2:6] {
		s.opens(p)
		p.conduct(frame.Claim, consensus.NodeID(i+1), 0)
	}
	teacher.conduct(frame.SetQuestionMode, 0, uint64(frame.AsksAndWaits))
	teacher.conduct(frame.SetPace, 0, uint64(50*consensus.Millisecond))
	if seed%4 == 0 {
		teacher.conduct(frame.Play, 0, 0)
	} else {
		s.loads(teacher, int(seed))
	}
	for _, d := range plan {
		s.do(d)
		s.passes(d.after)
	}
	s.finish()
	return ""
}

func (s *school) says(format string, a ...any) {
	s.done = append(s.done, fmt.Sprintf("%8d ms, World at %v: ", (s.now-1_000_000*Second)/Millisecond, s.room.world.Now())+fmt.Sprintf(format, a...))
}

func (s *school) opens(p *student) {
	p.there, p.posed, p.due = true, 0, 0
	p.connect()
	s.pump()
}

// loads begins a lesson and plays it.
func (s *school) loads(teacher *student, which int) {
	teacher.ask(frame.Load{Script: s.lessons[which%len(s.lessons)], Lesson: "lesson"})
	teacher.conduct(frame.Play, 0, 0)
}

// do does a deed.
func (s *school) do(d deed) {
	p, teacher := s.students[d.who%len(s.students)], s.students[d.who%2]
	node := consensus.NodeID(1 + d.how%6)
	if !teacher.open && d.what%30 >= 14 {
		s.says("%s opens the page", teacher.name)
		if !teacher.there {
			s.opens(teacher)
		}
		return
	}
	switch d.what % 30 {
	case 0, 1:
		s.says("%s loses the connection", p.name)
		p.lose()
		p.back = s.now + RealTime(d.how)*20*Millisecond
	case 2, 3:
		s.says("%s closes the page", p.name)
		p.shut()
		p.there = false
	case 4, 5, 6:
		s.says("%s loads the page", p.name)
		p.shut()
		s.opens(p)
	case 7:
		s.says("%s takes %v", p.name, node-1)
		s.asksToMove(p, frame.Conduct{Verb: frame.Claim, Node: node - 1}, d.how)
	case 8:
		s.says("%s leaves %v", p.name, p.node())
		p.conduct(frame.Release, p.node(), 0)
	case 9, 10:
		s.says("%s sleeps: %v", p.name, !p.mute)
		p.mute = !p.mute
	case 11: // no teacher does
		p = s.students[2+d.who%(len(s.students)-2)]
		s.says("%s begins to lie", p.name)
		p.lie = func(fx *consensus.Effects) { fx.SetTimer(7, consensus.Second) }
	case 12, 13:
		s.says("the server is killed")
		s.restarts(s.kill)
	case 14:
		s.says("the server is stopped")
		s.restarts(s.stop)
	case 15, 16:
		s.says("%s loads lesson %d", teacher.name, d.how%len(s.lessons))
		s.loads(teacher, d.how)
	case 17:
		s.says("%s loads a run", teacher.name)
		teacher.ask(frame.Load{Script: classScript})
		teacher.conduct(frame.Play, 0, 0)
	case 18, 19:
		s.says("%s presses Pause", teacher.name)
		teacher.conduct(frame.Pause, 0, 0)
	case 20, 21:
		s.says("%s presses Play", teacher.name)
		teacher.conduct(frame.Play, 0, 0)
	case 22, 23:
		s.says("%s presses Step", teacher.name)
		teacher.conduct(frame.Step, 0, 0)
	case 24:
		s.says("%s sets how the room asks to %d", teacher.name, d.how%4)
		teacher.conduct(frame.SetQuestionMode, 0, uint64(d.how%4))
	case 25:
		s.says("%s sets the pace to %d ms/s", teacher.name, 1+d.how)
		teacher.conduct(frame.SetPace, 0, uint64(1+d.how)*uint64(consensus.Millisecond))
		teacher.conduct(frame.SetSkipIdle, 0, uint64(d.how%2))
	case 26:
		s.says("%s sets the rights to %d", teacher.name, d.how%4)
		teacher.conduct(frame.SetRights, 0, uint64(d.how%4))
	case 27:
		line := someActs[d.how%len(someActs)]
		s.says("%s does: %s", p.name, line)
		p.act(line)
	case 28:
		s.says("%s gives %v to %s", teacher.name, node, p.name)
		s.asksToMove(teacher, give(node, p.tab), d.how)
	case 29:
		s.says("%s expects a question in %d ms, and asks or shows step %d", teacher.name, d.how/10, d.how%9)
		teacher.conduct(frame.ExpectStep, 0, uint64(s.room.world.Now()+consensus.Time(d.how/10)*consensus.Millisecond))
		verb := []frame.Verb{frame.AskQuestion, frame.ShowStep}[d.how%2]
		teacher.ask(frame.Conduct{Verb: verb, Value: uint64(d.how % 9), Millis: readingMillis})
	}
}

// asksToMove asks for a move. Sometimes the node's inputs are gone, and sometimes the member allows a restart.
func (s *school) asksToMove(p *student, move frame.Conduct, how int) {
	if how/6%2 == 0 && s.room.seat(move.Node) != nil {
		s.says("the inputs of %v are gone", move.Node)
		s.dropInputs(move.Node)
	}

	move.Value = frame.WithoutRestart
	if how/12%3 == 0 {
		s.says("%s allows a restart", p.name)
		move.Value = 0
		s.chosenRestarts[p.joined.Member]++
	}
	p.ask(move)
}

// checkMoves checks the crashes and restarts that moves have added to the run.
func (s *school) checkMoves() {
	crashes := map[uint32]int{}         // by member
	crashedWithTab := map[string]bool{} // by node; also set by a chosen crash
	for _, d := range s.room.actions {
		words := strings.Fields(d.Line)
		switch verb, node := words[2], words[len(words)-1]; {
		case verb == "crash":
			crashedWithTab[node] = d.Why != frame.MemberRequest
			if d.Why == frame.SeatMoved {
				crashes[d.Member]++
			}
		case d.Why == frame.SeatMoved && (verb != "restart" || !crashedWithTab[node]):
			s.Errorf("a move has added %q", d.Line)
		}
	}

	for member, n := range crashes {
		if n > s.chosenRestarts[member] {
			s.Errorf("moves of member %d have crashed %d nodes, but they have chosen %d restarts", member, n, s.chosenRestarts[member])
		}
	}
}

// restarts ends the server and starts it again. The members reconnect within seconds.
func (s *school) restarts(end func()) {
	shown := map[uint32]frame.Question{}
	run := s.room.number
	for _, p := range s.students {
		if p.open && p.run == run && p.asked.Mode >= frame.AsksAndWaits {
			for _, q := range p.asked.List {
				// Tabs hear a moment later that the room has closed a question.
				if q.Open && slices.ContainsFunc(s.room.questions.list, func(o question) bool { return o.Number == q.Number && o.Open }) {
					shown[q.Number] = q
				}
			}
		}
	}
	end()
	for _, q := range shown {
		if !slices.ContainsFunc(s.room.questions.list, func(o question) bool {
			return o.Number == q.Number && len(o.Given) >= len(q.Given) || o.Number > q.Number && o.Kind == frame.QuestionFromLesson && q.Kind == frame.QuestionFromLesson
		}) {
			s.Errorf("after a restart of the server, the room has lost the question %+v", q)
		}
	}
	for _, p := range s.students {
		p.back = s.now + RealTime(s.draw.Below(3000))*Millisecond
	}
}

// passes lets time pass, in which pages do what they do by themselves, and people answer.
func (s *school) passes(real RealTime) {
	for end := s.now + real; ; {
		s.until(max(0, min(end-s.now, Second/4)))
		for i, p := range s.students {
			switch {
			case p.there && !p.open && s.now >= p.back:
				p.connect()
			case !p.open || p.mute:
			case i < 2:
				s.asks(p)
			default:
				s.answers(p)
			}
		}
		s.moves()
		if s.now >= end {
			s.pump()
			s.checkTabs()
			s.checkMoves()
			return
		}
	}
}

// asks does what a teacher's page does in a lesson: it shows a text and asks a question when the run has come to it, and says when the
// next one comes.
func (s *school) asks(p *student) {
	if p.asked.LessonWait == frame.WaitsForOwner { // the room has stopped where this page expects no step
		p.due = 0
		p.conduct(frame.ExpectStep, 0, 0)
	}
	if p.room.Lesson == "" || p.asked.Mode == frame.AsksNever || p.run != p.room.RunNumber || p.room.State == frame.Lobby {
		p.posed, p.due = 0, 0
		return
	}
	due := consensus.Time(0)
	for next := p.posed + 1; next <= 3; next++ {
		if due = consensus.Time(next) * s.room.script.Duration / 4; due > p.head.Time {
			break
		}
		p.posed, due = next, 0
		p.ask(frame.Conduct{Verb: frame.ShowStep, Value: uint64(next), Millis: readingMillis})
		p.conduct(frame.AskQuestion, 0, uint64(next))
	}
	if due != p.due {
		p.due = due
		p.conduct(frame.AskForNodes, 0, uint64(p.room.RunNumber))
		p.conduct(frame.ExpectStep, 0, uint64(due))
	}
}

// answers lets somebody answer: at once, after a while, with nonsense, or never.
func (s *school) answers(p *student) {
	for _, q := range p.asked.List {
		if !q.Open || slices.ContainsFunc(q.Given, func(g frame.MemberAnswer) bool { return g.Member == p.joined.Member }) {
			continue
		}
		if n := s.draw.Below(100); p.habit == 0 && n < 50 || p.habit == 1 && n < 2 {
			choice := frame.Choice(1 + s.draw.Below(4))
			if q.Kind == frame.QuestionWillAccept || q.Kind == frame.QuestionWillSurvive {
				choice = frame.Yes + choice%2
			}
			p.ask(frame.Choose{QuestionNumber: q.Number, Choice: choice})
		} else if p.habit == 2 && n < 20 {
			p.ask(frame.Choose{QuestionNumber: uint32(s.draw.Below(9)), Choice: frame.Choice(s.draw.Below(256))})
		}
	}
}

// moves checks that the World does not stand still for too long.
func (s *school) moves() {
	r := s.room
	hasMoved := r.world.Now() != s.at || r.number != s.run || r.questions.lessonStep != s.step
	if hasMoved || !r.isRunning() || r.runIsOver() || r.world.Idle() || r.questions.awaitsOwner {
		s.at, s.run, s.step, s.since = r.world.Now(), r.number, r.questions.lessonStep, s.now
	}
	if s.now > s.since+waitMax {
		s.Errorf("the World has stood still at %v for %v ms: %+v, out is %+v, %+v wait", s.at, (s.now-s.since)/Millisecond, r.questions, r.currentWork, r.pendingOps)
	}
	for i := range r.actions {
		if d := &r.actions[i]; r.lesson != "" && d.Why != frame.MemberRequest && d.Why != frame.RuleOverridden {
			s.Errorf("a lesson has taken another course: %q because of %d", d.Line, d.Why)
		}
	}
}

// finish plays the room's run to its end.
func (s *school) finish() {
	teacher := s.students[0]
	teacher.mute = false
	if !teacher.open {
		s.opens(teacher)
	}
	s.passes(Second)
	if !teacher.open {
		s.Errorf("%s was closed with %d %s", teacher.name, teacher.code, teacher.why)
	}
	teacher.conduct(frame.SetPace, 0, uint64(consensus.Second/4))
	teacher.conduct(frame.Play, 0, 0)
	for begun, r := s.now, s.room; r.lesson != "" && r.world.Now() < r.script.Duration && !r.runIsOver() && !r.world.Idle(); s.passes(Second) {
		if s.now > begun+Hour {
			s.Errorf("after an hour the lesson is at %v of %v", r.world.Now(), r.script.Duration)
		}
	}
	if s.room.lesson != "" {
		s.ends++
	}
	teacher.conduct(frame.SetQuestionMode, 0, 0)
	s.rest(teacher.tab)
	s.settle()
	s.same()
	s.checkSeatsAreHonest()
}
