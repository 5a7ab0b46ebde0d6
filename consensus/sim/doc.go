// Package sim is the World: virtual time, a network, disks, clocks, clients and faults for the
// nodes of one cluster. It is a pure state machine: the same [Config] and the same
// actions give the same trace, byte for byte, on every computer and at any speed.
//
// # Time and order
//
// The World has a queue of future events, ordered by virtual time and then by the order in which
// they were added. Each step takes the first one, or the next recorded action if that is earlier.
// An action at time t happens after everything else at t. So the time alone determines where an
// action belongs. Every step adds events to the trace (package trace).
//
// # Nodes
//
// The World does not know where an engine runs. It creates [Work], one input for one node, and
// takes the effects back. The code in between is the [Host]. By default, the engines are in memory
// and answer at once. In a live room they run in browser tabs: the relay takes work with
// [World.NextWork] and returns the effects with [World.Complete]. Handing out work adds no event.
// Everything that follows happens when the effects come back, in the order of the queue.
//
// Inputs of different nodes cannot depend on each other if they are closer together than the
// shortest time that a message needs. [World.Lookahead] returns such inputs early. So several
// nodes can work at once, and the trace stays the same.
//
// A node that writes to its disk is blocked. Messages that arrive wait in its inbox. What the node
// sends leaves it when the write is durable. So everything that the trace shows about a node is
// also on its disk, and no check has to consider unwritten state. (A crash during the write shows what may have survived it.)
// The exception is an engine that sets Effects.AsyncWrite: then the World does not wait.
// A leader can do that safely if it lets the World confirm the write. Any other engine sets it only
// when its rule to persist first is switched off, and a crash then shows why that rule is needed.
//
// A paused node is blocked too. Its clock keeps running. Expired timers and each change of settings wait in its inbox.
//
// A crash loses the messages and replies of a step that waits, and usually undoes the whole step. But the write may be
// torn, or may have become durable during a pause. Just before the crash, the trace then shows what may survive: the
// commands that the node has proposed itself, and after a durable write also the changes of its variables.
//
// # Randomness
//
// There is no common stream of random numbers. Each number is a hash of the seed, its purpose and
// a count. The random numbers of the seventh message from N1 to N2 depend on nothing else.
// So changing one parameter does not shift the other random numbers, and two algorithms can be compared on
// the same network. All calculations use integers, because processors may round floating-point
// numbers differently.
//
// # Time travel
//
// [World.Clone] is cheap: logs, disks and texts only grow, so clones share them. [History] keeps
// clones at checkpoints. It returns the World of any moment by running on from the checkpoint
// before it. An action in the past makes a fork: the World of that moment is cloned, the action is
// done there, and the clone replaces the rest of the run.
//
// # Membership and Byzantine nodes
//
// The World adds, pauses, wipes and removes nodes, but knows nothing of configurations. An operator's request goes straight
// to an engine. So a node can run without being a member, and a member can be gone for good.
//
// A Byzantine node runs an honest engine, and the World rewrites what it sends. No engine has code for misbehaving. A
// message keeps its true sender, and only what that node signed itself can change, so engines need not compute signatures.
//
// # Where to look
//
//	world.go      the state of a World, and what can be read from it
//	step.go       one step: the next event, and the effects of an engine
//	act.go        actions: how they are checked, recorded and carried out
//	operations.go pauses of nodes, wiped disks, added and removed nodes, and operators
//	shutdown.go   stopping and killing nodes
//	lie.go        how Byzantine nodes change messages, and how many equal responses clients need
//	manual.go     manual delivery: messages and timers that wait for actions
//	await.go      actions that wait until their message is sent
//	fork.go       a copy of the World without its script, for probing the cluster
//	setup.go      the validation of a Config
//	node.go       starts, inboxes, timers, and how effects are applied
//	memory.go     how many bytes a World holds, and how many it may hold
//	host.go       Work, Host, and the engines in memory
//	disk.go       writes, and which of their bytes survive a crash
//	storage.go    the bytes of a disk
//	network.go    messages in flight, losses, copies, cuts and partitions
//	capacity.go   processor time and bandwidth
//	client.go     clients
//	load.go       the built-in load
//	service.go    paused clients, and the service outside the cluster that clients write to
//	clock.go      the clocks of nodes
//	queue.go      the queue of future events
//	events.go     the events that were not drained yet, and the digest of all events
//	lookahead.go  inputs that are certain before they are due
//	history.go    a run with all its moments
//	epoch.go      the behavior epoch, and when to increase it
package sim
