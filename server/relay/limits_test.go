package relay

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	"parley/consensus"
	"parley/internal/limit"
	"parley/live/frame"
	"parley/live/room"
	"parley/live/tab"
)

// alarmClock is a tab.Platform that only keeps the tab's alarm and the number of its socket.
type alarmClock struct {
	tab.Platform
	random     consensus.Rand
	socket     uint32
	now, alarm time.Duration
}

func (c *alarmClock) Connect(socket uint32, _ string) { c.socket = socket }
func (c *alarmClock) Send([]byte)                     {}
func (c *alarmClock) RandomBits() uint64              { return c.random.Uint64() }
func (c *alarmClock) SetAlarm(millis int)             { c.alarm = c.now + time.Duration(millis)*time.Millisecond }

// connectTimes returns when a member's tab connects during ten minutes in which every connection is reset at the given age.
// The first members have the nodes of the largest cluster.
func connectTimes(member uint32, age time.Duration) (times []time.Duration) {
	var state frame.Room
	for i := range uint32(room.NodesMax) {
		state.Seats = append(state.Seats, frame.Seat{Member: i + 1})
	}

	c := &alarmClock{random: consensus.Rand(member)}
	x := tab.New(c, func(frame.Frame, []byte) {}, nil)
	x.Join(frame.Join{})
	for c.now < 10*time.Minute {
		times = append(times, c.now)
		x.SocketOpened(c.socket)
		x.ReceivedBinary(c.socket, frame.Append(nil, 0, frame.Joined{Member: member}))
		x.ReceivedBinary(c.socket, frame.Append(nil, 0, state))

		c.now += age
		if c.alarm <= c.now {
			x.Wake() // the connection has become steady
		}
		x.SocketClosed(c.socket, 1006, "")
		c.now = c.alarm
		x.Wake()
	}
	return times
}

// A refusal would crash the node of a tab that has returned in time. The worst network lets every attempt reach the relay,
// where it counts, and then resets it.
func TestAFullRoomBehindOneAddressMayKeepReconnecting(t *testing.T) {
	settings, err := os.ReadFile("../cloudflare/wrangler.jsonc")
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile(`"SOCKET_LIMIT".*"limit": (\d+), "period": 60 `).FindSubmatch(settings)
	if match == nil {
		t.Fatal("the Worker has no limit of sockets per minute")
	}
	workerLimit, _ := strconv.Atoi(string(match[1]))

	native := DefaultLimits()
	for _, age := range []time.Duration{0, time.Second, 8 * time.Second, 10 * time.Second} {
		var times []time.Duration
		for i := range uint32(native.Room.Members) {
			times = append(times, connectTimes(i+1, age)...)
		}
		slices.Sort(times)

		var bucket limit.Bucket
		refused, busiestMinute := 0, 0
		for i, at := range times {
			if bucket.Take(int64(at), native.joinRate(), 1) > 0 {
				refused++
			}
			end, _ := slices.BinarySearch(times, at+time.Minute)
			busiestMinute = max(busiestMinute, end-i)
		}
		if refused > 0 {
			t.Errorf("resets after %v: the relay refuses %d of %d connections", age, refused, len(times))
		}
		if busiestMinute > workerLimit {
			t.Errorf("resets after %v: %d connections in a minute, but the Worker allows %d", age, busiestMinute, workerLimit)
		}
	}
}

// The other tests of these limits set their own.
func TestByDefaultOneClientGetsOnlyAPart(t *testing.T) {
	if l := DefaultLimits().FitToMemory(400 << 20); l.RoomsPerClient > l.Rooms/2 || l.ConnsPerClient > l.Connections/2 {
		t.Errorf("one client may have more than half of the rooms or connections: %+v", l)
	}
}
