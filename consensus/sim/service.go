package sim

import (
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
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
		c.paused, c.resumeWake = true, c.wake
		w.wakeAt(c, w.beginPause(a, cause))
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

// resumeClient ends the pause of a client, which then reads the answers that have arrived. A client cannot notice its
// own pause. So if it had the right to write to the service, it writes now.
func (w *World) resumeClient(c *client, cause uint32) {
	w.emit(trace.Event{Kind: trace.Wake, Node: c.id, ID: cause})
	c.paused = false
	if c.resumeWake != never {
		c.resumeWake = max(c.resumeWake, w.now)
	}
	w.wakeAt(c, c.resumeWake)
	for i := range c.rights {
		c.rights[i].due = w.service() != nil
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

// right is a write to the service that a client believes to be allowed.
type right struct {
	write uint32 // the number of the text of the write
	due   bool   // the client sends the write as soon as it is free
}

// resource is something at the service that clients write to: a chunk, or what a lock protects.
type resource struct {
	name          string
	newestWritten uint32 // the largest fencing token that the service has seen
	newestGiven   uint32 // the largest fencing token that a client has got
	holder        string // the client that got it
}

// service returns the description of the service that clients write to, nil if there is none now.
func (w *World) service() *consensus.ServiceInfo {
	m := w.config.Machine.Info
	if m == nil || m.Service.Name == "" || w.dialSets[nodeLinks].dials[scenario.Service] == scenario.ServiceNone {
		return nil
	}
	return &m.Service
}

// resourceIndex returns the index of the resource with that name, and adds it if it is new.
func (w *World) resourceIndex(name string) int {
	for i := range w.resources {
		if w.resources[i].name == name {
			return i
		}
	}
	w.resources = append(w.resources, resource{name: name})
	return len(w.resources) - 1
}

// updateRights changes the rights of a client after the answer to its current command. An answer of the cluster can
// grant or end a right. A refusal of the service ends the right.
func (w *World) updateRights(c *client, from consensus.NodeID, answer string) {
	prefix, token := string(w.texts.at(c.command)), "" // The write of the right begins with prefix.
	switch {
	case from == consensus.Service && answer == writeAccepted:
		return
	case from == consensus.Service: // It has refused the write.
	case w.service() == nil:
		return
	default:
		if prefix, token = w.config.Machine.Info.Right(prefix, answer); prefix == "" {
			return
		}
	}
	c.rights = slices.DeleteFunc(c.rights, func(r right) bool {
		return strings.HasPrefix(w.Text(r.write)+" ", prefix+" ")
	})
	if token == "" {
		return
	}
	text := prefix + " " + token
	c.rights = append(c.rights, right{write: w.addText([]byte(text)), due: true})
	granted := consensus.ParseServiceWrite(text)
	if target := &w.resources[w.resourceIndex(granted.What)]; granted.Token > target.newestGiven {
		target.newestGiven, target.holder = granted.Token, granted.Who
	}
}

// writeAccepted is the answer of the service to a write that it takes.
const writeAccepted = "ok"

// serve gives a write to the service outside the cluster. The service decides only by the writes that have reached it.
// The Served event says more than the service can know: whether another client has the right to write by now.
func (w *World) serve(slot uint32) {
	w.addDeliverEvent(slot)
	f := &w.flights[slot]
	client := f.from
	seq, write := decodeRequest(f.data)
	parsed := consensus.ParseServiceWrite(string(write))
	i := w.resourceIndex(parsed.What)
	target := &w.resources[i]
	e := trace.Event{
		Kind: trace.Served, Node: consensus.Service, Peer: client, ID: uint32(i + 1),
		A: parsed.Token, B: seq, C: target.newestGiven, D: w.addText(write),
	}
	answer := writeAccepted
	switch {
	case parsed.Token < target.newestWritten && w.dialSets[nodeLinks].dials[scenario.Service] == scenario.ServiceFenced:
		e.Sub = trace.ServedRefused
		answer = "refused: " + strconv.FormatUint(uint64(parsed.Token), 10) + " is older than " + strconv.FormatUint(uint64(target.newestWritten), 10)
	case parsed.Token < target.newestGiven || parsed.Token == target.newestGiven && parsed.Who != target.holder:
		e.Sub = trace.ServedLost
	}
	target.newestWritten = max(target.newestWritten, parsed.Token)
	w.freeFlight(slot)
	w.emit(e)
	w.reply(consensus.Service, &consensus.Reply{Client: client, Seq: seq, Status: consensus.StatusDone, Result: []byte(answer)})
}
