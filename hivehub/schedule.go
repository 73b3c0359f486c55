package hivehub

import (
	"cmp"
	"fmt"
	"sync/atomic"
	"time"
)

// Intervals say how often the hub is called, and how old its data may become. Zero values mean the defaults.
type Intervals struct {
	Poll, UsageEvery time.Duration
	Windows          Windows
}

// Schedule holds intervals that can change while a node runs. It is safe for concurrent use.
type Schedule struct{ current atomic.Pointer[scheduled] }

type scheduled struct {
	Intervals
	replaced chan struct{}
}

// Set replaces the intervals. If they are invalid it changes nothing and returns ErrConfiguration.
func (s *Schedule) Set(i Intervals) error {
	if i.Poll < 0 || i.UsageEvery < 0 {
		return fmt.Errorf("%w: an interval must not be negative", ErrConfiguration)
	}
	i.Poll = cmp.Or(i.Poll, DefaultPoll)
	i.UsageEvery = cmp.Or(i.UsageEvery, DefaultUsageEvery)
	i.Windows = Windows{Fresh: cmp.Or(i.Windows.Fresh, DefaultFresh), Stale: cmp.Or(i.Windows.Stale, DefaultStale)}
	if err := i.Windows.Check(); err != nil {
		return err
	}
	if old := s.current.Load(); old != nil && old.Intervals == i {
		return nil
	}
	if old := s.current.Swap(&scheduled{i, make(chan struct{})}); old != nil {
		close(old.replaced)
	}
	return nil
}

// Get returns the intervals, with their defaults. Set must have succeeded before.
func (s *Schedule) Get() Intervals { return s.current.Load().Intervals }

// Watch is like Get, and also returns a channel that is closed when the intervals change.
func (s *Schedule) Watch() (Intervals, <-chan struct{}) {
	current := s.current.Load()
	return current.Intervals, current.replaced
}
