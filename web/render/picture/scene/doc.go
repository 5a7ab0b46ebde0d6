// Package scene arranges pictures. It draws them by name, lays them out in a figure, and builds their legend.
//
// Each picture is a package of its own (cluster, logs, timeline, scrubber, history) that imports no other picture. To add one,
// implement [picture.Picture] and add an entry to the table in parts.go: exports, posters and figure layouts read that
// table. A scenario may name the picture once it is in scenario.Views. To make it interactive, give it a
// surface.Surface, as cluster.NewPainter does. To let it replace the ring, implement [picture.Stage] and add it to
// scenario.Stages.
package scene
