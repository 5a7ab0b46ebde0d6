// Package dom shows Vugu's components on the page. It is a renderer for unmodified Vugu, like Vugu's own domrender
// and staticrender. It compares the tree of components with the one that was rendered before, and changes only what
// differs. So it keeps the focus, the cursor, the selection, and all that painters and scripts have put into an
// element.
//
// A [Tree] computes the changes, and dom.js carries them out. A change is a JSON array with its name and its
// values; dom.js lists them.
//
// The renderer supports elements (of HTML, SVG and MathML), texts, attributes, properties, inner HTML, nested
// components and events. It leaves out comments, and texts that only indent a template. It does not support
// what Parley's templates do not use: styles and scripts of components, handlers for the creation of elements
// (vg-js-create, vg-js-populate), and the lifecycle callback Rendered.
package dom

import (
	"slices"
	"strconv"
	"strings"

	"github.com/vugu/vjson"
	"github.com/vugu/vugu"
)

// Tree is what was rendered last. The zero value is an empty page.
type Tree struct {
	root       node // its children are what the root component has rendered
	nodes      map[int]*node
	lastNumber int     // the last number that was given to a node
	removed    []*node // the nodes that the last rendering removed
	results    *vugu.BuildResults
	changes    []byte
}

// node is an element or a text that was rendered.
type node struct {
	number    int // identifies it in the changes; numbers are not used again
	component any // the component whose outermost node this is, or nil
	vg        *vugu.VGNode
	children  []*node
	index     int  // its position among its siblings
	kept      bool // the current rendering reuses it
}

// wantedNode is a node that the components ask for.
type wantedNode struct {
	component any
	vg        *vugu.VGNode
}

// Update returns the changes that make the page show what a component has built, as a JSON array.
func (t *Tree) Update(component vugu.Builder, results *vugu.BuildResults) string {
	for _, n := range t.removed {
		delete(t.nodes, n.number)
	}
	if t.nodes == nil {
		t.nodes = map[int]*node{}
	}
	t.removed, t.results, t.changes = t.removed[:0], results, t.changes[:0]
	t.updateChildren(&t.root, t.collect(nil, component, &vugu.VGNode{Component: component}))
	return "[" + strings.TrimPrefix(string(t.changes), ",") + "]"
}

// Handle calls the handlers that an element has for a type of event. An element that the last rendering has
// removed still has them, because the removal itself causes events.
func (t *Tree) Handle(number int, event string, e vugu.DOMEvent) {
	if n := t.nodes[number]; n != nil {
		for _, h := range n.vg.DOMEventHandlerSpecList {
			if h.EventType == event {
				h.Func(e)
			}
		}
	}
}

// collect appends the nodes of the page that a node of Vugu's tree stands for.
func (t *Tree) collect(list []wantedNode, component any, vg *vugu.VGNode) []wantedNode {
	switch {
	case vg.Component != nil:
		for _, n := range t.results.ResultFor(vg.Component).Out {
			list = t.collect(list, vg.Component, n)
		}
	case vg.IsTemplate():
		for n := vg.FirstChild; n != nil; n = n.NextSibling {
			list = t.collect(list, nil, n)
		}
	case vg.Type == vugu.ElementNode || vg.Type == vugu.TextNode && !isIndentation(vg.Data):
		list = append(list, wantedNode{component, vg})
	}
	return list
}

// isIndentation reports whether a text is only a line break and the indentation of the next line.
func isIndentation(text string) bool {
	return strings.Contains(text, "\n") && strings.TrimSpace(text) == ""
}

// updateChildren makes the children of a node those that are wanted.
func (t *Tree) updateChildren(parent *node, want []wantedNode) {
	found := match(parent.children, want)
	for _, n := range parent.children {
		if !n.kept {
			t.addChange("remove", n.number)
			t.forget(n)
		}
	}
	children := parent.children[:0]
	if len(want) > cap(children) {
		children = make([]*node, 0, len(want))
	}
	previous, furthest := 0, -1
	for i, w := range want {
		n := found[i]
		stays := n != nil && n.index > furthest
		if n == nil {
			n = t.create(w)
		} else {
			t.update(n, w.vg)
			furthest = max(furthest, n.index)
		}
		if !stays {
			t.addChange("place", n.number, parent.number, previous)
		}
		n.index, n.kept = i, false
		previous = n.number
		children = append(children, n)
	}
	clear(children[len(children):cap(children)])
	parent.children = children
}

// match returns the rendered node that can be reused for each wanted node, or nil. Both must belong to the same
// component and have the same tag and id. A node with the same class is preferred.
func match(rendered []*node, want []wantedNode) []*node {
	found := make([]*node, len(want))
	for _, class := range [...]string{"class", ""} {
		first := 0
		for i, w := range want {
			for first < len(rendered) && rendered[first].kept {
				first++
			}
			for _, n := range rendered[first:] {
				if found[i] != nil {
					break
				}
				if !n.kept && n.component == w.component && canUpdate(n.vg, w.vg, class) {
					found[i], n.kept = n, true
				}
			}
		}
	}
	return found
}

// canUpdate reports whether node a can be updated to node b. class names an attribute that must be equal too, or is "".
func canUpdate(a, b *vugu.VGNode, class string) bool {
	if a.Type != b.Type || a.Type == vugu.TextNode {
		return a.Type == b.Type
	}
	for _, key := range [...]string{"id", class} {
		v, _ := attribute(a, "", key)
		if w, _ := attribute(b, "", key); v != w {
			return false
		}
	}
	return a.Data == b.Data && a.Namespace == b.Namespace
}

// attribute returns the value of an attribute, and whether the element has it. If the element has it twice, the last
// one counts.
func attribute(vg *vugu.VGNode, namespace, key string) (string, bool) {
	for i := len(vg.Attr) - 1; i >= 0; i-- {
		if a := &vg.Attr[i]; a.Key == key && a.Namespace == namespace {
			return a.Val, true
		}
	}
	return "", false
}

// innerHTML returns the inner HTML of an element that has no children in its template.
func innerHTML(vg *vugu.VGNode) string {
	if vg.InnerHTML == nil {
		return ""
	}
	return *vg.InnerHTML
}

// forget makes dom.js drop a removed node and its descendants. Their handlers are kept until the next rendering.
func (t *Tree) forget(n *node) {
	t.addChange("forget", n.number)
	t.removed = append(t.removed, n)
	for _, c := range n.children {
		t.forget(c)
	}
}

// create makes a node with everything in it.
func (t *Tree) create(w wantedNode) *node {
	t.lastNumber++
	n := &node{number: t.lastNumber, component: w.component, vg: &vugu.VGNode{Type: w.vg.Type}}
	t.nodes[n.number] = n
	if w.vg.Type == vugu.TextNode {
		t.addChange("text", n.number)
	} else {
		t.addChange("element", n.number, w.vg.Namespace, w.vg.Data)
	}
	t.update(n, w.vg)
	return n
}

// update changes a rendered node to match a node of Vugu's tree.
func (t *Tree) update(n *node, vg *vugu.VGNode) {
	was := n.vg
	n.vg = vg
	if vg.Type == vugu.TextNode {
		if vg.Data != was.Data {
			t.addChange("write", n.number, vg.Data)
		}
		return
	}
	t.updateAttributes(n, was)
	t.updateHandlers(n, was)
	if vg.InnerHTML != nil {
		t.updateChildren(n, nil)
	}
	if now := innerHTML(vg); now != innerHTML(was) {
		t.addChange("fill", n.number, now)
	}
	if vg.InnerHTML == nil {
		var want []wantedNode
		for c := vg.FirstChild; c != nil; c = c.NextSibling {
			want = t.collect(want, nil, c)
		}
		t.updateChildren(n, want)
	}
	// A visitor can change properties too, so dom.js compares each with its value on the page. They are set last,
	// because a select element needs its options before its value.
	for _, p := range vg.Prop {
		t.addChange("property", n.number, p.Key, vjson.RawMessage(p.JSONVal))
	}
}

// updateAttributes sets the attributes that are new or changed, and removes those that are gone.
func (t *Tree) updateAttributes(n *node, was *vugu.VGNode) {
	for _, a := range n.vg.Attr {
		now, _ := attribute(n.vg, a.Namespace, a.Key)
		if before, had := attribute(was, a.Namespace, a.Key); !had || before != now {
			t.addChange("set", n.number, a.Namespace, a.Key, now)
		}
	}
	for _, a := range was.Attr {
		if _, has := attribute(n.vg, a.Namespace, a.Key); !has {
			t.addChange("unset", n.number, a.Namespace, a.Key)
		}
	}
}

// updateHandlers changes which events the browser reports. [Tree.Handle] finds the handlers themselves.
func (t *Tree) updateHandlers(n *node, was *vugu.VGNode) {
	for _, h := range n.vg.DOMEventHandlerSpecList {
		if !hasHandler(was, h.EventType) {
			t.addChange("listen", n.number, h.EventType)
		}
	}
	for _, h := range was.DOMEventHandlerSpecList {
		if !hasHandler(n.vg, h.EventType) {
			t.addChange("unlisten", n.number, h.EventType)
		}
	}
}

// hasHandler reports whether an element has a handler for a type of event.
func hasHandler(vg *vugu.VGNode, event string) bool {
	return slices.ContainsFunc(vg.DOMEventHandlerSpecList, func(h vugu.DOMEventHandlerSpec) bool { return h.EventType == event })
}

// addChange adds a change: its name, the number of the node, and other values.
func (t *Tree) addChange(name string, number int, values ...any) {
	b := append(t.changes, `,["`...)
	b = append(append(b, name...), `",`...)
	b = strconv.AppendInt(b, int64(number), 10)
	for _, v := range values {
		text, err := vjson.Marshal(v)
		if err != nil {
			panic(err) // only numbers, texts and JSON are passed
		}
		b = append(append(b, ','), text...)
	}
	t.changes = append(b, ']')
}
