//go:build js

// Command ui is the page's own program: it mounts the app of package web/app/browser. boot.js
// loads it.
package main

import "parley/web/app/browser"

func main() { browser.Run() }
