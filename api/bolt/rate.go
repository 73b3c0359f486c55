package bolt

import (
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// errForwardAgain means that the tenant has moved while a message waited for a token. It is sent to the tenant's new cell.
var errForwardAgain = errors.New("the message is for another cell")

// turn returns the kind of the next statement. The transaction is nil if there is none.
func (t *explicitTx) turn() ledger.TurnKind {
	switch {
	case t == nil:
		return ledger.TurnAlone
	case t.held.Writes():
		return ledger.TurnAfterWrite
	}
	return ledger.TurnInTransaction
}

// passRate counts the current request against its tenant's rate. Drivers do not retry a statement outside a transaction function, so
// above the rate it waits: within the client's timeout, 0 for none, and until a RESET. It returns when the request got its token.
func (s *session) passRate(turn ledger.TurnKind, timeout time.Duration) (time.Time, error) {
	var waited context.Context
	err := s.current.RateInTurn(turn, func() (context.Context, context.CancelFunc) {
		var done func()
		waited, done = s.beginWait()
		if timeout <= 0 {
			return waited, done
		}
		ctx, cancel := context.WithDeadline(waited, s.current.Started.Add(timeout))
		return ctx, func() { cancel(); done() }
	})
	if waited == nil {
		return s.current.Started, err
	}
	if refused, ok := errors.AsType[*apierror.Error](context.Cause(waited)); ok { // for its memory, or because the server stops
		return time.Time{}, refused
	} else if context.Cause(waited) == running.ErrStopping {
		return time.Time{}, errStopping
	} else if context.Cause(waited) != errWaitOver {
		return time.Time{}, errInterrupted
	}
	if moved := s.enterCell(); moved != nil {
		return time.Time{}, moved
	}
	if err != nil {
		return time.Time{}, err
	}
	return time.Now(), s.renew() // the key may have been revoked meanwhile
}

var errWaitOver = errors.New("the wait for a token is over")

// beginWait returns the context of a wait for a token. Until done, the request does not keep its tenant from moving, and its message
// counts for the tenant and may be evicted.
func (s *session) beginWait() (_ context.Context, done func()) {
	ctx, cancel := context.WithCancelCause(s.watch())
	s.leaveCell()
	reserved := s.uncountedBytes
	if err := s.client.Reserve(reserved); err != nil {
		reserved = 0
		cancel(err)
	}
	s.in.endWait.Store(&cancel)
	unregister := context.AfterFunc(s.server.stopping, func() { cancel(errStopping) })
	return ctx, func() {
		unregister()
		s.in.endWait.Store(nil)
		s.client.Keep(-reserved)
		s.in.work(false)
		cancel(errWaitOver)
	}
}
