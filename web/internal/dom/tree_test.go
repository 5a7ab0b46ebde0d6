package dom

import (
	"strings"
	"testing"

	"github.com/vugu/vugu"
)

// After all elements are removed, the page has released every node that it was given.
func TestNothingStaysInMemory(t *testing.T) {
	build, err := vugu.NewBuildEnv()
	if err != nil {
		t.Fatal(err)
	}
	var shown []*vugu.VGNode
	component := vugu.NewBuilderFunc(func(*vugu.BuildIn) *vugu.BuildOut { return &vugu.BuildOut{Out: shown} })
	list := &vugu.VGNode{Type: vugu.ElementNode, Data: "ul"}
	for range 3 {
		item := &vugu.VGNode{Type: vugu.ElementNode, Data: "li"}
		item.AppendChild(&vugu.VGNode{Type: vugu.TextNode, Data: "text"})
		list.AppendChild(item)
	}
	var tree Tree
	shown = []*vugu.VGNode{list}
	made := tree.Update(component, build.RunBuild(component))
	shown = nil
	gone := tree.Update(component, build.RunBuild(component))
	if n, m := strings.Count(made, `["element",`)+strings.Count(made, `["text",`), strings.Count(gone, `["forget",`); n != 7 || m != n {
		t.Errorf("%d nodes were made, and %d forgotten: %s", n, m, gone)
	}
	tree.Update(component, build.RunBuild(component))
	if len(tree.nodesByID) != 0 {
		t.Errorf("%d nodes are kept", len(tree.nodesByID))
	}
}

// An element that was replaced would lose the focus, and a click that is in progress.
func TestNewInstanceKeepsItsElements(t *testing.T) {
	build, err := vugu.NewBuildEnv()
	if err != nil {
		t.Fatal(err)
	}
	var tree Tree
	var changes string
	for range 2 {
		component := vugu.NewBuilderFunc(func(*vugu.BuildIn) *vugu.BuildOut {
			return &vugu.BuildOut{Out: []*vugu.VGNode{{Type: vugu.ElementNode, Data: "button"}}}
		})
		changes = tree.Update(component, build.RunBuild(component))
	}
	if changes != "[]" {
		t.Errorf("the second rendering changed the page: %s", changes)
	}
}
