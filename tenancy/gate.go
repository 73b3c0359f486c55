package tenancy

// Directory is an immutable snapshot of the replicated registry, as the state machine publishes it. Its methods look up data
// in memory, never block, and are safe for concurrent use. Callers must not change the records.
type Directory interface {
	// Key finds a key's record by the key's id.
	Key(id string) (*KeyRecord, bool)
	// Account finds a tenant's account.
	Account(id ID) (*Account, bool)
	// ClusterReady reports whether ClusterInit is applied. Before that there are no keys.
	ClusterReady() bool
}

// Staleness is the measured age of a node's registry (R5).
type Staleness struct {
	// Ms is the age in milliseconds.
	Ms int64
	// Known is false until the age has been measured. An unknown age counts as stale.
	Known bool
}

// Gate decides who a caller is and whether a call is allowed, from a Directory alone: without a clock, I/O or state, and
// without allocating when it allows the call. It is safe for concurrent use.
//
// A frontend makes the checks in this order and returns the first error:
//
//	Authenticate       401
//	CheckFreshness     503
//	CheckTenant        403
//	(the frontend's route  404, 405)
//	CheckPermission    403, for the route's permission; for PermissionByPlan once the plan is known
//	CheckControlPlane  403, with each CheckPermission: no contact with the hub for too long
//	(the frontend's body size 413)
//	(the frontend's body shape 400, Prepare 400, the plan's permission 403)
//	quota              429, last, so that only requests that pass everything else are charged
type Gate struct {
	// HubKeyLimit returns the most that a key of HiveHub may do, by its id at the hub. It may be nil.
	HubKeyLimit func(hubKeyID string) PermissionSet
}

// decoyHash is compared if there is no record, so that an unknown key takes as long as a wrong secret. A match does not
// admit: a key without a record is always refused.
var decoyHash = hashSecret("no key has this secret")

// Credential is what a client gives as its key. A connection parses it once for all its requests. The zero value is none.
type Credential struct {
	key ParsedKey
	// own says that the text has the form of a key of Nexus, and ofHub that it may be a key that HiveHub generated.
	given, own, ofHub bool
}

// ParseCredential parses any text.
func ParseCredential(text string) Credential {
	if key, err := ParseKey(text); err == nil {
		return Credential{key: key, given: true, own: true}
	}
	key, ofHub := ParseHubKey(text)
	return Credential{key: key, given: text != "", ofHub: ofHub}
}

// Key returns the key, if the text has the form of a key of Nexus.
func (c Credential) Key() (ParsedKey, bool) {
	if !c.own {
		return ParsedKey{}, false
	}
	return c.key, true
}

// HubKey returns the key, if the text may be a key that HiveHub generated. Most texts may.
func (c Credential) HubKey() (ParsedKey, bool) {
	if !c.ofHub {
		return ParsedKey{}, false
	}
	return c.key, true
}

// Authenticate returns the principal of a credential at nowMs. The error is ErrAuthenticationRequired
// without a credential. It is ErrInvalidToken for a key that is malformed, unknown, wrong, of another kind than its record,
// revoked, expired, or of a deleted tenant. Before the cluster has a registry, it is ErrClusterNotReady for any well-formed
// key.
func (g Gate) Authenticate(directory Directory, credential Credential, nowMs int64) (Principal, error) {
	if !credential.given {
		return Principal{}, ErrAuthenticationRequired
	}
	if !credential.own && !credential.ofHub {
		return Principal{}, ErrInvalidToken
	}
	key := credential.key
	if credential.own && !directory.ClusterReady() {
		return Principal{}, ErrClusterNotReady
	}
	record, found := directory.Key(key.ID)
	stored := &decoyHash
	if found {
		stored = &record.SecretSHA256
	}
	if equal := stored.Equal(key.SecretHash); !equal || !found || record.Kind != key.Kind {
		return Principal{}, ErrInvalidToken
	}
	return g.principalIn(directory, record, nowMs)
}

// Knows reports whether a directory has a key's record in that version or a later one. If not, either the directory is
// behind the one that authenticated the key, or the key was removed with its tenant.
func (Gate) Knows(directory Directory, keyID string, authVersion uint64) bool {
	record, found := directory.Key(keyID)
	return found && record.AuthVersion >= authVersion
}

// Reauthorize checks a key again by its id and the version of its record. The directory must not be behind the one that
// authenticated the key: a record that it lacks was removed (ErrInvalidToken). An older version is ErrAuthStale.
func (g Gate) Reauthorize(directory Directory, keyID string, authVersion uint64, nowMs int64) (Principal, error) {
	record, found := directory.Key(keyID)
	switch {
	case !found:
		return Principal{}, ErrInvalidToken
	case record.AuthVersion < authVersion:
		return Principal{}, ErrAuthStale
	}
	return g.principalIn(directory, record, nowMs)
}

// CheckFreshness returns ErrAuthStale if the registry may be older than maxMs.
func (Gate) CheckFreshness(staleness Staleness, maxMs int64) error {
	if !staleness.Known || staleness.Ms > maxMs {
		return ErrAuthStale
	}
	return nil
}

// SuspendedError is ErrTenantSuspended with the caller whom it refuses, for the audit log.
type SuspendedError struct{ Principal Principal }

// Error implements error.
func (e *SuspendedError) Error() string { return ErrTenantSuspended.Error() }

// Unwrap returns ErrTenantSuspended.
func (e *SuspendedError) Unwrap() error { return ErrTenantSuspended }

// CheckTenant returns a [*SuspendedError] or, for a deleted tenant, ErrInvalidToken. Operators have no tenant and pass; the
// zero principal does not.
func (Gate) CheckTenant(directory Directory, principal Principal) error {
	if principal.IsZero() {
		return ErrAuthenticationRequired
	}
	if principal.Operator() {
		return nil
	}
	account, found := directory.Account(principal.tenant)
	if !found || account.Status == StatusDeleted {
		return ErrInvalidToken
	}
	if account.Status != StatusActive {
		return &SuspendedError{Principal: principal}
	}
	return nil
}

// CheckPermission returns a [*PermissionNotAllowedError] if the principal lacks the permission.
func (Gate) CheckPermission(principal Principal, permission Permission) error {
	if !principal.Allows(permission) {
		return &PermissionNotAllowedError{Permission: permission}
	}
	return nil
}

// ControlRule is what an account may not do because the last contact with the control plane is too long ago. The zero value
// refuses nothing.
type ControlRule struct{ RefuseReads, RefuseWrites bool }

// CheckControlPlane returns ErrControlPlaneExpired if the account's rule refuses the permission. PermissionHealthRead is never
// refused.
func (Gate) CheckControlPlane(rule ControlRule, permission Permission) error {
	refused := rule.RefuseReads
	if permission.Writes() {
		refused = rule.RefuseWrites
	}
	if !refused || permission == PermissionHealthRead {
		return nil
	}
	return ErrControlPlaneExpired
}

// Admit combines CheckTenant and CheckPermission.
func (g Gate) Admit(directory Directory, principal Principal, permission Permission) error {
	if err := g.CheckTenant(directory, principal); err != nil {
		return err
	}
	return g.CheckPermission(principal, permission)
}

// principalIn is PrincipalOf with the account from the directory.
func (g Gate) principalIn(directory Directory, record *KeyRecord, nowMs int64) (principal Principal, err error) {
	var account *Account
	if record.Role != RoleOperator {
		account, _ = directory.Account(record.Tenant)
	}
	if record.Narrowing.Parent != "" {
		parent, _ := directory.Key(record.Narrowing.Parent)
		principal, err = derivedPrincipal(record, parent, account, nowMs)
	} else {
		principal, err = PrincipalOf(record, account, nowMs)
	}
	if principal.hubKeyID != "" && g.HubKeyLimit != nil {
		principal = principal.Within(g.HubKeyLimit(principal.hubKeyID))
	}
	return principal, err
}
