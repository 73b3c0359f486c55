package ledger

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// The unit and upper bounds of rate limits. A higher configured limit is capped at these values, which no cluster can
// reach.
const (
	// Micro is the fixed-point scale of rates, which are counted in millionths of a request per second.
	Micro = uint64(1_000_000)
	// MaxRate is the highest rate, in requests per second.
	MaxRate = uint64(10_000_000)
	// MaxBurst is the largest burst, in requests.
	MaxBurst = uint64(1_000_000_000)
)

// Rate is the refill rate and capacity of a token bucket. It describes a tenant's rate limit or a part of it.
type Rate struct {
	// PerSecond is the refill rate, in millionths of a request per second.
	PerSecond uint64
	// Burst is the bucket's capacity, in requests.
	Burst uint64
}

func (r Rate) plus(s Rate) Rate { return Rate{plus(r.PerSecond, s.PerSecond), plus(r.Burst, s.Burst)} }
func (r Rate) minus(s Rate) Rate {
	return Rate{minus(r.PerSecond, s.PerSecond), minus(r.Burst, s.Burst)}
}
func (r Rate) max(s Rate) Rate { return Rate{max(r.PerSecond, s.PerSecond), max(r.Burst, s.Burst)} }
func (r Rate) min(s Rate) Rate { return Rate{min(r.PerSecond, s.PerSecond), min(r.Burst, s.Burst)} }

// within reports whether neither the rate nor the burst of r exceeds that of s.
func (r Rate) within(s Rate) bool { return r.PerSecond <= s.PerSecond && r.Burst <= s.Burst }

// RateOf returns a tenant's rate limit. It returns false if the rate or the burst is unlimited, since the other then
// limits nothing. A rate or burst of 0 admits no request.
func RateOf(limits tenancy.Limits) (Rate, bool) {
	if limits.RequestsPerSecond.None() || limits.Burst.None() {
		return Rate{}, false
	}
	perSecond, _ := limits.RequestsPerSecond.Number()
	burst, _ := limits.Burst.Number()
	if perSecond == 0 || burst == 0 {
		return Rate{}, true
	}
	return Rate{PerSecond: min(perSecond, MaxRate) * Micro, Burst: min(burst, MaxBurst)}, true
}

// minShareOf returns the minimum share: the part of a rate limit that each of N nodes may use without a lease (R31). It
// is rate/(20N), with a burst of 1 if the tenant's burst is at least 2N and of 0 otherwise.
func minShareOf(bucket Rate, nodes uint64) Rate {
	nodes = max(nodes, 1)
	minShare := Rate{PerSecond: bucket.PerSecond / (20 * nodes)}
	if bucket.Burst >= 2*nodes {
		minShare.Burst = 1
	}
	return minShare
}

// MinShare is the per-node minimum share of a rate limit that was reserved when the tenant's shares were last
// validated. It changes only together with the shares, so that it stays reserved for every node. If a book has none,
// [minShareOf] applies.
type MinShare struct {
	Rate
	// Seq is the tick that reserved this minimum share for all nodes that existed then, or 0 if no tick has.
	Seq uint64
}

// Share is the part of a tenant's rate limit that a node holds on top of its minimum share. It is valid while the
// node's lease lasts.
type Share struct {
	Node NodeNumber
	Rate
	// Held is the previous share, which the node may still be using until it confirms that it has applied tick Seq.
	Held Rate
	// Seq is the tick that set the share.
	Seq uint64
	// Fill is the number of tokens that tick Seq moved from the leader's pool to the node's bucket.
	Fill uint64
}

// inForce returns the largest rate that a node may be using under a share, allowing for a reduction that the node has
// not confirmed yet.
func (c *Cluster) inForce(s Share) Rate {
	n := c.node(s.Node)
	switch {
	case n == nil || s.Seq <= n.ExpiredSeq:
		return Rate{}
	case n.Confirmed >= s.Seq:
		return s.Rate
	default:
		return s.Rate.max(s.Held)
	}
}

// usableShare returns the rate that a share gives its node, which is zero once the node's lease has expired.
func (c *Cluster) usableShare(s Share) Rate {
	if n := c.node(s.Node); n == nil || s.Seq <= n.ExpiredSeq {
		return Rate{}
	}
	return s.Rate
}

// minShareOf returns a node's minimum share of a tenant's rate limit: the amount reserved for it, capped by what the
// current limit and cluster size allow.
func (c *Cluster) minShareOf(b *Book, node *Node, bucket Rate) Rate {
	if node.FlooredSeq == 0 || node.Departed {
		return Rate{}
	}
	minShare := minShareOf(bucket, c.Size())
	if b.Floor.Seq == 0 {
		return minShare
	}
	if b.Floor.Seq < node.JoinedSeq {
		return Rate{}
	}
	return minShare.min(b.Floor.Rate)
}

// reserved returns the part of a rate limit that nodes may be using: the sum of all minimum shares and all shares in
// force.
func (c *Cluster) reserved(b *Book, bucket, minShare Rate) Rate {
	sum := c.totalMinShares(bucket, minShare)
	for _, s := range b.Shares {
		sum = sum.plus(c.inForce(s))
	}
	return sum
}

// totalMinShares returns an upper bound on the sum of all nodes' minimum shares. While a node is joining, nodes that
// have not learned of it may still use the larger minimum share of the smaller cluster.
func (c *Cluster) totalMinShares(bucket, minShare Rate) Rate {
	nodes := c.Size()
	sum := Rate{minShare.PerSecond * nodes, minShare.Burst * nodes}
	if before := nodes - c.joiningNodes(); before != nodes && before != 0 {
		old := minShareOf(bucket, before)
		sum = sum.max(Rate{old.PerSecond * before, old.Burst * before})
	}
	return sum
}

// joiningNodes counts the new nodes that have no minimum share yet, because not all older nodes have confirmed their
// arrival.
func (c *Cluster) joiningNodes() (count uint64) {
	for _, n := range c.Nodes {
		if n.FlooredSeq == 0 {
			count++
		}
	}
	return count
}

// Free returns the part of a tenant's rate limit that is not reserved for any node.
func (c *Cluster) Free(b *Book, bucket Rate) Rate {
	return bucket.minus(c.reserved(b, bucket, c.effectiveMinShare(b, bucket)))
}

// effectiveMinShare returns the minimum share to assume when shares are validated. It is the one that follows from the
// current limit, if that fits beside the shares in force; otherwise it is capped at the one reserved earlier.
func (c *Cluster) effectiveMinShare(b *Book, bucket Rate) Rate {
	minShare := minShareOf(bucket, c.Size())
	if c.reserved(b, bucket, minShare).within(bucket) {
		return minShare
	}
	return minShare.min(b.Floor.Rate)
}

// nextMinShare returns the minimum share to record in a tenant's book when the current tick changes its shares.
func (c *Cluster) nextMinShare(b *Book, bucket Rate) MinShare {
	minShare := c.effectiveMinShare(b, bucket)
	newcomer := b.Floor.Seq == 0 || slices.ContainsFunc(c.Nodes, func(n Node) bool { return n.JoinedSeq > b.Floor.Seq })
	seq := b.Floor.Seq
	if (newcomer || !minShare.within(b.Floor.Rate)) && c.reserved(b, bucket, minShare).within(bucket) {
		seq = c.Seq
	}
	return MinShare{Rate: minShare, Seq: seq}
}

// Share returns a node's share of the tenant's rate limit, and whether it has one.
func (b *Book) Share(node NodeNumber) (Share, bool) {
	i, found := slices.BinarySearchFunc(b.Shares, node, compareShare)
	if !found {
		return Share{}, false
	}
	return b.Shares[i], true
}

func compareShare(s Share, node NodeNumber) int { return int(s.Node) - int(node) }

func (b *Book) share(node NodeNumber) *Share {
	i, found := slices.BinarySearchFunc(b.Shares, node, compareShare)
	if !found {
		b.Shares = slices.Insert(b.Shares, i, Share{Node: node})
	}
	return &b.Shares[i]
}

// dropShares deletes the rate shares that have expired or have been reduced to zero.
func (b *Book) dropShares(c *Cluster) {
	b.Shares = slices.DeleteFunc(b.Shares, func(s Share) bool { return c.inForce(s) == Rate{} })
	if len(b.Shares) == 0 {
		b.Shares = nil
	}
}
