package raster

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"parley/consensus/catalog"
	"parley/consensus/sim/scenario"
	"parley/internal/scripttest"
	"parley/server/picture/poster"
)

// Whatever a script does, its card costs about as much as any other.
func TestExtremeScripts(t *testing.T) {
	t.Run("a message that is under way for an hour", func(t *testing.T) {
		script := "nodes 2\nclients 0\nat 1ms timeout n1\n" + strings.Repeat("at 10ms hold 1 60s\n", 59) + "at 20ms crash n1\nat 20ms pause n2 3600s\n"
		if err := checkCard(t, script, poster.Options{Moment: "3400s", View: "timeline"}); err != nil {
			t.Error(err)
		}
	})
	for seed := range uint64(15) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			script, look := scripttest.Extreme(seed), poster.Options{Moment: "2s", View: []string{"ring", "logs", "timeline"}[seed%3]}
			if err := checkCard(t, script, look); err != nil && !errors.Is(err, poster.ErrBudget) {
				t.Errorf("%v\n%s", err, script)
			}
		})
	}
}

// checkCard draws the card of a script. It returns an error if that fails or takes much memory.
func checkCard(t *testing.T, text string, look poster.Options) error {
	script, err := scenario.ParseFor(text, catalog.Known())
	if err != nil {
		return err
	}
	m, err := poster.FindMoment(t.Context(), &script, look, poster.ServerBudget)
	if err != nil {
		return err
	}
	HasGlyphs("中") // the fonts are loaded once
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err = Card(m, "A run")
	runtime.ReadMemStats(&after)
	if size := (after.TotalAlloc - before.TotalAlloc) >> 20; size > 64 {
		return fmt.Errorf("the card takes %d MiB", size)
	}
	return err
}
