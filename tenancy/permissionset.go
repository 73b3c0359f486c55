package tenancy

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

const (
	// MaxPermissionNames bounds the names in one PermissionSet.
	MaxPermissionNames = 256
	// MaxPermissionName bounds one name in a PermissionSet, in bytes.
	MaxPermissionName = 128
)

// permissionBits has one bit for each Permission, at its number.
type permissionBits [2]uint64

func (b permissionBits) has(f Permission) bool {
	return f.number < 128 && b[f.number/64]&(1<<(f.number%64)) != 0
}

func (b permissionBits) with(f Permission) permissionBits {
	b[f.number/64] |= 1 << (f.number % 64)
	return b
}

func (b permissionBits) without(f Permission) permissionBits {
	b[f.number/64] &^= 1 << (f.number % 64)
	return b
}

func (b permissionBits) and(other permissionBits) permissionBits {
	return permissionBits{b[0] & other[0], b[1] & other[1]}
}

// The most that each role can have, whatever a key lists.
var (
	tenantBits   = bitsWhere(func(f Permission) bool { return f.Grantable() && !f.Administrative() })
	operatorBits = bitsWhere(func(f Permission) bool {
		return f.Grantable() && (f.Administrative() || f == PermissionHealthRead)
	})
)

func bitsWhere(holds func(Permission) bool) permissionBits {
	var bits permissionBits
	for _, f := range Permissions() {
		if holds(f) {
			bits = bits.with(f)
		}
	}
	return bits
}

// PermissionSet is a key's allowed_functions: absent (everything that the role can have), a list (exactly those), or an empty
// list (none). The zero value is the empty list. Names that this version does not know are kept and grant nothing. A
// PermissionSet is immutable.
type PermissionSet struct {
	names  []string // sorted, without duplicates
	bits   permissionBits
	absent bool
}

// EveryPermission returns the absent allowed_functions.
func EveryPermission() PermissionSet { return PermissionSet{absent: true} }

// OnlyPermissions returns the list of the given names, in any order, known or not. Too many or too long names are an error.
func OnlyPermissions(names ...string) (PermissionSet, error) {
	if len(names) > MaxPermissionNames {
		return PermissionSet{}, fmt.Errorf("allowed_functions: %d names, at most %d are allowed", len(names), MaxPermissionNames)
	}
	set := PermissionSet{names: slices.Clone(names)}
	slices.Sort(set.names)
	set.names = slices.Compact(set.names)
	for _, name := range set.names {
		if len(name) == 0 || len(name) > MaxPermissionName || !printable(name) {
			return PermissionSet{}, fmt.Errorf("allowed_functions: %q is not a valid name", clip(name))
		}
		if f, ok := LookupPermission(name); ok && f.Grantable() {
			set.bits = set.bits.with(f)
		}
	}
	return set, nil
}

// PermissionSetOf converts allowed_functions of a request; nil is absent.
func PermissionSetOf(names *[]string) (PermissionSet, error) {
	if names == nil {
		return EveryPermission(), nil
	}
	return OnlyPermissions(*names...)
}

// Absent reports whether there is no list.
func (s PermissionSet) Absent() bool { return s.absent }

// Names returns the sorted list; empty if absent. The caller owns the slice.
func (s PermissionSet) Names() []string { return slices.Clone(s.names) }

// Equal reports whether two sets are equal.
func (s PermissionSet) Equal(other PermissionSet) bool {
	return s.absent == other.absent && slices.Equal(s.names, other.names)
}

// Allows reports whether a key with this role and set has the permission. A tenant's key never has an administrative one; an
// operator's key has only administrative ones and health.read, whatever it lists.
func (s PermissionSet) Allows(role Role, f Permission) bool { return s.effective(role).has(f) }

// CheckFor returns a [*PermissionNameError] if the list contains a name that is unknown or cannot be granted to the role. Use
// it for requests; stored sets may contain names of a newer version.
func (s PermissionSet) CheckFor(role Role) error {
	ceiling := ceilingOf(role)
	for _, name := range s.names {
		f, known := LookupPermission(name)
		if !known || !ceiling.has(f) {
			return &PermissionNameError{Name: clip(name), Role: role, Known: known}
		}
	}
	return nil
}

// effective returns what the set grants to a key with the role.
func (s PermissionSet) effective(role Role) permissionBits {
	if s.absent {
		return ceilingOf(role)
	}
	return s.bits.and(ceilingOf(role))
}

func ceilingOf(role Role) permissionBits {
	switch role {
	case RoleTenant:
		return tenantBits
	case RoleOperator:
		return operatorBits
	default:
		return permissionBits{}
	}
}

// MarshalJSON encodes absent as null, otherwise the sorted list.
func (s PermissionSet) MarshalJSON() ([]byte, error) {
	if s.absent {
		return []byte("null"), nil
	}
	if len(s.names) == 0 {
		return []byte("[]"), nil
	}
	return json.Marshal(s.names)
}

// UnmarshalJSON always fails, because a field that is absent in JSON would silently become the empty list. Decode into a
// *[]string and use [PermissionSetOf].
func (s *PermissionSet) UnmarshalJSON([]byte) error {
	return fmt.Errorf("allowed_functions: decode into a *[]string and use FunctionSetOf")
}

// EncodeMsgpack encodes absent as true, otherwise the sorted list. It never writes nil, which the library decodes as a zero
// value in some places.
func (s PermissionSet) EncodeMsgpack(encoder *msgpack.Encoder) error {
	if s.absent {
		return encoder.EncodeBool(true)
	}
	if err := encoder.EncodeArrayLen(len(s.names)); err != nil {
		return err
	}
	for _, name := range s.names {
		if err := encoder.EncodeString(name); err != nil {
			return err
		}
	}
	return nil
}

// DecodeMsgpack decodes what EncodeMsgpack wrote.
func (s *PermissionSet) DecodeMsgpack(decoder *msgpack.Decoder) error {
	code, err := decoder.PeekCode()
	if err != nil {
		return err
	}
	if code == msgpcode.True {
		*s = EveryPermission()
		_, err := decoder.DecodeBool()
		return err
	}
	length, err := decoder.DecodeArrayLen()
	if err != nil {
		return err
	}
	if length < 0 || length > MaxPermissionNames {
		return fmt.Errorf("function set: %d names", length)
	}
	names := make([]string, 0, length)
	for range length {
		name, err := decodeText(decoder, "function name", MaxPermissionName)
		if err != nil {
			return err
		}
		names = append(names, name)
	}
	*s, err = OnlyPermissions(names...)
	return err
}
