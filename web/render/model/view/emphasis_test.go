package view_test

import (
	"testing"

	"parley/consensus"
	"parley/web/render/model/view"
	"parley/web/render/model/view/viewtest"
)

func TestOnlyBoldNamesAreEmphasized(t *testing.T) {
	run := viewtest.Open(t, "nodes 3\nhosts a db-1 db-10\n").Until(consensus.Millisecond).Run
	for caption, want := range map[string]consensus.NodeSet{
		"**N2** says no to N1.":           consensus.SetOf(2),
		"**N2 says no**: N1 leads.":       consensus.SetOf(2),
		"**N1's** log, and **to N3.**":    consensus.SetOf(1, 3),
		"**节点N2拒绝了**N1。":                  consensus.SetOf(2),
		"**db-10** stalls.":               consensus.SetOf(3),
		"**a** stalls.":                   consensus.SetOf(1),
		"It needs **a majority**.":        {},
		"**db-1 stalls**":                 {},
		"N2 **says no** to N1, ****":      {},
		"**2.N3**, **N12, N4** or **C1**": {},
	} {
		got := view.EmphasisOf(run, run.CursorAt(consensus.Millisecond), caption)
		if got.Nodes != want || (got.Strength == 1) != (want.Len() > 0) {
			t.Errorf("%q emphasizes %+v, want %v", caption, got, want)
		}
	}
}
