package control

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// Words of hivehub.allow that stand for a whole list.
const (
	allowAll  = "all"
	allowNone = "none"
)

// Allowed narrows the permissions of callers whom the gateway or a key of the hub identifies. The zero value narrows none.
type Allowed struct {
	byKey map[string]tenancy.PermissionSet // by the hub's access key id; "" for all others
}

// ParseAllowed parses a list. An item is permissions separated by spaces, or "all" or "none"; with "<access key id>=" before
// them they apply to that key only, in place of the others.
func ParseAllowed(items []string) (Allowed, error) {
	names := map[string][]string{}
	for _, item := range items {
		keyID, list, named := strings.Cut(item, "=")
		keyID = strings.TrimSpace(keyID)
		if !named {
			keyID, list = "", item
		} else if err := hivehub.CheckAccessKeyID(keyID); err != nil {
			return Allowed{}, fmt.Errorf("%q: %w", item, err)
		}
		if strings.TrimSpace(list) == "" {
			return Allowed{}, fmt.Errorf("%q names no permission: write %q for none", item, allowNone)
		}
		names[keyID] = append(names[keyID], strings.Fields(list)...)
	}
	allowed := Allowed{byKey: map[string]tenancy.PermissionSet{}}
	for _, keyID := range slices.Sorted(maps.Keys(names)) {
		set, err := parsePermissions(names[keyID])
		if err != nil {
			return Allowed{}, err
		}
		allowed.byKey[keyID] = set
	}
	return allowed, nil
}

func parsePermissions(names []string) (tenancy.PermissionSet, error) {
	if len(names) == 1 && names[0] == allowAll {
		return tenancy.EveryPermission(), nil
	}
	if len(names) == 1 && names[0] == allowNone {
		return tenancy.PermissionSet{}, nil
	}
	for _, name := range names {
		if f, ok := tenancy.LookupPermission(name); !ok || !tenancy.EveryPermission().Allows(tenancy.RoleTenant, f) {
			return tenancy.PermissionSet{}, fmt.Errorf("%q is not a permission of tenants (%q and %q must stand alone)", name, allowAll, allowNone)
		}
	}
	return tenancy.OnlyPermissions(names...)
}

// Items returns the list that ParseAllowed parses into a, in a fixed order.
func (a Allowed) Items() []string {
	items := []string{permissionsText(a.of(""))}
	for _, keyID := range slices.Sorted(maps.Keys(a.byKey)) {
		if keyID != "" {
			items = append(items, keyID+"="+permissionsText(a.byKey[keyID]))
		}
	}
	return items
}

func permissionsText(set tenancy.PermissionSet) string {
	switch names := set.Names(); {
	case set.Absent():
		return allowAll
	case len(names) == 0:
		return allowNone
	default:
		return strings.Join(names, " ")
	}
}

func (a Allowed) of(accessKeyID string) tenancy.PermissionSet {
	for _, id := range [...]string{accessKeyID, ""} {
		if set, ok := a.byKey[id]; ok {
			return set
		}
	}
	return tenancy.EveryPermission()
}
