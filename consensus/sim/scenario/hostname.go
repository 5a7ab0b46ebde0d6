package scenario

import "parley/consensus"

// NameWithHost returns both names of a node, "etcd-c1 (N5)", or just "N5" if it has no host.
func (s *Setup) NameWithHost(id consensus.NodeID) string {
	if host := s.HostName(id); host != "" {
		return host + " (" + id.String() + ")"
	}
	return id.String()
}
