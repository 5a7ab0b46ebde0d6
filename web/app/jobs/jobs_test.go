package jobs

import (
	"reflect"
	"testing"

	"parley/live/frame"
	"parley/web/app/player"
)

// port records requests. The tests write the answers.
type port struct {
	sent    []frame.Frame
	running bool
}

func (p *port) Send(f frame.Frame) uint32 {
	p.sent = append(p.sent, f)
	return uint32(len(p.sent))
}
func (p *port) Restart() { p.running = true }
func (p *port) Stop()    { p.running = false }

// fixture is a pool with the workers 2 and 3.
type fixture struct {
	*Pool
	ports    [4]port
	reported int // the calls of onProgress
}

func newFixture() *fixture {
	f := &fixture{}
	f.Pool = NewPool([]player.Port{&f.ports[0], &f.ports[1], &f.ports[2], &f.ports[3]}, func(*Job) { f.reported++ })
	return f
}

// answer answers the last request to a worker.
func (f *fixture) answer(worker int, answer frame.Frame) {
	f.Receive(worker, answer, uint32(len(f.ports[worker].sent)))
}

func expect[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v, want %+v", what, got, want)
	}
}

func TestAJobAddsCountsAndKeepsTheShortestRun(t *testing.T) {
	f := newFixture()
	f.Start(frame.Job{Kind: frame.RandomFaults, Script: "s"})
	j := f.Running()
	expect[frame.Frame](t, "the second worker's request", f.ports[3].sent[0], frame.Job{Script: "s", Seed: 2})
	long, medium, short := frame.Found{Script: "a", Length: 5}, frame.Found{Script: "b", Length: 4}, frame.Found{Script: "a", Length: 3}
	for _, step := range []struct {
		worker       int
		answer, want frame.Progress
	}{
		{2, frame.Progress{Count: 10}, frame.Progress{Count: 10}},
		{3, frame.Progress{Count: 5, Found: medium}, frame.Progress{Count: 15, Found: medium}},
		{2, frame.Progress{Count: 11}, frame.Progress{Count: 16, Found: medium}},
		{2, frame.Progress{Count: 12, Found: long}, frame.Progress{Count: 17, Found: medium}},
		{2, frame.Progress{Count: 13, Found: short, UnknownReason: "u"}, frame.Progress{Count: 18, Found: short, UnknownReason: "u"}},
		{3, frame.Progress{Count: 5, Found: medium, Done: true}, frame.Progress{Count: 18, Found: medium, UnknownReason: "u", Done: true}},
		{2, frame.Progress{Count: 99, Done: true}, frame.Progress{Count: 18, Found: medium, UnknownReason: "u", Done: true}}, // too late
	} {
		f.answer(step.worker, step.answer)
		expect(t, "the results", j.Progress, step.want)
	}
	expect(t, "running after the end", []bool{f.Running() != nil, f.ports[2].running, f.ports[3].running}, []bool{false, false, false})
}

func TestAStoppedJobContinuesUntilAnotherTakesItsWorkers(t *testing.T) {
	f := newFixture()
	f.Start(frame.Job{Kind: frame.RandomFaults, Script: "s"})
	j := f.Running()
	f.Stop()
	f.answer(2, frame.Progress{Count: 10})
	expect(t, "requests and reports while it is stopped", []int{len(f.ports[2].sent), f.reported}, []int{1, 0})
	f.Start(frame.Job{Kind: frame.RandomFaults, Script: "s"})
	expect(t, "it continues", f.Running() == j && j.Count == 10 && len(f.ports[2].sent) == 2, true)
	expect(t, "requests to the worker that is still busy", len(f.ports[3].sent), 1)

	f.Start(frame.Job{Kind: frame.ModelChecking, Script: "s"})
	expect(t, "the second worker runs in a model check", f.ports[3].running, false)
	expect(t, "the earlier result is kept", f.Job(frame.Job{Kind: frame.RandomFaults, Script: "s"}) == j && !f.CanContinue(j), true)
	expect(t, "the result for another script", f.Job(frame.Job{Kind: frame.RandomFaults, Script: "other"}), nil)
	f.Start(frame.Job{Kind: frame.RandomFaults, Script: "s"})
	expect(t, "the runs of a new job", f.Running().Count, 0)
}

func TestAJobThatFailsSaysWhyAndBeginsAgain(t *testing.T) {
	for _, kind := range []frame.JobKind{frame.RandomFaults, frame.TestSuite, frame.ModelChecking} {
		for _, failure := range []frame.Frame{frame.Refused{Why: "no"}, frame.Failed{}} {
			f := newFixture()
			f.Start(frame.Job{Kind: kind, Script: "s"})
			f.answer(2, failure)
			if _, lost := failure.(frame.Failed); lost && kind == frame.RandomFaults {
				expect(t, "it continues with its other worker", f.Running() != nil, true)
				f.answer(3, failure)
			}
			f.HandleLoss(2, "stopped") // the job has ended already
			expect(t, "it has failed", f.Running() == nil && f.Job(frame.Job{Kind: kind, Script: "s"}).Problem != "", true)
			f.Start(frame.Job{Kind: kind, Script: "s"})
			expect(t, "the problem of the new job", f.Running().Problem, "")
			expect(t, "its first request", f.ports[2].sent[1], f.ports[2].sent[0])
		}
	}
}
