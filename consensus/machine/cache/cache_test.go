package cache

import (
	"testing"

	"parley/consensus"
	"parley/consensus/machine/machinetest"
)

func TestResponses(t *testing.T) {
	machinetest.Expect(t, new(Cache), `
		SET x 1 = ok
		get x = 1
		INCR x = 2
		INCR hits = 1
		SET x 3 NX = (nil)
		SET y hello px 3000 nx = ok
		INCR y = the value is not a whole number, or too large: hello
		expire y@1 = ok
		GET y = (nil)
		expire y@1 = there is no such deadline: it was renewed or has ended
		SET z 1 EX 3 = ok
		SET z 2 EX 3 = ok
		expire z@2 = there is no such deadline: it was renewed or has ended
		GET z = 2
		expire q@3 = there is no such deadline: it was renewed or has ended
		expire z = a deadline is written NAME@NUMBER
		DEL z = 1
		DEL z = 0
		SET x 1 EX 0 = the time to live must be at least 1
		SET x 1 EX 1 PX 1 = say EX or PX, not both
		SET x 1 EX = SET takes a key and a value: SET KEY VALUE [EX SECONDS] [PX MILLISECONDS] [NX]
		SET x 1 EX -3 = the seconds cannot be negative
		SET x 1 2 = SET takes a key and a value: SET KEY VALUE [EX SECONDS] [PX MILLISECONDS] [NX]`)
}

// GET, SET and INCR count as use. SET with NX of a key that exists does not.
func TestTheLeastRecentlyUsedKeyMakesRoom(t *testing.T) {
	m := new(Cache)
	machinetest.Repeat(m, KeysMax, "SET k# # PX 100")
	machinetest.Expect(t, m, `
		GET k1 = 1
		SET k2 two = ok
		INCR k3 = 4
		SET k4 four NX = (nil)
		SET new 1 = ok
		GET k4 = (nil)
		expire k4@4 = there is no such deadline: it was renewed or has ended
		GET k5 = 5
		INCR newer = 1
		GET k6 = (nil)
		GET k1 = 1
		GET k2 = two
		GET k3 = 4
		GET k7 = 7`)
}

// INCR keeps the time to live of a key. SET and DEL end it, also for a later key of that name.
func TestTimesToLive(t *testing.T) {
	machinetest.Expect(t, new(Cache), `
		SET a 1 EX 1 = ok
		SET b 1 EX 1 = ok
		SET c 1 EX 1 = ok
		INCR a = 2
		SET b 2 = ok
		DEL c = 1
		SET c 2 = ok
		expire a@1 = ok
		expire b@2 = there is no such deadline: it was renewed or has ended
		expire c@3 = there is no such deadline: it was renewed or has ended
		GET a = (nil)
		GET b = 2
		GET c = 2
		INCR a = 1`)
}

func TestLongestAndShortestTimes(t *testing.T) {
	m := new(Cache)
	machinetest.Expect(t, m, `
		SET a 1 EX 3600 = ok
		SET b 1 PX 1 = ok
		SET c 1 EX 3601 = the seconds is too large: at most 3600`)
	if d := m.Deadlines(0); len(d) != 2 || d[0].TTL != 3600*consensus.Second || d[1].TTL != consensus.Millisecond {
		t.Errorf("the deadlines are %+v", d)
	}
}

func TestInspect(t *testing.T) {
	m := new(Cache)
	machinetest.Expect(t, m, `
SET a 1 EX 3 = ok
SET b 2 = ok`)
	machinetest.ExpectFields(t, m, `
keys: b = 2
keys: a = 1
expiry: a@1 = 3000 ms`)
}

// A plugin can pass any bytes to Load. To end a deadline without a key would panic.
func TestLoadRefusesADeadlineWithoutKey(t *testing.T) {
	var invented Cache
	invented.Pending = []consensus.Deadline{{ID: 1, Subject: "x"}}
	if new(Cache).Load(invented.Save(nil)) {
		t.Error("the state was loaded")
	}
}
