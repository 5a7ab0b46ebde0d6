package rounds

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
)

// readNote adds a line for an event that explains the run, but has neither a round nor a band.
func (d *reader) readNote(e *trace.Event) {
	switch e.Kind {
	case trace.Send, trace.Byzantine:
		// A lie is noted when it is first told, but silence has no message.
		k := key{kind: Note, node: e.Node, seq: uint32(e.Lie())}
		if e.Kind == trace.Byzantine {
			delete(d.latest, k)
		}
		if (view.IsLyingSend(e) || e.Lie() == consensus.Silent) && d.latest[k] == nil {
			d.latest[k] = d.addNote(e)
		}
	case trace.Switch:
		delete(d.latest, key{kind: Note, hash: uint32(e.RuleNumber())})
		if !e.IsOff() {
			d.addNote(e)
		}
	case trace.Option, trace.Lie, trace.Operate, trace.Served, trace.Clock:
		d.addNote(e)
	case trace.Pause:
		if e.Node.IsClient() {
			d.addNote(e)
		}
	}
}

func (d *reader) addNote(e *trace.Event) *round {
	r := d.add(&round{kind: Note, facts: facts{reason: e}})
	if e.Node.IsNode() {
		r.owner, r.nodes = e.Node, consensus.SetOf(e.Node)
	}
	return r
}

// noteRule notes an outcome of a rule, unless that repeats a line. A rule that is off is noted when it first matters.
func (d *reader) noteRule(e *trace.Event, isOff bool) {
	k := key{kind: Note, hash: uint32(e.RuleNumber())}
	if !isOff {
		k.seq = uint32(e.Outcome()) + 1
	}
	switch r := d.latest[k]; {
	case r == nil || !isOff && d.isPast(r):
		r = d.addNote(e)
		r.isRuleOff, d.latest[k] = isOff, r
	case !d.isPast(r) && !r.nodes.Has(e.Node):
		d.edit(r).nodes.Add(e.Node)
	}
}

func (d *reader) describeNote(r *round) description {
	run, e := d.run, r.reason
	say := func(key, text string) description {
		return description{head: run.Lang.Get(key, "node", run.Name(e.Node)), result: text}
	}
	switch e.Kind {
	case trace.Rule:
		if r.isRuleOff {
			return say("round.rule-off", wording.QuoteText(wording.RuleName(run, e.RuleNumber())))
		}
		return description{head: run.Names(r.nodes), result: d.label(e)}
	case trace.Switch:
		return say("round.rule-on", wording.QuoteText(wording.RuleName(run, e.RuleNumber())))
	case trace.Option:
		label, _ := wording.OptionLabel(run, int(e.Setting()))
		return description{head: label, result: wording.FormatOption(run, int(e.Setting()), e.Value())}
	case trace.Lie:
		return say("round.lies", run.Lang.Get("round.inverts", "node", run.Name(e.Peer)))
	case trace.Operate:
		return say("round.operation", run.Text(e.TextID()))
	case trace.Clock:
		return say("round.clock", wording.FormatSkew(run.Lang, e.ClockOffset(), e.DriftPPM()))
	case trace.Pause:
		return description{head: run.Name(e.Node), result: run.Lang.Get("flow.pauses")}
	case trace.Served:
		keys := [...]string{trace.ServedAccepted: "round.served", trace.ServedStale: "round.served-stale", trace.ServedRefused: "round.fenced"}
		return description{head: run.ServiceName(), result: run.Lang.Get(keys[int(e.Outcome())%len(keys)], "client", run.Name(e.Peer))}
	}
	title, _ := wording.DescribeLie(run, e.Lie())
	return say("round.lies", wording.QuoteText(title))
}
