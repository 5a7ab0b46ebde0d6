package machine

import "parley/internal/wire"

// Save appends the state of a machine to b. The state is in the exported fields of the struct that m points to.
func Save(b []byte, m any) []byte {
	c := wire.Coder{Out: b}
	c.Value(m)
	return c.Out
}

// Load replaces the state of a machine with what Save wrote. It returns false and changes nothing if b is not such a state,
// or if the machine has a method Check that refuses the state.
func Load[M any](b []byte, m *M) bool {
	c := wire.Coder{In: b, Reading: true}
	loaded := new(M)
	c.Value(loaded)
	c.End()
	if c.Problem != "" {
		return false
	}
	if checker, ok := any(loaded).(interface{ Check() error }); ok && checker.Check() != nil {
		return false
	}
	*m = *loaded
	return true
}
