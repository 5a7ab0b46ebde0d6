// Package rows lays out a cluster so that its data is the subject. [Trays] shows each node's state machine. [Table] paints
// the cells, sets and markers that a system supplies. A system that places its nodes differently builds on [Base].
//
// In Trays, an item has the same place in every row. It is solid once applied, tinted while it is only in the log, and gray
// if it is unchanged or has been fetched. With Raft and primary-backup, an acknowledged write that a node lacks is dashed:
// red at a leader, or when no node has it. A row holds two to four items, missed and recent ones first, and "+2" counts the
// rest. The items come from the state machine's Summary. Two optional interfaces of package machine make it a pipeline, and
// its clients services instead of people. A client keeps the operations of the latest anomaly in view. With quorum
// replication, two outlines show the replicas that the last write and the following read have counted.
package rows
