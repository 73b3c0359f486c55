package bolt

import (
	"context"
	"time"
)

// passRate counts the current request against its tenant's rate. Drivers do not retry a statement outside a transaction function, so
// above the rate it waits: within timeout, 0 for the tenant's limit, and until a RESET.
func (s *session) passRate(timeout time.Duration) error {
	var waited context.Context
	err := s.current.RatePaced(timeout, s.tx != nil && s.tx.held.Writes(), func() context.Context {
		if waited == nil {
			waited = s.watch()
		}
		return waited
	})
	if waited == nil {
		return err
	}
	s.in.work(false)
	switch {
	case context.Cause(waited) == errInterrupted:
		return errInterrupted
	case err != nil:
		return err
	}
	return s.renew() // the key may have been revoked meanwhile
}
