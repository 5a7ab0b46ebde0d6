package replay

import "parley/consensus/phrase"

// Problem is the kind of an Error.
type Problem uint8

// The problems.
const (
	Cut       Problem = iota + 1 // the end is missing
	Altered                      // a part of it has changed
	Long                         // it is longer than allowed
	Codec                        // its first character is unknown
	Newer                        // a later version made it
	Malformed                    // its checksum is right, but not its content
	None                         // it is empty
)

// Error says why a link or a recording cannot be read or written.
type Error struct {
	Problem Problem
	Detail  string // the value that the message names, such as a length; may be empty
}

// Error returns a sentence without a full stop that says what is wrong and what to do.
func (e *Error) Error() string { return phrase.English(e.Phrase()) }

// Phrase returns the message for a translation.
func (e *Error) Phrase() string {
	switch e.Problem {
	case Cut:
		return "the end of the link is missing: copy the whole link; some programs cut long lines"
	case Altered:
		return "the link is damaged: some of its characters have changed"
	case Long:
		return phrase.Format("the recording is too long for a link ({1}): send it as a file", e.Detail)
	case Codec:
		return phrase.Format("the link begins with {1}: it is damaged, or it needs a later version of Parley", e.Detail)
	case Newer:
		return phrase.Format("this recording needs a later version of Parley, with {1}", e.Detail)
	case None:
		return "the link has no recording"
	}
	return phrase.Format("the recording is malformed: {1}", e.Detail)
}
