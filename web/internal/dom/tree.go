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
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/vugu/vjson"
	"github.com/vugu/vugu"
)

// Tree holds the nodes of the last rendering. The zero value is an empty page.
type Tree struct {
	root         node // its children are what the root component has rendered
	nodesByID    map[int]*node
	lastID       int
	removed      []*node // the nodes that the last rendering removed
	buildResults *vugu.BuildResults
	changesJSON  []byte
}

// node is an element or a text that was rendered.
type node struct {
	id           int // identifies the node to dom.js; it is never reused, and is not the attribute id
	component    any // the component whose outermost node this is, or nil
	vg           *vugu.VGNode
	children     []*node
	siblingIndex int
	isReused     bool // set by matchNodes, and cleared by updateChildren
}

// wantedNode is a node that the new rendering must have.
type wantedNode struct {
	component any
	vg        *vugu.VGNode
}

// Update returns the changes that make the page show what a component has built, as a JSON array.
func (t *Tree) Update(component vugu.Builder, results *vugu.BuildResults) string {
	for _, n := range t.removed {
		delete(t.nodesByID, n.id)
	}
	if t.nodesByID == nil {
		t.nodesByID = map[int]*node{}
	}
	t.removed = t.removed[:0]
	t.changesJSON = t.changesJSON[:0]
	t.buildResults = results
	t.updateChildren(&t.root, t.appendWanted(nil, component, &vugu.VGNode{Component: component}))
	return "[" + strings.TrimPrefix(string(t.changesJSON), ",") + "]"
}

// Handle calls the handlers that an element has for a type of event. An element that the last rendering has
// removed still has them, because the removal itself causes events.
func (t *Tree) Handle(nodeID int, eventType string, e vugu.DOMEvent) {
	if n := t.nodesByID[nodeID]; n != nil {
		for _, h := range n.vg.DOMEventHandlerSpecList {
			if h.EventType == eventType {
				h.Func(e)
			}
		}
	}
}

// appendWanted appends the elements and texts that a node of Vugu's tree renders. It expands components and templates.
func (t *Tree) appendWanted(list []wantedNode, component any, vg *vugu.VGNode) []wantedNode {
	switch {
	case vg.Component != nil:
		for _, n := range t.buildResults.ResultFor(vg.Component).Out {
			list = t.appendWanted(list, vg.Component, n)
		}
	case vg.IsTemplate():
		for n := vg.FirstChild; n != nil; n = n.NextSibling {
			list = t.appendWanted(list, nil, n)
		}
	case vg.Type == vugu.ElementNode, vg.Type == vugu.TextNode && !IsIndentation(vg.Data):
		list = append(list, wantedNode{component, vg})
	}
	return list
}

// IsIndentation reports whether a text is only a line break and the indentation of the next line.
// Such a text is not rendered.
func IsIndentation(text string) bool {
	return strings.Contains(text, "\n") && strings.TrimSpace(text) == ""
}

// updateChildren removes, creates, updates and moves the children of a node until they match want.
func (t *Tree) updateChildren(parent *node, want []wantedNode) {
	reusable := matchNodes(parent.children, want)
	for _, n := range parent.children {
		if !n.isReused {
			t.addChange("remove", n.id)
			t.forgetNode(n)
		}
	}

	children := parent.children[:0]
	if len(want) > cap(children) {
		children = make([]*node, 0, len(want))
	}

	previousID, maxOldIndex := 0, -1
	for i, w := range want {
		n := reusable[i]
		isInPlace := n != nil && n.siblingIndex > maxOldIndex // it already follows all nodes that were handled before it
		if n == nil {
			n = t.createNode(w)
		} else {
			t.updateNode(n, w.vg)
			maxOldIndex = max(maxOldIndex, n.siblingIndex)
		}
		if !isInPlace {
			t.addChange("place", n.id, parent.id, previousID)
		}

		n.siblingIndex = i
		n.isReused = false
		previousID = n.id
		children = append(children, n)
	}

	// The reused array must not keep removed nodes alive.
	clear(children[len(children):cap(children)])
	parent.children = children
}

// matchNodes returns the rendered node that can be reused for each wanted node, or nil. Both must belong to the same
// type of component, whose instances may be new in each rendering, and have the same tag and id.
// A node with the same class is preferred.
func matchNodes(rendered []*node, want []wantedNode) []*node {
	found := make([]*node, len(want))
	for _, extraKey := range [...]string{"class", ""} { // the second pass ignores the class
		firstFree := 0
		for i, w := range want {
			if found[i] != nil {
				continue
			}
			for firstFree < len(rendered) && rendered[firstFree].isReused {
				firstFree++
			}
			for _, n := range rendered[firstFree:] {
				if !n.isReused && reflect.TypeOf(n.component) == reflect.TypeOf(w.component) && canUpdate(n.vg, w.vg, extraKey) {
					found[i] = n
					n.isReused = true
					break
				}
			}
		}
	}
	return found
}

// canUpdate reports whether node a can be updated to node b. extraKey names an attribute that must be equal in
// addition to id, or is "".
func canUpdate(a, b *vugu.VGNode, extraKey string) bool {
	if a.Type != b.Type || a.Type == vugu.TextNode {
		return a.Type == b.Type
	}
	for _, key := range [...]string{"id", extraKey} {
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

// innerHTML returns the inner HTML that the template sets for an element, or "" if it sets none.
func innerHTML(vg *vugu.VGNode) string {
	if vg.InnerHTML == nil {
		return ""
	}
	return *vg.InnerHTML
}

// forgetNode makes dom.js drop a removed node and its descendants. Their handlers are kept until the next rendering.
func (t *Tree) forgetNode(n *node) {
	t.addChange("forget", n.id)
	t.removed = append(t.removed, n)
	for _, c := range n.children {
		t.forgetNode(c)
	}
}

// createNode creates a node and its descendants.
func (t *Tree) createNode(w wantedNode) *node {
	t.lastID++
	n := &node{id: t.lastID, component: w.component, vg: &vugu.VGNode{Type: w.vg.Type}}
	t.nodesByID[n.id] = n
	if w.vg.Type == vugu.TextNode {
		t.addChange("text", n.id)
	} else {
		t.addChange("element", n.id, w.vg.Namespace, w.vg.Data)
	}
	t.updateNode(n, w.vg)
	return n
}

// updateNode changes a rendered node to match a node of Vugu's tree.
func (t *Tree) updateNode(n *node, vg *vugu.VGNode) {
	old := n.vg
	n.vg = vg
	if vg.Type == vugu.TextNode {
		if vg.Data != old.Data {
			t.addChange("write", n.id, vg.Data)
		}
		return
	}
	t.updateAttributes(n, old)
	t.updateHandlers(n, old)
	t.updateContent(n, old)
	// A visitor can change properties too, so dom.js compares each with its value on the page. They are set last,
	// because a select element needs its options before its value.
	for _, p := range vg.Prop {
		t.addChange("property", n.id, p.Key, vjson.RawMessage(p.JSONVal))
	}
}

// updateContent updates the inner HTML or the children of an element. An element never has both.
func (t *Tree) updateContent(n *node, old *vugu.VGNode) {
	if n.vg.InnerHTML != nil {
		t.updateChildren(n, nil)
	}
	if html := innerHTML(n.vg); html != innerHTML(old) {
		t.addChange("fill", n.id, html)
	}
	if n.vg.InnerHTML == nil {
		var want []wantedNode
		for c := n.vg.FirstChild; c != nil; c = c.NextSibling {
			want = t.appendWanted(want, nil, c)
		}
		t.updateChildren(n, want)
	}
}

// updateAttributes sets the attributes that are new or changed, and removes those that are gone.
func (t *Tree) updateAttributes(n *node, old *vugu.VGNode) {
	for _, a := range n.vg.Attr {
		value, _ := attribute(n.vg, a.Namespace, a.Key)
		if oldValue, had := attribute(old, a.Namespace, a.Key); !had || oldValue != value {
			t.addChange("set", n.id, a.Namespace, a.Key, value)
		}
	}
	for _, a := range old.Attr {
		if _, has := attribute(n.vg, a.Namespace, a.Key); !has {
			t.addChange("unset", n.id, a.Namespace, a.Key)
		}
	}
}

// updateHandlers changes which events the browser reports. [Tree.Handle] finds the handlers themselves.
func (t *Tree) updateHandlers(n *node, old *vugu.VGNode) {
	for _, h := range n.vg.DOMEventHandlerSpecList {
		if !hasHandler(old, h.EventType) {
			t.addChange("listen", n.id, h.EventType)
		}
	}
	for _, h := range old.DOMEventHandlerSpecList {
		if !hasHandler(n.vg, h.EventType) {
			t.addChange("unlisten", n.id, h.EventType)
		}
	}
}

// hasHandler reports whether an element has a handler for a type of event.
func hasHandler(vg *vugu.VGNode, eventType string) bool {
	return slices.ContainsFunc(vg.DOMEventHandlerSpecList, func(h vugu.DOMEventHandlerSpec) bool {
		return h.EventType == eventType
	})
}

// addChange adds a change: its name, the ID of the node, and other values.
func (t *Tree) addChange(name string, nodeID int, values ...any) {
	b := append(t.changesJSON, `,["`...)
	b = append(append(b, name...), `",`...)
	b = strconv.AppendInt(b, int64(nodeID), 10)
	for _, v := range values {
		text, err := vjson.Marshal(v)
		if err != nil {
			panic(err) // only numbers, texts and JSON are passed
		}
		b = append(append(b, ','), text...)
	}
	t.changesJSON = append(b, ']')
}
