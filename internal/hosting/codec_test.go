package hosting_test

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"parley/consensus"
	"parley/internal/frame"
	"parley/internal/hosting"

	"pgregory.net/rapid"
)

// examples holds a frame of each type, and an input of each kind.
func examples() []hosting.Frame {
	at := hosting.Place{Node: 3, Boot: 2, Seq: 300}
	settings := consensus.Settings{Off: 5, Options: []int64{1, -2}}
	work := func(in consensus.Input) *hosting.Work {
		in.Now = 7
		return &hosting.Work{Place: at, NoReply: true, At: 9, Input: in}
	}
	start := work(consensus.Input{Kind: consensus.InputStart, Disk: []byte("disk")})
	start.Config = hosting.Config{Nodes: consensus.SetOf(1, 100), Seed: 1<<64 - 1, Settings: settings, Machine: "kv"}
	return []hosting.Frame{
		&hosting.Hello{
			Room: "r", Token: "t", Name: "n", Instance: 1 << 63, Algorithms: []hosting.Algorithm{{Name: "raft", Epoch: 1, WorldEpoch: 2}},
			RunNumber: 2, EventCount: 300, TextCount: 4, ActionCount: 5, LastPlaces: []hosting.Place{at},
		},
		start,
		work(consensus.Input{Kind: consensus.InputMessage, Message: consensus.Message{From: 1, To: 3, Kind: 16, Flags: 2, Term: 9, Data: []byte("m")}}),
		work(consensus.Input{Kind: consensus.InputTimer, Timer: 1}),
		work(consensus.Input{Kind: consensus.InputRequest, Request: consensus.Request{Client: consensus.Client(1), Seq: 2, Command: []byte("get x")}}),
		work(consensus.Input{Kind: consensus.InputConfigure, Settings: settings}),
		&hosting.Done{Place: at, Size: 300, Offset: 200, Effects: []byte("effects")},
		hosting.Forget{Node: 3},
		hosting.Bye{},
		hosting.Probe{},
		hosting.ProbeReply{},
	}
}

// effects returns effects with something in each field.
func effects() *consensus.Effects {
	fx := new(consensus.Effects)
	fx.Write, fx.Replace, fx.AsyncWrite = []byte("write"), true, true
	fx.Send(consensus.Message{To: 1, Kind: 16, Flags: 1, Term: 5}, append(fx.Buffer(), "data"...))
	fx.Resend(consensus.Message{To: 2, Kind: 16, Flags: 1, Term: 5})
	fx.Send(consensus.Message{To: 4, Kind: 17}, fx.Buffer())
	fx.SetTimer(1, 300)
	fx.CancelTimer(2)
	fx.Answer(consensus.Reply{Client: consensus.Client(1), Seq: 8, Status: consensus.StatusDone, Leader: 3}, []byte("result"))
	fx.SelfProposed = append(fx.SelfProposed, consensus.Request{Client: consensus.Clock, Seq: 9, Command: []byte("expire x@9")})
	fx.Note(consensus.Note{Kind: consensus.NoteRule, Peer: 1, Sub: 2, Rule: 300, Term: 4, A: 5, B: 6, C: 7, D: 8})
	return fx
}

// Decode reads every frame. It refuses a part of a frame, and a frame with more bytes.
func TestFramesReadBack(t *testing.T) {
	for _, f := range examples() {
		b := hosting.Append(nil, f)
		got, err := hosting.Decode(bytes.Clone(b))
		if err != nil {
			t.Fatalf("%#v: %v", f, err)
		}
		if again := hosting.Append(nil, got); !bytes.Equal(again, b) {
			t.Errorf("%#v is written again as\n%x, it was\n%x", f, again, b)
		}
		if !reflect.DeepEqual(got, f) {
			t.Errorf("read %#v, want %#v", got, f)
		}
		for n := range b {
			if _, err := hosting.Decode(b[:n]); !errors.Is(err, frame.ErrFrame) {
				t.Errorf("%d bytes of %d of %T were taken: %v", n, len(b), f, err)
			}
		}
		if _, err := hosting.Decode(append(b, 0)); !errors.Is(err, frame.ErrFrame) {
			t.Errorf("a byte too many of %T was taken", f)
		}
		if hosting.IsPageFrame(b) {
			t.Errorf("%T is taken for a frame of the page", f)
		}
	}
}

// The encoding of effects reads back as the same effects, whatever stands in them. It does not depend on shared memory.
func TestEffectsReadBack(t *testing.T) {
	whole := hosting.AppendEffects(nil, effects())
	fx := effects()
	for i := range fx.Messages {
		fx.Messages[i].Data = bytes.Clone(fx.Messages[i].Data)
	}
	if !bytes.Equal(hosting.AppendEffects(nil, fx), whole) {
		t.Error("the encoding depends on whether messages share their data")
	}
	seen := map[string]string{}
	differs := func(what string, fx *consensus.Effects) {
		t.Helper()
		b := hosting.AppendEffects(nil, fx)
		if other, ok := seen[string(b)]; ok {
			t.Errorf("the encoding is the same for a change of %s and of %s", what, other)
		}
		seen[string(b)] = what
		got, err := hosting.DecodeEffects(b)
		if err != nil {
			t.Errorf("with another value of %s: %v", what, err)
		} else if again := hosting.AppendEffects(nil, got); !bytes.Equal(again, b) {
			t.Errorf("with another value of %s, %x is written again as %x", what, b, again)
		}
	}
	differs("nothing", effects())
	for i := range reflect.TypeFor[consensus.Effects]().NumField() {
		if !reflect.TypeFor[consensus.Effects]().Field(i).IsExported() {
			continue
		}
		fx := effects()
		field := reflect.ValueOf(fx).Elem().Field(i)
		name := reflect.TypeFor[consensus.Effects]().Field(i).Name
		if name == "Failure" {
			for _, fx.Failure = range []consensus.Failure{{Kind: consensus.Trapped}, {Kind: consensus.Halted}, {Kind: consensus.Halted, Text: "why"}} {
				differs(name, fx)
			}
			continue
		}
		if field.Kind() != reflect.Slice {
			field.SetBool(!field.Bool())
			differs(name, fx)
			continue
		}
		field.SetLen(field.Len() - 1)
		differs("the length of "+name, fx)
		if field.Type().Elem().Kind() != reflect.Struct {
			continue
		}
		for j := range field.Type().Elem().NumField() {
			what := name + "." + field.Type().Elem().Field(j).Name
			if what == "Messages.From" { // the World fills it in
				continue
			}
			fx := effects()
			switch f := reflect.ValueOf(fx).Elem().Field(i).Index(0).Field(j); {
			case f.CanInt():
				f.SetInt(f.Int() + 77)
			case f.CanUint():
				f.SetUint(f.Uint() + 77)
			default:
				f.SetBytes([]byte("others"))
			}
			differs(what, fx)
		}
	}
	for n := range whole {
		if _, err := hosting.DecodeEffects(whole[:n]); !errors.Is(err, frame.ErrFrame) {
			t.Errorf("%d bytes of %d were taken: %v", n, len(whole), err)
		}
	}
}

// Long effects come in frames that are no longer than others.
func TestLongAnswers(t *testing.T) {
	fx := effects()
	at := hosting.Place{Node: 3, Boot: 2, Seq: 1<<32 - 1}
	for _, size := range []int{0, hosting.SizeMax, 5*hosting.SizeMax + 1, hosting.EffectsMax + 1} {
		fx.Write = bytes.Repeat([]byte("w"), size)
		var all []byte
		var last *hosting.Done
		for _, b := range hosting.EncodeDone(at, fx) {
			f, err := hosting.Decode(b)
			last, _ = f.(*hosting.Done)
			if err != nil || len(b) > hosting.SizeMax || last.Place != at || int(last.Offset) != len(all) {
				t.Fatalf("a frame of %d bytes: %v, %+v", len(b), err, last)
			}
			all = append(all, last.Effects...)
		}
		whole := hosting.AppendEffects(nil, fx)
		if int(last.Size) != len(whole) || len(whole) <= hosting.EffectsMax && !bytes.Equal(all, whole) || len(whole) > hosting.EffectsMax && len(all) > 0 {
			t.Errorf("of %d bytes, %d came; the last frame says %d", len(whole), len(all), last.Size)
		}
	}
}

// Frames of another version can be distinguished from malformed ones.
func TestOld(t *testing.T) {
	b := hosting.Append(nil, hosting.Bye{})
	if hosting.HasOtherVersion(b) {
		t.Error("a frame of this version is taken for an old one")
	}
	b[0]--
	if _, err := hosting.Decode(b); !hosting.HasOtherVersion(b) || !errors.Is(err, frame.ErrFrame) {
		t.Errorf("a frame of another version is read: %v", err)
	}
}

// FuzzDecode checks that Decode returns ErrFrame, or a frame that is encoded to the same bytes.
func FuzzDecode(f *testing.F) {
	for _, e := range examples() {
		f.Add(hosting.Append(nil, e))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		got, err := hosting.Decode(bytes.Clone(b))
		if err != nil {
			if !errors.Is(err, frame.ErrFrame) || got != nil {
				t.Fatalf("%v, %v", got, err)
			}
			return
		}
		again := hosting.Append(nil, got)
		if !bytes.Equal(again, b) {
			t.Fatalf("%x is written again as %x", b, again)
		}
	})
}

// Decode refuses random bytes after a valid head, quickly and without a panic.
func TestNonsenseIsRefused(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		body := rapid.SliceOfN(rapid.Byte(), 0, 200).Draw(t, "body")
		kind := rapid.ByteRange(60, 75).Draw(t, "kind")
		_, _ = hosting.Decode(append([]byte{hosting.Version, kind}, body...))
	})
}

func TestEachPartOfAFrameMayHaveItsLargestSizeButNoMore(t *testing.T) {
	type bounded interface{ InBounds() bool }
	text := func(n int) string { return string(bytes.Repeat([]byte("x"), n)) }
	work := func(in consensus.Input) bounded {
		in.Kind = consensus.InputStart
		return &hosting.Work{Input: in}
	}
	for name, c := range map[string]struct {
		most int
		with func(n int) bounded
	}{
		"room":    {frame.TokenMax, func(n int) bounded { return &hosting.Hello{Room: text(n)} }},
		"token":   {frame.TokenMax, func(n int) bounded { return &hosting.Hello{Token: text(n)} }},
		"name":    {frame.NameMax, func(n int) bounded { return &hosting.Hello{Name: text(n)} }},
		"engine":  {frame.TokenMax, func(n int) bounded { return &hosting.Hello{Algorithms: []hosting.Algorithm{{Name: text(n)}}} }},
		"engines": {hosting.AlgorithmsMax, func(n int) bounded { return &hosting.Hello{Algorithms: make([]hosting.Algorithm, n)} }},
		"nodes":   {consensus.NodesMax, func(n int) bounded { return &hosting.Hello{LastPlaces: make([]hosting.Place, n)} }},
		"disk":    {hosting.DiskMax, func(n int) bounded { return work(consensus.Input{Disk: make([]byte, n)}) }},
		"message": {consensus.MessageMax, func(n int) bounded { return work(consensus.Input{Message: consensus.Message{Data: make([]byte, n)}}) }},
		"command": {consensus.CommandMax, func(n int) bounded {
			return work(consensus.Input{Request: consensus.Request{Command: make([]byte, n)}})
		}},
	} {
		if !c.with(c.most).InBounds() || c.with(c.most+1).InBounds() {
			t.Errorf("the limit of the %s is not %d", name, c.most)
		}
	}
}
