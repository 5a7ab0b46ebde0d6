package replay

import (
	"math"
	"math/bits"

	"parley/consensus"
	"parley/consensus/phrase"
	"parley/consensus/scenario"
	"parley/consensus/trace"
	"parley/consensus/wire"
)

// The binary form of a recording has three parts. The head says which engine is needed.
// The body compresses well, because similar values are together:
// first all kinds of the actions, then all their times, and so on. The noise has the random bits,
// which do not compress and would make the compressed body longer. Numbers are encoded by package
// wire, times by codeMoment.
//
// The head:
//
//	engine         text
//	epochs         two numbers, of the engine and of the World
//
// The body:
//
//	fields         number: a bit for each field of the setup and the script that differs
//	               from the defaults of the World's epoch (see fieldTitle and the
//	               following), and from fieldDials on a bit for each dial
//	their values   in the order of the bits
//	end            a time
//	actions        list: a byte for each, ten times the kind plus the unit of the time
//	times          for each unit that occurs: noisy numbers (see codeNoisy), the distances
//	               to the action before, in that unit
//	messages       noisy numbers: the difference from the message before, zigzag
//	nodes, peers, timers, dials, drifts, values, groups (see codeGroups) and texts, of the
//	               kinds that have them; a text is how many bytes it has in common with
//	               the last text of its kind, and the rest
//	markers        list: the distance to the marker before, and the caption
//	known          a byte: the number of hexadecimal digits of each check, at most 2, or
//	               1 for more than checksLong actions
//
// The noise has bits: those of the noisy numbers, the first digits of the digest at each action,
// and the 64 bits of the last digest.
//
// A recording has exactly one valid binary form.

// bodyMax is the largest size of a body, in bytes.
const bodyMax = 2 << 20

// checksLong is the number of actions up to which a link has two digits of each check. Above it,
// there is one.
const checksLong = 128

// digitsPerCheck returns the largest number of digits of each check in a link with that many actions.
func digitsPerCheck(actions int) int {
	if actions > checksLong {
		return 1
	}
	return 2
}

// The fields of a recording that can have their default value.
const (
	fieldTitle = 1 << iota
	fieldMachine
	fieldNodes
	fieldClients
	fieldSeed
	fieldFor
	fieldOptions
	fieldOff
	fieldDisks
	fieldDials // the bit of dial 1; the other dials follow
)

// binary returns the binary form of a valid recording.
func (r *Recording) binary() (head, body, noise []byte) {
	short := r.Trim(digitsPerCheck(len(r.Checks)))
	var h wire.Coder
	short.codeHead(&h)
	var c coder
	short.codeBody(&c)
	if c.Problem != "" {
		panic("replay: " + c.Problem)
	}
	return h.Out, c.Out, c.noise.bytes
}

// decodeHead reads the head at the beginning of b, and returns the rest.
func decodeHead(b []byte) (r Recording, rest []byte, err error) {
	h := wire.Coder{In: b, Reading: true}
	if r.codeHead(&h); h.Problem != "" {
		return r, nil, &Error{Malformed, h.Problem}
	}
	_, err = defaultsOf(r.Epochs)
	return r, h.In, err
}

// decode reads body and noise. The head was read before. An error is an *Error.
func (r *Recording) decode(body, noise []byte) error {
	c := coder{Coder: wire.Coder{In: body, Reading: true}, noise: bitString{bytes: noise}}
	r.codeBody(&c)
	c.End()
	if c.Problem != "" {
		return &Error{Malformed, c.Problem}
	}
	if err := r.Validate(); err != nil {
		return &Error{Malformed, phrase.Of(err)}
	}
	if _, b, n := r.binary(); string(b) != string(body) || string(n) != string(noise) {
		return &Error{Malformed, "it is not in its canonical form"}
	}
	return nil
}

// coder writes or reads a binary form. Each function whose name begins with "code" does both, depending on c.Reading.
// So the two directions cannot disagree.
type coder struct {
	wire.Coder
	noise bitString
}

// codeLowBits encodes n bits in the noise.
func (c *coder) codeLowBits(v *uint64, n uint) {
	if !c.Reading {
		c.noise.put(*v, n)
	} else if u, ok := c.noise.take(n); ok {
		*v = u
	} else {
		c.Fail("it ends too early")
	}
}

// bitString is a sequence of bits. In each byte, the lowest bit comes first.
type bitString struct {
	bytes []byte
	at    uint // index of the next bit
}

// put appends the n low bits of v.
func (b *bitString) put(v uint64, n uint) {
	for i := range n {
		if b.at%8 == 0 {
			b.bytes = append(b.bytes, 0)
		}
		b.bytes[b.at/8] |= byte(v>>i&1) << (b.at % 8)
		b.at++
	}
}

// take reads the next n bits. It returns false if fewer are left.
func (b *bitString) take(n uint) (v uint64, ok bool) {
	if uint(len(b.bytes))*8-b.at < n {
		return 0, false
	}
	for i := range n {
		v |= uint64(b.bytes[b.at/8]>>(b.at%8)&1) << i
		b.at++
	}
	return v, true
}

// codeHead encodes the head.
func (r *Recording) codeHead(c *wire.Coder) {
	c.Text(&r.Script.Setup.Engine, scenario.NameMax)
	if r.Script.Setup.Engine == scenario.OwnEngine {
		c.Fixed(&r.Script.Setup.File, 8)
	}
	c.Number(&r.Epochs.Engine)
	c.Number(&r.Epochs.World)
}

// codeBody encodes body and noise.
func (r *Recording) codeBody(c *coder) {
	s := &r.Script
	base, err := defaultsOf(r.Epochs)
	if err != nil {
		c.Fail(phrase.Of(err))
		return
	}
	r.codeFields(&c.Coder, base)
	codeMoment(&c.Coder, &r.End)
	codeActions(c, &s.Actions, s.Setup.Nodes)
	last := consensus.Time(0)
	wire.List(&c.Coder, &s.Markers, scenario.MarkersMax, func(c *wire.Coder, m *scenario.Marker) {
		t := m.At - last
		codeMoment(c, &t)
		m.At = last + t
		last = m.At
		c.Text(&m.Caption, scenario.CaptionMax)
	})
	known := byte(r.Known)
	c.Byte(&known)
	if known < 1 || known > KnownMax {
		c.Fail("the number of digits of the checks is out of range")
		return
	}
	if c.Reading {
		r.Checks, r.Known = make([]trace.Digest, len(s.Actions)), int(known)
	}
	knownBits := 4 * uint(known)
	for i := range r.Checks {
		first := uint64(r.Checks[i]) >> (64 - knownBits)
		c.codeLowBits(&first, knownBits)
		r.Checks[i] = trace.Digest(first << (64 - knownBits))
	}
	c.codeLowBits((*uint64)(&r.Digest), 64)
}

// codeFields encodes the fields that differ from the defaults.
func (r *Recording) codeFields(c *wire.Coder, base *scenario.Setup) {
	s := &r.Script.Setup
	fields := uint64(0)
	for i, differs := range [...]bool{
		r.Script.Title != "", s.Machine != base.Machine, s.Nodes != base.Nodes, s.Clients != base.Clients, s.Seed != base.Seed,
		r.Script.For != 0, len(s.Options) > 0, len(s.Off) > 0, diskCount(s) > 0,
	} {
		if differs {
			fields |= 1 << i
		}
	}
	for d := 1; d < len(s.Dials); d++ {
		if s.Dials[d] != base.Dials[d] {
			fields |= fieldDials << (d - 1)
		}
	}
	c.Wide(&fields)
	if fields>>(len(s.Dials)-1) >= fieldDials {
		c.Fail("it has an unknown field")
	}
	if c.Reading {
		s.Machine, s.Nodes, s.Clients, s.Seed, s.Dials = base.Machine, base.Nodes, base.Clients, base.Seed, base.Dials
	}
	has := func(bit uint64) bool { return fields&bit != 0 && c.Problem == "" }
	if has(fieldTitle) {
		c.Text(&r.Script.Title, scenario.TitleMax)
	}
	if has(fieldMachine) {
		c.Text(&s.Machine, scenario.NameMax)
	}
	if has(fieldNodes) {
		codeCount(c, &s.Nodes)
	}
	if has(fieldClients) {
		codeCount(c, &s.Clients)
	}
	if has(fieldSeed) {
		c.Wide(&s.Seed)
	}
	if has(fieldFor) {
		codeMoment(c, &r.Script.For)
	}
	if has(fieldOptions) {
		wire.List(c, &s.Options, scenario.OptionsMax, func(c *wire.Coder, o *scenario.Option) {
			c.Text(&o.Name, scenario.NameMax)
			codeValue(c, &o.Value)
		})
	}
	if has(fieldOff) {
		wire.List(c, &s.Off, scenario.RulesMax, func(c *wire.Coder, v *string) { c.Text(v, scenario.NameMax) })
	}
	if has(fieldDisks) {
		codeDisks(c, s)
	}
	for d := 1; d < len(s.Dials); d++ {
		if has(fieldDials << (d - 1)) {
			codeValue(c, &s.Dials[d])
		}
	}
}

// diskCount returns the number of disks that are not empty.
func diskCount(s *scenario.Setup) (n int) {
	for id := consensus.NodeID(1); id <= consensus.NodesMax; id++ {
		if len(s.Disks[id]) > 0 {
			n++
		}
	}
	return n
}

// codeDisks encodes the disks that are not empty: the node and the bytes of each.
func codeDisks(c *wire.Coder, s *scenario.Setup) {
	n := c.Count(diskCount(s), consensus.NodesMax, 2)
	if c.Reading {
		s.Disks = make(map[consensus.NodeID][]byte, n)
		for range n {
			var id byte
			var b string
			c.Byte(&id)
			c.Text(&b, scenario.DiskMax)
			s.Disks[consensus.NodeID(id)] = []byte(b)
		}
		return
	}
	for id := consensus.NodeID(1); id <= consensus.NodesMax; id++ {
		if b := string(s.Disks[id]); b != "" {
			c.Byte((*byte)(&id))
			c.Text(&b, scenario.DiskMax)
		}
	}
}

// codeActions encodes the actions, column by column.
func codeActions(c *coder, list *[]scenario.Action, nodes int) {
	n := c.Count(len(*list), scenario.ActionsMax, 3)
	if c.Reading && n > 0 {
		*list = make([]scenario.Action, n)
	}
	all := *list
	units := make([]byte, n)
	for i := range units {
		a := &all[i]
		units[i] = unitOf(int64(a.At))
		b := byte(a.Kind)*byte(len(powersOfTen)) + units[i]
		c.Byte(&b)
		a.Kind, units[i] = scenario.ActionKind(b/byte(len(powersOfTen))), b%byte(len(powersOfTen))
	}
	codeTimes(c, all, units)
	codeMessages(c, all)
	var texts [1<<8/len(powersOfTen) + 1]string // by kind: the last text; a byte can name this many kinds
	column := func(code func(a *scenario.Action), fields ...scenario.Field) {
		for i := range all {
			if c.Problem == "" && all[i].Kind.Has(fields...) {
				code(&all[i])
			}
		}
	}
	column(func(a *scenario.Action) { c.Byte((*byte)(&a.Node)) },
		scenario.FieldNode, scenario.FieldClient, scenario.FieldEndpoint, scenario.FieldNewNode, scenario.FieldLink)
	column(func(a *scenario.Action) { c.Byte((*byte)(&a.Peer)) }, scenario.FieldVia, scenario.FieldLink)
	column(func(a *scenario.Action) { c.Byte((*byte)(&a.Timer)) }, scenario.FieldTimer)
	column(func(a *scenario.Action) { c.Byte((*byte)(&a.Dial)) }, scenario.FieldDial)
	column(func(a *scenario.Action) {
		drift := int64(a.Drift)
		c.Signed(&drift)
		if a.Drift = int32(drift); int64(a.Drift) != drift {
			c.Fail("a drift is out of range")
		}
	}, scenario.FieldDrift)
	column(func(a *scenario.Action) { codeValue(&c.Coder, &a.Value) },
		scenario.FieldOptionValue, scenario.FieldDialValue, scenario.FieldDelay, scenario.FieldPause, scenario.FieldOffset, scenario.FieldLie)
	column(func(a *scenario.Action) { codeGroups(c, &a.Groups, nodes) }, scenario.FieldGroups, scenario.FieldAudience)
	textBytes := 0 // a few bytes of the body can repeat a long text, so bodyMax does not bound this
	column(func(a *scenario.Action) {
		codeAfterPrefix(c, &a.Text, texts[a.Kind])
		texts[a.Kind] = a.Text
		if textBytes += len(a.Text); c.Reading && textBytes > scenario.TextMax {
			c.Fail("its texts are too long")
		}
	}, scenario.FieldCommand, scenario.FieldRule, scenario.FieldOption)
	column(func(a *scenario.Action) {
		if a.ForNextMessage() {
			c.Byte((*byte)(&a.Node))
			c.Byte((*byte)(&a.Peer))
			c.Text(&a.Text, scenario.NameMax)
		}
	}, scenario.FieldMessage)
}

// codeTimes encodes the times of actions. The times with the same unit are together.
func codeTimes(c *coder, all []scenario.Action, units []byte) {
	steps := make([]uint64, len(all))
	last := int64(0)
	for i, u := range units {
		steps[i] = uint64(int64(all[i].At)/powersOfTen[u] - last/powersOfTen[u])
		last = int64(all[i].At)
	}
	for u := range powersOfTen {
		var sameUnit []*uint64
		for i := range units {
			if int(units[i]) == u {
				sameUnit = append(sameUnit, &steps[i])
			}
		}
		codeNoisy(c, sameUnit)
	}
	last = 0
	for i, u := range units {
		if steps[i] > uint64(int64(scenario.RunMax)/powersOfTen[u]-last/powersOfTen[u]) {
			c.Fail("an action is too late")
			return
		}
		last = (last/powersOfTen[u] + int64(steps[i])) * powersOfTen[u]
		all[i].At = consensus.Time(last)
	}
}

// codeMessages encodes each send number as its difference from the one before. The zigzag encoding maps small
// differences of either sign to small numbers.
func codeMessages(c *coder, all []scenario.Action) {
	zigzag := make([]uint64, len(all))
	var differences []*uint64
	last := uint32(0)
	for i := range all {
		if a := &all[i]; a.Kind.Has(scenario.FieldMessage) {
			difference := int32(a.Message - last)
			zigzag[i], last = uint64(uint32(difference)<<1^uint32(difference>>31)), a.Message
			differences = append(differences, &zigzag[i])
		}
	}
	codeNoisy(c, differences)
	last = 0
	for i := range all {
		if a := &all[i]; a.Kind.Has(scenario.FieldMessage) {
			if zigzag[i] > math.MaxUint32 {
				c.Fail("a message's number is out of range")
				return
			}
			last += uint32(zigzag[i])>>1 ^ -(uint32(zigzag[i]) & 1)
			a.Message = last
		}
	}
}

// codeNoisy encodes numbers whose low bits are random. In the body it puts the number of those bits and
// the rest of each number, and in the noise the low bits. It encodes nothing for an empty list.
func codeNoisy(c *coder, numbers []*uint64) {
	if len(numbers) == 0 {
		return
	}
	low := lowBits(numbers)
	c.Number(&low)
	if low > lowBitsMax {
		c.Fail("a number has too many low bits")
	}
	for _, v := range numbers {
		high := *v >> low
		c.Wide(&high)
		rest := *v & (1<<low - 1)
		c.codeLowBits(&rest, uint(low))
		if high<<low>>low != high || c.Problem != "" {
			c.Fail("a number is too large")
			return
		}
		*v = high<<low | rest
	}
}

// lowBitsMax is the largest number of low bits.
const lowBitsMax = 24

// lowBits returns how many low bits of the numbers are random: those below the highest bit of the
// median.
func lowBits(numbers []*uint64) uint32 {
	var lengths [65]int // by number of bits: how many numbers have that length
	for _, v := range numbers {
		lengths[bits.Len64(*v)]++
	}
	middle, n := len(numbers)/2, 0
	for middle >= lengths[n] {
		middle -= lengths[n]
		n++
	}
	return uint32(min(max(n-1, 0), lowBitsMax))
}

// codeGroups encodes the groups of a partition. Each group is the difference from all nodes that are in
// no group before it. For the last group that is usually 0.
func codeGroups(c *coder, list *[]consensus.NodeSet, nodes int) {
	rest := consensus.FirstNodes(nodes)
	wire.List(&c.Coder, list, scenario.GroupsMax, func(c *wire.Coder, s *consensus.NodeSet) {
		for i := range s {
			difference := s[i] ^ rest[i]
			c.Wide(&difference)
			s[i] = difference ^ rest[i]
			rest[i] &^= s[i]
		}
	})
}

// codeAfterPrefix encodes a text as the number of bytes that it has in common with the text before, and the
// rest.
func codeAfterPrefix(c *coder, v *string, before string) {
	n := 0
	for n < len(before) && n < len(*v) && before[n] == (*v)[n] {
		n++
	}
	n = c.Count(n, len(before), 0)
	rest := ""
	if !c.Reading {
		rest = (*v)[n:]
	}
	c.Text(&rest, consensus.CommandMax)
	*v = before[:n] + rest
}

// powersOfTen are the units of times and values.
var powersOfTen = [...]int64{1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000}

// unitOf returns the largest unit of which v is a multiple.
func unitOf(v int64) (unit byte) {
	if v == 0 {
		return 0
	}
	for int(unit)+1 < len(powersOfTen) && v%powersOfTen[unit+1] == 0 {
		unit++
	}
	return unit
}

// codeMoment encodes a time from 0 to scenario.RunMax as one number: how many units it has, times ten,
// plus the unit.
func codeMoment(c *wire.Coder, t *consensus.Time) {
	unit := unitOf(int64(*t))
	v := uint64(int64(*t)/powersOfTen[unit]*10 + int64(unit))
	c.Wide(&v)
	if v/10 > uint64(int64(scenario.RunMax)/powersOfTen[v%10]) {
		c.Fail("a time is too late")
		return
	}
	*t = consensus.Time(int64(v/10) * powersOfTen[v%10])
}

// codeValue encodes a number of any size: the unit, and how many units it has.
func codeValue(c *wire.Coder, v *int64) {
	unit := unitOf(*v)
	n := *v / powersOfTen[unit]
	c.Byte(&unit)
	c.Signed(&n)
	if int(unit) >= len(powersOfTen) {
		c.Fail("a value has an unknown unit")
		return
	}
	if *v = n * powersOfTen[unit]; *v/powersOfTen[unit] != n {
		c.Fail("a value is too large")
	}
}

// codeCount encodes a number of nodes or clients.
func codeCount(c *wire.Coder, v *int) {
	n := uint32(*v)
	c.Number(&n)
	if n > consensus.NodesMax {
		c.Fail("a number of nodes or clients is too large")
		n = 0
	}
	*v = int(n)
}
