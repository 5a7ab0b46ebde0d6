package catalog_test

import (
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
)

// machines returns each machine of the catalog.
func machines(t testing.TB) []consensus.MachineType {
	var all []consensus.MachineType
	for _, info := range catalog.Known().Machines {
		m, err := catalog.Machine(info.Name)
		if err != nil || m.Info.Name != info.Name {
			t.Fatalf("%s: %v", info.Name, err)
		}
		all = append(all, m)
	}
	return all
}

func words(w ...string) []string { return w }

// TestMachinesDescribeThemselves checks what forms, log cells and the load need.
func TestMachinesDescribeThemselves(t *testing.T) {
	for _, m := range machines(t) {
		i := m.Info
		if i.Title == "" || i.Description == "" || len(i.Load) == 0 || len(i.MemberWrites) == 0 || len(i.Groups) == 0 {
			t.Fatalf("%s: its MachineInfo needs Title, Description, Load, MemberWrites and Groups", i.Name)
		}
		own := m.New()
		for n := 1; n <= 4; n++ {
			before := own.Inspect()
			own.Apply([]byte(i.MemberWrite(n, "ada")))
			if slices.Equal(before, own.Inspect()) && i.Name != "lock" {
				t.Errorf("%s: %q changes nothing", i.Name, i.MemberWrite(n, "ada"))
			}
		}
		if s := &i.Service; s.Name != "" {
			grant := i.Command(s.GrantCommand)
			if grant == nil || s.Description == "" || s.ReleaseCommand != "" && i.Command(s.ReleaseCommand) == nil {
				t.Fatalf("%s: the %s lacks a sentence or a command", i.Name, s.Name)
			}
			x := consensus.ParseServiceWrite(strings.Join(words(i.ServiceWriteParts(grant.Example(), s.TokenWord+" 33")), " "))
			if x.Resource == "" || x.Holder == "" || x.Token != 33 {
				t.Errorf("%s: clients write %+v to the %s", i.Name, x, s.Name)
			}
		}
		for _, c := range i.Commands {
			example := c.Example()
			if i.Command(example) == nil || c.Description == "" {
				t.Errorf("%s: %q has no sentence", i.Name, c.Name)
			}
			if strings.Contains(c.Short, "{") && i.Short(example) == example || strings.Contains(c.Part, "{") && i.Part(example) == "" {
				t.Errorf("%s: the templates of %q do not fit its parameters", i.Name, c.Name)
			}
			optional := false
			for _, p := range c.Params {
				if p.Description == "" || p.Example == "" && p.Keyword == "" || p.Kind == consensus.ParamFlag && p.Keyword == "" || p.Kind == consensus.ParamNumber && p.Max == 0 || optional && p.Keyword == "" {
					t.Errorf("%s: parameter %s of %q lacks something, or stands at the wrong place", i.Name, p.Name, c.Name)
				}
				optional = p.Keyword != ""
			}
		}
	}
}

// TestResponsesAreDecodedToTheirFormats finds a format that an earlier one hides, and a machine without the common formats.
func TestResponsesAreDecodedToTheirFormats(t *testing.T) {
	var lists []consensus.TextFormats
	for _, p := range catalog.Known().Protocols {
		lists = append(lists, p.Responses)
	}
	for _, m := range machines(t) {
		lists = append(lists, m.Info.Responses, m.Info.FieldValues)
		if _, _, ok := m.Info.Responses.Decode(string(m.New().Apply(nil))); !ok {
			t.Errorf("%s: its Responses do not begin with machine.CommonResponses", m.Info.Name)
		}
	}
	placeholder := regexp.MustCompile(`\{.*?\}`)
	for _, formats := range lists {
		for _, format := range formats {
			if got, _, _ := formats.Decode(placeholder.ReplaceAllString(format, "x")); got != format {
				t.Errorf("%q is decoded as %q", format, got)
			}
		}
	}
}

// TestMachines gives each machine its load, its examples, nonsense, and expired deadlines. The invariants hold after
// each command, nonsense and reads change nothing, clones are independent, and a saved state can be loaded.
func TestMachines(t *testing.T) {
	for _, of := range machines(t) {
		t.Run(of.Info.Name, func(t *testing.T) {
			m, twin := of.New(), of.New()
			copied, then := m.Clone(), m.Inspect()
			draw := uint64(1)
			below := func(n int) int { draw = consensus.Mix(draw); return int(draw % uint64(n)) }
			changes := 0
			for n := range uint32(3000) {
				client := consensus.Client(below(3) + 1)
				command := string(of.Info.AppendLoadCommand(nil, n+1, client, consensus.Mix(uint64(n))))
				mayChange := true
				switch below(8) {
				case 0:
					command = of.Info.Commands[below(len(of.Info.Commands))].Example()
				case 1:
					mayChange = false
					c := of.Info.Commands[below(len(of.Info.Commands))]
					command = []string{"", "   ", "dance", "\x00\xff", command + strings.Repeat(" x", 400), c.Name + " " + strings.Repeat("x", 2000), c.Name + " \xff"}[below(7)]
				case 2:
					if timed, ok := m.(consensus.Timed); ok && len(timed.Deadlines(0)) > 0 {
						live := timed.Deadlines(0)
						command = "expire " + live[below(len(live))].String()
					}
				}
				if c := of.Info.Command(command); c == nil && mayChange {
					t.Fatalf("there is no command for %q", command)
				} else if c != nil && c.ReadOnly {
					mayChange = false
				}
				before := m.Clone().(consensus.Saver).Save(nil)
				response := string(m.Apply([]byte(command)))
				after := m.(consensus.Saver).Save(nil)
				checkChange(t, of, command, response, !slices.Equal(before, after))
				if !slices.Equal(before, after) {
					changes++
					if !mayChange {
						t.Fatalf("%q changed the state", command)
					}
				}
				if !mayChange && of.Info.Command(command) == nil && !strings.Contains(response, " ") || response == "" {
					t.Fatalf("%.40q is answered %q", command, response)
				}
				if again := string(twin.Apply([]byte(command))); again != response {
					t.Fatalf("%q is answered %q by one replica and %q by another", command, response, again)
				}
				if c, ok := m.(interface{ Check() error }); ok && c.Check() != nil {
					t.Fatalf("after %q: %v", command, c.Check())
				}
				if below(50) == 0 {
					if !slices.Equal(copied.Inspect(), then) {
						t.Fatalf("a copy changed from %v to %v", then, copied.Inspect())
					}
					copied, then = m.Clone(), m.Inspect()
					twin = of.New()
					if !twin.(consensus.Saver).Load(after) || !slices.Equal(twin.Inspect(), m.Inspect()) {
						t.Fatalf("a saved state is loaded as %v, want %v", twin.Inspect(), m.Inspect())
					}
					if cut := after[:below(len(after)+1)]; len(cut) < len(after) && of.New().(consensus.Saver).Load(cut) {
						t.Fatal("half a state was loaded")
					}
				}
				for _, f := range m.Inspect() {
					if !slices.ContainsFunc(of.Info.Groups, func(g consensus.GroupInfo) bool { return g.Name == f.Group }) {
						t.Fatalf("nothing describes the group %q", f.Group)
					}
				}
			}
			if changes < 300 {
				t.Errorf("only %d of 3000 commands changed the state", changes)
			}
		})
	}
}

// full returns a machine to which 4096 members of a room have written.
func full(t testing.TB, of consensus.MachineType) consensus.Machine {
	m := of.New()
	for member := range 4096 {
		for i := range of.Info.MemberWrites {
			m.Apply([]byte(of.Info.MemberWrite(i+1, "k"+strconv.Itoa(member))))
		}
	}
	if slices.Equal(m.Inspect(), of.New().Inspect()) {
		t.Fatalf("%s: its MemberWrites leave it empty", of.Info.Name)
	}
	return m
}

// bytesPerClone returns how much memory a copy of a machine takes.
func bytesPerClone(m consensus.Machine) uint64 {
	const clones = 100
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range clones {
		m.Clone()
	}
	runtime.ReadMemStats(&after)
	return (after.TotalAlloc - before.TotalAlloc) / clones
}

// TestACheckpointSharesTheState copies each machine. A copy of a full one takes hardly more than a copy of an empty one.
func TestACheckpointSharesTheState(t *testing.T) {
	const extraBytesMax = 256
	for _, of := range machines(t) {
		if ofEmpty, ofFull := bytesPerClone(of.New()), bytesPerClone(full(t, of)); ofFull > ofEmpty+extraBytesMax {
			t.Errorf("%s: a copy takes %d bytes, and %d if it is empty; share the state, as machine.Table does", of.Info.Name, ofFull, ofEmpty)
		}
	}
}

// BenchmarkCheckpoint copies full machines.
func BenchmarkCheckpoint(b *testing.B) {
	for _, of := range machines(b) {
		m := full(b, of)
		b.Run(of.Info.Name, func(b *testing.B) {
			for range b.N {
				m.Clone()
			}
		})
	}
}

// TestAnAcknowledgedMessageIsNotDeliveredAgain gives the queue random commands. Deadlines pass, so
// messages that were not acknowledged are delivered again.
func TestAnAcknowledgedMessageIsNotDeliveredAgain(t *testing.T) {
	of, err := catalog.Machine("queue")
	if err != nil {
		t.Fatal(err)
	}
	again := 0
	for seed := uint64(1); seed <= 100; seed++ {
		r, m := consensus.Rand(seed), of.New()
		var delivered []string // "billing 7"
		done := map[string]bool{}
		for range 500 {
			group := []string{"billing", "stock"}[r.Below(2)]
			switch r.Below(5) {
			case 0:
				m.Apply([]byte("produce orders book"))
			case 1, 2:
				number, text, _ := strings.Cut(string(m.Apply([]byte("fetch orders "+group))), " ")
				if text != "book" {
					continue
				}
				if message := group + " " + number; done[message] {
					t.Fatalf("seed %d: message %s was acknowledged and is delivered again", seed, message)
				} else if slices.Contains(delivered, message) {
					again++
				} else {
					delivered = append(delivered, message)
				}
			case 3:
				if len(delivered) > 0 {
					message := delivered[r.Below(int64(len(delivered)))]
					who, number, _ := strings.Cut(message, " ")
					if string(m.Apply([]byte("ack orders "+who+" message "+number))) == "ok" {
						done[message] = true
					}
				}
			case 4:
				if open := m.(consensus.Timed).Deadlines(0); len(open) > 0 {
					m.Apply([]byte("expire " + open[r.Below(int64(len(open)))].String()))
				}
			}
		}
	}
	if again < 100 {
		t.Errorf("only %d messages were delivered again", again)
	}
}

// BenchmarkApply gives each machine its load.
func BenchmarkApply(b *testing.B) {
	for _, of := range machines(b) {
		b.Run(of.Info.Name, func(b *testing.B) {
			m := of.New()
			var commands [][]byte
			for n := range uint32(4096) {
				commands = append(commands, of.Info.AppendLoadCommand(nil, n+1, consensus.Client(int(n%3)+1), consensus.Mix(uint64(n))))
			}
			b.ReportAllocs()
			for i := range b.N {
				m.Apply(commands[i%len(commands)])
			}
		})
	}
}

func TestUnknownMachineListsTheKnown(t *testing.T) {
	if _, err := catalog.Machine("tape"); err == nil || !strings.Contains(err.Error(), "kv") {
		t.Errorf("the error is %v", err)
	}
}
