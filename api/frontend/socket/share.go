package socket

import (
	"sync"

	"github.com/hivellm/nexus/tenancy"
)

// This file divides a resource of a node, such as its connections, among tenants without knowing how many there are.
//
// A tenant may hold a fixed multiple of what is still free. So one tenant alone can use much, and each further one that
// takes all it can leaves a remainder for the next.
//
// It knows nothing of what the resource is, and never waits.

// FairShare counts what each tenant holds of a resource. It is safe for concurrent use.
type FairShare struct {
	mu                       sync.Mutex // guards all below
	total, alone, guaranteed int64
	used                     int64
	held                     map[tenancy.ID]int64 // only tenants that hold something
}

// NewFairShare returns a pool of total units. A tenant may take alone of them if no other holds any, and guaranteed whatever the
// others hold.
func NewFairShare(total, alone, guaranteed int64) *FairShare {
	return &FairShare{total: total, alone: alone, guaranteed: guaranteed, held: map[tenancy.ID]int64{}}
}

// Resize replaces the first two arguments of NewFairShare. Tenants keep what they hold.
func (p *FairShare) Resize(total, alone int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.total, p.alone = total, alone
}

// Take counts n more units for a tenant, unless that would exceed its share. With n = 0 it only checks the share.
func (p *FairShare) Take(tenant tenancy.ID, n int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	own := p.held[tenant] + n
	free := p.total - p.used - n
	if own > p.guaranteed && own*(p.total-p.alone) > free*p.alone {
		return false
	}
	p.add(tenant, n)
	return true
}

// Add counts n units that are in use already, or returns units if n is negative.
func (p *FairShare) Add(tenant tenancy.ID, n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.add(tenant, n)
}

// add needs mu.
func (p *FairShare) add(tenant tenancy.ID, n int64) {
	p.used += n
	if own := p.held[tenant] + n; own != 0 {
		p.held[tenant] = own
	} else {
		delete(p.held, tenant)
	}
}

// Used returns what all tenants hold.
func (p *FairShare) Used() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.used
}
