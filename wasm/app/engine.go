//go:build js

package main

import (
	"parley/live/tab"
	"parley/wasm/app/live"
	"parley/wasm/internal/webworker"
)

// runEngine runs a World in a Web Worker and never returns. Package runner handles the frames for a local run, and
// package live adds those for a room. Neither needs a browser: rooms.go and package webworker supply the parts that do.
func runEngine() {
	queue := webworker.NewQueue()
	w := live.New(webworker.Post, func(w *live.Worker) (tab.Platform, error) { return loadRoomScript(w, queue) })
	queue <- w.Ready
	queue.Serve(w.Receive)
}
