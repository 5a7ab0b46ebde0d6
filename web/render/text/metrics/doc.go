// Package metrics measures a run up to a moment, and compares two runs.
//
//	metrics.go  traffic, latency, leadership and failover
//	compare.go  the comparison table, and which differences are only noise
package metrics
