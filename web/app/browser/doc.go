// Package browser connects the page to the browser: its events, its storage, its address bar and its workers.
//
//	loop_js.go       the start, the animation loop, and when components are rendered
//	surfaces_js.go   the surfaces on which package scene draws the animations
//	popover_js.go    the position of the popover, and the focus of dialogs
//	scroll_js.go     scrolls changed content into view
//	clicks_js.go     double clicks
//	continue_js.go   a second press of Continue
//	keys_js.go       the keyboard
//	worker_js.go     the Web Workers that run Worlds
//	storage_js.go    the storage that survives a reload
//	address_js.go    the address bar and its history
//	platform_js.go    the clipboard, files, the server, other tabs
//	figure_js.go     the page in an iframe of an article
package browser
