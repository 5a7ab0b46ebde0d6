// Package tier makes slow tests, and tests that need more than Go, opt-in. The environment variable PARLEY_TESTS selects
// a tier, which includes the ones before it. If it is unset, only the quick tests run.
//
// A test that takes more than about two seconds belongs to the extended tier. Either it is named TestExtended… and
// begins with Extended.Require, or it is named TestSampled… and takes its size from [Sample]. The Makefile selects
// both kinds by name, and package archtest checks the names.
package tier

import (
	"cmp"
	"os"
	"slices"
	"strconv"
	"testing"
)

// A Tier is a value of PARLEY_TESTS.
type Tier string

// The tiers, in ascending order.
const (
	Basic    Tier = "basic"    // needs the built site and Chromium
	Extended Tier = "extended" // the tests named TestExtended…, and those named TestSampled… at full size
	Soak     Tier = "soak"     // long random runs, and waiting in real time
	Real     Tier = "real"     // comparisons with real servers, such as etcd and Kafka
)

// Enabled reports whether tr or a higher tier is selected. It panics if PARLEY_TESTS names no tier.
func (tr Tier) Enabled() bool {
	order := []Tier{"", Basic, Extended, Soak, Real}
	// Go's test cache would not notice the variable if it were read during initialization.
	selected := slices.Index(order, Tier(os.Getenv("PARLEY_TESTS")))
	if selected < 0 {
		panic("PARLEY_TESTS must be basic, extended, soak, real or unset")
	}
	return selected >= slices.Index(order, tr)
}

// Sample returns full in the extended tier and above, and small otherwise. The small case should be a part of the full one.
func Sample[T any](small, full T) T {
	if Extended.Enabled() {
		return full
	}
	return small
}

// Scaled returns the size of a random campaign or the duration of a load: quick below the soak tier, and in that tier, soak
// times the factor in the environment variable PARLEY_SCALE. The factor is 1 by default and may be a fraction, but the result is
// never less than quick. In the soak tier, Scaled logs its result.
func Scaled[T ~int | ~int64 | ~uint64](t testing.TB, quick, soak T) T {
	t.Helper()
	if !Soak.Enabled() {
		return quick
	}
	factor, err := strconv.ParseFloat(cmp.Or(os.Getenv("PARLEY_SCALE"), "1"), 64)
	if err != nil || !(factor > 0 && factor <= scaleMax) {
		t.Fatal("PARLEY_SCALE must be a number above 0, and at most ", scaleMax)
	}
	size := max(quick, T(float64(soak)*factor))
	t.Log("size in this soak:", size)
	return size
}

// scaleMax keeps sizes from overflowing.
const scaleMax = 10_000

// Require skips the test unless tr is enabled.
func (tr Tier) Require(t testing.TB) {
	t.Helper()
	if !tr.Enabled() {
		target := map[Tier]string{Basic: "test", Extended: "test-all", Soak: "soak", Real: "test-real"}[tr]
		t.Skipf("run `make %s`, or set PARLEY_TESTS=%s", target, tr)
	}
}

// Missing ends a test that lacks a prerequisite which tr promises. The test fails with err if tr is enabled, and is
// skipped otherwise.
func (tr Tier) Missing(t testing.TB, err error) {
	t.Helper()
	tr.Require(t)
	t.Fatal(err)
}
