package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// formatsByExtension has the format that each extension of -o selects.
var formatsByExtension = map[string]string{
	".svg": "svg", ".png": "png", ".gif": "gif", ".mmd": "mermaid", ".mermaid": "mermaid",
	".json": "json", ".jsonl": "json", ".html": formatPage, ".htm": formatPage,
}

// chooseFormat takes the format from -o or -dir. isGiven says whether -format was given too.
func (o *exportOptions) chooseFormat(isGiven bool) error {
	if o.outFile != "" && (o.dir != "" || o.name != "") {
		return errors.New("-o names the file, so it cannot be combined with -dir or -name")
	}
	if o.outFile == "-" { // standard output
		o.outFile = ""
	}

	implied := formatsByExtension[strings.ToLower(filepath.Ext(o.outFile))]
	switch {
	case isGiven && implied != "" && implied != o.Format:
		return fmt.Errorf("-format %s contradicts the extension of %s", o.Format, o.outFile)
	case isGiven:
	case implied != "":
		o.Format = implied
	case o.outFile != "":
		return fmt.Errorf("the extension of %s names no format; use .svg, .png, .gif, .mmd, .jsonl or .html, or pass -format", o.outFile)
	case o.dir != "":
		o.Format = formatPage
	}
	return nil
}

// writeResult writes an export to the file of -o, or else to standard output. A single file has no marker that could tell
// whether its user has edited it, so replacing it takes -replace.
func (o *exportOptions) writeResult(c *invocation, content []byte) error {
	if o.outFile == "" {
		_, err := c.stdout.Write(content)
		return err
	}

	if info, err := os.Stat(o.outFile); err == nil && info.Mode().IsRegular() && info.Size() > 0 && !o.replace {
		if old, _ := os.ReadFile(o.outFile); !bytes.Equal(old, content) {
			return wrongInput(fmt.Errorf("%s exists, so nothing was written; pass -replace to replace it, or choose another name", o.outFile))
		}
	}
	return os.WriteFile(o.outFile, content, 0o644)
}
