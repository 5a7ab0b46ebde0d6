package view

import (
	"parley/consensus"
	"parley/consensus/sim/trace"
)

// Mail lists one node's Send and Deliver events, which are all that it knows about the network.
type Mail struct {
	SentTo, HeardFrom [consensus.NodesMax + 1][]uint32 // by peer
	News              []uint32                         // all but heartbeats and their replies; includes clients
	Heartbeats        []uint32                         // without replies, and only one event per broadcast
}

// Mail returns the mail of a node, which must not be changed.
func (x *Index) Mail(id consensus.NodeID) *Mail {
	if int(id) >= len(x.mail) {
		return new(Mail)
	}
	return &x.mail[id]
}

// trackMail indexes a Send or Deliver event.
func (x *Index) trackMail(run *Run, i int, e *trace.Event) {
	if !e.Node.IsNode() {
		return
	}
	for int(e.Node) >= len(x.mail) {
		x.mail = append(x.mail, Mail{})
	}
	m := &x.mail[e.Node]
	if e.Peer.IsNode() {
		byPeer := &m.HeardFrom
		if e.Kind == trace.Send {
			byPeer = &m.SentTo
		}
		byPeer[e.Peer] = append(byPeer[e.Peer], uint32(i))
	}
	if !run.IsHeartbeat(e.ID) {
		m.News = append(m.News, uint32(i))
	} else if n := len(m.Heartbeats); e.Flags&consensus.FlagReply == 0 && (n == 0 || run.Event(int(m.Heartbeats[n-1])).T < e.T) {
		m.Heartbeats = append(m.Heartbeats, uint32(i))
	}
}
