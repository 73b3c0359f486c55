package command

import (
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/tenancy"
)

// SetPlans replaces the table of plans, if that still has the revision Base. It changes no account: ApplyPlans does.
type SetPlans struct {
	Header
	Base  uint64
	Table tenancy.PlanTable
}

func (*SetPlans) kind() kind { return kindSetPlans }

func (c *SetPlans) fields(f *fields.Codec) {
	f.Uint(&c.Base)
	PlanTable(f, &c.Table)
}

// PlanTable encodes or decodes a table of plans. Commands and the store use the same encoding.
func PlanTable(f *fields.Codec, t *tenancy.PlanTable) {
	f.Uint(&t.Revision)
	fields.List(f, &t.Stored, tenancy.MaxPlans, func(f *fields.Codec, p *tenancy.Plan) { planLimits(f, (*PlanLimits)(p)) })
}

func planLimits(f *fields.Codec, p *PlanLimits) {
	fields.Text(f, &p.Name, tenancy.MaxPlanName)
	fields.Value(f, &p.Limits)
}

// MaxPlanTenants bounds the tenants of an ApplyPlans, and so the time for which it delays other commands.
const MaxPlanTenants = 256

// ApplyPlans gives tenants the limits that their plans have when it is applied.
type ApplyPlans struct {
	Header
	Tenants []tenancy.ID
}

func (*ApplyPlans) kind() kind { return kindApplyPlans }
func (c *ApplyPlans) fields(f *fields.Codec) {
	fields.List(f, &c.Tenants, MaxPlanTenants, TenantNumber)
}

// limitsDerivedKeys reports whether a command about one tenant has a limit that nodes before LevelPlans cannot decode.
func limitsDerivedKeys(c Command) bool {
	switch c := c.(type) {
	case *CreateTenant:
		return !c.Limits.MaxDerivedKeys.Absent()
	case *ChangeTenant:
		return c.Limits != nil && !c.Limits.MaxDerivedKeys.Absent()
	case *AdoptTenant:
		return !c.Account.Limits.MaxDerivedKeys.Absent()
	case *UpdateTenant:
		return !c.Account.Limits.MaxDerivedKeys.Absent()
	}
	return false
}
