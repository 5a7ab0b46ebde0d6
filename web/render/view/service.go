package view

import (
	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
)

// HasService reports whether there is a service outside the cluster at a state, and whether it checks
// fencing tokens.
func (run *Run) HasService(st *trace.State) (exists, fenced bool) {
	if run.Machine == nil || run.Machine.Service.Name == "" {
		return false, false
	}
	mode := run.Parameter(st, scenario.Service, consensus.None, consensus.None)
	return mode != scenario.ServiceNone, mode == scenario.ServiceFenced
}

// ServiceName returns the name of the service, such as "storage".
func (run *Run) ServiceName() string {
	return run.Lang.Say(run.Machine.Service.Name)
}

// tokenText formats a fencing token with the state machine's word for it, such as "token 33".
func (run *Run) tokenText(token uint32) string {
	return run.Lang.Say(run.Machine.Service.TokenWord) + " " + itoa(int64(token))
}

// serviceSentence describes a Pause, Wake or Served event.
func (run *Run) serviceSentence(e *trace.Event) string {
	client := run.Name(e.Node)
	switch {
	case e.Kind == trace.Pause:
		return run.Lang.Get("event.pause", "client", client, "span", FormatDuration(e.Deadline()-e.T))
	case e.Kind == trace.Wake:
		return run.Lang.Get("event.wake", "client", client)
	}
	key := "event.served-refused"
	switch {
	case e.Outcome() == trace.ServedAccepted:
		key = "event.served"
	case e.Outcome() == trace.ServedStale && e.Token() == e.NewestToken():
		key = "event.served-twice"
	case e.Outcome() == trace.ServedStale:
		key = "event.served-lost"
	}
	resource := consensus.ParseServiceWrite(run.Text(e.TextID())).Resource
	return run.Lang.Get(key, "service", run.ServiceName(), "client", run.Name(e.Peer),
		"what", resource, "token", run.tokenText(e.Token()), "newest", run.tokenText(e.NewestToken()))
}

// describeStaleWrite returns a sentence if the service has accepted a write from a client that had lost its lock.
// Otherwise it returns "".
func (run *Run) describeStaleWrite(st *trace.State) string {
	for _, write := range st.ServedWrites {
		if write.IsStale {
			resource := consensus.ParseServiceWrite(run.Text(write.TextID)).Resource
			return run.Lang.Get("status.exclusion", "client", run.Name(write.Client), "what", resource)
		}
	}
	return ""
}

// inspectService fills the inspection with the last write to each resource, and whether fencing is on.
func (run *Run) inspectService(inspection *Inspection, st *trace.State) {
	exists, fenced := run.HasService(st)
	if !exists {
		inspection.Kind, inspection.Title = PickNothing, run.Lang.Get("inspect.gone")
		return
	}
	inspection.Title = run.Lang.Get("inspect.service", "service", run.ServiceName())
	inspection.Description = run.Lang.Say(run.Machine.Service.Description)
	contents := RowGroup{Title: run.Lang.Get("group.service")}
	for _, stored := range st.ServedWrites {
		write := consensus.ParseServiceWrite(run.Text(stored.TextID))
		key := "service.holds"
		if stored.IsStale {
			key = "service.holds-lost"
		}
		value := run.Lang.Get(key, "who", write.Holder, "client", run.Name(stored.Client), "token", run.tokenText(write.Token))
		contents.add(write.Resource, value)
	}
	if len(contents.Rows) == 0 {
		contents.add(run.Lang.Get("store.nothing"), "")
	}
	tokens := RowGroup{Title: run.Lang.Get("group.tokens")}
	if fenced {
		tokens.add(run.Lang.Get("field.fencing"), run.Lang.Get("word.on"))
	} else {
		tokens.add(run.Lang.Get("field.fencing"), run.Lang.Get("word.off"))
	}
	inspection.Groups = append(inspection.Groups, contents, tokens)
}
