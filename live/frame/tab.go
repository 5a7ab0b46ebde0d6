package frame

import "parley/consensus"

// The codes with which a relay closes a socket. It also uses those of RFC 6455: 1000 the tab has
// left the room, 1001 the relay stops, 1009 a frame is too large, 1012 the relay restarts, 1013 the
// relay or the room is full, or the tab is too slow.
const (
	CloseMalformed    = 4000
	CloseBadHello     = 4001 // no Hello in time, or a second one
	CloseVersion      = 4002 // the page has another version: reload it
	CloseNoRoom       = 4004 // the room does not exist (any more)
	CloseUnknownToken = 4005
	CloseWrongSeat    = 4006 // an answer for a node that this tab does not run
	CloseWrongEffects = 4007 // an answer with other effects than the relay's engine has
	CloseRateLimit    = 4008 // too many frames or bytes in a short time
	CloseDuplicateTab = 4009 // another tab has connected with the same token
	CloseIdle         = 4010 // the tab was silent for too long; it may connect again
	CloseEnded        = 4011 // the owner has ended the room
	CloseRemoved      = 4012 // the owner has removed this member
	CloseRunTooLarge  = 4013 // the run needs more memory than the server has, and was ended
	CloseRefused      = 4014 // the room is locked, and an owner has refused the newcomer
	CloseLocked       = 4015 // the room is locked, and no owner has answered the knock in time
	CloseHostGone     = 4016 // the worker that hosted a local room is gone
)

// CloseReconnect is the code with which a tab closes a socket that it is about to replace. Its nodes do not crash, however
// long that takes. A room closes a socket with it if the tab has replaced that socket already.
const CloseReconnect = 3000

// ReconnectMillis is how long a tab that has hung up may take to reconnect before its nodes crash.
const ReconnectMillis = 3_000

// LocalRoomPrefix begins the ID of a local room: one that a browser hosts for its own tabs, without a relay.
const LocalRoomPrefix = "local-"

// The text messages that keep a connection alive.
const (
	Ping = "ping"
	Pong = "pong"
)

// Bounds of the frames in this file.
const (
	// TabSizeMax is the largest size of a frame from a tab in bytes.
	TabSizeMax = 32 << 10
	// AlgorithmsMax is the largest number of algorithms in a Hello.
	AlgorithmsMax = 16
	// DiskMax is the largest size of a disk in a start, in bytes. The relay runs a node whose disk is larger.
	DiskMax = 3 << 20
	// EffectsMax is the largest size of the effects of one step, in bytes. After a step with more, the relay runs the node.
	EffectsMax = DiskMax + 1<<20
)

// The frames with which a tab connects to the relay and runs its nodes. They never reach the page.
type (
	// Hello is the first frame of a tab.
	Hello struct {
		Room, Token, Name string // Token is "" for a new member
		Instance          uint64 // random; a new one means that the old engines are lost
		Algorithms        []Algorithm
		RunNumber         uint32
		EventCount        uint32 // the counts describe the part of that run that the tab has
		TextCount         uint32
		ActionCount       uint32  // one for each Did
		LastPlaces        []Place // one for each node that runs in the tab
	}
	// Algorithm names an algorithm that a tab can run, with its behavior epochs.
	Algorithm struct {
		Name              string
		Epoch, WorldEpoch uint32
	}
	// Place identifies one input of a node: Boot counts the starts of the node, Seq its inputs since the last start.
	// The start itself has Seq 1.
	Place struct {
		Node      consensus.NodeID
		Boot, Seq uint32
	}
	// Work is one input for one node.
	Work struct {
		Place
		NoReply bool           // the World has continued without the tab, so the tab must not answer
		At      consensus.Time // the time of the World, not of the node's clock
		Input   consensus.Input
		Config  Config // set only for a start
	}
	// Config describes a new engine.
	Config struct {
		Nodes          consensus.NodeSet
		Wiped          bool
		Seed           uint64
		Settings       consensus.Settings
		InitialOptions []int64
		Machine        string // the name of the state machine
	}
	// Done answers a Work with the effects of the step, as AppendEffects encodes them. A long answer takes several frames.
	Done struct {
		Place
		Size    uint32 // the size of all effects, in bytes
		Offset  uint32 // how many bytes came in the frames before
		Effects []byte
	}
	// Forget reports that a node has crashed, so its engine is not needed any more.
	Forget struct{ Node consensus.NodeID }
	// Bye announces that the tab leaves, so that the room does not wait for it.
	Bye struct{}
	// Probe asks whether the tab is still there.
	Probe struct{}
	// ProbeReply answers Probe.
	ProbeReply struct{}
	// Knocked answers the Hello of a newcomer if the room is locked. The tab sends only pings, at this interval, until it
	// gets Joined or is closed.
	Knocked struct{ PingMillis uint32 }
)
