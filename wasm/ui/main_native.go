//go:build !js

// Command ui is built for js/wasm only; this file lets native tools see the
// package.
package main

func main() { panic("ui runs in a browser: build it with GOOS=js GOARCH=wasm") }
