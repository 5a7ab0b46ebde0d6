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
	v := s.Dial(st, scenario.Service, consensus.None, consensus.None)
	return v != scenario.ServiceNone, v == scenario.ServiceFenced
}

// ServiceName returns what the service is called: "storage".
func (s *Run) ServiceName() string {
	return texts.Say(s.Machine.Service.Name)
}

// tokenText returns a fencing token in the words of the machine: "token 33".
func (s *Run) tokenText(n uint32) string {
	return texts.Say(s.Machine.Service.Word) + " " + itoa(int64(n))
}

// serviceSentence describes a pause of a client, and what the service does.
func (s *Run) serviceSentence(e *trace.Event) string {
	client := s.Name(e.Node)
	switch {
	case e.Kind == trace.Pause:
		return texts.Get("event.pause", "client", client, "span", FormatSpan(consensus.Time(trace.Wide(e.A, e.B))-e.T))
	case e.Kind == trace.Wake:
		return texts.Get("event.wake", "client", client)
	}
	key := [...]string{"event.served", "event.served-lost", "event.served-refused"}[min(e.Sub, trace.ServedRefused)]
	if e.Sub == trace.ServedLost && e.A == e.C {
		key = "event.served-twice"
	}
	return texts.Get(key, "service", s.ServiceName(), "client", s.Name(e.Peer), "what", consensus.ParseServiceWrite(s.Text(e.D)).What,
		"token", s.tokenText(e.A), "newest", s.tokenText(e.C))
}

// describeLostExclusion returns a sentence if the service has accepted a write from a client that had lost its lock.
// Otherwise it returns "".
func (s *Run) describeLostExclusion(st *trace.State) string {
	for _, w := range st.Served {
		if w.Lost {
			return texts.Get("status.exclusion", "client", s.Name(w.Client), "what", consensus.ParseServiceWrite(s.Text(w.Text)).What)
		}
	}
	return ""
}

// inspectService shows what the service holds.
func (s *Run) inspectService(v *Inspection, st *trace.State) {
	exists, fenced := s.HasService(st)
	if !exists {
		v.Kind, v.Title = PickNothing, texts.Get("inspect.gone")
		return
	}
	v.Title, v.Description = texts.Get("inspect.service", "service", s.ServiceName()), texts.Say(s.Machine.Service.Description)
	g := RowGroup{Title: texts.Get("group.service")}
	for _, w := range st.Served {
		write := consensus.ParseServiceWrite(s.Text(w.Text))
		key := "service.holds"
		if w.Lost {
			key = "service.holds-lost"
		}
		g.add(write.What, texts.Get(key, "who", write.Who, "client", s.Name(w.Client), "token", s.tokenText(write.Token)))
	}
	if len(g.Rows) == 0 {
		g.add(texts.Get("store.nothing"), "")
	}
	tokens := RowGroup{Title: texts.Get("group.tokens")}
	if fenced {
		tokens.add(texts.Get("field.fencing"), texts.Get("word.on"))
	} else {
		tokens.add(texts.Get("field.fencing"), texts.Get("word.off"))
	}
	v.Groups = append(v.Groups, g, tokens)
}
