package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

// LedgerTick updates the quota ledger with the usage that nodes reported and the allowances that they are granted next.
// Its result lists the rejected items as a []*ledger.RefusedError.
type LedgerTick struct {
	Header
	// Tick is never nil.
	Tick *ledger.Tick
	// Resident lists tenants that the leader has in memory, in ascending order, at most MaxResident. Nil means unknown
	// (R22).
	Resident []tenancy.ID
}

func (*LedgerTick) kind() kind { return kindLedgerTick }

func (c *LedgerTick) fields(f *fields.Codec) {
	if f.Reading() {
		c.Tick = &ledger.Tick{}
	} else if c.Tick == nil {
		f.Fail(&fields.BoundError{Reason: "a ledger tick without a step"})
		return
	}
	fields.Encoded(f, c.Tick, MaxBytes, ledger.EncodeTick, ledger.DecodeTick)
	fields.List(f, &c.Resident, MaxResident, TenantNumber)
}
