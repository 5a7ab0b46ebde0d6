// Package rows lays out a cluster so that its data is the subject. [Trays] shows each node's state machine. [Table] paints
// the cells, sets and markers that a system supplies. A system that places its nodes differently builds on [Base].
package rows
