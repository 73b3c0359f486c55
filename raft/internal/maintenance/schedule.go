package maintenance

import (
	"errors"
	"time"

	"github.com/hivellm/nexus/raft/reserve"
)

// Schedule runs the periodic work of a Compactor. It is not safe for concurrent use.
type Schedule struct {
	compactor *Compactor
	reclaimed time.Time // start of the current wait for reclaimEvery
	notBefore time.Time // end of the pause after a failure
}

// NewSchedule returns a schedule that starts now.
func NewSchedule(compactor *Compactor) *Schedule {
	return &Schedule{compactor: compactor, reclaimed: time.Now()}
}

// Tick compacts the log if that is due. It must be called periodically, and blocks while a snapshot is taken.
func (s *Schedule) Tick() {
	s.compactor.config.Holds.Update()
	s.reclaimed = s.compactor.reclaim(s.reclaimed)
	if !time.Now().After(s.notBefore) {
		return
	}
	if err := s.compactor.maintainLog(); err != nil {
		s.compactor.config.Logger.Warn("could not compact the raft log", "error", err.Error())
		s.notBefore = time.Now().Add(compactRetry)
	}
}

// maintainLog compacts the log if that is due.
func (c *Compactor) maintainLog() (err error) {
	err = c.engine.TruncateReleased() // first, because a snapshot may need the room
	if c.due() {
		err = errors.Join(err, c.Compact())
	}
	return err
}

// reclaim requests a snapshot every reclaimEvery while space is scarce, and returns the new start of that interval. The log may hardly
// grow then, so no snapshot would become due, and the last snapshot and the log would retain the data that users delete.
func (c *Compactor) reclaim(last time.Time) time.Time {
	if !c.config.Scarce() || c.config.Disk.State() == reserve.Full {
		return time.Now()
	}
	_, unflushed := c.store.Since()
	if free, _ := c.config.Space(); free < min(unflushed, flushBytes) || time.Since(last) < reclaimEvery {
		return last
	}
	c.Request()
	return time.Now()
}
