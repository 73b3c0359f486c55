package transaction

import (
	"context"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/txn/tx"
	"github.com/hivellm/nexus/tenancy"
)

// maxAbandoned bounds the queue of EndAbandoned. When it is full, the connection sends the rollback itself.
const maxAbandoned = 1024

// abandoned is a held transaction that its client has ended, but that is still open on the leader.
type abandoned struct {
	principal tenancy.Principal
	id        tx.ID
}

// abandon rolls back a held transaction, or ends one that changed nothing. If it lives on another node, the rollback is queued;
// should that be lost, the transaction ends with its claim.
func (c *Coordinator) abandon(p tenancy.Principal, id tx.ID) {
	left := abandoned{p, id}
	if id.Node != c.node.Self().ID {
		select {
		case c.abandoned <- left:
			return
		default:
		}
	}
	c.endAbandoned(context.Background(), left)
}

// lastRollbacksTimeout is how long a node that stops goes on sending its queued rollbacks.
const lastRollbacksTimeout = 2 * time.Second

// EndAbandoned ends the held transactions that their connections have left: it sends the queued rollbacks to the nodes where they
// live, and rolls back the orphans that live here. It runs until ctx has ended and the queue is empty.
func (c *Coordinator) EndAbandoned(ctx context.Context) {
	sending, giveUp := context.WithCancel(context.WithoutCancel(ctx))
	var watching sync.WaitGroup
	defer watching.Wait()
	defer giveUp()
	watching.Go(func() {
		defer giveUp()
		c.host.orphans.watch(ctx)
		select {
		case <-sending.Done():
		case <-time.After(lastRollbacksTimeout):
		}
	})
	for sending.Err() == nil && (ctx.Err() == nil || len(c.abandoned) > 0) {
		select {
		case left := <-c.abandoned:
			c.endAbandoned(sending, left)
		case <-ctx.Done():
		}
	}
}

// Disown has the leader roll back the transactions of this node's connections, within about a second, and refuses new ones. Steps that
// wait for locks then get a conflict. It is for a node that stops.
func (c *Coordinator) Disown() { c.claims.disown() }

func (c *Coordinator) endAbandoned(ctx context.Context, left abandoned) {
	ctx, cancel := context.WithTimeout(ctx, leader.Patience)
	defer cancel()
	if left.id.Node == c.node.Self().ID {
		_ = c.host.rollback(ctx, left.principal, left.id)
		return
	}
	_, _ = c.client.sendInTerm(ctx, left.id.Node, left.id.Term, TxHop{Step: StepRollback, ID: left.id.Text}, left.principal, noRows{}, nil)
}
