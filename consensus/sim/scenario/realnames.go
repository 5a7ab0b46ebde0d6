package scenario

import (
	"parley/consensus/spec"
	"parley/internal/phrase"
)

// realSettingError returns an error that names the option which stands for a real system's setting. It returns nil if p
// is nil, has an option of that name, or has no preset with that setting.
func realSettingError(p *spec.Protocol, name string) error {
	if p == nil || name == "" || p.OptionIndex(name) >= 0 {
		return nil
	}
	for _, preset := range p.Presets {
		for _, v := range preset.Values {
			if v.Setting == name {
				return phrase.Errorf("with engine {1}, that setting has another name; for {2}, write option {3} {4}",
					p.Name, v.Source, v.Option, FormatOption(&p.Options[p.OptionIndex(v.Option)], v.Value))
			}
		}
	}
	return nil
}

// explainRealSetting is realSettingError for the script's engine, and then for the others.
func (p *parser) explainRealSetting(name string) error {
	if p.catalog == nil || p.protocol == nil || p.protocol.OptionIndex(name) >= 0 {
		return nil
	}
	err := realSettingError(p.protocol, name)
	for _, other := range p.catalog.Protocols {
		if err == nil {
			err = realSettingError(other, name)
		}
	}
	return err
}

// engineWithPreset returns the name of the engine that has the preset, or "".
func (c *Catalog) engineWithPreset(name string) string {
	for _, p := range c.Protocols {
		for _, preset := range p.Presets {
			if preset.Name == name {
				return p.Name
			}
		}
	}
	return ""
}
