package pagetest

import (
	"testing"

	"parley/web/app/figure"
	"parley/web/render/export/snippet"
)

// Framed is a figure with the messages that it has sent to the surrounding page.
type Framed struct {
	*Visitor
	MetricOf *figure.Figure
	Told     []figure.Message
}

// frame opens a figure of an address with a look, and plays until it is ready.
func FrameOf(t testing.TB, address string, look snippet.Look) *Framed {
	t.Helper()
	f := &Framed{Visitor: NewVisitor(t, Storage{})}
	f.MetricOf = figure.Enter(f.Workspace, address, look, func(m figure.Message) { f.Told = append(f.Told, m) })
	f.Engines[0].Restart()
	f.Pump()
	f.MetricOf.Report()
	return f
}

// Do carries out a command, and reports.
func (f *Framed) Do(name, value string) {
	f.T.Helper()
	f.Acted(func() { f.MetricOf.Command(name, value) })
	f.MetricOf.Report()
}

// Last returns the last value of a field in the messages of a type; nil if there was none.
func (f *Framed) Last(kind, name string) any {
	var v any
	for _, m := range f.Told {
		if value, ok := m[name]; ok && m["type"] == kind {
			v = value
		}
	}
	return v
}

// PlayTo plays until the run pauses, and reports on the way.
func (f *Framed) PlayTo() {
	f.T.Helper()
	f.Until("a pause", func() bool { f.MetricOf.Report(); return !f.Player.IsPlaying() })
}

const LeaderCrash = "s=raft-leader-crash"

// Messages returns the types of the messages since the last call.
func (f *Framed) Messages() (types string) {
	for _, m := range f.Told {
		types += m["type"].(string) + " "
	}
	f.Told = nil
	return types
}
