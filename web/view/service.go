package view

import (
	"parley/consensus"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/web/texts"
)

// HasService reports whether there is a service outside the cluster at a state, and whether it checks
// fencing tokens.
func (s *Run) HasService(st *trace.State) (exists, fenced bool) {
	if s.Machine == nil || s.Machine.Service.Name == "" {
		return false, false
	}
	mode := s.Dial(st, scenario.Service, consensus.None, consensus.None)
	return mode != scenario.ServiceNone, mode == scenario.ServiceFenced
}

// ServiceName returns the name of the service, such as "storage".
func (s *Run) ServiceName() string {
	return texts.Say(s.Machine.Service.Name)
}

// tokenText formats a fencing token with the state machine's word for it, such as "token 33".
func (s *Run) tokenText(token uint32) string {
	return texts.Say(s.Machine.Service.TokenWord) + " " + itoa(int64(token))
}

// serviceSentence describes a Pause, Wake or Served event.
func (s *Run) serviceSentence(e *trace.Event) string {
	client := s.Name(e.Node)
	switch {
	case e.Kind == trace.Pause:
		return texts.Get("event.pause", "client", client, "span", FormatSpan(consensus.Time(trace.Wide(e.A, e.B))-e.T))
	case e.Kind == trace.Wake:
		return texts.Get("event.wake", "client", client)
	}
	key := [...]string{"event.served", "event.served-lost", "event.served-refused"}[min(e.Sub, trace.ServedRefused)]
	token, newestToken := e.A, e.C
	if e.Sub == trace.ServedStale && token == newestToken {
		key = "event.served-twice"
	}
	return texts.Get(key, "service", s.ServiceName(), "client", s.Name(e.Peer),
		"what", consensus.ParseServiceWrite(s.Text(e.D)).Resource, "token", s.tokenText(token), "newest", s.tokenText(newestToken))
}

// describeStaleWrite returns a sentence if the service has accepted a write from a client that had lost its lock.
// Otherwise it returns "".
func (s *Run) describeStaleWrite(st *trace.State) string {
	for _, write := range st.ServedWrites {
		if write.IsStale {
			return texts.Get("status.exclusion", "client", s.Name(write.Client), "what", consensus.ParseServiceWrite(s.Text(write.TextID)).Resource)
		}
	}
	return ""
}

// inspectService fills the inspection with the last write to each resource, and whether fencing is on.
func (s *Run) inspectService(inspection *Inspection, st *trace.State) {
	exists, fenced := s.HasService(st)
	if !exists {
		inspection.Kind, inspection.Title = PickNothing, texts.Get("inspect.gone")
		return
	}
	inspection.Title, inspection.Description = texts.Get("inspect.service", "service", s.ServiceName()), texts.Say(s.Machine.Service.Description)
	contents := RowGroup{Title: texts.Get("group.service")}
	for _, stored := range st.ServedWrites {
		write := consensus.ParseServiceWrite(s.Text(stored.TextID))
		key := "service.holds"
		if stored.IsStale {
			key = "service.holds-lost"
		}
		contents.add(write.Resource, texts.Get(key, "who", write.Holder, "client", s.Name(stored.Client), "token", s.tokenText(write.Token)))
	}
	if len(contents.Rows) == 0 {
		contents.add(texts.Get("store.nothing"), "")
	}
	tokens := RowGroup{Title: texts.Get("group.tokens")}
	if fenced {
		tokens.add(texts.Get("field.fencing"), texts.Get("word.on"))
	} else {
		tokens.add(texts.Get("field.fencing"), texts.Get("word.off"))
	}
	inspection.Groups = append(inspection.Groups, contents, tokens)
}
