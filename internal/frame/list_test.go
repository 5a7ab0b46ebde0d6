package frame

import (
	"bytes"
	"slices"
	"testing"
)

// FuzzList checks that a file of frames is read as it was written. A truncated or invented file is refused or read
// completely.
func FuzzList(f *testing.F) {
	f.Add(AppendList(nil, []byte("one"), nil, bytes.Repeat([]byte("x"), 300)))
	f.Add([]byte{3, 'a'})
	f.Add(bytes.Repeat([]byte{255}, 12))
	f.Fuzz(func(t *testing.T, file []byte) {
		list, err := ReadList(file)
		if err != nil {
			return
		}
		again, err := ReadList(AppendList(nil, list...))
		if err != nil || !slices.EqualFunc(list, again, bytes.Equal) {
			t.Errorf("%q became %q: %v", list, again, err)
		}
	})
}

func TestListCutShort(t *testing.T) {
	file := AppendList(nil, []byte("one"), []byte("two"))
	if list, err := ReadList(file); err != nil || len(list) != 2 || string(list[1]) != "two" {
		t.Errorf("read %q, %v", list, err)
	}
	if _, err := ReadList(file[:len(file)-1]); err == nil {
		t.Error("a file that was cut short is read")
	}
}
