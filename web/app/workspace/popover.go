package workspace

import "parley/consensus"

// Popover is the small panel beside the object that was clicked. It offers actions on that object.
// Other code reads its fields, but only the methods in this file change them.
type Popover struct {
	Kind        PopoverKind
	X, Y        float64           // the point of the window that was clicked, in CSS pixels, or noPosition
	Node        consensus.NodeID  // PopoverPeerChoice: where the network link begins; PopoverLie: the node that lies; otherwise the target of a command
	ChosenNodes consensus.NodeSet // PopoverPartition: the first group; PopoverVoters: the new voters; PopoverLie: the audience

	ShowsMore         bool           // the rarer actions are unfolded
	SymbolExplanation string         // explains the symbol that was long-pressed
	Problem           string         // why the last action in the panel was refused
	problemAt         consensus.Time // when the cluster refused an operation; 0 for any other Problem
}

// noPosition is the X and Y of a popover that is not placed beside an object.
const noPosition = -1

// PopoverKind identifies what a Popover offers.
type PopoverKind uint8

// The kinds of popovers. PopoverNone means that the popover is closed.
const (
	PopoverNone PopoverKind = iota
	PopoverNode
	PopoverOperations // the second page of a node's menu: what an operator can do
	PopoverAddNode    // asks what a new node should be
	PopoverVoters     // asks who the voters should be
	PopoverClient
	PopoverProposal // asks for a value that Node proposes
	PopoverService  // the service outside the cluster
	PopoverEntry    // a log entry
	PopoverStep     // a step in the message flow
	PopoverMessage
	PopoverNetworkLink // both ends are known: Side.Selected.NetworkLink
	PopoverPeerChoice  // asks for the other end of a network link that begins at Node
	PopoverPartition   // which node is in which group
	PopoverLie         // how Node lies, and to which ChosenNodes
	PopoverVariants    // variants of the algorithms under partial connectivity
	PopoverNewRun      // the form for a new run
	PopoverBranches    // the branches of the run
	PopoverTools       // the menu of commands
	PopoverOpenFile    // which files the page opens
	PopoverHelp
	PopoverLegend // what the symbols on the scene mean
)

// IsOpen reports whether the popover is shown.
func (p *Popover) IsOpen() bool { return p.Kind != PopoverNone }

// Close closes the popover, and forgets what was chosen in it.
func (p *Popover) Close() { *p = Popover{} }

// openAt replaces the popover with an empty one at a point of the window.
func (p *Popover) openAt(kind PopoverKind, x, y float64) { *p = Popover{Kind: kind, X: x, Y: y} }

// open is like openAt, for a popover that is not placed beside an object.
func (p *Popover) open(kind PopoverKind) { p.openAt(kind, noPosition, noPosition) }

// turnTo is like openAt, but keeps the position.
func (p *Popover) turnTo(kind PopoverKind) { p.openAt(kind, p.X, p.Y) }

// restore brings back a copy that was made before an action closed the popover.
func (p *Popover) restore(saved Popover) { *p = saved }

// SetNode sets the node that the popover's action concerns.
func (p *Popover) SetNode(id consensus.NodeID) { p.Node = id }

// setChosenNodes sets the nodes that are chosen at first.
func (p *Popover) setChosenNodes(nodes consensus.NodeSet) { p.ChosenNodes = nodes }

// ToggleChosenNode adds a node to ChosenNodes, or takes it out.
func (p *Popover) ToggleChosenNode(id consensus.NodeID) {
	if p.ChosenNodes.Has(id) {
		p.ChosenNodes.Remove(id)
	} else {
		p.ChosenNodes.Add(id)
	}
}

// ToggleMore unfolds or folds the rarer actions.
func (p *Popover) ToggleMore() { p.ShowsMore = !p.ShowsMore }

// ExplainSymbol shows the explanation of a symbol in place of the popover's description.
func (p *Popover) ExplainSymbol(text string) { p.SymbolExplanation = text }

// showRefusal shows why the cluster refused an operation at a moment.
func (p *Popover) showRefusal(why string, at consensus.Time) { p.Problem, p.problemAt = why, at }

func (p *Popover) clearRefusal() { p.Problem, p.problemAt = "", 0 }
