package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"

	"parley/consensus"
	"parley/consensus/journal"
	"parley/consensus/registry"
	"parley/consensus/replay"
	"parley/consensus/replay/rerun"
	"parley/consensus/scenario"
	"parley/consensus/scenario/library"
	"parley/server/article"
	"parley/server/links"
)

// source is what a LINK|FILE on the command line holds: a recording or a script.
type source struct {
	name     string // for messages
	rec      replay.Recording
	recorded bool           // rec is a recording with digests, not only a script
	linked   bool           // it was a link
	address  replay.Address // of a link
	look     links.Look     // how a link asks for the run to be shown
}

// end returns the time until which the source runs.
func (s *source) end() consensus.Time {
	if s.recorded {
		return s.rec.End
	}
	return s.rec.Script.End()
}

// scriptError says what is wrong with a script, and where.
type scriptError struct {
	file string
	err  error
}

// Error returns "FILE:LINE: what is wrong", without the line if it is not known.
func (e *scriptError) Error() string {
	var at *scenario.Error
	if errors.As(e.err, &at) && at.Line > 0 {
		return fmt.Sprintf("%s:%d: %v", e.file, at.Line, &scenario.Error{Text: at.Text, Why: at.Why})
	}
	return e.file + ": " + e.err.Error()
}

// sources reads the LINK|FILE after the flags. If several is set, there may be more than one.
func (c *call) sources(ctx context.Context, several bool) (all []*source, err error) {
	switch n := c.flags.NArg(); {
	case n == 0:
		return nil, wrongUsage(errors.New("takes a LINK or a FILE"))
	case n > 1 && !several:
		return nil, wrongUsage(fmt.Errorf("takes one LINK or FILE, behind its flags, and not %q too", c.flags.Arg(1)))
	}
	for _, arg := range c.flags.Args() {
		s, err := c.readSource(ctx, arg, "")
		if err != nil {
			return nil, err
		}
		all = append(all, s)
	}
	return all, nil
}

// onlySource reads the one LINK|FILE after the flags.
func (c *call) onlySource(ctx context.Context) (*source, error) {
	all, err := c.sources(ctx, false)
	if err != nil {
		return nil, err
	}
	return all[0], nil
}

// readSource reads a link, or a file with a link, a script, a recording or a journal. If engine is not empty, it will
// replace the engine that a script names.
func (c *call) readSource(ctx context.Context, arg, engine string) (*source, error) {
	s := &source{name: "the link"}
	content := []byte(arg)
	if !isLink(arg) {
		var err error
		if s.name, content, err = c.readFile(arg); err != nil {
			return nil, fmt.Errorf("cannot read %s: %w", s.name, withoutPath(err))
		}
	}
	var err error
	text := scenario.TrimByteOrderMark(string(content))
	switch trimmed := strings.TrimSpace(text); {
	case strings.HasPrefix(trimmed, "{"):
		err = s.readJournal([]byte(text))
	case isLink(trimmed):
		err = s.readLink(ctx, trimmed)
	case engine != "" && engine != scenario.EngineOf(text):
		s.rec, s.recorded, err = replay.ReadText(text)
	default:
		s.rec, s.recorded, err = replay.ReadTextFor(text, registry.Known())
	}
	if err != nil {
		return nil, wrongInput(&scriptError{s.name, err})
	}
	if engine == "" {
		registry.Pin(&s.rec.Script.Setup, s.rec.Epochs)
	}
	return s, nil
}

// readFile returns the name of a file for messages, and its content; - is standard input. If the file is too long, it
// reads just enough for the parser to refuse it.
func (c *call) readFile(name string) (title string, content []byte, err error) {
	title, from := "standard input", c.stdin
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return name, nil, err
		}
		defer f.Close()
		title, from = name, f
	}
	content, err = io.ReadAll(io.LimitReader(from, 2*replay.TextMax))
	if err == nil && bytes.Contains(content[:min(len(content), 4)], []byte("{")) { // a journal is far longer than a script
		content, err = io.ReadAll(io.LimitReader(io.MultiReader(bytes.NewReader(content), from), journal.SizeMax+1))
	}
	return title, content, err
}

// isLink reports whether a text is a link of any kind, or the code of one. Other texts are scripts or names of files.
func isLink(text string) bool {
	if strings.ContainsFunc(text, unicode.IsSpace) {
		return false
	}
	_, isAddress := article.ParseAddress(text)
	isCode := len(text) >= codeMin && unicode.IsDigit(rune(text[0])) && !strings.ContainsAny(text, "./")
	return isAddress || isCode || strings.Contains(text, "#")
}

// codeMin is the length from which a word that begins with a digit counts as the code of a link.
const codeMin = 16

// readLink reads a link of any kind. It looks up a short link at its site.
func (s *source) readLink(ctx context.Context, link string) (err error) {
	s.linked = true
	if a, ok := article.ParseAddress(link); ok {
		if s.look, err = links.ParseLook(a.Look); err != nil {
			return err
		}
		if link, err = a.Resolve(ctx); err != nil {
			return err
		}
	}
	if s.address, err = replay.ParseAddress(link); err != nil {
		return err
	}
	s.look = s.look.Or(s.address)
	if name := s.address.Scenario; name != "" {
		var ok bool
		if s.rec.Script, ok = library.Script(name, registry.Known()); !ok {
			return fmt.Errorf("there is no scenario %q (see `parley scenarios`)", name)
		}
		return nil
	}
	s.recorded = true
	s.rec, err = replay.ReadLink(s.address.Code)
	return err
}

// readJournal makes a recording of the JSON that parley run prints. A journal has no digests of single actions, so those
// come from this program. The epoch and the digest of the whole run are the journal's, and verify compares them.
func (s *source) readJournal(content []byte) error {
	j, err := journal.Read(content, func(engine string) *consensus.Protocol {
		a, _ := registry.Algorithm(engine) // Read reports an engine that is missing
		return a.Protocol
	})
	if err == nil {
		err = j.Check()
	}
	if err != nil {
		return err
	}
	script, err := scenario.ParseFor(j.Script, registry.Known())
	if err != nil {
		return fmt.Errorf("its script: %v", err) // not wrapped, since the script's line is not a line of the file
	}
	s.rec, err = record(script, j.End.Time)
	s.rec.Epochs.Engine, s.rec.Digest, s.recorded = j.Epoch, j.Digest, true
	return err
}

// record runs a script until a time, and returns the recording.
func record(script scenario.Script, end consensus.Time) (replay.Recording, error) {
	config, err := registry.Config(script.Setup)
	if err != nil {
		return replay.Recording{}, err
	}
	return rerun.Record(script, config, end, 0)
}

// linkOf runs a script to its end, and returns its link without the address of a site.
func linkOf(script scenario.Script) (string, error) {
	rec, err := record(script, script.For)
	if err != nil {
		return "", err
	}
	code, err := rec.Link()
	return replay.Address{Code: code}.String(), err
}

// verify runs a recording again, up to the given number of events (0: as many as a run can have). It returns
// whether the run is the recorded one, as a state and as a sentence.
func verify(ctx context.Context, rec *replay.Recording, events int) (rerun.State, string, error) {
	verdict, present, err := article.Replay(ctx, rec, events)
	if err != nil {
		return 0, "", wrongInput(err)
	}
	if verdict.State == rerun.Running {
		return 0, "", fmt.Errorf("stopped at %s of %s", verdict.At, rec.End)
	}
	text := verdict.Sentence()
	if present != rec.Epochs {
		text += fmt.Sprintf("; it was recorded with %s, and this program has %s", rec.Epochs, present)
	}
	return verdict.State, text, nil
}
