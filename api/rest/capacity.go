package rest

import (
	"context"
	"net"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/tenancy"
)

// What the clients of a server share. docs/SECURITY.md has the table.
const (
	maxConnections = 16_384
	// maxInFlight bounds the tenants' requests that are served at once, and so the memory of small bodies. Operators have their own.
	maxInFlight, maxOperatorsInFlight = 2048, 256
	// maxUnverified bounds HiveHub's events whose body, and so their signature, has not arrived.
	maxUnverified = 32
)

var errConnectionClosed = refusal.New(refusal.Overloaded, "connections: this node has closed the connection, because it has too many")

// accepted notes a new connection. Tenants' requests never occupy all connections, so there is always one that can make way.
func (s *Server) accepted(ctx context.Context, conn net.Conn) context.Context {
	most := maxConnections
	if s.config.Descriptors != nil {
		most = min(most, s.config.Descriptors.Available())
	}
	requests := int64(min(maxInFlight, most*3/4))
	s.tenantsInFlight.Resize(requests, requests*3/4)
	return s.connections.Add(ctx, conn, most)
}

// slots counts requests up to its capacity.
type slots chan struct{}

func (s slots) take() error {
	select {
	case s <- struct{}{}:
		return nil
	default:
		return refusal.New(refusal.Overloaded, "requests: this node is already serving %d", cap(s))
	}
}

func (s slots) release() { <-s }

// takeSlot counts a request as being served, until releaseSlot.
func (s *Server) takeSlot(p tenancy.Principal) error {
	if p.Operator() {
		return s.operatorsInFlight.take()
	}
	if !s.tenantsInFlight.Take(p.Tenant(), 1) {
		return refusal.New(refusal.Overloaded, "requests: the tenant has used up its share of those that this node serves at once")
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
