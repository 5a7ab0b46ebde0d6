// Package queue is a message queue modeled on Kafka and Amazon SQS: topics keep messages in order, groups
// of consumers fetch them, and a message that nobody acknowledges in time is delivered again.
package queue

import (
	"errors"
	"slices"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/internal/phrase"
)

// Bounds of the queue.
const (
	// NameMax is the largest number of bytes of the name of a topic or group.
	NameMax = 32
	// MessageMax is the largest number of bytes of a message.
	MessageMax = 256
	// TopicsMax and GroupsMax are the largest numbers of topics, and of groups of a topic.
	TopicsMax = 64
	GroupsMax = 16
	// MessagesMax is the largest number of messages that a topic keeps.
	MessagesMax = 256
	// AckTimeout is how long a group has to acknowledge a message before it is delivered again.
	AckTimeout = 2 * consensus.Second
)

// Type returns the queue as a kind of machine.
func Type() consensus.MachineType {
	return consensus.MachineType{
		Info: &info, New: func() consensus.Machine { return new(Queue) }, ChangeOf: machine.Changes(&info, changeOf),
	}
}

var (
	topicParam = consensus.ParamInfo{Name: "topic", Example: "orders", Max: NameMax, Description: "a topic"}
	groupParam = consensus.ParamInfo{Name: "group", Example: "billing", Max: NameMax, Description: "a group"}
)

var info = consensus.MachineInfo{
	Name: "queue", Title: "Message queue",
	Description: "Topics store messages, and consumer groups process them, as in Kafka. As in Amazon SQS, a message that is not acknowledged within 2 seconds is redelivered.",
	Commands: []consensus.CommandInfo{
		{
			Name: "produce", Short: "add {message}",
			Params: []consensus.ParamInfo{
				topicParam,
				{Name: "message", Kind: consensus.ParamWords, Example: "book", Max: MessageMax, Description: "a message"},
			},
			Description: "Appends the message to the topic and returns its number.",
			Refusals:    "a message that is too long, a topic that is full",
		},
		{
			Name: "fetch", Params: []consensus.ParamInfo{topicParam, groupParam}, Short: "fetch {topic}",
			Description: "Delivers the topic's next message to the group: its number and its text.",
			Refusals:    "an unknown topic",
		},
		{
			Name: "ack", Short: "ack {topic}",
			Params: []consensus.ParamInfo{
				topicParam,
				groupParam,
				{
					Name: "number", Keyword: "message", Kind: consensus.ParamNumber, Example: "1", Max: 1 << 31,
					Description: "the message number",
				},
			},
			Description: "Acknowledges a message, so that it is never redelivered to the group. Without a number, it acknowledges the oldest one in progress.",
			Refusals:    "a message that the group is not processing",
		},
		machine.Expire,
	},
	Groups: []consensus.GroupInfo{
		{Name: "topics", Description: "the messages that some group has not acknowledged yet"},
		{Name: "groups", Description: "what each group is processing, and its next message"},
		{Name: "expiry", Description: "deliveries awaiting acknowledgment"},
	},
	Responses:    machine.CommonResponses(),
	MemberWrites: []string{"produce {name} {n}"},
	Load:         []string{"produce orders book-{n}", "fetch orders billing", "fetch orders billing", "ack orders billing"},
}

// The formats of the responses.
var (
	noNewMessage  = info.Responses.Declare("no new message")
	noTopic       = info.Responses.Declare("there is no topic {1}")
	tooManyTopics = info.Responses.Declare("there are too many topics: at most {1}")
	tooManyGroups = info.Responses.Declare("the topic has too many groups: at most {1}")
	topicFull     = info.Responses.Declare("the topic is full: {1} messages wait for an acknowledgement")
	noDelivery    = info.Responses.Declare("{1} works on no such message")
)

// Queue is the state of the message queue. The zero value is empty.
type Queue struct {
	machine.ResponseBuffer
	machine.Leases
	Topics machine.Table[*topic]
	owner  *ownerToken
}

// topic holds the messages from FirstNumber on. Clones of a Queue share their topics. A Queue copies a topic before it
// changes it, unless it is the topic's owner.
type topic struct {
	owner       *ownerToken
	FirstNumber uint32 // 0 until the first message is produced
	Messages    []string
	Groups      []group
}

// ownerToken identifies a Queue until it is cloned. It is not empty, because empty structs may have the same address.
type ownerToken struct{ _ byte }

// group is a group of consumers of one topic.
type group struct {
	Name        string
	NextToFetch uint32     // the number of a message
	Unacked     []delivery // ascending by number
}

// delivery is a message that a group has fetched and not acknowledged.
type delivery struct {
	Number     uint32
	DeadlineID uint32 // 0 after the deadline has expired: the next fetch delivers the message again
}

// changeOf describes a write. A group's deliveries matter until the last of them is due again.
func changeOf(c machine.Command) consensus.Change {
	if c.Name != "fetch" {
		return consensus.Change{IsConfirmedBy: machine.IsWord}
	}
	isDelivery := func(response string) bool { return response != "" && '0' <= response[0] && response[0] <= '9' }
	return consensus.Change{IsConfirmedBy: isDelivery, ExpiresWith: string(c.Words[0]) + " " + string(c.Words[1]), TTL: AckTimeout}
}

// Apply carries out one command.
func (q *Queue) Apply(command []byte) []byte {
	var c machine.Command
	if problem := c.Parse(&info, command); problem != "" {
		return q.Reply(problem)
	}

	switch c.Name {
	case "expire":
		return q.expire(c.Words[0])
	case "produce":
		return q.produce(c.Words[0], string(c.Words[1]))
	}

	topicName, groupName := c.Words[0], string(c.Words[1])
	t := q.Topics.Get(topicName)
	if t == nil {
		return q.Reply(noTopic, string(topicName))
	}

	groupIndex := slices.IndexFunc(t.Groups, func(g group) bool { return g.Name == groupName })
	if c.Name == "fetch" {
		if groupIndex < 0 && len(t.Groups) == GroupsMax {
			return q.Reply(tooManyGroups, machine.FormatNumber(GroupsMax))
		}
		return q.fetch(string(topicName), groupIndex, groupName)
	}

	// The command is ack. Without a number, it means the oldest delivery.
	hasNumber, number := c.Words[2] != nil, uint32(c.Numbers[2])
	if groupIndex >= 0 {
		for i, d := range t.Groups[groupIndex].Unacked {
			if !hasNumber || d.Number == number {
				return q.ack(topicName, groupIndex, i)
			}
		}
	}
	return q.Reply(noDelivery, groupName)
}

// produce appends a message to a topic, and answers with its number.
func (q *Queue) produce(topicName []byte, message string) []byte {
	switch t := q.Topics.Get(topicName); {
	case t == nil && len(q.Topics.Rows) == TopicsMax:
		return q.Reply(tooManyTopics, machine.FormatNumber(TopicsMax))
	case t != nil && len(t.Messages) == MessagesMax:
		return q.Reply(topicFull, machine.FormatNumber(MessagesMax))
	}
	t := q.editTopic(topicName)
	t.FirstNumber = max(t.FirstNumber, 1)
	t.Messages = append(t.Messages, message)
	return q.Reply(machine.FormatNumber(int64(t.nextNumber() - 1)))
}

// editTopic returns a topic that may be changed. If there is none of that name, it adds an empty one.
func (q *Queue) editTopic(name []byte) *topic {
	if q.owner == nil {
		q.owner = new(ownerToken)
	}
	t := q.Topics.Get(name)
	if t != nil && t.owner == q.owner {
		return t
	}
	t = machine.Edit(&q.Topics, name)
	t.owner = q.owner
	t.Messages = slices.Clone(t.Messages)
	t.Groups = slices.Clone(t.Groups)
	for i := range t.Groups {
		t.Groups[i].Unacked = slices.Clone(t.Groups[i].Unacked)
	}
	return t
}

// fetch delivers the oldest message that was not acknowledged in time, or else the next message. The groupIndex is -1
// for a new group.
func (q *Queue) fetch(topicName string, groupIndex int, groupName string) []byte {
	t := q.editTopic([]byte(topicName))
	if groupIndex < 0 && len(t.Messages) == 0 {
		return q.Reply(noNewMessage)
	}
	if groupIndex < 0 {
		groupIndex = len(t.Groups)
		t.Groups = append(t.Groups, group{Name: groupName, NextToFetch: t.FirstNumber})
	}
	d := t.Groups[groupIndex].takeDelivery(t.nextNumber())
	if d == nil {
		return q.Reply(noNewMessage)
	}
	d.DeadlineID = q.AddDeadline(topicName+"/"+groupName, AckTimeout)
	return q.Reply("{1} {2…}", machine.FormatNumber(int64(d.Number)), t.Messages[d.Number-t.FirstNumber])
}

// takeDelivery returns the oldest delivery whose deadline has expired. If there is none, it adds a delivery of the next
// message. It returns nil if the group has fetched all messages before endNumber.
func (g *group) takeDelivery(endNumber uint32) *delivery {
	for i := range g.Unacked {
		if g.Unacked[i].DeadlineID == 0 {
			return &g.Unacked[i]
		}
	}
	if g.NextToFetch >= endNumber {
		return nil
	}
	g.Unacked = append(g.Unacked, delivery{Number: g.NextToFetch})
	g.NextToFetch++
	return &g.Unacked[len(g.Unacked)-1]
}

// ack removes a delivery of a group, and the messages that every group has acknowledged.
func (q *Queue) ack(topicName []byte, groupIndex, deliveryIndex int) []byte {
	t := q.editTopic(topicName)
	unacked := t.Groups[groupIndex].Unacked
	q.CancelDeadline(unacked[deliveryIndex].DeadlineID)
	t.Groups[groupIndex].Unacked = slices.Delete(unacked, deliveryIndex, deliveryIndex+1)
	t.dropAcknowledged()
	return q.Reply(machine.OK)
}

func (t *topic) dropAcknowledged() {
	firstNeeded := t.nextNumber()
	for _, g := range t.Groups {
		firstNeeded = min(firstNeeded, g.NextToFetch)
		if len(g.Unacked) > 0 {
			firstNeeded = min(firstNeeded, g.Unacked[0].Number)
		}
	}
	t.Messages = t.Messages[firstNeeded-t.FirstNumber:]
	t.FirstNumber = firstNeeded
}

// expire ends the deadline that word names, so that its message is delivered again.
func (q *Queue) expire(word []byte) []byte {
	expired, problem := q.ExpireDeadline(word)
	if problem != "" {
		return q.Reply(problem)
	}
	visited := 0 // groups and deliveries
	defer func() { q.AddWork(visited / 32) }()
	for _, row := range q.Topics.Rows {
		for g := range row.Value.Groups {
			visited += 1 + len(row.Value.Groups[g].Unacked)
			for i, d := range row.Value.Groups[g].Unacked {
				if d.DeadlineID == expired.ID {
					q.editTopic([]byte(row.Key)).Groups[g].Unacked[i].DeadlineID = 0
					return q.Reply(machine.OK)
				}
			}
		}
	}
	return q.Reply(machine.OK)
}

// nextNumber returns the number that the next message gets.
func (t *topic) nextNumber() uint32 { return t.FirstNumber + uint32(len(t.Messages)) }

// Check returns an error if an invariant is broken.
func (q *Queue) Check() error {
	deadlines := 0
	for _, row := range q.Topics.Rows {
		t := row.Value
		for _, g := range t.Groups {
			previous := t.FirstNumber - 1
			for _, d := range g.Unacked {
				if d.Number <= previous || d.Number >= g.NextToFetch {
					return phrase.Errorf("{1}: {2} works on a message that it did not fetch", row.Key, g.Name)
				}
				previous = d.Number
				if d.DeadlineID != 0 {
					deadlines++
				}
			}
			if t.FirstNumber == 0 || g.NextToFetch < t.FirstNumber || g.NextToFetch > t.nextNumber() {
				return phrase.Errorf("{1}: a message is gone that {2} has not acknowledged", row.Key, g.Name)
			}
		}
	}
	if deadlines != len(q.Pending) {
		return errors.New("there are deadlines without a delivery")
	}
	return nil
}

// Clone returns an independent copy.
func (q *Queue) Clone() consensus.Machine {
	q.owner = nil
	return &Queue{Leases: q.Leases.Share(), Topics: q.Topics.Share()}
}

// Save appends the state to data.
func (q *Queue) Save(data []byte) []byte { return machine.Save(data, q) }

// Load replaces the state with what Save wrote.
func (q *Queue) Load(data []byte) bool { return machine.Load(data, q) }

// Inspect returns the topics, the groups and the deliveries.
func (q *Queue) Inspect() []consensus.Field {
	fields := consensus.FieldList{Group: "topics"}
	for _, row := range q.Topics.Rows {
		for i, m := range row.Value.Messages {
			fields.AddText(row.Key+" "+machine.FormatNumber(int64(row.Value.FirstNumber)+int64(i)), m)
		}
	}
	fields.Group = "groups"
	for _, row := range q.Topics.Rows {
		for _, g := range row.Value.Groups {
			status := "next " + machine.FormatNumber(int64(g.NextToFetch))
			for _, d := range g.Unacked {
				status += ", works on " + machine.FormatNumber(int64(d.Number))
				if d.DeadlineID == 0 {
					status += " (again)"
				}
			}
			fields.AddText(row.Key+"/"+g.Name, status)
		}
	}
	return q.AppendFields("expiry", fields.Fields)
}

// Summary implements consensus.Summarizer: how many messages of a topic wait for its slowest group, and how many are unacknowledged.
func (q *Queue) Summary(topics []string, limit int) (lines []consensus.Field) {
	for _, i := range machine.Pick(topics, 1, len(q.Topics.Rows), q.Topics.Find) {
		t := q.Topics.Rows[i].Value
		waiting, unacked := 0, 0
		if len(t.Groups) == 0 {
			waiting = len(t.Messages)
		}
		for _, g := range t.Groups {
			waiting = max(waiting, int(t.nextNumber()-g.NextToFetch))
			unacked += len(g.Unacked)
		}

		lines = append(lines, consensus.Field{Name: q.Topics.Rows[i].Key, Value: consensus.FillFormat(queuedField, machine.FormatNumber(int64(waiting)))})
		if unacked > 0 && limit > 1 {
			lines = append(lines, consensus.Field{Value: consensus.FillFormat(unackedField, machine.FormatNumber(int64(unacked)))})
		}
	}
	return lines
}

var (
	queuedField  = info.FieldValues.Declare("{1} queued")
	unackedField = info.FieldValues.Declare("{1} unacked")
)

// ClientKind implements machine.Backend.
func (*Queue) ClientKind() machine.ClientKind { return machine.Services }

// Items implements machine.Pipeline: the messages, topic by topic.
func (q *Queue) Items(visit func(text string, isDelivered bool)) {
	for _, row := range q.Topics.Rows {
		t := row.Value
		for i, message := range t.Messages {
			awaits := func(g group) bool { return g.NextToFetch <= t.FirstNumber+uint32(i) }
			visit(message, len(t.Groups) > 0 && !slices.ContainsFunc(t.Groups, awaits))
		}
	}
}
