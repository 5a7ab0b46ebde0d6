// Package raft is the Raft consensus algorithm, as described in Diego Ongaro and John
// Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)", 2014.
// Comments name the sections of that paper. "Thesis" is Ongaro's "Consensus: Bridging
// Theory and Practice", 2014. The tests in realsystems/etcd compare it with etcd 3.7.5.
//
// A [Raft] is one server, with the state of the paper's Figure 2. Each rule is one small function and one row in the
// table of rules. The comment of the function states the rule after a colon. The row says what the rule demands, which
// invariant needs it, and what happens without it. Some rules can be switched off: the code then makes the mistake of
// an implementation that lacks the rule.
//
// Read these files first. They contain the basic algorithm, which is what the default options run:
//
//	raft.go         the server's state, and Step, which dispatches each input
//	election.go     terms, timeouts and votes               sections 5.1, 5.2, 5.4.1
//	replication.go  AppendEntries at the leader             section 5.3
//	follower.go     AppendEntries at a follower             section 5.3
//	progress.go     a leader's view of one follower
//	commit.go       when entries are committed and applied  sections 5.3, 5.4.2
//	client.go       requests, redirects, answers            section 8
//	persist.go      the contents of the disk                Figure 2, section 5.5
//
// The mechanisms that production systems add run only if an option or an operator turns them on:
//
//	prevote.go      PreVote and leader stickiness                      thesis 9.6, 4.2.3
//	checkquorum.go  a leader without a majority steps down             thesis 6.2
//	transfer.go     leadership transfer                                thesis 3.10
//	operations.go   what an operator can ask for, and what is refused
//	membership.go   configurations, and how they change                section 6, thesis 4
//	snapshot.go     compaction                                         section 7, thesis 5
//	install.go      InstallSnapshot                                    Figure 13
//	read.go         ReadIndex, follower reads and local reads          thesis 6.4
//	lease.go        reads under a lease                                thesis 6.4.1
//	parallel.go     the leader writes while it sends                   thesis 10.2.1
//
// The rest:
//
//	state.go             changes of variables, and their notes
//	log.go               the log in memory
//	message.go           the bytes of the basic messages; mechanism_messages.go has the others
//	lies.go              the messages of a node that lies
//	options.go           the options that users can set; presets.go has the values of real systems
//	rules.go             the table of rules; mechanism_rules.go has those of the mechanisms
//	protocol.go          the rest of the Protocol
//	pseudocode.go        the pseudocode
//	words.go             Raft's names for what other algorithms have too
//	inspect.go           the state that the page and the tests see
//
// To add an option, add a constant, a row and a field in options.go; the page and scripts read the row. Its default must
// keep the old behavior, or the epoch has to go up. If it makes a node do something new, add a rule to mechanism_rules.go
// and a line to pseudocode.go, so that the page can explain it.
package raft
