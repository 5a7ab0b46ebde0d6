package search

import (
	"slices"

	"parley/consensus"
	"parley/internal/frame"
	"parley/web/app/player"
	"parley/web/texts"
)

// FirstWorker is the number of the first worker that searches. Lower numbers belong to the runs that are shown.
const FirstWorker = 2

// Workers are the workers for searches. They do one task at a time. Each request is short, so a search can be stopped
// and continued later.
type Workers struct {
	player *player.Player
	ports  []player.Port    // the ports of the workers from FirstWorker on
	active []*player.Worker // the workers of the task; an element is nil if that worker is lost
	task   task

	isOwnRun func() bool // whether the run that is shown is the visitor's own; only such a run can be searched
	showRun  func(Found)
}

// task is what the workers are doing.
type task interface {
	Stop()  // keeps the results so far
	reset() // discards the results
}

// Found is a run that was found.
type Found struct {
	Script            string
	End               consensus.Time
	ViolatesInvariant bool
	StallReason       string // why there is no progress at the end, as the suffix of a text's key; "" if there is progress
}

// NewWorkers returns the workers for searches. ports must have the ports of all workers of the page. showRun is called
// with a run that is found.
func NewWorkers(p *player.Player, ports []player.Port, isOwnRun func() bool, showRun func(Found)) *Workers {
	return &Workers{player: p, ports: ports[FirstWorker:], isOwnRun: isOwnRun, showRun: showRun}
}

// beginTask ends the previous task, and starts workers for a new one.
func (w *Workers) beginTask(t task, workerCount int) {
	w.endTask()
	w.task = t
	for _, port := range w.ports[:workerCount] {
		port.Restart()
		w.active = append(w.active, player.NewWorker(port))
	}
}

// endTask stops the task and its workers, which frees their memory.
func (w *Workers) endTask() {
	if w.task != nil {
		w.task.Stop()
	}
	for _, worker := range w.active {
		if worker != nil {
			worker.Stop()
		}
	}
	w.task, w.active = nil, nil
}

// failTask ends the task without a result, and shows the reason to the visitor.
func (w *Workers) failTask(why string) {
	failed := w.task
	w.endTask()
	failed.reset()
	w.player.Fail(why)
}

// askWorker sends a request to worker i, unless the worker is lost or still busy with the previous request.
func askWorker[Answer frame.Frame](w *Workers, i int, request frame.Frame, onAnswer func(Answer)) {
	if worker := w.active[i]; worker != nil && !worker.IsBusy() {
		player.Ask(worker, request, onAnswer, w.failTask)
	}
}

// Receive handles a frame from a worker. number identifies the worker. request is the number of the request that
// the frame answers.
func (w *Workers) Receive(number int, f frame.Frame, request uint32) {
	i := number - FirstWorker
	if i >= len(w.active) || w.active[i] == nil {
		return // the task has ended, or the worker is lost
	}
	w.player.NeedsRender = true
	if _, failed := f.(frame.Failed); failed {
		w.HandleLoss(number, "stopped")
	} else if r, valid := w.active[i].MatchRequest(f, request); valid {
		r.Dispatch(f)
	}
}

// HandleLoss handles the loss of a worker. The text with the key "lost."+why gives the reason.
// The task continues with the other workers, and fails if none is left. A Judge fails at once, because it needs the
// answer to every request.
func (w *Workers) HandleLoss(number int, why string) {
	i := number - FirstWorker
	if i >= len(w.active) {
		return
	}
	w.active[i] = nil
	_, needsAll := w.task.(*Judge)
	anyLeft := slices.ContainsFunc(w.active, func(worker *player.Worker) bool { return worker != nil })
	if needsAll || !anyLeft {
		w.failTask(texts.Get("lost." + why))
	}
}
