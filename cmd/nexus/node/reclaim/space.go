package reclaim

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/reserve"
)

const (
	// pinnedShare is the part of the spare disk space that the snapshot may pin, and leastPinnedBytes what it always may.
	pinnedShare      = 4
	leastPinnedBytes = 256 << 10
	// measureEvery is the time between two measurements, and measureBusyEvery that while a compaction writes.
	measureEvery     = time.Second
	measureBusyEvery = 100 * time.Millisecond
)

// Space keeps the room that a node needs to get smaller. It is safe for concurrent use.
type Space struct {
	disk       *reserve.Reserve
	logger     *slog.Logger
	reclaimer  atomic.Pointer[fsm.Reclaimer] // nil until the machine is open
	compacting chan struct{}
}

// NewSpace returns a Space for a machine that is yet to be opened.
func NewSpace(disk *reserve.Reserve, logger *slog.Logger) *Space {
	return &Space{disk: disk, logger: logger, compacting: make(chan struct{}, 1)}
}

// Attach must be called once the machine is open, before Run.
func (s *Space) Attach(machine *fsm.StateMachine) { s.reclaimer.Store(machine.Reclaimer()) }

// Room is the store's option of that name.
func (s *Space) Room() bool {
	select {
	case s.compacting <- struct{}{}:
	default:
	}
	return s.disk.AllowsCompaction()
}

// Release is for a writer that has found the disk full.
func (s *Space) Release() {
	if r := s.reclaimer.Load(); r != nil {
		if err := r.ReleaseSnapshot(); err != nil {
			s.logger.Warn("could not free the tables that the snapshot pins", "error", err)
		}
	}
}

// Run works until the context ends.
func (s *Space) Run(ctx context.Context) {
	for failing := false; ; {
		err := s.step()
		if err != nil && !failing {
			s.logger.Warn("could not renew the snapshot to free disk space", "error", err)
		}
		failing = err != nil
		select {
		case <-ctx.Done():
			return
		case <-time.After(measureEvery):
		case <-s.compacting:
			select {
			case <-ctx.Done():
				return
			case <-time.After(measureBusyEvery):
			}
		}
	}
}

func (s *Space) step() error {
	r := s.reclaimer.Load()
	pinnedBytes, neededBytes, err := r.Measure()
	if err != nil {
		return err
	}
	s.disk.SetCompactionBytes(neededBytes)
	if pinnedBytes <= uint64(max(s.disk.SpareBytes()/pinnedShare, leastPinnedBytes)) {
		return nil
	}
	return r.RenewSnapshot()
}
