package standard

import (
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/web/render/model/view"
	"parley/web/render/picture/cluster"
	"parley/web/render/picture/ring"
	"parley/web/render/picture/rows"
)

// Plan returns the trays for the stage of rows, and the ring for any other.
func (Presenter) Plan(s *view.Scene, _ *trace.State) cluster.Plan {
	if s.Stage == scenario.StageRows {
		return rows.Trays(s.Run)
	}
	return ring.Plan{}
}
