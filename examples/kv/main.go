package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"parley/consensus"
	"parley/consensus/machine/kv"
	"parley/consensus/paxos"
	"parley/consensus/raft"
	"parley/consensus/record"
	"parley/consensus/spec"
)

var algorithms = map[string]spec.Algorithm{"raft": raft.Algorithm(), "paxos": paxos.MultiPaxos()}

// marks identify each engine's records. They are part of its disk format.
var marks = map[string]record.Mark{"raft": 0xa5, "paxos": 0x5a}

type config struct {
	id            consensus.NodeID
	engine        string
	peers         []string
	dir           string
	timeout       time.Duration
	snapshotEvery int64
}

// path returns the name of one of the node's files. The engines cannot read each other's.
func (c config) path(extension string) string {
	return filepath.Join(c.dir, fmt.Sprintf("%s-%d%s", c.engine, c.id, extension))
}

// hasFiles reports whether either of the node's files exists.
func (c config) hasFiles() bool {
	_, errLog := os.Stat(c.path(".wal"))
	_, errCounter := os.Stat(c.path(".seq"))
	return errLog == nil || errCounter == nil
}

func main() {
	var c config
	flag.StringVar(&c.engine, "engine", "raft", "the algorithm: raft or paxos")
	flag.StringVar(&c.dir, "data", "kv-data", "the `directory` for the nodes' files")
	flag.DurationVar(&c.timeout, "timeout", 5*time.Second, "how long a request waits for the cluster")
	flag.Int64Var(&c.snapshotEvery, "snapshot-every", 1000, "log `entries` between snapshots, or 0 for no snapshots")
	peers := flag.String("peers", "127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003", "the `addresses` of all nodes")
	id := flag.Int("id", 0, "run only this `node`, counted from 1")
	initialize := flag.Bool("init", false, "create the files of node -id, which must never have run, and exit")
	child := flag.Bool("child", false, "exit when standard input is closed")
	flag.Parse()
	c.id = consensus.NodeID(*id)
	c.peers = strings.Split(*peers, ",")
	log.SetFlags(0)

	if *child {
		// The parent's end of the pipe closes however it dies, so it leaves no orphans.
		// There is nothing to flush: a node is always ready to crash.
		go func() {
			io.Copy(io.Discard, os.Stdin)
			os.Exit(0)
		}()
	}

	switch {
	case flag.NArg() > 0:
		log.Fatalf("unexpected argument %q; see -help", flag.Arg(0))
	case algorithms[c.engine].New == nil:
		log.Fatal("-engine must be raft or paxos")
	case len(c.peers) > consensus.ClientsMax:
		log.Fatalf("-peers takes at most %d addresses", consensus.ClientsMax)
	case *id < 0 || *id > len(c.peers) || *initialize && *id == 0:
		log.Fatalf("-id must be between 1 and %d", len(c.peers))
	case c.timeout <= 0 || c.snapshotEvery < 0:
		log.Fatal("-timeout must be positive, and -snapshot-every must not be negative")
	case *initialize:
		if err := initNode(c); err != nil {
			log.Fatal(err)
		}
	case *id == 0:
		log.Fatal(runCluster(c))
	default:
		log.SetPrefix(c.id.String() + ": ")
		log.Fatal(runNode(c))
	}
}

// initNode creates a node's files. It is a separate step because a node cannot tell whether it is
// new or has lost them.
func initNode(c config) error {
	if c.hasFiles() {
		return fmt.Errorf("%v already has files in %s; start it without -init", c.id, c.dir)
	}
	if err := errors.Join(os.MkdirAll(c.dir, 0o700), syncParent(c.dir)); err != nil {
		return err
	}
	wal, seq := disk{c.path(".wal")}, disk{c.path(".seq")}
	return errors.Join(wal.replace(nil), seq.replace([]byte("0")))
}

// runNode runs one node until it fails.
func runNode(c config) error {
	// Listen first, so that a second copy of this node stops before it touches the files.
	listener, err := net.Listen("tcp", c.peers[c.id-1])
	if err != nil {
		return fmt.Errorf("%w; choose other addresses with -peers", err)
	}
	d, saved, err := openLog(c.path(".wal"), c.engine)
	if err != nil {
		return err
	}
	numbers, err := openCounter(c.path(".seq"))
	if err != nil {
		return err
	}
	n := newNetwork(c.peers)
	a := &api{host: newHost(c, d, n), client: newClient(c.id, n, numbers), timeout: c.timeout}
	server := &http.Server{Handler: a.handler(), ReadTimeout: time.Minute}
	ctx, fail := context.WithCancelCause(context.Background())
	go func() { fail(server.Serve(listener)) }()
	return a.host.run(ctx, saved)
}

func newHost(c config, d *disk, n *network) *host {
	algorithm := algorithms[c.engine]
	p := algorithm.Protocol
	options := p.Defaults()
	// A sync blocks the loop, heartbeats included, so leave room for a slow one.
	options[p.OptionIndex("election-timeout-min")] = int64(500 * consensus.Millisecond)
	options[p.OptionIndex("election-timeout-max")] = int64(consensus.Second)
	options[p.OptionIndex("snapshot-every")] = c.snapshotEvery
	engine := algorithm.New(consensus.Config{
		ID:       c.id,
		Nodes:    consensus.FirstNodes(len(c.peers)),
		Seed:     rand.Uint64(),
		Settings: consensus.Settings{Options: options},
		Machine:  kv.Type().New(),
		Info:     kv.Type().Info,
	})
	return &host{
		id: c.id, engine: engine, roles: p.Roles, disk: d, network: n,
		started: time.Now(),
		timers:  map[consensus.TimerID]time.Time{},
		inbox:   make(chan consensus.Input, queueLength),
		queries: make(chan chan<- string),
	}
}
