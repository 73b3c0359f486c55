package keys

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/cells"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/raft"
	"github.com/hivellm/nexus/tenancy"
)

// Config holds what an Admin depends on. All fields but Control are required.
type Config struct {
	Machine *fsm.StateMachine
	Node    *raft.Node
	Leader  *leader.Leader
	Gate    *admission.Gate
	Cells   *cells.Admin
	Placer  *cells.Placer
	Control *control.Plane // nil if no hub is configured
	// Audited returns an error while the use of a permission cannot be recorded. Record writes to the audit log.
	Audited func(tenancy.Permission) error
	Record  func(audit.Record)
}

// Admin serves requests about API keys on any node. It is safe for concurrent use.
type Admin struct {
	config Config
	// operatorKeys is held while an operator's key is revoked, so that two revocations cannot each count on the other's key.
	operatorKeys sync.Mutex

	create operation.Operation[Spec, Issued]
	order  operation.Operation[hubOrder, Issued]
	rotate operation.Operation[Rotation, Issued]
	derive operation.Operation[DerivedSpec, Issued]

	revoke, forceRevoke, revokeDerived operation.Operation[string, tenancy.KeyRecord]
}

// NewAdmin adds the operations on keys to a table.
func NewAdmin(c Config, t *operation.Table) *Admin {
	a := &Admin{config: c}
	a.create = operation.Add(t, "key.create", tenancy.PermissionKeyWrite, cells.Published(c.Placer, a.createKey))
	a.order = operation.Add(t, "key.create_at_hub", tenancy.PermissionKeyWrite, cells.Published(c.Placer, a.createHubKey))
	a.revoke = operation.Add(t, "key.revoke", tenancy.PermissionKeyWrite, cells.Published(c.Placer, a.revokeSpareKey))
	a.forceRevoke = operation.Add(t, "key.force_revoke", tenancy.PermissionKeyWrite, cells.Published(c.Placer, a.revokeKey))
	a.rotate = operation.Add(t, "key.rotate", tenancy.PermissionKeyWrite, cells.Published(c.Placer, a.rotateKey))
	a.derive = operation.Add(t, "key.derive", tenancy.PermissionKeyDerive, cells.Published(c.Placer, a.deriveKey))
	a.revokeDerived = operation.Add(t, "key.revoke_derived", tenancy.PermissionKeyDerive, cells.Published(c.Placer, a.revokeDerivedKey))
	return a
}

// List lists the records of all keys by id, as a strong read sees them. They contain no secrets.
func (a *Admin) List(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
	registry, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionKeyRead)
	if err != nil {
		return nil, err
	}
	return registry.Keys(), nil
}

// ListOfTenant is like List, for one tenant. Its cost does not depend on the number of tenants. Of a lost tenant it lists
// the unrevoked keys that the service knows.
func (a *Admin) ListOfTenant(ctx context.Context, p tenancy.Principal, id string) ([]tenancy.KeyRecord, error) {
	registry, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionKeyRead)
	if err != nil {
		return nil, err
	}
	account, err := admission.FindTenant(a.config.Machine, id)
	if err != nil {
		parsed, _ := tenancy.ParseID(id) // zero if it is none
		if record, lost, _ := a.config.Machine.Directory().Lost(parsed); lost {
			return record.UnrevokedKeys(), nil
		}
		return nil, err
	}
	return registry.KeysOf(account.ID), nil
}

// ListOwn lists the keys of the principal's tenant. It needs the permission of the audit log, whose records name keys.
func (a *Admin) ListOwn(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
	registry, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionAuditRead)
	if err != nil {
		return nil, err
	}
	return registry.KeysOf(p.Tenant()), nil
}
