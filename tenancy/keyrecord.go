package tenancy

import (
	"errors"
	"fmt"
	"math"
)

// Role is the kind of owner of a key.
type Role string

// The roles.
const (
	RoleTenant   Role = "tenant"
	RoleOperator Role = "operator"
)

// Known reports whether the role is one of the two.
func (r Role) Known() bool { return r == RoleTenant || r == RoleOperator }

// MaxKeyName is the longest name of a key in bytes.
const MaxKeyName = 128

// MaxHubKeyID is the longest id that HiveHub may give a key, in bytes. Its SDK uses UUIDs.
const MaxHubKeyID = 64

// KeyRecord is the stored part of a key, without its secret. Times are in Unix milliseconds of log time, 0 for never. A
// record in a [Directory] is immutable. Its fields are encoded in this order, which is sorted by their tags.
type KeyRecord struct {
	// AuthVersion increases with every change of the record.
	AuthVersion uint64 `msgpack:"auth_version"`
	// CreatedAtMs is when the key was created.
	CreatedAtMs int64 `msgpack:"created_at_ms"`
	// ExpiresAtMs is when the key expires.
	ExpiresAtMs int64 `msgpack:"expires_at_ms"`
	// AllowedFunctions limits what the key may do.
	AllowedFunctions PermissionSet `msgpack:"functions"`
	// GraceUntilMs is until when a rotated key keeps working. It has no meaning unless RevokedAtMs is set.
	GraceUntilMs int64 `msgpack:"grace_until_ms"`
	// ID is the key's public id.
	ID string `msgpack:"id"`
	// Kind must match the kind in the key's text.
	Kind KeyKind `msgpack:"kind"`
	// Name is for people.
	Name string `msgpack:"name"`
	// RevokedAtMs is when the key was revoked or rotated.
	RevokedAtMs int64 `msgpack:"revoked_at_ms"`
	// Role is the kind of owner.
	Role Role `msgpack:"role"`
	// SecretSHA256 is the hash of the secret.
	SecretSHA256 SecretHash `msgpack:"secret_sha256"`
	// Tenant is the owner; zero for an operator's key.
	Tenant ID `msgpack:"tenant"`
	// Narrowing is encoded after the other fields, and only if it is set.
	Narrowing Narrowing `msgpack:"-"`
}

// MaxDerivedKeys limits the derived keys of a tenant whose plan has no such limit.
// Apply decides by it, so it changes only with a feature level.
const MaxDerivedKeys = 1000

// Narrowing is what makes a tenant's key narrower than its permissions say. It never changes.
type Narrowing struct {
	Binding Binding `msgpack:"binding,omitempty"`
	// Parent is the id of the key that derived this one; "" for none. A derived key works only while its parent does, and has
	// no permission that its parent lacks.
	Parent string `msgpack:"parent,omitempty"`
	// HubID is HiveHub's id of a key that it generated; "" for a key of Nexus. The permissions, the end and the revocation of such
	// a key follow its record at the hub.
	HubID string `msgpack:"hub_id,omitempty"`
}

// IsZero reports whether the key is not bound, not derived and not HiveHub's.
func (n Narrowing) IsZero() bool { return n == Narrowing{} }

// Extension returns the fields that follow the record in a message between nodes.
func (r *KeyRecord) Extension() any { return &r.Narrowing }

// Live reports whether the key works at nowMs: it is not expired, and not revoked or still in the grace period of a
// rotation.
func (r *KeyRecord) Live(nowMs int64) bool {
	if r.ExpiresAtMs != 0 && nowMs >= r.ExpiresAtMs {
		return false
	}
	return r.RevokedAtMs == 0 || nowMs < r.GraceUntilMs
}

// TemporaryKeyName is the name of the keys that "nexus tenant each" creates.
const TemporaryKeyName = "nexus tenant each"

// Temporary reports whether the key is one that an operator has created in a tenant under TemporaryKeyName, and that expires.
// Its record is deleted when it has ended. Apply decides by this, so it changes only with a feature level.
func (r *KeyRecord) Temporary() bool {
	return r.Name == TemporaryKeyName && r.Role == RoleTenant && r.ExpiresAtMs != 0 && r.Narrowing.Parent == "" && r.Narrowing.HubID == ""
}

// Revoked returns the record after a revocation at atMs, which takes effect at once, whatever a node's clock says. It ends
// the grace period of a rotation. The time of the first revocation is kept.
func (r KeyRecord) Revoked(atMs int64) KeyRecord {
	if r.RevokedAtMs == 0 {
		r.RevokedAtMs = max(1, atMs)
	}
	r.GraceUntilMs = 0
	r.AuthVersion++
	return r
}

// Rotated returns the record after a rotation at atMs. The old key keeps working for graceMs; without a grace period this is
// a revocation. A key that is revoked already stays revoked.
func (r KeyRecord) Rotated(atMs, graceMs int64) KeyRecord {
	if r.RevokedAtMs == 0 {
		r.RevokedAtMs = max(1, atMs)
		r.GraceUntilMs = 0
		if graceMs > 0 {
			r.GraceUntilMs = r.RevokedAtMs + min(graceMs, math.MaxInt64-r.RevokedAtMs)
		}
	}
	r.AuthVersion++
	return r
}

// Check returns an error if the record is inconsistent.
func (r *KeyRecord) Check() error {
	if err := CheckKeyID(r.ID); err != nil {
		return err
	}
	if !r.Kind.Known() || !r.Role.Known() {
		return fmt.Errorf("key %s: unknown kind %q or role %q", r.ID, clip(string(r.Kind)), clip(string(r.Role)))
	}
	operator := r.Role == RoleOperator
	if operator != (r.Kind == KeyOperator) || operator != r.Tenant.IsZero() {
		return fmt.Errorf("key %s: kind %q, role %q and tenant %q do not match", r.ID, r.Kind, r.Role, r.Tenant)
	}
	if len(r.Name) > MaxKeyName || !printable(r.Name) {
		return fmt.Errorf("key %s: the name is longer than %d bytes or not printable", r.ID, MaxKeyName)
	}
	if r.CreatedAtMs < 0 || r.ExpiresAtMs < 0 || r.RevokedAtMs < 0 || r.GraceUntilMs < 0 {
		return fmt.Errorf("key %s: a time is negative", r.ID)
	}
	if r.SecretSHA256 == (SecretHash{}) {
		return fmt.Errorf("key %s: the hash of the secret is missing", r.ID)
	}
	if operator && !r.Narrowing.IsZero() {
		return fmt.Errorf("key %s: an operator's key cannot be bound or derived", r.ID)
	}
	if hubID := r.Narrowing.HubID; hubID != "" && (len(hubID) > MaxHubKeyID || !printable(hubID) || r.Narrowing.Parent != "") {
		return fmt.Errorf("key %s: its id at HiveHub is invalid, or it is also a derived key", r.ID)
	}
	if parent := r.Narrowing.Parent; parent != "" && (CheckKeyID(parent) != nil || parent == r.ID || r.ExpiresAtMs == 0) {
		return fmt.Errorf("key %s: a derived key must expire and name another key as its parent", r.ID)
	}
	return nil
}

// EncodeKeyRecord returns the record's stored form: a format byte, then msgpack with sorted fields. Equal records have equal
// bytes. It returns an error if the record does not pass Check.
func EncodeKeyRecord(record *KeyRecord) ([]byte, error) {
	if record == nil {
		return nil, errors.New("encode key record: it is nil")
	}
	if err := record.Check(); err != nil {
		return nil, fmt.Errorf("encode key record: %w", err)
	}
	if record.Narrowing.IsZero() {
		return encodeRecord(record)
	}
	return encodeRecord(record, &record.Narrowing)
}

// DecodeKeyRecord decodes what EncodeKeyRecord returned. Its errors wrap [ErrRecordFormat].
func DecodeKeyRecord(data []byte) (*KeyRecord, error) {
	record := &KeyRecord{}
	parts := []any{record}
	if len(data) > 0 && data[0] == 2 {
		parts = append(parts, &record.Narrowing)
	}
	if err := decodeRecord(data, parts...); err != nil {
		return nil, fmt.Errorf("key: %w", err)
	}
	if len(parts) == 2 && record.Narrowing.IsZero() {
		return nil, fmt.Errorf("key: %w: format 2 without a binding, a parent or an id at HiveHub", ErrRecordFormat)
	}
	if err := record.Check(); err != nil {
		return nil, fmt.Errorf("key: %w: %w", ErrRecordFormat, err)
	}
	return record, nil
}
