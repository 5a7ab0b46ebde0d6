package view

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/trace"
	"parley/web/texts"
)

// Trap is a crash that a mistake of an own engine has caused.
type Trap struct {
	T        consensus.Time
	Headline string // says which node has crashed, and at which place in its source
	Sentence string // the headline, followed by the error
	Report   string // what the engine has printed about it, and its stack, in lines
}

// hasOwnEngine reports whether the nodes run own engines.
func (s *Run) hasOwnEngine() bool { return s.Setup.File != 0 }

// isTrap reports whether an event is the crash of an own engine.
func isTrap(e *trace.Event) bool { return e.Kind == trace.Crash && e.Sub == trace.CrashTrapped }

// LastTrap returns the last trap among the first n events. If node is None, traps of all nodes count.
func (s *Run) LastTrap(n int, node consensus.NodeID) (Trap, bool) {
	if !s.hasOwnEngine() {
		return Trap{}, false
	}
	for _, i := range slices.Backward(s.index.marks[MarkFault][:countBefore(s.index.marks[MarkFault], n)]) {
		if e := s.Event(int(i)); isTrap(e) && (node == consensus.None || node == e.Node) {
			return s.trapAt(int(i)), true
		}
	}
	return Trap{}, false
}

// TrapReport returns the text of a trap for the visitor. Only the lines that Parley has written have a translation.
func TrapReport(text string) string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = texts.Sentence(lines[i])
	}
	return strings.Join(lines, "\n")
}

// summaryMax bounds how many characters of an error a sentence shows.
const summaryMax = 160

// trapAt describes the trap of event i.
func (s *Run) trapAt(i int) Trap {
	e := s.Event(i)
	t := Trap{T: e.T, Report: TrapReport(s.Text(e.D)), Headline: texts.Get("event.trap", "node", s.Name(e.Node))}
	what, where := summarize(t.Report)
	if where != "" {
		t.Headline = texts.Get("event.trap-at", "node", s.Name(e.Node), "where", where)
	}
	if runes := []rune(what); len(runes) > summaryMax {
		what = string(runes[:summaryMax]) + "…"
	}
	t.Sentence = texts.Join(t.Headline, texts.Get("event.trap.error", "what", what))
	return t
}

// summarize finds the error in the report of a trap, and its place in the source. The place is "" if the report has none.
func summarize(report string) (what, where string) {
	lines := strings.Split(report, "\n")
	if place, ok := strings.CutPrefix(lines[0], "panicked at "); ok && len(lines) > 1 { // Rust
		return lines[1], strings.TrimSuffix(place, ":")
	}
	if strings.HasPrefix(lines[0], "panic: ") || strings.HasPrefix(lines[0], "fatal error: ") { // Go
		return lines[0], firstGoFrame(lines)
	}
	for _, line := range slices.Backward(lines) { // Otherwise the error comes last. Only the stack follows it, indented.
		if !strings.HasPrefix(line, "\t") {
			return line, ""
		}
	}
	return "", ""
}

// firstGoFrame returns the first place in a stack trace of Go that is outside the runtime, such as "raft.go:42", or "".
func firstGoFrame(lines []string) string {
	for _, line := range lines {
		file, _, _ := strings.Cut(strings.TrimSpace(line), " +0x")
		if strings.HasPrefix(line, "\t") && strings.Contains(file, ".go:") && !strings.Contains(file, "runtime/") {
			return file[strings.LastIndexByte(file, '/')+1:]
		}
	}
	return ""
}
