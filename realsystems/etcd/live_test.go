//go:build linux

package etcd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"parley/consensus"
	"parley/internal/tier"
	"parley/realsystems/harness"
)

var program = os.Getenv("PARLEY_ETCD")

func TestLive(t *testing.T) {
	tier.Real.Require(t) // waits minutes for real timeouts
	if program == "" {
		t.Fatal("PARLEY_ETCD must be the path of an etcd 3.7 server; make need-etcd builds one")
	}
	if !harness.InNamespace(t, "-test.parallel=8") { // the clusters mostly wait
		return
	}
	version := regexp.MustCompile(`\d+\.\d+\.\d+`).FindString(harness.Execute(t, program, "--version"))
	for _, s := range harness.Sample(sequences) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			harness.Record(t, s.name, "etcd "+version, columns, func() []harness.Row { return runEtcd(t, s) })
		})
	}
}

// A liveCluster is a set of etcd processes, each with its own address.
type liveCluster struct {
	*harness.Cluster
	t          *testing.T
	memberIDs  map[consensus.NodeID]string // of the current members, as etcd assigned them
	lastFailed func() string               // sends that request again
	unstall    func()
}

// runEtcd runs a sequence on a new cluster. The flag -artifacts keeps the members' disks and logs.
func runEtcd(t *testing.T, s sequence) []harness.Row {
	c := &liveCluster{Cluster: harness.NewCluster(t), t: t, memberIDs: map[consensus.NodeID]string{1: "", 2: "", 3: ""}}
	defer c.KillAll()
	c.UsePrivateAddresses()
	for id := range c.memberIDs {
		c.start(id)
	}
	for id := range c.memberIDs {
		c.Await("the first election", func() error {
			r, err := c.post(id, "kv/range", object{"key": []byte("x")})
			c.memberIDs[id] = r.Header.MemberID
			return err
		})
	}
	return s.run(t, c)
}

func (c *liveCluster) clientURL(id consensus.NodeID) string { return "http://" + c.Host(id) + ":2379" }
func (c *liveCluster) peerURL(id consensus.NodeID) string   { return "http://" + c.Host(id) + ":2380" }

// start starts or restarts a member.
func (c *liveCluster) start(id consensus.NodeID, flags ...string) {
	if c.Up[id] != nil {
		c.Kill(id)
	}
	var peers []string
	for peer := range c.memberIDs {
		peers = append(peers, peer.String()+"="+c.peerURL(peer))
	}
	harness.Must(c.t, os.MkdirAll(c.Path(id, ""), 0o755))
	c.Start(id, program, append(flags,
		"--name", id.String(), "--data-dir", "data", "--initial-cluster", strings.Join(peers, ","),
		"--listen-client-urls", c.clientURL(id), "--advertise-client-urls", c.clientURL(id),
		"--listen-peer-urls", c.peerURL(id), "--initial-advertise-peer-urls", c.peerURL(id),
		// This only picks the source address of connections to peers, by which the firewall tells the members apart.
		"--feature-gates", "SetMemberLocalAddr=true",
	)...)
}

func (c *liveCluster) control(verb string, id consensus.NodeID) {
	switch verb {
	case "kill":
		c.Kill(id)
	case "stop": // waiting for the exit could hide a slow handover
		harness.Must(c.t, c.Up[id].Process.Signal(syscall.SIGTERM))
	case "wipe":
		c.Kill(id)
		harness.Must(c.t, os.RemoveAll(c.Path(id, "data")))
	case "start":
		c.start(id)
	case "join":
		c.start(id, "--initial-cluster-state=existing")
	case "force-new-cluster":
		c.start(id, "--force-new-cluster")
	case "pause":
		c.Pause(id)
	case "stall":
		c.stall(id)
	case "unstall":
		c.unstall()
	case "wake":
		c.Wake(id)
	default:
		c.t.Fatalf("unknown action %q", verb)
	}
}

// stall delays each of a member's calls of fdatasync, until unstall is called.
func (c *liveCluster) stall(id consensus.NodeID) {
	// strace finds the threads in /proc, which must therefore be that of the test's PID namespace.
	tracer := exec.CommandContext(c.t.Context(), "unshare", "--mount-proc",
		"strace", "-f", "-o", os.DevNull, "-p", strconv.Itoa(c.Up[id].Process.Pid),
		"-e", "trace=fdatasync", "-e", "inject=fdatasync:delay_enter="+stallTime)
	harness.Must(c.t, tracer.Start())
	time.Sleep(time.Second) // for it to attach to every thread

	c.unstall = func() {
		harness.Must(c.t, tracer.Process.Kill())
		_ = tracer.Wait() // it reports the signal
	}
}

func (c *liveCluster) wait(d time.Duration) { time.Sleep(d) }

func (c *liveCluster) request(id consensus.NodeID, verb string, args ...string) string {
	method, body := "kv/range", object{"key": []byte(args[0])}
	if verb == "set" {
		method, body["value"] = "kv/put", []byte(args[1])
	}
	r, err := c.post(id, method, body)
	if len(r.KVs) > 0 {
		return string(r.KVs[0].Value)
	}
	reply := replyFor(err)
	if reply == replyFailed {
		c.lastFailed = func() string { return c.request(id, verb, args...) }
	}
	return reply
}

func (c *liveCluster) retry() string { return c.lastFailed() }

func (c *liveCluster) change(leader consensus.NodeID, verb string, id consensus.NodeID) string {
	method, kind, adds := strings.Cut(verb, "-")
	body := object{"ID": c.memberIDs[id]}
	if adds {
		body = object{"peerURLs": []string{c.peerURL(id)}, "isLearner": kind == "learner"}
	}
	r, err := c.post(leader, "cluster/member/"+method, body)
	switch {
	case err == nil && adds:
		c.memberIDs[id] = r.Member.ID
	case err == nil && verb == "remove":
		delete(c.memberIDs, id)
	}
	return replyFor(err)
}

func replyFor(err error) string {
	if err == nil {
		return replyOK
	}
	switch message := strings.TrimPrefix(err.Error(), "etcdserver: "); {
	case strings.HasPrefix(message, "request timed out"), message == "context deadline exceeded":
		return replyFailed
	case strings.HasSuffix(message, "in sync with leader"):
		return replyBehind
	default:
		return message
	}
}

// fatalError matches the errors with which a wiped member exits. The index in one of them can vary.
var (
	fatalError = regexp.MustCompile(`has already been bootstrapped|tocommit\(\d+\) is out of range`)
	logIndex   = regexp.MustCompile(`\(\d+\)`)
)

func (c *liveCluster) inspect(id consensus.NodeID) state {
	status, err := c.post(id, "maintenance/status", object{})
	if errors.Is(err, syscall.ECONNREFUSED) {
		output, err := os.ReadFile(c.Path(id, "output.txt"))
		harness.Must(c.t, err)
		failure := "exited"
		for _, message := range fatalError.FindAllString(string(output), -1) { // the last one counts
			failure = "exited: " + logIndex.ReplaceAllString(message, "")
		}
		return state{failure: failure}
	}
	if err != nil {
		return state{failure: err.Error()}
	}
	all, err := c.post(id, "kv/range", object{"key": []byte{0}, "range_end": []byte{0}, "serializable": true})
	harness.Must(c.t, err)
	s := state{leads: status.Leader == status.Header.MemberID, term: status.RaftTerm}
	for _, kv := range all.KVs {
		s.keys = append(s.keys, fmt.Sprintf("%s=%s", kv.Key, kv.Value))
	}
	return s
}

type object = map[string]any

// A response has the fields that the comparison reads, from any method.
type response struct {
	Header struct {
		MemberID string `json:"member_id"`
	}
	Leader   string
	RaftTerm int `json:",string"`
	KVs      []struct{ Key, Value []byte }
	Member   struct{ ID string }
	Message  string // of an error
}

var client = http.Client{Timeout: time.Minute, Transport: &http.Transport{DisableKeepAlives: true}}

// post calls a method of one member's JSON gateway. etcd's client library would retry, and would add gRPC to this module.
func (c *liveCluster) post(id consensus.NodeID, method string, body object) (r response, err error) {
	data, err := json.Marshal(body)
	harness.Must(c.t, err)
	reply, err := client.Post(c.clientURL(id)+"/v3/"+method, "application/json", bytes.NewReader(data))
	if err != nil {
		return r, err
	}
	defer reply.Body.Close()
	err = json.NewDecoder(reply.Body).Decode(&r)
	if err == nil && reply.StatusCode != http.StatusOK {
		err = errors.New(r.Message)
	}
	return r, err
}
