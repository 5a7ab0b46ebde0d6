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
	const fail, test, all, soak = "fail: no site", "skip: run `make test`", "skip: run `make test-all`", "skip: run `make soak`"
	for selected, want := range map[string][3]string{
		"":         {test, all, soak},
		"basic":    {fail, all, soak},
		"extended": {fail, fail, soak},
		"soak":     {fail, fail, fail},
	} {
		t.Setenv("PARLEY_TESTS", selected)
		for i, tr := range []Tier{Basic, Extended, Soak} {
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
