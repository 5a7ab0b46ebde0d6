package judge

import (
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/check"
	"parley/consensus/frame"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
)

const (
	// leadUp is the number of lines that a story keeps up to and including an important line.
	leadUp = 24
	// gap is the line that replaces the lines that are left out.
	gap = "…"
)

// promise returns the invariant that the fault breaks, or nil.
func (r *run) promise() *consensus.Invariant {
	all := r.judge.protocol.Invariants
	if i := slices.IndexFunc(all, func(i consensus.Invariant) bool { return i.ID == r.fault.broke }); i >= 0 {
		return &all[i]
	}
	return nil
}

// clue returns the likely cause of a broken promise, or nil.
func (r *run) clue() *clue {
	if r.promise() == nil || r.fault.broke == check.NoTrap {
		return nil
	}
	if c := r.firstClue(); c != nil {
		return c
	}
	return r.answerClue()
}

// panicText returns what the engine said when it panicked, or "" if the fault is no panic.
func (r *run) panicText() string {
	for _, e := range slices.Backward(r.events[:r.fault.event+1]) {
		if e.Kind == trace.Crash && e.Sub == trace.CrashTrapped && r.fault.broke == check.NoTrap {
			return r.world.Text(e.D)
		}
	}
	return ""
}

// panicPlace returns a key that distinguishes panics: their first line without its digits, which are often values.
func (r *run) panicPlace() string {
	line, _, _ := strings.Cut(r.panicText(), "\n")
	return strings.Join(strings.FieldsFunc(line, func(c rune) bool { return c >= '0' && c <= '9' }), "")
}

// summary returns the fault without its story. All broken promises without a clue have the same key, because one
// mistake can break each of them.
func (r *run) summary() frame.Fault {
	found := r.asFound()
	f := frame.Fault{Key: found.Broke, Broke: r.fault.broke, Script: found.Script.String(), Size: uint32(found.Size())}
	f.Title, _, _ = r.describe()
	if c := r.clue(); c != nil {
		f.Key = c.id
	} else if r.promise() != nil && f.Broke != check.NoTrap {
		f.Key = frame.Unexplained
	}
	return f
}

// faultWithStory returns the fault with its story.
func (r *run) faultWithStory() frame.Fault {
	f, c := r.summary(), r.clue()
	end := frame.StoryLine{At: r.fault.at, Matters: true}
	_, end.Text, f.Advice = r.describe()
	if r.promise() != nil {
		e := &r.events[r.fault.event]
		end.Node, end.Peer, end.Term, end.A, end.B = e.Node, e.Peer, e.Term, e.A, e.B
	}
	if missed := r.missedWrite(); missed != "" {
		end.Text = phrase.Format("No single machine gives this answer. It ignores \"{1}\", which was answered before.", missed)
	}
	t := teller{run: r, state: trace.NewState(len(r.state.Nodes), len(r.state.Clients))}
	for i := range r.events {
		e := &r.events[i]
		if i > r.fault.event && (c == nil || i > c.event) {
			break
		}
		text := t.sentence(e)
		if n := len(f.Story); text != "" && (n == 0 || f.Story[n-1].Text != text) {
			f.Story = append(f.Story, frame.StoryLine{At: e.T, Text: text})
		}
		if t.state.Apply(e); c != nil && c.event == i {
			f.Story, f.Advice = append(f.Story, frame.StoryLine{At: e.T, Text: c.text, Matters: true}), c.advice
		}
	}
	f.Story, f.Output = abridge(append(f.Story, end)), r.panicText()
	return f
}

// missedWrite returns a command that a wrong answer ignores, or "".
func (r *run) missedWrite() string {
	if all := r.answers.Anomalies; len(all) > 0 && int(all[0].Answer) == r.fault.event && len(all[0].Others) > 0 {
		answer := &r.events[all[0].Others[0]]
		for _, e := range r.events {
			if e.Kind == trace.Invoke && e.Node == answer.Node && e.B == answer.B {
				return r.world.Text(e.D)
			}
		}
	}
	return ""
}

// abridge keeps the important lines and those shortly before them. It replaces each run of other lines by a gap.
func abridge(story []frame.StoryLine) (short []frame.StoryLine) {
	for i, line := range story {
		if slices.ContainsFunc(story[i:min(i+leadUp, len(story))], func(l frame.StoryLine) bool { return l.Matters }) {
			short = append(short, line)
		} else if len(short) == 0 || short[len(short)-1].Text != gap {
			short = append(short, frame.StoryLine{At: line.At, Text: gap})
		}
	}
	return short
}

// describe returns the name of the fault, the sentence for its moment, and what it usually comes from.
func (r *run) describe() (title, sentence, advice string) {
	waited := r.stallLimit().String()
	switch r.fault.broke {
	case noLeader:
		return phrase.Format("No leader"), phrase.Format("A majority runs and is connected, but after {1} it still has no leader.", waited),
			phrase.Format("Each node needs a running election timer, with a new random time whenever it is set. Restart it only for a message of the leader or a vote that is granted, and take over each newer term (section 5.2).")
	case unanswered:
		title, sentence = phrase.Format("No answer"), phrase.Format("A majority runs and is connected, but clients have asked in vain for {1}.", waited)
		if !r.judge.answersRequests {
			return title, sentence, r.nextToBuild()
		}
		return title, sentence, phrase.Format("Look at the end of the run. Does the leader send lost entries again, and go back when a follower rejects them? Does a new leader reset nextIndex? Does a node set its timers after a restart? Is a repeated request answered?")
	case restless:
		return phrase.Format("No stable leader"), phrase.Format("Nothing is broken, but {1} leaders were elected one after the other.", electionsMax+1),
			phrase.Format("The leader must send heartbeats more often than the election timeout, and each of them must restart the election timer of the follower (section 5.2).")
	case flood:
		return phrase.Format("Too many messages"), phrase.Format("More than {1} messages are in flight.", flightsMax),
			phrase.Format("Look for a message that causes several others, whose replies do the same.")
	case halted:
		return phrase.Format("A step does not end"), r.world.Halted(), phrase.Format("The last message or timer of that node shows which input it was.")
	}
	p := r.promise()
	if r.fault.broke == check.NoTrap {
		return phrase.Format("Panic"), p.Broken, phrase.Format("Messages can be late or doubled, so an index in them may be outside the log. After a crash, the disk can end with half a record.")
	}
	return phrase.Format("{1} is broken", p.Name), p.Broken, r.usualCause()
}

// nextToBuild is the advice for an engine that has never answered.
func (r *run) nextToBuild() string {
	commits := slices.ContainsFunc(r.events, func(e trace.Event) bool { return e.Kind == trace.Commit && e.A > 0 })
	switch {
	case !r.judge.notesRole:
		return phrase.Format("Begin with elections (section 5.2), and note the role of each node, so that the judge can try them.")
	case !r.judge.notesLog:
		return phrase.Format("Build the log next (section 5.3). The leader appends each request, and sends new entries with AppendEntries. When a majority has an entry, the leader commits it, applies it and answers the client. Other nodes refuse requests, and name the leader.")
	case !commits:
		return phrase.Format("The log grows, but nothing is committed. Let followers confirm entries, keep matchIndex for each, and commit what a majority has (Figure 2, Leaders).")
	}
	return phrase.Format("Entries are committed, but no client hears of it. Apply each committed entry, and let the leader answer with the client and the number of its request.")
}

// usualCause is the advice for a broken promise without a clue.
func (r *run) usualCause() string {
	switch {
	case !r.judge.likeRaft:
		return r.promise().Description
	case r.fault.broke == check.ElectionSafety:
		return phrase.Format("Usually a node has voted twice in a term, perhaps after a restart, or a candidate has counted a vote twice or from an older term (section 5.2).")
	case !r.judge.notesLog:
		return phrase.Format("Usually something was not written before a reply, or a late reply was counted. If the engine notes its state and its log, the judge can find the step that went wrong.")
	case r.events[r.fault.event].Kind == trace.Answer:
		return phrase.Format("The logs agree, so look at how entries are applied and answered: in order, each once, and again after a restart or from a snapshot.")
	}
	return phrase.Format("Usually an index is off by one, or a node that has stepped down still acts as the leader. Compare the logs just before the end of the run (section 5.3).")
}

// teller turns events into the sentences of a story.
type teller struct {
	*run
	state     *trace.State      // before the event
	restoring consensus.NodeSet // the nodes that have had no input since their start
	delayed   []uint32          // the IDs of the delayed messages
	lastInput *trace.Event      // the last input of any node
}

// isAlone reports whether a partition separates a node from all others.
func (t *teller) isAlone(id node) bool {
	return !slices.ContainsFunc(t.state.Nodes, func(n trace.Node) bool { return n.ID != id && !t.state.Partitioned(id, n.ID) })
}

// sentence returns the line for an event, or "" if the story leaves the event out.
func (t *teller) sentence(e *trace.Event) string {
	name, peer := e.Node.String(), e.Peer.String()
	if e.Kind == trace.Deliver || e.Kind == trace.TimerFire || e.Kind == trace.Boot {
		t.lastInput = e
	}
	switch e.Kind {
	case trace.Crash:
		if e.Sub != trace.CrashTrapped {
			return phrase.Format("{1} crashes.", name)
		}
		if input := t.lastInput; input.Kind == trace.Deliver && input.Peer.IsNode() {
			return phrase.Format("{1} gets a message of term {2} from {3}: {4}.", name, int(input.Term), input.Peer.String(), t.messageName(input))
		}
	case trace.WriteLost:
		if e.B > 0 {
			return phrase.Format("{1} was writing {2} bytes. Only the first {3} are on its disk.", name, int(e.A), int(e.B))
		}
	case trace.Deliver:
		if t.restoring.Remove(e.Node); slices.Contains(t.delayed, e.ID) {
			return phrase.Format("The delayed message from {1} reaches {2}.", peer, name)
		}
	case trace.Boot:
		if t.restoring.Add(e.Node); e.ID != 0 {
			return phrase.Format("{1} restarts.", name)
		}
	case trace.Pause:
		return phrase.Format("{1} stands still for a while.", name)
	case trace.Cut:
		return phrase.Format("Messages from {1} to {2} are lost from now on.", name, peer)
	case trace.Heal, trace.Partition:
		return t.networkSentence(e)
	case trace.Delay:
		t.delayed = append(t.delayed, e.ID)
		return phrase.Format("A message from {1} to {2} is delayed: {3}.", name, peer, t.messageName(e))
	case trace.Dial:
		return t.dialSentence(e)
	case trace.Vote:
		switch n := t.state.Node(e.Node); {
		case t.restoring.Has(e.Node): // The node has read the vote from its disk.
		case e.Peer == e.Node && t.judge.protocol.Roles[n.Role].Seeks && t.isAlone(e.Node): // An isolated node campaigns again and again.
		case e.Peer == e.Node:
			return phrase.Format("{1} stands for election in term {2}.", name, int(n.Term))
		case e.Peer != consensus.None:
			return phrase.Format("{1} votes for {2} in term {3}.", name, peer, int(n.Term))
		}
	case trace.Role:
		if t.judge.protocol.Roles[e.Sub].Leads {
			return phrase.Format("{1} becomes the leader of term {2}.", name, int(t.state.Node(e.Node).Term))
		}
	case trace.TimerFire:
		if t.restoring.Remove(e.Node); e.ID != 0 && !t.judge.notesRole {
			return phrase.Format("The election timer of {1} expires.", name)
		}
	case trace.Commit:
		if t.judge.protocol.Roles[t.state.Node(e.Node).Role].Leads {
			return phrase.Format("{1} commits up to index {2}.", name, int(e.A))
		}
	case trace.Send:
		if c := t.state.Client(e.Node); c != nil && c.Attempts == 0 {
			return phrase.Format("{1} sends \"{2}\" to {3}.", name, t.world.Text(c.Command), peer)
		}
	case trace.Answer:
		return phrase.Format("{1} gets the answer \"{2}\" to \"{3}\" from {4}.", name, t.world.Text(e.D), t.world.Text(t.state.Client(e.Node).Command), peer)
	}
	return ""
}

// messageName returns the name of the kind of a message between nodes.
func (t *teller) messageName(e *trace.Event) string {
	for _, m := range t.judge.protocol.Messages {
		if m.Kind == consensus.MessageKind(e.Sub) {
			return m.Name
		}
	}
	return ""
}

// networkSentence describes the action behind a Heal or a Partition, which can have several events.
func (t *teller) networkSentence(e *trace.Event) string {
	a := &t.world.Actions()[e.ID-1]
	switch {
	case a.Kind == scenario.Partition:
		rest, groups := consensus.FirstNodes(len(t.state.Nodes)), []string{}
		for _, g := range a.Groups {
			rest, groups = rest.Minus(g), append(groups, g.String())
		}
		if rest.Len() > 0 {
			groups = append(groups, rest.String())
		}
		return phrase.Format("The network is partitioned: {1}.", strings.Join(groups, " | "))
	case a.Everywhere():
		return phrase.Format("All nodes reach each other again.")
	}
	return phrase.Format("Messages from {1} to {2} arrive again.", e.Node.String(), e.Peer.String())
}

// dialSentence describes a changed setting. It returns "" for the settings of clients.
func (t *teller) dialSentence(e *trace.Event) string {
	dial := scenario.Dial(e.Sub)
	value := scenario.FormatDial(dial, trace.Wide(e.A, e.B))
	switch {
	case dial == scenario.Patience, dial == scenario.Pace:
		return ""
	case dial == scenario.Latency && e.Peer != consensus.None:
		return phrase.Format("Messages from {1} to {2} take {3} from now on.", e.Node.String(), e.Peer.String(), value)
	case dial == scenario.Copies && e.Peer != consensus.None:
		return phrase.Format("{1} of the messages from {2} to {3} arrive twice from now on.", value, e.Node.String(), e.Peer.String())
	case dial == scenario.DiskTime && e.Node != consensus.None:
		return phrase.Format("A write of {1} takes {2} from now on.", e.Node.String(), value)
	}
	return phrase.Format("The setting {1} is {2} from now on.", dial.String(), value)
}
