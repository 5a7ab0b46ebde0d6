package frame

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"reflect"
	"runtime"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/consensus/sim/tracestream"
)

var update = flag.Bool("update", false, "write the layout of a new version")

// example returns a frame of the same type in which every field has a value of its own, as far as its bounds allow.
func example(f Frame) Frame {
	v := reflect.New(reflect.TypeOf(f)).Elem()
	fill(v, new(int))
	if w, ok := v.Interface().(*Work); ok {
		w.Input = usedFields(&w.Input)
	}
	return v.Interface()
}

func fill(v reflect.Value, count *int) {
	switch *count++; v.Kind() {
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), count)
	case reflect.Bool:
		v.SetBool(true)
	case reflect.String:
		v.SetString(fmt.Sprint("text ", *count))
	case reflect.Uint8: // often an enumeration
		v.SetUint(uint64(1 + *count%3))
	case reflect.Struct:
		for i := range v.NumField() {
			fill(v.Field(i), count)
		}
	case reflect.Slice, reflect.Array:
		if v.Kind() == reflect.Slice {
			v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		}
		for i := range v.Len() {
			fill(v.Index(i), count)
		}
	case reflect.Map:
		v.Set(reflect.ValueOf(map[consensus.NodeID][]byte{3: {1, 2}, 1: {3}}))
	default:
		v.Set(reflect.ValueOf(100 * *count).Convert(v.Type()))
	}
}

// Decode reads every type of frame into memory of its own. It refuses a part of a frame, and a frame with more bytes.
func TestFramesReadBack(t *testing.T) {
	for _, zero := range frameTypes {
		f := example(zero)
		b := Append([]byte("before"), 0x01020304, f)[len("before"):]
		input := bytes.Clone(b)
		request, got, err := Decode(input)
		clear(input)
		if err != nil || request != 0x01020304 || !reflect.DeepEqual(got, f) {
			t.Errorf("%d %#v, %v\nwant %#v", request, got, err, f)
		}
		for _, other := range frameTypes {
			if HasType(b, other) != (reflect.TypeOf(other) == reflect.TypeOf(f)) {
				t.Errorf("HasType(%T, %T) = %v", f, other, HasType(b, other))
			}
		}
		for n := range b {
			if _, f, err := Decode(b[:n]); !errors.Is(err, ErrFrame) || f != nil {
				t.Fatalf("%d bytes of %d were taken for %T: %v", n, len(b), f, err)
			}
		}
		if _, f, err := Decode(append(b, 0)); !errors.Is(err, ErrFrame) || f != nil {
			t.Errorf("a byte too many was taken for %T: %v", f, err)
		}
	}
}

// The Worker asks for the type of a message before anything else has checked its length.
func TestAShortMessageHasNoType(t *testing.T) {
	hello := Append(nil, 0, &Hello{})
	for n := range headerSize {
		if HasType(hello[:n], &Hello{}) {
			t.Errorf("%d bytes have a type", n)
		}
	}
}

func TestMalformedFramesAreRefused(t *testing.T) {
	encoded := func(f Frame, body ...byte) []byte { return append(Append(nil, 0, f)[:headerSize], body...) }
	huge := []byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1}
	for _, c := range []struct {
		name string
		b    []byte
		want string
	}{
		{"nothing", nil, "it is too short"},
		{"another version", []byte{Version + 1, 5, 0, 0, 0, 0}, "this program knows version"},
		{"unknown type", []byte{Version, byte(len(frameTypes)), 0, 0, 0, 0}, "its type is unknown"},
		{"a body where none is", encoded(Leave{}, 1), "1 bytes are left over"},
		{"text cut short", encoded(Open{}, 5, 'a'), "it is truncated"},
		{"text of 2^64-1", encoded(Open{}, huge...), "a list or text has 18446744073709551615 elements"},
		{"number with a zero", encoded(Open{}, 0x80, 0), "a number is not in its shortest form"},
		{"32 bits exceeded", encoded(Verify{}, 0x80, 0x80, 0x80, 0x80, 0x10), "a number is too large"},
		{"8 bits exceeded", encoded(Choose{}, 0, 0x80, 2), "a number is too large"},
		{"flag 2", encoded(Acted{}, 0, 2), "a flag is neither 0 nor 1"},
		{"an event of no kind", Append(nil, 0, Events{Events: tracestream.EventList{{}}}), "an event is malformed"},
		{"an event before time 0", Append(nil, 0, Events{Events: tracestream.EventList{{Kind: trace.Send, T: -1}}}), "an event is malformed"},
		{"too many events", encoded(Events{}, 0, 0x81, 0x80, 1), "at most 16384 are allowed"},
		{"too long", make([]byte, SizeMax+1), "it is too long"},
	} {
		if _, f, err := Decode(c.b); !errors.Is(err, ErrFrame) || f != nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", c.name, err, c.want)
		}
	}
}

// A frame that is exactly at a bound is read, and one beyond it is refused.
func TestBounds(t *testing.T) {
	for beyond := range uint8(2) {
		text := func(max int) string { return strings.Repeat("x", max+int(beyond)) }
		for _, f := range []Frame{
			ActLine{Text: text(TextMax)}, Join{Name: text(NameMax)}, Join{Token: text(TokenMax)}, Load{Lesson: text(NameMax)},
			Conduct{Verb: Rename, Text: text(NameMax)}, Conduct{Verb: verbEnd - 1 + Verb(beyond)}, Conduct{Verb: Play - Verb(beyond)},
			Head{State: TooLarge + tracestream.HeadState(beyond)}, Joined{PingMillis: PingMillisMax + uint32(beyond)}, Questions{MillisLeft: AnswerMillisMax + uint32(beyond)},
			Conduct{Verb: ShowStep, Millis: ReadingMillisMax + uint32(beyond)}, Questions{LessonWait: WaitsForOwner + LessonWait(beyond)},
			Room{Rights: MayAct + Rights(beyond)}, Room{Seats: []Seat{{}, {State: SeatGone + SeatState(beyond)}}},
			Room{State: Over + RoomState(beyond)}, Room{Seats: make([]Seat, consensus.NodesMax+int(beyond))},
			Joined{Token: text(TokenMax)}, Questions{Mode: AsksAndAppliesAnswers + QuestionMode(beyond)}, Questions{List: []Question{{Kind: QuestionFromLesson + QuestionKind(beyond)}}},
		} {
			if _, _, err := Decode(Append(nil, 0, f)); (err != nil) != (beyond == 1) {
				t.Errorf("%T %.60v: %v", f, f, err)
			}
		}
	}
}

// A frame that claims a long list must not make Decode allocate that list.
func TestDecodeAllocatesLittleForLittle(t *testing.T) {
	lie := append(Append(nil, 0, Ready{})[:headerSize], 0, 0x80, 0x20) // 4096 protocols
	lie = append(lie, bytes.Repeat([]byte{0xff}, 4096)...)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, _, err := Decode(lie)
	runtime.ReadMemStats(&after)
	if n := after.TotalAlloc - before.TotalAlloc; err == nil || n > 100<<10 {
		t.Errorf("%d bytes were allocated: %v", n, err)
	}
}

// The worker reads the action that the page has written.
func TestActLine(t *testing.T) {
	setup := scenario.Defaults()
	a := scenario.Action{At: 1_200_000_001, Kind: scenario.Request, Node: consensus.Client(1), Peer: 2, Text: "set x at 1s"}
	f := NewActLine(a)
	if got, err := f.Action(&setup, nil); err != nil || !reflect.DeepEqual(got, a) || f.Text != "request c1 via n2: set x at 1s" {
		t.Errorf("%+v became %+v and %+v, %v", a, f, got, err)
	}
	if _, err := (ActLine{Text: "crash n6"}).Action(&setup, nil); err == nil || err.Error() != "there are 5 nodes, n1 to n5" {
		t.Errorf("a node that does not exist: %v", err)
	}
}

// layout describes everything in a type that decides its encoding.
func layout(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Pointer:
		return layout(t.Elem())
	case reflect.Struct:
		var fields []string
		for i := range t.NumField() {
			fields = append(fields, layout(t.Field(i).Type))
		}
		return "{" + strings.Join(fields, " ") + "}"
	case reflect.Slice, reflect.Map:
		return "[]" + layout(t.Elem())
	case reflect.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), layout(t.Elem()))
	}
	return t.Kind().String()
}

// A page that was loaded yesterday must notice when the relay of today encodes frames in another way.
func TestLayoutChangesWithTheVersion(t *testing.T) {
	const file = "testdata/layout.txt"
	version := fmt.Sprintln("version", Version)
	now := version
	for _, f := range frameTypes {
		now += layout(reflect.TypeOf(f)) + "\n"
	}
	before, _ := os.ReadFile(file)
	if *update && !strings.HasPrefix(string(before), version) {
		if err := os.WriteFile(file, []byte(now), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if string(before) != now {
		t.Error("the fields of frames have changed: raise Version, and run this test with -update")
	}
}

// FuzzDecode checks that Decode returns ErrFrame, or a frame that is encoded to the same bytes.
func FuzzDecode(f *testing.F) {
	for _, zero := range frameTypes {
		f.Add(Append(nil, 7, example(zero)))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		request, got, err := Decode(b)
		if err != nil {
			if !errors.Is(err, ErrFrame) || got != nil || request != 0 {
				t.Fatalf("%v with %v", err, got)
			}
			return
		}
		if again := Append(nil, request, got); !bytes.Equal(again, b) {
			t.Fatalf("%x became %x", b, again)
		}
	})
}
