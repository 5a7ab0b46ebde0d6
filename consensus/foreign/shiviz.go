package foreign

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
)

// A log for ShiViz is text. Its first line is a regular expression that finds the host, the vector clock and the text
// of each event. Its second line is empty, or a regular expression for the lines between two executions.

// Bounds of such an expression. The time for matching grows with both.
const (
	expressionMax = 1000 // bytes, and instructions after compiling
	eventLinesMax = 16
)

// usualLayouts are tried on a log that has no expression.
var usualLayouts = []string{
	`^(?:(?<timestamp>\d+) )?(?<host>\S+) (?<clock>{".*})\s*\n(?<event>.*)`, // GoVector
	`^(?<event>.*)\n(?<host>\S+) (?<clock>{".*})\s*$`,                       // the default of ShiViz
	`^(?<host>\S+) (?<clock>{"[^}]*}) (?<event>.*)`,
}

var errExpression = errors.New("it is no regular expression that Go accepts, or it is too large")

// layout finds events in lines.
type layout struct {
	*regexp.Regexp
	lines int // the number of lines of each event
}

// negatedClass finds classes such as [^\n]. A line break in them does not begin another line of an event.
var negatedClass = regexp.MustCompile(`\[\^[^]]*]`)

func compileLayout(expression string) (layout, error) {
	lines := strings.Count(negatedClass.ReplaceAllString(expression, ""), `\n`) + 1
	if len(expression) > expressionMax || lines > eventLinesMax {
		return layout{}, errExpression
	}
	tree, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		return layout{}, errExpression
	}
	if program, err := syntax.Compile(tree.Simplify()); err != nil || len(program.Inst) > expressionMax {
		return layout{}, errExpression
	}
	compiled, err := regexp.Compile("(?m)" + expression)
	return layout{compiled, lines}, err
}

// group returns the text of a named group in a match, or nil.
func (l layout) group(match [][]byte, name string) []byte {
	if i := l.SubexpIndex(name); i >= 0 {
		return match[i]
	}
	return nil
}

// clock returns the vector clock in a match, or nil if the clock is invalid or lacks the host's own count.
func (l layout) clock(match [][]byte) (clock map[string]uint32) {
	text := bytes.ReplaceAll(l.group(match, "clock"), []byte(`\"`), []byte(`"`)) // TLC prints it as a quoted string
	if json.Unmarshal(text, &clock) != nil || clock[string(l.group(match, "host"))] == 0 {
		return nil
	}
	return clock
}

func isExpression(line []byte) bool {
	return bytes.Contains(line, []byte("<host>")) && bytes.Contains(line, []byte("<clock>")) && bytes.Contains(line, []byte("(?"))
}

// usualLayout returns the layout of a log that begins with an event.
func usualLayout(head []byte) (layout, bool) {
	first, rest, _ := bytes.Cut(bytes.TrimSpace(head), []byte{'\n'})
	second, _, _ := bytes.Cut(rest, []byte{'\n'})
	lines := slices.Concat(first, []byte{'\n'}, second)
	for _, expression := range usualLayouts {
		l, _ := compileLayout(expression)
		if match := l.FindSubmatch(lines); match != nil && bytes.HasPrefix(lines, match[0]) && l.clock(match) != nil {
			return l, true
		}
	}
	return layout{}, false
}

func recognizeShiViz(head []byte) bool {
	if first, _, _ := bytes.Cut(head, []byte{'\n'}); isExpression(first) {
		return true
	}
	_, found := usualLayout(head)
	return found
}

type shivizReader struct {
	layout    layout
	separator layout // matches the line between two executions; its Regexp may be nil
	clocks    clocks

	number    int // the number of the current line, from 1
	hasHeader bool
	window    []byte // the last lines that belong to no event yet
	ended     bool   // the first execution is over
}

// readShiViz reads the first execution in a log for ShiViz.
func readShiViz(r io.Reader, add func(Record) error) error {
	buffered := bufio.NewReader(r)
	head, _ := buffered.Peek(buffered.Size()) // readLines gets the same error.
	reader := shivizReader{clocks: clocks{hosts: map[string]*host{}, add: add}}
	reader.layout, _ = usualLayout(head)
	err := reader.readLines(buffered)
	return cmp.Or(err, reader.clocks.flush()) // The events before an error are kept.
}

func (r *shivizReader) readLines(file io.Reader) error {
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, LineMax)
	for r.number = 1; !r.ended && lines.Scan(); r.number++ {
		if err := r.readLine(lines.Bytes()); err != nil {
			return lineError(r.number, err)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return longLineError(r.number)
	}
	return lines.Err()
}

func (r *shivizReader) readLine(line []byte) (err error) {
	switch {
	case r.number == 1 && isExpression(line):
		r.hasHeader = true
		r.layout, err = compileLayout(string(bytes.TrimSpace(line)))
		return err
	case r.layout.Regexp == nil:
		return errExpression
	case r.number == 2 && r.hasHeader && len(bytes.TrimSpace(line)) > 0 && !bytes.Contains(line, []byte(`{"`)):
		r.separator, err = compileLayout(string(bytes.TrimSpace(line)))
		return err
	case r.separator.Regexp != nil && r.separator.Match(line):
		r.window, r.ended = r.window[:0], len(r.clocks.hosts) > 0
		return nil
	}

	r.window = append(append(r.window, line...), '\n')
	if bytes.Count(r.window, []byte{'\n'}) < r.layout.lines {
		return nil
	}
	if match := r.layout.FindSubmatch(r.window[:len(r.window)-1]); match != nil {
		if clock := r.layout.clock(match); clock != nil {
			nanoseconds, _ := strconv.ParseInt(string(r.layout.group(match, "timestamp")), 10, 64)
			text := string(bytes.TrimSpace(r.layout.group(match, "event")))
			r.window = r.window[:0]
			return r.clocks.hold(string(r.layout.group(match, "host")), clock, text, nanoseconds)
		}
	}
	_, r.window, _ = bytes.Cut(r.window, []byte{'\n'})
	return nil
}
