package cells

import (
	"context"
	"encoding/hex"
	"errors"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// The code in handover*.go keeps audit records when their node leaves. A node that is being drained sends its own chain, and those that it has
// inherited, to other members. The nodes of a drained cell send theirs to the home.
//
//	handover.go       [Courier.Run]: sends pieces until the heirs have everything, and goes on until the node is gone
//	handoverheir.go   chooses the heir of a chain, and stores its pieces
//
// Invariants: a drain ends only after the records of all its requests have been stored, or no node can take them. A node that is
// leaving inherits nothing. Every call can be repeated. Whether records are missing is decided by the reader, from the heads in the
// replicated log, so nothing here has to be remembered.

// Calls between nodes: store a piece, and send everything to the home now.
const methodInherit, methodFlush = "api.audit_inherit", "api.audit_flush"

const (
	// courierLookEvery is how often a node looks whether it is leaving, and sendEvery how often it sends new records while it is being drained.
	courierLookEvery, sendEvery = 500 * time.Millisecond, 50 * time.Millisecond
	courierPieceTimeout         = 30 * time.Second
	// flushPatience is less than the caller waits, so that a node which needs longer is told from one that is down.
	flushPatience = members.AskPatience * 3 / 4
)

// CourierConfig holds what a courier depends on.
type CourierConfig struct {
	Log     *audit.Log // nil if nothing is recorded
	Node    *raft.Node
	Machine *fsm.StateMachine
	Cells   *Service
	// Requests returns the number of requests in progress.
	Requests func() int64
	// Record writes an event to the log.
	Record func(audit.Record)
	Logger *slog.Logger
}

// Courier sends this node's audit records to their heirs, and takes those of others.
type Courier struct {
	CourierConfig
	// settled counts the rounds in a row that have left nothing to send, on a draining node without requests.
	settled atomic.Int64
	// taking counts the pieces that are being stored.
	taking  atomic.Int64
	flushes chan chan error

	// The rest belongs to Run. progress has the last receipt of each chain.
	to       destination
	progress map[string]receipt
	failing  bool
}

type destination uint8

const (
	nowhere destination = iota
	toMembers
	toHome
)

// NewCourier returns a courier and registers its calls.
func NewCourier(config CourierConfig) *Courier {
	c := &Courier{CourierConfig: config, flushes: make(chan chan error)}
	c.Node.HandleCall(methodInherit, tenancy.PermissionPeerAudit, c.serveInherit)
	c.Node.HandleCall(methodFlush, tenancy.PermissionPeerAudit, c.serveFlush)
	c.Cells.ServeHandover(c.serveCell, c.flushCell)
	return c
}

// Pending reports whether a node that is being drained still has records to hand over. It waits for two rounds, because a request is
// recorded just after it has ended.
func (c *Courier) Pending() bool { return c.Log != nil && c.settled.Load() < 2 }

// Run hands the records over whenever the node or its cell is leaving, until ctx ends.
func (c *Courier) Run(ctx context.Context) {
	for pause := courierLookEvery; c.Log != nil; {
		var reply chan error
		select {
		case <-ctx.Done():
			return
		case reply = <-c.flushes:
		case <-time.After(pause):
		}
		err := c.round(ctx)
		if reply != nil {
			reply <- err
		}
		if err != nil && !c.failing && ctx.Err() == nil && !c.Machine.RemovedMember(c.Node.Self().ID) {
			c.Logger.Warn("the audit records are not handed over yet", "error", err)
		}
		c.failing = err != nil
		pause = courierLookEvery
		if c.to == toMembers && err == nil {
			pause = sendEvery
		}
	}
}

func (c *Courier) round(ctx context.Context) error {
	to, deliver := nowhere, c.deliver
	if members.Draining(c.Node, c.Machine) {
		to = toMembers
	} else if c.Cells.Drained() {
		to, deliver = toHome, c.deliverHome
	}
	if to != c.to {
		c.to = to
		c.progress = map[string]receipt{}
		c.settled.Store(0)
		if to != nowhere { // so no chain is empty
			c.Record(audit.Record{Function: "audit.handover", Outcome: audit.OK, Rows: -1})
		}
	}
	if to == nowhere {
		return nil
	}
	quiet := c.Requests() == 0 && c.taking.Load() == 0
	own, err := c.Log.Own()
	for _, chain := range append(c.Log.Inherited(), own) {
		err = errors.Join(err, c.send(ctx, chain, deliver))
	}
	if err == nil && quiet && to == toMembers {
		c.settled.Add(1)
	} else if err != nil {
		c.settled.Store(0)
	}
	return err
}

// send brings the heir of a chain up to date. What no node can take, or this one cannot read, is given up.
func (c *Courier) send(ctx context.Context, chain audit.Chain, deliver func(context.Context, parcel) (receipt, error)) error {
	r := c.progress[chain.NodeID]
	for refusals := 0; r.Next <= chain.Last; {
		p := parcel{Heir: r.Heir, Piece: audit.Piece{NodeID: chain.NodeID}}
		var err error
		if r.Heir != "" {
			p.Piece, _, err = chain.Piece(r.Next)
			if len(p.Piece.Lines) == 0 {
				return c.giveUp(chain, errors.Join(errors.New("they cannot be read"), err))
			}
		}
		calling, cancel := context.WithTimeout(ctx, courierPieceTimeout)
		r, err = deliver(calling, p)
		cancel()
		c.progress[chain.NodeID] = r
		if err != nil {
			return err
		}
		if r.Heir == "" {
			refusals++
			if p.Heir == "" || refusals > maxRefusals {
				return c.giveUp(chain, errors.New("no node can take them"))
			}
		}
	}
	return nil
}

// maxRefusals is how many heirs may refuse a chain after they have offered to take it.
const maxRefusals = 3

func (c *Courier) giveUp(chain audit.Chain, cause error) error {
	c.Logger.Error("audit records are not handed over, and pages will name the gap", "node", chain.Node, "error", cause)
	c.progress[chain.NodeID] = receipt{Next: ^uint64(0)}
	return nil
}

// flushed is a node's answer to methodFlush.
type flushed struct {
	Head command.AuditHead
	Done bool
}

// flush waits for a round that begins now.
func (c *Courier) flush(ctx context.Context) (flushed, error) {
	if c.Log == nil {
		return flushed{Done: true}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, flushPatience)
	defer cancel()
	head := c.Log.Head()
	reply := make(chan error, 1)
	f := flushed{Head: command.AuditHead{NodeID: c.Node.Self().ID, Seq: head.Seq}}
	_, _ = hex.Decode(f.Head.Hash[:], []byte(head.Hash)) // the log has written it
	select {
	case c.flushes <- reply:
	case <-ctx.Done():
	}
	select {
	case err := <-reply:
		f.Done = err == nil && c.Cells.Drained()
	case <-ctx.Done():
	}
	return f, nil
}

func (c *Courier) serveFlush(ctx context.Context, _ string, _ []byte) ([]byte, error) {
	f, err := c.flush(ctx)
	if err != nil {
		return nil, err
	}
	return peer.Marshal(&f)
}

// flushCell has all nodes of a cell that is about to be removed send their last records. The heads include those of nodes that are
// down or gone, so that the home can name what it lacks.
func (c *Courier) flushCell(ctx context.Context) AuditState {
	answers, _ := members.Everyone(ctx, c.Node, methodFlush, nil, c.flush)
	state := AuditState{Heads: slices.Clone(c.Machine.AuditHeads())}
	for _, a := range answers {
		state.Pending = state.Pending || !a.Done
		if a.Head.Seq > 0 {
			state.Heads = append(slices.DeleteFunc(state.Heads, func(h command.AuditHead) bool { return h.NodeID == a.Head.NodeID }), a.Head)
		}
	}
	return state
}
