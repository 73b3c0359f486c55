package tenancy

import (
	"errors"
	"fmt"
	"strings"
)

// AccountStatus is the status of a tenant.
type AccountStatus string

// The statuses.
const (
	StatusActive    AccountStatus = "active"
	StatusSuspended AccountStatus = "suspended"
	// StatusDeleted refuses all access; the data is removed later.
	StatusDeleted AccountStatus = "deleted"
)

// Known reports whether the status is one of the three.
func (s AccountStatus) Known() bool {
	return s == StatusActive || s == StatusSuspended || s == StatusDeleted
}

const (
	// MaxAccountName is the longest name of a tenant in bytes.
	MaxAccountName = 128
	// MaxUserID is the longest user id of the hub in bytes.
	MaxUserID = 128
	// MaxPlanName is the longest name of a plan in bytes.
	MaxPlanName = 64
)

// Account is a tenant in the registry. An account in a [Directory] is immutable. Its fields are encoded in this order, which
// is sorted by their tags.
//
// Limits is complete: whoever proposes a tenant resolves its plan first (see [PlanTable.Resolve]), so Apply never depends on the
// plans of the running program.
type Account struct {
	// Admission tells the import that has brought the tenant in from every other one; 0 if none has.
	Admission uint64 `msgpack:"admission,omitempty"`
	// CreatedAtMs is when the tenant was created, in Unix milliseconds of log time.
	CreatedAtMs int64 `msgpack:"created_at_ms"`
	// Cypher is the form of the tenant's element ids.
	Cypher Cypher `msgpack:"cypher,omitempty"`
	// DefaultBurst means that a rate without a burst gets the default one (EnforcedLimits). Old data gets it after its raise.
	DefaultBurst bool `msgpack:"default_burst,omitempty"`
	// Explicit holds the limits that were set apart from the plan. They are kept for a later change of plan.
	Explicit Limits `msgpack:"explicit"`
	// ID identifies the tenant.
	ID ID `msgpack:"id"`
	// Identity is "" where IdentityOf derives it.
	Identity Identity `msgpack:"identity,omitempty"`
	// Isolation is that of the tenant's transactions.
	Isolation Isolation `msgpack:"isolation,omitempty"`
	// LimitVersion only increases.
	LimitVersion uint64 `msgpack:"limit_version"`
	// Limits are the effective limits; none is absent.
	Limits Limits `msgpack:"limits"`
	// MaxDatabaseBytes replaces the cluster's setting for each of the tenant's databases; usually absent.
	MaxDatabaseBytes Limit `msgpack:"max_database_bytes"`
	// Name is for people, and unique among tenants that are not deleted.
	Name string `msgpack:"name"`
	// Operator is what the operator has set for the tenant of a HiveHub user.
	Operator OperatorChoice `msgpack:"operator,omitempty"`
	// Plan is the name of the plan. The control plane chooses it, so it need not be in the embedded table.
	Plan string `msgpack:"plan"`
	// Status is the tenant's status.
	Status AccountStatus `msgpack:"status"`
	// UserID is the tenant's user at the hub; "" for a local tenant, which the hub neither changes nor bills.
	UserID string `msgpack:"user_id"`
}

// OperatorChoice is a plan and limits that count where HiveHub sends none.
type OperatorChoice struct {
	Limits Limits `msgpack:"limits"`
	Plan   string `msgpack:"plan"`
}

// IsZero reports whether nothing is set.
func (c OperatorChoice) IsZero() bool { return c == OperatorChoice{} }

// HasNewFields reports whether the account has a field that shortAccount lacks.
func (a *Account) HasNewFields() bool {
	return !a.Settings().IsZero() || a.DefaultBurst || !a.Operator.IsZero()
}

// EnforcedLimits returns Limits, with the default burst if that applies: the requests of two seconds.
func (a *Account) EnforcedLimits() Limits {
	limits := a.Limits
	if perSecond, _ := limits.RequestsPerSecond.Number(); a.DefaultBurst && limits.LacksBurst() {
		limits.Burst = LimitOf(2 * perSecond)
	}
	return limits
}

// CheckAccountName returns an error if name cannot be a tenant's name.
func CheckAccountName(name string) error {
	if name == "" || len(name) > MaxAccountName || !printable(name) {
		return fmt.Errorf("%q is not a valid tenant name: expected 1 to %d bytes of printable text", clip(name), MaxAccountName)
	}
	return nil
}

// CheckNewAccountName is CheckAccountName for a name that a tenant is to get. Commands would take id:t1 for another tenant.
func CheckNewAccountName(name string) error {
	if id, explicit := strings.CutPrefix(name, "id:"); explicit {
		if _, err := ParseID(id); err == nil {
			return fmt.Errorf("%q is not a valid tenant name: commands read it as the id %s", name, id)
		}
	}
	return CheckAccountName(name)
}

// Check returns an error if the account is inconsistent or a limit is absent.
func (a *Account) Check() error {
	if a.ID.IsZero() {
		return errors.New("the tenant has no number")
	}
	if err := CheckAccountName(a.Name); err != nil {
		return err
	}
	if !a.Status.Known() {
		return fmt.Errorf("tenant %s: unknown status %q", a.ID, clip(string(a.Status)))
	}
	if a.Plan == "" || len(a.Plan) > MaxPlanName || !printable(a.Plan) {
		return fmt.Errorf("tenant %s: %q is not a plan name", a.ID, clip(a.Plan))
	}
	if len(a.UserID) > MaxUserID || !printable(a.UserID) {
		return fmt.Errorf("tenant %s: the user id is longer than %d bytes or not printable", a.ID, MaxUserID)
	}
	if a.Cypher != CypherNexus && a.Cypher != CypherNeo4j {
		return fmt.Errorf("tenant %s: unknown cypher %q", a.ID, clip(string(a.Cypher)))
	}
	if a.Isolation != Serializable && a.Isolation != ReadCommitted {
		return fmt.Errorf("tenant %s: unknown isolation %q", a.ID, clip(string(a.Isolation)))
	}
	if a.Identity != "" && !a.Identity.Valid() {
		return fmt.Errorf("tenant %s: %q is not an identity", a.ID, clip(string(a.Identity)))
	}
	if a.CreatedAtMs < 0 {
		return fmt.Errorf("tenant %s: a time is negative", a.ID)
	}
	if !a.Limits.Resolved() {
		return fmt.Errorf("tenant %s: a limit is missing", a.ID)
	}
	return nil
}

// EncodeAccount returns the account's stored form: a format byte, then msgpack with sorted fields. Equal accounts have equal
// bytes. It returns an error if the account does not pass Check.
func EncodeAccount(account *Account) ([]byte, error) {
	if account == nil {
		return nil, errors.New("encode account: it is nil")
	}
	if err := account.Check(); err != nil {
		return nil, fmt.Errorf("encode account: %w", err)
	}
	return encodeRecord(account)
}

// DecodeAccount decodes what EncodeAccount returned. Its errors wrap [ErrRecordFormat].
func DecodeAccount(data []byte) (*Account, error) {
	account := &Account{}
	if err := decodeRecord(data, account); err != nil {
		return nil, fmt.Errorf("account: %w", err)
	}
	if err := account.Check(); err != nil {
		return nil, fmt.Errorf("account: %w: %w", ErrRecordFormat, err)
	}
	return account, nil
}
