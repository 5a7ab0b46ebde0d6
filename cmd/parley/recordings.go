package main

import (
	"context"
	"fmt"
	"io"
	"net/url"

	"parley/consensus/catalog"
	"parley/consensus/catalog/library"
	"parley/consensus/sim/replay"
	"parley/consensus/sim/replay/rerun"
	"parley/consensus/sim/scenario"
)

const replayUsage = `Replays a recording and reports whether the result matches it. LINK is a link to a run, or the part of
it after the #. A short link (https://parley.example/s/ID) is fetched from its site. FILE contains such
a link, the text of a recording, or the JSON that parley run prints; - is standard input.

exit status: 0 the run matches, 2 the recording is invalid or has too many events, 3 the run matches and
violates an invariant, 4 the run does not match, 5 the run matches and its linearizability is unknown
`

const linkUsage = `Converts a recording: prints the text for a link, or the link for a text or for the JSON that parley run
prints. For a built-in scenario, such as raft-figure-8, it prints the script. To record a script,
use parley run FILE -format link. The text of an exported page begins with its line "figure".
`

const scenariosUsage = `Lists the built-in scenarios by name. parley link NAME prints a scenario's script, and /#s=NAME
opens it on the site.
`

// replayCommand runs a recording again, and prints whether it gives the recorded run.
func replayCommand(ctx context.Context, c *invocation) error {
	s, err := c.readOneSource(ctx)
	if err != nil {
		return err
	}
	if !s.isRecorded {
		return notRecordedError(s)
	}
	state, text, err := verifyRecording(ctx, &s.recording, defaultEventLimit)
	if err != nil {
		return err
	}
	fmt.Fprintln(c.stdout, text)
	switch state {
	case rerun.Differs:
		return &exitError{status: statusDiffers}
	case rerun.Stopped:
		return &exitError{status: statusUsage}
	}
	s.recording.Script.Duration = s.recording.End
	// verifyRecording does not check the invariants, so run the script once more. It may be incomplete, as it was when
	// it was recorded.
	_, err = runAndPrint(ctx, s, s.recording.Script, "text", io.Discard, c.stderr)
	return err
}

// notRecordedError refuses a script where a recording is needed.
func notRecordedError(s *source) error {
	return wrongInput(fmt.Errorf("%s is a script, not a recording; record it with parley run FILE -format link", s.displayName))
}

// linkCommand converts a recording from a link to text, or from text to a link.
func linkCommand(ctx context.Context, c *invocation) error {
	s, err := c.readOneSource(ctx)
	var text string
	switch {
	case err != nil:
		return err
	case s.isLink && s.isRecorded:
		text = s.recording.TextFor(catalog.Known())
	case s.isLink:
		_, text, _ = library.Find(s.address.Scenario)
	case !s.isRecorded:
		return notRecordedError(s)
	default:
		code, err := s.recording.Link()
		if err != nil {
			return wrongInput(err)
		}
		text = replay.Address{Code: code}.String() + "\n"
	}
	if s.page != nil {
		look, _ := url.QueryUnescape(s.look.Query().Encode())
		text = scenario.FigureLine("name="+s.figureName+"&"+look) + text
	}
	_, err = io.WriteString(c.stdout, text)
	return err
}

// scenariosCommand lists the scenarios of the library.
func scenariosCommand(_ context.Context, c *invocation) error {
	for _, e := range library.All() {
		fmt.Fprintf(c.stdout, "%-22s %s\n    %s\n", e.Name, e.Title, e.Summary)
	}
	return nil
}
