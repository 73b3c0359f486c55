package cells

import (
	"context"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/raft/peer"
)

// parcel has a piece for an heir. Without an heir, it asks for one.
type parcel struct {
	Heir  string
	Piece audit.Piece
}

// receipt names the heir of a chain, "" if there is none, and the sequence number that it needs next.
type receipt struct {
	Heir      string
	Next      uint64
	RoomBytes int64
}

// deliver passes a parcel to its heir in this cluster.
func (c *Courier) deliver(ctx context.Context, p parcel) (r receipt, err error) {
	encoded, err := peer.Marshal(&p)
	switch {
	case err != nil:
		return r, err
	case p.Heir == "":
		return c.chooseHeir(ctx, p, encoded)
	case p.Heir == c.Node.Self().ID:
		return c.take(p)
	}
	if encoded, err = c.Node.Call(ctx, p.Heir, methodInherit, encoded); err != nil {
		return r, err
	}
	return r, peer.Unmarshal(encoded, &r)
}

// chooseHeir prefers the member that has most of the chain, and then the one with the most room.
func (c *Courier) chooseHeir(ctx context.Context, p parcel, encoded []byte) (best receipt, _ error) {
	offers, silent := members.Everyone(ctx, c.Node, methodInherit, encoded, func(context.Context) (receipt, error) { return c.take(p) })
	for _, r := range offers {
		if r.Heir != "" && (best.Heir == "" || r.Next > best.Next || r.Next == best.Next && r.RoomBytes > best.RoomBytes) {
			best = r
		}
	}
	if best.Heir == "" && len(silent) > 0 {
		return best, fmt.Errorf("%s does not answer", silent[0])
	}
	return best, nil
}

// take stores a piece on this node, or says whether it would.
func (c *Courier) take(p parcel) (receipt, error) {
	c.taking.Add(1) // before the check, so that the sender sees either this or the piece
	defer c.taking.Add(-1)
	self := c.Node.Self().ID
	if c.Log == nil || members.Draining(c.Node, c.Machine) || p.Piece.NodeID == self || c.Node.DiskState().Short() {
		return receipt{}, nil
	}
	r := receipt{Heir: self, RoomBytes: c.Log.InheritedRoom()}
	if p.Heir == "" {
		for _, chain := range c.Log.Inherited() {
			if chain.NodeID == p.Piece.NodeID {
				r.Next = chain.Last + 1
			}
		}
		return r, nil
	}
	next, err := c.Log.Inherit(p.Piece)
	if errors.Is(err, audit.ErrNoRoom) {
		return receipt{}, nil
	}
	r.Next = next
	return r, err
}

func (c *Courier) serveInherit(_ context.Context, _ string, encoded []byte) ([]byte, error) {
	return courierAnswer(encoded, c.take)
}

// serveCell answers a node of a drained cell.
func (c *Courier) serveCell(ctx context.Context, encoded Message) (Message, error) {
	return courierAnswer(encoded, func(p parcel) (receipt, error) { return c.deliver(ctx, p) })
}

func courierAnswer(encoded []byte, handle func(parcel) (receipt, error)) ([]byte, error) {
	var p parcel
	if err := peer.Unmarshal(encoded, &p); err != nil {
		return nil, err
	}
	r, err := handle(p)
	if err != nil {
		return nil, err
	}
	return peer.Marshal(&r)
}

// deliverHome is deliver for a node of a drained cell.
func (c *Courier) deliverHome(ctx context.Context, p parcel) (r receipt, err error) {
	encoded, err := peer.Marshal(&p)
	if err == nil {
		encoded, err = c.Cells.SendAuditHome(ctx, encoded)
	}
	if err != nil {
		return r, err
	}
	return r, peer.Unmarshal(encoded, &r)
}
