package main

import "testing"

func TestRunWhatIf(t *testing.T) {
	all := ""
	for _, name := range []string{"quorum-stale-read", "raft-without-change-after-commit", "zab-lie-invent", "raft-lie-invent"} {
		r := parley("", "run", "-format", "what-if", name)
		r.mustMatch(t, statusOK)
		all += "$ parley run -format what-if " + name + "\n" + r.stdout + "\n"
	}
	golden(t, "what-if.txt", all)
}
