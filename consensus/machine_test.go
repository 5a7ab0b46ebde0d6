package consensus

import "testing"

var vault = MachineInfo{
	Commands: []CommandInfo{
		{Name: "set", Params: []ParamInfo{{Name: "key", Example: "x"}, {Name: "value", Example: "1"}, {Name: "ms", Keyword: "PX"}, {Name: "once", Kind: ParamFlag, Keyword: "NX", Example: "yes"}}, Short: "{key}={value}", Part: "{key}"},
		{Name: "say", Params: []ParamInfo{{Name: "text", Kind: ParamWords}}, Short: "“{text}”"},
		{Name: "stop"},
	},
	Load: []string{"get {a|b|c|d}", "set {client} {n}", "set {a|b}{c|d} {n}"},
}

func TestTextsOfCommands(t *testing.T) {
	for _, c := range []struct{ command, short, part string }{
		{"set x 3", "x=3", "x"},
		{"set  x\t3 NX PX 100", "x=3", "x"},
		{"say hello world", "“hello world”", ""},
		{"set x", "set x", "x"},
		{"set", "set", ""},
		{"", "", ""},
		{"stop", "stop", ""},
		{"lock a", "lock a", ""},
	} {
		if short, part := vault.Short(c.command), vault.Part(c.command); short != c.short || part != c.part {
			t.Errorf("%q is %q about %q, want %q about %q", c.command, short, part, c.short, c.part)
		}
	}
	set := &vault.Commands[0]
	if s := set.Usage(); s != "set KEY VALUE [PX MS] [NX]" {
		t.Errorf("usage: %s", s)
	}
	if s := vault.Commands[1].Usage(); s != "say TEXT…" {
		t.Errorf("usage: %s", s)
	}
	if s := set.Example(); s != "set x 1 NX" {
		t.Errorf("example: %s", s)
	}
	if s := set.Format([]string{"k", "v", "7", ""}); s != "set k v PX 7" || set.argument("ms", s) != "7" || set.argument("once", s) != "" {
		t.Errorf("a line from values: %q", s)
	}
	if s := set.argument("once", "set k v PX 7 NX"); s != "NX" {
		t.Errorf("a flag that is set: %q", s)
	}
}

func TestLoad(t *testing.T) {
	for _, c := range []struct {
		draw uint64
		want string
	}{{0, "get a"}, {3, "get d"}, {4, "set C2 7"}, {3 * 4, "get a"}, {2*4 + 1, "set bd 7"}} {
		if got := string(vault.AppendLoadCommand(nil, 7, Client(2), c.draw)); got != c.want {
			t.Errorf("draw %d gives %q, want %q", c.draw, got, c.want)
		}
	}
	if n := testing.AllocsPerRun(100, func() { vault.AppendLoadCommand(make([]byte, 0, 32), 7, Client(2), 5) }); n > 1 {
		t.Errorf("a command of the load costs %v allocations", n)
	}
}

func TestExampleWriteSkipsTheReadsOfTheLoad(t *testing.T) {
	m := MachineInfo{Commands: []CommandInfo{{Name: "get", ReadOnly: true}, {Name: "set"}}, Load: []string{"get x", "set x {n}"}}
	if got := m.ExampleWrite(7, Client(1)); got != "set x 7" {
		t.Errorf("it is %q", got)
	}
}

func TestOnlyAGrantWithItsWordGivesAToken(t *testing.T) {
	params := []ParamInfo{{Name: "name"}, {Name: "session"}}
	m := MachineInfo{
		Commands: []CommandInfo{{Name: "lock", Params: params}, {Name: "unlock", Params: params}},
		Service:  ServiceInfo{Name: "storage", GrantCommand: "lock", TokenWord: "token", ReleaseCommand: "unlock", ResourceParam: "name", HolderParam: "session"},
	}
	for _, c := range [][3]string{{"lock a c1", "token 3", "token 3"}, {"lock a c1", "waiting 3", ""}, {"unlock a c1", "token 3", ""}} {
		if right, token := m.ServiceWriteParts(c[0], c[1]); right != "write a c1" || token != c[2] {
			t.Errorf("%q with the answer %q gives %q and %q", c[0], c[1], right, token)
		}
	}
}
