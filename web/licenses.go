// Package web embeds the list of licenses, so that a program can print it without a built site.
package web

import _ "embed"

// Licenses has the licenses of Parley and of everything that it contains.
//
//go:embed static/root/licenses.txt
var Licenses string
