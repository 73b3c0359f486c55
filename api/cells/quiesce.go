package cells

import (
	"context"
	"time"

	"github.com/hivellm/nexus/api/apierror"
)

const (
	// maxHolds is how often requests are held in vain, holdAgainAfter apart, before the fence comes anyway. The writes that
	// still run then fail without an effect. Batched writes cannot, so the fence never comes while one runs.
	maxHolds       = 10
	holdAgainAfter = time.Second
	// A move waits for batched writes for maxBatchWait. If they overlap, new ones are refused after barBatchesAfter.
	barBatchesAfter, maxBatchWait = 10 * time.Second, time.Hour
)

// hold returns when the target has nearly all writes and no request of the tenant runs, apart from long reads. since is when the
// requests began to wait.
func (a *attempt) hold(ctx context.Context) (since time.Time, err error) {
	for tries := 1; ; tries++ {
		if err := a.awaitBatches(ctx, tries >= maxHolds); err != nil {
			return since, err
		}
		a.job.enter(stageSwitching, "")
		since = time.Now()
		if a.nodes.hold(ctx, a.to.Tenant) || tries >= maxHolds {
			if _, busy := a.nodes.awaitBatches(ctx, a.to.Tenant, true); !busy { // one may have begun before the hold
				return since, nil
			}
		}
		a.nodes.release(ctx, a.to.Tenant)
		if !pause(ctx, holdAgainAfter, nil) {
			return since, ctx.Err()
		}
	}
}

// awaitBatches keeps the target current until no batched write of the tenant runs. It holds no other request. With bar, no such
// write begins meanwhile, or soon after.
func (a *attempt) awaitBatches(ctx context.Context, bar bool) error {
	for began := time.Now(); time.Since(began) < maxBatchWait; {
		if err := a.catchUp(ctx); err != nil {
			return err
		}
		oldest, busy := a.nodes.awaitBatches(ctx, a.to.Tenant, bar)
		if !busy || ctx.Err() != nil {
			return ctx.Err()
		}
		waited := time.Since(began)
		bar = bar || waited > barBatchesAfter && oldest < waited-holdAgainAfter // those that ran at first have ended
		a.job.freeSlot()
		a.job.enter(stageSwitching, "A write in batches, an import or a usage report of the tenant runs, and the move waits for its end")
	}
	return apierror.New(apierror.BadRequest, "A write in batches or an import of the tenant has not ended within %v", maxBatchWait)
}
