package replay

import "parley/internal/phrase"

// Problem is the kind of an Error.
type Problem uint8

// The problems that a link or a recording can have.
const (
	Truncated Problem = iota + 1 // the end of the link is missing
	Altered                      // some characters of the link have changed
	TooLong
	UnknownEncoding // the first character, the version of the encoding, is unknown
	TooNew          // a later version of Parley made the recording
	Malformed       // the checksum is right, but the content is invalid, at least for this version
	Empty
)

// Error describes why a link or a recording cannot be read or written.
type Error struct {
	Problem Problem
	Detail  string // the value that the message names, such as a length; may be empty
}

// Error returns the problem and its remedy in English, without a full stop.
func (e *Error) Error() string { return phrase.English(e.Phrase()) }

// Phrase returns the message in a form that can be translated; see package phrase.
func (e *Error) Phrase() string {
	switch e.Problem {
	case Truncated:
		return "the link is truncated: copy the whole link; some programs cut off long lines"
	case Altered:
		return "the link is corrupt: some of its characters have changed"
	case TooLong:
		return phrase.Format("the recording is too long for a link ({1}): send it as a file", e.Detail)
	case UnknownEncoding:
		return phrase.Format("the link starts with {1}: it is corrupt, or needs a later version of Parley", e.Detail)
	case TooNew:
		return phrase.Format("this recording needs a later version of Parley, with {1}", e.Detail)
	case Empty:
		return "the link has no recording"
	}

	// The link arrived intact, so it most likely uses something that was added after this version.
	return phrase.Format("this link may need a later version of Parley: {1}", e.Detail)
}
