package pagetest

import (
	"slices"

	"github.com/vugu/vugu"
)

// buttons renders the page, and returns the click handlers of its buttons by their id and their data-act. It leaves out
// those that an attribute hides or disables, and knows nothing of style sheets.
func (p *Visitor) buttons() map[string]func(vugu.DOMEvent) {
	screen := p.Screen()
	env, err := vugu.NewBuildEnv()
	if err != nil {
		p.T.Fatal(err)
	}
	results := env.RunBuild(&screen)

	isOff := func(a vugu.VGAttribute) bool { return a.Key == "hidden" || a.Key == "disabled" }
	handlers := map[string]func(vugu.DOMEvent){}
	var visit func(n *vugu.VGNode)
	visit = func(n *vugu.VGNode) {
		if n.Component != nil {
			for _, out := range results.ResultFor(n.Component).Out {
				visit(out)
			}
			return
		}
		if slices.ContainsFunc(n.Attr, isOff) {
			return
		}

		for _, handler := range n.DOMEventHandlerSpecList {
			for _, a := range n.Attr {
				if handler.EventType == "click" && (a.Key == "id" || a.Key == "data-act") {
					handlers[a.Val] = handler.Func
				}
			}
		}
		for child := n.FirstChild; child != nil; child = child.NextSibling {
			visit(child)
		}
	}

	visit(&vugu.VGNode{Component: &screen})
	return handlers
}

// HasButton reports whether the page has an enabled button with this id or data-act.
func (p *Visitor) HasButton(name string) bool { return p.buttons()[name] != nil }

// Press clicks the button with this id or data-act, and handles all frames that follow.
func (p *Visitor) Press(name string) {
	p.T.Helper()
	onClick := p.buttons()[name]
	if onClick == nil {
		p.T.Fatalf("the button %q is missing or disabled; the headline is %q", name, p.Screen().Top.Headline)
	}
	p.Acted(func() { onClick(vugu.NewDOMEvent(nil, nil)) })
}
