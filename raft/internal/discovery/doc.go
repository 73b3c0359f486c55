// Package discovery brings an empty node into a cluster, and afterwards keeps gossip connected to all members.
//
// Nodes find each other with probes. The response to a probe says whether the node is empty, and proves that it has the cluster's
// secret without revealing it.
//
// Invariants: a cluster is bootstrapped only when every configured peer has answered, is empty and has the secret, and only by the
// peer with the lowest id, or by the only one that is configured to. An empty node does not start if a peer has recorded that it
// held data.
package discovery
