package oauth

import (
	"fmt"
	"strings"

	"github.com/hivellm/nexus/tenancy"
)

// unrestrictedRole is the value of the role's claim in a token that sees all data.
const unrestrictedRole = "*"

// attributeNames returns the claims that become attributes.
func (s Settings) attributeNames() []string {
	return strings.Fields(strings.ReplaceAll(s.AttributeClaims, ",", " "))
}

// restrictionOf returns the data role of a token, with those of its attributes that it has. A token without the role's claim is
// refused: it would otherwise see everything.
func (s Settings) restrictionOf(c claims) (none tenancy.Restriction, err error) {
	if s.DataRoleClaim == "" {
		return none, nil
	}
	role, err := c.one(s.DataRoleClaim)
	if err != nil || role == unrestrictedRole {
		return none, err
	}
	attributes := map[string]any{}
	for _, name := range s.attributeNames() {
		if claim := c.find(name); claim != nil {
			attributes[name] = claim
		}
	}
	restriction, err := tenancy.NewRestriction(role, attributes)
	if err != nil {
		return none, fmt.Errorf("its data role or its attributes are invalid: %w", err)
	}
	return restriction, nil
}
