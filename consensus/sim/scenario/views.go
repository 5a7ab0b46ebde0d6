package scenario

// ShownNodesMax is the largest cluster that the page and a live room can show. The command line runs up to
// consensus.NodesMax nodes.
const ShownNodesMax = 10

// Views are the parts of the page that a URL or an embedded figure can select, in their order on the page.
var Views = []string{"ring", "logs", "diagram", "feed", "inspector", "pseudocode"}
