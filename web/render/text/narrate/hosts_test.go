package narrate_test

import (
	"strings"
	"testing"

	"parley/consensus"
	"parley/web/render/model/view/viewtest"
	"parley/web/render/text/narrate"
	"parley/web/texts"
)

func TestFindingsHaveClockTimesAndHosts(t *testing.T) {
	const setup = "nodes 3; clients 3; pace 1/s; option heartbeat 1s; option election-timeout-min 30s; option election-timeout-max 60s; "
	const noQuorum = setup + "for 100s; at 10ms timeout n1; at 30s crash n2; at 30s crash n3"
	const slowDisk = setup + "for 50s; at 10ms timeout n1; at 30s disk n2 20s; at 30s crash n3"

	for _, c := range []struct{ script, language, want string }{
		{noQuorum, "en", "No service for 1 min 10 s, from 00:00:10 to the end."},
		{noQuorum, "zh", "00:00:10"},
		{noQuorum, "zh", "1 min 10 s"},
		{slowDisk, "en", "the slow disk of etcd-b (N2)."},
		{slowDisk, "zh", "etcd-b (N2)"},
	} {
		run, end := viewtest.Play(t, strings.ReplaceAll(c.script, "; ", "\n")+"\n")
		run.SetLanguage(texts.For(c.language))
		run.Setup.Hosts = []string{"etcd-a", "etcd-b"}
		run.Setup.HasStart, run.Setup.Starts = true, (24*3600-20)*consensus.Second

		at := run.CursorAt(end)
		if got := strings.Join(narrate.DescribeFindings(run, at, run.Findings(0, at)), "\n"); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want it to contain %q", c.language, got, c.want)
		}
	}
}
