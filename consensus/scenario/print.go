package scenario

import (
	"strconv"
	"strings"

	"parley/consensus"
)

// String returns the script in its canonical form. Parse reads a valid script back unchanged.
// The text contains all dials, so that it keeps its meaning if the defaults change.
func (s Script) String() string { return s.format(nil) }

// StringFor returns the script like String, but for people: with log lines where they say the same as
// stored lines. ParseFor reads it back unchanged.
func (s Script) StringFor(known Known) string {
	return s.format(func(id consensus.NodeID) string { return s.Setup.describeDisk(id, &known) })
}

// format returns the text of the script. describe returns the log line for a disk, or "" if there is none. It may be
// nil. It is a parameter so that the linker can leave out the parser in programs that use only String.
func (s *Script) format(describe func(consensus.NodeID) string) string {
	var b []byte
	line := func(text string) { b = append(append(b, text...), '\n') }
	if s.Title != "" {
		line("title " + formatText(s.Title))
	}
	s.Setup.writeLines(line, describe)
	if s.For != 0 {
		line("for " + FormatSpan(s.For))
	}
	markers := s.Markers
	for i := range s.Actions {
		for len(markers) > 0 && markers[0].At <= s.Actions[i].At {
			line(markers[0].String())
			markers = markers[1:]
		}
		line(s.Actions[i].String())
	}
	for i := range markers {
		line(markers[i].String())
	}
	return string(b)
}

// Text returns the setup as a script in its canonical form.
func (s *Setup) Text() string { return Script{Setup: *s}.String() }

// storedLine is the number of bytes of a disk that are written in one line.
const storedLine = 32

// writeLines calls line with each line of the setup. See Script.format for describe.
func (s *Setup) writeLines(line func(string), describe func(consensus.NodeID) string) {
	line(s.engineLine())
	line("machine " + s.Machine)
	line("nodes " + strconv.Itoa(s.Nodes))
	line("clients " + strconv.Itoa(s.Clients))
	line("seed " + strconv.FormatUint(s.Seed, 10))
	line(s.dialLine(Latency, Reorder))
	line(s.dialLine(DiskTime, TornTail))
	line(s.dialLine(Patience, Pace))
	for d := Service; d < dials; d++ { // Few runs use these dials, so they are left out if they are 0.
		if s.Dials[d] != 0 {
			line(s.dialLine(d, d))
		}
	}
	for _, o := range s.Options {
		line("option " + o.Name + " " + formatValue(o.Value))
	}
	for _, r := range s.Off {
		line("off " + r)
	}
	for id := consensus.NodeID(1); id <= consensus.NodesMax; id++ {
		disk := s.Disks[id]
		if describe != nil && len(disk) > 0 {
			if text := describe(id); text != "" {
				line(text)
				continue
			}
		}
		for len(disk) > 0 {
			n := min(len(disk), storedLine)
			line("stored " + endpointName(id) + " " + formatHex(disk[:n]))
			disk = disk[n:]
		}
	}
}

// dialLine returns a line with the dials from first to last and their values.
func (s *Setup) dialLine(first, last Dial) string {
	var words []string
	for d := first; d <= last; d++ {
		words = append(words, d.String(), FormatDial(d, s.Dials[d]))
	}
	return strings.Join(words, " ")
}
