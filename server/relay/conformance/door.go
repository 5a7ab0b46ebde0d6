package conformance

import (
	"strings"
	"testing"

	"parley/live/frame"
	"parley/server/relay/bot"
)

// testDoor locks a room, admits one newcomer and refuses another, and lets a member reconnect.
func testDoor(t *testing.T, r Relay) {
	c := r.openClassroom(t, 2, defaultScript)
	c.mustRefuse(1, frame.Conduct{Verb: frame.SetLocked, Value: 1})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.SetLocked, Value: 1})

	admitted := c.knock("Cy")
	c.answerKnock("Cy", frame.Admit)
	c.waitUntil(admitted, func(v *bot.View) bool { return v.Connection.State == frame.Connected && v.Room.Locked })

	refused := c.knock("Eve")
	c.answerKnock("Eve", frame.Refuse)
	v := c.waitUntil(refused, func(v *bot.View) bool { return v.Connection.State == frame.Closed })
	if v.Connection.CloseCode != frame.CloseRefused || v.Room.RunNumber != 0 {
		t.Errorf("a refused newcomer has %+v and %+v", v.Connection, v.Room)
	}

	c.connectBot(1, c.killBot(1))

	// Another tab of the owner cannot remove the creator, and removing it leaves the key valid.
	c.addBot(c.room.Token)
	tab := len(c.bots) - 1
	c.mustRefuse(tab, frame.Conduct{Verb: frame.Remove, Member: c.bots[ownerBot].View().Joined.Member})
	c.mustDo(ownerBot, frame.Conduct{Verb: frame.Remove, Member: c.bots[tab].View().Joined.Member})
	c.addBot(c.room.Token)
	c.mustDo(tab+1, frame.Conduct{Verb: frame.SetLocked})
}

// testReplacingOwnerKey checks that only the creator can replace the key, and that nothing obtained with the old one
// grants an owner's rights afterward.
func testReplacingOwnerKey(t *testing.T, r Relay) {
	const accomplice, thief, absentThief, phone = 1, 2, 3, 4
	replace, lock := frame.Conduct{Verb: frame.ReplaceOwnerKey}, frame.Conduct{Verb: frame.SetLocked, Value: 1}
	c := r.openClassroom(t, 2, defaultScript)
	c.addBot(c.room.Token)
	c.addBot(c.room.Token)
	token := c.killBot(absentThief)
	c.mustRefuse(accomplice, replace)
	c.mustRefuse(thief, replace)
	c.mustDo(thief, frame.Conduct{Verb: frame.MakeOwner, Member: c.bots[accomplice].View().Joined.Member})

	c.mustDo(ownerBot, replace)
	c.mustDo(ownerBot, lock)
	c.connectBot(absentThief, token)
	for _, i := range []int{accomplice, thief, absentThief} {
		c.mustRefuse(i, lock)
		if c.bots[i].View().OwnerKey != "" {
			t.Errorf("bot %d got the new key", i+1)
		}
	}
	c.addBot(c.bots[ownerBot].View().OwnerKey)
	c.mustDo(phone, lock)

	c.bots[thief].Leave()
	c.bots[thief] = bot.Join(bot.Config{URL: r.URL, Client: r.Client, Room: c.room.ID, Token: c.room.Token})
	v := c.waitUntil(thief, func(v *bot.View) bool { return v.Connection.State == frame.Closed || v.Joined.Member != 0 })
	if v.Connection.CloseCode != frame.CloseUnknownToken {
		t.Errorf("the old key gets %+v", v.Connection)
	}
}

// knock adds a bot that waits at the door of the locked room, and returns its index.
func (c *classroom) knock(name string) int {
	c.Helper()
	c.bots = append(c.bots, bot.Join(bot.Config{URL: c.relay.URL, Client: c.relay.Client, Room: c.room.ID, Name: name}))
	c.hasEnded = append(c.hasEnded, false)
	i := len(c.bots) - 1
	c.waitUntil(i, func(v *bot.View) bool { return v.Connection.State == frame.Knocking })
	return i
}

func (c *classroom) answerKnock(name string, verb frame.Verb) {
	c.Helper()
	v := c.waitUntil(ownerBot, func(v *bot.View) bool { return len(v.Room.Knocks) == 1 && v.Room.Knocks[0].Name == name })
	c.mustDo(ownerBot, frame.Conduct{Verb: verb, Member: v.Room.Knocks[0].Number})
}

// testShortCodes checks that the short code of a room leads to it until an owner changes it.
func testShortCodes(t *testing.T, r Relay) {
	c := r.openClassroom(t, 1, defaultScript)
	leadsHere := func(code string) bool {
		status, page := r.fetch(t, "GET", "/join?code="+strings.ToLower(code), "", "Accept", "text/html")
		return status == 200 && strings.Contains(page, `<meta name="parley-room" content="`+c.room.ID+`"`) // after the redirect
	}
	if got := c.bots[ownerBot].View().Room.RetentionSeconds; got != 24*60*60 {
		t.Errorf("the room says that it ends after %d s, want 24 hours", got)
	}
	first := c.bots[ownerBot].View().Room.Code
	if !leadsHere(first) {
		t.Errorf("the code %q does not lead to its room", first)
	}
	second := c.getReply(ownerBot, frame.Conduct{Verb: frame.ChangeCode}).(frame.Room).Code
	if !leadsHere(second) || leadsHere(first) {
		t.Errorf("after the change, the old code %q leads to the room, or the new code %q does not", first, second)
	}
}
