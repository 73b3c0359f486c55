package fsm

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

var errDeletedByUpdate = errors.New("an update cannot delete a tenant: use the delete command")

// maxDisagreements is the number of recent digest mismatches that a node remembers.
const maxDisagreements = 64

// Disagreement records that this node's digest of a database differs from the leader's digest of the same version
// (R18).
type Disagreement struct {
	Tenant       tenancy.ID
	Database     tenancy.DatabaseID
	Stamp        graph.Stamp
	Ours, Theirs graph.Digest
	// Index is the log index of the DigestMark command that revealed the mismatch.
	Index uint64
}

func (b *batch) termStart(c *TermStart) Result {
	b.state.clock.term, b.state.clock.termIndex = c.Term, b.entry
	b.machine.offers.drop()
	b.abortAllParts()
	return Result{}
}

func (b *batch) clusterInit(c *ClusterInit) Result {
	switch {
	case c.ClusterID == "":
		return Result{Err: &InvalidError{Err: errors.New("the cluster id is missing")}}
	case b.state.cluster.id == c.ClusterID:
		return Result{} // a duplicate, from a leader that had not yet applied the first one
	case b.state.cluster.id != "":
		return Result{Err: ErrClusterExists}
	}
	b.must(checkLevel(c.FeatureLevel))
	key := c.OperatorKey
	if err := b.setKey(&key); err != nil {
		return Result{Err: err}
	}
	b.state.cluster = clusterRecord{
		id: c.ClusterID, epoch: c.Epoch, featureLevel: c.FeatureLevel, maxDatabaseBytes: c.MaxDatabaseBytes,
	}
	if c.MaxDatabaseBytes == 0 {
		b.state.cluster.maxDatabaseBytes = b.defaultDatabaseLimit()
	}
	b.clusterChanged = true
	return Result{}
}

// atLevel reports whether the cluster has reached a feature level. Below that level, Apply must behave as older releases
// do.
func (b *batch) atLevel(level uint32) bool { return b.state.cluster.featureLevel >= level }

func (b *batch) raiseFeatureLevel(c *RaiseFeatureLevel) Result {
	if c.Level <= b.state.cluster.featureLevel {
		return Result{}
	}
	b.must(checkLevel(c.Level))
	wasDefault := !b.atLevel(command.LevelBounds) && b.maxDatabaseBytes() == DefaultMaxDatabaseBytes
	if !b.atLevel(command.LevelBounds) && c.Level >= command.LevelBounds {
		b.leaveInheritedSeries()
	}
	b.state.cluster.featureLevel = c.Level
	if wasDefault && b.atLevel(command.LevelBounds) {
		b.state.cluster.maxDatabaseBytes = b.defaultDatabaseLimit()
	}
	b.clusterChanged = true
	return Result{}
}

// checkLevel returns an error for a feature level that only a newer release supports, because this release would apply
// its commands differently.
func checkLevel(level uint32) error {
	if level > FeatureLevel {
		return fmt.Errorf("the cluster is at feature level %d, but this release supports only up to %d: %w", level, FeatureLevel, command.ErrUnknown)
	}
	return nil
}

// recordMismatch logs and records a digest mismatch. The caller holds apply.
func (n *Integrity) recordMismatch(d Disagreement) {
	n.env.logger.Error("digest differs from the leader's", "tenant", d.Tenant.String(), "database", uint32(d.Database),
		"stamp", d.Stamp.String(), "ours", d.Ours.String(), "leaders", d.Theirs.String())
	if len(n.disagreements) == maxDisagreements {
		n.disagreements = append(n.disagreements[:0], n.disagreements[1:]...)
	}
	n.disagreements = append(n.disagreements, d)
}

// Disagreements returns the most recent digest mismatches between this node and the leader.
func (n *Integrity) Disagreements() []Disagreement {
	n.env.apply.Lock()
	defer n.env.apply.Unlock()
	return append([]Disagreement(nil), n.disagreements...)
}
