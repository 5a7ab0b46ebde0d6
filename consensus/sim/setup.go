package sim

import (
	"errors"
	"slices"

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
	settings.Options = p.Defaults()
	for _, o := range s.Options {
		settings.Options[optionIndex(p, o.Name)] = o.Value
	}
	for _, id := range s.RulesOff {
		r, _ := p.Rule(id)
		settings.Off = settings.Off.With(r)
	}
	return settings, nil
}

// optionIndex returns the index of an option, which the algorithm must have.
func optionIndex(p *consensus.Protocol, name string) int {
	return slices.IndexFunc(p.Options, func(o consensus.OptionInfo) bool { return o.Name == name })
}
