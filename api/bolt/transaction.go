package bolt

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// endTimeout is how long the end of an abandoned transaction may take. It expires by itself later.
const endTimeout = 5 * time.Second

// explicitTx is the session's open transaction.
type explicitTx struct {
	held     *transaction.HeldTx
	database string
	metadata *value.Map
	ends     time.Time // by the client's own limit; zero for none
	filter   notificationFilter
	// prepaid means that its next statement does not count against the rate, since BEGIN has.
	prepaid bool
	// epoch is that of its tenant when it began.
	epoch uint64
}

// bytes estimates what the transaction keeps on its connection; 0 for nil.
func (t *explicitTx) bytes() int64 {
	if t == nil {
		return 0
	}
	return transactionBytes + value.MapOf(t.metadata).Spread() + t.held.Bytes()
}

// mayHoldLocks reports whether it has a write that is not committed; false for nil.
func (t *explicitTx) mayHoldLocks() bool { return t != nil && t.held.Writes() }

// left returns the time until the client's own limit; 0 if there is none.
func (t *explicitTx) left() time.Duration {
	if t.ends.IsZero() {
		return 0
	}
	return max(time.Millisecond, time.Until(t.ends))
}

// errTimedOut ends a transaction whose client's own limit has passed.
var errTimedOut = &failure{codeTimedOut, "The transaction took longer than its tx_timeout and was rolled back"}

func (t *explicitTx) timedOut() bool {
	return !t.ends.IsZero() && time.Now().After(t.ends) && (!t.held.Committed() || t.held.Writes())
}

func (s *session) begin(f []value.Value) error {
	options, err := statementOptionsOf(f[0])
	if err != nil {
		return err
	}
	s.current.Parent = lifecycle.TraceParentFromMetadata(options.metadata)
	s.current.Operation = "BEGIN"
	s.current.Trace(s.context)
	if err := s.renew(); err != nil {
		return err
	}
	defer s.countTraffic()
	service := s.server.config.Service
	leave, err := s.current.Enter()
	if err != nil {
		return err
	}
	defer leave()
	turn := ledger.TurnBegin
	if options.readOnly {
		turn = ledger.TurnBeginReadOnly
	}
	began, err := s.passRate(turn, options.timeout)
	if err != nil {
		return err
	}
	if err := s.client.Reserve(0); err != nil {
		return err
	}
	newest, err := service.NewestBookmark(s.principal.Tenant(), options.bookmarks)
	if err != nil {
		return err
	}
	opened := &explicitTx{database: s.named(options.database), metadata: options.metadata, filter: options.filter.over(s.filter), prepaid: true, epoch: s.epoch}
	idle := tx.MaxIdle
	if options.timeout > 0 { // the locks of a silent client end with that time
		opened.ends = began.Add(options.timeout)
		idle = min(idle, options.timeout)
	}
	err = s.during(func(ctx context.Context) (err error) {
		opened.held, err = service.Transactions().Hold(ctx, s.principal, transaction.TxSpec{
			Database: options.database, ReadOnly: options.readOnly, Bookmark: newest, Idle: idle,
		})
		return err
	})
	if err != nil {
		return err
	}
	s.tx, s.stage = opened, inTx
	answer := &fields{}
	if s.version.atLeast(5, 8) {
		answer.text("db", opened.database)
	}
	return s.succeed(answer)
}

var errCommitAbandoned = apierror.New(apierror.UnknownOutcome, "This node stopped before it learned the outcome of the commit")

func (s *session) commit([]value.Value) error {
	s.results.drop()
	ending := s.tx
	if ending.timedOut() {
		return errTimedOut
	}
	s.tx, s.stage = nil, ready
	s.current.Operation = "COMMIT"
	var done transaction.TxCommit
	err := s.during(func(ctx context.Context) (err error) {
		defer context.AfterFunc(ctx, ending.held.Disown)()
		done, err = ending.held.Commit(s.current.Trace(s.patience)) // a client that goes away does not end a commit that has begun
		return err
	})
	s.usage.active = true
	if err != nil && s.patience.Err() != nil {
		return errCommitAbandoned
	} else if err != nil {
		s.tx = ending // so that fail sees whether it has committed batches
		return err
	}
	answer := &fields{}
	if done.Bookmark != "" {
		answer.text("bookmark", done.Bookmark)
	}
	return s.succeed(answer)
}

func (s *session) rollback([]value.Value) error {
	s.results.drop()
	s.endTx()
	s.stage = ready
	return s.succeed(&fields{})
}

// endTx rolls the open transaction back, if there is one.
func (s *session) endTx() {
	if s.tx == nil {
		return
	}
	held := s.tx.held
	s.tx = nil
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.context), endTimeout)
	defer cancel()
	if err := held.Rollback(ctx); err != nil && apierror.CodeOf(err) != apierror.NotFound {
		s.server.config.Logger.Debug("a transaction was not rolled back, and expires", "connection", s.id, "error", err)
	}
}
