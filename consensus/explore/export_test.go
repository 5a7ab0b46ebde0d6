package explore

// BrokenInvariant returns the ID of the invariant that breaks.
func (w *Way) BrokenInvariant() string {
	return w.config.Algorithm.Protocol.Invariants[w.brokenNumber-1].ID
}
