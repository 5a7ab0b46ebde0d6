package replay

import (
	"slices"

	"parley/consensus/sim/scenario"
	"parley/internal/wire"
)

// ReadText is ReadTextFor without a catalog, for the canonical text of recordings whose engines need not exist.
func ReadText(text string) (Recording, bool, error) { return readText(text, scenario.ParseCanonical) }

// Binary is the binary form, for tests outside.
func Binary(r *Recording) (head, body, noise []byte) { return r.encodeBinary() }

// DecodeBinary reads it.
func DecodeBinary(head, body, noise []byte) (Recording, error) {
	r, rest, err := decodeHead(head)
	if err == nil && len(rest) > 0 {
		err = &Error{Malformed, "the head goes on"}
	}
	if err == nil {
		err = r.decodeBody(body, noise)
	}
	return r, err
}

// Newest is the code with the World's epoch after the last one that is known.
func Newest(code string) string {
	packed, err := decodeCode(code)
	if err != nil {
		panic(err)
	}
	packed[len("_raft_")] = byte(WorldEpochs) + 1
	return encodeCode(packed)
}

// Unchecked is the code of a recording that need not be valid. It ends where the coder finds a problem.
func Unchecked(r *Recording) string {
	var head wire.Coder
	var c coder
	r.codeHead(&head)
	r.codeBody(&c)
	return encodeCode(slices.Concat(head.Out, deflate(c.Out), c.noise.bytes))
}
