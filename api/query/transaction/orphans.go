package transaction

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/tx"
)

// A held transaction lives on the leader, but only a connection at another node can end it. If that node dies, or its rollback or
// the response to its first step is lost, the transaction would keep its locks until its idle limit. So the leader asks each node with
// open transactions whether it still has their claims, and rolls back those that it has not, or all if the node stays silent.
//
// Being wrong about a silent node costs a retry: the transaction has left the table, so its commit finds nothing and is refused. A
// commit that has begun is never disturbed. A forwarded write that waits for a lock ends with its node too.

const (
	// askEvery and maxSilence add up to the time for which the transactions of a dead node keep their locks.
	askEvery   = time.Second
	maxSilence = 5 * time.Second
)

var (
	errNodeStops  = apierror.New(apierror.Conflict, "The transaction was rolled back because the node of its connection is stopping or has ended it. Nothing was applied: begin again")
	errNodeSilent = apierror.New(apierror.Conflict, "The transaction was rolled back because the leader could not reach the node of its connection: begin again")
)

// origin says where the client of a held transaction or a forwarded write is.
type origin struct {
	node  string
	claim claim
}

// remoteWork is a held transaction, or a forwarded write that waits for a lock.
type remoteWork struct {
	origin
	open  func() bool
	abort func(error)
}

// holder is a node whose clients have work on this one.
type holder struct {
	work        []remoteWork // some may have ended since the last round
	asking      bool
	silentSince time.Time // zero if it has answered last; belongs to the goroutine that asks
}

// orphans ends the held transactions that no connection holds. It is safe for concurrent use.
type orphans struct {
	self   string
	own    *claims
	leader *leader.Leader
	txs    *tx.Table

	mu      sync.Mutex // guards holders, and their work and asking
	holders map[string]*holder
}

// addTransaction notes a held transaction that has begun on this node.
func (o *orphans) addTransaction(id tx.ID, from origin) {
	o.add(remoteWork{from, func() bool { return o.txs.IsOpen(id) }, func(err error) { o.txs.Abort(id, err) }})
}

func (o *orphans) add(w remoteWork) {
	o.mu.Lock()
	defer o.mu.Unlock()
	h := o.holders[w.node]
	if h == nil {
		h = new(holder)
		o.holders[w.node] = h
	}
	h.work = append(h.work, w)
}

// watch asks the holders until ctx ends. One that is silent does not delay the others.
func (o *orphans) watch(ctx context.Context) {
	var asking sync.WaitGroup
	defer asking.Wait()
	tick := time.NewTicker(askEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		o.mu.Lock()
		for node, h := range o.holders {
			h.work = slices.DeleteFunc(h.work, func(w remoteWork) bool { return !w.open() })
			switch {
			case h.asking:
			case len(h.work) == 0:
				delete(o.holders, node)
			default:
				h.asking = true
				open := slices.Clone(h.work)
				asking.Go(func() { o.check(ctx, node, h, open) })
			}
		}
		o.mu.Unlock()
	}
}

// check asks a node about its open work, and rolls back the orphans.
func (o *orphans) check(ctx context.Context, node string, h *holder, open []remoteWork) {
	if h.silentSince.IsZero() {
		h.silentSince = time.Now()
	}
	deadline := h.silentSince.Add(maxSilence)
	gone, answered := o.ask(ctx, node, open, deadline)
	dead := !answered && ctx.Err() == nil && !time.Now().Before(deadline)
	slices.Sort(gone)
	for _, w := range open {
		if _, released := slices.BinarySearch(gone, w.claim); released && w.claim != 0 {
			w.abort(errNodeStops)
		} else if dead {
			w.abort(errNodeSilent)
		}
	}
	if answered || dead {
		h.silentSince = time.Time{}
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	h.asking = false
}

// ask returns the claims that a node has given up.
func (o *orphans) ask(ctx context.Context, node string, open []remoteWork, deadline time.Time) (gone []claim, answered bool) {
	asked := make([]claim, len(open))
	for i, c := range open {
		asked[i] = c.claim
	}
	if node == o.self {
		return o.own.released(asked), true
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if err := o.leader.Ask(ctx, node, methodClaims, asked, &gone); err != nil {
		return nil, false
	}
	return gone, true
}
