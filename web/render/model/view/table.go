package view

import (
	"cmp"
	"slices"
	"strings"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/consensus/sim/trace"
	"parley/internal/sorting"
)

// Table compares what the nodes store, item by item. Unlike a [Copy], it includes log entries that are not applied yet.
type Table struct {
	Columns []Column
	Omitted int // the number of columns that did not fit

	HasTimestamps bool // see Item.Timestamp

	// Deletions has, for each node that lacks an acknowledged write, the rule by which it just truncated its log, or 0.
	Deletions map[consensus.NodeID]consensus.RuleNumber
}

// Column is one item, such as an account, a key or a message, on all nodes.
type Column struct {
	Items []Item // by NodeID-1
	key   string
}

// Item is a node's copy of an item. The zero value means that the node neither has it nor should have it.
type Item struct {
	Name, Value string // Name may be empty; Value is empty if the node lacks the item
	Expected    string // the value that it would have, had the node not missed an acknowledged write; otherwise ""
	IsLost      bool   // the expected value depends on a lost write
	IsPending   bool   // the value is in the log, but not applied
	IsInitial   bool   // the value is that of a new machine
	IsDelivered bool   // see machine.Pipeline
	IsTombstone bool   // the value marks a deleted key
	Timestamp   int    // of a register in which the highest one wins; otherwise 0
	Hue         int    // of such a register's value
	key         string
}

// The kinds of clients, for pictures, which import no state machine.
const (
	People   = machine.People
	Services = machine.Services
)

// ClientKind returns what the run's clients are.
func (run *Run) ClientKind() machine.ClientKind {
	if m, ok := run.Index.data.spacedMachines[0].(machine.Backend); ok {
		return m.ClientKind()
	}
	return machine.People
}

// IsPipeline reports whether the run's state machine is a machine.Pipeline.
func (run *Run) IsPipeline() bool {
	_, ok := run.Index.data.spacedMachines[0].(machine.Pipeline)
	return ok
}

// itemsMax bounds the lines of a summary that a table compares.
const itemsMax = 256

// Table returns the nodes' data after some events, in at most columnCount columns. It prefers the items that a node has
// missed, and then those of recent writes. The result must not be changed.
func (run *Run) Table(eventCount, columnCount int) *Table {
	x := &run.Index.data
	if x.cachedTable != nil && x.cachedTableKey == [2]int{eventCount, columnCount} {
		return x.cachedTable
	}

	t := &Table{Deletions: map[consensus.NodeID]consensus.RuleNumber{}}
	x.cachedTable, x.cachedTableKey = t, [2]int{eventCount, columnCount}
	t.HasTimestamps = run.traits.hasTimestamps

	topics := recentTopics(run, eventCount)
	copies := run.Copies(eventCount, itemsMax)
	for i, c := range copies {
		id, isBehind := consensus.NodeID(i+1), false
		for _, item := range run.storedItems(eventCount, id, c, topics) {
			k := slices.IndexFunc(t.Columns, func(c Column) bool { return c.key == item.key })
			if k < 0 {
				k = len(t.Columns)
				t.Columns = append(t.Columns, Column{make([]Item, len(copies)), item.key})
			}
			t.Columns[k].Items[i] = item
			isBehind = isBehind || item.Expected != ""
		}
		if isBehind {
			t.Deletions[id] = run.deletingRule(eventCount, id)
		}
	}

	if !run.IsPipeline() {
		sorting.Func(t.Columns, func(a, b Column) int { return strings.Compare(a.key, b.key) })
	}

	// A missed item adds more than the most recent topic can, so it always outranks recency.
	ranks := make([]int, len(t.Columns))
	for k, c := range t.Columns {
		if i := slices.IndexFunc(topics, func(topic string) bool { return strings.EqualFold(topic, c.key) }); i >= 0 {
			ranks[k] = len(topics) - i
		}
		for _, item := range c.Items {
			if item.Expected != "" {
				ranks[k] += len(topics) + 1
			}
		}
	}

	// Of the columns with the lowest rank, the last one goes first.
	for ; len(t.Columns) > columnCount; t.Omitted++ {
		k, lowest := len(ranks)-1, slices.Min(ranks)
		for ranks[k] != lowest {
			k--
		}
		t.Columns = slices.Delete(t.Columns, k, k+1)
		ranks = slices.Delete(ranks, k, k+1)
	}
	return t
}

// deletingRule returns the rule by which a node truncated its log, or 0 if that is not the log's latest change.
func (run *Run) deletingRule(eventCount int, id consensus.NodeID) consensus.RuleNumber {
	const searchMax = 2000 // events; an older truncation is no longer news
	for i := eventCount - 1; i > max(0, eventCount-searchMax); i-- {
		if e := run.Event(i); e.Node == id && (e.Kind == trace.Entry || e.Kind == trace.Truncate) {
			if cause := run.Event(i - 1); e.Kind == trace.Truncate && cause.Kind == trace.Rule && cause.Node == id {
				return cause.RuleNumber()
			}
			break
		}
	}
	return 0
}

// storedItems returns the items that a node has or should have. applied is its copy of the data.
func (run *Run) storedItems(eventCount int, id consensus.NodeID, applied Copy, topics []string) (items []Item) {
	if run.traits.hasTimestamps {
		for key := range min(run.RegisterCount(eventCount), itemsMax) {
			if r := run.Register(eventCount, id, key); run.isStored(r) {
				items = append(items, Item{Value: r.Value, Timestamp: TimeOf(r.Term), Hue: run.EntryHue(r.Cell), IsTombstone: r.IsEmpty, key: r.Key})
			}
		}
		return items
	}
	if applied.machine == nil || run.traits.hasRegisters {
		for _, line := range applied.Lines {
			items = append(items, summaryItem(line.Name, line.Value))
		}
		return items
	}
	if !run.traits.leaderHasAllEntries { // only a log without holes can be replayed
		return run.itemsOf(applied.machine, topics)
	}
	return run.replayedItems(eventCount, id, applied, topics)
}

// replayedItems returns the items that result from a node's whole log, and those of the acknowledged writes that it lacks.
func (run *Run) replayedItems(eventCount int, id consensus.NodeID, applied Copy, topics []string) (items []Item) {
	n := run.State(eventCount).Node(id)
	empty := run.Index.data.machine(0)
	if applied.Index > n.LastIndex() { // the log was truncated, and the machine is not rebuilt yet
		applied = Copy{machine: empty}
	}

	stored := applied.machine.Clone()
	inLog := map[requestID]bool{}
	for i, c := range n.Log {
		if i >= int(applied.Index) && c.Client != consensus.None && !inLog[requestID{c.Client, c.Seq}] {
			stored.Apply([]byte(run.CellCommand(c)))
		}
		inLog[requestID{c.Client, c.Seq}] = true
	}

	items = run.itemsOf(stored, topics)
	appliedItems := run.itemsOf(applied.machine, topics)
	initialItems := run.itemsOf(empty, topics)
	for i, item := range items {
		items[i].IsPending = !item.isIn(appliedItems)
		items[i].IsInitial = item.isIn(initialItems)
	}

	// A missed write counts only if its effect is also in the result of all acknowledged writes: it may be overwritten.
	acknowledged, surviving := empty.Clone(), empty.Clone()
	for _, r := range run.Index.Requests {
		fate := run.Fate(eventCount, r.Client, r.Seq)
		if fate < trace.FateConfirmed || r.LogIndex == 0 {
			continue
		}
		command := []byte(run.Command(r.Client, r.Seq))
		acknowledged.Apply(command)
		if fate != trace.FateLost {
			surviving.Apply(command)
		}
		if inSnapshot := r.LogIndex <= n.LastIndex() && !n.At(r.LogIndex).HasEntry; !inSnapshot && !inLog[requestID{r.Client, r.Seq}] {
			stored.Apply(command)
		}
	}
	return addMissedItems(items, run.itemsOf(stored, topics), run.itemsOf(acknowledged, topics), run.itemsOf(surviving, topics))
}

// addMissedItems marks or appends the wanted items that are acknowledged, but not among items. Those that are not among
// the surviving ones are lost.
func addMissedItems(items, wanted, acknowledged, surviving []Item) []Item {
	for _, want := range wanted {
		if want.isIn(items) || !want.isIn(acknowledged) {
			continue
		}
		if i := slices.IndexFunc(items, func(o Item) bool { return o.key == want.key }); i >= 0 {
			items[i].Expected = want.Value
			items[i].IsLost = !want.isIn(surviving)
		} else {
			items = append(items, Item{Name: want.Name, Expected: want.Value, IsLost: !want.isIn(surviving), key: want.key})
		}
	}
	return items
}

func (item Item) isIn(items []Item) bool {
	return slices.ContainsFunc(items, func(o Item) bool { return o.key == item.key && o.Value == item.Value })
}

// itemsOf returns the items of a pipeline, or the summary of any other machine.
func (run *Run) itemsOf(m consensus.Machine, topics []string) (items []Item) {
	if pipeline, ok := m.(machine.Pipeline); ok {
		repeats := map[string]int{} // equal messages get a column each
		pipeline.Items(func(text string, isDelivered bool) {
			items = append(items, Item{Value: text, IsDelivered: isDelivered, key: text + strings.Repeat("\n", repeats[text])})
			repeats[text]++
		})
		return items
	}
	for _, f := range m.(consensus.Summarizer).Summary(topics, itemsMax) {
		items = append(items, summaryItem(f.Name, run.TranslateMachineValue(f.Value)))
	}
	return items
}

// summaryItem converts a line of a summary, which may have the form "name = value".
func summaryItem(name, value string) Item {
	if before, after, ok := strings.Cut(value, " = "); ok && name == "" {
		name, value = before, after
	}
	return Item{Name: name, Value: value, key: cmp.Or(name, value)}
}
