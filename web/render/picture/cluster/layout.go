package cluster

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/display"
	"parley/web/render/text/inspect"
	"parley/web/render/text/wording"
)

// Presenter is what this package needs from a run's presenter.
type Presenter interface {
	// Plan chooses the layout for a scene in a state. It is called for every frame.
	Plan(s *view.Scene, st *trace.State) Plan
}

// A Plan makes layouts. It must be comparable: a layout is kept until its plan or its space changes.
type Plan interface {
	// Arrange fills the Geometry of d, whose W and H are the size below space.Top, and then moves it down by that much.
	// The layout keeps d, and draws on it.
	Arrange(d *Drawing, space Space) Layout
}

// Space says what a plan must make room for.
type Space struct {
	Nodes, Clients int
	HasSeats       bool    // people run the nodes; see Drawing.SeatStatus
	HostEms        float64 // the width of the longest name of a host, in font sizes; 0 without hosts
	IsBesideLogs   bool    // see view.Scene
	Top            float64 // the height of the strip whose left end the service occupies, in pixels; may be 0
}

// A Layout is everything in which the pictures of a cluster differ.
type Layout interface {
	NodeLayout
	ClientLayout
	NetworkLayout

	// Update is called first for each moment.
	Update()
	// DrawBackdrop draws what lies behind the messages, including Drawing.DrawNetwork.
	DrawBackdrop()
	// DrawTimers draws the timers that are not arcs.
	DrawTimers()
	// DrawLabels draws what lies above everything else.
	DrawLabels()
	// Describe describes what belongs to no single node, for screen readers.
	Describe() []string
	// Symbols returns the layout's own symbols and each node's Drawing.NodeSymbols. The first one at a point wins.
	Symbols() []picture.Symbol
	// Covers reports whether a point selects a node or client, however far it is from its center.
	Covers(id consensus.NodeID, p display.Point) bool
	// MayAffect reports whether an event may change how a node, a client or the service looks.
	MayAffect(e *trace.Event, id consensus.NodeID) bool
}

// NodeLayout is the part of a Layout that shows nodes.
type NodeLayout interface {
	// DrawCard draws what stands beside a node's disc.
	DrawCard(n *trace.Node)
	// DescribeCard returns the same as clauses.
	DescribeCard(n *trace.Node) []string
	// HasTimerArc reports whether a node's timer is an arc around its disc.
	HasTimerArc(id consensus.NodeID) bool
	// ShowsTerms reports whether the discs contain the terms.
	ShowsTerms() bool
}

// ClientLayout is the part of a Layout that shows clients. i is an index into Geometry.Clients.
type ClientLayout interface {
	// DrawClient draws a client and its name.
	DrawClient(i int, last inspect.Exchange)
	// DrawClientTimer draws the remaining share of a client's timeout, from 0 to 1.
	DrawClientTimer(i int, style display.Style, remaining float64)
	// DrawExchanges writes what a client has asked and was told.
	DrawExchanges(i int, last inspect.Exchange)
	// Reword leaves out of an exchange what the picture shows anyway.
	Reword(x inspect.Exchange) inspect.Exchange
}

// NetworkLayout is the part of a Layout that shows links, partitions and messages.
type NetworkLayout interface {
	// Route returns the lane between two nodes, or between a node and a client.
	Route(from, to consensus.NodeID) Lane
	// DrawLink draws a link that is open, and the same in both directions.
	DrawLink(style display.Style, a, b consensus.NodeID)
	// HighlightLane marks one direction of a link.
	HighlightLane(style display.Style, lane Lane)
	// LinkAt returns the link within reach of p, or the zero value.
	LinkAt(p display.Point, reach float64) view.NetworkLink
	// PlaceWalls returns the walls of a state that has a partition and at least two nodes.
	PlaceWalls(st *trace.State) []Wall
	// Obstacles returns a new slice of what no pill may cover, besides nodes, cards and clients.
	Obstacles() []display.Box
	// Traffic says how prominent the messages are.
	Traffic() Traffic
	// ParkedTexts returns the texts to try, in order, for one of messageCount messages that wait for manual delivery.
	ParkedTexts(f *trace.Flight, label *wording.MessageLabel, messageCount int) []string
}

// Traffic says how prominent messages are.
type Traffic struct {
	LabeledMax     int     // a message that is sent while more are in flight gets no pill
	HeartbeatAlpha float64 // from 0 to 1
}

// UsualTraffic suits a cluster in which only a leader sends heartbeats.
var UsualTraffic = Traffic{LabeledMax: 32, HeartbeatAlpha: 1}
