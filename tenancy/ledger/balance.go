package ledger

// Balance is the unspent monthly quota that a node holds for one tenant. Requests are in the upper 32 bits and writes
// in the lower, so that a write can take one of each in a single compare-and-swap.
type Balance uint64

// BalanceOf packs request and write units into a Balance, capping each at MaxBalance.
func BalanceOf(u Units) Balance {
	return Balance(min(u.Requests, MaxBalance)<<32 | min(u.Writes, MaxBalance))
}

// Units unpacks the balance into request and write units.
func (r Balance) Units() Units { return Units{uint64(r >> 32), uint64(r & 0xffff_ffff)} }

// Add returns the balance plus newly granted units. A node never holds more than MaxBalance of a kind, so the sum is
// not truncated.
func (r Balance) Add(u Units) Balance { return BalanceOf(r.Units().plus(u)) }

// QuotaCheck checks requests against a node's balance of monthly quota. It holds which of the tenant's units are
// limited, and until when the node may spend them.
type QuotaCheck struct {
	// Requests and Writes report whether that kind of unit has a monthly limit. Unlimited kinds need no grant, but are
	// still counted.
	Requests, Writes bool
	// EndsNs is when the node's lease expires, on its monotonic clock.
	EndsNs int64
}

// Spend takes one request unit from the balance r, and one write unit if write is set. It returns the next balance, the
// units taken and the verdict. The caller stores the balance with compare-and-swap, and reloads and retries if the swap
// fails. Before the request runs, the caller must count it as spent, and only then count the units as drawn. Spend
// reads no clock, takes no lock and does not allocate.
func (m QuotaCheck) Spend(r Balance, write bool, now int64) (next Balance, drawn Units, verdict Verdict) {
	var need Balance
	if m.Requests {
		if r>>32 == 0 {
			return r, Units{}, NoRequestUnits
		}
		need += 1 << 32
		drawn.Requests = 1
	}
	if write && m.Writes {
		if r&0xffff_ffff == 0 {
			return r, Units{}, NoWriteUnits
		}
		need++
		drawn.Writes = 1
	}
	if need != 0 && now >= m.EndsNs {
		return r, Units{}, LeaseExpired
	}
	return r - need, drawn, Admitted
}
