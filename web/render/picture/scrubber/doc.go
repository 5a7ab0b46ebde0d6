// Package scrubber draws the strip that shows the whole run and lets a visitor seek in it.
package scrubber
