package sim

import (
	"errors"

	"parley/consensus"
)

// Settings checks the Config and returns the settings that the engines start with.
func (c *Config) Settings() (settings consensus.Settings, err error) {
	s, p := &c.Setup, c.Algorithm.Protocol
	if p == nil || c.Host == nil && c.Algorithm.New == nil {
		return settings, errors.New("a World needs an algorithm")
	}
	if err := s.Validate(); err != nil {
		return settings, err
	}
	if err := s.ValidateFor(p); err != nil {
		return settings, err
	}
	return s.Settings(p), nil
}
