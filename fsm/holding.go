package fsm

import (
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

// Holding describes a tenant whose data a cell owns, for its move. That includes the retained data of a deleted user.
type Holding struct {
	Account tenancy.Account
	// User is nil unless HiveHub has reported the tenant's user. DeletedMs is when it reported the user as deleted, or 0.
	User      *command.ArrivingUser
	DeletedMs int64
	// The sizes of the live databases: together, of the largest, and together in memory. Bytes includes what copies have replaced.
	Bytes, LargestBytes, MemoryBytes uint64
	// ReplacedMemoryBytes is the memory of what copies have replaced. The target of a move loads that beside the live databases.
	ReplacedMemoryBytes uint64
	// Restores says that the tenant has databases of a restore in place.
	Restores     bool
	NextDatabase uint32
}

// Holding returns false if another cell owns the tenant, or its data was dropped. The account and the user are of one log index.
func (m *StateMachine) Holding(id tenancy.ID) (Holding, bool) {
	now := m.published.Load()
	t, ok := now.registry.tenants.Get(id.Number())
	if !ok || t.dropped() || !t.phase().Owns() {
		return Holding{}, false
	}
	h := Holding{Account: *t.account, Restores: t.restoreSets() > 0, NextDatabase: t.nextDatabase}
	if user, known := now.hub.users.Get(t.account.UserID); known {
		h.User = &command.ArrivingUser{Row: user.row, CheckedMs: user.checkedMs}
		h.DeletedMs = user.deletedMs
	}
	for _, d := range t.databases {
		if v := d.published.Load(); t.isLive(d) {
			h.Bytes += v.meta.Bytes
			h.LargestBytes = max(h.LargestBytes, v.meta.Bytes)
			h.MemoryBytes += v.memoryBytes
		} else if set := t.setOf(d.Number); set.Copy && set.Retained() {
			h.Bytes += v.meta.Bytes
			h.ReplacedMemoryBytes += v.memoryBytes
		}
	}
	return h, true
}

// Retained counts the deleted users whose data the cluster still keeps.
func (h Hub) Retained() int { return h.now().hub.deleted.Len() }

// MaxTenantBytes returns the size in memory to which one tenant may grow on this node.
func (r *GraphCache) MaxTenantBytes() uint64 { return r.budgetBytes / 8 * growthShare }

// readable reports whether a tenant's databases can be looked up. Those of a deleted user can only while a move copies them,
// and those of an import only by number.
func (t *tenant) readable() bool {
	return t.account.Status != tenancy.StatusDeleted || t.phase() == tenancy.PhaseLeaving || t.phase() == tenancy.PhaseFenced || t.importing()
}
