package scenario

import (
	"errors"
	"strconv"
	"strings"
)

// OwnEngine is the name of every engine that a visitor brings as a file. Setup.File says which file a run uses.
const OwnEngine = "own"

// FilesInTabs is the Setup.File of a live room in which each tab runs a file of its own. Scripts say "engine own tabs".
const FilesInTabs = 1<<64 - 1

// FormatFile returns the digest of a file as scripts have it: 16 hexadecimal digits.
func FormatFile(digest uint64) string {
	if digest == FilesInTabs {
		return "tabs"
	}
	digits := strconv.FormatUint(digest, 16)
	return strings.Repeat("0", 16-len(digits)) + digits
}

var errFile = errors.New("an own engine is named by the digest of its file: engine own 0123456789abcdef")

// parseFile reads what FormatFile returns.
func parseFile(word string) (uint64, error) {
	if word == FormatFile(FilesInTabs) {
		return FilesInTabs, nil
	}
	digest, err := strconv.ParseUint(word, 16, 64)
	if err != nil || len(word) != 16 {
		return 0, errFile
	}
	return digest, nil
}

// checkFile returns an error if an own engine has no file, or if another engine has one.
func (s *Setup) checkFile() error {
	if (s.Engine == OwnEngine) != (s.File != 0) {
		return errFile
	}
	return nil
}

// OwnAlgorithm returns the words that name the own engine with a digest in a script: "own 0123456789abcdef".
func OwnAlgorithm(digest uint64) string { return OwnEngine + " " + FormatFile(digest) }

// SplitAlgorithm splits a result of AlgorithmOf or OwnAlgorithm into the name of the engine and the digest of its file.
// The digest is 0 if there is no file.
func SplitAlgorithm(algorithm string) (engine string, file uint64) {
	engine, digits, _ := strings.Cut(algorithm, " ")
	file, _ = parseFile(digits)
	return engine, file
}

// EngineOf returns the engine that a script is for, without reading the rest of it.
func EngineOf(text string) string {
	engine, _ := SplitAlgorithm(AlgorithmOf(text))
	return engine
}

// FileOf returns the digest of the own engine that a script is for, or 0.
func FileOf(text string) uint64 {
	_, file := SplitAlgorithm(AlgorithmOf(text))
	return file
}
