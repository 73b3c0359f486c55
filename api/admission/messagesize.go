package admission

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// This file decides how large a request may be, alike for HTTP, Bolt and RPC.
//
// It must not read requests or reserve their memory: a frontend charges each piece to a running.Load before it allocates it.

const (
	// usualBytes is the default of http.max_body_bytes. Every tenant may send as much, unless the setting is given.
	usualBytes = 16 << 20
	// ceilingBytes leaves room in a call between cells, which has at most 1 GiB.
	ceilingBytes = 1000 << 20
	// copies is how often a node holds a request that it forwards: as it has arrived, decoded, encoded, and in transit.
	copies = 4
)

// SizeLimit is the largest size of a request.
type SizeLimit struct {
	Bytes int64
	// name says where it comes from, and remedy how to raise it.
	name, remedy string
}

// Refusal returns the error for a larger request.
func (l SizeLimit) Refusal() *apierror.Error {
	return apierror.New(apierror.PayloadTooLarge, "The request is larger than this server accepts, %d bytes (%s): send the rows in several requests%s",
		l.Bytes, l.name, l.remedy)
}

// SizeLimitOfNode returns the limit of a node whose queries may hold so much memory together.
func SizeLimitOfNode(queryMemoryBytes int64) SizeLimit {
	if queryMemoryBytes/copies > ceilingBytes {
		return SizeLimit{ceilingBytes, "the most for any plan", ""}
	}
	return SizeLimit{queryMemoryBytes / copies, "a quarter of the node's memory for queries", ", or have memory.budget raised"}
}

// SizePolicy gives the limits of one node.
type SizePolicy struct {
	Machine *fsm.StateMachine
	Node    SizeLimit
	// ByPlan is true unless http.max_body_bytes is given.
	ByPlan bool
}

// Of returns the limit for an authenticated tenant, or for the operator, at a frontend with a configured limit. It is never below
// that one. The plan of another cell's tenant is left to that cell.
func (p SizePolicy) Of(tenant tenancy.ID, configuredBytes int64) SizeLimit {
	configured := SizeLimit{configuredBytes, "http.max_body_bytes", ", or have that setting raised"}
	if !p.ByPlan || configuredBytes != usualBytes || tenant.IsZero() {
		return configured
	}
	limit, registry := p.Node, p.Machine.Registry()
	if account, known := registry.Account(tenant); known && registry.CheckOwned(tenant) == nil {
		if bytes, limited := account.Limits.MaxQueryMemoryBytes.Number(); limited && bytes < uint64(limit.Bytes) {
			limit = SizeLimit{int64(bytes), apierror.LimitMemory, ", or have that limit of the tenant raised"}
		}
	}
	if limit.Bytes <= configuredBytes {
		return configured
	}
	return limit
}
