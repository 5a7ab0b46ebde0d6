package queue

import (
	"fmt"
	"testing"

	"parley/consensus/machine/machinetest"
)

func TestResponses(t *testing.T) {
	machinetest.Expect(t, new(Queue), `
		fetch orders billing = there is no topic orders
		produce orders a book = 1
		produce orders a pen = 2
		fetch orders billing = 1 a book
		fetch orders billing = 2 a pen
		fetch orders billing = no new message
		fetch orders stock = 1 a book
		ack orders billing message 2 = ok
		ack orders billing message 2 = billing works on no such message
		expire orders/billing@1 = ok
		fetch orders billing = 1 a book
		ack orders billing = ok
		ack orders billing = billing works on no such message
		ack orders nobody = nobody works on no such message
		fetch orders billing = no new message
		fetch orders stock = 2 a pen
		ack orders billing message x = the number is not a whole number
		produce orders = produce takes a topic and a message: produce TOPIC MESSAGE…`)
}

// An expiry visits all groups. That counts as work, even if each group has only one delivery.
func TestManySmallGroupsCountAsWork(t *testing.T) {
	q := new(Queue)
	for topic := range TopicsMax {
		q.Apply(fmt.Appendf(nil, "produce t%02d book", topic))
		for group := range GroupsMax {
			q.Apply(fmt.Appendf(nil, "fetch t%02d g%d", topic, group))
		}
	}
	q.TakeWork()
	response := string(q.Apply(fmt.Appendf(nil, "expire t%d/g%d@%d", TopicsMax-1, GroupsMax-1, TopicsMax*GroupsMax)))
	if work := q.TakeWork(); response != "ok" || work < TopicsMax*GroupsMax/32 {
		t.Errorf("the answer is %q, and the work is %d", response, work)
	}
}

// A message stays until each group that has fetched from its topic has acknowledged it.
func TestGroupsAreIndependent(t *testing.T) {
	machinetest.Expect(t, new(Queue), `
		produce orders book = 1
		produce orders pen = 2
		produce mail hello = 1
		fetch orders billing = 1 book
		fetch orders stock = 1 book
		fetch mail billing = 1 hello
		ack orders billing = ok
		fetch orders late = 1 book
		ack orders late = ok
		expire orders/stock@2 = ok
		fetch orders billing = 2 pen
		fetch mail billing = no new message
		fetch orders stock = 1 book
		ack orders stock = ok
		fetch orders later = 2 pen
		ack mail billing = ok
		produce mail bye = 2`)
}

// An acknowledgement that is late still counts.
func TestAMessageIsDeliveredUntilItIsAcknowledged(t *testing.T) {
	machinetest.Expect(t, new(Queue), `
		produce orders book = 1
		produce orders pen = 2
		fetch orders billing = 1 book
		expire orders/billing@1 = ok
		fetch orders billing = 1 book
		expire orders/billing@1 = there is no such deadline: it was renewed or has ended
		expire orders/billing@2 = ok
		fetch orders billing = 1 book
		fetch orders billing = 2 pen
		expire orders/billing@3 = ok
		ack orders billing = ok
		fetch orders billing = no new message
		ack orders billing message 1 = billing works on no such message
		ack orders billing message 2 = ok`)
}

func TestLimits(t *testing.T) {
	m := new(Queue)
	machinetest.Repeat(m, MessagesMax-1, "produce orders book")
	machinetest.Expect(t, m, `
		produce orders pen = 256
		produce orders ink = the topic is full: 256 messages wait for an acknowledgement
		fetch orders billing = 1 book
		ack orders billing = ok
		produce orders ink = 257`)
	machinetest.Repeat(m, GroupsMax-2, "fetch orders group#")
	machinetest.Repeat(m, TopicsMax-2, "produce topic# book")
	machinetest.Expect(t, m, `
		fetch orders last = 2 book
		fetch orders another = the topic has too many groups: at most 16
		fetch orders last = 3 book
		produce last book = 1
		produce another book = there are too many topics: at most 64
		produce last pen = 2`)
}

func TestAcknowledgementsInAnyOrder(t *testing.T) {
	m := new(Queue)
	machinetest.Repeat(m, 3, "produce orders book-#")
	machinetest.Repeat(m, 3, "fetch orders billing")
	machinetest.Expect(t, m, `
		ack orders billing message 2 = ok
		expire orders/billing@3 = ok
		expire orders/billing@1 = ok
		fetch orders billing = 1 book-1
		fetch orders billing = 3 book-3
		fetch orders billing = no new message`)
}

func TestInspect(t *testing.T) {
	m := new(Queue)
	machinetest.Expect(t, m, `
produce t a = 1
produce t b = 2
produce t c = 3
fetch t g = 1 a
ack t g = ok
fetch t g = 2 b
fetch t g = 3 c
expire t/g@2 = ok`)
	machinetest.ExpectFields(t, m, `
topics: t 2 = b
topics: t 3 = c
groups: t/g = next 4, works on 2 (again), works on 3
expiry: t/g@3 = 2000 ms`)
}

func TestAQueueAndItsCloneKeepTheirOwnMessages(t *testing.T) {
	q := new(Queue)
	machinetest.Repeat(q, 3, "produce orders old")
	clone := q.Clone()
	machinetest.Repeat(q, 1, "produce orders book")
	machinetest.Repeat(clone, 1, "produce orders pen")
	machinetest.Repeat(q, 3, "fetch orders billing")
	machinetest.Expect(t, q, "fetch orders billing = 4 book")
}
