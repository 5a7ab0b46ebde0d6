package tab

import "slices"

// Memory is a storage in memory for bots and tests. It can outlive a Tab, as the storage of a
// browser outlives a page. The zero value is empty.
type Memory struct{ disks map[Disk][]byte }

// Load returns the bytes of a disk, which must not be changed.
func (m *Memory) Load(d Disk) []byte { return m.disks[d] }

// Store writes to a disk, see Platform.Store.
func (m *Memory) Store(d Disk, offset int, b []byte) {
	if m.disks == nil {
		m.disks = map[Disk][]byte{}
	}
	m.disks[d] = slices.Concat(m.disks[d][:offset], b)
}

// Discard removes all disks of a room.
func (m *Memory) Discard(room string) {
	for d := range m.disks { // in any order: the loop only removes disks
		if d.Room == room {
			delete(m.disks, d)
		}
	}
}
