package guest

import (
	"encoding/binary"

	"parley/consensus"
	"parley/consensus/phrase"
)

// These are the functions of WASI preview 1 that the runtime of a language needs. Their answers follow from the run: the time
// is that of the node, randomness comes from its seed, and there are no files, arguments or variables.
const (
	wasiModule = "wasi_snapshot_preview1"

	wasiSuccess = 0
	wasiBadFile = 8

	// clockStart is the time of WASI's clocks when a run begins: the year 2001. Go's runtime refuses the time 0.
	clockStart = 1_000_000_000 * consensus.Second
)

// wasiRefusal implements the functions that wasiFunctions lacks. Most of them are about files. The runtime of a language
// asks for open files until it gets this error.
var wasiRefusal = &function{direct: func(*process, []uint32) uint32 { return wasiBadFile }}

var wasiFunctions = []*function{
	{name: "args_get", direct: succeed},
	{name: "environ_get", direct: succeed},
	{name: "sched_yield", direct: succeed},
	{name: "args_sizes_get", params: 2, direct: answerEmptyList},
	{name: "environ_sizes_get", params: 2, direct: answerEmptyList},
	{name: "clock_time_get", params: 3, direct: func(p *process, args []uint32) uint32 {
		p.write(args[2], binary.LittleEndian.AppendUint64(nil, uint64(clockStart+p.now+p.slept)))
		return wasiSuccess
	}},
	// Nothing can happen while an engine sleeps. It wakes at once, and finds that some time has passed.
	{name: "poll_oneoff", params: 4, direct: func(p *process, args []uint32) uint32 {
		p.slept += consensus.Millisecond
		p.write(args[3], make([]byte, 4))
		return wasiSuccess
	}},
	{name: "random_get", params: 2, direct: func(p *process, args []uint32) uint32 {
		var b []byte
		if size := args[1]; p.countBytes(uint64(size)) {
			for len(b) < int(size) {
				b = binary.LittleEndian.AppendUint64(b, p.random.Uint64())
			}
			p.write(args[0], b[:size])
		}
		return wasiSuccess
	}},
	{name: "fd_write", params: 4, direct: writeFile},
	{name: "proc_exit", params: 1, direct: func(p *process, args []uint32) uint32 {
		p.fail(consensus.Trapped, phrase.Errorf("the engine exited with status {1}", formatSigned(args[0])))
		return wasiSuccess
	}},
}

func succeed(*process, []uint32) uint32 { return wasiSuccess }

// answerEmptyList says that a list has no elements and no bytes.
func answerEmptyList(p *process, args []uint32) uint32 {
	p.write(args[0], make([]byte, 4))
	p.write(args[1], make([]byte, 4))
	return wasiSuccess
}

// writeFile prints what is written to standard output and standard error.
func writeFile(p *process, args []uint32) uint32 {
	if args[0] != 1 && args[0] != 2 {
		return wasiBadFile
	}
	le := binary.LittleEndian
	var text []byte
	for pieces := p.read(args[1], 8*uint64(args[2])); len(pieces) > 0 && p.failure.Kind == consensus.NoFailure; pieces = pieces[8:] {
		text = append(text, p.read(le.Uint32(pieces), uint64(le.Uint32(pieces[4:])))...)
	}
	p.write(args[3], le.AppendUint32(nil, uint32(len(text))))
	p.do(call{function: printFunction, data: text})
	return wasiSuccess
}
