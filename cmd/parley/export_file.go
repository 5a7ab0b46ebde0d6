package main

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"parley/server/picture/export"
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
func (o *exportOptions) writeResult(c *invocation, content export.File) error {
	if o.outFile == "" {
		return writeParts(c.stdout, content)
	}

	info, err := os.Stat(o.outFile)
	if err == nil && info.Mode().IsRegular() && info.Size() > 0 && !o.replace && !hasContent(o.outFile, content) {
		return wrongInput(fmt.Errorf("%s exists, so nothing was written; pass -replace to replace it, or choose another name", o.outFile))
	}

	file, err := os.OpenFile(o.outFile, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o644)
	if err != nil {
		return err
	}
	return cmp.Or(writeParts(file, content), file.Close())
}

func writeParts(out io.Writer, content export.File) error {
	for part := range content {
		if _, err := out.Write(part); err != nil {
			return err
		}
	}
	return nil
}

// hasContent reports whether a file can be read and equals content. It compares hashes, so that neither has to fit in memory.
func hasContent(name string, content export.File) bool {
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()

	old, wanted := sha256.New(), sha256.New()
	_, err = io.Copy(old, file)
	return err == nil && writeParts(wanted, content) == nil && bytes.Equal(old.Sum(nil), wanted.Sum(nil))
}
