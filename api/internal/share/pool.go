package share

import (
	"sync"

	"github.com/hivellm/nexus/tenancy"
)

// Pool counts what each tenant holds of a resource. It is safe for concurrent use.
type Pool struct {
	mu                       sync.Mutex // guards all below
	total, alone, guaranteed int64
	used                     int64
	held                     map[tenancy.ID]int64 // only tenants that hold something
}

// NewPool returns a pool of total units. A tenant may take alone of them if no other holds any, and guaranteed whatever the
// others hold.
func NewPool(total, alone, guaranteed int64) *Pool {
	return &Pool{total: total, alone: alone, guaranteed: guaranteed, held: map[tenancy.ID]int64{}}
}

// Resize replaces the first two arguments of NewPool. Tenants keep what they hold.
func (p *Pool) Resize(total, alone int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.total, p.alone = total, alone
}

// Take counts n more units for a tenant, unless that would exceed its share. With n = 0 it only checks the share.
func (p *Pool) Take(tenant tenancy.ID, n int64) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	own, free := p.held[tenant]+n, p.total-p.used-n
	if own > p.guaranteed && own*(p.total-p.alone) > free*p.alone {
		return false
	}
	p.add(tenant, n)
	return true
}

// Add counts n units that are in use already, or returns units if n is negative.
func (p *Pool) Add(tenant tenancy.ID, n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.add(tenant, n)
}

// add needs mu.
func (p *Pool) add(tenant tenancy.ID, n int64) {
	p.used += n
	if own := p.held[tenant] + n; own != 0 {
		p.held[tenant] = own
	} else {
		delete(p.held, tenant)
	}
}

// Used returns what all tenants hold.
func (p *Pool) Used() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.used
}
