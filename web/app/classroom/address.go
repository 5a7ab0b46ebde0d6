package classroom

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/live"
)

// The parts of a room's address: "r/ID", "r/ID#owner=KEY", "r/ID#wall" for the view on a projector, or "r/ID#node=3" for
// another tab of an owner that runs a node. A static copy has no page for each room, so it uses "?room=ID".
// So does a local room, which the server does not know.
const (
	roomAddressPrefix = "r/"
	roomQueryPrefix   = "?room="
	ownerKeySeparator = "#owner="
	wallSuffix        = "#wall"
	nodeSeparator     = "#node="
)

// roomAddress returns the address of a room on this site.
func (c *Classroom) roomAddress(id string) string {
	if c.ws.Share.IsStatic() || strings.HasPrefix(id, frame.LocalRoomPrefix) {
		return roomQueryPrefix + id
	}
	return roomAddressPrefix + id
}

// nodeTabAddress returns the address of a tab that runs a node of the room that the page is in.
func (c *Classroom) nodeTabAddress(id consensus.NodeID) string {
	return c.roomAddress(c.Room().ID) + nodeSeparator + strconv.Itoa(int(id))
}

// RoomIDOf returns the ID of the room in an address, or "" if the address is not that of a room.
func RoomIDOf(address string) string {
	id, ok := strings.CutPrefix(address, roomAddressPrefix)
	if !ok {
		if id, ok = strings.CutPrefix(address, roomQueryPrefix); !ok {
			return ""
		}
	}
	id, _, _ = strings.Cut(id, "#")
	return id
}

// TakeOwnerKey stores the owner's key from the address of a room. It returns the address without the key, because the
// address bar may be visible in a lecture hall. It also records whether the address is that of the room's wall, or of a
// new tab for a node. That suffix is removed too, so that a reload does not ask for another node.
func (c *Classroom) TakeOwnerKey(address string) string {
	c.opensAsWall = strings.HasSuffix(address, wallSuffix)
	if room, node, ok := strings.Cut(address, nodeSeparator); ok && RoomIDOf(room) != "" {
		number, _ := strconv.ParseUint(node, 10, 8) // without a valid number, the tab is an ordinary one
		address, c.opensForNode = room, consensus.NodeID(number)
	}
	room, key, ok := strings.Cut(address, ownerKeySeparator)
	isValidKey := key != "" && len(key) <= frame.TokenMax && !strings.ContainsAny(key, " \t\n")
	if id := RoomIDOf(room); ok && id != "" && isValidKey {
		if !live.OfferOwnerKey(c.ws.Storage, id, key) {
			c.offeredKey = roomKey{id, key}
		}
		return room
	}
	return address
}

// Server returns the URL at which this browser reaches the server of rooms, or "" if there is none.
func (c *Classroom) Server() string {
	if c.Platform == nil {
		return ""
	}
	return c.Platform.Server()
}
