package view

import "parley/consensus"

// Speed is how fast virtual time runs compared with real time. It is the position of a slider on a logarithmic scale,
// with four steps for each power of ten. 0 means 1/1000, and SpeedMax means 100.
type Speed int

// At SpeedDefault, 1/100, a message that takes 10 to 20 ms is on the screen for one to two
// seconds.
const (
	SpeedDefault Speed = 4
	SpeedMax     Speed = 20
)

// slowdowns are the denominators of the speeds below 1, and speedups are the factors of the other speeds.
var (
	slowdowns = [12]int64{1000, 500, 300, 200, 100, 50, 30, 20, 10, 5, 3, 2}
	speedups  = [9]int64{1, 2, 3, 5, 10, 20, 30, 50, 100}
)

// fraction returns the speed as a fraction; one of the two numbers is 1.
func (v Speed) fraction() (num, den int64) {
	v = max(0, min(v, SpeedMax))
	if int(v) < len(slowdowns) {
		return 1, slowdowns[v]
	}
	return speedups[int(v)-len(slowdowns)], 1
}

// Virtual returns how much virtual time passes in a real time.
func (v Speed) Virtual(real consensus.Duration) consensus.Duration {
	num, den := v.fraction()
	return real * consensus.Duration(num) / consensus.Duration(den)
}

// SpeedOf returns the fastest speed that is not above a pace in virtual nanoseconds per real
// second; 0 if all are above it.
func SpeedOf(pace uint64) Speed {
	v := SpeedMax
	for v > 0 && uint64(v.Virtual(consensus.Second)) > pace {
		v--
	}
	return v
}

// String returns the speed for people: "1/100×", "1×", "30×".
func (v Speed) String() string {
	num, den := v.fraction()
	if den > 1 {
		return "1/" + itoa(den) + "×"
	}
	return itoa(num) + "×"
}
