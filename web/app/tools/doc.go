// Package tools holds the dialogs that test an algorithm, load a plugin and edit a script or the logs.
//
//	tools.go         their connection to the workspace
//	tests.go         random faults, the test suite and model checking
//	whatif.go        the same faults with other settings
//	seeds.go         a sweep over many seeds
//	plugin.go        loading and finding the files of plugins
//	script.go        editing the run as a script
//	logs.go          setting up the logs of a new run
//	homework.go      adding those logs to homework, as a problem
package tools
