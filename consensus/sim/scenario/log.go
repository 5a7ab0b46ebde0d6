package scenario

import (
	"bytes"
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/record"
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// logLine is a line that describes what a node has stored: "log n1 term 3 vote n2: 1 set x 1 | 3". It is parsed at the
// end of the setup, when the engine and the number of clients are known.
type logLine struct {
	node          consensus.NodeID
	head, entries string // before and after the colon
}

// initialLog holds the entries of a log line.
type initialLog struct {
	node    consensus.NodeID
	entries []consensus.Entry
}

const (
	// logEntriesMax bounds the entries of a log line, so that each has a unique sequenceNumber.
	logEntriesMax = 99
	// roundMax is the largest term, and the largest round of a ballot.
	roundMax = 100_000
	// logClientNumber is the client that counts as the sender of the commands in log lines. If the run has that
	// client, the first unused number is taken instead. Recordings depend on this value.
	logClientNumber = 9
)

// collectLogLine saves a log line until the setup is complete. buildDisk then parses its head and entries.
func (p *parser) collectLogLine(s *scanner) error {
	head, entries, _ := cutAndTrim(s.takeRest(), ":")
	headScanner := s.with(head)
	id, err := headScanner.nextEndpoint()
	if err != nil {
		return err
	}
	if !id.IsNode() {
		return errors.New("clients have no log")
	}
	p.logLines = append(p.logLines, logLine{id, headScanner.rest, entries})
	return p.recordSetting("log " + endpointName(id))
}

// buildDisk encodes the disk that a log line describes, and stores it in the setup.
func (p *parser) buildDisk(line logLine) error {
	setup := &p.script.Setup
	if int(line.node) > setup.Nodes {
		return phrase.Error(existingNodesText(setup.Nodes))
	}
	if len(setup.Disks[line.node]) > 0 {
		return phrase.Errorf("the disk of {1} is already set by a stored line", endpointName(line.node))
	}

	client := max(logClientNumber, setup.Clients+1)
	if client > consensus.ClientsMax {
		return phrase.Errorf("with a log line, a run can have at most {1} clients: one more is reserved for the commands in the log",
			consensus.ClientsMax-1)
	}

	contents, err := p.parseEntries(line.entries, consensus.Client(client))
	if err != nil {
		return err
	}
	if err := p.parseTermAndVote(line.head, &contents); err != nil {
		return err
	}

	if p.isHandwritten {
		if err := p.compareWithEarlierLogs(contents.Log); err != nil {
			return err
		}
		p.logs = append(p.logs, initialLog{line.node, contents.Log})
	}

	disk, err := p.catalog.EncodeDisk(setup.Engine, contents)
	if err != nil {
		return err
	}
	setup.setDisk(line.node, disk)
	return setup.checkDisks()
}

// compareWithEarlierLogs returns an error for the first entry of a log that contradicts a log line above it.
func (p *parser) compareWithEarlierLogs(log []consensus.Entry) error {
	for i, e := range log {
		for _, other := range p.logs {
			if i >= len(other.entries) {
				continue
			}
			if err := CheckSameCommand(p.protocol, e, other.entries[i], other.node); err != nil {
				return phrase.Errorf("entry {1}: {2}", i+1, phrase.Of(err))
			}
		}
	}
	return nil
}

// CheckSameCommand returns an error if an entry has the same term as twin, but a different command. twin is the entry
// that another node has at the same index.
func CheckSameCommand(p *spec.Protocol, e, twin consensus.Entry, other consensus.NodeID) error {
	if e.Term != twin.Term || bytes.Equal(e.Command, twin.Command) {
		return nil
	}
	return phrase.Errorf("same {1} and {2} as on {3}, but different commands", p.IndexWord, p.TermWord, other.String())
}

// parseEntries reads the part of a log line after the colon. It returns a disk with these entries and their highest
// term. All commands get the given client as their sender.
func (p *parser) parseEntries(rest string, sender consensus.NodeID) (disk spec.Disk, err error) {
	for more := rest != ""; more; {
		var text string
		text, rest, more = cutAndTrim(rest, "|")
		entry, err := ParseEntry(p.protocol, disk.Log, text)
		if err := cmp.Or(p.checkNoComment(text), err); err != nil {
			return disk, err
		}
		if hasCommand := entry.Seq > 0; hasCommand {
			entry.Client = sender
		}
		disk.Term = max(disk.Term, entry.Term)
		disk.Log = append(disk.Log, entry)
	}
	return disk, nil
}

// checkNoComment returns an error if a handwritten entry ends in a comment. A value such as #fff is none.
func (p *parser) checkNoComment(entry string) error {
	_, command := CutWord(entry)
	if !p.isHandwritten || !hasCommentSign(entry) || strings.HasPrefix(command, `"`) {
		return nil
	}
	if strings.Contains(" "+entry+" ", " # ") || p.checkCommand(command) != nil {
		return errComment
	}
	return nil
}

// EmptySlot stands in a log line for a slot in which an acceptor has accepted nothing.
const EmptySlot = "-"

// ParseEntry reads one entry of a log line, such as "2 set x 1", and checks that it can follow the log.
func ParseEntry(protocol *spec.Protocol, log []consensus.Entry, text string) (e consensus.Entry, err error) {
	p := parser{protocol: protocol}
	if text = strings.TrimSpace(text); text != EmptySlot || protocol.Store != spec.StoreSlots {
		e, err = p.parseEntry(&scanner{rest: text}, consensus.Index(len(log)+1))
	}
	return e, cmp.Or(err, p.checkNextEntry(log, e))
}

// ParseLogHead reads any of "term 3", "current 2" and "vote n2" into a disk, whose Term must be the highest of its entries.
func (s *Setup) ParseLogHead(protocol *spec.Protocol, text string, disk *spec.Disk) error {
	p := parser{protocol: protocol, script: Script{Setup: *s}}
	return p.parseTermAndVote(text, disk)
}

// checkNextEntry returns an error if the entry cannot be appended to the log.
func (p *parser) checkNextEntry(log []consensus.Entry, entry consensus.Entry) error {
	n := len(log)
	if n == logEntriesMax {
		return phrase.Errorf("a log line can have at most {1} entries", logEntriesMax)
	}
	if n > 0 && entry.Term < log[n-1].Term && p.protocol.Store != spec.StoreSlots {
		return phrase.Errorf("{1}s in a log never decrease, but entry {2} has a lower one than the entry before it",
			p.protocol.TermWord, n+1)
	}
	return nil
}

// parseEntry reads one entry: its term, and its command if it has one.
func (p *parser) parseEntry(s *scanner, index consensus.Index) (e consensus.Entry, err error) {
	if e.Term, err = p.parseTerm(s.next()); err != nil || s.rest == "" {
		return e, err
	}

	command, err := parseText(s.takeRest(), "command")
	e.Client = consensus.Client(logClientNumber)
	e.Command = []byte(command)
	e.Seq = p.sequenceNumber(e, index)
	return e, cmp.Or(err, checkCommand(command))
}

// sequenceNumber returns the number of the request in an entry. Equal entries in different logs must be the same
// request, so the number is computed from the index and the term. In an algorithm with slots, a later ballot can
// propose a value again, so there the hash of the command replaces the term.
func (p *parser) sequenceNumber(e consensus.Entry, index consensus.Index) uint32 {
	if p.protocol.Store == spec.StoreSlots {
		const hashBits = 20
		return uint32(index)<<hashBits | uint32(consensus.Hash(e.Command))&(1<<hashBits-1)
	}
	return uint32(e.Term)*(logEntriesMax+1) + uint32(index)
}

// parseTermAndVote reads the part of a log line before the colon.
func (p *parser) parseTermAndVote(text string, disk *spec.Disk) (err error) {
	s := scanner{rest: text, hosts: p.script.Setup.Hosts}
	if s.peek() == p.protocol.TermWord {
		s.next()
		highestEntryTerm := disk.Term
		if disk.Term, err = p.parseTerm(s.next()); err != nil {
			return err
		}
		if disk.Term < highestEntryTerm {
			return phrase.Errorf("the node's {1} must be at least {2}, as in its log",
				p.protocol.TermWord, p.protocol.TermText(highestEntryTerm))
		}
	}

	if s.peek() == "current" && p.protocol.SyncedTermWord != "" {
		s.next()
		synced, err := parseCount(s.next(), p.protocol.SyncedTermWord, 0, uint64(disk.Term))
		if err != nil {
			return err
		}
		disk.SyncLag = disk.Term - consensus.Term(synced)
	}

	if s.peek() == "vote" {
		s.next()
		if disk.Vote, err = s.nextEndpoint(); err != nil {
			return err
		}
		if err = p.script.Setup.checkNode(disk.Vote); err != nil {
			return err
		}
		if disk.Term == 0 {
			return phrase.Errorf("a vote belongs to a {1}; write for example: log n1 {2} {3} vote {4}",
				p.protocol.TermWord, p.protocol.TermWord, p.exampleTerm(), endpointName(disk.Vote))
		}
	}

	if s.rest != "" {
		return phrase.Errorf(
			"write the node's {1} and vote before the colon, not {2}; for example: log n1 {3} {4}: {5} set x 1",
			p.protocol.TermWord, quote(s.rest), p.protocol.TermWord, p.exampleTerm(), p.exampleTerm())
	}
	return nil
}

// parseTerm reads a term: 3, or 3.n1 in an algorithm whose terms name their proposer (spec.TermBallot).
func (p *parser) parseTerm(word string) (consensus.Term, error) {
	if word == "" {
		return 0, phrase.Errorf("expected a {1}, for example {2}", p.protocol.TermWord, p.exampleTerm())
	}
	round, proposerName, _ := cutAndTrim(word, ".")
	proposer, isEndpoint := endpointNamed(proposerName)
	valid := round == word
	if p.protocol.TermFormat != spec.TermNumber {
		valid = isEndpoint && proposer.IsNode()
	}
	if !valid {
		return 0, phrase.Errorf("{1} is not a {2}; write for example {3}", quote(word), p.protocol.TermWord, p.exampleTerm())
	}
	n, err := parseCount(round, "the "+p.protocol.TermWord, 1, roundMax)
	if p.protocol.TermFormat != spec.TermNumber {
		n = n*uint64(p.protocol.TermFormat.Base()) + uint64(proposer)
	}
	return consensus.Term(n), err
}

func (p *parser) exampleTerm() string {
	if p.protocol.TermFormat != spec.TermNumber {
		return "3.n1"
	}
	return "3"
}

// logLineFor returns the log line for a node's disk, or "" if parsing that line would not give the same bytes.
func (s *Setup) logLineFor(id consensus.NodeID, catalog *Catalog) string {
	i := slices.IndexFunc(catalog.Protocols, func(p *spec.Protocol) bool { return p.Name == s.Engine })
	if catalog.DecodeDisk == nil || i < 0 {
		return ""
	}
	protocol := catalog.Protocols[i]
	d := catalog.DecodeDisk(s.Engine, s.Disks[id])
	if len(d.Log) > logEntriesMax {
		return ""
	}
	text := FormatLog(protocol, id, &d)

	// Parse the line into a setup without disks, and compare the result.
	p := parser{catalog: catalog, protocol: protocol, settingLines: map[string]sourceLine{}}
	p.script.Setup = Setup{Engine: s.Engine, Machine: s.Machine, Nodes: s.Nodes, Clients: s.Clients}
	if p.collectLogLine(&scanner{rest: text}) != nil || p.buildDisk(p.logLines[0]) != nil {
		return ""
	}
	if !slices.Equal(p.script.Setup.Disks[id], s.Disks[id]) {
		return ""
	}
	return "log " + text
}

// FormatLog returns a log line without its first word.
func FormatLog(protocol *spec.Protocol, id consensus.NodeID, d *spec.Disk) string {
	line := endpointName(id) + " " + protocol.TermWord + " " + formatTerm(protocol, d.Term)
	if d.SyncLag > 0 {
		line += " current " + formatTerm(protocol, d.Term-d.SyncLag)
	}
	if d.Vote != consensus.None {
		line += " vote " + endpointName(d.Vote)
	}
	separator := ": "
	for _, e := range d.Log {
		line += separator + FormatEntry(protocol, e)
		separator = " | "
	}
	return line
}

// FormatEntry returns an entry as ParseEntry reads it.
func FormatEntry(protocol *spec.Protocol, e consensus.Entry) string {
	switch {
	case e.Term == 0:
		return EmptySlot
	case e.Client == consensus.None:
		return formatTerm(protocol, e.Term)
	}
	return formatTerm(protocol, e.Term) + " " + formatLogCommand(string(e.Command))
}

// formatTerm returns a term as parseTerm reads it.
func formatTerm(protocol *spec.Protocol, t consensus.Term) string {
	if protocol.TermFormat == spec.TermNumber {
		return strconv.Itoa(int(t))
	}
	round := int(t) / int(protocol.TermFormat.Base())
	proposer := int(t) % int(protocol.TermFormat.Base())
	return strconv.Itoa(round) + "." + endpointName(consensus.NodeID(proposer))
}

// formatLogCommand is like formatText, but also escapes "|", which separates the entries of a log line, and quotes
// what would look like a comment.
func formatLogCommand(command string) string {
	text := formatText(command)
	if !strings.Contains(text, "|") && !hasCommentSign(text) {
		return text
	}
	return strings.ReplaceAll(strconv.Quote(command), "|", `\x7c`)
}

// LatestStoredTerm returns the highest term of an entry on the initial disks, or 0 if they have no entry.
func (s *Setup) LatestStoredTerm() (latest consensus.Term) {
	for _, disk := range s.Disks { // any order: the maximum is the same
		record.VisitEntries(disk, func(e consensus.Entry) { latest = max(latest, e.Term) })
	}
	return latest
}

// VisitStoredCommands calls visit for each client command on the initial disks. No client
// sends these commands during the run, so the trace does not contain their texts.
func (s *Setup) VisitStoredCommands(visit func(client consensus.NodeID, seq uint32, command string)) {
	for id := consensus.NodeID(1); int(id) <= s.Nodes; id++ {
		record.VisitEntries(s.Disks[id], func(e consensus.Entry) {
			if len(e.Command) <= consensus.CommandMax { // a longer one is damage
				visit(e.Client, e.Seq, string(e.Command))
			}
		})
	}
}
