package main

import "testing"

func TestOnlyIndentationIsRemoved(t *testing.T) {
	for text, isIndentation := range map[string]bool{
		`\n`: true, `\n    `: true, ` \n\n  `: true,
		` `: false, `\n  and `: false, `:\n  `: false, `\\n`: false,
	} {
		code := "\tvgn = &vugu.VGNode{Type: vugu.VGNodeType(1), Data: \"" + text + "\"}\n\tvgparent.AppendChild(vgn)\n"
		want := code
		if isIndentation {
			want = ""
		}
		if got := indentationNode.ReplaceAllString(code, ""); got != want {
			t.Errorf("the text %s became %q, want %q", text, got, want)
		}
	}
}
