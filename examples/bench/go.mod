// The benchmarks that use other people's libraries. They are in a module of their own, so that
// the go.mod of Parley lists only what Parley needs.
module parley/examples/bench

go 1.27.0

require (
	github.com/gorilla/websocket v1.5.3
	github.com/lxzan/gws v1.10.3
	go.etcd.io/raft/v3 v3.7.0
	google.golang.org/protobuf v1.36.12
	parley v0.0.0
)

require github.com/klauspost/compress v1.21.1 // indirect

replace parley => ../..
