package tendermint

import (
	"parley/consensus"
	"parley/consensus/spec"
	"parley/internal/wire"
)

// The kinds of messages. The first three carry one statement of their sender, and have its term.
const (
	KindProposal  = consensus.KindEngine + iota // the proposer of a round proposes a block
	KindPrevote                                 // a node's first vote in a round
	KindPrecommit                               // its second vote
	KindCommand                                 // a node passes on the command of a client
	KindStatus                                  // a node sends a summary of the statements that it holds
	KindGossip                                  // a node passes on statements that the receiver lacks
)

// Limits of valid messages.
const (
	// BlockMax is the largest number of commands of a valid block.
	BlockMax = 32
	// heightMax is the last height. It leaves room for futureHeightsKept, so that no term overflows.
	heightMax = 1<<32/spec.RoundsPerHeight - 2*futureHeightsKept
	// listLengthMax bounds each list of a message.
	listLengthMax = 1 << 15
)

// messageBody is the content of every message, and of every record of a disk. Unused lists are empty.
type messageBody struct {
	statements []statement
	summaries  []summary
	commands   []consensus.Entry
}

// code encodes or decodes the body, depending on the direction of c.
func (body *messageBody) code(c *wire.Coder) {
	wire.List(c, &body.statements, listLengthMax, codeStatement)
	wire.List(c, &body.summaries, listLengthMax, func(c *wire.Coder, m *summary) {
		c.Uint32((*uint32)(&m.term))
		c.Uint32(&m.statementCount)
		c.Uint32(&m.hashSum)
	})
	wire.List(c, &body.commands, listLengthMax, codeEntry)
}

// codeStatement encodes or decodes a statement. A proposal carries its block, and a vote only the value.
func codeStatement(c *wire.Coder, s *statement) {
	c.Byte((*byte)(&s.kind))
	c.Byte((*byte)(&s.signer))
	c.Uint32((*uint32)(&s.term))
	if s.kind < KindProposal || s.kind > KindPrecommit || !isValidTerm(s.term) {
		c.Fail("it holds an invalid statement")
	}
	if s.kind != KindProposal {
		c.Uint32(&s.value.hash)
		c.Byte((*byte)(&s.value.client))
		c.Uint32(&s.value.seq)
		return
	}
	validRound := int64(s.validRound)
	c.Int64(&validRound)
	wire.List(c, &s.block, listLengthMax, codeEntry)
	if len(s.block) == 0 || validRound < noRound || validRound >= spec.RoundsPerHeight {
		c.Fail("it holds an invalid proposal")
	} else if c.Reading {
		s.validRound = int(validRound)
		s.setBlock(s.block)
	}
}

func codeEntry(c *wire.Coder, e *consensus.Entry) {
	c.Byte((*byte)(&e.Client))
	c.Uint32(&e.Seq)
	c.Bytes(&e.Command, consensus.CommandMax)
}

// isValidTerm reports whether a term has a valid height.
func isValidTerm(t consensus.Term) bool { return heightOf(t) >= 1 && heightOf(t) <= heightMax }

func (body *messageBody) encode() []byte {
	c := wire.Coder{Out: make([]byte, 0, 64)}
	body.code(&c)
	return c.Out
}

func decodeBody(b []byte) (body messageBody, ok bool) {
	c := wire.Coder{In: b, Reading: true}
	body.code(&c)
	c.End()
	return body, c.Problem == ""
}

// decodeMessage decodes a message, and checks that its content fits its kind.
func decodeMessage(m *consensus.Message) (body messageBody, ok bool) {
	if body, ok = decodeBody(m.Data); !ok || !isValidTerm(m.Term) {
		return body, false
	}
	switch m.Kind {
	case KindProposal, KindPrevote, KindPrecommit:
		return body, len(body.statements) == 1 && body.statements[0].matchesHeader(m)
	case KindCommand:
		return body, len(body.commands) == 1 && isCommand(&body.commands[0])
	}
	return body, m.Kind == KindStatus || m.Kind == KindGossip
}

// matchesHeader reports whether a message has the statement's kind and term, and comes from its signer.
func (s *statement) matchesHeader(m *consensus.Message) bool {
	return s.kind == m.Kind && s.signer == m.From && s.term == m.Term
}

// message returns the message in which the signer of a statement sends it. The receiver is not set.
func (s *statement) message() consensus.Message {
	flags := consensus.FlagYes
	if s.kind == KindProposal {
		flags = consensus.FlagPayload
	} else if s.value == nilValue {
		flags = consensus.FlagNo
	}
	body := messageBody{statements: []statement{*s}}
	return consensus.Message{From: s.signer, Kind: s.kind, Flags: flags, Term: s.term, Data: body.encode()}
}
