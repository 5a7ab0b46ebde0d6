package scenario

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"parley/consensus"
)

// ShownNodesMax is the largest cluster that the page and a live room can show. The command line runs up to
// consensus.NodesMax nodes.
const ShownNodesMax = 10

// Views are the parts of the page that a URL or an embedded figure can select, in their order on the page.
var Views = []string{"ring", "logs", "timeline", "flow", "rows", "spans", "chain", "cache", "node", "feed", "inspector", "pseudocode"}

// A Stage is one of the Views that show the cluster. They share the ring's place on the page. The zero value means that
// none has been chosen.
type Stage string

// The stages.
const (
	StageRing  Stage = "ring"
	StageFlow  Stage = "flow"
	StageRows  Stage = "rows"
	StageSpans Stage = "spans"
	StageChain Stage = "chain"
	StageCache Stage = "cache"
	StageNode  Stage = "node" // what N1 knows; see NodeStage for other nodes
)

// Stages lists the stages.
var Stages = []Stage{StageRing, StageFlow, StageRows, StageSpans, StageChain, StageCache, StageNode}

// NodeStage returns the stage that shows what a node knows.
func NodeStage(id consensus.NodeID) Stage { return StageNode + Stage(strconv.Itoa(int(id))) }

// IsStage reports whether name is one of Stages, or a [NodeStage].
func IsStage(name string) bool {
	return slices.Contains(Stages, Stage(name)) || Stage(name).Viewpoint() != consensus.None
}

// BaseView returns the name under which Views lists a view: "node" for a [NodeStage], and otherwise name itself.
func BaseView(name string) string {
	if Stage(name).Viewpoint() != consensus.None {
		return string(StageNode)
	}
	return name
}

// Viewpoint returns the node whose knowledge a stage shows: N3 for "node3", N1 for "node", and None for other stages.
func (s Stage) Viewpoint() consensus.NodeID {
	if number, ok := strings.CutPrefix(string(s), string(StageNode)); ok {
		if n, err := strconv.ParseUint(cmp.Or(number, "1"), 10, 8); err == nil && n <= consensus.NodesMax {
			return consensus.NodeID(n)
		}
	}
	return consensus.None
}

// LinkParameter returns the part of a link that selects a stage, such as "&view=rows". The ring needs none.
func (s Stage) LinkParameter() string {
	if s == "" || s == StageRing {
		return ""
	}
	return "&view=" + string(s)
}

// SplitViews splits a comma-separated list of Views into the places that they fill, with "ring" for any stage. It also
// returns the first stage that replaces the ring, or else StageRing. An empty list means the ring alone.
func SplitViews(list string) (places []string, stage Stage) {
	places = strings.Split(cmp.Or(list, "ring"), ",")
	stage = StageRing
	for i, name := range places {
		if !IsStage(name) {
			continue
		}
		places[i] = "ring"
		if stage == StageRing {
			stage = Stage(name)
		}
	}
	return places, stage
}
