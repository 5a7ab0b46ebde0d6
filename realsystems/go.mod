// The tests that compare Parley's engines with the real systems. They are a separate module, so that
// Parley does not depend on those systems' clients.
module parley/realsystems

go 1.27.0

require (
	github.com/go-zookeeper/zk v1.0.4
	github.com/twmb/franz-go v1.22.6
	github.com/twmb/franz-go/pkg/kmsg v1.15.3
	parley v0.0.0
)

replace parley => ..
