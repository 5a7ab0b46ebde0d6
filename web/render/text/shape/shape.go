package shape

import (
	"cmp"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/consensus/spec"
	"parley/web/render/model/view"
)

// A Shape presents one kind of replicated state.
type Shape interface {
	// Traits returns the presentation choices that hold for the whole run.
	Traits() Traits

	// Len returns the last column of a node's row in the table. Columns count from 1.
	Len(m Moment, n *trace.Node) consensus.Index
	// Heading returns the label of a column.
	Heading(m Moment, column consensus.Index) string
	// Cell returns what a node stores in a column after its snapshot, up to Len.
	Cell(m Moment, n *trace.Node, column consensus.Index) Cell
	// Choice returns how close a column is to being chosen. It is zero without Traits.HasChoices.
	Choice(m Moment, column consensus.Index, quorums spec.Quorums) Choice

	// Chips returns the values on a node's card that are not part of its data.
	Chips(m Moment, n *trace.Node) []Chip
	// Activity returns what a node did last as an acceptor, or "" if its role describes it better.
	Activity(m Moment, n *trace.Node) string

	// Fields returns the inspector's rows for the stored state that is not in the node's log.
	Fields(m Moment, n *trace.Node) []consensus.Field
	// Promises describes what a node stores besides its entries, in a few words each.
	Promises(m Moment, n *trace.Node) []string
	// IsSameEntry reports whether two entries in the same column count as the same.
	IsSameEntry(a, b trace.Cell) bool
	// DescribeDecision returns a headline that names the latest decision d and counts its copies, or "" if d is not
	// about a client's command.
	DescribeDecision(m Moment, d *view.Decision) string

	// tallies returns the quorums that are forming or have just formed. f is passed by value to keep it off the heap.
	tallies(f tallyFinder) []Tally
	// OwnTally returns the replies that a node is counting, or has counted for its last entry. Unlike Tallies, it uses only
	// what that node knows. It sets Index, Replies, Needed, Voters, Hue, IsVoid and Text, or nothing if the node counts no replies.
	OwnTally(m Moment, n *trace.Node) Tally
}

// A Set is a labeled group of nodes, such as a write quorum. One without nodes is not drawn.
type Set struct {
	Nodes consensus.NodeSet
	Label string
	Hue   int
}

// A Grouper is a Shape in which sets of nodes decide the outcome.
type Grouper interface {
	// Sets returns up to two sets, which may overlap.
	Sets(m Moment) [2]Set
}

// A WriteAuditor is a Shape whose leader does not store the log, so a write's trace.Fate doesn't say which of the two lacks it.
type WriteAuditor interface {
	// WriteProblem returns a few words on what is wrong with an acknowledged request, or "" if its fate says enough.
	WriteProblem(m Moment, client consensus.NodeID, seq uint32) string
}

// Traits are the presentation choices that follow from an algorithm's properties.
type Traits struct {
	IsKeyed         bool // columns are keys rather than log positions, so no Pick or Violation refers to them
	HasChoices      bool // each column is chosen independently, and the table has a row for that
	HasNextIndex    bool // a leader tracks the next index to send to each node
	LeaderOverrules bool // an entry that the leader lacks will be overwritten
	HasPromises     bool // a candidate collects promises rather than votes
	HasCoordinators bool // nodes collect replies for reads and writes, and do not compete
	VotesChange     bool // see spec.RoleInfo.ChangesVote; the winner then collects replies before it leads
	HasLeases       bool // a leader can hold a lease: its timer named "lease"
	HidesTerms      bool // every entry has its own term and vote, as in Tendermint, or none, as in Redis
	ShowsEmptyData  bool // a card says so when its node has no data
	CardsShareSlot  bool // all cards follow the current slot, so one node's entry can change them all
	StageShowsLogs  bool // the picture of the cluster has the logs, so a walkthrough needs no table
}

// Of returns the shape of a run. It is chosen on first use and kept until the run is opened again.
func Of(run *view.Run) Shape {
	if run.Shape == nil {
		p, ok := run.Presenter.(Presenter)
		if !ok { // the run is not open yet
			p = DefaultShapes{}
		}
		run.Shape = p.Shape(run)
	}
	return run.Shape.(Shape)
}

// A Presenter is what this package needs of view.Run.Presenter.
type Presenter interface {
	// Shape returns a new shape for the run. Other code calls [Of].
	Shape(run *view.Run) Shape
}

// DefaultShapes is the Presenter that selects a shape by what the algorithm stores.
type DefaultShapes struct{}

func (DefaultShapes) Shape(run *view.Run) Shape {
	p := cmp.Or(run.Protocol, &spec.Protocol{})
	hasLeader := p.Leadership != spec.LeaderNone
	base := log{hasLeader: hasLeader, traits: Traits{
		LeaderOverrules: p.Store == spec.StoreLog,
		HasNextIndex:    true,
		VotesChange:     slices.ContainsFunc(p.Roles, func(r spec.RoleInfo) bool { return r.ChangesVote }),
		HasLeases:       hasLeader && p.OptionIndexByPurpose(spec.PurposeMaxClockDrift) >= 0,
		HidesTerms:      hasLeader && p.ColoredByValue,
		ShowsEmptyData:  hasLeader,
	}}
	switch p.Store {
	case spec.StoreSlots:
		return newSlots(base)
	case spec.StoreRegisters:
		if p.TermFormat == spec.TermTimestamp {
			return newTimestamps(base)
		}
		return newRegisters(base)
	case spec.StoreBlocks:
		return newBlocks(base)
	}
	return &base
}

// A Moment is a run at a cursor.
type Moment struct {
	Run    *view.Run
	Cursor view.Cursor
	State  *trace.State // at the cursor
}

// Data returns a node's copy of the data in at most lineCount lines. A node that has not started or was removed has none.
func (m Moment) Data(n *trace.Node, lineCount int) view.Copy {
	if n.BootCount == 0 || m.State.Removed.Has(n.ID) {
		return view.Copy{}
	}
	return m.Run.Copies(m.Cursor.Events, lineCount)[n.ID-1]
}

// OmittedData returns a label such as "+2" for the lines of a node's data beyond the few that are shown, or "" if there are none.
func (m Moment) OmittedData(n *trace.Node, shownCount int) string {
	// One limit for all callers lets them share the cached lines.
	const omittedMax, shownMax = 20, 8
	switch omitted := len(m.Data(n, shownMax+omittedMax+1).Lines) - shownCount; {
	case omitted > omittedMax:
		return "+…"
	case omitted > 0:
		return "+" + strconv.Itoa(omitted)
	}
	return ""
}

// A Cell is what one node stores in one column.
type Cell struct {
	trace.Cell
	Text         string // the command or value; "" without an entry
	ID           string // shown instead of the term if the system has its own name for the entry, such as a zxid
	IsDecided    bool   // committed or chosen
	IsVacant     bool   // there is no entry, and the gap is worth showing
	ShowsPromise bool   // PromisedBallot is above the value's ballot, and belongs beside the value
}

// A Chip is a value that a node holds or wants, but has not applied.
type Chip struct {
	Kind  ChipKind
	Text  string
	Cell  trace.Cell      // determines the color
	Index consensus.Index // 0 for a wanted value
}

// ChipKind is the status of a chip's value. It is also the name of the chip's symbol in the legend.
type ChipKind string

// The kinds of chips.
const (
	Held   ChipKind = "chip"
	Chosen ChipKind = "chip-chosen"
	Locked ChipKind = "chip-locked"
	Wanted ChipKind = "chip-wanted"
)
