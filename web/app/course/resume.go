package course

import (
	"strconv"
	"strings"

	"parley/consensus"
	"parley/live/frame"
	"parley/web/app/player"
	"parley/web/app/share"
	"parley/web/app/workspace"
)

// A walkthrough is generated, so a history entry holds what it was made from: a line for each of these fields, and then the script.
const (
	savedKind    = iota // kindCaptions, kindViolation, or the reason for a stall
	savedStep           // from 1
	savedEnd            // up to which the run is computed, ns
	savedAddress        // of the link that the run was opened from, or ""
	savedScript
)

const kindCaptions, kindViolation = "captions", "violation"

// EncodeWalkthrough returns the text for ResumeWalkthrough, or "" if no walkthrough is open.
func (c *Course) EncodeWalkthrough() string {
	l := c.Lesson()
	if l == nil {
		return ""
	}

	var d *detour
	var kind string
	var end consensus.Time
	switch source := l.source.(type) {
	case *foundRun:
		d, kind, end = &source.detour, source.found.StallReason, source.found.End
		if source.found.ViolatesInvariant {
			kind = kindViolation
		}
	case *captions:
		d, kind, end = &source.detour, kindCaptions, source.markers[len(source.markers)-1].At
	default:
		return ""
	}

	return strings.Join([]string{kind, strconv.Itoa(l.StepIndex + 1), strconv.FormatInt(int64(end), 10), d.address, d.script}, "\n")
}

// ResumeWalkthrough opens a walkthrough again at its step. It reports whether saved holds one.
func (c *Course) ResumeWalkthrough(saved string) bool {
	fields := strings.SplitN(saved, "\n", savedScript+1)
	if len(fields) <= savedScript {
		return false
	}
	kind, scripts := fields[savedKind], fields[savedScript:]
	step, _ := strconv.Atoi(fields[savedStep])
	end, _ := strconv.ParseInt(fields[savedEnd], 10, 64)
	address, _, _ := strings.Cut(fields[savedAddress], share.StepParameter)

	c.ws.LeaveRun()
	switch goal := (&player.Goal{ComputeUntil: consensus.Time(end) + consensus.Second}); {
	case address != "" && kind == kindCaptions:
		c.ws.StartWithLink(address + "&t=m" + fields[savedStep])
	case address != "":
		c.ws.StartWithLink(address + share.StepParameter + fields[savedStep])
	case kind == kindCaptions:
		c.ws.ReplaceRunsThen(scripts, goal, func() { c.playCaptions(step - 1) })
	default:
		found := frame.Found{End: consensus.Time(end), ViolatesInvariant: kind == kindViolation, StallReason: kind}
		c.ws.OpenFound(scripts, goal, &workspace.FoundRun{Found: found, Step: step})
	}

	// The walkthrough finds the stored history by itself when it begins.
	c.ws.History.Clear()
	return true
}
