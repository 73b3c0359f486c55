package transaction

import (
	"context"

	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/tx"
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
// should that be lost, the transaction expires there.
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

// EndAbandoned sends the queued rollbacks of held transactions to the nodes where they live. It runs until ctx ends.
func (c *Coordinator) EndAbandoned(ctx context.Context) {
	for {
		select {
		case left := <-c.abandoned:
			c.endAbandoned(ctx, left)
		case <-ctx.Done():
			return
		}
	}
}

func (c *Coordinator) endAbandoned(ctx context.Context, left abandoned) {
	ctx, cancel := context.WithTimeout(ctx, leader.Patience)
	defer cancel()
	if left.id.Node == c.node.Self().ID {
		_ = c.host.rollback(ctx, left.principal, left.id)
		return
	}
	_, _ = c.client.send(ctx, left.id.Node, TxHop{Step: StepRollback, ID: left.id.Text}, left.principal, noRows{})
}
