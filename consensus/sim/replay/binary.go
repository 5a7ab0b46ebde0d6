package replay

import (
	"math"
	"math/bits"

	"parley/consensus"
	"parley/consensus/sim/scenario"
	"parley/consensus/sim/trace"
	"parley/internal/phrase"
	"parley/internal/wire"
)

// The binary form of a recording has three parts. The head names the engine that is needed.
// The body compresses well, because similar values are together:
// first all kinds of the actions, then all their times, and so on. The noise has the random bits,
// which do not compress and would make the compressed body longer. Numbers are encoded by package
// wire, times by codeMoment. A "check" is the digest of the run up to one action (Recording.Checks).
//
// The head:
//
//	engine         text; for a plugin, the 8 bytes of its file's digest follow
//	epochs         two numbers, of the engine and of the World
//
// The body:
//
//	fields         number: a bit for each field of the setup and the script that differs
//	               from the defaults of the World's epoch (see fieldTitle and the
//	               following), and from fieldParameters on a bit for each parameter
//	their values   in the order of the bits
//	end            a time
//	actions        list: a byte for each, ten times the kind plus the unit of the time;
//	               from kind 25 on, the byte 250 and then such a byte for the kind minus 25
//	times          for each unit that occurs: noisy numbers (see codeNoisy), the distances
//	               to the action before, in that unit
//	messages       noisy numbers: the difference from the message before, zigzag
//	nodes, peers, timers, parameters, drifts, values, groups (see codeGroups) and texts, of the
//	               kinds that have them; a text is how many bytes it has in common with
//	               the last text of its kind, and the rest
//	markers        list: the distance to the marker before, and the caption
//	known digits   a byte: the number of hexadecimal digits of each check, at most 2, or
//	               1 for more than twoDigitActionsMax actions
//
// The noise has bits: those of the noisy numbers, the first digits of the digest at each action,
// and the 64 bits of the last digest.
//
// A recording has exactly one valid binary form.

// bodyBytesMax limits the size of a body before compression.
const bodyBytesMax = 2 << 20

// twoDigitActionsMax is the number of actions up to which a link has two digits of each check. A link with more
// actions has one digit.
const twoDigitActionsMax = 128

// digitsPerCheck returns the largest number of digits of each check in a link with that many actions.
func digitsPerCheck(actionCount int) int {
	if actionCount > twoDigitActionsMax {
		return 1
	}
	return 2
}

// The bits for the fields of a recording. A bit is set if its field differs from the default.
const (
	fieldTitle = 1 << iota
	fieldMachine
	fieldNodes
	fieldClients
	fieldSeed
	fieldDuration
	fieldOptions
	fieldRulesOff
	fieldDisks
	fieldParameters // the bit of parameter 1; the other parameters follow

	fieldClientNames = 1 << 48 // leaves room for more parameters
	fieldHosts       = fieldClientNames << 1
	fieldStart       = fieldClientNames << 2
)

// encodeBinary returns the binary form of a valid recording.
func (r *Recording) encodeBinary() (head, body, noise []byte) {
	trimmed := r.TrimChecks(digitsPerCheck(len(r.Checks)))
	var h wire.Coder
	trimmed.codeHead(&h)
	var c coder
	trimmed.codeBody(&c)
	if c.Problem != "" {
		panic("replay: " + c.Problem)
	}
	return h.Out, c.Out, c.noise.bytes
}

// decodeHead reads the head at the beginning of b, and returns the rest.
func decodeHead(b []byte) (r Recording, rest []byte, err error) {
	h := wire.Coder{In: b, Reading: true}
	r.codeHead(&h)
	if h.Problem != "" {
		return r, nil, &Error{Malformed, h.Problem}
	}
	_, err = defaultsOf(r.Epochs)
	return r, h.In, err
}

// decodeBody reads body and noise into a recording from decodeHead. An error is an *Error.
func (r *Recording) decodeBody(body, noise []byte) error {
	c := coder{Coder: wire.Coder{In: body, Reading: true}, noise: bitString{bytes: noise}}
	r.codeBody(&c)
	c.End()
	if c.Problem != "" {
		return &Error{Malformed, c.Problem}
	}
	if err := r.Validate(); err != nil {
		return &Error{Malformed, phrase.Of(err)}
	}
	_, canonicalBody, canonicalNoise := r.encodeBinary()
	if string(canonicalBody) != string(body) || string(canonicalNoise) != string(noise) {
		return &Error{Malformed, "it is not in its canonical form"}
	}
	return nil
}

// coder writes or reads a binary form. Each function whose name begins with "code" does both, depending on c.Reading.
// So the two directions cannot disagree. Such a function computes the stored form, passes it to the coder, which
// overwrites it when reading, and then converts it back.
type coder struct {
	wire.Coder
	noise bitString
}

// codeLowBits encodes n bits in the noise.
func (c *coder) codeLowBits(v *uint64, n uint) {
	if !c.Reading {
		c.noise.writeBits(*v, n)
	} else if u, ok := c.noise.readBits(n); ok {
		*v = u
	} else {
		c.Fail("it is truncated")
	}
}

// bitString is a sequence of bits. In each byte, the lowest bit comes first.
type bitString struct {
	bytes   []byte
	nextBit uint
}

// writeBits appends the n low bits of v.
func (b *bitString) writeBits(v uint64, n uint) {
	for i := range n {
		if b.nextBit%8 == 0 {
			b.bytes = append(b.bytes, 0)
		}
		b.bytes[b.nextBit/8] |= byte(v>>i&1) << (b.nextBit % 8)
		b.nextBit++
	}
}

// readBits reads the next n bits. It returns false if fewer are left.
func (b *bitString) readBits(n uint) (v uint64, ok bool) {
	if uint(len(b.bytes))*8-b.nextBit < n {
		return 0, false
	}
	for i := range n {
		v |= uint64(b.bytes[b.nextBit/8]>>(b.nextBit%8)&1) << i
		b.nextBit++
	}
	return v, true
}

func (r *Recording) codeHead(c *wire.Coder) {
	c.Text(&r.Script.Setup.Engine, scenario.NameMax)
	if r.Script.Setup.Engine == scenario.PluginEngine {
		const digestBytes = 8
		c.Fixed(&r.Script.Setup.File, digestBytes)
	}
	c.Uint32(&r.Epochs.Engine)
	c.Uint32(&r.Epochs.World)
}

// codeBody encodes body and noise.
func (r *Recording) codeBody(c *coder) {
	s := &r.Script
	defaults, err := defaultsOf(r.Epochs)
	if err != nil {
		c.Fail(phrase.Of(err))
		return
	}
	r.codeFields(&c.Coder, defaults)
	codeMoment(&c.Coder, &r.End)
	codeActions(c, &s.Actions, s.Setup.Nodes)
	codeMarkers(&c.Coder, &s.Markers)
	r.codeDigests(c)
}

// codeMarkers encodes each marker as its distance from the marker before, and its caption.
func codeMarkers(c *wire.Coder, markers *[]scenario.Marker) {
	previous := consensus.Time(0)
	wire.List(c, markers, scenario.MarkersMax, func(c *wire.Coder, m *scenario.Marker) {
		distance := m.At - previous
		codeMoment(c, &distance)
		m.At = previous + distance
		previous = m.At
		c.Text(&m.Caption, scenario.CaptionMax)
	})
}

// codeDigests encodes the known digits of each check, and the whole digest of the run.
func (r *Recording) codeDigests(c *coder) {
	knownDigits := byte(r.KnownDigits)
	c.Byte(&knownDigits)
	if knownDigits < 1 || knownDigits > DigestDigits {
		c.Fail("the number of digits of the checks is out of range")
		return
	}

	if c.Reading {
		r.Checks = make([]trace.Digest, len(r.Script.Actions))
		r.KnownDigits = int(knownDigits)
	}

	knownBits := bitsPerDigit * uint(knownDigits)
	for i := range r.Checks {
		prefix := uint64(r.Checks[i]) >> (digestBits - knownBits)
		c.codeLowBits(&prefix, knownBits)
		r.Checks[i] = trace.Digest(prefix << (digestBits - knownBits))
	}

	c.codeLowBits((*uint64)(&r.Digest), digestBits)
}

// changedFields returns the bits of the fields that differ from the defaults.
func (r *Recording) changedFields(defaults *scenario.Setup) (fields uint64) {
	s := &r.Script.Setup
	for i, differs := range [...]bool{ // in the order of fieldTitle to fieldDisks
		r.Script.Title != "", s.Machine != defaults.Machine, s.Nodes != defaults.Nodes, s.Clients != defaults.Clients,
		s.Seed != defaults.Seed, r.Script.Duration != 0, len(s.Options) > 0, len(s.RulesOff) > 0, diskCount(s) > 0,
	} {
		if differs {
			fields |= 1 << i
		}
	}
	for d := 1; d < len(s.Parameters); d++ {
		if s.Parameters[d] != defaults.Parameters[d] {
			fields |= fieldParameters << (d - 1)
		}
	}
	if len(s.ClientNames) > 0 {
		fields |= fieldClientNames
	}
	if len(s.Hosts) > 0 {
		fields |= fieldHosts
	}
	if s.HasStart {
		fields |= fieldStart
	}
	return fields
}

// codeFields encodes the fields that differ from the defaults.
func (r *Recording) codeFields(c *wire.Coder, defaults *scenario.Setup) {
	setup := &r.Script.Setup
	fields := r.changedFields(defaults)
	c.Uint64(&fields)
	firstUnknownBit := uint64(fieldParameters) << (len(setup.Parameters) - 1) // the bit after that of the last parameter
	if fields&^(fieldClientNames|fieldHosts|fieldStart) >= firstUnknownBit {
		c.Fail("it has an unknown field")
	}

	if c.Reading {
		setup.Machine = defaults.Machine
		setup.Nodes = defaults.Nodes
		setup.Clients = defaults.Clients
		setup.Seed = defaults.Seed
		setup.Parameters = defaults.Parameters
	}

	has := func(bit uint64) bool { return fields&bit != 0 && c.Problem == "" }
	if has(fieldTitle) {
		c.Text(&r.Script.Title, scenario.TitleMax)
	}
	if has(fieldMachine) {
		c.Text(&setup.Machine, scenario.NameMax)
	}
	if has(fieldNodes) {
		codeCount(c, &setup.Nodes)
	}
	if has(fieldClients) {
		codeCount(c, &setup.Clients)
	}
	if has(fieldSeed) {
		c.Uint64(&setup.Seed)
	}
	if has(fieldDuration) {
		codeMoment(c, &r.Script.Duration)
	}
	if has(fieldOptions) {
		wire.List(c, &setup.Options, scenario.OptionsMax, func(c *wire.Coder, o *scenario.Option) {
			c.Text(&o.Name, scenario.NameMax)
			codeValue(c, &o.Value)
		})
	}
	if has(fieldRulesOff) {
		wire.List(c, &setup.RulesOff, scenario.RulesOffMax, codeName)
	}
	if has(fieldDisks) {
		codeDisks(c, setup)
	}

	for d := 1; d < len(setup.Parameters); d++ {
		if has(fieldParameters << (d - 1)) {
			codeValue(c, &setup.Parameters[d])
		}
	}

	codeLabels(c, setup, has)
}

// codeLabels encodes the fields that do not affect the run: the names of clients and hosts, and the time of day.
func codeLabels(c *wire.Coder, setup *scenario.Setup, has func(bit uint64) bool) {
	if has(fieldClientNames) {
		wire.List(c, &setup.ClientNames, consensus.ClientsMax, codeName)
	}
	if has(fieldHosts) {
		wire.List(c, &setup.Hosts, consensus.NodesMax, codeName)
	}
	if setup.HasStart = has(fieldStart); setup.HasStart {
		codeValue(c, (*int64)(&setup.Starts))
	}
}

func codeName(c *wire.Coder, name *string) { c.Text(name, scenario.NameMax) }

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
	const diskBytesMin = 2 // the node and the length
	n := c.Length(diskCount(s), consensus.NodesMax, diskBytesMin)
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
	const actionBytesMin = 3
	n := c.Length(len(*list), scenario.ActionsMax, actionBytesMin)
	if c.Reading && n > 0 {
		*list = make([]scenario.Action, n)
	}
	actions := *list
	units := codeKindsAndUnits(c, actions)
	codeTimes(c, actions, units)
	codeMessages(c, actions)
	codeActionFields(c, actions, nodes)
}

// codeKindsAndUnits encodes one byte for each action, with its kind and the unit of its time. It returns the units.
func codeKindsAndUnits(c *coder, actions []scenario.Action) (units []byte) {
	const unitCount = byte(len(powersOfTen))
	const escape = 25 // kinds from here on do not fit, and continue in a second byte
	units = make([]byte, len(actions))
	for i := range actions {
		a := &actions[i]
		b := byte(a.Kind)*unitCount + unitOf(int64(a.At))
		if a.Kind >= escape {
			b = escape * unitCount
		}
		c.Byte(&b)
		kind := b / unitCount
		if b == escape*unitCount {
			b = byte(a.Kind-escape)*unitCount + unitOf(int64(a.At))
			c.Byte(&b)
			kind += b / unitCount
		}
		a.Kind = scenario.ActionKind(kind)
		units[i] = b % unitCount
	}
	return units
}

// codeActionFields encodes one column for each remaining field. A column has a value only for the actions whose kind has
// that field.
func codeActionFields(c *coder, actions []scenario.Action, nodes int) {
	var lastTextByKind [math.MaxUint8 + 1]string
	codeColumn := func(code func(a *scenario.Action), fields ...scenario.Field) {
		for i := range actions {
			if c.Problem == "" && actions[i].Kind.Has(fields...) {
				code(&actions[i])
			}
		}
	}

	codeColumn(func(a *scenario.Action) { c.Byte((*byte)(&a.Node)) },
		scenario.FieldNode, scenario.FieldClient, scenario.FieldEndpoint, scenario.FieldNewNode, scenario.FieldLink)
	codeColumn(func(a *scenario.Action) { c.Byte((*byte)(&a.Peer)) }, scenario.FieldVia, scenario.FieldLink)
	codeColumn(func(a *scenario.Action) { c.Byte((*byte)(&a.Timer)) }, scenario.FieldTimer)
	codeColumn(func(a *scenario.Action) { c.Byte((*byte)(&a.Parameter)) }, scenario.FieldParameter)
	codeColumn(func(a *scenario.Action) {
		drift := int64(a.Drift)
		c.Int64(&drift)
		a.Drift = int32(drift)
		if int64(a.Drift) != drift {
			c.Fail("a drift is out of range")
		}
	}, scenario.FieldDrift)
	codeColumn(func(a *scenario.Action) { codeValue(&c.Coder, &a.Value) },
		scenario.FieldOptionValue, scenario.FieldParameterValue, scenario.FieldDelay,
		scenario.FieldPause, scenario.FieldOffset, scenario.FieldLie)
	codeColumn(func(a *scenario.Action) { codeGroups(c, &a.Groups, nodes) }, scenario.FieldGroups, scenario.FieldAudience)

	// A few bytes of the body can repeat a long text, so bodyBytesMax does not bound the total.
	textBytes := 0
	codeColumn(func(a *scenario.Action) {
		codeAfterPrefix(c, &a.Text, lastTextByKind[a.Kind])
		lastTextByKind[a.Kind] = a.Text
		textBytes += len(a.Text)
		if c.Reading && textBytes > scenario.TextMax {
			c.Fail("its texts are too long")
		}
	}, scenario.FieldCommand, scenario.FieldRule, scenario.FieldOption)

	codeColumn(func(a *scenario.Action) {
		if a.NamesNextMessage() {
			c.Byte((*byte)(&a.Node))
			c.Byte((*byte)(&a.Peer))
			c.Text(&a.Text, scenario.NameMax)
		}
	}, scenario.FieldMessage)
}

// codeTimes encodes the time of each action as its distance from the action before, grouped by unit.
func codeTimes(c *coder, actions []scenario.Action, units []byte) {
	distances := make([]uint64, len(actions))
	previous := int64(0)
	for i, u := range units {
		distances[i] = uint64(int64(actions[i].At)/powersOfTen[u] - previous/powersOfTen[u])
		previous = int64(actions[i].At)
	}
	for u := range powersOfTen {
		var sameUnit []*uint64
		for i := range units {
			if int(units[i]) == u {
				sameUnit = append(sameUnit, &distances[i])
			}
		}
		codeNoisy(c, sameUnit)
	}
	previous = 0
	for i, u := range units {
		if distances[i] > uint64(int64(scenario.RunMax)/powersOfTen[u]-previous/powersOfTen[u]) {
			c.Fail("an action is too late")
			return
		}
		previous = (previous/powersOfTen[u] + int64(distances[i])) * powersOfTen[u]
		actions[i].At = consensus.Time(previous)
	}
}

// codeMessages encodes the number of each message as its difference from the one before.
func codeMessages(c *coder, actions []scenario.Action) {
	zigzag := make([]uint64, len(actions))
	var differences []*uint64
	previous := uint32(0)
	for i := range actions {
		if a := &actions[i]; a.Kind.Has(scenario.FieldMessage) {
			zigzag[i] = uint64(toZigzag(int32(a.Message - previous)))
			previous = a.Message
			differences = append(differences, &zigzag[i])
		}
	}
	codeNoisy(c, differences)
	previous = 0
	for i := range actions {
		if a := &actions[i]; a.Kind.Has(scenario.FieldMessage) {
			if zigzag[i] > math.MaxUint32 {
				c.Fail("a message's number is out of range")
				return
			}
			previous += uint32(fromZigzag(uint32(zigzag[i])))
			a.Message = previous
		}
	}
}

// toZigzag maps 0, -1, 1, -2 and so on to 0, 1, 2, 3, so that small numbers of either sign stay small.
func toZigzag(n int32) uint32 { return uint32(n)<<1 ^ uint32(n>>31) }

// fromZigzag is the inverse of toZigzag.
func fromZigzag(z uint32) int32 { return int32(z>>1 ^ -(z & 1)) }

// codeNoisy encodes numbers whose low bits are random. The body gets the count of those bits and the high bits of
// each number. The noise gets the low bits. It encodes nothing for an empty list.
func codeNoisy(c *coder, numbers []*uint64) {
	if len(numbers) == 0 {
		return
	}
	lowBitCount := randomBitCount(numbers)
	c.Uint32(&lowBitCount)
	if lowBitCount > lowBitsMax {
		c.Fail("a number has too many low bits")
	}
	for _, v := range numbers {
		highPart := *v >> lowBitCount
		c.Uint64(&highPart)
		lowPart := *v & (1<<lowBitCount - 1)
		c.codeLowBits(&lowPart, uint(lowBitCount))
		overflows := highPart<<lowBitCount>>lowBitCount != highPart
		if overflows || c.Problem != "" {
			c.Fail("a number is too large")
			return
		}
		*v = highPart<<lowBitCount | lowPart
	}
}

// lowBitsMax is the largest number of bits that one number can put into the noise.
const lowBitsMax = 24

// randomBitCount returns how many low bits of the numbers are random: those below the highest bit of the
// median.
func randomBitCount(numbers []*uint64) uint32 {
	var countByLength [65]int // a number has 0 to 64 bits
	for _, v := range numbers {
		countByLength[bits.Len64(*v)]++
	}
	middle, medianLength := len(numbers)/2, 0
	for middle >= countByLength[medianLength] {
		middle -= countByLength[medianLength]
		medianLength++
	}
	return uint32(min(max(medianLength-1, 0), lowBitsMax))
}

// codeGroups encodes the groups of a partition. Each group is written as its XOR with the set of nodes that
// are in no earlier group. For the last group the result is usually 0.
func codeGroups(c *coder, list *[]consensus.NodeSet, nodes int) {
	ungrouped := consensus.FirstNodes(nodes)
	wire.List(&c.Coder, list, scenario.GroupsMax, func(c *wire.Coder, s *consensus.NodeSet) {
		for i := range s {
			difference := s[i] ^ ungrouped[i]
			c.Uint64(&difference)
			s[i] = difference ^ ungrouped[i]
			ungrouped[i] &^= s[i]
		}
	})
}

// codeAfterPrefix encodes a text as the number of bytes that it has in common with the text before, and the
// rest.
func codeAfterPrefix(c *coder, v *string, previous string) {
	prefixLength := 0
	for prefixLength < len(previous) && prefixLength < len(*v) && previous[prefixLength] == (*v)[prefixLength] {
		prefixLength++
	}
	const elementBytesMin = 0 // the prefix itself is not stored
	prefixLength = c.Length(prefixLength, len(previous), elementBytesMin)
	rest := ""
	if !c.Reading {
		rest = (*v)[prefixLength:]
	}
	c.Text(&rest, consensus.CommandMax)
	*v = previous[:prefixLength] + rest
}

// powersOfTen are the units of times and values.
var powersOfTen = [...]int64{1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000, 100_000_000, 1_000_000_000}

// unitOf returns the index in powersOfTen of the largest unit that divides v.
func unitOf(v int64) (unit byte) {
	if v == 0 {
		return 0
	}
	for int(unit)+1 < len(powersOfTen) && v%powersOfTen[unit+1] == 0 {
		unit++
	}
	return unit
}

// codeMoment encodes a time from 0 to scenario.RunMax as one number. Its last decimal digit is the unit, as an index
// in powersOfTen. The digits before it are the time in that unit.
func codeMoment(c *wire.Coder, t *consensus.Time) {
	unit := unitOf(int64(*t))
	v := uint64(int64(*t)/powersOfTen[unit]*10 + int64(unit))
	c.Uint64(&v)
	count, unitSize := v/10, powersOfTen[v%10]
	if count > uint64(int64(scenario.RunMax)/unitSize) {
		c.Fail("a time is too late")
		return
	}
	*t = consensus.Time(int64(count) * unitSize)
}

// codeValue encodes a number of any size: the index of its unit in powersOfTen, and then the number in that unit.
func codeValue(c *wire.Coder, v *int64) {
	unit := unitOf(*v)
	n := *v / powersOfTen[unit]
	c.Byte(&unit)
	c.Int64(&n)
	if int(unit) >= len(powersOfTen) {
		c.Fail("a value has an unknown unit")
		return
	}
	*v = n * powersOfTen[unit]
	if *v/powersOfTen[unit] != n {
		c.Fail("a value is too large")
	}
}

// codeCount encodes a number of nodes or clients.
func codeCount(c *wire.Coder, v *int) {
	n := uint32(*v)
	c.Uint32(&n)
	if n > consensus.NodesMax {
		c.Fail("a number of nodes or clients is too large")
		n = 0
	}
	*v = int(n)
}
