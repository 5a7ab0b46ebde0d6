// Package timeline draws the Timeline, a space-time diagram of a run. A lane is the line of one node or client.
package timeline
