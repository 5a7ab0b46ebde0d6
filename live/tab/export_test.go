package tab

// IsJoined reports whether the tab is connected to its room.
func (t *Tab) IsJoined() bool { return t.connState == connJoined }
