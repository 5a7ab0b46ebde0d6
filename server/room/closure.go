package room

import (
	"strings"

	"parley/internal/frame"
)

// Close codes of RFC 6455. Package frame has Parley's own.
const (
	closeNormal         = 1000
	closeTooBig         = 1009
	closeInternalError  = 1011
	closeServiceRestart = 1012
	closeTryAgainLater  = 1013
)

// reasonBytesMax is how many bytes of a reason fit into a close frame (RFC 6455, section 5.5).
const reasonBytesMax = 123

// Closure is the code and the reason with which a connection is closed.
type Closure struct {
	Code   int
	Reason string
}

// ShortReason returns as much of the reason as fits into a close frame.
func (c *Closure) ShortReason() string {
	return strings.ToValidUTF8(c.Reason[:min(len(c.Reason), reasonBytesMax)], "")
}

// The reasons for which a relay closes connections. The rules of a room have more reasons of their own.
var (
	CloseNoRoom       = &Closure{frame.CloseNoRoom, "There is no such room. It has ended, or its address is wrong. Create a new one."}
	CloseOtherVersion = &Closure{frame.CloseNoRoom, "This room was made by another version of Parley and cannot go on. Create a new one."}
	CloseTooLarge     = &Closure{frame.CloseRunTooLarge, "This run needs more memory than the server has, and was ended. Create a new room."}
	CloseIdle         = &Closure{frame.CloseIdle, "Nothing has happened on this connection for a long time."}
	CloseText         = &Closure{frame.CloseMalformed, "This page sent text where a room takes binary frames. Load it again."}
	CloseLargeFrame   = &Closure{closeTooBig, "This page sent a frame that is too large. Load it again."}
	CloseRestart      = &Closure{closeServiceRestart, "The server restarts. The page connects again by itself."}
	CloseServerFull   = &Closure{closeTryAgainLater, "The server has as many connections as it allows. Try again later."}
	CloseClientFull   = &Closure{closeTryAgainLater, "Your network has as many connections as the server allows. Close some tabs, or try again later."}
	CloseTooOften     = &Closure{closeTryAgainLater, "Your network has opened many connections in a short time. The page connects again by itself."}
	CloseTooBusy      = &Closure{closeTryAgainLater, "Your network has asked for very much in a short time. The page connects again by itself."}
	CloseNoMemory     = &Closure{closeTryAgainLater, "The server has no memory for another room now. Try again in a minute."}
	CloseTooSlow      = &Closure{closeTryAgainLater, "The connection was too slow to follow the room. The page connects again by itself."}
	CloseBug          = &Closure{closeInternalError, "The room has failed because of a bug in the server. It is being restored."}
	CloseStoreFailed  = &Closure{closeInternalError, "The server cannot store this room. It goes on from what was stored last."}
	CloseReadFailed   = &Closure{closeInternalError, "The server cannot read this room now. The page connects again by itself."}
	CloseDiskFull     = &Closure{closeInternalError, "The server's disk is full. Tell the person who runs the server."}
)
