package whatif

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/internal/tier"
)

const (
	patientClients = "preset etcd\noption pre-vote off\noption leader-stickiness off\noption check-quorum off\nnodes 3\nclients 4\n" +
		"pace 20/s\npatience 10s\nfor 30s\nat 10ms timeout n1\nat 3s cut n2 > n1\nat 3s cut n3 > n1\nat 20s heal all\n"
	onceLong = "nodes 3\nclients 4\npace 20/s\nfor 25s\nat 10ms timeout n1\nat 1s option election-timeout-max 6s\n" +
		"at 2s option election-timeout-max 300ms\nat 5s cut n2 > n1\nat 5s cut n3 > n1\nat 17s heal all\n"
	slowSentinels = "engine redis\noption down-after-milliseconds 30000\noption failover-timeout 180000\npace 10/s\nfor 45s\nat 2s crash n4\n"
	deadProposer  = "engine tendermint\nnodes 4\nclients 3\npreset cometbft\nlatency 40ms jitter 20ms\npatience 10s\npace 5/s\nfor 40s\n" +
		"at 5s crash n2\nat 35s restart n2\n"
	levelsAtAll = "engine quorum\npreset cassandra\nnodes 3\nclients 3\noption read-level ALL\noption write-level ALL\n" +
		"option request-timeout 5000ms\noption gossip-interval 1s\npatience 12s\npace 5/s\nfor 60s\nat 5s crash n3\nat 50s restart n3\n"
	noReplica = "engine redis\npreset redis\nnodes 5\nclients 3\noption down-after-milliseconds 10000\noption min-replicas-to-write 1\n" +
		"option min-replicas-max-lag 5\noption appendonly yes\nlatency 1ms jitter 1ms\npace 5/s\nfor 110s\nat 30s kill n4\nat 90s restart n4\n"
	twoBrokersDown = "engine kafka\npreset kafka\noption min.insync.replicas 2\nclients 3\npace 5/s\nfor 90s\n" +
		"at 15s crash n3\nat 15s crash n4\nat 80s restart n3\nat 80s restart n4\n"
)

// triedLines returns the lines of each change, joined by commas.
func triedLines(table *Table) (tried []string) {
	for row := 1; row < len(table.trials); row++ {
		tried = append(tried, strings.ReplaceAll(strings.Join(table.trials[row].change.lines(table.protocol), ", "), "option ", ""))
	}
	return tried
}

func TestWhatIsTried(t *testing.T) {
	for name, c := range map[string]struct {
		script string
		want   []string
		absent string
	}{
		"real timeouts": {slowSentinels, []string{
			"down-after-milliseconds 15000, failover-timeout 90000", "down-after-milliseconds 60000, failover-timeout 360000",
		}, "milliseconds 300,"},
		"patient clients": {patientClients, []string{"pre-vote on, check-quorum on", "patience 5s"}, "patience 20s"},
		"a timeout that was once long": {onceLong, []string{
			"pre-vote on, check-quorum on", "election-timeout-min 300, election-timeout-max 600, heartbeat 100",
		}, "timeout-min 75"},
		"many short outages":   {deadProposer, []string{"timeout-propose 1500ms, timeout-vote 500ms, round-delta 250ms"}, "patience"},
		"both levels":          {levelsAtAll, []string{"read-level QUORUM, write-level QUORUM"}, "request-timeout 2500ms"},
		"no stronger setting":  {noReplica, []string{"min-replicas-to-write 0"}, "wait 1"},
		"an ordinary failover": {"preset etcd\nnodes 3\npace 20/s\nfor 10s\nat 10ms timeout n1\nat 3s crash n1", nil, "timeout"},
		"an interval is no timeout": {
			"engine tendermint\nclients 3\npace 5/s\noption gossip-interval 5s\nfor 10s\nat 2s partition n1 n2 | n3 n4\nat 2500ms heal all", nil, "gossip",
		},
	} {
		tried := triedLines(withFirstRow(must(Advise(parse(c.script)))))
		isMissing := func(want string) bool { return !slices.Contains(tried, want) }
		if got := strings.Join(tried, "\n"); slices.ContainsFunc(c.want, isMissing) || strings.Contains(got, c.absent) {
			t.Errorf("%s: want %q without %q, got\n%s", name, c.want, c.absent, got)
		}
	}
}

func TestExtendedRemediesAtRealScale(t *testing.T) {
	tier.Extended.Require(t)
	for name, c := range map[string]struct {
		script string
		want   []string // in this order
	}{
		"slow Sentinels":   {slowSentinels, []string{"failover-timeout 90000 | Shortens it from 30.3 s to 15.4 s", "after 15s instead of 30s"}},
		"a dead proposer":  {deadProposer, []string{"round-delta 250ms | Shortens the longest outage from 5.3 s to 3."}},
		"levels at ALL":    {levelsAtAll, []string{"(R): QUORUM, ", "(W): QUORUM | Helps", "asks fewer replicas", "on fewer replicas"}},
		"no replica":       {noReplica, []string{"min-replicas-to-write: 0 | Shortens it from 1 min 16 s to 10.4 s, but writes are less safe", "which are then lost"}},
		"two brokers down": {twoBrokersDown, []string{"min.insync.replicas: 1 | Shortens it from 1 min 5 s to 7.6 s, but writes are less safe", "is lost with them"}},
		"patient clients":  {patientClients, []string{"PreVote: on, CheckQuorum: on | Shortens it from 17"}},
		"once long":        {onceLong, []string{"PreVote: on, CheckQuorum: on | Shortens it from 12"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			checkAdvice(t, c.script, c.want, "No setting")
		})
	}
}

// etcd takes whole milliseconds without a unit, at least five heartbeats in an election timeout, and at most 50 s for that.
func TestEtcdAcceptsEveryRow(t *testing.T) {
	for _, own := range [][2]int{{1000, 100}, {500, 100}, {625, 125}, {100, 20}, {35, 7}, {15_000, 3000}, {26_000, 100}} {
		// The narrow range keeps the longest timeout within its option's limit.
		script := "preset etcd\noption election-timeout-min " + strconv.Itoa(own[0]) + "\noption election-timeout-max " + strconv.Itoa(own[0]*11/10) +
			"\noption heartbeat " + strconv.Itoa(own[1]) + "\nnodes 3\npace 1/s\nfor 8s\nat 10ms timeout n1\nat 1s crash n1\nat 1s crash n2"
		table := withFirstRow(must(Advise(parse(script))))
		for steps := 2; steps <= 2*stepsMax; steps++ {
			table.move(&table.margins[len(table.margins)-1], steps)
			table.move(&table.margins[len(table.margins)-1], -steps)
		}

		count := 0
		for _, line := range triedLines(table) {
			if words := strings.Fields(strings.ReplaceAll(line, ",", "")); words[0] == "election-timeout-min" {
				count++
				timeout, heartbeat := must(strconv.Atoi(words[1])), must(strconv.Atoi(words[5]))
				if heartbeat == 0 || timeout < 5*heartbeat || timeout > 50_000 || own[0] > 150 && max(timeout/own[0], own[0]/timeout) > 4 {
					t.Errorf("from %v: %s", own, line)
				}
			}
		}
		if count < 2 {
			t.Errorf("from %v: only %d rows move the timeouts", own, count)
		}
	}
}

func TestValuesArePrintedAsTheRealSystemReadsThem(t *testing.T) {
	for _, c := range []struct{ engine, name, value, want string }{
		{"redis", "down-after-milliseconds", "1.2s", "1200"},
		{"redis", "min-replicas-max-lag", "20s", "20"},
		{"redis", "min-replicas-max-lag", "1.5s", "1500ms"}, // Redis has no such value, and a script must not read 1500 s.
		{"redis", "appendonly", "on", "yes"},
		{"kafka", "unclean.leader.election.enable", "off", "false"},
		{"kafka", "acks", "all", "all"},
		{"hdfs", "dfs.ha.automatic-failover.enabled", "on", "true"},
		{"quorum", "request-timeout", "2.5s", "2500ms"},
		{"tendermint", "timeout-propose", "6s", "6s"},
	} {
		p := must(catalog.Algorithm(c.engine)).Protocol
		value := must(scenario.ParseOptionOf(p, c.name, c.value))
		line := setOption(c.name, value).lines(p)[0]
		if pasted := parse("engine " + c.engine + "\n" + line); line != "option "+c.name+" "+c.want || pasted.Setup.OptionValue(p, c.name) != value {
			t.Errorf("got %q, want %s", line, c.want)
		}
	}
}

func TestEveryTradeHasAPrice(t *testing.T) {
	for _, p := range catalog.Known().Protocols {
		for _, d := range p.DefiningOptions {
			if must(catalog.Algorithm(p.Name)).Prices[d.Option] == "" {
				t.Errorf("%s: %s", p.Name, d.Option)
			}
		}
	}
}

func TestBothLevelsAreNotLoweredIfOneIsEnough(t *testing.T) {
	table := must(Advise(parse("engine quorum\npreset cassandra-defaults\nnodes 3\noption write-level ALL\nclients 2\npace 2/s\nfor 20s\nat 1s crash n2")))
	for len(table.Rows) < len(table.trials) {
		must(table.Advance())
	}

	tried := triedLines(table)
	if !slices.Contains(tried, "write-level QUORUM") || slices.Contains(tried, "read-level ONE, write-level QUORUM") {
		t.Errorf("tried %q", tried)
	}
}
