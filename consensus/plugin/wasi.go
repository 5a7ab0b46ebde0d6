package plugin

import (
	"encoding/binary"

	"parley/consensus"
	"parley/internal/phrase"
)

// These are the functions of WASI preview 1 that the runtime of a language needs. Their results are deterministic: the time
// is that of the node, randomness comes from its seed, and there are no files, arguments or environment variables.
const (
	wasiModule = "wasi_snapshot_preview1"

	wasiSuccess = 0
	wasiBadFile = 8

	// clockStart is the time of WASI's clocks when a run begins: the year 2001. Go's runtime refuses the time 0.
	clockStart = 1_000_000_000 * consensus.Second
)

// wasiFallback implements the functions that wasiFunctions lacks. Most of them are about files. The runtime of a language
// asks for open files until it gets this error.
var wasiFallback = &hostFunction{runOnProcess: func(*process, []uint32) uint32 { return wasiBadFile }}

var wasiFunctions = []*hostFunction{
	{name: "args_get", runOnProcess: succeed},
	{name: "environ_get", runOnProcess: succeed},
	{name: "sched_yield", runOnProcess: succeed},
	{name: "args_sizes_get", paramCount: 2, runOnProcess: writeEmptyListSizes},
	{name: "environ_sizes_get", paramCount: 2, runOnProcess: writeEmptyListSizes},
	{name: "clock_time_get", paramCount: 3, runOnProcess: func(p *process, args []uint32) uint32 {
		timeAddress := args[2]
		p.writeMemory(timeAddress, binary.LittleEndian.AppendUint64(nil, uint64(clockStart+p.now+p.sleptTime)))
		return wasiSuccess
	}},
	// Nothing can happen while an engine sleeps. It wakes at once, and finds that some time has passed.
	{name: "poll_oneoff", paramCount: 4, runOnProcess: func(p *process, args []uint32) uint32 {
		p.sleptTime += consensus.Millisecond
		p.writeMemory(args[3], make([]byte, 4)) // the number of events is 0
		return wasiSuccess
	}},
	{name: "random_get", paramCount: 2, runOnProcess: func(p *process, args []uint32) uint32 {
		var b []byte
		if address, size := args[0], args[1]; p.chargeBytes(uint64(size)) {
			for len(b) < int(size) {
				b = binary.LittleEndian.AppendUint64(b, p.random.Uint64())
			}
			p.writeMemory(address, b[:size])
		}
		return wasiSuccess
	}},
	{name: "fd_write", paramCount: 4, runOnProcess: writeFile},
	{name: "proc_exit", paramCount: 1, runOnProcess: func(p *process, args []uint32) uint32 {
		p.fail(consensus.Trapped, phrase.Errorf("the engine exited with status {1}", formatSigned(args[0])))
		return wasiSuccess
	}},
}

func succeed(*process, []uint32) uint32 { return wasiSuccess }

// writeEmptyListSizes writes two zeros of 32 bits: the number of elements of a list, and its size in bytes.
func writeEmptyListSizes(p *process, args []uint32) uint32 {
	p.writeMemory(args[0], make([]byte, 4))
	p.writeMemory(args[1], make([]byte, 4))
	return wasiSuccess
}

// writeFile prints what is written to standard output and standard error.
func writeFile(p *process, args []uint32) uint32 {
	const stdout, stderr = 1, 2
	const iovecSize = 8 // an address and a length, of 32 bits each
	if fd := args[0]; fd != stdout && fd != stderr {
		return wasiBadFile
	}
	iovecsAddress, iovecCount, writtenAddress := args[1], args[2], args[3]
	le := binary.LittleEndian
	var text []byte
	iovecs := p.readMemory(iovecsAddress, iovecSize*uint64(iovecCount))
	for ; len(iovecs) > 0 && !p.hasFailed(); iovecs = iovecs[iovecSize:] {
		text = append(text, p.readMemory(le.Uint32(iovecs), uint64(le.Uint32(iovecs[4:])))...)
	}
	p.writeMemory(writtenAddress, le.AppendUint32(nil, uint32(len(text))))
	p.executeCall(importCall{function: printFunction, data: text})
	return wasiSuccess
}
