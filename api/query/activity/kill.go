package activity

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/cluster/members"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/databases"
	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/raft/peer"
	"github.com/hivellm/nexus/raft/survey"
	"github.com/hivellm/nexus/tenancy"
)

// killReason says who cancels a query. It pairs the peer method that carries the request with the error that the query returns.
type killReason struct {
	method string
	cause  error
}

var (
	byOperator = killReason{"api.kill", running.ErrKilled}
	byOwnKey   = killReason{"api.terminate", running.ErrTerminated}
)

// Kill cancels a query on any node. The query stops at its next checkpoint. Errors are *apierror.Error.
func (m *Monitor) Kill(ctx context.Context, p tenancy.Principal, id string) error {
	if err := m.gate.Allow(p, tenancy.PermissionQueryAdmin); err != nil {
		return err
	}
	return m.kill(ctx, id, byOperator)
}

func (m *Monitor) kill(ctx context.Context, id string, by killReason) error {
	unknown := apierror.New(apierror.NotFound, "There is no running query %q", id)
	node, digits, ok := strings.Cut(id, ".")
	number, err := strconv.ParseUint(digits, 10, 64)
	if !ok || err != nil {
		return unknown
	}
	if node == m.node.Self().ID {
		if !m.running.Kill(number, by.cause) {
			return unknown
		}
		return nil
	}
	if !slices.ContainsFunc(m.node.Members(ctx), func(m survey.Member) bool { return m.ID == node }) {
		return unknown
	}
	request, err := peer.Marshal(&number)
	if err != nil {
		return m.explainer.Explain(fmt.Errorf("encode a request to kill a query: %w", err))
	}
	ctx, cancel := context.WithTimeout(ctx, members.AskPatience)
	defer cancel()
	answer, err := m.node.Call(ctx, node, by.method, request)
	var found bool
	if err == nil {
		err = peer.Unmarshal(answer, &found)
	}
	switch {
	case err != nil:
		return apierror.New(apierror.NotReady, "The node that runs the query did not reply: the query may or may not have been killed")
	case !found:
		return unknown
	}
	return nil
}

// registerKill registers the peer method that cancels a local query for the given reason.
func (m *Monitor) registerKill(by killReason) {
	m.node.HandleCall(by.method, tenancy.PermissionPeerQuery, func(_ context.Context, _ string, request []byte) ([]byte, error) {
		var number uint64
		if err := peer.Unmarshal(request, &number); err != nil {
			return nil, peer.Refuse(peer.CodeRefused, "malformed request to kill a query: %v", err)
		}
		found := m.running.Kill(number, by.cause)
		return peer.Marshal(&found)
	})
}

// Terminate implements TERMINATE TRANSACTIONS. Of the given ids, it ends the queries and transactions that belong to p's API
// key, on whichever node they run, and returns their ids.
func (m *Monitor) Terminate(ctx context.Context, p tenancy.Principal, ids []string) (ended []string, err error) {
	here := m.node.Self().ID + "."
	others := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return strings.HasPrefix(id, here) })
	if len(others) > 0 {
		ended = m.askLeader(ctx, p, others).Ended
		others = slices.DeleteFunc(others, func(id string) bool { return slices.Contains(ended, id) })
	}
	if len(others) > 0 {
		var more []string
		more, err = m.terminateRemote(ctx, p, others)
		ended = append(ended, more...)
	}
	return append(ended, m.terminateLocal(p.KeyID(), ids)...), err // last, since the calling query may be among them
}

// cancelLead is how far a cancellation may overtake its request, which has come over another connection. A replacement begins later.
const cancelLead = 100 * time.Millisecond

// CancelReplacement terminates the replacements of p's API key whose requests have a CancelID, on whichever node they were sent.
func (m *Monitor) CancelReplacement(ctx context.Context, p tenancy.Principal, cancelID string) error {
	ids := m.cancellable(ctx, p, cancelID)
	if len(ids) == 0 && leader.Sleep(ctx, cancelLead) {
		ids = m.cancellable(ctx, p, cancelID)
	}
	_, err := m.Terminate(ctx, p, ids)
	return err
}

func (m *Monitor) cancellable(ctx context.Context, p tenancy.Principal, cancelID string) (ids []string) {
	for _, q := range m.OfKey(ctx, p) {
		if id, found := q.Metadata.Lookup(databases.CancelKey); found && id.Kind() == value.KindString && id.Str() == cancelID {
			ids = append(ids, q.ID)
		}
	}
	return ids
}

// terminateRemote cancels those queries of p's API key on other nodes that have one of the ids.
func (m *Monitor) terminateRemote(ctx context.Context, p tenancy.Principal, ids []string) (ended []string, err error) {
	answers, missing := members.Everyone(ctx, m.node, methodQueries, nil, func(context.Context) (queryList, error) { return queryList{}, nil })
	for i := range answers {
		for _, q := range answers[i].all() {
			if q.KeyID != p.KeyID() || !slices.Contains(ids, q.ID) {
				continue
			}
			if err := m.kill(ctx, q.ID, byOwnKey); err == nil {
				ended = append(ended, q.ID)
			} else if !admission.IsNotFound(err) {
				return nil, err
			}
		}
	}
	if len(missing) > 0 && len(ended) < len(ids) {
		return nil, apierror.New(apierror.NotReady, "%d of %d queries on other nodes were terminated; the rest may be running on nodes that did not reply", len(ended), len(ids))
	}
	return ended, nil
}

// terminateLocal ends those transactions and queries of an API key on this node that have one of the ids, and returns their ids.
func (m *Monitor) terminateLocal(keyID string, ids []string) (ended []string) {
	chosen := func(number uint64) bool { return slices.Contains(ids, m.queryID(number)) }
	stop := func(query uint64) { m.running.Kill(query, running.ErrTerminated) }
	numbers := m.txs.Terminate(keyID, chosen, stop, running.ErrTerminated)
	for _, q := range m.running.OfKey(keyID) {
		if chosen(q.Number) && !slices.Contains(numbers, q.Number) && m.running.Kill(q.Number, running.ErrTerminated) {
			numbers = append(numbers, q.Number)
		}
	}
	for _, number := range numbers {
		ended = append(ended, m.queryID(number))
	}
	return ended
}
