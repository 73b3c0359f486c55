package keys

import (
	"context"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// The lifetime of a derived key.
const (
	DefaultDerivedLifetime = time.Hour
	MaxDerivedLifetime     = 90 * 24 * time.Hour
)

// DerivedSpec describes a key that a tenant's key derives. What it leaves open is inherited.
type DerivedSpec struct {
	Name        string
	Permissions tenancy.PermissionSet `msgpack:"Functions"`
	Binding     tenancy.Binding
	// Lifetime is DefaultDerivedLifetime if zero. The key also ends with its parent.
	Lifetime time.Duration
}

// Derive creates an expiring key with a part of the principal's rights. It costs a write, which is stored in charged, which
// may be nil. A key that only reads is also derived when the month's writes are used up. Errors are *apierror.Error.
func (a *Admin) Derive(ctx context.Context, p tenancy.Principal, spec DerivedSpec, charged *admission.Charge) (Issued, error) {
	if err := a.config.Gate.Allow(p, tenancy.PermissionKeyDerive); err != nil {
		return Issued{}, err
	}
	record, err := a.derivedRecord(p, spec)
	if err != nil {
		return Issued{}, a.config.Gate.Explain(err)
	}
	derived := p.Within(record.AllowedFunctions)
	if slices.ContainsFunc(tenancy.Permissions(), func(f tenancy.Permission) bool {
		return f.MayWrite() && derived.Allows(f) && record.Narrowing.Binding.Permits(f)
	}) {
		err = a.config.Gate.Charge(ctx, p, true, charged)
	} else {
		err = a.config.Gate.ChargeEssential(ctx, p, charged)
	}
	if err != nil {
		return Issued{}, a.config.Gate.Explain(err)
	}
	return a.derive.Do(ctx, p, spec)
}

// ListDerived lists the keys that the principal's key has derived and that have not ended, as a strong read sees them.
func (a *Admin) ListDerived(ctx context.Context, p tenancy.Principal) ([]tenancy.KeyRecord, error) {
	registry, err := a.config.Gate.Registry(ctx, p, tenancy.PermissionKeyDerive)
	if err != nil {
		return nil, err
	}
	now := a.config.Node.NowMs()
	return slices.DeleteFunc(registry.KeysOf(p.Tenant()), func(r tenancy.KeyRecord) bool { return r.Narrowing.Parent != p.KeyID() || !r.Live(now) }), nil
}

// RevokeDerived revokes a key that the principal's key has derived. It is free, so that it works with an exhausted quota.
func (a *Admin) RevokeDerived(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, error) {
	return a.revokeDerived.Do(ctx, p, id)
}

// derivedRecord checks a request, and returns the record of its key without an id and a secret.
func (a *Admin) derivedRecord(p tenancy.Principal, spec DerivedSpec) (none tenancy.KeyRecord, err error) {
	parent, stored := a.config.Machine.Registry().Key(p.KeyID())
	if !stored {
		return none, apierror.New(apierror.BadRequest, "Only a key that is in \"nexus key ls\" can derive keys: this cluster would not learn when any other credential ends")
	}
	if spec.Lifetime == 0 {
		spec.Lifetime = DefaultDerivedLifetime
	}
	if spec.Lifetime < time.Second || spec.Lifetime > MaxDerivedLifetime {
		return none, apierror.New(apierror.BadRequest, "A derived key lives between one second and %d days", MaxDerivedLifetime/(24*time.Hour))
	}
	binding, err := p.Binding().Narrow(spec.Binding)
	if err != nil {
		return none, err
	}
	if err := checkDerivedPermissions(p, binding, spec.Permissions); err != nil {
		return none, err
	}
	record := tenancy.KeyRecord{
		Name: spec.Name, Role: tenancy.RoleTenant, Kind: parent.Kind, Tenant: parent.Tenant, AuthVersion: 1, AllowedFunctions: spec.Permissions,
		ExpiresAtMs: a.config.Node.NowMs() + spec.Lifetime.Milliseconds(), Narrowing: tenancy.Narrowing{Binding: binding, Parent: parent.ID},
	}
	if parent.ExpiresAtMs != 0 {
		record.ExpiresAtMs = min(record.ExpiresAtMs, parent.ExpiresAtMs)
	}
	return record, nil
}

// checkDerivedPermissions refuses a listed permission that the derived key would not have.
func checkDerivedPermissions(parent tenancy.Principal, binding tenancy.Binding, set tenancy.PermissionSet) error {
	if err := set.CheckFor(tenancy.RoleTenant); err != nil {
		return err
	}
	for _, name := range set.Names() {
		switch f, _ := tenancy.LookupPermission(name); {
		case f == tenancy.PermissionKeyDerive:
			return apierror.New(apierror.BadRequest, "A derived key cannot derive keys: leave out %s", f)
		case !parent.Allows(f):
			return &tenancy.PermissionNotAllowedError{Permission: f}
		}
	}
	if err := binding.CheckPermissions(set); err != nil {
		return apierror.New(apierror.BadRequest, "allowed_functions: %s", err)
	}
	return nil
}

func (a *Admin) deriveKey(ctx context.Context, p tenancy.Principal, spec DerivedSpec) (Issued, uint64, error) {
	record, err := a.derivedRecord(p, spec)
	if err != nil {
		return Issued{}, 0, err
	}
	return a.proposeKey(ctx, record, nil)
}

func (a *Admin) revokeDerivedKey(ctx context.Context, p tenancy.Principal, id string) (tenancy.KeyRecord, uint64, error) {
	record, known := a.config.Machine.Registry().Key(id)
	switch {
	case !known || record.Narrowing.Parent != p.KeyID():
		return tenancy.KeyRecord{}, 0, fsm.ErrKeyUnknown
	case record.RevokedAtMs != 0 && record.GraceUntilMs == 0: // a free request must not be a way to fill the log
		return *record, 0, nil
	}
	return a.revokeKey(ctx, p, id)
}
