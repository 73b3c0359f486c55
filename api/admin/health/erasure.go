package health

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/tenancy"
)

// methodErase asks a node how far it has erased deleted data, and may ask it to begin.
const methodErase = "api.erase"

// Eraser removes deleted data from this node's disk.
type Eraser interface {
	Status() types.NodeErasure
	// Request begins to erase what the log entries up to an index have deleted.
	Request(index uint64)
}

// WatchErasure includes this node's eraser in checks, metrics and requests.
func (m *Monitor) WatchErasure(e Eraser) { m.eraser.Store(&e) }

// Erasure tells whether all members have erased what this node knows to be deleted. Errors are *apierror.Error.
func (m *Monitor) Erasure(ctx context.Context, p tenancy.Principal) (types.Erasure, error) {
	if err := m.config.Gate.Allow(p, tenancy.PermissionClusterRead); err != nil {
		return types.Erasure{}, err
	}
	return m.askErasers(ctx, eraseCall{Applied: m.config.Machine.Applied()}), nil
}

// Erase makes all members begin to erase what was deleted up to a log index, or until now if that is 0. Errors are *apierror.Error.
func (m *Monitor) Erase(ctx context.Context, p tenancy.Principal, index uint64) (types.Erasure, error) {
	if _, err := m.config.Gate.Registry(ctx, p, tenancy.PermissionClusterWrite); err != nil { // a strong read
		return types.Erasure{}, err
	}
	applied := m.config.Machine.Applied()
	if index > applied {
		return types.Erasure{}, apierror.New(apierror.BadRequest, "index is beyond the end of the log: omit it, or use that of an earlier response")
	}
	return m.askErasers(ctx, eraseCall{Applied: cmp.Or(index, applied), Begin: true}), nil
}

type eraseCall struct {
	Applied uint64
	Begin   bool
}

// erased is the answer to an eraseCall. It travels by field names, so that releases may add to it.
type erased struct {
	NodeID string
	status types.NodeErasure
}

// Extension implements peer.Extended.
func (e *erased) Extension() any { return &e.status }

func (m *Monitor) askErasers(ctx context.Context, call eraseCall) types.Erasure {
	request, _ := peer.Marshal(&call) // numbers always encode
	answers, missing := members.Everyone(ctx, m.config.Node, methodErase, request, func(ctx context.Context) (erased, error) { return m.erase(ctx, call) })
	all := types.Erasure{Done: len(missing) == 0 && len(answers) > 0, Index: call.Applied, Nodes: []types.NodeErasure{}, Missing: append([]string{}, missing...)}
	for _, answer := range answers {
		all.Nodes = append(all.Nodes, answer.status)
		all.Done = all.Done && answer.status.ErasedThrough >= all.Index
	}
	return all
}

func (m *Monitor) serveErase(ctx context.Context, _ string, request []byte) ([]byte, error) {
	var call eraseCall
	if err := peer.Unmarshal(request, &call); err != nil {
		return nil, err
	}
	own, err := m.erase(ctx, call)
	if err != nil {
		return nil, err
	}
	return peer.Marshal(&own)
}

func (m *Monitor) erase(ctx context.Context, call eraseCall) (erased, error) {
	eraser := m.eraser.Load()
	if eraser == nil {
		return erased{}, errors.New("the node is starting")
	}
	ctx, cancel := context.WithTimeout(ctx, members.AskPatience/2)
	defer cancel()
	_ = m.config.Machine.WaitApplied(ctx, call.Applied) // a node that lags reports a lower index
	if call.Begin {
		(*eraser).Request(call.Applied)
	}
	self := m.config.Node.Self()
	status := (*eraser).Status()
	status.ID = self.ID
	status.Name = self.Name
	return erased{self.ID, status}, nil
}

// erasureStatus returns nil until the node has an eraser.
func (m *Monitor) erasureStatus() *types.NodeErasure {
	if eraser := m.eraser.Load(); eraser != nil {
		return new((*eraser).Status())
	}
	return nil
}

func checkErasure(e examination) Finding {
	switch s := e.Erasure; {
	case s == nil:
		return Warning.Because("it is starting").Next("nexus doctor, once it is ready")
	case s.Deadline == nil:
		return OK.Because("no deleted data is on its disk")
	case !s.Overdue:
		return OK.Because("deleted data will be gone by %s", s.Deadline.UTC().Format(time.RFC3339))
	default:
		return Warning.Because("overdue since %s: it waits for %s", s.Deadline.UTC().Format(time.RFC3339), cmp.Or(s.WaitsFor, "the store's compaction")).
			Next("repair what it waits for; it resumes automatically: nexus cluster erase --status")
	}
}
