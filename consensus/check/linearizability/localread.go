package linearizability

import (
	"cmp"
	"iter"
	"slices"

	"parley/consensus"
	"parley/internal/phrase"
)

const (
	// checkpointInterval is the number of versions between two copies of the machine.
	checkpointInterval = 32
	// workPerCommand is what missedUnapplied counts toward workMax for each command that it replays.
	workPerCommand = 16
)

// versions holds the past states of a part, against which local reads are checked. Version v is the state after the first
// v commands that nodes applied. It is brought up to date only for a local read, so other histories pay nothing.
type versions struct {
	stepCount   int // how many of part.steps have been scanned
	applied     []*op
	checkpoints []consensus.Machine // by version / checkpointInterval
	// witnesses[i] is the first command whose response showed applied[i] to have taken effect. So its length is the newest version
	// that clients know of.
	witnesses []*op
	sessions  map[consensus.NodeID]session
	// unapplied are the acknowledged writes that are in no version yet, as with Kafka's acks=1, the oldest first.
	unapplied []*op
	latestOps map[consensus.NodeID]*op // by client
}

// session is the newest version that a client has certainly seen, and the command that showed it.
type session struct {
	version int
	witness *op
}

// checkLocalRead checks a read that has just ended. It is right if it fits a version that is no older than what clients
// knew when it began, and misses no write that was acknowledged by then.
func (c *Checker) checkLocalRead(read *op) {
	v := &read.part.versions
	if v.checkpoints == nil {
		v.checkpoints = []consensus.Machine{c.machineType.New()}
		v.sessions = map[consensus.NodeID]session{}
		v.latestOps = map[consensus.NodeID]*op{}
	}
	v.scan(read.part.steps)

	// A value can recur, so even a read that looks fresh proves only the oldest version that the session allows.
	own := v.sessions[read.client]
	for version := range v.fitting(read, own.version, len(v.applied)) {
		v.sessions[read.client] = session{version, read}
		break
	}

	var missed []*op
	for version := range v.fitting(read, read.version, len(v.applied)) {
		if missed = c.missedUnapplied(read, version); len(missed) == 0 {
			v.witness(version, read)
			return
		}
	}
	if len(missed) > 0 {
		c.report(Anomaly{}, read, missed)
		return
	}

	// No version that is new enough fits. The newest older one that does shows which writes the read has missed.
	newest := -1
	for to := read.version - 1; to >= 0 && newest < 0; to -= to%checkpointInterval + 1 {
		for version := range v.fitting(read, to-to%checkpointInterval, to) {
			newest = version
		}
	}
	if newest < 0 {
		c.report(Anomaly{}, read, nil)
		return
	}

	for _, w := range v.applied[newest:read.version] {
		if w.hasResult && w.endedAt < read.beganAt {
			missed = append(missed, w)
		}
	}
	missed = append(missed, c.missedUnapplied(read, newest)...)
	if newest < own.version {
		missed = append(missed, own.witness)
	} else if witness := v.witnesses[newest]; witness.client != read.client {
		missed = append(missed, witness)
	} else if len(missed) == 0 {
		// The client's own read was taken to be fresh, but this one shows that it need not have been.
		missed = append(missed, &op{endEvent: witness.endEvent})
	}
	c.report(Anomaly{}, read, missed)
}

// missedUnapplied returns the unapplied writes that were acknowledged before a read of some version began, and would have
// changed its response. Each takes effect as late as clients could believe.
func (c *Checker) missedUnapplied(read *op, version int) []*op {
	v, from := &read.part.versions, version
	var due []*op
	for _, w := range v.unapplied {
		replaces := func(o *op) bool { return o.overwrites && o.latestEffect(read.endedAt) > w.beganAt }
		if w.endedAt < read.beganAt && !w.assumedLost && !slices.ContainsFunc(v.applied[min(w.version, version):version], replaces) {
			due, from = append(due, w), min(from, w.version)
		}
	}
	if len(due) == 0 {
		return nil
	}
	if c.workSpent >= workMax {
		c.UnknownReason = cmp.Or(c.UnknownReason, phrase.Format("too many acknowledged writes have not taken effect"))
		return nil
	}

	start := from / checkpointInterval
	m := v.checkpoints[start].Clone()
	rest := v.applied[start*checkpointInterval : version]
	firstMissed := 0
	c.workSpent += workPerCommand * (len(rest) + len(due))
	for i, w := range due {
		for ; len(rest) > 0 && rest[0].beganAt < w.endedAt; rest = rest[1:] {
			rest[0].applyTo(m)
		}
		if read.applyTo(m) == read.result {
			firstMissed = i
		}
		w.applyTo(m)
	}

	for _, o := range rest {
		o.applyTo(m)
	}
	if read.applyTo(m) == read.result {
		return nil
	}
	return due[firstMissed:]
}

// scan takes the steps that are new since its last call.
func (v *versions) scan(steps []step) {
	for _, next := range steps[v.stepCount:] {
		switch o := next.op; {
		case next.kind == stepBegin:
			o.version, v.latestOps[o.client] = len(v.witnesses), o
		case o.isLocal:
		case next.kind == stepApply || o.client == consensus.Clock:
			v.applied = append(v.applied, o)
			o.version = len(v.applied)
			if i := slices.Index(v.unapplied, o); i >= 0 {
				v.unapplied = slices.Delete(v.unapplied, i, i+1)
				v.witnessLate(o)
			}
		case o.hasResult:
			v.witness(o.version, o)
			v.sessions[o.client] = session{o.version, o}
			if isApplied := o.version > 0 && v.applied[o.version-1] == o; !isApplied && !o.isRead {
				v.unapplied = append(v.unapplied, o)
			}
		}
	}
	v.stepCount = len(steps)
}

// witness records that the response to a command has revealed a version.
func (v *versions) witness(version int, o *op) {
	for len(v.witnesses) < version {
		v.witnesses = append(v.witnesses, o)
	}
}

// witnessLate handles a write that is applied after its acknowledgment. Reads that have begun since must show it too.
func (v *versions) witnessLate(w *op) {
	v.witness(w.version, w)
	v.sessions[w.client] = session{w.version, w}
	for _, o := range v.latestOps { // any order: the reads are independent
		if o.isRead && o.beganAt > w.endedAt {
			o.version = w.version
		}
	}
}

// fitting yields the versions in [from, to] that give a read its response, the oldest first.
func (v *versions) fitting(read *op, from, to int) iter.Seq[int] {
	return func(yield func(int) bool) {
		start := min(from/checkpointInterval, len(v.checkpoints)-1)
		m := v.checkpoints[start].Clone()
		for version := start * checkpointInterval; ; version++ {
			if version == len(v.checkpoints)*checkpointInterval {
				v.checkpoints = append(v.checkpoints, m.Clone())
			}
			if version >= from && read.applyTo(m) == read.result && !yield(version) || version == to {
				return
			}
			v.applied[version].applyTo(m)
		}
	}
}
