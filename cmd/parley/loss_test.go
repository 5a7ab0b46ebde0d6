package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/internal/tier"
)

func TestTheStoryAndThePictureBeginWithTheLoss(t *testing.T) {
	isolated := findingsScript(t, "an-isolated-primary-confirms-writes")
	for name, c := range map[string]struct {
		script, want string
		status       int
	}{
		"an isolated primary": {isolated,
			"431 confirmed writes are lost. They were confirmed between 17:20:30 and 17:22:41, and the first was undone at 17:22:46.", 0},
		"only replaced writes": {strings.Replace(isolated, "nodes 6", "option min-replicas-to-write 1\nnodes 6", 1),
			"33 confirmed writes are lost. They were confirmed between 17:20:30 and 17:20:39, and the first was undone at 17:22:46. " +
				"Later writes have replaced them all.", 3},
		"a split brain that lasts": {strings.Replace(isolated, "at 17:22:30 heal all", "", 1),
			"696 confirmed writes are missing. They were confirmed between 17:20:30 and 17:24:00, and the first was undone at 17:20:35.", 0},
		"a primary that returns empty": {findingsScript(t, "a-primary-returns-empty"),
			"194 confirmed writes are lost. They were confirmed between 11:00:00 and 11:01:00, and the first was undone at 11:01:20.", 3},
		"several failovers": {findingsScript(t, "slow-commands-cause-failovers"),
			"99 confirmed writes are lost. They were confirmed between 09:07:05 and 09:13:15, and the first was undone at 09:07:20.", 3},
		"registers": {"title Registers\nengine quorum\nnodes 3\npace 20/s\nfor 3s\nat 2s pace 0/s\nat 2.5s wipe n1 n2 n3\n",
			"4 confirmed values are lost.", 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := parley(c.script, "run", "-format", "story", "-")
			if first := strings.Split(r.stdout, "\n\n")[1]; !strings.HasPrefix(first, c.want) || r.status != c.status {
				t.Errorf("the status is %d, and the story begins with %q, want %d and %q", r.status, first, c.status, c.want)
			}

			if want := countInStory(c.want, "lost"); want > 0 {
				if lost, _, _ := replayLogs(t, parley(c.script, "run", "-format", "json", "-").stdout); lost != want {
					t.Errorf("the logs have %d lost writes, want %d", lost, want)
				}
			}

			title, _, _ := strings.Cut(r.stdout, "\n")
			texts := pictureTexts(t, c.script)
			if first := texts[slices.Index(texts, title)+1]; !strings.HasPrefix(first, c.want) {
				t.Errorf("the picture's heading begins with %q, want %q", first, c.want)
			}
		})
	}
}

func TestThePictureGivesTheFirstAndTheLastOfARepeatedViolation(t *testing.T) {
	t.Parallel()
	script := strings.Replace(findingsScript(t, "slow-commands-cause-failovers"), "clients", "option real-periods off\nclients", 1)
	texts := pictureTexts(t, script)
	for _, want := range []string{
		"“Durability” violated at 09:07:06, and for the last time at 09:13:06.",
		"Wrong response at 09:07:06, and for the last time at 09:13:06.",
	} {
		if !slices.Contains(texts, want) {
			t.Errorf("the picture lacks %q: %q", want, texts)
		}
	}
}

func TestSampledLossesAgreeWithAReplayOfTheLogs(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for lossy, want := 0, tier.Sample(6, 120); lossy < want; {
		script := randomLossyScript(random)
		lost, missing, hasOneLeader := replayLogs(t, parley(script, "run", "-format", "json", "-").stdout)
		story := parley(script, "run", "-format", "story", "-").stdout

		if got := countInStory(story, "lost"); got != lost {
			t.Fatalf("the story has %d lost writes, and the logs %d:\n%s", got, lost, script)
		}
		if got := countInStory(story, "missing"); hasOneLeader && got != missing {
			t.Fatalf("the story has %d missing writes, and the logs %d:\n%s", got, missing, script)
		}
		if lost > 0 {
			lossy++
		}
	}
}

func countInStory(story, fate string) (count int) {
	if match := regexp.MustCompile(`(\d+) confirmed writes? (is|are) ` + fate).FindStringSubmatch(story); match != nil {
		count, _ = strconv.Atoi(match[1])
	}
	return count
}

// randomLossyScript returns faults under a load, in a system whose design can lose writes. The run ends quietly, so that no
// message in flight hides a copy.
func randomLossyScript(random *rand.Rand) string {
	systems := []struct {
		setup  string
		stores []string
	}{
		{"engine redis\noption down-after-milliseconds 500\noption failover-timeout 2000", []string{"n4", "n5", "n6"}},
		{"engine redis\noption down-after-milliseconds 500\noption failover-timeout 2000\noption appendonly on", []string{"n4", "n5", "n6"}},
		{"engine kafka\nmachine kv\noption acks 1\noption unclean.leader.election.enable true", []string{"n2", "n3", "n4"}},
		{"engine kafka\noption acks 1", []string{"n2", "n3", "n4"}},
		{"engine primary-backup\nnodes 3", []string{"n1", "n2", "n3"}},
	}
	system := systems[random.IntN(len(systems))]
	script := fmt.Sprintf("%s\nseed %d\nclients 3\nlatency 3ms jitter 3ms\npatience 400ms\npace %d/s\nfor 9s\n",
		system.setup, 1+random.IntN(1000), 5+random.IntN(16))

	at := 1000
	for at < 4500 {
		node, end := system.stores[random.IntN(len(system.stores))], at+200+random.IntN(2000)
		switch random.IntN(5) {
		case 0:
			script += fmt.Sprintf("at %dms wipe %s\n", at, node)
		case 1:
			script += fmt.Sprintf("at %dms pause %s %dms\n", at, node, end-at)
		case 2:
			nodes := strings.Join(system.stores[:1+random.IntN(len(system.stores))], " ")
			script += fmt.Sprintf("at %dms crash %s\nat %dms restart %s\n", at, nodes, end, nodes)
		default:
			script += fmt.Sprintf("at %dms partition %s\nat %dms heal all\n", at, node, end)
		}
		at = end + 50 + random.IntN(500)
	}

	if random.IntN(3) == 0 { // Writes stay missing while their node is away.
		script += fmt.Sprintf("at %dms partition %s\n", at, system.stores[random.IntN(len(system.stores))])
	}
	return script + "at 7500ms pace 0/s\n"
}

// replayLogs rebuilds each node's log from a journal, and ignores what the checks have reported. It counts the answered writes
// that are in no log, and those that only the leader lacks.
func replayLogs(t *testing.T, journal string) (lost, missing int, hasOneLeader bool) {
	t.Helper()
	type request struct {
		client string
		number int
	}
	isWrite, isAnswered := map[request]bool{}, map[request]bool{}
	logs, leaders := map[string]map[int]request{}, map[string]bool{}

	relevant := regexp.MustCompile(`^\{"kind":"(invoke|answer|entry|truncate|wipe|crash|role)"`)
	for line := range strings.Lines(journal) {
		if !relevant.MatchString(line) {
			continue
		}
		var e struct {
			Kind, Node, Client, Command, Role string
			Request, Index                    int
		}
		if err := json.Unmarshal([]byte(line), &e); err != nil {
			t.Fatalf("%v: %s", err, line)
		}
		if logs[e.Node] == nil || e.Kind == "wipe" {
			logs[e.Node] = map[int]request{}
		}

		switch e.Kind {
		case "invoke":
			isWrite[request{e.Node, e.Request}] = strings.HasPrefix(e.Command, "set ") || strings.HasPrefix(e.Command, "produce ")
		case "answer":
			isAnswered[request{e.Node, e.Request}] = true
		case "entry":
			logs[e.Node][e.Index] = request{e.Client, e.Request}
		case "truncate":
			for index := range logs[e.Node] {
				if index >= e.Index {
					delete(logs[e.Node], index)
				}
			}
		case "crash", "role":
			delete(leaders, e.Node)
			if e.Role == "leader" || e.Role == "primary" {
				leaders[e.Node] = true
			}
		}
	}

	isHeld, isAtLeader := map[request]bool{}, map[request]bool{}
	for node, log := range logs {
		for _, r := range log {
			isHeld[r] = true
			isAtLeader[r] = isAtLeader[r] || leaders[node]
		}
	}

	for r := range isAnswered {
		switch {
		case !isWrite[r]:
		case !isHeld[r]:
			lost++
		case !isAtLeader[r]:
			missing++
		}
	}
	return lost, missing, len(leaders) == 1
}

func TestAQuickLossHasExactTimes(t *testing.T) {
	parley("", "run", "-format", "story", "kafka-acks-one").mustMatch(t, statusViolated, `It was confirmed at \d+.ms, and undone at \d+.ms\.`)
}
