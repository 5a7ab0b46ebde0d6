package sim

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
)

// prepareClientPause prepares to pause a client or to wake it up.
func (w *World) prepareClientPause(a *scenario.Action) (performer, error) {
	c := &w.clients[a.Node-consensus.ClientFirst]
	if err := checkPause(a, c.paused); err != nil {
		return nil, err
	}

	if a.Kind == scenario.Wake {
		return func(cause uint32) { w.resumeClient(c, cause) }, nil
	}
	return func(cause uint32) {
		c.savedWaitEnd = w.resumedDeadline(c.waitStart, c.waitEnd)
		c.paused = true
		w.setWaitEnd(c, w.beginPause(a, cause))
	}, nil
}

// checkPause returns an error if a Pause is for a client or node that is paused, or a Wake for one that is not.
func checkPause(a *scenario.Action, paused bool) error {
	switch {
	case a.Kind == scenario.Pause && paused:
		return phrase.Errorf("{1} is already paused", a.Node.String())
	case a.Kind == scenario.Wake && !paused:
		return phrase.Errorf("{1} is not paused", a.Node.String())
	}
	return nil
}

// beginPause adds the event of a Pause, and returns when the pause ends.
func (w *World) beginPause(a *scenario.Action, cause uint32) consensus.Time {
	until := w.now + consensus.Duration(a.Value)
	e := trace.Event{Kind: trace.Pause, Node: a.Node, ID: cause}
	e.A, e.B = trace.Halves(int64(until))
	w.emit(e)
	return until
}

// resumeClient ends the pause of a client, which then reads the responses that have arrived. A client cannot notice its
// own pause. So if it had the right to write to the service, it writes now.
func (w *World) resumeClient(c *client, cause uint32) {
	w.emit(trace.Event{Kind: trace.Wake, Node: c.id, ID: cause})
	c.paused = false
	if c.savedWaitEnd != never {
		c.savedWaitEnd = max(w.resumedDeadline(c.waitStart, c.savedWaitEnd), w.now)
	}
	w.setWaitEnd(c, c.savedWaitEnd)
	for i := range c.writeRights {
		c.writeRights[i].sendWhenFree = w.service() != nil
	}
	inbox := c.inbox
	c.inbox = nil
	for _, slot := range inbox {
		w.deliverToClient(slot)
	}
	if !c.busy {
		w.startNextCommand(c)
	}
}

// writeRight is a write to the service that a client believes to be allowed.
type writeRight struct {
	textID       uint32 // the text of the write, see World.Text
	sendWhenFree bool
}

// resource is something at the service that clients write to: a chunk, or what a lock protects.
type resource struct {
	name                string
	highestWrittenToken uint32 // the largest fencing token that the service has seen
	highestGrantedToken uint32 // the largest fencing token that a client has got
	holder              string // the client that got highestGrantedToken
}

// service returns the description of the service that clients write to, nil if there is none now.
func (w *World) service() *consensus.ServiceInfo {
	m := w.config.Machine.Info
	if m == nil || m.Service.Name == "" || w.parameterSets[nodeParameterSet].parameters[scenario.Service] == scenario.ServiceNone {
		return nil
	}
	return &m.Service
}

// findOrAddResource returns the index of the resource with that name, and adds it if it is new.
func (w *World) findOrAddResource(name string) int {
	for i := range w.resources {
		if w.resources[i].name == name {
			return i
		}
	}
	w.resources = append(w.resources, resource{name: name})
	return len(w.resources) - 1
}

// updateRights changes the rights of a client after the response to its current command. A response of the cluster can
// grant or end a right. A refusal of the service ends the right.
func (w *World) updateRights(c *client, from consensus.NodeID, response string) {
	command := string(w.texts.at(c.commandTextID))
	if from == consensus.Service {
		if response != writeAccepted {
			w.revokeRights(c, command)
		}
		return
	}
	if w.service() == nil {
		return
	}
	prefix, token := w.config.Machine.Info.ServiceWriteParts(command, response)
	if prefix == "" {
		return
	}
	w.revokeRights(c, prefix)
	if token != "" {
		w.grantRight(c, prefix+" "+token)
	}
}

// revokeRights ends a client's rights to all writes that begin with the words of prefix.
func (w *World) revokeRights(c *client, prefix string) {
	c.writeRights = slices.DeleteFunc(c.writeRights, func(r writeRight) bool {
		return strings.HasPrefix(w.Text(r.textID)+" ", prefix+" ")
	})
}

// grantRight allows a client the write with that text, and records the newest holder of the resource.
func (w *World) grantRight(c *client, text string) {
	c.writeRights = append(c.writeRights, writeRight{textID: w.addText([]byte(text)), sendWhenFree: true})
	granted := consensus.ParseServiceWrite(text)
	i := w.findOrAddResource(granted.Resource)
	if target := &w.resources[i]; granted.Token > target.highestGrantedToken {
		target.highestGrantedToken, target.holder = granted.Token, granted.Holder
	}
}

// writeAccepted is the response of the service to a write that it accepts.
const writeAccepted = "ok"

// serveWrite gives a write to the service outside the cluster. The service decides only by the writes that have reached it.
// The Served event also records what the service cannot know: whether another client has the right to write by now.
func (w *World) serveWrite(slot uint32) {
	w.addDeliverEvent(slot)
	f := &w.flights[slot]
	client := f.from
	seq, write := decodeRequest(f.data)
	parsed := consensus.ParseServiceWrite(string(write))

	i := w.findOrAddResource(parsed.Resource)
	target := &w.resources[i]
	e := trace.Event{
		Kind: trace.Served, Node: consensus.Service, Peer: client, ID: uint32(i + 1),
		A: parsed.Token, B: seq, C: target.highestGrantedToken, D: w.addText(write),
	}

	// Fencing goes by the highest token that was written, not granted. So a former holder's write is still accepted until
	// a write with a newer token has arrived.
	isFenced := w.parameterSets[nodeParameterSet].parameters[scenario.Service] == scenario.ServiceFenced
	holdsRight := parsed.Token > target.highestGrantedToken ||
		parsed.Token == target.highestGrantedToken && parsed.Holder == target.holder
	response := writeAccepted
	switch {
	case isFenced && parsed.Token < target.highestWrittenToken:
		e.Sub = trace.ServedRefused
		response = consensus.FillFormat(consensus.ServiceRefusal,
			strconv.FormatUint(uint64(parsed.Token), 10), strconv.FormatUint(uint64(target.highestWrittenToken), 10))
	case !holdsRight:
		e.Sub = trace.ServedStale
	}
	target.highestWrittenToken = max(target.highestWrittenToken, parsed.Token)

	w.freeFlight(slot)
	w.emit(e)

	reply := consensus.Reply{Client: client, Seq: seq, Status: consensus.StatusDone, Result: []byte(response)}
	w.sendReply(consensus.Service, &reply)
}
