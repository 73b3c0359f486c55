package rest

import (
	"context"
	"net"
	"sync"
	"sync/atomic"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// What the clients of a server share. docs/SECURITY.md has the table.
const (
	maxConnections = 16_384
	// maxInFlight bounds the tenants' requests that are served at once, and so the memory of small bodies. Operators have their own.
	maxInFlight, maxOperatorsInFlight = 2048, 256
	// maxWaiting bounds the requests that wait for changes, and maxWaitingOfTenant the share of one tenant, or of all operators.
	maxWaiting, maxWaitingOfTenant = 4096, 64
	// maxSpareConnections bounds the connections that neither kind of request may occupy, which are for operators and newcomers.
	maxSpareConnections = 2 * maxOperatorsInFlight
	// maxUnverified bounds HiveHub's events whose body, and so their signature, has not arrived.
	maxUnverified = 32
)

var errConnectionClosed = apierror.New(apierror.Overloaded, "connections: this node has closed the connection, because it has too many")

// accepted notes a new connection. Tenants' requests never occupy all connections, so there is always one that can make way.
func (s *Server) accepted(ctx context.Context, conn net.Conn) context.Context {
	most := maxConnections
	if s.config.Descriptors != nil {
		most = min(most, s.config.Descriptors.Available())
	}
	requests := int64(min(maxInFlight, most*3/4))
	s.tenantsInFlight.Resize(requests, requests*3/4)
	s.waiting.most.Store(min(maxWaiting, int64(most-min(most/8, maxSpareConnections))-requests))
	return s.connections.Add(ctx, conn, most)
}

// slots counts requests up to its capacity.
type slots chan struct{}

func (s slots) take() error {
	select {
	case s <- struct{}{}:
		return nil
	default:
		return apierror.New(apierror.Overloaded, "requests: this node is already serving %d", cap(s))
	}
}

func (s slots) release() { <-s }

// takeSlot counts a request as being served, until releaseSlot.
func (s *Server) takeSlot(p tenancy.Principal) error {
	if p.Operator() {
		return s.operatorsInFlight.take()
	}
	if !s.tenantsInFlight.Take(p.Tenant(), 1) {
		return apierror.New(apierror.Overloaded, "requests: the tenant has used up its share of those that this node serves at once")
	}
	err := s.inFlight.take()
	if err != nil {
		s.tenantsInFlight.Add(p.Tenant(), -1)
	}
	return err
}

func (s *Server) releaseSlot(p tenancy.Principal) {
	if p.Operator() {
		s.operatorsInFlight.release()
		return
	}
	s.inFlight.release()
	s.tenantsInFlight.Add(p.Tenant(), -1)
}

// waitingRequests counts the requests that wait for changes, here or in another cell.
type waitingRequests struct {
	most atomic.Int64

	mu       sync.Mutex // guards the next fields
	count    int64
	byTenant map[tenancy.ID]int // without zeros
}

// take counts a request until release is called. Operators have the zero id, and no tenant takes their places.
func (w *waitingRequests) take(id tenancy.ID) (release func(), err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	most := w.most.Load()
	share := maxWaitingOfTenant
	if !id.IsZero() { // few tenants must not take all places of a node that is short of descriptors
		share = max(1, int(most)*maxWaitingOfTenant/maxWaiting)
	}
	switch {
	case w.byTenant[id] >= share:
		return nil, apierror.New(apierror.Overloaded, "waiting: %d requests of this caller already wait for changes on this node", share)
	case w.count >= most && !id.IsZero():
		return nil, apierror.New(apierror.Overloaded, "waiting: %d requests already wait for changes on this node", most)
	}
	w.count++
	w.byTenant[id]++
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.count--
		w.byTenant[id]--
		if w.byTenant[id] == 0 {
			delete(w.byTenant, id)
		}
	}, nil
}

func (s *Server) releaseSlotOf(c *call) {
	if c.releaseWaiting != nil {
		c.releaseWaiting()
	} else {
		s.releaseSlot(c.principal)
	}
}

// beginWait exchanges the places of a request that begins to wait, so that it delays neither other requests nor a move.
func (s *Server) beginWait(c *call) (err error) {
	if c.releaseWaiting, err = s.waiting.take(c.principal.Tenant()); err == nil {
		s.releaseSlot(c.principal)
		leaveHold(c.echo)
	}
	return err
}
