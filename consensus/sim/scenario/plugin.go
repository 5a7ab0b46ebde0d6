package scenario

import (
	"errors"
	"strconv"
	"strings"
)

// PluginEngine is the name of every engine that a user supplies as a WebAssembly file. Setup.File identifies the file.
const PluginEngine = "own"

const digestHexDigits = 16

// FormatFileDigest returns the digest of a file as it is written in a script: 16 hexadecimal digits.
func FormatFileDigest(digest uint64) string {
	digits := strconv.FormatUint(digest, 16)
	return strings.Repeat("0", digestHexDigits-len(digits)) + digits
}

var errFileDigest = errors.New("a plugin is identified by its file's digest: engine own 0123456789abcdef")

// parseFileDigest is the inverse of FormatFileDigest.
func parseFileDigest(word string) (uint64, error) {
	digest, err := strconv.ParseUint(word, 16, 64)
	if err != nil || len(word) != digestHexDigits {
		return 0, errFileDigest
	}
	return digest, nil
}

// checkFileDigest returns an error if a plugin has no file, or if another engine has one.
func (s *Setup) checkFileDigest() error {
	if (s.Engine == PluginEngine) != (s.File != 0) {
		return errFileDigest
	}
	return nil
}

// PluginAlgorithm returns the words that name the plugin with a digest in a script: "own 0123456789abcdef".
func PluginAlgorithm(digest uint64) string { return PluginEngine + " " + FormatFileDigest(digest) }

// SplitAlgorithm splits a result of AlgorithmOf or PluginAlgorithm into the name of the engine and the digest of its file.
// The digest is 0 if there is no file.
func SplitAlgorithm(algorithm string) (engine string, digest uint64) {
	engine, digits, _ := strings.Cut(algorithm, " ")
	digest, _ = parseFileDigest(digits)
	return engine, digest
}

// EngineOf returns the engine that a script is for, without parsing the whole script.
func EngineOf(text string) string {
	engine, _ := SplitAlgorithm(AlgorithmOf(text))
	return engine
}

// FileDigestOf returns the digest of the plugin that a script is for, or 0.
func FileDigestOf(text string) uint64 {
	_, digest := SplitAlgorithm(AlgorithmOf(text))
	return digest
}
