package tenancy

// Principal is an authenticated caller: a valid key of a tenant or an operator. Only [Gate] and [PrincipalOf] create one;
// the zero value has no permissions. It is a small comparable value, passed as a parameter, and reflects the registry
// snapshot that it was created from.
type Principal struct {
	keyID       string
	tenant      ID
	authVersion uint64
	role        Role
	allowed     permissionBits
	binding     Binding
	hubKeyID    string
}

// PrincipalOf returns the principal of a key whose holder another node authenticated, from this node's own record and
// account (nil for an operator's key). The error is ErrInvalidToken if the key is not valid at nowMs, or if its account is
// missing, deleted or another's. A derived key is refused too: only a [Gate] can find its parent.
func PrincipalOf(record *KeyRecord, account *Account, nowMs int64) (Principal, error) {
	if record == nil || record.Narrowing.Parent != "" {
		return Principal{}, ErrInvalidToken
	}
	return ownPrincipal(record, account, nowMs)
}

// derivedPrincipal is PrincipalOf for a derived key. parent is nil if it no longer exists.
func derivedPrincipal(record, parent *KeyRecord, account *Account, nowMs int64) (Principal, error) {
	above, err := PrincipalOf(parent, account, nowMs)
	if err != nil {
		return Principal{}, err
	}
	p, err := ownPrincipal(record, account, nowMs)
	p.hubKeyID = above.hubKeyID
	p.allowed = p.allowed.and(above.allowed).without(PermissionKeyDerive)
	return p, err
}

func ownPrincipal(record *KeyRecord, account *Account, nowMs int64) (Principal, error) {
	if !record.Live(nowMs) || !ownerLives(record, account) || record.withheld() {
		return Principal{}, ErrInvalidToken
	}
	return Principal{
		keyID:       record.ID,
		tenant:      record.Tenant,
		authVersion: record.AuthVersion,
		role:        record.Role,
		allowed:     record.Narrowing.Binding.limit(record.AllowedFunctions.effective(record.Role)),
		binding:     record.Narrowing.Binding,
		hubKeyID:    record.Narrowing.HubID,
	}, nil
}

// withheld reports whether this is a key of HiveHub to which the hub gives no permission, as when it does not know the key. Such a key
// is invalid like a revoked one, but only until the hub has it again.
func (r *KeyRecord) withheld() bool {
	var none permissionBits
	return r.Narrowing.HubID != "" && r.AllowedFunctions.effective(r.Role) == none
}

// ownerLives reports whether the key belongs to an operator, or to an existing tenant that is not deleted.
func ownerLives(record *KeyRecord, account *Account) bool {
	if record.Role == RoleOperator {
		return record.Tenant.IsZero()
	}
	return account != nil && !record.Tenant.IsZero() && account.ID == record.Tenant && account.Status != StatusDeleted
}

// IsZero reports whether it is the zero Principal.
func (p Principal) IsZero() bool { return p.role == "" }

// Tenant returns the key's tenant; zero for an operator.
func (p Principal) Tenant() ID { return p.tenant }

// KeyID returns the public id of the key.
func (p Principal) KeyID() string { return p.keyID }

// HubKeyID returns HiveHub's id of the key, or of the key that derived it; "" if HiveHub generated neither.
func (p Principal) HubKeyID() string { return p.hubKeyID }

// AuthVersion returns the version of the key's record that was checked.
func (p Principal) AuthVersion() uint64 { return p.authVersion }

// Binding returns the databases, the scope and the data role to which the caller is confined.
func (p Principal) Binding() Binding { return p.binding }

// Role returns the kind of owner of the key.
func (p Principal) Role() Role { return p.role }

// Operator reports whether the key belongs to an operator.
func (p Principal) Operator() bool { return p.role == RoleOperator }

// Allows reports whether the key has the permission. Every principal but the zero one has PermissionAnyKey; none has
// PermissionByPlan or a permission that keys cannot have.
func (p Principal) Allows(f Permission) bool {
	if f == PermissionAnyKey {
		return !p.IsZero()
	}
	return p.allowed.has(f)
}

// Within returns the principal with only those of its permissions that the set also grants.
func (p Principal) Within(set PermissionSet) Principal {
	p.allowed = p.allowed.and(set.effective(p.role))
	return p
}
