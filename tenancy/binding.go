package tenancy

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/vmihailenco/msgpack/v5"

	"github.com/hivellm/nexus/api/apierror"
)

const (
	// MaxBoundDatabases is the most databases that a Binding names.
	MaxBoundDatabases = 32
	// MaxScopeBytes is the longest name of a scope of the agents' memory.
	MaxScopeBytes = 200
)

// Binding confines a caller to some of its tenant's databases, to one scope of the agents' memory, or to both. In place of a
// scope it may have a data role (restriction.go). Databases are bound by name, whether or not they exist. The zero value confines nothing.
type Binding struct {
	databases   string // canonical names joined by commas, so that a Principal stays comparable
	scope       string
	restriction Restriction
}

// NewBinding returns the binding to the databases, nil for all, and to a scope, "" for all. The first database is the home
// database.
func NewBinding(databases []string, scope string) (Binding, error) {
	switch {
	case databases != nil && len(databases) == 0:
		return Binding{}, errors.New("the list of databases is empty")
	case len(databases) > MaxBoundDatabases:
		return Binding{}, fmt.Errorf("%d databases, at most %d are allowed", len(databases), MaxBoundDatabases)
	}
	var names []string
	for _, name := range databases {
		if err := CheckDatabaseName(name); err != nil {
			return Binding{}, err
		}
		name = CanonicalDatabase(name)
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if scope != "" {
		if err := CheckScope(scope); err != nil {
			return Binding{}, err
		}
	}
	return Binding{databases: strings.Join(names, ","), scope: scope}, nil
}

// CheckScope returns an error for a string that cannot name a scope of the agents' memory.
func CheckScope(scope string) error {
	if strings.TrimSpace(scope) == "" || len(scope) > MaxScopeBytes || !utf8.ValidString(scope) {
		return fmt.Errorf("a scope must be a text of 1 to %d bytes that is not blank", MaxScopeBytes)
	}
	return nil
}

// IsZero reports whether the binding confines nothing.
func (b Binding) IsZero() bool { return b == Binding{} }

// Databases returns the bound databases, the home database first; nil for all.
func (b Binding) Databases() []string {
	if b.databases == "" {
		return nil
	}
	return strings.Split(b.databases, ",")
}

// Scope returns the bound scope; "" for all.
func (b Binding) Scope() string { return b.scope }

// Home returns the database of a request that names none.
func (b Binding) Home() string {
	first, _, _ := strings.Cut(b.databases, ",")
	return CanonicalDatabase(first)
}

// Resolve returns the canonical name of the database that a request means by name, which may be empty.
func (b Binding) Resolve(name string) string {
	if name == "" {
		return b.Home()
	}
	return CanonicalDatabase(name)
}

// Includes reports whether the database with a canonical name is within the binding.
func (b Binding) Includes(database string) bool {
	if b.databases == "" {
		return true
	}
	for name := range strings.SplitSeq(b.databases, ",") {
		if name == database {
			return true
		}
	}
	return false
}

// CheckDatabase returns a [*BindingError] unless the database with a canonical name is within the binding.
func (b Binding) CheckDatabase(database string) error {
	if b.Includes(database) {
		return nil
	}
	return &BindingError{Wanted: fmt.Sprintf("the database %q", clip(database)), Binding: b}
}

// Narrow returns the part of b that a child asks for; what the child leaves open, it inherits. The error is a
// [*BindingError] if the child reaches past b.
func (b Binding) Narrow(child Binding) (Binding, error) {
	for _, name := range child.Databases() {
		if err := b.CheckDatabase(name); err != nil {
			return Binding{}, err
		}
	}
	if b.scope != "" && child.scope != "" && child.scope != b.scope {
		return Binding{}, &BindingError{Wanted: "another scope", Binding: b}
	}
	if child.databases == "" {
		child.databases = b.databases
	}
	if child.scope == "" {
		child.scope = b.scope
	}
	if child.restriction.IsZero() {
		child.restriction = b.restriction
	}
	if !child.restriction.IsZero() && child.scope != "" || !b.restriction.IsZero() && child.restriction != b.restriction {
		return Binding{}, &BindingError{Wanted: "a data role or a scope that it does not have", Binding: b}
	}
	return child, nil
}

// The most that a bound caller can have. The audit log tells of all databases, and only the memory's tools know scopes.
var (
	databaseBoundBits = bitsWhere(func(f Permission) bool { return tenantBits.has(f) && f != PermissionAuditRead })
	scopeBoundBits    = bitsWhere(func(f Permission) bool { return f.Memory() || f == PermissionHealthRead || f == PermissionKeyDerive })
)

// limit removes the permissions that would reach past the binding.
func (b Binding) limit(bits permissionBits) permissionBits {
	switch {
	case !b.restriction.IsZero():
		return bits.and(restrictedBits)
	case b.scope != "":
		return bits.and(scopeBoundBits)
	case b.databases != "":
		return bits.and(databaseBoundBits)
	}
	return bits
}

// Permits reports whether a key with the binding can have a permission.
func (b Binding) Permits(f Permission) bool { return b.limit(tenantBits).has(f) }

// CheckPermissions returns an error if a set lists a permission that would reach past the binding.
func (b Binding) CheckPermissions(set PermissionSet) error {
	for _, name := range set.names {
		if f, _ := LookupPermission(name); set.bits.has(f) && !b.limit(set.bits).has(f) {
			return fmt.Errorf("%q cannot be granted to a key that is bound to %s", name, b.describe())
		}
	}
	return nil
}

func (b Binding) describe() string {
	var parts []string
	if names := b.Databases(); len(names) == 1 {
		parts = append(parts, "the database "+names[0])
	} else if len(names) > 1 {
		parts = append(parts, "the databases "+strings.Join(names, ", "))
	}
	if b.scope != "" {
		parts = append(parts, "one scope of the memory")
	}
	if role := b.restriction.role; role != "" {
		parts = append(parts, "the data role "+role)
	}
	return strings.Join(parts, " and ")
}

// BindingError means that a request reaches past its caller's Binding. It does not tell whether what was wanted exists.
type BindingError struct {
	// Wanted describes what was asked for.
	Wanted  string
	Binding Binding
}

// Error implements error.
func (e *BindingError) Error() string {
	return fmt.Sprintf("the credential is bound to %s, and cannot use %s", e.Binding.describe(), e.Wanted)
}

// APIError implements apierror.Coded.
func (e *BindingError) APIError() *apierror.Error {
	return apierror.New(apierror.FunctionNotAllowed, "%s", apierror.Sentence(e.Error()))
}

// storedBinding is the encoding of a Binding.
type storedBinding struct {
	Databases  []string `msgpack:"databases,omitempty"`
	Scope      string   `msgpack:"scope,omitempty"`
	DataRole   string   `msgpack:"data_role,omitempty"`
	Attributes string   `msgpack:"attributes,omitempty"`
}

// EncodeMsgpack implements msgpack.CustomEncoder.
func (b Binding) EncodeMsgpack(encoder *msgpack.Encoder) error {
	return encoder.Encode(storedBinding{b.Databases(), b.scope, b.restriction.role, b.restriction.attributes})
}

// DecodeMsgpack decodes what EncodeMsgpack wrote.
func (b *Binding) DecodeMsgpack(decoder *msgpack.Decoder) (err error) {
	var stored storedBinding
	if err := decoder.Decode(&stored); err != nil {
		return err
	}
	binding, badBinding := NewBinding(stored.Databases, stored.Scope)
	restriction, badRestriction := ParseRestriction(stored.DataRole, stored.Attributes)
	*b, err = binding.Restrict(restriction, DefaultDatabase)
	return errors.Join(badBinding, badRestriction, err)
}
