// Package inspect builds the tables that show a run in detail. Its functions take a view.Run and a moment, and keep no
// state.
//
//	inspect.go        the inspector for a message, link, entry or event; node.go: for a node, client or service
//	operations.go     client requests and their outcomes; clienthistory.go: the same as lanes, with a verdict
//	presenter.go      what a system decides: lost writes, and what a request is compared with
//	pseudocode.go     the pseudocode and its rules
//	overrides.go      nodes and links with their own settings
package inspect
