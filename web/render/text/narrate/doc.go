// Package narrate explains a run in sentences. Its functions take a view.Run and a moment, and keep no state.
//
// What happened:
//
//	sentence.go      a sentence for every event; sentenceact.go: faults, repairs and settings
//	feed.go          the lines around the cursor; refusal.go: the latest refusal
//	announcement.go  what a screen reader says after a step
//	violation.go     violated guarantees; trap.go: plugin crashes; incident.go: the latest thing that went wrong
//	loss.go          the confirmed writes that are absent
//	downtime.go      outages; setup.go: the settings that may explain them; fault.go: the labels of faults
//	hosts.go         the hosts of the nodes that a finding names
//	premises.go      the tiers of hosts, and faults without requests
//	notice.go        the downtime that the page reports
//	byzantine.go     lies, and whether the cluster tolerates them
//	service.go       paused clients and the external service
//
// Where things stand, and why:
//
//	headline.go      the cluster in one line; headlinedata.go: the progress of client commands
//	cause.go         the headline that explains an outage; headlinestatus.go: troubles, slow disks and links
//	leadership.go    what differs between elected, rotating and absent leaders
//	presenter.go     what a system can say in its own way
//	reachability.go  why an election cannot succeed; deposed.go: who ended a leader's term
//	wait.go          what a node or entry is waiting for; waitclient.go: the same for a client
//	guarantees.go    guarantees that no longer hold; cure.go: the option that would help
package narrate
