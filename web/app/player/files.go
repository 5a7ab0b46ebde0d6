package player

import (
	"cmp"
	"slices"

	"parley/consensus/sim/scenario"
	"parley/web/texts"
)

// AddFile records that the workers have the file of a plugin, which is an engine that the visitor has supplied as
// WebAssembly. From now on, it can be chosen like an algorithm.
func (p *Player) AddFile(digest uint64, name string) {
	p.fileNameByDigest[digest], p.lastFileDigest = name, digest
}

// FileName returns the name of the file with a digest.
func (p *Player) FileName(digest uint64) string {
	return cmp.Or(p.fileNameByDigest[digest], AlgorithmTitle(scenario.PluginEngine))
}

// Algorithms returns the names that the visitor can choose, in the form of scenario.AlgorithmOf. These are the algorithms
// of Parley and at most one plugin: the one that runs, or else the one that was added last.
func (p *Player) Algorithms() []string {
	digest := p.lastFileDigest
	for _, s := range p.Sides {
		digest = cmp.Or(scenario.FileDigestOf(s.Script), digest)
	}
	if digest == 0 {
		return p.OfferedAlgorithms
	}
	return append(slices.Clip(p.OfferedAlgorithms), scenario.PluginAlgorithm(digest))
}

// Title returns the title for a name that Algorithms has returned.
func (p *Player) Title(algorithm string) string {
	if _, digest := scenario.SplitAlgorithm(algorithm); digest != 0 {
		return p.FileName(digest)
	}
	return AlgorithmTitle(algorithm)
}

// Algorithm returns the algorithm of the side, as scenario.AlgorithmOf names it.
func (s *Side) Algorithm() string { return scenario.AlgorithmOf(s.Script) }

// HasPlugin reports whether the side runs a plugin.
func (s *Side) HasPlugin() bool { return s.HasRun() && s.Run.HasPlugin() }

// HaltReason returns why an engine has ended the run. It returns "" if none has.
func (s *Side) HaltReason() string {
	if s.Head.HaltReason == "" {
		return ""
	}
	return texts.Get("own.halted", "why", texts.Sentence(s.Head.HaltReason))
}
