package player

import (
	"cmp"
	"slices"

	"parley/consensus/scenario"
	"parley/web/texts"
)

// AddFile notes that the workers have the file of an own engine. From now on, it can be chosen like an algorithm.
func (p *Player) AddFile(digest uint64, name string) { p.files[digest], p.lastFile = name, digest }

// FileName returns the name of the file with a digest.
func (p *Player) FileName(digest uint64) string {
	if digest == scenario.FilesInTabs {
		return texts.Get("room.engines")
	}
	return cmp.Or(p.files[digest], AlgorithmTitle(scenario.OwnEngine))
}

// Algorithms returns the names that the visitor can choose, in the form of scenario.AlgorithmOf. These are the algorithms
// of Parley and at most one own engine: the one that runs, or else the one that was added last.
func (p *Player) Algorithms() []string {
	file := p.lastFile
	for _, s := range p.Sides {
		file = cmp.Or(scenario.FileOf(s.Script), file)
	}
	if file == 0 {
		return p.Offered
	}
	return append(slices.Clip(p.Offered), scenario.OwnAlgorithm(file))
}

// Title returns the title for a name that Algorithms has returned.
func (p *Player) Title(algorithm string) string {
	if _, file := scenario.SplitAlgorithm(algorithm); file != 0 {
		return p.FileName(file)
	}
	return AlgorithmTitle(algorithm)
}

// Algorithm returns the algorithm of the side, as scenario.AlgorithmOf names it.
func (s *Side) Algorithm() string { return scenario.AlgorithmOf(s.Script) }

// HasOwnEngine reports whether the side runs an own engine. The journal of such a run does not count.
func (s *Side) HasOwnEngine() bool { return s.HasRun() && s.Run.Setup.File != 0 && !s.Traced }

// Halted says why an own engine has ended the run. It returns "" if none has.
func (s *Side) Halted() string {
	if s.Head.Halted == "" {
		return ""
	}
	return texts.Get("own.halted", "why", texts.Sentence(s.Head.Halted))
}
