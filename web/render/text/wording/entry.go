package wording

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
)

// CellText describes the command of a log entry, including forged entries.
func CellText(run *view.Run, c trace.Cell) string {
	if c.Client != consensus.None && run.IsForged(c) {
		return run.Lang.Get("entry.forged", "client", run.Name(c.Client), "command", QuoteText(run.CellCommand(c)))
	}
	return EntryText(run, c.Client, c.Seq)
}

// CommandText returns a command without the numbers that only the engine needs: the slot in "propose 1 red", and the
// deadline's ID in "expire x@2".
func CommandText(run *view.Run, command string) string {
	if _, isForSlot := run.Protocol.CutSlotCommand(command); isForSlot && strings.Count(command, " ") > 1 {
		return strings.Join(slices.Delete(strings.Split(command, " "), 1, 2), " ")
	}
	if c := run.Machine.Command(command); c != nil && c.FromClock {
		return run.Machine.Short(command)
	}
	return command
}

// RequestText returns a command as its client would say it: "pay Bob 50" if Alice asks for "transfer alice bob 50".
func RequestText(run *view.Run, client consensus.NodeID, command string) string {
	c := run.Machine.Command(command)
	words := strings.Split(command, " ")
	if c == nil || c.Own == "" || len(words) != len(c.Params)+1 || !strings.EqualFold(words[1], run.Name(client)) {
		return CommandText(run, command)
	}

	var args []string
	for i, word := range words[1:] {
		args = append(args, c.Params[i].Name, Capitalize(word))
	}
	return run.Lang.Say(c.Own, args...)
}

// EntryLabel returns the short form of an entry's command, such as "x=2". For a single-slot command such as "propose 1
// red", it returns the value.
func EntryLabel(run *view.Run, c trace.Cell) string {
	if c.Client == consensus.None && !run.IsForged(c) {
		return run.Lang.Get("scene." + EntryKind(c.Seq))
	}
	command := run.Machine.Short(run.CellCommand(c))
	if rest, ok := run.Protocol.CutSlotCommand(command); ok {
		if _, value, ok := strings.Cut(rest, " "); ok {
			return value
		}
	}
	return cmp.Or(command, run.Name(c.Client)+"."+strconv.Itoa(int(c.Seq)))
}

// EntryLabelAt is EntryLabel for the entry at log index i. A configuration entry says what it changes, if it has a
// ChangeLabel.
func EntryLabelAt(run *view.Run, c trace.Cell, i consensus.Index) string {
	return cmp.Or(ChangeLabel(run, c, i), EntryLabel(run, c))
}

// ChangeLabel says what the configuration entry c at log index i changes: "+N4" adds a member, "−N4" removes one, "↑N4"
// promotes a learner, and "↓N4" demotes a voter. It returns "" for any other entry, for a joint configuration, and for a
// change of more than two nodes.
func ChangeLabel(run *view.Run, c trace.Cell, i consensus.Index) string {
	const nodesMax = 2
	change, ok := run.ChangeAt(c, i)
	if !ok {
		return ""
	}

	// The entry that ends a joint configuration completes the whole change, which began with the old voters.
	before, after := change.Before, change.After
	if before.IsJoint() {
		before.Voters = before.Outgoing
	}

	var parts []string
	for _, id := range before.All().Union(after.All()).Members() {
		switch was, is := before.Kind(id), after.Kind(id); {
		case was == is:
		case was == consensus.NonMember:
			parts = append(parts, "+"+run.Name(id))
		case is == consensus.NonMember:
			parts = append(parts, minusSign+run.Name(id))
		case is == consensus.Voter:
			parts = append(parts, "↑"+run.Name(id))
		default:
			parts = append(parts, "↓"+run.Name(id))
		}
	}
	if len(parts) > nodesMax {
		return ""
	}
	return strings.Join(parts, " ")
}

// EntryText describes the command of an entry, or the kind of an entry that has no command.
func EntryText(run *view.Run, client consensus.NodeID, seq uint32) string {
	if client == consensus.None && seq == consensus.SeqRed { // a Byzantine node has invented the entry
		return run.Lang.Get("entry.red")
	}
	if client == consensus.None {
		return run.Lang.Get("entry." + EntryKind(seq))
	}
	if command := run.Command(client, seq); command != "" {
		// The commands of a script's log lines belong to a client that the run does not have.
		if client.IsClient() && int(client-consensus.ClientFirst) >= run.Setup.Clients {
			return QuoteText(CommandText(run, command))
		}
		return run.Lang.Get("entry.command", "client", run.Name(client), "command", QuoteText(CommandText(run, command)))
	}
	return run.Lang.Get("entry.request", "client", run.Name(client), "number", strconv.Itoa(int(seq)))
}

// EntryKind names the kind of an entry without a client, such as "configuration" or "no-op".
// The result is the last part of a text key.
func EntryKind(seq uint32) string {
	switch seq {
	case consensus.SeqMembership:
		return "configuration"
	case consensus.SeqJoint:
		return "joint"
	case consensus.SeqSegmentStart:
		return "segment-start"
	case consensus.SeqSegmentEnd:
		return "segment-end"
	}
	return "no-op"
}

// HeadlineCommand quotes the command of an entry, truncated to fit a one-line headline.
func HeadlineCommand(run *view.Run, cell trace.Cell) string {
	const runesMax = 26
	command := []rune(run.Command(cell.Client, cell.Seq))
	if _, isForSlot := run.Protocol.CutSlotCommand(string(command)); isForSlot || len(command) > runesMax {
		command = []rune(EntryLabel(run, cell))
	}
	if len(command) > runesMax { // similar commands differ at their ends
		command = slices.Replace(command, runesMax/2-1, len(command)-runesMax/2, '…')
	}
	return QuoteText(string(command))
}
