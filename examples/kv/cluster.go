package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"parley/consensus"
)

const restartDelay = 10 * time.Second

const welcome = `Starting %s on %d nodes, with data in %s. In another terminal, try:

    curl %[4]s/kv/color -X PUT -d blue
    curl %[5]s/kv/color
    curl '%[5]s/kv/color?if=blue' -X PUT -d green
    curl %[4]s/status

Then kill the leader with kill -9 PID, and ask another node. Kill a majority, and
requests time out. A killed node restarts after %[6]v. Ctrl-C stops them all.

`

// runCluster runs each node in its own process, until one of them reports an error.
func runCluster(c config) error {
	dir, err := filepath.Abs(c.dir)
	if err != nil {
		return err
	}
	if err := initIfNew(c, os.Args[1:]); err != nil {
		return err
	}
	fmt.Printf(welcome, algorithms[c.engine].Protocol.Title, len(c.peers), dir, c.peers[0], c.peers[len(c.peers)-1], restartDelay)
	failed := make(chan error, len(c.peers))
	for i, addr := range c.peers {
		go func() { failed <- supervise(i+1, addr) }()
	}
	return <-failed
}

// initIfNew runs every node with -init, unless any of them has files.
func initIfNew(c config, flags []string) error {
	for i := range c.peers {
		c.id = consensus.NodeID(i + 1)
		if c.hasFiles() {
			return nil
		}
	}
	for id := 1; id <= len(c.peers); id++ {
		cmd, err := startNode(id, slices.Concat(flags, []string{"-init"}))
		if err == nil {
			err = cmd.Wait()
		}
		if err != nil {
			return fmt.Errorf("initialize N%d: %w", id, err)
		}
	}
	return nil
}

// supervise runs a node, and restarts it whenever a signal kills it.
func supervise(id int, addr string) error {
	for {
		cmd, err := startNode(id, os.Args[1:])
		if err != nil {
			return fmt.Errorf("start N%d: %w", id, err)
		}
		log.Printf("N%d: PID %d, address %s", id, cmd.Process.Pid, addr)
		if err := cmd.Wait(); cmd.ProcessState.ExitCode() > 0 {
			return fmt.Errorf("run N%d: %w", id, err)
		}
		log.Printf("N%d: killed; restarting in %v", id, restartDelay)
		time.Sleep(restartDelay)
	}
}

// startNode runs this program again as one node, which exits when this process does.
func startNode(id int, flags []string) (*exec.Cmd, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(program, slices.Concat([]string{"-child"}, flags, []string{"-id", strconv.Itoa(id)})...)
	cmd.Stderr = os.Stderr
	if _, err := cmd.StdinPipe(); err != nil { // cmd holds it open until Wait returns
		return nil, err
	}
	return cmd, cmd.Start()
}
