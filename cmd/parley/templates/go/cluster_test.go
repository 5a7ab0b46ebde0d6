package main

import (
	"math/rand/v2"
	"strings"
)

// cluster runs nodes without Parley, for tests and for a debugger. A message needs one millisecond, and each run is the same.
type cluster struct {
	servers  []*server // servers[0] is node 1
	now      int       // in milliseconds
	inFlight []packet
	answers  []string // the results that clients have got
	random   *rand.Rand
}

type packet struct {
	from, to, kind, term int
	data                 []byte
}

// server implements Parley for one node.
type server struct {
	cluster  *cluster
	id       int
	node     *Node  // nil after a crash
	timers   [8]int // when each expires, or 0
	disk     disk
	contents []byte   // of the disk
	applied  []string // The state machine is a list of commands.
	role     Role
	term     int
}

func newCluster(nodes int) *cluster {
	c := &cluster{random: rand.New(rand.NewPCG(1, 2))}
	for id := 1; id <= nodes; id++ {
		c.servers = append(c.servers, &server{cluster: c, id: id})
	}
	for _, s := range c.servers {
		s.start()
	}
	return c
}

// run lets time pass.
func (c *cluster) run(milliseconds int) {
	for range milliseconds {
		c.now++
		arriving := c.inFlight
		c.inFlight = nil
		for _, p := range arriving {
			c.servers[p.to-1].step(func(n *Node) { n.OnMessage(p.from, p.term, decode(p.kind, p.data)) })
		}
		for _, s := range c.servers {
			for timer := range s.timers {
				if s.timers[timer] == c.now {
					s.step(func(n *Node) { n.OnTimer(Timer(timer)) })
				}
			}
		}
	}
}

// leaders returns the nodes that run and show that they lead.
func (c *cluster) leaders() (leaders []*server) {
	for _, s := range c.servers {
		if s.role == Leader {
			leaders = append(leaders, s)
		}
	}
	return leaders
}

func (s *server) start() {
	s.node = Start(s, s.id, peersOf(s.id, len(s.cluster.servers)), s.disk.read(s.contents))
	s.node.AfterStep()
}

func (s *server) crash() { *s = server{cluster: s.cluster, id: s.id, contents: s.contents} }

func (s *server) request(command string) {
	s.step(func(n *Node) { n.OnRequest(Entry{Client: 1, Number: s.cluster.now, Command: command}) })
}

func (s *server) step(input func(*Node)) {
	if s.node != nil {
		input(s.node)
		s.node.AfterStep()
	}
}

func (s *server) Send(to int, m Message) {
	kind, term, _ := m.header()
	s.cluster.inFlight = append(s.cluster.inFlight, packet{s.id, to, kind, term, encode(m)})
}

func (s *server) Broadcast(m Message) {
	for _, peer := range peersOf(s.id, len(s.cluster.servers)) {
		s.Send(peer, m)
	}
}

func (s *server) SetTimer(timer Timer, milliseconds int) {
	s.timers[timer] = 0
	if milliseconds >= 0 {
		s.timers[timer] = s.cluster.now + max(milliseconds, 1)
	}
}

func (s *server) Persist(state Persistent) {
	line, replace := s.disk.write(state)
	if replace {
		s.contents = nil
	}
	s.contents = append(s.contents, line...)
}

func (s *server) Apply(_ int, entry Entry) string {
	if entry.Client != 0 {
		s.applied = append(s.applied, entry.Command)
	}
	return "ok"
}

func (s *server) Answer(_ Entry, result string) {
	s.cluster.answers = append(s.cluster.answers, result)
}

func (s *server) Show(state Persistent, role Role, _, _ int) {
	s.role, s.term = role, state.CurrentTerm
}
func (s *server) Random(n int) int            { return s.cluster.random.IntN(n) }
func (s *server) Refuse(Entry, int)           {}
func (s *server) SaveMachine() string         { return strings.Join(s.applied, "\n") }
func (s *server) LoadMachine(snapshot string) { s.applied = strings.Split(snapshot, "\n") }
