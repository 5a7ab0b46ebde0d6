package main

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// sizeBudgets are the largest allowed sizes of assets in bytes, compressed with brotli. Visitors wait for these
// downloads: look for unnecessary imports before you raise one. New features must fit into the budget of app.wasm,
// the first download; what few visitors need belongs in tools.wasm.
// Each leaves a little to spare, for the longer module path after .ci/rename-module or a patch release of Go.
var sizeBudgets = map[string]int{
	"app.wasm":   2_754_000,
	"tools.wasm": 2_535_000, // only for testing, exports, grading, experiments and rooms without a relay
}

// fileBytesMax is Cloudflare's limit for one uncompressed file, on Workers and on Pages.
const fileBytesMax = 25 << 20

// hashPart matches the hash in the name of an asset, and the extension after it.
var hashPart = regexp.MustCompile(`\.[0-9a-f]{12}(\.[^.]*)?$`)

// assetName undoes withHash for a path of the site.
func assetName(p string) string {
	name, ok := strings.CutPrefix(p, "assets/")
	if !ok {
		return p
	}
	return hashPart.ReplaceAllString(name, "$1")
}

// sizeTable returns a table of the sizes of the files. The error names the budgets and limits that are exceeded, and
// the budgets whose file was not built.
func sizeTable(files []builtFile) (string, error) {
	var b strings.Builder
	var problems []error
	fmt.Fprintf(&b, "%-28s %10s %10s %10s\n", "file", "bytes", "brotli", "budget")

	wasBuilt := map[string]bool{}
	totalPlain, totalCompressed := 0, 0
	for _, f := range files {
		name := assetName(f.Path)
		compressed := len(f.Content)
		if f.Brotli != nil {
			compressed = len(f.Brotli)
		}

		if len(f.Content) > fileBytesMax {
			problems = append(problems, fmt.Errorf(
				"%s is %d bytes uncompressed, %d above Cloudflare's limit for one file", name, len(f.Content), len(f.Content)-fileBytesMax))
		}

		budget, hasBudget := sizeBudgets[name]
		budgetColumn := ""
		if hasBudget {
			wasBuilt[name] = true
			budgetColumn = fmt.Sprint(budget)
			if compressed > budget {
				problems = append(problems, fmt.Errorf(
					"%s is %d bytes with brotli, %d above its budget of %d: look for packages that it need not import",
					name, compressed, compressed-budget, budget))
			}
		}

		fmt.Fprintf(&b, "%-28s %10d %10d %10s\n", name, len(f.Content), compressed, budgetColumn)
		totalPlain += len(f.Content)
		totalCompressed += compressed
	}
	fmt.Fprintf(&b, "%-28s %10d %10d\n", "all", totalPlain, totalCompressed)

	for _, name := range sortedKeys(sizeBudgets) {
		if !wasBuilt[name] {
			problems = append(problems, fmt.Errorf("%s has a budget, but was not built", name))
		}
	}
	return b.String(), errors.Join(problems...)
}
