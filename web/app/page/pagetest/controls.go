package pagetest

import (
	"slices"

	"github.com/vugu/vugu"
)

// findButton renders the page, and returns the click handler of the button whose id or data-act is name. It returns nil
// if there is no such button, or if an attribute hides or disables it. It knows nothing of style sheets.
func (p *Visitor) findButton(name string) (onClick func(vugu.DOMEvent)) {
	screen := p.Screen()
	env, err := vugu.NewBuildEnv()
	if err != nil {
		p.T.Fatal(err)
	}
	results := env.RunBuild(&screen)

	isOff := func(a vugu.VGAttribute) bool { return a.Key == "hidden" || a.Key == "disabled" }
	isName := func(a vugu.VGAttribute) bool { return (a.Key == "id" || a.Key == "data-act") && a.Val == name }
	var visit func(n *vugu.VGNode)
	visit = func(n *vugu.VGNode) {
		switch {
		case n.Component != nil:
			for _, out := range results.ResultFor(n.Component).Out {
				visit(out)
			}
		case slices.ContainsFunc(n.Attr, isOff):
		case slices.ContainsFunc(n.Attr, isName):
			for _, handler := range n.DOMEventHandlerSpecList {
				if handler.EventType == "click" {
					onClick = handler.Func
				}
			}
		default:
			for child := n.FirstChild; child != nil; child = child.NextSibling {
				visit(child)
			}
		}
	}

	visit(&vugu.VGNode{Component: &screen})
	return onClick
}

// HasButton reports whether the page has an enabled button with this id or data-act.
func (p *Visitor) HasButton(name string) bool { return p.findButton(name) != nil }

// Press clicks the button with this id or data-act, and handles all frames that follow.
func (p *Visitor) Press(name string) {
	p.T.Helper()
	p.click(name, 1)
}

// DoubleClick is like Press, but clicks again on the button that has the name afterwards.
func (p *Visitor) DoubleClick(name string) {
	p.T.Helper()
	p.click(name, 1)
	p.click(name, 2)
}

// click sends a click that is the count-th in quick succession.
func (p *Visitor) click(name string, count float64) {
	p.T.Helper()
	onClick := p.findButton(name)
	if onClick == nil {
		p.T.Fatalf("the button %q is missing or disabled; the headline is %q", name, p.Screen().Top.Headline)
	}
	p.Acted(func() { onClick(vugu.NewDOMEvent(nil, map[string]any{"detail": count})) })
}
