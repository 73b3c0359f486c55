package fsm

import (
	"errors"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/store"
)

var (
	// ErrReadOnly says that a database rejects writes because no majority of the voters has the same digest for it
	// (R18).
	ErrReadOnly = apierror.Sentinel(apierror.DatabaseUnavailable, "the database is read-only: no majority of the nodes agrees on its contents")
)

// health holds the reasons why this node restricts access to a database. It is local to the node and never affects the
// results or records of Apply. It is immutable; a healthy database has a nil health.
type health struct {
	// damage is the corruption that a load or the scrubber found, or nil.
	damage *damage
	// halted is set if a majority of the voters has a different digest. Reads and writes are rejected.
	halted bool
	// readOnly is set if no majority of the voters agrees on a digest. Writes are rejected.
	readOnly bool
}

// damage describes how a database's records differ from its stored metadata.
type damage struct {
	reason string
	// off is the digest of the records minus the digest in the metadata. It is constant, because each write changes
	// both by the same amount.
	off graph.Digest
}

// unreadableOffset is the digest offset used for records that cannot be read at all. It is non-zero so that the node's digest
// differs from the stored one.
var unreadableOffset = graph.Digest{15: 1}

// damageOf classifies the error of a load or a verification. It returns nil unless the error shows that the records are
// corrupt.
func damageOf(err error) *damage {
	var (
		mismatch *graph.MismatchError
		missing  *graph.NotFoundError
		doubled  *graph.UniqueViolation
		lacking  *graph.MissingPropertyError
	)
	switch {
	case errors.As(err, &mismatch):
		return &damage{reason: err.Error(), off: mismatch.Found.Minus(mismatch.Said)}
	case errors.Is(err, graph.ErrMalformed), errors.Is(err, store.ErrCorrupt), errors.As(err, &missing), errors.As(err, &doubled), errors.As(err, &lacking):
		return &damage{reason: err.Error(), off: unreadableOffset}
	}
	return nil
}

// restrictions returns the database's current access restrictions. The result is never nil.
func (d *database) restrictions() *health {
	if g := d.health.Load(); g != nil {
		return g
	}
	return &health{}
}

// readError returns ErrDamaged if this node must not serve reads of the database, and nil otherwise.
func (d *database) readError() error {
	if g := d.health.Load(); g != nil && (g.damage != nil || g.halted) {
		return ErrDamaged
	}
	return nil
}

// reportedDigest returns the digest that this node reports for the database: the one in meta, plus the offset of any known
// corruption.
func (d *database) reportedDigest(meta graph.Meta) graph.Digest {
	if g := d.health.Load(); g != nil && g.damage != nil {
		return meta.Digest.Plus(g.damage.off)
	}
	return meta.Digest
}

// checkLoadError marks the database as damaged if a load's error shows corruption, and then adds ErrDamaged to the error.
// The caller holds apply.
func (n *Integrity) checkLoadError(d *database, err error) error {
	if err == nil {
		return nil
	}
	found := damageOf(err)
	if found == nil {
		return err
	}
	n.markDamaged(d, found)
	return errors.Join(ErrDamaged, err)
}

// markDamaged marks a database as damaged, which stops its reads, and signals that a repair is needed. The caller holds
// apply.
func (n *Integrity) markDamaged(d *database, found *damage) {
	if d.dropped {
		return
	}
	n.env.logger.Error("a database's records are damaged on this node", "tenant", d.place.tenant.String(),
		"database", d.Name, "found", found.reason)
	next := *d.restrictions()
	next.damage = found
	n.setHealth(d, &next)
	n.signalDamage()
}

// Damaged returns a channel that is signalled when corruption is found in a database, a store file or a snapshot.
// Signals are coalesced.
func (n *Integrity) Damaged() <-chan struct{} { return n.damaged }

func (n *Integrity) signalDamage() {
	select {
	case n.damaged <- struct{}{}:
	default: // a signal is already pending
	}
}

// Integrity detects damaged or diverged databases on this node and restricts access to them (R18). It compares digests
// with other nodes and scrubs stored records. It never affects what Apply writes. Its exported methods are safe for
// concurrent use.
type Integrity struct {
	env environment

	voted    marks
	window   windowCursor
	impaired impaired
	scrub    scrub
	damaged  chan struct{} // buffers one signal that corruption was found
	// disagreements holds the most recent digest mismatches with the leader. It is guarded by the apply lock.
	disagreements []Disagreement
}
