package ledger

import "slices"

// Limits of the ledger's node table.
const (
	// MaxNodes is the maximum number of nodes in the ledger, including removed nodes whose lease has not expired yet.
	MaxNodes = 64
	// MaxNodeID is the maximum length of a node id, in bytes.
	MaxNodeID = 128
)

// NodeNumber is the short number by which the ledger refers to a node. Numbers start at 1 and are never reused; 0 means
// no node.
type NodeNumber uint32

// Cluster is the ledger state that is common to all tenants: the nodes, their leases and how far each has applied the
// log. A Cluster is immutable once Apply has returned it. A nil *Cluster is an empty one.
type Cluster struct {
	// Seq is the sequence number of the last applied tick.
	Seq uint64
	// Period is the current billing period of tenants that HiveHub does not bill. It follows the log time, and is 0
	// before the first tick.
	Period Period
	// LastNode is the highest node number assigned so far.
	LastNode NodeNumber
	// Nodes is sorted by node number.
	Nodes []Node
}

// Node is the ledger's entry for a cluster member, voter or learner. It exists from the member's first report until the
// member has been removed and its lease has expired.
type Node struct {
	Number NodeNumber
	// ID is the node's id in the Raft configuration.
	ID string
	// Incarnation identifies the node's current process. It increases with every restart.
	Incarnation uint64
	// Renewed is the number of the usage report that last renewed the node's lease, and RenewedSeq the tick that
	// applied the renewal.
	Renewed, RenewedSeq uint64
	// Confirmed is the latest tick that the node is known to have applied.
	Confirmed uint64
	// ExpiredSeq is the tick at which the node's lease last ended. The node's rate shares from that tick or earlier are
	// void.
	ExpiredSeq uint64
	// JoinedSeq is the tick in which the node joined. FlooredSeq is the tick in which it got its minimum share of the
	// rate limits, or 0 until then. It gets that share only after all older nodes have confirmed JoinedSeq, and so have
	// reduced their own.
	JoinedSeq, FlooredSeq uint64
	// Departed means that the node was removed from the cluster.
	Departed bool
}

// Node returns the node with the given number, and whether it exists.
func (c *Cluster) Node(number NodeNumber) (Node, bool) {
	if n := c.node(number); n != nil {
		return *n, true
	}
	return Node{}, false
}

// NodeByID returns the node with the given Raft member id, and whether it exists.
func (c *Cluster) NodeByID(id string) (Node, bool) {
	if c == nil {
		return Node{}, false
	}
	for _, n := range c.Nodes {
		if n.ID == id {
			return n, true
		}
	}
	return Node{}, false
}

// Size returns the number of nodes in the ledger, which is the N by which quotas and rates are divided.
func (c *Cluster) Size() uint64 {
	if c == nil {
		return 0
	}
	return uint64(len(c.Nodes))
}

// node returns a pointer to a node's entry, or nil if there is none. The entry may be modified only if c is a clone.
func (c *Cluster) node(number NodeNumber) *Node {
	if c == nil {
		return nil
	}
	i, found := slices.BinarySearchFunc(c.Nodes, number, func(n Node, number NodeNumber) int { return int(n.Number) - int(number) })
	if !found {
		return nil
	}
	return &c.Nodes[i]
}

func (c *Cluster) clone() *Cluster {
	if c == nil {
		return &Cluster{}
	}
	next := *c
	next.Nodes = slices.Clone(c.Nodes)
	return &next
}

// Remove returns a copy of c in which a member is marked as departed. From then on its reports are ignored and its
// outstanding quota counts as lost. Its parts of the rate limits stay reserved until its lease has expired. If the
// member is unknown or already departed, Remove returns c.
func (c *Cluster) Remove(id string) *Cluster {
	found, ok := c.NodeByID(id)
	if !ok || found.Departed {
		return c
	}
	next := c.clone()
	next.node(found.Number).Departed = true
	return next
}

// assignMinShares gives each new node its minimum share of the rate limits, once all older nodes have reduced theirs to
// make up for it.
func (c *Cluster) assignMinShares() {
	for i := range c.Nodes {
		n := &c.Nodes[i]
		if n.FlooredSeq == 0 && !n.Departed && c.confirmedByOthers(n.Number, n.JoinedSeq) {
			n.FlooredSeq = c.Seq
		}
	}
}

// confirmedByOthers reports whether all nodes that joined before the given one have applied tick seq. Nodes that joined
// later need not confirm, because they have counted the given node from the start.
func (c *Cluster) confirmedByOthers(number NodeNumber, seq uint64) bool {
	for _, n := range c.Nodes {
		if n.Number < number && n.Confirmed < seq {
			return false
		}
	}
	return true
}
