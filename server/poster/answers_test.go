package poster

import (
	"context"
	"fmt"
	"testing"

	"parley/consensus"
)

// Each node keeps the last answer for each client. Long answers count among the bytes of a run.
func TestLongAnswersCount(t *testing.T) {
	const nodes, files, name = 5, 100, 120
	for _, engine := range []string{"raft", "multipaxos", "tendermint"} {
		script := fmt.Sprintf("engine %s\nmachine files\nnodes %d\nclients %d\npace 0/s\nlatency 1ms jitter 0s\n", engine, nodes, consensus.ClientsMax)
		for i := range files {
			script += fmt.Sprintf("at %dms request c1: create /%0*d\n", 1000+20*i, name, i)
		}
		for i := range consensus.ClientsMax {
			script += fmt.Sprintf("at %dms request c%d: list /\n", 5000+20*i, i+1)
		}
		r, err := Open(parse(t, script), Owner)
		if err == nil {
			err = r.Until(context.Background(), func() bool { return r.World.Now() >= 7*consensus.Second })
		}
		if err != nil {
			t.Fatal(err)
		}
		if kept := nodes * consensus.ClientsMax * files * name; r.World.Held() < kept {
			t.Errorf("%s: the nodes keep %d bytes of answers, and the run counts %d bytes", engine, kept, r.World.Held())
		}
	}
}
