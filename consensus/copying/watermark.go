package copying

import "parley/consensus"

// raiseWatermark notes that the log has enough copies up to index i.
func (n *Node) raiseWatermark(i consensus.Index, out *consensus.Effects) {
	if n.opt.watermark && i > n.watermark {
		n.watermark = i
		n.saveWatermark(out)
	}
}

// saveWatermark writes the high watermark to the disk, if there is one.
func (n *Node) saveWatermark(out *consensus.Effects) {
	if n.watermark > 0 {
		out.Write = mark.AppendPair(out.Write, recordWatermark, uint32(n.watermark), 0)
	}
}

// truncateToWatermark: a node that restarts keeps only the entries up to its high watermark. It expects to get
// the others from the primary again. If the primary fails first, they are lost (KIP-101, scenario 1).
func (n *Node) truncateToWatermark(out *consensus.Effects) {
	if n.opt.watermark && n.watermark < n.lastIndex() {
		n.fire(out, ruleWatermark, 0, consensus.None, uint32(n.watermark), uint32(n.lastIndex()))
		n.removeFrom(out, n.watermark+1)
	}
}
