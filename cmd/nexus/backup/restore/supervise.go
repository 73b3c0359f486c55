package restore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft/files"
)

// This file ends a command whose work cannot end by itself, and removes its temporary files.
//
// Two things block work for good. The store retries a failed write forever, and even closing it waits for that write. And a
// read of a pipe or a terminal does not notice that its context has ended. In both cases [Supervise] abandons the work, so it is
// only for a process that exits afterwards.
//
// Invariant: abandoned work publishes nothing, if it publishes through [Supervisor.Commit]. For the files that it had open,
// being abandoned is a crash.
//
// It must never know what a command does.

const (
	// SupervisorGrace is how long work may take to return after its context has ended.
	SupervisorGrace = 2 * time.Second
	// maxRemovals bounds the attempts to remove a directory in which abandoned work may still create files.
	maxRemovals = 5
)

// Supervisor watches one piece of work. It is safe for concurrent use. Except for Fail, its methods may be called on nil,
// which stands for work that nobody supervises.
type Supervisor struct {
	// Store is what StoreOptions starts from. It may be set before the first call of that.
	Store fsm.StoreOptions

	ctx     context.Context
	abandon chan error // holds the first failure

	mu        sync.Mutex
	abandoned error    // guarded by mu
	temporary []string // guarded by mu
}

type contextKey struct{}

// SupervisorFrom returns the supervisor of a context that Supervise has made, or else nil.
func SupervisorFrom(ctx context.Context) *Supervisor {
	s, _ := ctx.Value(contextKey{}).(*Supervisor)
	return s
}

// Supervise runs work and returns its error. It returns without the work if that calls Fail, or outlives ctx by SupervisorGrace.
func Supervise(ctx context.Context, work func(context.Context) error) error {
	s := &Supervisor{ctx: ctx, abandon: make(chan error, 1)}
	done := make(chan error, 1)
	go func() { done <- work(context.WithValue(ctx, contextKey{}, s)) }() // it ends with the process at the latest
	var overdue <-chan time.Time
	for ended := ctx.Done(); ; {
		select {
		case err := <-done:
			return err
		case err := <-s.abandon:
			return s.cleanUp(err)
		case <-ended:
			ended = nil
			overdue = time.After(SupervisorGrace)
		case <-overdue:
			return s.cleanUp(context.Cause(ctx))
		}
	}
}

func (s *Supervisor) cleanUp(cause error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.abandoned = cause
	for _, path := range s.temporary {
		err := os.RemoveAll(path)
		for attempt := 1; err != nil && attempt < maxRemovals; attempt++ {
			err = os.RemoveAll(path)
		}
		cause = errors.Join(cause, err)
	}
	return cause
}

// Fail makes Supervise return err. It never returns, so that a failed write is neither retried nor followed by another.
func (s *Supervisor) Fail(err error) {
	select {
	case s.abandon <- err:
	default: // an earlier failure is reported
	}
	select {}
}

// DiskFull is Fail for a write below dir that found no room.
func (s *Supervisor) DiskFull(dir string) { s.Fail(fmt.Errorf("write to %s: %w", dir, syscall.ENOSPC)) }

// StoreOptions returns the options for a store in dir, with which a write that fails calls Fail.
func (s *Supervisor) StoreOptions(dir string) fsm.StoreOptions {
	if s == nil {
		return fsm.StoreOptions{}
	}
	options := s.Store.Through(files.System{}.With(func(call files.Call, run func() error) error {
		err := run()
		if errors.Is(err, syscall.ENOSPC) && call.Op != files.Allocate { // Pebble goes on without an allocation, and panics after some other calls
			s.DiskFull(dir)
		}
		return err
	}))
	options.Failed = s.Fail
	return options
}

// Err returns why the work should stop, or nil.
func (s *Supervisor) Err() error {
	if s == nil {
		return nil
	}
	return context.Cause(s.ctx)
}

// Temporary names a file or directory to remove if the work is abandoned. Otherwise removing it is up to the work.
func (s *Supervisor) Temporary(path string) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.temporary = append(s.temporary, path)
}

// Commit runs publish, which moves temporary files into place, unless the work should stop. The work is not abandoned
// meanwhile, so publish must not use a store.
func (s *Supervisor) Commit(publish func() error) error {
	if s == nil {
		return publish()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.abandoned != nil {
		return s.abandoned
	}
	if err := s.Err(); err != nil {
		return err
	}
	return publish()
}
