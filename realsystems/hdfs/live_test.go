//go:build linux

package hdfs

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"parley/internal/tier"
	"parley/realsystems/harness"
)

func TestLive(t *testing.T) {
	tier.Real.Require(t) // starts dozens of JVMs
	if os.Getenv("PARLEY_HADOOP") == "" {
		t.Fatal("set PARLEY_HADOOP to the class path of Hadoop, or run make test-real")
	}
	if !harness.InNamespace(t, "-test.parallel=2") {
		return
	}
	h := install(t)
	version, _, _ := strings.Cut(harness.Execute(t, "java", h.java("org.apache.hadoop.util.VersionInfo")...), "\n")
	formatted := h.newCluster(t)
	formatted.format()
	for _, s := range harness.Sample(sequences()) {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			harness.Record(t, s.name, version, columns, func() []harness.Row {
				c := h.newCluster(t)
				defer c.KillAll()
				c.copyDisks(formatted)
				c.start(journals...)
				c.start("A")
				return s.run(t, c)
			})
		})
	}
}

// An installation is what all clusters share.
type installation struct {
	classPath string
	archive   string // of loaded classes, which makes a JVM start faster
}

// install compiles testdata/java.
func install(t *testing.T) *installation {
	dir, classes, hadoop := t.TempDir(), t.TempDir(), os.Getenv("PARLEY_HADOOP")
	jar := filepath.Join(dir, "test.jar")
	harness.Execute(t, "javac", "-proc:none", "-cp", hadoop, "-d", classes, "testdata/java/Client.java")
	harness.Execute(t, "jar", "cf", jar, "-C", classes, ".", "-C", "testdata/java", ".")
	return &installation{classPath: jar + ":" + hadoop, archive: filepath.Join(dir, "classes.jsa")}
}

// java returns the arguments for a JVM that starts quickly.
func (h *installation) java(args ...string) []string {
	return append([]string{
		"-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-XX:MetaspaceSize=96m", "-Xmx256m",
		"--add-opens=java.base/java.lang=ALL-UNNAMED", "-Djava.net.preferIPv4Stack=true", "-cp", h.classPath,
	}, args...)
}

// A liveCluster is two NameNodes and three JournalNodes.
type liveCluster struct {
	*harness.Cluster
	*installation
	t        *testing.T
	requests io.Writer // to Client.java
	replies  *bufio.Reader
}

const (
	nameNodeClass = "org.apache.hadoop.hdfs.server.namenode.NameNode"
	journalClass  = "org.apache.hadoop.hdfs.qjournal.server.JournalNode"
	nameNodePort  = "8020"
	journalPort   = "8485"
	journalDir    = "data/ns/current/"
)

func (h *installation) newCluster(t *testing.T) *liveCluster {
	c := &liveCluster{Cluster: harness.NewCluster(t), installation: h, t: t}
	c.startClient()
	machine, err := os.Hostname()
	harness.Must(t, err)
	hosts := "127.0.0.1 localhost " + machine + "\n"
	for _, node := range nodes {
		hosts += fmt.Sprintln(c.Host(idOf(node)), node)
	}
	for _, node := range nodes {
		c.WriteFile(idOf(node), "hosts", hosts)
		for _, app := range []string{"hdfs", "journal", "static"} { // required, but not in Maven's jars
			c.WriteFile(idOf(node), "src/main/webapps/"+app+"/index.html", "")
		}
	}
	return c
}

// startClient gives the cluster its own client, because a call can block it for minutes.
func (c *liveCluster) startClient() {
	client := exec.CommandContext(c.t.Context(), "java", c.java("-XX:SharedArchiveFile="+c.archive, "-Xlog:disable", "Client")...)
	requests, err := client.StdinPipe()
	harness.Must(c.t, err)
	replies, err := client.StdoutPipe()
	harness.Must(c.t, err)
	harness.Must(c.t, client.Start())
	c.requests, c.replies = requests, bufio.NewReader(replies)
}

// format prepares the disks that the other clusters copy, and the archive of classes.
func (c *liveCluster) format() {
	defer c.KillAll()
	c.start(journals...)
	c.launch("A", nameNodeClass, "-format", "-force")
	harness.Must(c.t, c.Up[idOf("A")].Wait())
	harness.Must(c.t, os.CopyFS(c.Path(idOf("B"), "data"), os.DirFS(c.Path(idOf("A"), "data"))))
	c.launch("A", "-XX:ArchiveClassesAtExit="+c.archive, nameNodeClass)
	c.awaitStart("A")
	c.Stop(idOf("A"), 5*time.Minute)
}

func (c *liveCluster) copyDisks(from *liveCluster) {
	for _, node := range nodes {
		harness.Must(c.t, os.CopyFS(c.Path(idOf(node), "data"), os.DirFS(from.Path(idOf(node), "data"))))
	}
}

func (c *liveCluster) launch(node string, args ...string) {
	flags := c.java("-Djdk.net.hosts.file=hosts", "-Djava.io.tmpdir="+c.Path(idOf(node), ""), "-Dnode="+node)
	c.Start(idOf(node), "java", append(flags, args...)...)
}

func (c *liveCluster) start(nodes ...string) {
	for _, node := range nodes {
		class := nameNodeClass
		if slices.Contains(journals, node) {
			class = journalClass
		}
		c.launch(node, "-XX:SharedArchiveFile="+c.archive, class)
	}
	for _, node := range nodes {
		c.awaitStart(node)
	}
}

// awaitStart waits until a node answers on its RPC port, which it does even to HTTP.
func (c *liveCluster) awaitStart(node string) {
	port := nameNodePort
	if slices.Contains(journals, node) {
		port = journalPort
	}
	c.Await("starting "+node, func() error {
		conn, err := net.Dial("tcp", net.JoinHostPort(c.Host(idOf(node)), port))
		if err != nil {
			return err
		}
		defer conn.Close()
		fmt.Fprint(conn, "GET /\r\n")
		if _, err := conn.Read(make([]byte, 1)); err != nil {
			return err
		}
		if port == nameNodePort && c.list(node) != listStandby {
			return errors.New("not yet a standby")
		}
		return nil
	})
}

func (c *liveCluster) do(f fault, verb, node string, args ...string) (reply string) {
	switch verb {
	case "kill":
		c.Kill(idOf(node))
	case "start":
		c.start(node)
	default:
		c.inflict(f)
		c.send(node, verb, args...)
		time.Sleep(f.duration)
		c.repair(f)
		reply = c.receive()
	}
	if reply == "java.io.EOFException" {
		c.t.Logf("%s: %v", node, c.Up[idOf(node)].Wait())
		reply = "exit"
		delete(c.Up, idOf(node))
	}
	c.settle()
	return reply
}

func (c *liveCluster) inflict(f fault) {
	for _, id := range f.journals {
		switch f.kind {
		case "pause":
			c.Pause(id)
		case "isolate":
			c.Isolate(id)
		case "mute":
			c.Mute(id)
		}
	}
}

func (c *liveCluster) repair(f fault) {
	c.Heal()
	for _, id := range f.journals {
		c.Wake(id)
	}
}

// settle waits for the slowest journal, which the NameNode does not. A connection lasts only as long as its calls.
func (c *liveCluster) settle() {
	filter := fmt.Sprintf("state syn-sent state established state close-wait src %[1]s or dst %[1]s", c.Host(0)+"/24:"+journalPort)
	c.Await("settling", func() error {
		for range 4 {
			time.Sleep(100 * time.Millisecond)
			open := harness.Execute(c.t, "ss", strings.Fields("-Htn "+filter)...)
			if open != "" {
				return errors.New("calls are in progress:\n" + open)
			}
		}
		return nil
	})
}

func (c *liveCluster) send(nameNode, verb string, args ...string) {
	fmt.Fprintln(c.requests, c.Host(idOf(nameNode)), verb, strings.Join(args, " "))
}

func (c *liveCluster) receive() string {
	reply, err := c.replies.ReadString('\n')
	harness.Must(c.t, err)
	return strings.TrimSpace(reply)
}

func (c *liveCluster) list(nameNode string) string {
	c.send(nameNode, "list")
	switch reply := c.receive(); reply {
	case "java.net.ConnectException":
		return listDown
	case "org.apache.hadoop.ipc.StandbyException":
		return listStandby
	default:
		return reply
	}
}

func (c *liveCluster) disk(journal string) disk {
	d := disk{promised: c.epoch(journal, "last-promised-epoch"), writer: c.epoch(journal, "last-writer-epoch")}
	files, err := os.ReadDir(c.Path(idOf(journal), journalDir))
	harness.Must(c.t, err)
	var padded []string
	for _, file := range files {
		if txids := segmentFile.FindStringSubmatch(file.Name()); txids != nil {
			padded = append(padded, txids[1]+"-"+txids[2])
		}
	}
	slices.Sort(padded)
	for _, segment := range padded {
		d.segments = append(d.segments, strings.TrimLeft(segment, "0"))
	}
	return d
}

func (c *liveCluster) epoch(journal, file string) string {
	text, err := os.ReadFile(c.Path(idOf(journal), journalDir+file))
	if errors.Is(err, os.ErrNotExist) {
		return "0"
	}
	harness.Must(c.t, err)
	return strings.TrimSpace(string(text))
}
