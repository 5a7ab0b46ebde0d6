package classroom

import "parley/web/app/live"

// roomKey is the owner key of a room, or the token of a member.
type roomKey struct{ roomID, key string }

// newRoom returns the room with an ID, and gives it the key and the token that the browser could not store.
func (c *Classroom) newRoom(id string) *live.Room {
	r := live.New(c.ws.Player, c.ws.Storage, id)
	if c.returnToken.roomID == id {
		r.AdoptToken(c.returnToken.key)
	}
	c.returnToken = roomKey{}

	if c.offeredKey.roomID == id {
		r.OfferKey(c.offeredKey.key)
		c.offeredKey = roomKey{}
	}
	if c.unsavedKey.roomID == id {
		r.AdoptUnsavedKey(c.unsavedKey.key)
		c.unsavedKey = roomKey{}
	}
	return r
}

// holdUnsavedKey keeps the key of a room that the page leaves, if it is stored nowhere, so that the owner can return.
func (c *Classroom) holdUnsavedKey(r *live.Room) {
	if r.IsKeyUnsaved && r.OwnerKey != "" {
		c.unsavedKey = roomKey{r.ID, r.OwnerKey}
	}
}
