package poster

import (
	"errors"
	"fmt"
	"testing"

	"parley/server/scripttest"
)

// Whatever a script does, it has a picture, unless that costs too much.
func TestExtremeScripts(t *testing.T) {
	budget := ServerBudget
	budget.Events = 20_000
	for seed := range uint64(40) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			script := scripttest.Extreme(seed)
			look := Options{Moment: "2s", View: []string{"ring", "logs", "diagram"}[seed%3]}
			if _, err := Draw(t.Context(), parse(t, script), look, budget); err != nil && !errors.Is(err, ErrBudget) {
				t.Errorf("%v\n%s", err, script)
			}
		})
	}
}
