// Package ring lays out a cluster on a circle, with a card beside each node and a shade around each quorum.
package ring
