package consensus

import (
	"encoding/binary"
	"math"
	"slices"
)

// Sessions apply each client's request to a Machine at most once, even if it was retried
// (Raft, extended version, section 8; Ongaro's thesis, section 6.3). A client has one
// request outstanding at a time, so only the number and the response of its last request are
// stored. The zero value is empty.
type Sessions struct {
	byClient          []session // ascending by client
	sharedWithClone   bool      // byClient must be copied before a write
	longResponseBytes int       // see sizeIfLong
}

// session has the number and the response of the last request of a client.
type session struct {
	client NodeID
	seq    uint32
	result []byte
}

// Apply applies the request to m and returns the response. If the request was applied before,
// it returns the same response again, and true. If the client has sent a newer request since,
// the response is nil.
func (s *Sessions) Apply(m Machine, r Request) (result []byte, repeated bool) {
	if r.Client == Clock {
		// A leader proposes such a command when a deadline has passed. The machine itself ignores a repetition.
		return m.Apply(r.Command), false
	}
	i, found := s.find(r.Client)
	var last session
	if found {
		last = s.byClient[i]
	}
	switch {
	case found && r.Seq < last.seq:
		return nil, true
	case found && r.Seq == last.seq:
		return last.result, true
	}
	result = m.Apply(r.Command)
	if string(result) != string(last.result) { // Most answers are "ok" again, and need no new copy.
		s.longResponseBytes += sizeIfLong(result) - sizeIfLong(last.result)
		last.result = append([]byte(nil), result...)
	}
	s.unshare()
	if !found {
		s.byClient = slices.Insert(s.byClient, i, session{})
	}
	s.byClient[i] = session{r.Client, r.Seq, last.result}
	return result, false
}

// unshare copies byClient before a write, if a clone uses it too.
func (s *Sessions) unshare() {
	if s.sharedWithClone {
		s.byClient = slices.Clone(s.byClient)
		s.sharedWithClone = false
	}
}

// find returns the position of a client's session, or where to insert it, and whether it exists.
func (s *Sessions) find(client NodeID) (i int, found bool) {
	if directIndex := int(client - ClientFirst); directIndex < len(s.byClient) && s.byClient[directIndex].client == client {
		return directIndex, true // All clients before it have a session too.
	}
	for i < len(s.byClient) && s.byClient[i].client < client {
		i++
	}
	return i, i < len(s.byClient) && s.byClient[i].client == client
}

// Sizes in the encoding of Save.
const (
	sessionHeaderBytes = 5 // the client and the number of its request
	chunkHeaderBytes   = 2 // the length of the chunk
	chunkBytesMax      = math.MaxUint16
)

// Save appends the sessions to b: their number (1 byte), and for each one the client (1), the number of its request
// (4) and the response. A response is saved in chunks, each after its length (2). Only the last chunk is shorter than
// chunkBytesMax.
func (s *Sessions) Save(b []byte) []byte {
	b = append(b, byte(len(s.byClient)))
	for _, saved := range s.byClient {
		b = append(b, byte(saved.client))
		b = binary.LittleEndian.AppendUint32(b, saved.seq)
		b = appendChunks(b, saved.result)
	}
	return b
}

func appendChunks(b, response []byte) []byte {
	for {
		size := min(len(response), chunkBytesMax)
		b = binary.LittleEndian.AppendUint16(b, uint16(size))
		b = append(b, response[:size]...)
		if size < chunkBytesMax {
			return b
		}
		response = response[size:]
	}
}

// Load reads sessions from the front of b, as Save wrote them, and returns the rest. If b
// is invalid it returns false and changes nothing.
func (s *Sessions) Load(b []byte) (rest []byte, ok bool) {
	if len(b) == 0 {
		return nil, false
	}
	loaded := make([]session, b[0])
	rest = b[1:]
	for i := range loaded {
		rest, ok = loaded[i].load(rest)
		if !ok || i > 0 && loaded[i-1].client >= loaded[i].client {
			return nil, false
		}
	}
	*s = Sessions{byClient: loaded}
	for i := range loaded {
		s.longResponseBytes += sizeIfLong(loaded[i].result)
	}
	return rest, true
}

// load reads one session from the front of b, and returns the rest.
func (v *session) load(b []byte) (rest []byte, ok bool) {
	if len(b) < sessionHeaderBytes {
		return nil, false
	}
	v.client = NodeID(b[0])
	v.seq = binary.LittleEndian.Uint32(b[1:])
	v.result, rest, ok = cutChunks(b[sessionHeaderBytes:])
	return rest, ok && v.client.IsClient()
}

// cutChunks reads what appendChunks wrote from the front of b.
func cutChunks(b []byte) (response, rest []byte, ok bool) {
	for len(b) >= chunkHeaderBytes {
		size := int(binary.LittleEndian.Uint16(b))
		b = b[chunkHeaderBytes:]
		if len(b) < size {
			break
		}
		response = append(response, b[:size]...)
		b = b[size:]
		if size < chunkBytesMax {
			return response, b, true
		}
	}
	return nil, nil, false
}

// LastSeq returns the number of the client's last applied request, or 0.
func (s *Sessions) LastSeq(client NodeID) uint32 {
	if i, found := s.find(client); found {
		return s.byClient[i].seq
	}
	return 0
}

// Clone returns an independent copy.
func (s *Sessions) Clone() Sessions {
	s.sharedWithClone = true
	return *s
}

// Bytes returns the total size of the stored answers that are longer than a command can be.
func (s *Sessions) Bytes() int { return s.longResponseBytes }

// sizeIfLong returns the size of a response that is longer than CommandMax, and 0 otherwise. Short answers take little
// memory.
func sizeIfLong(response []byte) int {
	if len(response) <= CommandMax {
		return 0
	}
	return len(response)
}
