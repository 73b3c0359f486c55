package fsm

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/fsm/command"
)

// clusterBatch applies the commands that concern the whole cluster, and forks its history.
type clusterBatch struct {
	*batchContext
	tenants   *tenantBatch
	keys      *keyBatch
	parts     *partBatch
	quotas    *quotaBatch
	cells     *cellBatch
	ledger    *ledgerBatch
	billing   *billingBatch
	members   *memberBatch
	audit     *auditBatch
	offers    *Offers
	integrity *Integrity
	committed committedState

	changed bool
}

func (b *clusterBatch) startTerm(c *command.TermStart) Result {
	b.state.clock.term = c.Term
	b.state.clock.termIndex = b.entry
	b.offers.drop()
	b.parts.abortAll()
	return Result{}
}

func (b *clusterBatch) initialize(c *command.ClusterInit) Result {
	switch {
	case c.ClusterID == "":
		return Result{Err: &command.InvalidError{Err: errors.New("the cluster id is missing")}}
	case b.state.cluster.id == c.ClusterID:
		return Result{} // a duplicate, from a leader that had not yet applied the first one
	case b.state.cluster.id != "":
		return Result{Err: ErrClusterExists}
	}
	b.must(checkLevel(c.FeatureLevel))
	key := c.OperatorKey
	if err := b.keys.set(&key); err != nil {
		return Result{Err: err}
	}
	b.state.cluster = clusterRecord{
		id: c.ClusterID, epoch: c.Epoch, featureLevel: c.FeatureLevel, maxDatabaseBytes: c.MaxDatabaseBytes,
	}
	if c.MaxDatabaseBytes == 0 {
		b.state.cluster.maxDatabaseBytes = b.quotas.defaultDatabaseLimit()
	}
	b.changed = true
	return Result{}
}

func (b *clusterBatch) raiseFeatureLevel(c *command.RaiseFeatureLevel) Result {
	if c.Level <= b.state.cluster.featureLevel {
		return Result{}
	}
	b.must(checkLevel(c.Level))
	wasDefault := !b.atLevel(command.LevelBounds) && b.quotas.maxDatabaseBytes() == DefaultMaxDatabaseBytes
	if !b.atLevel(command.LevelBounds) && c.Level >= command.LevelBounds {
		b.billing.leaveInheritedSeries()
	}
	hadIdentities := b.atLevel(command.LevelIdentities)
	keptStatuses := b.atLevel(command.LevelLastingRevocations)
	b.state.cluster.featureLevel = c.Level
	if !keptStatuses && b.atLevel(command.LevelLastingRevocations) {
		b.cells.stampFirstStatuses()
	}
	if !hadIdentities {
		b.cells.imports.directory.markAllStranded()
	}
	if wasDefault && b.atLevel(command.LevelBounds) {
		b.state.cluster.maxDatabaseBytes = b.quotas.defaultDatabaseLimit()
	}
	b.changed = true
	return Result{}
}

// checkLevel returns an error for a feature level that only a newer release supports, because this release would apply
// its commands differently.
func checkLevel(level uint32) error {
	if level > command.FeatureLevel {
		return fmt.Errorf("the cluster is at feature level %d, but this release supports only up to %d: %w", level, command.FeatureLevel, command.ErrUnknown)
	}
	return nil
}
