// Package article checks what the pages of authors say about runs: that each run is still the one that was
// recorded, and that each link leads to a moment that exists.
//
//	page.go     finds runs in a page
//	address.go  reads the addresses of runs
//	load.go     reads pages and asks sites, within bounds
//	crawl.go    reads the pages of a site
//	check.go    finds the mistakes of a page
//	replay.go   runs a recording again
package article
