package scenario

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/record"
)

// logLine is a line that describes what a node has stored. It can be read when the engine and the
// number of clients are known, at the end of the setup.
type logLine struct {
	id            consensus.NodeID
	head, entries string // before and after the colon
}

const (
	// logMax is the largest number of entries in a log line, so that each has its own number.
	logMax = 99
	// roundMax is the largest term, and the largest round of a ballot.
	roundMax = 100_000
	// logClient is the number of the client that has sent the commands of log lines. If the run has that client, the
	// first unused number replaces it. Recordings depend on this value.
	logClient = 9
)

// parseLog keeps a log line until the setup is complete. writeLog then reads its head and entries.
func (p *parser) parseLog(s *scanner) error {
	head, entries, _ := cutAt(s.all(), ":")
	h := scanner{rest: head}
	id, err := parseEndpoint(h.next())
	if err != nil {
		return err
	}
	if !id.IsNode() {
		return errors.New("clients have no log")
	}
	p.logLines = append(p.logLines, logLine{id, h.rest, entries})
	return p.checkOnce("log " + endpointName(id))
}

// writeLog writes the disk that a line describes.
func (p *parser) writeLog(l logLine) error {
	setup := &p.script.Setup
	if int(l.id) > setup.Nodes {
		return phrase.Error(nodesText(setup.Nodes))
	}
	if len(setup.Disks[l.id]) > 0 {
		return phrase.Errorf("the disk of {1} is already set by a stored line", endpointName(l.id))
	}
	client := max(logClient, setup.Clients+1)
	if client > consensus.ClientsMax {
		return phrase.Errorf("with a log line, a run has at most {1} clients: the commands in the log come from another one", consensus.ClientsMax-1)
	}
	var d consensus.Disk
	for more := l.entries != ""; more; {
		var text string
		text, l.entries, more = cutAt(l.entries, "|")
		s := scanner{rest: text}
		e, err := p.parseEntry(&s, consensus.Index(len(d.Log)+1))
		if err != nil {
			return err
		}
		n := len(d.Log)
		if n == logMax {
			return phrase.Errorf("a log line has at most {1} entries", logMax)
		}
		if n > 0 && e.Term < d.Log[n-1].Term && !p.protocol.Slots {
			return phrase.Errorf("the {1}s of a log never fall, but entry {2} has a lower one than the entry before it", p.protocol.TermWord, n+1)
		}
		if e.Seq > 0 {
			e.Client = consensus.Client(client)
		}
		d.Term = max(d.Term, e.Term)
		d.Log = append(d.Log, e)
	}
	if err := p.parseHead(l.head, &d); err != nil {
		return err
	}
	disk, err := p.known.Disk(setup.Engine, d)
	if err != nil {
		return err
	}
	setup.setDisk(l.id, disk)
	return setup.checkDisks()
}

// parseEntry reads the entry at index i: its term, and its command if it has one. Equal entries in different logs must
// be the same request. So the number of the request is computed from the index and the term. In an algorithm with
// slots, a later ballot can propose a value again, so there the hash of the command replaces the term.
func (p *parser) parseEntry(s *scanner, i consensus.Index) (e consensus.Entry, err error) {
	if e.Term, err = p.parseTerm(s.next()); err != nil || s.rest == "" {
		return e, err
	}
	command, err := parseText(s.all(), "command")
	e.Command, e.Seq = []byte(command), uint32(e.Term)*(logMax+1)+uint32(i)
	if p.protocol.Slots {
		const hashBits = 20
		e.Seq = uint32(i)<<hashBits | uint32(consensus.Hash(e.Command))&(1<<hashBits-1)
	}
	return e, cmp.Or(err, checkCommand(command))
}

// parseHead reads the term and the vote of the node.
func (p *parser) parseHead(text string, d *consensus.Disk) (err error) {
	s := scanner{rest: text}
	if s.peek() == p.protocol.TermWord {
		s.next()
		latest := d.Term
		if d.Term, err = p.parseTerm(s.next()); err != nil {
			return err
		}
		if d.Term < latest {
			return phrase.Errorf("an entry of the log has a later {1} than the node, {2}", p.protocol.TermWord, p.protocol.TermText(latest))
		}
	}
	if s.peek() == "vote" {
		s.next()
		if d.Vote, err = parseEndpoint(s.next()); err != nil {
			return err
		}
		if err = p.script.Setup.checkNode(d.Vote); err != nil {
			return err
		}
		if d.Term == 0 {
			return phrase.Errorf("a vote belongs to a {1}; write for example: log n1 {2} {3} vote {4}",
				p.protocol.TermWord, p.protocol.TermWord, p.exampleTerm(), endpointName(d.Vote))
		}
	}
	if s.rest != "" {
		return phrase.Errorf("write the {1} and the vote of the node before the colon, not {2}; for example: log n1 {3} {4}: {5} set x 1",
			p.protocol.TermWord, quote(s.rest), p.protocol.TermWord, p.exampleTerm(), p.exampleTerm())
	}
	return nil
}

// parseTerm reads a term as people see it: 3, or 3.n1 if terms name their proposer.
func (p *parser) parseTerm(word string) (consensus.Term, error) {
	if word == "" {
		return 0, phrase.Errorf("a {1} is missing, for example {2}", p.protocol.TermWord, p.exampleTerm())
	}
	round, owner, _ := cutAt(word, ".")
	proposer, named := endpointNamed(owner)
	valid := round == word
	if p.protocol.TermBase > 0 {
		valid = named && proposer.IsNode()
	}
	if !valid {
		return 0, phrase.Errorf("{1} is not a {2}; write for example {3}", quote(word), p.protocol.TermWord, p.exampleTerm())
	}
	n, err := parseCount(round, "the "+p.protocol.TermWord, 1, roundMax)
	if p.protocol.TermBase > 0 {
		n = n*uint64(p.protocol.TermBase) + uint64(proposer)
	}
	return consensus.Term(n), err
}

func (p *parser) exampleTerm() string {
	if p.protocol.TermBase > 0 {
		return "3.n1"
	}
	return "3"
}

// describeDisk returns the log line for a node's disk. It returns "" if that line would not give the
// same bytes.
func (s *Setup) describeDisk(id consensus.NodeID, known *Known) string {
	i := slices.IndexFunc(known.Protocols, func(p *consensus.Protocol) bool { return p.Name == s.Engine })
	if known.OnDisk == nil || i < 0 {
		return ""
	}
	protocol, d := known.Protocols[i], known.OnDisk(s.Engine, s.Disks[id])
	if len(d.Log) > logMax {
		return ""
	}
	text := formatLog(protocol, id, &d)

	// Read the line again, in a setup without disks.
	p := parser{known: known, protocol: protocol, statements: map[string]statement{}}
	p.script.Setup = Setup{Engine: s.Engine, Machine: s.Machine, Nodes: s.Nodes, Clients: s.Clients}
	if p.parseLog(&scanner{rest: text}) != nil || p.writeLog(p.logLines[0]) != nil {
		return ""
	}
	if !slices.Equal(p.script.Setup.Disks[id], s.Disks[id]) {
		return ""
	}
	return "log " + text
}

// formatLog returns a log line without its first word.
func formatLog(protocol *consensus.Protocol, id consensus.NodeID, d *consensus.Disk) string {
	line := endpointName(id) + " " + protocol.TermWord + " " + formatTerm(protocol, d.Term)
	if d.Vote != consensus.None {
		line += " vote " + endpointName(d.Vote)
	}
	separator := ": "
	for _, e := range d.Log {
		line += separator + formatTerm(protocol, e.Term)
		if e.Client != consensus.None {
			line += " " + formatEntry(string(e.Command))
		}
		separator = " | "
	}
	return line
}

// formatTerm returns a term as parseTerm reads it.
func formatTerm(protocol *consensus.Protocol, t consensus.Term) string {
	if protocol.TermBase == 0 {
		return strconv.Itoa(int(t))
	}
	return strconv.Itoa(int(t)/int(protocol.TermBase)) + "." + endpointName(consensus.NodeID(int(t)%int(protocol.TermBase)))
}

// formatEntry returns a command as a log line has it, where | separates entries.
func formatEntry(command string) string {
	text := formatText(command)
	if !strings.Contains(text, "|") {
		return text
	}
	return strings.ReplaceAll(strconv.Quote(command), "|", `\x7c`)
}

// Commands calls visit with each client's command that a disk holds at the beginning. No client
// sends them during the run, so the trace does not have their texts.
func (s *Setup) Commands(visit func(client consensus.NodeID, seq uint32, command string)) {
	for id := consensus.NodeID(1); int(id) <= s.Nodes; id++ {
		record.Entries(s.Disks[id], func(e consensus.Entry) { visit(e.Client, e.Seq, string(e.Command)) })
	}
}
