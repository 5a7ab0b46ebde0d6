package scenario

import (
	"errors"
	"strconv"
)

// Epochs are the version numbers of the behavior of a run. An epoch is raised when a deliberate change makes
// the same script give a different run of Raft or Paxos. A bug fix does not raise it.
type Epochs struct {
	Engine uint32 // spec.Protocol.Epoch
	World  uint32 // sim.Epoch
}

// String returns the epochs as they are written in scripts and recordings: "epoch 1 world 1".
func (e Epochs) String() string {
	return "epoch " + strconv.FormatUint(uint64(e.Engine), 10) + " world " + strconv.FormatUint(uint64(e.World), 10)
}

// ParseEpochs parses the output of String, split into words.
func ParseEpochs(words []string) (Epochs, error) {
	if len(words) != 4 || words[0] != "epoch" || words[2] != "world" {
		return Epochs{}, errors.New("write the epochs as: epoch 1 world 1")
	}
	engine, engineErr := strconv.ParseUint(words[1], 10, 32)
	world, worldErr := strconv.ParseUint(words[3], 10, 32)
	if errors.Join(engineErr, worldErr) != nil || engine == 0 || world == 0 {
		return Epochs{}, errors.New("an epoch must be 1 or higher")
	}
	return Epochs{Engine: uint32(engine), World: uint32(world)}, nil
}

// UsesEarlierEpochs reports whether the setup asks for the behavior of an earlier epoch.
func (s *Setup) UsesEarlierEpochs() bool { return s.EarlierEpochs != Epochs{} }

// engineLine returns the line of the setup that names its engine.
func (s *Setup) engineLine() string {
	line := "engine " + s.Engine
	if s.File != 0 {
		line += " " + FormatFileDigest(s.File)
	}
	if s.UsesEarlierEpochs() {
		line += " " + s.EarlierEpochs.String()
	}
	return line
}
