package api_test

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/bulk"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/query/transaction"
	"github.com/hivellm/nexus/api/transfer/export"
	"github.com/hivellm/nexus/api/transfer/step"
)

// stallReads restarts a node, so that its tenants are cold, on a disk whose reads then wait until resume is called.
func stallReads(t *testing.T, n *apitest.Node, key string) (resume func()) {
	var stalled atomic.Bool
	resumed := make(chan struct{})
	n.Stop(t)
	n.Store = n.Store.WithFS(errorfs.Wrap(vfs.Default, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if op.Kind == errorfs.OpFileReadAt && stalled.Load() {
			<-resumed
		}
		return nil
	})))
	n.Restart(t)
	apitest.Authenticate(t, n, key)
	stalled.Store(true)
	resume = sync.OnceFunc(func() { close(resumed) })
	t.Cleanup(resume)
	return resume
}

func TestColdTenant_RequestsEndWhileItLoads(t *testing.T) {
	c := apitest.Start(t, 1)
	n := c.Nodes[0]
	account, key := c.Tenant(t, "cold")
	write(t, n, key, 2)
	resume := stallReads(t, n, key)
	p, s := apitest.Authenticate(t, n, key), n.Service
	alone := func(text string) func(context.Context, time.Duration) error {
		return func(ctx context.Context, limit time.Duration) error {
			_, err := s.Cypher(ctx, statement.Request{Principal: p, Query: text, Timeout: limit}, &answer{})
			return err
		}
	}
	held := func(text string) func(context.Context, time.Duration) error {
		return func(ctx context.Context, limit time.Duration) error {
			tx, err := s.Transactions().Hold(ctx, p, transaction.TxSpec{})
			if err == nil {
				defer func() { _ = tx.Rollback(ctx) }()
				_, err = tx.Cypher(ctx, statement.Request{Query: text, Timeout: limit}, &answer{})
			}
			return err
		}
	}
	const short = 30 * time.Millisecond
	requests := map[string]func(context.Context, time.Duration) error{
		"a read": alone(countAll), "a write": alone("CREATE (:Text)"), "batches": alone("CALL () { CREATE (:Text) } IN TRANSACTIONS"),
		"a read in a transaction": held(countAll), "a write in a transaction": held("CREATE (:Text)"),
	}
	for name, request := range requests {
		ctx, cancel := patient()
		wantSaid(t, name, request(ctx, short), apierror.QueryLimitExceeded, apierror.LimitTimeout)
		if ctx.Err() != nil {
			t.Fatalf("%s has ignored its time limit", name)
		}
		cancel()
	}
	requests["a transaction over HTTP"] = func(ctx context.Context, _ time.Duration) error {
		_, err := s.Transactions().Begin(ctx, p, transaction.TxSpec{})
		return err
	}
	requests["an import"] = func(ctx context.Context, _ time.Duration) error {
		_, err := s.Transfers().ImportStep(ctx, bulk.Transfer{Principal: p}, step.Step{Data: new(step.Builder).Data(nil)})
		return err
	}
	requests["an export"] = func(ctx context.Context, _ time.Duration) error {
		_, err := s.Transfers().Export(ctx, bulk.Transfer{Principal: p}, export.Export{}, io.Discard)
		return err
	}
	for name, request := range requests {
		ctx, cancel := context.WithTimeout(t.Context(), short)
		if err := request(ctx, 0); err == nil || code(err) == apierror.Internal {
			t.Errorf("%s that its client has left: got %v", name, err)
		}
		cancel()
	}
	if n.Machine.Residency().Resident(account.ID, 0) {
		t.Fatal("the load was not held up")
	}
	resume()
	if got := must(t, n, key, countAll).text(); got != "[1000]" {
		t.Errorf("after the load: got %s nodes, want 1000", got)
	}
}
