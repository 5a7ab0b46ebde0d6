package frame

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"parley/consensus"
)

// A World leaves old values in the fields of an input that its kind does not use. Only the others are sent.
func TestWorkCarriesOnlyWhatItsInputUses(t *testing.T) {
	all := consensus.Input{
		Disk: []byte("disk"), Message: consensus.Message{From: 1, To: 3, Kind: 16, Data: []byte("m")}, Timer: 1, WasSuspended: true,
		Request:  consensus.Request{Client: consensus.Client(1), Seq: 2, Command: []byte("get x")},
		Settings: consensus.Settings{Off: 5, Options: []int64{1, -2}}, Operations: []consensus.Operation{{Kind: 1, Node: 2}},
	}
	for _, want := range []consensus.Input{
		{Kind: consensus.InputStart, Disk: all.Disk},
		{Kind: consensus.InputMessage, Message: all.Message},
		{Kind: consensus.InputTimer, Timer: all.Timer, WasSuspended: all.WasSuspended},
		{Kind: consensus.InputRequest, Request: all.Request},
		{Kind: consensus.InputConfigure, Settings: all.Settings},
		{Kind: consensus.InputDurable},
		{Kind: consensus.InputStop},
		{Kind: consensus.InputKill},
		{Kind: consensus.InputOperations, Operations: all.Operations},
	} {
		all.Kind, all.Now, want.Now = want.Kind, 7, 7
		if _, got, err := Decode(Append(nil, 0, &Work{Input: all})); !reflect.DeepEqual(got, &Work{Input: want}) {
			t.Errorf("got %+v, %v; want the input %+v", got, err, want)
		}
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
	fx.Respond(consensus.Reply{Client: consensus.Client(1), Seq: 8, Status: consensus.StatusDone, Leader: 3, Version: 2<<32 | 1}, []byte("result"))
	fx.SelfProposed = append(fx.SelfProposed, consensus.Request{Client: consensus.Clock, Seq: 9, Command: []byte("expire x@9")})
	fx.Note(consensus.Note{Kind: consensus.NoteRule, Peer: 1, Sub: 2, Rule: 300, Term: 4, A: 5, B: 6, C: 7, D: 8})
	return fx
}

// The encoding of effects reads back as the same effects, whatever stands in them. It does not depend on shared memory.
func TestEffectsReadBack(t *testing.T) {
	whole := AppendEffects(nil, effects())
	fx := effects()
	for i := range fx.Messages {
		fx.Messages[i].Data = bytes.Clone(fx.Messages[i].Data)
	}
	if !bytes.Equal(AppendEffects(nil, fx), whole) {
		t.Error("the encoding depends on whether messages share their data")
	}
	seen := map[string]string{}
	differs := func(what string, fx *consensus.Effects) {
		t.Helper()
		b := AppendEffects(nil, fx)
		if other, ok := seen[string(b)]; ok {
			t.Errorf("the encoding is the same for a change of %s and of %s", what, other)
		}
		seen[string(b)] = what
		got, err := DecodeEffects(b)
		if err != nil {
			t.Errorf("with another value of %s: %v", what, err)
		} else if again := AppendEffects(nil, got); !bytes.Equal(again, b) {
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
		if name == "Output" { // only plugins print, and rooms refuse them
			continue
		}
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
		if _, err := DecodeEffects(whole[:n]); !errors.Is(err, ErrFrame) {
			t.Errorf("%d bytes of %d were taken: %v", n, len(whole), err)
		}
	}
}

// Long effects come in frames that are no longer than others.
func TestLongAnswers(t *testing.T) {
	fx := effects()
	at := Place{Node: 3, Boot: 2, Seq: 1<<32 - 1}
	for _, size := range []int{0, TabSizeMax, 5*TabSizeMax + 1, EffectsMax + 1} {
		fx.Write = bytes.Repeat([]byte("w"), size)
		var all []byte
		var last *Done
		for _, b := range EncodeDone(at, fx) {
			_, f, err := Decode(b)
			last, _ = f.(*Done)
			if err != nil || len(b) > TabSizeMax || last.Place != at || int(last.Offset) != len(all) {
				t.Fatalf("a frame of %d bytes: %v, %+v", len(b), err, last)
			}
			all = append(all, last.Effects...)
		}
		whole := AppendEffects(nil, fx)
		if int(last.Size) != len(whole) || len(whole) <= EffectsMax && !bytes.Equal(all, whole) || len(whole) > EffectsMax && len(all) > 0 {
			t.Errorf("of %d bytes, %d came; the last frame says %d", len(whole), len(all), last.Size)
		}
	}
}

func TestEachPartOfAFrameMayHaveItsLargestSizeButNoMore(t *testing.T) {
	type bounded interface{ InBounds() bool }
	text := func(n int) string { return string(bytes.Repeat([]byte("x"), n)) }
	work := func(in consensus.Input) bounded {
		in.Kind = consensus.InputStart
		return &Work{Input: in}
	}
	for name, c := range map[string]struct {
		most int
		with func(n int) bounded
	}{
		"room":    {TokenMax, func(n int) bounded { return &Hello{Room: text(n)} }},
		"token":   {TokenMax, func(n int) bounded { return &Hello{Token: text(n)} }},
		"name":    {NameMax, func(n int) bounded { return &Hello{Name: text(n)} }},
		"engine":  {TokenMax, func(n int) bounded { return &Hello{Algorithms: []Algorithm{{Name: text(n)}}} }},
		"engines": {AlgorithmsMax, func(n int) bounded { return &Hello{Algorithms: make([]Algorithm, n)} }},
		"nodes":   {consensus.NodesMax, func(n int) bounded { return &Hello{LastPlaces: make([]Place, n)} }},
		"disk":    {DiskMax, func(n int) bounded { return work(consensus.Input{Disk: make([]byte, n)}) }},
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
