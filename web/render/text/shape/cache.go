package shape

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/consensus/machine/lookaside"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// Cache is a run of the look-aside machine at a moment.
type Cache struct {
	*lookaside.State // of the node that has applied the most; nil if that is unknown, or another machine
	Columns          []CacheClient
	Steps            []CacheStep // the recent ones, oldest first
}

// CacheClient is a client, with what it holds under the name in its latest command.
type CacheClient struct {
	ID consensus.NodeID
	lookaside.Client
	fetched string
}

// CacheStep is a request of a client.
type CacheStep struct {
	Number            int // from 1, among all requests of the run
	Column            int
	Command, Response string
	Label             string // "fetch → blue", translated
	Value             string // what it reads or writes, if anything
	IsRefused         bool   // the cache did not store Value
}

// CacheAt returns the cache with the first clientsMax clients.
func CacheAt(m Moment, clientsMax int) (c Cache) {
	const stepsMax = 64
	run := m.Run
	c.State, _ = run.NewestMachine(m.Cursor.Events).(*lookaside.State)
	if c.State == nil {
		return c
	}

	for i := range min(clientsMax, len(m.State.Clients)) {
		c.Columns = append(c.Columns, CacheClient{ID: consensus.Client(i + 1)})
	}

	requests := run.Index.Requests
	end, _ := slices.BinarySearchFunc(requests, m.Cursor.Events, func(r view.RequestRecord, n int) int { return int(r.InvokeEvent) - n })
	for i := max(0, end-stepsMax); i < end; i++ {
		r := &requests[i]
		step := CacheStep{Number: i + 1, Column: int(r.Client) - int(consensus.ClientFirst), Command: run.Command(r.Client, r.Seq)}
		if step.Column < 0 || step.Column >= len(c.Columns) {
			continue
		}

		result := " …"
		if r.EndsBefore(m.Cursor.Events) {
			result = " → ?"
			if e := run.Event(int(r.EndEvent) - 1); e.Kind == trace.Response {
				step.Response = run.Text(e.TextID())
				result = " → " + run.TranslateResponse(step.Response)
			}
		}
		if step.Response == machine.OK {
			result = ""
		}

		step.Label, step.Value = step.Command+result, step.Command
		step.IsRefused = lookaside.IsRefusal(step.Response)
		if words := strings.Fields(step.Command); len(words) > 1 && words[0] != "update" { // the others name their client
			client := &c.Columns[step.Column]
			client.Client = *cmp.Or(c.Clients.Get([]byte(words[1])), new(lookaside.Client))
			step.Label, step.Value = words[0]+result, step.Response
			switch words[0] {
			case "fetch":
				client.fetched = step.Response
			case "fill", "add":
				step.Value = client.fetched
			}
		}
		c.Steps = append(c.Steps, step)
	}
	return c
}
