package page

import (
	"parley/consensus"
	"parley/web/render/model/view"
)

// emphasisFadeTime is the real time in which an emphasis appears or disappears.
const emphasisFadeTime = 200 * consensus.Millisecond

// wantedEmphasis returns what the caption points at while a figure or a link's story rests there.
func (p *Page) wantedEmphasis() view.Emphasis {
	var caption string
	if l := p.Course.Lesson(); l != nil {
		caption = l.RestingCaption()
	} else if f := p.Figure(); f != nil {
		caption = f.RestingCaption()
	}

	s := p.Side()
	if caption == "" || !s.HasRun() {
		return view.Emphasis{}
	}
	return view.EmphasisOf(&s.Run, s.Cursor, caption)
}

// fadeEmphasis moves the emphasis towards the wanted one. One on other nodes disappears first.
func (p *Page) fadeEmphasis(elapsed consensus.Duration) {
	shown, wanted := &p.emphasis, p.wantedEmphasis()
	change := float64(elapsed) / float64(emphasisFadeTime)

	switch {
	case p.Player.ReducedMotion:
		*shown = wanted
	case shown.Strength == 0, shown.Nodes == wanted.Nodes:
		*shown = view.Emphasis{Nodes: wanted.Nodes, Strength: min(shown.Strength+change, wanted.Strength)}
	default:
		shown.Strength -= change
	}
	if shown.Strength <= 0 {
		*shown = view.Emphasis{}
	}
}

// IsEmphasisFading reports whether the pictures will change by themselves, even in a pause.
func (p *Page) IsEmphasisFading() bool { return p.emphasis != p.wantedEmphasis() }
