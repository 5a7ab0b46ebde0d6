// Package guest runs an engine from outside, which is one file of WebAssembly, as a consensus.Engine. The page calls
// it an own engine. docs/engines.md is the manual for its authors, and imports.go has the functions that it can call.
//
// All rules are in this package: what an engine may import, how much memory and work it may use, and what its calls
// mean. A [Runtime] only executes code. So a run is the same with wazero (package server/wasmhost) and in a browser.
//
// Before a file runs, [Load] adds a limit to its memory and a counter to its loops and functions. An engine that
// traps, or breaks a rule of an import, has crashed. A step that uses up the counter ends the run.
//
// A node is cloned without its memory. Its steps are on a tape, which all clones share. A clone that gets the same
// inputs reads its effects from the tape. One that gets another input starts the engine again and repeats the
// earlier inputs.
//
//	module.go   Runtime, Load, and the instances that are kept
//	binary.go   reads the file, and adds the limits
//	lengths.go  checks the lengths in the sections that need no change
//	code.go     adds the counter to one function
//	engine.go   the Engine, and its tape
//	process.go  one running instance
//	imports.go  the functions of the module "parley"
//	wasi.go     the functions of WASI
//	notes.go    turns the states that an engine reports into notes
//	remote.go   checks the effects of an engine that runs in a stranger's tab
//	inspect.go  describes states and messages for the inspector
package guest
