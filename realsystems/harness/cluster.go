//go:build unix

package harness

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"parley/consensus"
)

// InNamespace reports whether the test has a private network and firewall. If not, it first runs the test binary again
// with them, and with the given flags as defaults. That needs Linux with user namespaces and iproute2, but no root.
func InNamespace(t *testing.T, flags ...string) bool {
	const marker = "PARLEY_IN_NAMESPACE"
	if os.Getenv(marker) != "" {
		Execute(t, "ip", "link", "set", "lo", "up")
		return true
	}
	t.Setenv(marker, "1")
	// The PID namespace ends all servers when the test ends.
	unshare := []string{"--map-root-user", "--net", "--pid", "--kill-child", os.Args[0]}
	cmd := exec.Command("unshare", slices.Concat(unshare, flags, os.Args[1:], []string{"-test.testlogfile="})...)
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	Must(t, cmd.Run())
	return false
}

// Execute runs a program and returns its output. It ends the test if the program fails.
func Execute(t *testing.T, program string, args ...string) string {
	t.Helper()
	output, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", program, err, output)
	}
	return string(output)
}

// A Cluster is a set of processes, each with its own directory and loopback address. Its methods end the test if they
// fail. Crash, Cut and Heal need [InNamespace] and nftables, and each node must connect from its own address.
type Cluster struct {
	Number int                            // unique in this process, from 1
	Up     map[consensus.NodeID]*exec.Cmd // including paused nodes

	t       *testing.T
	network int // the first byte of every address
	crashed map[consensus.NodeID]bool
}

var clusters atomic.Int32

// NewCluster returns a cluster without processes. Call KillAll when done with it.
func NewCluster(t *testing.T) *Cluster {
	return &Cluster{Number: int(clusters.Add(1)), Up: map[consensus.NodeID]*exec.Cmd{}, t: t, network: 127, crashed: map[consensus.NodeID]bool{}}
}

// UsePrivateAddresses moves a new cluster to 10.0.0.0/8, for programs that will not connect from a loopback address of
// their own. It needs [InNamespace].
func (c *Cluster) UsePrivateAddresses() {
	Execute(c.t, "ip", "route", "replace", "local", "10.0.0.0/8", "dev", "lo", "src", "127.0.0.1")
	c.network = 10
}

// Host returns a node's IP address.
func (c *Cluster) Host(id consensus.NodeID) string {
	return fmt.Sprintf("%d.0.%d.%d", c.network, c.Number, id)
}

// Alias returns another address of peer, connections to which come from the address of id. It serves programs that
// cannot choose their source address. The peer must listen on all addresses.
func (c *Cluster) Alias(id, peer consensus.NodeID) string {
	alias := fmt.Sprintf("%d.%d.%d.%d", c.network, id, c.Number, peer)
	Execute(c.t, "ip", "route", "replace", "local", alias, "dev", "lo", "src", c.Host(id))
	return alias
}

// Path returns the path of a file in a node's directory.
func (c *Cluster) Path(id consensus.NodeID, file string) string {
	return filepath.Join(c.t.ArtifactDir(), fmt.Sprint(c.Number), id.String(), file)
}

// WriteFile creates a file in a node's directory.
func (c *Cluster) WriteFile(id consensus.NodeID, file, text string) {
	Must(c.t, os.MkdirAll(filepath.Dir(c.Path(id, file)), 0o755))
	Must(c.t, os.WriteFile(c.Path(id, file), []byte(text), 0o644))
}

// Start runs a program in a node's directory, and appends its output to output.txt there.
func (c *Cluster) Start(id consensus.NodeID, program string, args ...string) {
	if c.crashed[id] {
		c.deleteTable(id.String())
		delete(c.crashed, id)
	}

	output, err := os.OpenFile(c.Path(id, "output.txt"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	Must(c.t, err)
	defer output.Close()

	cmd := exec.Command(program, args...)
	cmd.Dir = c.Path(id, "")
	cmd.Stdout, cmd.Stderr = output, output
	Must(c.t, cmd.Start())
	c.Up[id] = cmd
}

// Stop sends SIGTERM and waits for the node to exit. Like a service manager, it kills the node after limit.
func (c *Cluster) Stop(id consensus.NodeID, limit time.Duration) {
	process := c.Up[id].Process
	timer := time.AfterFunc(limit, func() { _ = process.Kill() }) // it may have just exited
	defer timer.Stop()
	c.end(id, syscall.SIGTERM)
}

// Kill sends SIGKILL and waits for the node to exit.
func (c *Cluster) Kill(id consensus.NodeID) { c.end(id, syscall.SIGKILL) }

// KillAll kills the nodes that are up.
func (c *Cluster) KillAll() {
	for id := range c.Up {
		c.Kill(id)
	}
}

func (c *Cluster) end(id consensus.NodeID, signal syscall.Signal) {
	Must(c.t, c.Up[id].Process.Signal(signal))
	_ = c.Up[id].Wait() // reports the signal
	delete(c.Up, id)
}

// Crash cuts a node off until its next start, and kills it, so that no peer sees a connection close. To complete the
// power failure, the caller removes what the node had not flushed.
func (c *Cluster) Crash(id consensus.NodeID) {
	c.addRules(id.String(), c.dropAll(id))
	c.crashed[id] = true
	c.Kill(id)
}

// Pause suspends a node until Wake.
func (c *Cluster) Pause(id consensus.NodeID) {
	Must(c.t, c.Up[id].Process.Signal(syscall.SIGSTOP))
	_, err := syscall.Wait4(c.Up[id].Process.Pid, nil, syscall.WUNTRACED, nil)
	Must(c.t, err)
}

// Wake resumes a node, if it is paused.
func (c *Cluster) Wake(id consensus.NodeID) { Must(c.t, c.Up[id].Process.Signal(syscall.SIGCONT)) }

// Cut drops all packets between two groups of nodes until Heal.
func (c *Cluster) Cut(left, right []consensus.NodeID) {
	var rules strings.Builder
	for _, a := range left {
		for _, b := range right {
			fmt.Fprintf(&rules, from+"%[1]s "+to+"%[2]s drop; "+from+"%[2]s "+to+"%[1]s drop; ", c.Host(a), c.Host(b))
		}
	}
	c.addRules("cuts", rules.String())
}

// Isolate drops all packets from and to a node until Heal. Unlike Cut, it works whatever address its peers connect from.
func (c *Cluster) Isolate(id consensus.NodeID) { c.addRules("cuts", c.dropAll(id)) }

func (c *Cluster) dropAll(id consensus.NodeID) string {
	return fmt.Sprintf(from+"%[1]s drop; "+to+"%[1]s drop; ", c.Host(id))
}

// Mute drops the data that a node sends until Heal. It still accepts connections and receives requests.
func (c *Cluster) Mute(id consensus.NodeID) {
	c.addRules("cuts", from+c.Host(id)+" tcp flags & psh == psh drop; ")
}

// Heal undoes every Cut, Isolate and Mute.
func (c *Cluster) Heal() { c.deleteTable("cuts") }

// These begin the conditions of a firewall rule. The mask makes a node's address match its aliases too.
const from, to = "ip saddr & 255.0.255.255 == ", "ip daddr & 255.0.255.255 == "

// NFT is the path of the program that configures the firewall.
const NFT = "/usr/sbin/nft"

func (c *Cluster) addRules(table, rules string) {
	Execute(c.t, NFT, fmt.Sprintf("table ip %s_%d { chain i { type filter hook input priority 0; %s}; }", table, c.Number, rules))
}

func (c *Cluster) deleteTable(table string) {
	Execute(c.t, NFT, fmt.Sprintf("add table ip %[1]s_%[2]d; delete table ip %[1]s_%[2]d", table, c.Number))
}

// Await calls try until it succeeds, for up to five minutes.
func (c *Cluster) Await(what string, try func() error) {
	c.t.Helper()
	deadline := time.Now().Add(5 * time.Minute)
	for err := try(); err != nil; err = try() {
		if time.Now().After(deadline) {
			c.t.Fatalf("%s: %v (-artifacts keeps the logs)", what, err)
		}
		time.Sleep(200 * time.Millisecond)
	}
}
