package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"sync"
	"time"

	"parley/consensus"
)

var (
	errBusy    = errors.New("too many concurrent requests: the command was not sent, so try again")
	errUnknown = errors.New("outcome unknown: the command timed out, but may still take effect; check that a majority of the nodes is running")
)

const retryInterval = 200 * time.Millisecond

// A client submits commands to the cluster on behalf of HTTP requests.
//
// The engines recognize a retry by its client ID and request number. There are only
// consensus.ClientsMax IDs, each good for one request at a time, so every node lends out its share.
type client struct {
	node    consensus.NodeID
	network *network
	numbers *counter
	idle    chan consensus.NodeID                     // the IDs that are not on loan
	replies map[consensus.NodeID]chan consensus.Reply // by client ID; the map never changes
}

func newClient(node consensus.NodeID, n *network, numbers *counter) *client {
	c := &client{
		node: node, network: n, numbers: numbers,
		idle:    make(chan consensus.NodeID, consensus.ClientsMax),
		replies: map[consensus.NodeID]chan consensus.Reply{},
	}
	for i := range consensus.ClientsMax {
		if id := consensus.Client(i + 1); n.home(id) == node {
			c.replies[id] = make(chan consensus.Reply, queueLength)
			c.idle <- id
		}
	}
	return c
}

// do executes a command at most once and returns the state machine's response. It retries until ctx
// is done, and then returns errUnknown. Any other error means that the command was never sent.
func (c *client) do(ctx context.Context, command []byte) (string, error) {
	var id consensus.NodeID
	select {
	case id = <-c.idle:
		// The ID is safe to reuse even after a timeout: once the engines
		// have applied a higher number, they skip the abandoned request.
		defer func() { c.idle <- id }()
	case <-ctx.Done():
		return "", errBusy
	}
	seq, err := c.numbers.next()
	if err != nil {
		return "", err
	}
	request := packet{Request: &consensus.Request{Client: id, Seq: seq, Command: command}}

	// Each attempt asks the local engine and follows one redirect. Following
	// more could spin between nodes that disagree about the leader.
	c.network.send(c.node, request)
	redirected := false
	retry := time.Tick(retryInterval)
	for {
		select {
		case r := <-c.replies[id]:
			switch {
			case r.Seq != seq: // a late reply to an earlier borrower
			case r.Status == consensus.StatusDone:
				return string(r.Result), nil
			case r.Status == consensus.StatusNotLeader && r.Leader != consensus.None && !redirected:
				c.network.send(r.Leader, request)
				redirected = true
			}
		case <-retry:
			c.network.send(c.node, request)
			redirected = false
		case <-ctx.Done():
			return "", errUnknown
		}
	}
}

// deliver passes a reply to its session. It never blocks.
func (c *client) deliver(r consensus.Reply) {
	select {
	case c.replies[r.Client] <- r:
	default:
	}
}

// A counter issues request numbers that increase even across restarts. If a number were reused, the
// engines would take a new command for a retry, and acknowledge it without executing it.
type counter struct {
	mu       sync.Mutex
	disk     *disk
	last     uint64
	reserved uint64 // the number on disk; never below last
}

// counterBlock is how many numbers one write reserves. A restart skips the unused ones.
const counterBlock = 1024

func openCounter(path string) (*counter, error) {
	var n uint64
	d, _, err := openDisk(path, func(saved []byte) (err error) {
		n, err = strconv.ParseUint(string(saved), 10, 32)
		return err
	})
	if err != nil {
		return nil, err
	}
	return &counter{disk: d, last: n, reserved: n}, nil
}

func (c *counter) next() (uint32, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.last == c.reserved {
		limit := c.reserved + counterBlock
		if limit > math.MaxUint32 {
			return 0, errors.New("this node has run out of request numbers; use another node")
		}
		if err := c.disk.replace(strconv.AppendUint(nil, limit, 10)); err != nil {
			return 0, fmt.Errorf("reserve request numbers: %w", err)
		}
		c.reserved = limit
	}
	c.last++
	return uint32(c.last), nil
}
