package maintenance

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	hraft "github.com/hashicorp/raft"

	"github.com/hivellm/nexus/raft/internal/engine"
	"github.com/hivellm/nexus/raft/logstore"
	"github.com/hivellm/nexus/raft/protocol"
	"github.com/hivellm/nexus/raft/reserve"
	"github.com/hivellm/nexus/raft/retention"
)

const (
	// compactBytes and compactEntries trigger a snapshot (R26).
	compactBytes   = 64 << 20
	compactEntries = 8192
	// overdueFactor is the multiple of these from which a missing snapshot is reported as a fault.
	overdueFactor = 4
	// trailingBytes is roughly how much log is kept behind a snapshot, for followers that lag slightly.
	trailingBytes = 64 << 20
	// shortTrailingBytes is the same while space is scarce.
	shortTrailingBytes = 8 << 20
	// minTrailing and maxTrailing bound the same as a number of entries.
	minTrailing = 128
	maxTrailing = 1 << 16
	// compactRetry is the pause after a failed snapshot.
	compactRetry = 10 * time.Second
	// reclaimEvery is the time between snapshots while space is scarce; flushBytes is about the most that one snapshot writes.
	reclaimEvery = 15 * time.Second
	flushBytes   = 16 << 20
)

// CompactorConfig holds the settings of a Compactor. The fields are documented in raft.Config.
type CompactorConfig struct {
	Space           func() (freeBytes, totalBytes uint64) // as last measured
	Disk            interface{ State() reserve.State }
	Scarce          func() bool // see reserve.Reserve.Scarce
	SnapshotEntries uint64
	Logger          *slog.Logger
	Holds           *retention.Holds
	// SlowestApplied returns the lowest applied index of the other members that replicate the log.
	SlowestApplied func() uint64
}

// Compactor takes snapshots and truncates the log. It is safe for concurrent use.
type Compactor struct {
	config CompactorConfig
	life   *protocol.Lifetime
	store  *logstore.Log
	engine *engine.Engine

	requested atomic.Bool // take a snapshot regardless of the size of the log
}

// NewCompactor returns a compactor. Only a Schedule makes it work by itself.
func NewCompactor(config CompactorConfig, life *protocol.Lifetime, store *logstore.Log, engine *engine.Engine) *Compactor {
	return &Compactor{config: config, life: life, store: store, engine: engine}
}

// Compact takes a snapshot now and deletes all but about 64 MiB of the log behind it, and what readers hold.
func (c *Compactor) Compact() error {
	c.config.Holds.Update()
	if err := c.adaptTrailing(); err != nil {
		return err
	}
	asked := c.requested.Swap(false)
	err := c.life.Await(c.engine.Raft().Snapshot())
	if err != nil && asked {
		c.requested.Store(true)
	}
	switch {
	case errors.Is(err, hraft.ErrNothingNewToSnapshot):
		return nil
	case err != nil:
		return fmt.Errorf("snapshot: %w", err)
	}
	c.store.Snapshotted(c.engine.LastOwnSnapshot())
	return nil
}

// Request asks for a snapshot soon, regardless of the size of the log. It is needed after the machine's store has been replaced,
// because the existing snapshot is one of the old store.
func (c *Compactor) Request() { c.requested.Store(true) }

// SinceSnapshot returns the size of the log after the last snapshot, and whether the next snapshot is long overdue.
func (c *Compactor) SinceSnapshot() (sizeBytes uint64, overdue bool) {
	entries, sizeBytes := c.store.Since()
	return sizeBytes, entries >= overdueFactor*compactEntries || sizeBytes >= overdueFactor*compactBytes
}

// Backlog returns how far an archive of raft.Config.Archives is behind.
func (c *Compactor) Backlog(archive string) retention.Status {
	status := c.config.Holds.Status(archive)
	status.Slowing = status.Slowing && c.leads()
	return status
}

// Retained returns the size of the log that is kept only for members and archives, and whether this node slows writers for them.
func (c *Compactor) Retained() (sizeBytes int64, slowing bool) {
	sizeBytes, slowing = c.config.Holds.Retained()
	return sizeBytes, slowing && c.leads()
}

func (c *Compactor) leads() bool {
	_, elected := c.engine.Elected()
	return elected
}

func (c *Compactor) due() bool {
	if c.leads() && c.engine.LacksSnapshotEntry() {
		return true
	}
	entries, sizeBytes := c.store.Since()
	return entries >= cmp.Or(c.config.SnapshotEntries, compactEntries) || sizeBytes >= compactBytes || c.requested.Load() || c.crowded()
}

// adaptTrailing converts trailingBytes into a number of entries, using the mean size of those since the last snapshot.
func (c *Compactor) adaptTrailing() error {
	entries, sizeBytes := c.store.Since()
	if entries == 0 {
		return nil
	}
	settings := c.engine.Raft().ReloadableConfig()
	settings.TrailingLogs = cmp.Or(c.config.SnapshotEntries, trailingEntries(entries, sizeBytes))
	if c.config.Scarce() {
		// A member that fell off the log would need room for a snapshot, and its disk is likely as short.
		last := c.engine.Raft().LastIndex()
		needed := last - min(last, c.config.SlowestApplied()) + 1
		least := min(protocol.MaxAppendEntries, 1+shortTrailingBytes*entries/max(1, sizeBytes))
		settings.TrailingLogs = max(least, min(needed, settings.TrailingLogs))
	}
	if err := c.engine.Raft().ReloadConfig(settings); err != nil {
		return fmt.Errorf("set trailing logs: %w", err)
	}
	return nil
}

func trailingEntries(entries, sizeBytes uint64) uint64 {
	mean := max(1, sizeBytes/max(1, entries))
	return min(max(trailingBytes/mean, minTrailing), maxTrailing)
}
