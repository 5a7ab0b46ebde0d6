// Package harness holds what the comparisons with real systems share: random sequences of faults, a way to inflict
// them on real processes, and recordings of what happened.
//
// Each system has two tests. TestRecorded compares the engine with the recordings, and needs nothing installed.
// TestLive compares the recordings with the real system.
//
//	go -C realsystems test ./...                                                  # as in make test
//	PARLEY_TESTS=real go -C realsystems test ./redis -run Live                    # a sample, as in make test-real
//	PARLEY_TESTS=real go -C realsystems test ./redis -run Live -update -timeout 0 # add a run to each recording
//
// Record a sequence three times if the engine differs: where the real outcome varies, any of them is right. To start
// afresh, delete the recording. The flag -artifacts keeps the nodes' disks and logs.
package harness
