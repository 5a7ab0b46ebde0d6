package scenario

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"parley/consensus"
	"parley/internal/phrase"
)

// Unit is the unit of a parameter. It decides how the value is written.
type Unit uint8

// Units of parameters.
const (
	UnitDuration  Unit = iota + 1 // nanoseconds, written "10ms"
	UnitShare                     // parts per million, written "0.5%"
	UnitRate                      // thousandths per second, written "2.5/s"
	UnitChoice                    // one of a few words; see ChoiceWords
	UnitBandwidth                 // kilobits per second, written "2.5Mbit/s"
)

// thousandths is the scale of UnitRate and UnitBandwidth: a stored 2500 is written as 2.5.
const thousandths = 1000

// Scope is the smallest part of a run that can have its own value of a parameter.
type Scope uint8

// Scopes of parameters.
const (
	PerRun  Scope = iota
	PerNode       // a parameter of disks, processors and bandwidth
	PerLink       // a parameter of links; a value for a node applies to all links between it and other nodes
)

// ParameterInfo describes a parameter.
type ParameterInfo struct {
	Parameter         Parameter
	Name              string // its name in scripts
	Unit              Unit
	Min, Max, Default int64
	Scope             Scope
	Description       string
}

// ParameterTable describes each parameter, at the index of the parameter. Index 0 is unused. Callers must not modify
// the table.
var ParameterTable = [parametersEnd]ParameterInfo{
	Latency: {Latency, "latency", UnitDuration, 0, int64(LatencyMax), int64(10 * consensus.Millisecond), PerLink,
		"The minimum one-way delay of a message."},
	Jitter: {Jitter, "jitter", UnitDuration, 0, int64(LatencyMax), int64(10 * consensus.Millisecond), PerLink,
		"The maximum random delay added to the latency."},
	LossRate: {LossRate, "loss", UnitShare, 0, Million, 0, PerLink,
		"The percentage of messages that the network drops."},
	Copies: {Copies, "copies", UnitShare, 0, Million, 0, PerLink,
		"The percentage of messages that arrive twice."},
	Reorder: {Reorder, "reorder", UnitShare, 0, Million, 0, PerLink,
		"The percentage of messages that later ones may overtake. The rest arrive in order."},
	DiskTime: {DiskTime, "disk", UnitDuration, 0, int64(LatencyMax), int64(200 * consensus.Microsecond), PerNode,
		"How long a disk write takes."},
	TornTail: {TornTail, "torn", UnitShare, 0, Million, 0, PerNode,
		"How often a crash during a write leaves a partial write on disk."},
	Patience: {Patience, "patience", UnitDuration, int64(PatienceMin), int64(PatienceMax),
		int64(500 * consensus.Millisecond), PerRun,
		"How long a client waits for a response before retrying."},
	Pace: {Pace, "pace", UnitRate, 0, PaceMax, 0, PerRun,
		"How many commands per second the built-in workload sends."},
	Service: {Service, "service", UnitChoice, ServiceNone, ServiceFenced, ServiceNone, PerRun,
		"What clients write to while they hold a lock. An open service accepts every write. A fenced one rejects stale fencing tokens."},
	Processor: {Processor, "cpu", UnitDuration, 0, int64(consensus.Second), 0, PerNode,
		"How long a node takes to process each message it sends or receives."},
	Bandwidth: {Bandwidth, "bandwidth", UnitBandwidth, 0, BandwidthMax, 0, PerNode,
		"How fast a node can send, across all receivers. 0 means unlimited."},
	Contention: {Contention, "contention", UnitShare, 0, Million, 0, PerRun,
		"The percentage of the key-value workload that reads, writes or compare-and-swaps one hot key."},
}

// ChoiceWords are the values of a parameter with UnitChoice, indexed by the stored number.
var ChoiceWords = [...]string{ServiceNone: "none", ServiceOpen: "open", ServiceFenced: "fenced"}

// Info returns the description of the parameter, nil when there is no such parameter.
func (d Parameter) Info() *ParameterInfo {
	if d == 0 || d >= parametersEnd {
		return nil
	}
	return &ParameterTable[d]
}

// String returns the parameter's name in scripts.
func (d Parameter) String() string {
	if info := d.Info(); info != nil {
		return info.Name
	}
	return "parameter " + strconv.Itoa(int(d))
}

// ParameterNamed returns the parameter with that name in scripts, and whether there is one.
func ParameterNamed(name string) (Parameter, bool) {
	for d := Latency; d < parametersEnd; d++ {
		if ParameterTable[d].Name == name {
			return d, true
		}
	}
	return 0, false
}

// FormatParameter returns a parameter's value as it is written in a script: "10ms", "0.5%", "2.5/s".
func FormatParameter(d Parameter, v int64) string {
	if info := d.Info(); info != nil {
		switch info.Unit {
		case UnitShare:
			return consensus.FormatDecimal(v, Million/100) + "%"
		case UnitRate:
			return consensus.FormatDecimal(v, thousandths) + "/s"
		case UnitBandwidth:
			return consensus.FormatDecimal(v, thousandths) + "Mbit/s"
		case UnitChoice:
			if v >= 0 && v < int64(len(ChoiceWords)) {
				return ChoiceWords[v]
			}
			return strconv.FormatInt(v, 10)
		}
	}
	return FormatSpan(consensus.Duration(v))
}

// defaultUnitSuffixes are appended to a number that the user enters in a form without a unit.
var defaultUnitSuffixes = [...]string{UnitShare: "%", UnitRate: "/s", UnitChoice: "", UnitBandwidth: "Mbit/s"}

// ParseParameter reads a parameter's value from a form. A number without a unit means percent, commands per second,
// or Mbit/s. A duration has several units, so it must name one. Errors are written for the user.
func ParseParameter(d Parameter, text string) (int64, error) {
	info := d.Info()
	if info == nil {
		return 0, errors.New("unknown parameter")
	}
	if text = trimBlanks(text); isDecimal(text) {
		text += defaultUnitSuffixes[info.Unit]
	}
	return info.parse(text)
}

// parse reads a value of the parameter, with its unit.
func (info *ParameterInfo) parse(text string) (v int64, err error) {
	switch info.Unit {
	case UnitDuration:
		v, err = parseNanoseconds(text)
	case UnitShare:
		v, err = parseScaled(text, "%", Million/100, "{1} is not a percentage; write it as 0.5%")
	case UnitRate:
		v, err = parseScaled(text, "/s", thousandths, "{1} is not a rate; write it as 20/s")
	case UnitBandwidth:
		v, err = parseScaled(text, "Mbit/s", thousandths, "{1} is not a bandwidth; write it as 100Mbit/s")
	case UnitChoice:
		if v = int64(slices.Index(ChoiceWords[:], text)); v < 0 {
			err = phrase.Errorf("{1} must be none, open or fenced, not {2}", info.Name, quote(text))
		}
	}
	return v, cmp.Or(err, info.checkRange(v))
}

func (info *ParameterInfo) checkRange(v int64) error {
	if v >= info.Min && v <= info.Max {
		return nil
	}
	return phrase.Errorf("{1} must be {2} to {3}, not {4}",
		info.Name, FormatParameter(info.Parameter, info.Min), FormatParameter(info.Parameter, info.Max), FormatParameter(info.Parameter, v))
}
