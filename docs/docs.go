// Package docs holds the manual, which the site shows at /docs. The program prints some of it as help.
package docs

import "embed"

// Files has NAME.md for each page /docs/NAME, and README.md for the index. NAME.zh.md translates a page if it has
// as many headings, and otherwise introduces it.
// Links are relative paths of files in the repository, and the site publishes those files too. Raw HTML is not rendered.
//
//go:embed [^.]*.md
var Files embed.FS

// Scripts describes the language of scripts.
//
//go:embed scripts.md
var Scripts string

// Experiments describes the language of sweeps, which run a script with many settings.
//
//go:embed experiments.md
var Experiments string

// Engines describes the interface for engines that users write themselves.
//
//go:embed plugins.md
var Engines string
