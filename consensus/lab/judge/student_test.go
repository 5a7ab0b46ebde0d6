package judge

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"parley/consensus"
	"parley/consensus/catalog"
	"parley/consensus/plugin"
	"parley/consensus/sim/scenario"
)

// student is the Raft of Figure 2 as people write it in a course, with their mistakes and their ways as traits. It is a
// plugin whose code runs natively: it is its own plugin.Instance. That saves compiling each variant.
type student struct {
	guest
	stored
	role, leader, commit, applied, ticks uint32
	votes                                []uint32
	next, match                          map[uint32]uint32
	waiting                              map[uint32]entry // by index
	written                              stored
}

type stored struct {
	Term, Vote uint32
	Log        []entry // Log[0] is not used
}

// record is a line on the disk. Its entries replace those from an index on.
type record struct {
	stored
	From int
}

type entry struct {
	Term, Client, Number uint32
	Command              string
}

// body is that of all messages.
type body struct {
	Index, Term, Commit uint32
	Entries             []entry
}

const (
	requestVote = iota + 1
	voteReply
	appendEntries
	appendReply
)

func (s *student) last() uint32 { return uint32(len(s.Log) - 1) }

func (s *student) start(id, nodes, seed uint32, disk []byte) {
	s.id, s.nodes, s.rand, s.Log = id, nodes, consensus.Rand(seed), []entry{{}}
	size := 0
	for line := range bytes.Lines(disk) {
		var r record
		if json.Unmarshal(line, &r) != nil || !bytes.HasSuffix(line, []byte("\n")) {
			break
		}
		s.stored, size = stored{r.Term, r.Vote, append(s.Log[:r.From], r.Log...)}, size+len(line)
	}
	if size < len(disk) && s.is("panics-at-half-record") {
		panic("a torn record")
	}
	if size < len(disk) && !s.is("keeps-half-record") {
		s.call("replace", disk[:size])
	}
	s.written = stored{s.Term, s.Vote, slices.Clone(s.Log)}
	if s.is("ticks") {
		s.call("set_timer", nil, 0, 20_000)
	}
	s.restartTimer()
}

func (s *student) restartTimer() {
	microseconds := uint32(150_000 + s.rand.Below(150_000))
	switch {
	case s.is("slow"):
		microseconds *= 10
	case s.is("fixed-timeout"):
		microseconds = 200_000
	}
	if s.ticks = microseconds / 20_000; !s.is("ticks") {
		s.call("set_timer", nil, 0, microseconds)
	}
}

func (s *student) timer(timer uint32) {
	if timer == 0 && s.is("ticks") {
		s.call("set_timer", nil, 0, 20_000)
		if s.ticks > 0 {
			s.ticks--
			return
		}
	}
	switch {
	case timer == 1 && s.role == plugin.Leader:
		s.broadcast()
	case timer == 0 && s.role != plugin.Leader:
		s.Term, s.Vote, s.role, s.leader, s.votes = s.Term+1, s.id, plugin.Candidate, 0, []uint32{s.id}
		s.restartTimer()
		s.toOthers(func(to uint32) { s.send(to, requestVote, false, body{Index: s.last(), Term: s.Log[s.last()].Term}) })
	}
}

func (s *student) broadcast() {
	s.toOthers(s.replicate)
	s.call("set_timer", nil, 1, 50_000)
}

func (s *student) replicate(to uint32) {
	before := s.next[to] - 1
	entries := s.Log[before+1:]
	if s.is("one-by-one") {
		entries = entries[:min(1, len(entries))]
	}
	s.send(to, appendEntries, false, body{before, s.Log[before].Term, s.commit, entries})
}

func (s *student) message(from, kind, term uint32, yes bool, m body) {
	if term > s.Term {
		if s.role == plugin.Leader {
			s.restartTimer()
		}
		s.Term, s.Vote, s.role, s.leader = term, 0, plugin.Follower, 0
	}
	current := term == s.Term
	switch kind {
	case requestVote:
		last := s.Log[s.last()].Term
		upToDate := m.Term > last || m.Term == last && m.Index >= s.last()
		if s.is("longer-log-wins") {
			upToDate = m.Index >= s.last()
		}
		granted := current && (s.Vote == 0 || s.Vote == from) && upToDate
		if granted {
			s.Vote = from
			s.restartTimer()
		}
		s.send(from, voteReply, granted, body{})
	case voteReply:
		if yes && s.role == plugin.Candidate && (current || s.is("counts-old-votes")) {
			s.countVote(from)
		}
	case appendEntries:
		accepted := (current || s.is("obeys-old-terms")) && s.follow(from, m)
		s.send(from, appendReply, accepted, body{Index: m.Index + uint32(len(m.Entries))})
	case appendReply:
		if s.role == plugin.Leader && (current || s.is("counts-old-replies")) {
			s.countReply(from, yes, m.Index)
		}
	}
}

func (s *student) countVote(from uint32) {
	if !slices.Contains(s.votes, from) || s.is("counts-votes-twice") {
		s.votes = append(s.votes, from)
	}
	if 2*uint32(len(s.votes)) > s.nodes {
		s.role, s.leader, s.next, s.match = plugin.Leader, s.id, map[uint32]uint32{}, map[uint32]uint32{}
		if s.is("winner-clears-vote") {
			s.Vote = 0
		}
		s.toOthers(func(to uint32) { s.next[to] = s.last() + 1 })
		s.broadcast()
	}
}

// follow handles an AppendEntries, and reports whether it fits the log.
func (s *student) follow(leader uint32, m body) bool {
	if s.role, s.leader = plugin.Follower, leader; s.is("clears-vote") {
		s.Vote = 0
	}
	if !s.is("ignores-heartbeats") {
		s.restartTimer()
	}
	if !s.is("panics-beyond-log") && m.Index > s.last() || s.Log[m.Index].Term != m.Term && !s.is("skips-term-check") {
		return false
	}
	if s.is("garbles-entries") && len(m.Entries) > 0 {
		m.Entries[0].Number++
	}
	if s.is("always-truncates") {
		s.Log = s.Log[:m.Index+1]
	}
	for i, e := range m.Entries {
		if index := m.Index + 1 + uint32(i); index > s.last() || s.Log[index].Term != e.Term {
			s.Log = append(s.Log[:index], e)
		}
	}
	verified := m.Index + uint32(len(m.Entries))
	if s.is("commits-unverified") {
		verified = s.last()
	}
	s.commit = max(s.commit, min(m.Commit, verified))
	return true
}

func (s *student) countReply(from uint32, yes bool, index uint32) {
	if !yes {
		if !s.is("never-goes-back") {
			s.next[from] = max(s.match[from]+1, s.next[from]/2)
			s.replicate(from)
		}
		return
	}
	if s.is("matches-whole-log") {
		index = s.last()
	}
	if index = min(index, s.last()); index <= s.match[from] {
		return
	}
	if s.match[from], s.next[from] = index, index+1; index < s.last() && s.is("one-by-one") {
		s.replicate(from)
	}
	copies := uint32(1)
	for _, match := range s.match {
		if match >= index {
			copies++
		}
	}
	if 2*copies > s.nodes && (s.Log[index].Term == s.Term || s.is("commits-old-terms")) {
		s.commit = max(s.commit, index)
	}
}

func (s *student) request(e entry) {
	switch {
	case s.is("skeleton"):
	case s.role != plugin.Leader:
		s.call("refuse", nil, e.Client, e.Number, s.leader)
	case s.is("reads-locally") && strings.HasPrefix(e.Command, "get"):
		result := "no such key"
		for _, applied := range s.Log[:s.applied+1] {
			if words := strings.Fields(applied.Command); len(words) == 3 && words[1] == e.Command[4:] {
				result = words[2]
			} else if len(words) == 2 && words[0] == "delete" && words[1] == e.Command[4:] {
				result = "no such key"
			}
		}
		s.call("answer", []byte(result), e.Client, e.Number)
	default:
		s.Log = append(s.Log, e)
		s.waiting[s.last()] = e
		s.toOthers(s.replicate)
	}
}

// finishStep applies, stores and notes.
func (s *student) finishStep() {
	for s.applied < min(s.commit, s.last()) {
		s.applied++
		e := s.Log[s.applied]
		result := s.read(s.call("apply", []byte(e.Command), s.applied, e.Client, e.Number))
		if asked, ok := s.waiting[s.applied]; ok && (asked == e || s.is("answers-by-index")) {
			s.call("answer", result, asked.Client, asked.Number)
		}
	}
	kept := s.stored
	switch {
	case s.is("forgets-vote"):
		kept.Vote = 0
	case s.is("forgets-term"):
		kept.Term = 0
	case s.is("forgets-log"):
		kept.Log = kept.Log[:1]
	}
	if (kept.Term != s.written.Term || kept.Vote != s.written.Vote || !slices.Equal(kept.Log, s.written.Log)) && !s.is("forgets-all") {
		same := 0
		for same < min(len(kept.Log), len(s.written.Log)) && kept.Log[same] == s.written.Log[same] {
			same++
		}
		line, _ := json.Marshal(record{stored{kept.Term, kept.Vote, kept.Log[same:]}, same})
		s.call("append", append(line, '\n'))
		s.written = stored{kept.Term, kept.Vote, append(s.written.Log[:same], kept.Log[same:]...)}
	}
	if s.is("silent") {
		return
	}
	s.call("note", nil, s.role, s.Term, s.Vote, s.leader, s.commit)
	var cells []byte
	for _, e := range s.Log[1:] {
		le := binary.LittleEndian
		cells = le.AppendUint32(le.AppendUint32(le.AppendUint32(cells, e.Term), e.Client), e.Number)
	}
	s.memory = cells
	s.call("note_log", nil, 1, 0, s.last())
}

func (s *student) send(to, kind uint32, yes bool, m body) {
	var flags consensus.MessageFlags
	if kind == voteReply || kind == appendReply {
		if flags = consensus.FlagReply | consensus.FlagNo; yes {
			flags = consensus.FlagReply | consensus.FlagYes
		}
	}
	data, _ := json.Marshal(m)
	s.call("send", data, to, kind, s.Term, uint32(flags))
}

// The rest stands in for a runtime of WebAssembly.

// guest is what each plugin that runs natively needs.
type guest struct {
	traits    []string
	host      plugin.Host
	memory    []byte
	rand      consensus.Rand
	id, nodes uint32
}

func (g *guest) is(trait string) bool { return slices.Contains(g.traits, trait) }

func (g *guest) toOthers(do func(to uint32)) {
	for to := uint32(1); to <= g.nodes; to++ {
		if to != g.id {
			do(to)
		}
	}
}

// imported are the functions that a student imports, with the numbers of their parameters and results.
var imported = []struct {
	name            string
	params, results byte
}{
	{"read", 1, 0}, {"send", 6, 0}, {"set_timer", 2, 0}, {"append", 2, 0}, {"replace", 2, 0},
	{"answer", 4, 0}, {"refuse", 3, 0}, {"apply", 5, 1}, {"note", 5, 0}, {"note_log", 3, 0},
	{"save", 0, 1}, {"load", 2, 0},
}

// call calls an import. Data that is not nil becomes the last two arguments.
func (g *guest) call(name string, data []byte, args ...uint32) uint32 {
	if data != nil {
		g.memory, args = data, append(args, 0, uint32(len(data)))
	}
	for i := range imported {
		if imported[i].name == name {
			return g.host(i, args)
		}
	}
	panic(name)
}

func (g *guest) read(size uint32) []byte {
	g.memory = make([]byte, size)
	g.call("read", nil, 0)
	return g.memory
}

func (s *student) Call(name string, a ...uint32) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("panic: %v", p)
		}
	}()
	switch name {
	case "parley_start":
		s.start(a[0], a[1], a[2], s.read(a[3]))
	case "parley_message":
		var m body
		_ = json.Unmarshal(s.read(a[4]), &m) // A student has written it.
		s.message(a[0], a[1], a[2], consensus.MessageFlags(a[3])&consensus.FlagYes != 0, m)
	case "parley_timer":
		s.timer(a[0])
	case "parley_request":
		s.request(entry{s.Term, a[0], a[1], string(s.read(a[2]))})
	}
	s.finishStep()
	return nil
}

func (g *guest) Read(_ uint32, b []byte) bool  { return copy(b, g.memory) == len(b) }
func (g *guest) Write(_ uint32, b []byte) bool { return copy(g.memory, b) == len(b) }
func (g *guest) Fuel() int32                   { return 0 }
func (g *guest) SetFuel(int32)                 {}
func (g *guest) Close()                        {}

// course is the runtime and the program of students with the same traits.
type course []string

func (c course) Compile([]byte, []plugin.Import) (plugin.Program, error) { return c, nil }

func (c course) Instantiate(h plugin.Host) (plugin.Instance, error) {
	g := guest{traits: c, host: h}
	if g.is("graduate") {
		return &graduate{guest: g}, nil
	}
	return &student{guest: g, waiting: map[uint32]entry{}}, nil
}

// studentWith returns the setup of a student with some traits. Its file has empty functions, and the traits as a comment.
func studentWith(t testing.TB, traits string) scenario.Setup {
	sized := func(s string) string { return string(binary.AppendUvarint(nil, uint64(len(s)))) + s }
	i32s := func(n byte) string { return sized(strings.Repeat("\x7f", int(n))) }
	count := byte(len(imported))
	types, imports, functions, exports := string(count+4), string(count), "\x04", "\x05"+sized("memory")+"\x02\x00"
	for i, f := range imported {
		types += "\x60" + i32s(f.params) + i32s(f.results)
		imports += sized("parley") + sized(f.name) + "\x00" + string(byte(i))
	}
	for i, name := range []string{"start", "message", "timer", "request"} {
		types += "\x60" + i32s("\x04\x05\x01\x03"[i]) + i32s(0)
		functions += string(count + byte(i))
		exports += sized("parley_"+name) + "\x00" + string(count+byte(i))
	}
	file := "\x00asm\x01\x00\x00\x00\x00" + sized(sized(traits)) + "\x01" + sized(types) + "\x02" + sized(imports) + "\x03" + sized(functions) +
		"\x05" + sized("\x01\x00\x01") + "\x07" + sized(exports) + "\x0a" + sized("\x04"+strings.Repeat("\x02\x00\x0b", 4))
	m, err := catalog.LoadModule(course(strings.Fields(traits)), []byte(file))
	if err != nil {
		t.Fatal(err)
	}
	setup := scenario.Defaults()
	setup.Engine, setup.File = scenario.PluginEngine, m.Digest
	return setup
}
