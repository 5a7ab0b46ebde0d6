package room

import (
	"strings"

	"parley/consensus/hosting"
)

// Close codes of RFC 6455. Package hosting has Parley's own.
const (
	closeLeft    = 1000
	closeBig     = 1009
	closeError   = 1011
	closeRestart = 1012
	closeFull    = 1013
)

// reasonMax is how many bytes of a reason fit into a close frame (RFC 6455, section 5.5).
const reasonMax = 123

// Closure is the code and the reason with which a connection is closed.
type Closure struct {
	Code   int
	Reason string
}

// ShortReason returns as much of the reason as fits into a close frame.
func (c *Closure) ShortReason() string {
	return strings.ToValidUTF8(c.Reason[:min(len(c.Reason), reasonMax)], "")
}

// The reasons for which a relay closes connections. The rules of a room have more reasons of their own.
var (
	CloseNoRoom       = &Closure{hosting.CloseNoRoom, "There is no such room. It has ended, or its address is wrong. Create a new one."}
	CloseOtherVersion = &Closure{hosting.CloseNoRoom, "This room was made by another version of Parley and cannot go on. Create a new one."}
	CloseTooLarge     = &Closure{hosting.CloseLarge, "This run needs more memory than the server has, and was ended. Create a new room."}
	CloseIdle         = &Closure{hosting.CloseIdle, "Nothing has happened on this connection for a long time."}
	CloseText         = &Closure{hosting.CloseMalformed, "This page sent text where a room takes binary frames. Load it again."}
	CloseLargeFrame   = &Closure{closeBig, "This page sent a frame that is too large. Load it again."}
	CloseRestart      = &Closure{closeRestart, "The server restarts. The page connects again by itself."}
	CloseServerFull   = &Closure{closeFull, "The server has as many connections as it allows. Try again later."}
	CloseVisitorFull  = &Closure{closeFull, "Your network has as many connections as the server allows. Close some tabs, or try again later."}
	CloseTooOften     = &Closure{closeFull, "Your network has opened many connections in a short time. The page connects again by itself."}
	CloseNoMemory     = &Closure{closeFull, "The server has no memory for another room now. Try again in a minute."}
	CloseTooSlow      = &Closure{closeFull, "The connection was too slow to follow the room. The page connects again by itself."}
	CloseBug          = &Closure{closeError, "The room has failed because of a bug in the server. It is being restored."}
	CloseStoreFailed  = &Closure{closeError, "The server cannot store this room. It goes on from what was stored last."}
	CloseReadFailed   = &Closure{closeError, "The server cannot read this room now. The page connects again by itself."}
	CloseDiskFull     = &Closure{closeError, "The server's disk is full. Tell the person who runs the server."}
)
