// Package search runs searches while the page keeps playing. These searches have workers of their own (workers.go):
//
//	campaign.go    looks for a run that breaks a guarantee
//	modelcheck.go  visits all states of a small cluster
//	judge.go       puts an engine through tests
//
// These use the workers of the runs that are shown. Each asks a worker only while its last request is not pending, and drops
// that request when it discards its results. So no answer is stale.
//
//	failovers.go   measures how long clients wait after a crash, with other seeds
//	variants.go    compares variants of the algorithms under partial connectivity
package search
