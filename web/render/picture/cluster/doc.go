// Package cluster draws what all pictures of a cluster share: nodes, clients, the messages between them, and partitions.
// [Picture.Draw] lists the elements from back to front, and [Animate] writes a time range as an animated SVG. The run's
// [Presenter] chooses the [Layout], which positions the elements and draws the nodes' data.
// A lane is the path of messages in one direction, and a wall marks a partition.
package cluster
