package scenario

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/spec"
)

// String returns the script in its canonical form. ParseCanonical reads a valid script back unchanged.
// The text contains all parameters, so that it keeps its meaning if the defaults change.
func (s Script) String() string { return s.format(nil, nil) }

// StringFor is like String, but easier to read: it writes a disk as a "log" line instead of hexadecimal "stored"
// lines, if both give the same bytes, and options as FormatOption does. ParseFor reads the result back unchanged.
func (s Script) StringFor(catalog Catalog) string {
	return s.format(catalog.Protocol(s.Setup.Engine), func(id consensus.NodeID) string { return s.Setup.logLineFor(id, &catalog) })
}

// format returns the text of the script. logLineFor returns the log line for a disk, or "" if there is none. It may be
// nil. It is a parameter so that the linker can leave out the parser in programs that use only String.
func (s *Script) format(p *spec.Protocol, logLineFor func(consensus.NodeID) string) string {
	var out []byte
	writeLine := func(text string) { out = append(append(out, text...), '\n') }
	if s.Title != "" {
		writeLine("title " + formatText(s.Title))
	}
	s.Setup.writeLines(p, writeLine, logLineFor)
	if s.Duration != 0 {
		writeLine("for " + FormatSpan(s.Duration))
	}
	markers := s.Markers
	for i := range s.Actions {
		for len(markers) > 0 && markers[0].At <= s.Actions[i].At {
			writeLine(markers[0].String())
			markers = markers[1:]
		}
		writeLine(s.Actions[i].StringFor(p))
	}
	for i := range markers {
		writeLine(markers[i].String())
	}
	return string(out)
}

// Text returns the setup as a script in its canonical form.
func (s *Setup) Text() string { return Script{Setup: *s}.String() }

const bytesPerStoredLine = 32

// writeLines calls writeLine with each line of the setup. See Script.format for logLineFor.
func (s *Setup) writeLines(p *spec.Protocol, writeLine func(string), logLineFor func(consensus.NodeID) string) {
	writeLine(s.engineLine())
	writeLine("machine " + s.Machine)
	writeLine("nodes " + strconv.Itoa(s.Nodes))
	if len(s.Hosts) > 0 {
		writeLine("hosts " + strings.Join(s.Hosts, " "))
	}
	writeLine("clients " + strconv.Itoa(s.Clients))
	if len(s.ClientNames) > 0 {
		writeLine("names " + strings.Join(s.ClientNames, " "))
	}
	if s.HasStart {
		writeLine("starts " + s.FormatExact(0))
	}
	writeLine("seed " + strconv.FormatUint(s.Seed, 10))
	writeLine(s.parameterLine(Latency, Reorder))
	writeLine(s.parameterLine(DiskTime, TornTail))
	writeLine(s.parameterLine(Patience, Pace))
	for d := Service; d < parametersEnd; d++ { // Few runs use these parameters, so they are left out if they are 0.
		if s.Parameters[d] != 0 {
			writeLine(s.parameterLine(d, d))
		}
	}
	for _, o := range s.Options {
		writeLine("option " + o.Name + " " + o.valueText(p))
	}
	for _, r := range s.RulesOff {
		writeLine("off " + r)
	}
	for id := consensus.NodeID(1); id <= consensus.NodesMax; id++ {
		s.writeDiskLines(id, writeLine, logLineFor)
	}
}

// writeDiskLines writes the disk of a node: as a "log" line if that is possible, otherwise as "stored" lines.
func (s *Setup) writeDiskLines(id consensus.NodeID, writeLine func(string), logLineFor func(consensus.NodeID) string) {
	disk := s.Disks[id]
	if logLineFor != nil && len(disk) > 0 {
		if text := logLineFor(id); text != "" {
			writeLine(text)
			return
		}
	}
	for len(disk) > 0 {
		n := min(len(disk), bytesPerStoredLine)
		writeLine("stored " + endpointName(id) + " " + formatHex(disk[:n]))
		disk = disk[n:]
	}
}

// parameterLine returns a line with the parameters from first to last and their values.
func (s *Setup) parameterLine(first, last Parameter) string {
	var words []string
	for d := first; d <= last; d++ {
		words = append(words, d.String(), FormatParameter(d, s.Parameters[d]))
	}
	return strings.Join(words, " ")
}
