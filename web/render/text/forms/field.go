package forms

import (
	"errors"
	"strconv"
	"strings"

	"parley/consensus"
	"parley/consensus/machine"
	"parley/consensus/sim/scenario"
	"parley/web/render/model/view"
	"parley/web/render/text/wording"
	"parley/web/texts"
)

// valueNormalizer removes the spaces from a typed value, and replaces µ with u and a decimal comma with a point.
var valueNormalizer = strings.NewReplacer(" ", "", "\u00a0", "", wording.ThinSpace, "", "µ", "u", "μ", "u", ",", ".")

// withShownUnit gives a bare number the unit in which its field shows the current duration.
func withShownUnit(text string, current int64) string {
	const digits = "0123456789."
	if text == "" || strings.Trim(text, digits) != "" {
		return text
	}
	shown := scenario.FormatSpan(consensus.Duration(current))
	return text + strings.TrimLeft(shown, digits)
}

// ParseParameter is like scenario.ParseParameter, but accepts spaces and decimal commas, and returns errors in lang.
// A duration without a unit takes that of the current value.
func ParseParameter(lang *texts.Language, d scenario.Parameter, text string, current int64) (int64, error) {
	if d == scenario.Bandwidth && strings.TrimSpace(text) == wording.FormatParameter(lang, d, 0) {
		return 0, nil
	}

	info := d.Info()
	text = valueNormalizer.Replace(text)
	if info.Unit == scenario.UnitDuration {
		text = withShownUnit(text, current)
	}
	v, err := scenario.ParseParameter(d, text)
	if err == nil {
		return v, nil
	}

	label, _ := wording.ParameterLabel(lang, d)
	args := []string{"what", label, "min", wording.FormatParameter(lang, d, info.Min), "max", wording.FormatParameter(lang, d, info.Max)}
	switch info.Unit {
	case scenario.UnitShare:
		return 0, errors.New(lang.Get("form.share-wrong", args...))
	case scenario.UnitRate:
		return 0, errors.New(lang.Get("form.rate-wrong", args...))
	case scenario.UnitBandwidth:
		return 0, errors.New(lang.Get("form.speed-wrong", args...))
	case scenario.UnitChoice:
		return 0, errors.New(lang.Get("form.choice-wrong", args...))
	}
	return 0, errors.New(lang.Get("form.span-wrong", args...))
}

// ParseOption is like ParseParameter, for option i of the run's protocol.
func ParseOption(run *view.Run, i int, text string, current int64) (int64, error) {
	o := &run.Protocol.Options[i]
	text = valueNormalizer.Replace(text)

	// In a field with the name of a real setting, such as replica.lag.time.max.ms, a number keeps the meaning that it has there.
	if o.Unit == "ms" && (o.ImpliedUnit == "" || o.Label != o.Name) {
		text = withShownUnit(text, current)
	}
	v, err := scenario.ParseOption(o, text)
	if err == nil {
		return v, nil
	}

	label, _ := wording.OptionLabel(run, i)
	args := []string{"what", label, "min", wording.FormatOption(run, i, o.Min), "max", wording.FormatOption(run, i, o.Max)}
	switch {
	case o.Unit == "ms":
		return 0, errors.New(run.Lang.Get("form.span-wrong", args...))
	case o.Unit == "on":
		return 0, errors.New(run.Lang.Get("form.on-wrong", args...))
	case o.OnlyChoices:
		return 0, errors.New(run.Lang.Get("form.only-choices", "what", label, "choices", strings.Join(o.ChoiceNames(), ", ")))
	case len(o.Choices) > 0:
		return 0, errors.New(run.Lang.Get("form.choices-wrong", "what", label, "choices", strings.Join(o.ChoiceNames(), ", "),
			"min", wording.FormatInt(o.Min), "max", wording.FormatInt(o.Max)))
	}
	return 0, errors.New(run.Lang.Get("form.number-wrong", args...))
}

// NormalizeCommand returns a typed command with its name in the case that the run expects, and with plain spaces, because
// input methods type spaces that machines don't recognize.
func NormalizeCommand(run *view.Run, text string) string {
	words := strings.Fields(text)
	if len(words) > 0 {
		for _, name := range []string{strings.ToLower(words[0]), strings.ToUpper(words[0])} {
			if name == run.Protocol.SlotCommand || run.Machine.Command(name) != nil {
				words[0] = name
			}
		}
	}
	return strings.Join(words, " ")
}

// CommandProblem explains why a command is malformed, in the words of the run's state machine. It returns "" for a
// well-formed command, and for one that asks for a slot, which only the algorithm can judge.
func CommandProblem(run *view.Run, command string) string {
	if len(command) > consensus.CommandMax {
		return run.Lang.Get("send.long", "max", strconv.Itoa(consensus.CommandMax))
	}
	if _, isForSlot := run.Protocol.CutSlotCommand(command); isForSlot {
		return ""
	}
	if err := scenario.CheckCommandName(run.Protocol, run.Machine, command); err != nil {
		return run.Lang.Error(err)
	}
	return run.TranslateResponse(new(machine.Command).Parse(run.Machine, []byte(command)))
}

// Field is a form input. It holds the user's text while being edited, and otherwise shows the value at the cursor.
type Field struct {
	Text    string
	Dirty   bool   // being edited
	Problem string // what is wrong with the text; shown beside the field
}

// Edit stores the text that was typed.
func (f *Field) Edit(text string) { f.Text, f.Dirty, f.Problem = text, true, "" }
