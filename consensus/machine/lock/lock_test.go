package lock

import (
	"testing"

	"parley/consensus/machine/machinetest"
)

func TestResponses(t *testing.T) {
	machinetest.Expect(t, new(Lock), `
		lock printer a = there is no session a: it never started, or its time is over
		session a = ok
		session b for 3000 = ok
		lock printer a = token 1
		lock printer a = token 1
		lock printer b = a holds it with token 1
		get printer = a holds it with token 1
		unlock printer b = b does not hold printer
		watch printer b = ok
		watch disk b = there is no disk
		watch printer c = there is no session c: it never started, or its time is over
		expire a@1 = ok
		lock printer b = token 2
		unlock printer a = a does not hold printer
		delete printer = printer is a lock: say unlock
		create task- build sequential = task-0000000003
		create task- test sequential ephemeral b = task-0000000004
		get task-0000000004 = test
		create task-0000000003 x = task-0000000003 exists already
		lock task-0000000003 b = task-0000000003 is a node, not a lock
		session b = ok, printer was freed
		session b = ok
		expire b@2 = there is no such deadline: it was renewed or has ended
		expire b@4 = ok
		get task-0000000004 = there is no task-0000000004
		get printer = there is no printer
		delete task-0000000003 = ok
		session c for 0 = a session must last for at least 1 ms
		create x y ephemeral zoe = there is no session zoe: it never started, or its time is over`)
}

// The token grows even when the same session takes the same lock again.
func TestEachGrantHasALargerToken(t *testing.T) {
	machinetest.Expect(t, new(Lock), `
		session a = ok
		lock printer a = token 1
		lock disk a = token 2
		unlock printer a = ok
		unlock printer a = there is no printer
		lock printer a = token 3
		session a = ok
		lock disk a = token 2`)
}

// A later session of the same name inherits nothing.
func TestASessionEndsOnlyWhatIsItsOwn(t *testing.T) {
	machinetest.Expect(t, new(Lock), `
		session a = ok
		session ab = ok
		lock printer a = token 1
		lock disk a = token 2
		lock a ab = token 3
		create note hello = note
		create task x ephemeral ab = task
		unlock task ab = ab does not hold task
		watch note a = ok
		watch note ab = ok
		expire a@1 = ok
		get printer = there is no printer
		get disk = there is no disk
		get a = ab holds it with token 3
		get task = x
		delete note = ok
		session a = ok
		session ab = ok, note was freed`)
}

func TestAWatchIsForOneNameAndOneSession(t *testing.T) {
	machinetest.Expect(t, new(Lock), `
		session a = ok
		session b = ok
		session c = ok
		create x 1 = x
		create box 1 = box
		watch box a = ok
		watch x b = ok
		watch x c = ok
		delete x = ok
		session a = ok
		session b = ok, x was freed
		session c = ok, x was freed
		create x 2 = x
		delete x = ok
		delete box = ok
		session b = ok
		session a = ok, box was freed`)
}

func TestLimits(t *testing.T) {
	m := new(Lock)
	machinetest.Repeat(m, SessionsMax-1, "session s#")
	machinetest.Repeat(m, NodesMax-1, "create node# 1")
	machinetest.Expect(t, m, `
		session last = ok
		session another = there are too many sessions: at most 256
		session last = ok
		lock printer last = token 1
		lock disk last = there are too many nodes and locks: at most 4096
		create note 1 = there are too many nodes and locks: at most 4096
		lock printer last = token 1`)
}

func TestInspect(t *testing.T) {
	m := new(Lock)
	machinetest.Expect(t, m, `
session a = ok
session b for 500 = ok
create x 1 = x
create y 2 ephemeral a = y
lock printer b = token 1`)
	machinetest.ExpectFields(t, m, `
nodes: x = 1
nodes: y = 2 (with a)
locks: printer = b holds it with token 1
expiry: a@1 = 2000 ms
expiry: b@2 = 500 ms`)
}
