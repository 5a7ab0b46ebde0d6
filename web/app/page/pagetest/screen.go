package pagetest

import (
	"strings"

	"parley/consensus"
	"parley/web/app/components/widget"
	"parley/web/render/export/figureedit"
	"parley/web/render/model/view"
	"parley/web/render/presenter"
)

// Enabled returns the names of the buttons that can be pressed.
func Enabled(buttons []widget.Button) string {
	var names []string
	for _, b := range buttons {
		if !b.Disabled {
			names = append(names, b.Name)
		}
	}
	return strings.Join(names, " ")
}

// Chosen returns the names of the choices that are selected.
func Chosen(choices []widget.Choice) (names string) {
	for _, c := range choices {
		if c.Chosen {
			names += c.Name
		}
	}
	return names
}

// Drafted opens the editor of figures with the run of the page.
func Drafted(p *Visitor) *figureedit.Draft {
	p.T.Helper()
	out := &Platform{}
	p.SetPlatform(out)
	p.Acted(p.ToggleShare)
	p.Share.OpenFigureEditor(true)
	if out.Draft.LinkCode == "" || p.Share.IsOpen {
		p.T.Fatalf("the editor was opened with the link %q; the dialog is still there: %t", out.Draft.LinkCode, p.Share.IsOpen)
	}
	run, _, err := view.DecodeFrames(out.Draft.Frames, presenter.For)
	if err != nil {
		p.T.Fatal(err)
	}
	d, err := figureedit.New(out.Draft.SiteURL, out.Draft.LinkCode, out.Draft.ScenarioName, run)
	if err != nil {
		p.T.Fatal(err)
	}
	return d
}

// Two nodes become candidates at once. Without the rule of the majority, both are leaders of term 1.
const (
	TwoCandidates   = "nodes 3\nat 50ms timeout n1\nat 50ms timeout n2\n"
	WithoutMajority = "off raft.majority-wins\n"
)

// Wait lets real time pass without any answer from an engine.
func (p *Visitor) Wait(real consensus.Duration) {
	for ; real > 0; real -= second / 60 {
		p.Tick(second / 60)
	}
}
