package tier

import (
	"errors"
	"fmt"
	"strings"
	"testing"
)

// recorder notes how a test would have ended. Only the first ending counts.
type recorder struct {
	testing.TB
	endings []string
}

func (r *recorder) Fatal(args ...any) { r.endings = append(r.endings, "fail: "+fmt.Sprint(args...)) }

func (r *recorder) Skipf(format string, args ...any) {
	r.endings = append(r.endings, "skip: "+fmt.Sprintf(format, args...))
}

func TestMissingFailsOnlyInAnEnabledTier(t *testing.T) {
	const fail, test, all, soak, servers = "fail: no site", "skip: run `make test`", "skip: run `make test-all`", "skip: run `make soak`", "skip: run `make test-real`"
	for selected, want := range map[string][4]string{
		"":         {test, all, soak, servers},
		"basic":    {fail, all, soak, servers},
		"extended": {fail, fail, soak, servers},
		"soak":     {fail, fail, fail, servers},
		"real":     {fail, fail, fail, fail},
	} {
		t.Setenv("PARLEY_TESTS", selected)
		for i, tr := range []Tier{Basic, Extended, Soak, Real} {
			r := &recorder{TB: t}
			tr.Missing(r, errors.New("no site"))
			if !strings.HasPrefix(r.endings[0], want[i]) {
				t.Errorf("PARLEY_TESTS=%s, tier %s: got %q, want %q", selected, tr, r.endings[0], want[i])
			}
		}
	}
}

func TestOnlyTheLowerTiersGetASample(t *testing.T) {
	for selected, want := range map[string]int{"": 20, "basic": 20, "extended": 200, "soak": 200} {
		t.Setenv("PARLEY_TESTS", selected)
		if got := Sample(20, 200); got != want {
			t.Errorf("PARLEY_TESTS=%s: got %d, want %d", selected, got, want)
		}
	}
}

func TestAnUnknownTierIsRefused(t *testing.T) {
	t.Setenv("PARLEY_TESTS", "all")
	defer func() {
		if recover() == nil {
			t.Error("a wrong name silently skips tests")
		}
	}()
	Extended.Enabled()
}

func (r *recorder) Log(...any) {}

func TestScaled(t *testing.T) {
	for _, c := range []struct {
		tier, factor string
		want         int // 0 for a failure
	}{
		{"", "", 10}, {"extended", "5", 10}, {"extended", "many", 10},
		{"soak", "", 200}, {"soak", "3", 600}, {"soak", "0.25", 50}, {"soak", "0.01", 10}, {"soak", "10000", 2_000_000},
		{"soak", "0", 0}, {"soak", "-1", 0}, {"soak", "10001", 0}, {"soak", "NaN", 0}, {"soak", "many", 0},
	} {
		t.Setenv("PARLEY_TESTS", c.tier)
		t.Setenv("PARLEY_SCALE", c.factor)
		r := &recorder{TB: t}
		got := Scaled(r, 10, 200)
		if len(r.endings) > 0 {
			got = 0
		}
		if got != c.want {
			t.Errorf("PARLEY_TESTS=%s PARLEY_SCALE=%s: got %d, want %d", c.tier, c.factor, got, c.want)
		}
	}
}
