package cluster

import (
	"fmt"
	"path/filepath"
)

// Binary returns the path of the cluster's binary.
func (c *Cluster) Binary() string { return c.binary }

// PeerAddress returns the peer address of the node with a number, from 1. Options.Spare must allow for it.
func (c *Cluster) PeerAddress(number int) string {
	return fmt.Sprintf("127.0.0.1:%d", c.base+(number-1)*portsPerNode+peerOffset)
}

// NodeIn returns a node with a number for a folder that the caller has made. It is not started, and not in c.Nodes.
func (c *Cluster) NodeIn(dir string, number int) *Node {
	n := newNode(c, fmt.Sprintf("n%d", number), c.base+(number-1)*portsPerNode)
	n.Dir, n.arguments = dir, []string{"serve", "--config", filepath.Join(dir, "nexus.toml")}
	return n
}
