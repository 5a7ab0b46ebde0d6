// Package builtin lists the state machines. The list is apart from the catalog because the page needs it without any
// algorithm: it replays the commands in a trace to show each node's data.
package builtin

import (
	"parley/consensus"
	"parley/consensus/machine/bank"
	"parley/consensus/machine/cache"
	"parley/consensus/machine/chunk"
	"parley/consensus/machine/files"
	"parley/consensus/machine/kv"
	"parley/consensus/machine/lock"
	"parley/consensus/machine/lookaside"
	"parley/consensus/machine/queue"
	"parley/consensus/machine/topic"
)

// Types lists the state machines. The first one is the default.
var Types = [...]func() consensus.MachineType{
	kv.Type, bank.Type, cache.Type, queue.Type, lock.Type, files.Type, topic.Type, lookaside.Type, chunk.Type,
}
