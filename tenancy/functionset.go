package tenancy

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
)

const (
	// MaxFunctionNames bounds the names in one FunctionSet.
	MaxFunctionNames = 256
	// MaxFunctionName bounds one name in a FunctionSet, in bytes.
	MaxFunctionName = 128
)

// functionBits has one bit for each Function, at its number.
type functionBits [2]uint64

func (b functionBits) has(f Function) bool {
	return f.number < 128 && b[f.number/64]&(1<<(f.number%64)) != 0
}

func (b functionBits) with(f Function) functionBits {
	b[f.number/64] |= 1 << (f.number % 64)
	return b
}

func (b functionBits) without(f Function) functionBits {
	b[f.number/64] &^= 1 << (f.number % 64)
	return b
}

func (b functionBits) and(other functionBits) functionBits {
	return functionBits{b[0] & other[0], b[1] & other[1]}
}

// The most that each role can have, whatever a key lists.
var (
	tenantBits   = bitsWhere(func(f Function) bool { return f.Grantable() && !f.Administrative() })
	operatorBits = bitsWhere(func(f Function) bool {
		return f.Grantable() && (f.Administrative() || f == FunctionHealthRead)
	})
)

func bitsWhere(holds func(Function) bool) functionBits {
	var bits functionBits
	for _, f := range Functions() {
		if holds(f) {
			bits = bits.with(f)
		}
	}
	return bits
}

// FunctionSet is a key's allowed_functions: absent (everything that the role can have), a list (exactly those), or an empty
// list (none). The zero value is the empty list. Names that this version does not know are kept and grant nothing. A
// FunctionSet is immutable.
type FunctionSet struct {
	names  []string // sorted, without duplicates
	bits   functionBits
	absent bool
}

// EveryFunction returns the absent allowed_functions.
func EveryFunction() FunctionSet { return FunctionSet{absent: true} }

// OnlyFunctions returns the list of the given names, in any order, known or not. Too many or too long names are an error.
func OnlyFunctions(names ...string) (FunctionSet, error) {
	if len(names) > MaxFunctionNames {
		return FunctionSet{}, fmt.Errorf("allowed_functions: %d names, at most %d are allowed", len(names), MaxFunctionNames)
	}
	set := FunctionSet{names: slices.Clone(names)}
	slices.Sort(set.names)
	set.names = slices.Compact(set.names)
	for _, name := range set.names {
		if len(name) == 0 || len(name) > MaxFunctionName || !printable(name) {
			return FunctionSet{}, fmt.Errorf("allowed_functions: %q is not a valid name", clip(name))
		}
		if f, ok := LookupFunction(name); ok && f.Grantable() {
			set.bits = set.bits.with(f)
		}
	}
	return set, nil
}

// FunctionSetOf converts allowed_functions of a request; nil is absent.
func FunctionSetOf(names *[]string) (FunctionSet, error) {
	if names == nil {
		return EveryFunction(), nil
	}
	return OnlyFunctions(*names...)
}

// Absent reports whether there is no list.
func (s FunctionSet) Absent() bool { return s.absent }

// Names returns the sorted list; empty if absent. The caller owns the slice.
func (s FunctionSet) Names() []string { return slices.Clone(s.names) }

// Equal reports whether two sets are equal.
func (s FunctionSet) Equal(other FunctionSet) bool {
	return s.absent == other.absent && slices.Equal(s.names, other.names)
}

// Allows reports whether a key with this role and set has the function. A tenant's key never has an administrative one; an
// operator's key has only administrative ones and health.read, whatever it lists.
func (s FunctionSet) Allows(role Role, f Function) bool { return s.effective(role).has(f) }

// CheckFor returns a [*FunctionNameError] if the list contains a name that is unknown or cannot be granted to the role. Use
// it for requests; stored sets may contain names of a newer version.
func (s FunctionSet) CheckFor(role Role) error {
	ceiling := ceilingOf(role)
	for _, name := range s.names {
		f, known := LookupFunction(name)
		if !known || !ceiling.has(f) {
			return &FunctionNameError{Name: clip(name), Role: role, Known: known}
		}
	}
	return nil
}

// effective returns what the set grants to a key with the role.
func (s FunctionSet) effective(role Role) functionBits {
	if s.absent {
		return ceilingOf(role)
	}
	return s.bits.and(ceilingOf(role))
}

func ceilingOf(role Role) functionBits {
	switch role {
	case RoleTenant:
		return tenantBits
	case RoleOperator:
		return operatorBits
	default:
		return functionBits{}
	}
}

// MarshalJSON encodes absent as null, otherwise the sorted list.
func (s FunctionSet) MarshalJSON() ([]byte, error) {
	if s.absent {
		return []byte("null"), nil
	}
	if len(s.names) == 0 {
		return []byte("[]"), nil
	}
	return json.Marshal(s.names)
}

// UnmarshalJSON always fails, because a field that is absent in JSON would silently become the empty list. Decode into a
// *[]string and use [FunctionSetOf].
func (s *FunctionSet) UnmarshalJSON([]byte) error {
	return fmt.Errorf("allowed_functions: decode into a *[]string and use FunctionSetOf")
}

// EncodeMsgpack encodes absent as true, otherwise the sorted list. It never writes nil, which the library decodes as a zero
// value in some places.
func (s FunctionSet) EncodeMsgpack(encoder *msgpack.Encoder) error {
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
func (s *FunctionSet) DecodeMsgpack(decoder *msgpack.Decoder) error {
	code, err := decoder.PeekCode()
	if err != nil {
		return err
	}
	if code == msgpcode.True {
		*s = EveryFunction()
		_, err := decoder.DecodeBool()
		return err
	}
	length, err := decoder.DecodeArrayLen()
	if err != nil {
		return err
	}
	if length < 0 || length > MaxFunctionNames {
		return fmt.Errorf("function set: %d names", length)
	}
	names := make([]string, 0, length)
	for range length {
		name, err := decodeText(decoder, "function name", MaxFunctionName)
		if err != nil {
			return err
		}
		names = append(names, name)
	}
	*s, err = OnlyFunctions(names...)
	return err
}
