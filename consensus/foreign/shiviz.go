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

// Bounds of a regular expression in a log. The time for matching grows with both of them.
const (
	expressionSizeMax = 1000 // bytes, and instructions after compiling
	eventLinesMax     = 16
)

// defaultExpressions are tried on a log that has no expression.
var defaultExpressions = []string{
	`^(?:(?<timestamp>\d+) )?(?<host>\S+) (?<clock>{".*})\s*\n(?<event>.*)`, // GoVector
	`^(?<event>.*)\n(?<host>\S+) (?<clock>{".*})\s*$`,                       // the default of ShiViz
	`^(?<host>\S+) (?<clock>{"[^}]*}) (?<event>.*)`,
}

var errExpression = errors.New("it is no regular expression that Go accepts, or it is too large")

// pattern is a compiled expression that matches a fixed number of lines.
type pattern struct {
	*regexp.Regexp
	lineCount int
}

// negatedClass finds classes such as [^\n]. A line break in them does not begin another line of an event.
var negatedClass = regexp.MustCompile(`\[\^[^]]*]`)

func compilePattern(expression string) (pattern, error) {
	lineCount := strings.Count(negatedClass.ReplaceAllString(expression, ""), `\n`) + 1
	if len(expression) > expressionSizeMax || lineCount > eventLinesMax {
		return pattern{}, errExpression
	}
	tree, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		return pattern{}, errExpression
	}
	if program, err := syntax.Compile(tree.Simplify()); err != nil || len(program.Inst) > expressionSizeMax {
		return pattern{}, errExpression
	}
	compiled, err := regexp.Compile("(?m)" + expression)
	return pattern{compiled, lineCount}, err
}

// group returns the text of a named group in a match, or nil.
func (p pattern) group(match [][]byte, name string) []byte {
	if i := p.SubexpIndex(name); i >= 0 {
		return match[i]
	}
	return nil
}

// parseClock returns the vector clock in a match, or nil if the clock is invalid or lacks the host's own counter.
func (p pattern) parseClock(match [][]byte) (clock map[string]uint32) {
	text := bytes.ReplaceAll(p.group(match, "clock"), []byte(`\"`), []byte(`"`)) // TLC, the checker of TLA+, escapes quotes.
	if json.Unmarshal(text, &clock) != nil || clock[string(p.group(match, "host"))] == 0 {
		return nil
	}
	return clock
}

func isExpression(line []byte) bool {
	return bytes.Contains(line, []byte("<host>")) && bytes.Contains(line, []byte("<clock>")) && bytes.Contains(line, []byte("(?"))
}

// detectPattern returns the first of defaultExpressions that matches an event at the beginning of head.
func detectPattern(head []byte) (pattern, bool) {
	first, rest, _ := bytes.Cut(bytes.TrimSpace(head), []byte{'\n'})
	second, _, _ := bytes.Cut(rest, []byte{'\n'})
	lines := slices.Concat(first, []byte{'\n'}, second)
	for _, expression := range defaultExpressions {
		p, _ := compilePattern(expression)
		if match := p.FindSubmatch(lines); match != nil && bytes.HasPrefix(lines, match[0]) && p.parseClock(match) != nil {
			return p, true
		}
	}
	return pattern{}, false
}

func recognizeShiViz(head []byte) bool {
	if first, _, _ := bytes.Cut(head, []byte{'\n'}); isExpression(first) {
		return true
	}
	_, found := detectPattern(head)
	return found
}

type shivizReader struct {
	eventPattern pattern
	separator    pattern // matches the line between two executions; its Regexp may be nil
	batch        eventBatch

	lineNumber      int // from 1
	hasHeader       bool
	unmatchedLines  []byte // the last lines that belong to no event yet
	isExecutionOver bool
}

// readShiViz reads the first execution in a log for ShiViz.
func readShiViz(r io.Reader, add func(Record) error) error {
	buffered := bufio.NewReader(r)
	head, _ := buffered.Peek(buffered.Size()) // readLines gets the same error.
	reader := shivizReader{batch: eventBatch{hostsByName: map[string]*host{}, addRecord: add}}
	reader.eventPattern, _ = detectPattern(head)
	err := reader.readLines(buffered)
	return cmp.Or(err, reader.batch.flush()) // The events before an error are kept.
}

func (r *shivizReader) readLines(file io.Reader) error {
	lines := bufio.NewScanner(file)
	lines.Buffer(nil, LineMax)
	for r.lineNumber = 1; !r.isExecutionOver && lines.Scan(); r.lineNumber++ {
		if err := r.readLine(lines.Bytes()); err != nil {
			return lineError(r.lineNumber, err)
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return longLineError(r.lineNumber)
	}
	return lines.Err()
}

func (r *shivizReader) readLine(line []byte) (err error) {
	followsHeader := r.lineNumber == 2 && r.hasHeader
	switch {
	case r.lineNumber == 1 && isExpression(line):
		r.hasHeader = true
		r.eventPattern, err = compilePattern(string(bytes.TrimSpace(line)))
		return err
	case r.eventPattern.Regexp == nil:
		return errExpression
	case followsHeader && len(bytes.TrimSpace(line)) > 0 && !bytes.Contains(line, []byte(`{"`)): // `{"` begins a clock.
		r.separator, err = compilePattern(string(bytes.TrimSpace(line)))
		return err
	case r.separator.Regexp != nil && r.separator.Match(line):
		r.unmatchedLines = r.unmatchedLines[:0]
		r.isExecutionOver = len(r.batch.hostsByName) > 0
		return nil
	}
	return r.readEventLine(line)
}

// readEventLine collects lines until there are enough for an event. If they match, it adds the event. Otherwise it drops
// the oldest line.
func (r *shivizReader) readEventLine(line []byte) error {
	r.unmatchedLines = append(append(r.unmatchedLines, line...), '\n')
	if bytes.Count(r.unmatchedLines, []byte{'\n'}) < r.eventPattern.lineCount {
		return nil
	}
	if match := r.eventPattern.FindSubmatch(r.unmatchedLines[:len(r.unmatchedLines)-1]); match != nil {
		if clock := r.eventPattern.parseClock(match); clock != nil {
			unixNanos, _ := strconv.ParseInt(string(r.eventPattern.group(match, "timestamp")), 10, 64)
			text := string(bytes.TrimSpace(r.eventPattern.group(match, "event")))
			r.unmatchedLines = r.unmatchedLines[:0]
			return r.batch.addEvent(string(r.eventPattern.group(match, "host")), clock, text, unixNanos)
		}
	}
	_, r.unmatchedLines, _ = bytes.Cut(r.unmatchedLines, []byte{'\n'})
	return nil
}
