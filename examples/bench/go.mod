// The benchmarks that use other people's libraries. They are in a module of their own, so that
// the go.mod of Parley lists only what Parley needs.
module parley/examples/bench

go 1.26.0

require (
	github.com/gorilla/websocket v1.5.3
	github.com/lxzan/gws v1.8.9
	go.etcd.io/raft/v3 v3.7.0
)

require (
	github.com/dolthub/maphash v0.1.0 // indirect
	github.com/klauspost/compress v1.21.0 // indirect
	google.golang.org/protobuf v1.36.11
	parley v0.0.0
)

replace parley => ../..
