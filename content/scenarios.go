package content

import "embed"

// Scenarios holds the scripts of the scenario library, as scenarios/NAME.txt.
//
//go:embed scenarios/*.txt
var Scenarios embed.FS
