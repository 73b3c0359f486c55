package attribution

import (
	"time"

	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// The fields that the audit log shows of each kind of record, under their names in the HTTP interface.

func tenantFields(t *fsm.ChangedTenant) fields {
	a := t.Account
	f := fields{"name": a.Name, "status": a.Status, "plan": a.Plan, "cypher": a.Cypher.String(), "isolation": a.Isolation.String()}
	setUnlessZero(f, "user_id", a.UserID)
	setUnlessZero(f, "max_database_bytes", a.MaxDatabaseBytes)
	f.setLimits("limits.", a.EnforcedLimits())
	f.setLimits("overrides.", a.Explicit)
	f.setLimits("operator.limits.", a.Operator.Limits)
	setUnlessZero(f, "operator.plan", a.Operator.Plan)
	if t.Residence.Phase != tenancy.PhaseResident {
		f["move.phase"] = t.Residence.Phase.String()
	}
	setUnlessZero(f, "move.to", t.Residence.Wish)
	return f
}

func databaseFields(t *fsm.ChangedTenant, name string) fields {
	if number, exists := t.Databases[name]; exists {
		return fields{"number": number}
	}
	return nil
}

func restoreFields(t *fsm.ChangedTenant, id uint32) fields {
	switch retained, exists := t.Restores[id]; {
	case retained:
		return fields{"state": "retained"}
	case exists:
		return fields{"state": "prepared"}
	}
	return nil
}

// keyFields leaves out a scope, attributes and the name of a derived key: tenants name their own users there.
func keyFields(k *tenancy.KeyRecord) fields {
	f := fields{"role": k.Role, "kind": k.Kind, "allowed_functions": k.AllowedFunctions}
	if k.Narrowing.Parent == "" {
		f["name"] = k.Name
	}
	setUnlessZero(f, "hub_key_id", k.Narrowing.HubID)
	setUnlessZero(f, "parent_key_id", k.Narrowing.Parent)
	setUnlessZero(f, "scoped", k.Narrowing.Binding.Scope() != "")
	setUnlessZero(f, "data_role", k.Narrowing.Binding.Restriction().Role())
	if databases := k.Narrowing.Binding.Databases(); len(databases) > 0 {
		f["databases"] = databases
	}
	f.setTime("expires_at", k.ExpiresAtMs)
	f.setTime("revoked_at", k.RevokedAtMs)
	f.setTime("grace_until", k.GraceUntilMs)
	return f
}

func planFields(p *tenancy.Plan) fields {
	f := fields{"name": p.Name}
	f.setLimits("limits.", p.Limits)
	return f
}

func cellFields(c *tenancy.Cell) fields {
	return fields{
		"state": c.State, "labels": append([]string{}, c.Labels...), "dedicated": c.Dedicated, "capacity_bytes": c.CapacityBytes, "cluster_id": c.ClusterID,
	}
}

func memberFields(m *fsm.ChangedMember) fields {
	return fields{"draining": m.Draining, "removed": m.Removed}
}

func clusterFields(c *fsm.ChangedCluster) fields {
	f := fields{"feature_level": c.FeatureLevel, "expiry_paused": c.ExpiryPaused}
	setUnlessZero(f, "max_database_bytes", c.MaxDatabaseBytes)
	if c.MaxDatabaseBytes == tenancy.MaxLimit {
		f["max_database_bytes"] = tenancy.NoLimit()
	}
	setUnlessZero(f, "service", c.Service)
	f.setTime("time", c.TimeMs)
	return f
}

func setUnlessZero[T comparable](f fields, name string, value T) {
	if value != *new(T) {
		f[name] = value
	}
}

func (f fields) setTime(name string, ms int64) {
	if ms != 0 {
		f[name] = time.UnixMilli(ms).UTC().Format("2006-01-02T15:04:05.000Z")
	}
}

func (f fields) setLimits(prefix string, limits tenancy.Limits) {
	for name, limit := range limits.All() {
		f[prefix+name] = limit
	}
}
