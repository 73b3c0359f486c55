package fsm

import (
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// The record of a tenant from before feature level 24 follows from its account, its stamped status and the directory. It is derived
// when it is read, and stored with its first change or exchange. So raising the level costs nothing, and old backups open unchanged.

// converted returns the record that a cluster's other state stands for.
func (r *roster) converted(id tenancy.ID) tenancy.Record {
	record := tenancy.Record{Tenant: id}
	stamp := r.status(id)
	t, known := r.tenants.Get(id.Number())
	if known {
		record.Identity = tenancy.IdentityOf(t.account)
	}
	owned := known && r.hasData(id) && t.phase().Owns()
	p := r.placement(id)
	switch {
	case owned:
		record.Complete = !r.cells.Unconfirmed && r.level >= command.LevelIdentities
		record.Add(NameFact(id, t.account.Name, r.knownAtMs(id)))
		if stamp.Status == "" || !r.cells.Unconfirmed {
			stamp = r.presentStamp(t, stamp)
		}
	case record.Identity != "":
		record.Add(NameFact(id, t.account.Name, 1))
	}
	if !owned || p.Epoch > t.residenceOrZero().Epoch {
		facts, err := readFacts(r.sys, id)
		r.note(err)
		if facts.Name != "" {
			name := NameFact(id, facts.Name, max(2, p.RevisionMs))
			name.Ended = name.Ended || !slices.Contains(p.Routes, name.ID)
			record.Add(name)
		}
	}
	if stamp.Status != "" {
		operator, hub := holdsOfStamp(stamp)
		record.Add(operator, hub)
	}
	return record
}

// knownAtMs returns the last time at which an account was certainly current. A restored single cluster may be a home that has
// forgotten its cells.
func (r *roster) knownAtMs(id tenancy.ID) int64 {
	if r.cells.Unconfirmed || !r.cells.Member() && id.Number() < r.history.FirstTenant {
		return max(2, r.history.RevisionMs)
	}
	return max(2, r.nowMs)
}

// NameFact returns the fact that a tenant has had a name at a time. For a substitute it is the ended name that this stands for.
func NameFact(id tenancy.ID, name string, atMs int64) tenancy.Fact {
	own := withoutSubstitute(id, name)
	return tenancy.Fact{Kind: tenancy.FactName, ID: tenancy.RouteOfName(own), Name: own, AtMs: atMs, Ended: own != name}
}

// presentStamp returns a stamp with the status that an account has.
func (r *roster) presentStamp(t *tenant, stamp command.TenantStatus) command.TenantStatus {
	if stamp.Status == t.account.Status || stamp.Status == "" && t.account.Status == tenancy.StatusActive {
		return stamp
	}
	stamp.Status, stamp.HubStatus = t.account.Status, r.hubStatus(t.account)
	stamp.Epoch = max(stamp.Epoch, t.residenceOrZero().Epoch)
	stamp.RevisionMs++
	return stamp
}

func holdsOfStamp(stamp command.TenantStatus) (operator, hub tenancy.Fact) {
	byOperator := stamp.Status == tenancy.StatusSuspended && !stamp.ByHub()
	operator = tenancy.Fact{Kind: tenancy.FactSuspension, Epoch: stamp.Epoch, AtMs: stamp.RevisionMs, Ended: !byOperator}
	hub = tenancy.Fact{Kind: tenancy.FactHubSuspension, Epoch: stamp.Epoch, AtMs: stamp.RevisionMs, Ended: !stamp.ByHub()}
	return operator, hub
}

// keepEarlierRecord precedes a publication by which a cell below command.LevelIdentities renames or deletes a tenant.
func (b *directoryBatch) keepEarlierRecord(p *Placement) {
	if record := b.readRecord(p.Tenant); !record.Complete && len(p.Routes) > 0 && p.HasData() {
		b.putRecord(record.Merged(tenancy.Record{Keys: p.Routes[1:]}))
	}
}
