package room

import (
	"slices"
	"testing"
)

func TestSplitOrigins(t *testing.T) {
	want := []string{"https://a.example", "http://b.example:81"}
	for _, list := range []string{
		"https://a.example,http://b.example:81", "https://a.example, http://b.example:81", " https://a.example\thttp://b.example:81 ,\n",
	} {
		if got := SplitOrigins(list); !slices.Equal(got, want) {
			t.Errorf("%q is read as %q", list, got)
		}
	}
	if got := SplitOrigins(""); len(got) > 0 {
		t.Errorf("an empty list is read as %q", got)
	}
}

// TestAdmits checks which pages may open a connection.
func TestAdmits(t *testing.T) {
	others := []string{"https://friend.example"}
	for _, c := range []struct {
		origin string
		admits bool
	}{
		{"", true}, {"https://parley.example:8443", true}, {"HTTP://Parley.Example:8443", true}, {"https://friend.example", true},
		{"https://parley.example", false}, {"https://friend.example:444", false}, {"http://friend.example", false},
		{"null", false}, {"https://", false}, {"://parley.example:8443", false}, {"https://parley.example:8443.evil.example", false},
		{"parley.example:8443", false},
	} {
		if got := AllowsOrigin(c.origin, "parley.example:8443", others); got != c.admits {
			t.Errorf("a page of %q: %t, want %t", c.origin, got, c.admits)
		}
	}
	if AllowsOrigin("https://", "", nil) {
		t.Error("a page of nowhere may come to a site without a name")
	}
}
