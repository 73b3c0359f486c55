// Package provision writes and reads the files that "nexus cluster init" creates (R32).
//
//	DIR/ca.key, DIR/operator.key         secrets that are never copied to a node
//	DIR/ca.crt, cluster.secret, gossip.key, operator.sha256   copied to each node, also to nodes added later
//	DIR/NAME/                            a node's folder, ready to copy to its machine:
//	  node.id node.crt node.key ca.crt cluster.secret gossip.key operator.sha256 nexus.toml
//	  hub.key hub-*.secret hub-*.crt cluster.toml   only from an invitation, with the cluster's settings
//
// It also handles a directory of secrets ("nexus cluster secrets"), from which nodes make their own ids and certificates
// (secrets.go, identity.go).
//
// Invariants: "cluster init" writes files with mode 0600 and overwrites none; a node's folder has only the hash of the operator key.
//
// It must never start anything.
package provision
