package scene

import (
	"slices"

	"parley/internal/sorting"
	"parley/web/render/model/view"
	"parley/web/render/picture"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/flow"
	"parley/web/render/picture/logs"
	"parley/web/render/text/wording"
)

// LegendRow is a row of the legend: a few words for a symbol, and a sentence about it.
type LegendRow struct{ Name, Label, Description string }

// legendOrder lists the symbols that the legend begins with.
var legendOrder = []string{"leads", "data", "unequal", "term", "timer", "quorum", "seeks", "down", "wall", "cut"}

// Legend explains each kind of symbol that the stage shows at a moment, and also those of the logs if withLogs is set.
func Legend(s *view.Scene, withLogs bool) (rows []LegendRow) {
	const w, h = 1000, 600 // large enough for every symbol to be drawn
	var symbols []picture.Symbol
	stage := NewStage(view.ResolveStage(s.Run, s.Stage))
	if stage == nil { // package cluster draws it
		symbols = new(cluster.Picture).Symbols(w, h, s)
	} else if f, ok := stage.(*flow.Picture); ok { // the other stages label what they draw
		symbols = f.Symbols(s)
	}
	rank := func(s picture.Symbol) int {
		if i := slices.Index(legendOrder, s.Name); i >= 0 {
			return i
		}
		return len(legendOrder)
	}
	sorting.StableFunc(symbols, func(a, b picture.Symbol) int { return rank(a) - rank(b) })
	if withLogs {
		symbols = append(symbols, new(logs.Logs).Symbols(w, h, s)...)
	}
	for _, symbol := range symbols {
		if !slices.ContainsFunc(rows, func(row LegendRow) bool { return row.Name == symbol.Name }) {
			label, description := wording.Symbol(s.Run, symbol.Name, symbol.Placeholders...)
			rows = append(rows, LegendRow{symbol.Name, label, description})
		}
	}
	return rows
}
