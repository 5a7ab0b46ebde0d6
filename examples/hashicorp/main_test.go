package main

import (
	"bytes"
	"testing"
	"testing/synctest"

	"parley/examples/tracetest"
)

// TestPartition runs in the virtual time of package synctest, so a slow machine lets no timer expire.
func TestPartition(t *testing.T) {
	var file bytes.Buffer
	synctest.Test(t, func(*testing.T) {
		c := newCluster(&file, "a", "b", "c", "d", "e")
		partitionAndHeal(c)
		c.stop()
	})
	tracetest.Read(t, file.Bytes()).CheckHealed(t, 6)
}
