//go:build linux

package kafka

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"parley/consensus"
	"parley/internal/tier"
	"parley/realsystems/harness"
)

func TestLive(t *testing.T) {
	tier.Real.Require(t) // waits minutes for real timeouts
	if os.Getenv("PARLEY_KAFKA") == "" {
		t.Fatal("set PARLEY_KAFKA to the class path of Kafka, or run make test-real")
	}
	if !harness.InNamespace(t, "-test.parallel=4") { // a cluster mostly waits, but needs a gigabyte
		return
	}
	version := regexp.MustCompile(`(?m)^\d+\.\d+\.\d+`).FindString(harness.Execute(t, "java", java("kafka.Kafka", "--version")...))
	bootstrap := format(t)
	for _, s := range harness.Sample(append(sequences(), repeatedRace)) {
		t.Run(s.name, func(t *testing.T) {
			if s.isRace() && !harness.IsUpdating() {
				t.Skip("not all of its outcomes are recorded")
			}
			t.Parallel()
			harness.Record(t, s.name, "Kafka "+version, columns, func() []harness.Row {
				c := &liveCluster{Cluster: harness.NewCluster(t), t: t}
				defer c.KillAll()
				c.boot(bootstrap)
				c.settle(nil)
				return s.run(t, c)
			})
		})
	}
}

// java returns the arguments for a JVM that starts quickly.
func java(args ...string) []string {
	return append([]string{
		"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xms48m", "-Xmx192m",
		"-Djava.net.preferIPv4Stack=true", "-cp", os.Getenv("PARLEY_KAFKA"),
	}, args...)
}

// A liveCluster is four Kafka processes.
type liveCluster struct {
	*harness.Cluster
	t       *testing.T
	flushed [lastBroker + 1][]byte // the contents of topicLog
}

const (
	topic     = "t"
	clusterID = "ParleyParleyParleyParg"

	configFile    = "server.properties"
	bootstrapFile = "data/__cluster_metadata-0/00000000000000000000-0000000000.checkpoint"
	topicLog      = "data/" + topic + "-0/00000000000000000000.log"
	metadataLog   = "data/__cluster_metadata-0/00000000000000000000.log"
)

// commonConfig is what all nodes have in their configFile.
const commonConfig = `node.id=%d
log.dirs=%s
controller.quorum.voters=1@N1:%d
controller.listener.names=CONTROLLER

# The engine has these options, and gets the same times, scaled. A starting broker never gives up in either.
broker.heartbeat.interval.ms=%d
broker.session.timeout.ms=%d
replica.lag.time.max.ms=%d
initial.broker.registration.timeout.ms=3600000

# The engine never restores the preferred leader. See differences.kafka.c in web/texts/en.txt.
auto.leader.rebalance.enable=false

# These replace a connection soon after a cut, so that a step settles in time. See differences.kafka.f.
request.timeout.ms=4000
replica.socket.timeout.ms=4000
controller.socket.timeout.ms=4000
socket.connection.setup.timeout.ms=2000
socket.connection.setup.timeout.max.ms=2000

# An idle controller writes no empty records. Broker epochs are offsets in its log, so this can change the odds of a
# race, which are not compared.
metadata.max.idle.interval.ms=0

# These only save resources: nothing is compacted, there are no groups, and a waiting request occupies no thread.
log.cleaner.enable=false
num.network.threads=1
num.io.threads=2
group.coordinator.threads=1
`

func (c *liveCluster) port(id consensus.NodeID) int { return 10000 + 10*c.Number + int(id) }

func (c *liveCluster) configure(id consensus.NodeID) {
	role := "process.roles=broker\nlisteners=PLAINTEXT://:%[2]d\nadvertised.listeners=PLAINTEXT://%[1]v:%[2]d\n"
	if id == controller {
		role = strings.NewReplacer("broker", "controller", "PLAINTEXT", "CONTROLLER").Replace(role)
	}
	c.WriteFile(id, configFile, fmt.Sprintf(role, id, c.port(id))+fmt.Sprintf(commonConfig, id, c.Path(id, "data"),
		c.port(controller), heartbeatInterval.Milliseconds(), sessionTimeout.Milliseconds(), lagTimeMax.Milliseconds()))
	machine, err := os.Hostname()
	harness.Must(c.t, err)
	hosts := "127.0.0.1 localhost " + machine + "\n"
	for peer := controller; peer <= lastBroker; peer++ {
		hosts += fmt.Sprintln(c.Alias(id, peer), peer)
	}
	c.WriteFile(id, "hosts", hosts)
}

// format returns the initial metadata of a cluster. Sharing it saves starting a JVM for each node.
func format(t *testing.T) string {
	c := &liveCluster{Cluster: harness.NewCluster(t), t: t}
	c.configure(controller)
	harness.Execute(t, "java", java("kafka.tools.StorageTool", "format", "-t", clusterID, "-c", c.Path(controller, configFile))...)
	return string(c.read(controller, bootstrapFile))
}

// booting limits how many clusters start at once, so that those already running do not miss their heartbeats.
var booting = make(chan struct{}, 3)

func (c *liveCluster) boot(bootstrap string) {
	booting <- struct{}{}
	defer func() { <-booting }()
	c.WriteFile(controller, bootstrapFile, bootstrap)
	for id := controller; id <= lastBroker; id++ {
		c.configure(id)
		c.WriteFile(id, "data/meta.properties", fmt.Sprintf("version=1\nnode.id=%d\ncluster.id=%s\n", id, clusterID))
		c.start(id)
	}
	for id := controller; id <= lastBroker; id++ {
		c.awaitStart(id)
	}
	response, err := c.send(controller, &kmsg.CreateTopicsRequest{Version: 4, TimeoutMillis: 60_000, Topics: []kmsg.CreateTopicsRequestTopic{{
		Topic: topic, NumPartitions: -1, ReplicationFactor: -1,
		ReplicaAssignment: []kmsg.CreateTopicsRequestTopicReplicaAssignment{{Replicas: []int32{2, 3, 4}}},
		Configs:           []kmsg.CreateTopicsRequestTopicConfig{{Name: "min.insync.replicas", Value: new("2")}},
	}}})
	harness.Must(c.t, err)
	harness.Must(c.t, kerr.ErrorForCode(response.(*kmsg.CreateTopicsResponse).Topics[0].ErrorCode))
	c.Await("creating the topic", func() error {
		_, err := c.fetch(firstBroker)
		return err
	})
}

func (c *liveCluster) start(id consensus.NodeID) {
	c.Start(id, "java", java("-Djdk.net.hosts.file=hosts", "kafka.Kafka", configFile)...)
}

// awaitStart waits until a node answers, which a broker first does when the controller has unfenced it.
func (c *liveCluster) awaitStart(id consensus.NodeID) {
	c.Await("starting "+id.String(), func() error {
		_, err := c.send(id, &kmsg.ApiVersionsRequest{})
		return err
	})
}

func (c *liveCluster) apply(verb string, id consensus.NodeID) {
	switch verb {
	case "stop":
		c.Stop(id, stopLimit)
	case "kill":
		c.Kill(id)
	case "crash":
		c.Crash(id)
		c.loseUnflushed(id)
	case "start":
		c.flush(id)
		c.start(id)
	case "pause":
		c.Pause(id)
	case "wake":
		c.Wake(id)
	case "flush":
		c.flush(id)
	case "wait":
		c.awaitStart(id)
		time.Sleep(sessionTimeout / 2)
	default:
		c.t.Fatalf("unknown step %q", verb)
	}
}

func (c *liveCluster) flush(id consensus.NodeID) {
	if id != controller {
		c.flushed[id] = c.read(id, topicLog)
	}
}

// loseUnflushed truncates a broker's log where it departs from the flushed one. The controller flushes every write.
func (c *liveCluster) loseUnflushed(id consensus.NodeID) {
	if id == controller {
		return
	}
	log, flushed, size := c.read(id, topicLog), c.flushed[id], 0
	for size < min(len(log), len(flushed)) && log[size] == flushed[size] {
		size++
	}
	harness.Must(c.t, os.Truncate(c.Path(id, topicLog), int64(size)))
}

func (c *liveCluster) read(id consensus.NodeID, file string) []byte {
	data, err := os.ReadFile(c.Path(id, file))
	harness.Must(c.t, err)
	return data
}

// settle waits for at least settleTime, and until the metadata has stopped changing.
func (c *liveCluster) settle(connected []consensus.NodeID) {
	const quiet = 4 * time.Second
	for _, id := range connected {
		c.awaitStart(id)
	}
	time.Sleep(settleTime - quiet)
	c.Await("settling", func() error {
		before := c.partition()
		time.Sleep(quiet)
		if c.partition() != before {
			return errors.New("the metadata keeps changing")
		}
		return nil
	})
}

// partition replays the controller's log, because only brokers describe partitions, and they may be down or behind.
func (c *liveCluster) partition() partition {
	const (
		partitionRecord, partitionChangeRecord = 3, 5
		isrTag, leaderTag, elrTag              = 0, 1, 6
	)
	readSet := func(r *kbin.Reader) string {
		var set consensus.NodeSet
		for range r.CompactArrayLen() {
			set.Add(consensus.NodeID(r.Int32()))
		}
		return set.String()
	}
	p := partition{leader: firstBroker, elr: consensus.SetOf().String()}
	for _, value := range c.values(c.read(controller, metadataLog)) {
		r := &kbin.Reader{Src: []byte(value)}
		_, kind, _ := r.Uvarint(), r.Uvarint(), r.Uvarint() // between the versions of the frame and the record
		_, _ = r.Int32(), r.Span(16)                        // the partition and the topic
		switch kind {
		case partitionRecord:
			_, p.isr = readSet(r), readSet(r) // after the replicas
		case partitionChangeRecord:
			for range r.Uvarint() {
				switch tag, field := r.Uvarint(), (&kbin.Reader{Src: r.Span(int(r.Uvarint()))}); tag {
				case isrTag:
					p.isr = readSet(field)
				case leaderTag:
					p.leader = consensus.NodeID(max(field.Int32(), 0))
				case elrTag:
					p.elr = readSet(field)
				}
			}
		}
	}
	return p
}

// The positions in a record batch from which its length and its checksum count.
const afterLength, afterCRC = 12, 21

// values returns the values in a series of record batches, of which the last may be incomplete.
func (c *liveCluster) values(data []byte) (values []string) {
	const isControl = 1 << 5
	for batch := new(kmsg.RecordBatch); batch.ReadFrom(data) == nil; data = data[afterLength+batch.Length:] {
		for rest := batch.Records; len(rest) > 0 && batch.Attributes&isControl == 0; {
			var record kmsg.Record
			harness.Must(c.t, record.ReadFrom(rest))
			values = append(values, string(record.Value))
			rest = rest[kbin.VarintLen(record.Length)+int(record.Length):]
		}
	}
	return values
}

func encodeBatch(value string) []byte {
	record := kmsg.Record{Value: []byte(value)}
	record.Length = int32(len(record.AppendTo(nil)) - 1)
	now := time.Now().UnixMilli()
	batch := kmsg.RecordBatch{
		Magic: 2, FirstTimestamp: now, MaxTimestamp: now, ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1,
		NumRecords: 1, Records: record.AppendTo(nil),
	}
	data := batch.AppendTo(nil)
	batch.Length = int32(len(data) - afterLength)
	batch.CRC = int32(crc32.Checksum(data[afterCRC:], crc32.MakeTable(crc32.Castagnoli)))
	return batch.AppendTo(nil)
}

func (c *liveCluster) produce(id consensus.NodeID, value string) string {
	response, err := c.send(id, &kmsg.ProduceRequest{
		Version: 8, Acks: -1, TimeoutMillis: int32(produceTimeout.Milliseconds()),
		Topics: []kmsg.ProduceRequestTopic{{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: encodeBatch(value)}}}},
	})
	if errors.Is(err, syscall.ECONNREFUSED) { // the broker is waiting for the controller
		return notLeader
	}
	harness.Must(c.t, err)
	switch err := kerr.TypedErrorForCode(response.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode); err {
	case nil:
		return "OK"
	case kerr.RequestTimedOut:
		return "timeout"
	case kerr.NotLeaderForPartition:
		return notLeader
	default:
		return err.Message
	}
}

func (c *liveCluster) records(id consensus.NodeID) (log, readable []string) {
	readable, err := c.fetch(id)
	if err != nil {
		c.t.Logf("%v serves no consumers: %v", id, err)
	}
	return c.values(c.read(id, topicLog)), readable
}

func (c *liveCluster) fetch(id consensus.NodeID) ([]string, error) {
	const limit = 1 << 20
	response, err := c.send(id, &kmsg.FetchRequest{
		Version: 6, ReplicaID: -1, MaxBytes: limit,
		Topics: []kmsg.FetchRequestTopic{{Topic: topic, Partitions: []kmsg.FetchRequestTopicPartition{{PartitionMaxBytes: limit}}}},
	})
	if err != nil {
		return nil, err
	}
	p := response.(*kmsg.FetchResponse).Topics[0].Partitions[0]
	return c.values(p.RecordBatches), kerr.ErrorForCode(p.ErrorCode)
}

// send sends a request on a new connection. Its version must predate tagged fields. The full client of franz-go would
// look for the leader and retry, which hides the replies that are compared.
func (c *liveCluster) send(id consensus.NodeID, request kmsg.Request) (kmsg.Response, error) {
	conn, err := net.Dial("tcp", net.JoinHostPort(c.Host(id), fmt.Sprint(c.port(id))))
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	harness.Must(c.t, conn.SetDeadline(time.Now().Add(time.Minute)))
	if _, err := conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("parley")).AppendRequest(nil, request, 0)); err != nil {
		return nil, err
	}
	var header struct{ Size, CorrelationID int32 }
	if err := binary.Read(conn, binary.BigEndian, &header); err != nil {
		return nil, err
	}
	body, err := io.ReadAll(io.LimitReader(conn, int64(header.Size)-4))
	response := request.ResponseKind()
	return response, cmp.Or(err, response.ReadFrom(body))
}
