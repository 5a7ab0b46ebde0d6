// Package search runs searches while the page keeps playing. They have workers of their own (workers.go):
//
//	campaign.go    looks for a run that breaks a guarantee
//	modelcheck.go  visits all states of a small cluster
//	judge.go       puts an engine through tests
package search
