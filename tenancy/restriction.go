package tenancy

import (
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Limits of a Restriction.
const (
	MaxAttributes = 16
	// MaxAttributeBytes bounds the names and the JSON values of all attributes together.
	MaxAttributeBytes = 2 << 10
)

// dataRoleName accepts the names that CREATE ROLE accepts.
var dataRoleName = regexp.MustCompile(`^[\pL\pN_][\pL\pN_.:-]{0,63}$`)

// Restriction confines a caller to what a data role shows of a database, given the caller's attributes. Equal restrictions compare
// equal. The zero value restricts nothing.
type Restriction struct {
	role string
	// attributes has a line for each, sorted: the name, a tab, and the value in JSON.
	attributes string
}

// NewRestriction returns the restriction to a role. The value of an attribute is a string, an int64, a json.Number that is an
// integer, or an []any of those.
func NewRestriction(role string, attributes map[string]any) (Restriction, error) {
	if !dataRoleName.MatchString(role) {
		return Restriction{}, errors.New("the name of a data role has 1 to 64 letters, digits and the characters _ . : -, and does not begin with one of the last three")
	}
	if len(attributes) > MaxAttributes {
		return Restriction{}, fmt.Errorf("%d attributes, at most %d are allowed", len(attributes), MaxAttributes)
	}
	var text []byte
	for _, name := range slices.Sorted(maps.Keys(attributes)) {
		if name == "" || !printable(name) {
			return Restriction{}, errors.New("the name of an attribute is empty or not printable")
		}
		var valid bool
		if text, valid = appendAttribute(append(text, name+"\t"...), attributes[name]); !valid {
			return Restriction{}, fmt.Errorf("the attribute %q must be a string, an integer or a list of those", clip(name))
		}
		text = append(text, '\n')
	}
	if bytes := len(text) - 2*len(attributes); bytes > MaxAttributeBytes {
		return Restriction{}, fmt.Errorf("the attributes take %d bytes, at most %d are allowed", bytes, MaxAttributeBytes)
	}
	return Restriction{role, string(text)}, nil
}

func appendAttribute(dst []byte, attribute any) (_ []byte, valid bool) {
	items, isList := attribute.([]any)
	if !isList {
		return appendScalar(dst, attribute)
	}
	dst = append(dst, '[')
	for i, item := range items {
		if i > 0 {
			dst = append(dst, ',')
		}
		if dst, valid = appendScalar(dst, item); !valid {
			return nil, false
		}
	}
	return append(dst, ']'), true
}

func appendScalar(dst []byte, scalar any) (_ []byte, valid bool) {
	switch x := scalar.(type) {
	case string:
		quoted, err := jsontext.AppendQuote(dst, x)
		return quoted, err == nil
	case int64:
		return strconv.AppendInt(dst, x, 10), true
	case json.Number:
		n, err := x.Int64()
		return strconv.AppendInt(dst, n, 10), err == nil
	}
	return nil, false
}

// ParseRestriction returns the restriction with a Role and an AttributeText. Two empty strings give the zero value.
func ParseRestriction(role, attributeText string) (Restriction, error) {
	if role == "" && attributeText == "" {
		return Restriction{}, nil
	}
	r, err := NewRestriction(role, Restriction{attributes: attributeText}.Attributes())
	if err == nil && r.attributes != attributeText {
		return Restriction{}, errors.New("the attributes of a data role are malformed")
	}
	return r, err
}

// IsZero reports whether it restricts nothing.
func (r Restriction) IsZero() bool { return r.role == "" }

// Role returns the name of the data role; "" for none.
func (r Restriction) Role() string { return r.role }

// AttributeText returns the stored form of the attributes.
func (r Restriction) AttributeText() string { return r.attributes }

// Attributes returns the attributes, with integers as json.Number; nil for none.
func (r Restriction) Attributes() (attributes map[string]any) {
	for line := range strings.Lines(r.attributes) {
		name, encoded, _ := strings.Cut(line, "\t")
		var attribute any
		decoder := json.NewDecoder(strings.NewReader(encoded))
		decoder.UseNumber()
		_ = decoder.Decode(&attribute) // only ParseRestriction has a malformed value, and NewRestriction refuses its nil
		if attributes == nil {
			attributes = map[string]any{}
		}
		attributes[name] = attribute
	}
	return attributes
}

// Only returns the restriction with just those attributes that have one of some names.
func (r Restriction) Only(names []string) Restriction {
	only := Restriction{role: r.role}
	for line := range strings.Lines(r.attributes) {
		if name, _, _ := strings.Cut(line, "\t"); slices.Contains(names, name) {
			only.attributes += line
		}
	}
	return only
}

// restrictedBits is the most that a caller with a data role can have. Each of these reads only the role's view, where a
// frontend's table marks it so.
var restrictedBits = bitsWhere(func(f Permission) bool {
	return slices.Contains([]Permission{
		PermissionCypherRead, PermissionSchemaRead, PermissionStatsRead, PermissionTx, PermissionHealthRead,
		PermissionMCPReadCypher, PermissionMCPExplainCypher, PermissionMCPGetSchema, PermissionMCPGetStats,
		PermissionMCPFindNodes, PermissionMCPGetNeighbors, PermissionMCPFindPath,
	}, f)
})

// Restriction returns the binding's data role with its attributes.
func (b Binding) Restriction() Restriction { return b.restriction }

// Restrict returns the binding with a data role. If it names no database, it is bound to the one named home: with all databases,
// a caller could read an old copy that has wider rules.
func (b Binding) Restrict(r Restriction, home string) (Binding, error) {
	switch {
	case r.IsZero():
		return b, nil
	case b.scope != "":
		return Binding{}, errors.New("a data role cannot be combined with a scope of the memory")
	case b.databases == "":
		b.databases = CanonicalDatabase(home)
	}
	b.restriction = r
	return b, nil
}

// Restricted reports whether the caller has a data role.
func (p Principal) Restricted() bool { return !p.binding.restriction.IsZero() }

// CheckUnrestricted returns a [*BindingError] if the caller has a data role. wanted describes what was asked for.
func (p Principal) CheckUnrestricted(wanted string) error {
	if p.Restricted() {
		return &BindingError{Wanted: wanted, Binding: p.binding}
	}
	return nil
}
