package main

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"parley/consensus/lab/verdict"
	"parley/internal/phrase"
)

// exitErrorOf returns nil if a run has passed, and otherwise an error with statusViolated or statusUnknown.
func exitErrorOf(v *verdict.Verdict) error {
	switch v.Status() {
	case verdict.Passed:
		return nil
	case verdict.Unknown:
		text := cmp.Or(describeUnknown(v), "recovery is unknown: "+phrase.English(v.Recovery.Why))
		return &exitError{status: statusUnknown, err: errors.New(text)}
	}
	var err error
	if text := describeViolations(v); text != "" {
		err = errors.New(text)
	}
	if wrong := v.FirstWrongResponse(); wrong != nil {
		err = errors.Join(err, fmt.Errorf("at %s, in event %d, a client got a response that a single copy of the data could not give (%s)",
			v.ResponseTime(wrong.ResponseEvent), wrong.ResponseEvent, describeAnomaly(wrong.Kind.String(), wrong.IsAllowed)))
	}
	if v.Recovery.IsViolation {
		err = errors.Join(err, fmt.Errorf("recovery: %s", v.Probe))
	}
	return &exitError{status: statusViolated, err: err}
}

// describeViolations says what the run itself has violated, as opposed to the copy that was probed, or returns "".
func describeViolations(v *verdict.Verdict) string {
	switch {
	case v.Invariants.IsViolation:
		return "the run violates " + strings.Join(v.BrokenNames(), ", ")
	case v.Writes.IsViolation:
		return phrase.English(v.Writes.Why)
	case v.Responses.IsViolation:
		return phrase.English(v.Responses.Why)
	}
	return ""
}

// describeUnknown says which check of the run itself could not decide and why, or returns "".
func describeUnknown(v *verdict.Verdict) string {
	switch verdict.Unknown {
	case v.Responses.Status:
		return "linearizability is unknown: " + phrase.English(v.Responses.Why)
	case v.Writes.Status:
		return "durability is unknown: " + phrase.English(v.Writes.Why)
	}
	return ""
}
