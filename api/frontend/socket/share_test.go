package socket

import (
	"testing"

	"github.com/hivellm/nexus/tenancy"
)

func TestPool_LeavesARemainderForTheNextTenant(t *testing.T) {
	p := NewFairShare(20_000, 5000, 1)
	var taken []int64
	for number := range uint64(20) {
		n := int64(0)
		for p.Take(tenancy.IDFromNumber(number+1), 1) {
			n++
		}
		taken = append(taken, n)
	}
	if taken[0] != 5000 || taken[1] != 3750 || taken[19] < 20 || p.Used() >= 20_000 {
		t.Errorf("the tenants got %v", taken)
	}
	for i, n := range taken {
		p.Add(tenancy.IDFromNumber(uint64(i+1)), -n)
	}
	if p.Used() != 0 || len(p.held) != 0 {
		t.Errorf("%d units of %d tenants are left", p.Used(), len(p.held))
	}
}

func TestPool_GrantsTheGuaranteeWhenItIsFull(t *testing.T) {
	p := NewFairShare(100, 50, 10)
	large, small := tenancy.IDFromNumber(1), tenancy.IDFromNumber(2)
	p.Add(large, 120)
	if p.Take(large, 0) || !p.Take(small, 10) || p.Take(small, 1) {
		t.Errorf("the tenants hold %v", p.held)
	}
}
