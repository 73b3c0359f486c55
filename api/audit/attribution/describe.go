package attribution

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/tenancy"
)

// fields has the values of an object by their names in the audit log. It is nil for an object that does not exist.
type fields map[string]any

// object is something that has fields.
type object struct {
	kind, id string
	tenant   tenancy.ID
}

// describe compares the records of a command, field by field.
func describe(all *fsm.Changes) (changes []Change) {
	for _, c := range all.Tenants {
		changes = append(changes, describeTenant(c)...)
	}
	for _, c := range all.Keys {
		key := cmp.Or(c.After, c.Before)
		before, after := sides(c, keyFields)
		if c.After == nil { // a tenant's deletion may take thousands of keys
			before = fields{"role": key.Role}
		}
		changes = append(changes, compare(object{"key", key.ID, key.Tenant}, before, after)...)
	}
	changes = describeEach(changes, all.Plans, "plan", func(p *tenancy.Plan) string { return p.Name }, planFields)
	changes = describeEach(changes, all.Cells, "cell", func(c *tenancy.Cell) string { return c.Name }, cellFields)
	changes = describeEach(changes, all.Members, "member", func(m *fsm.ChangedMember) string { return m.ID }, memberFields)
	return describeEach(changes, all.Cluster, "cluster", func(*fsm.ChangedCluster) string { return "" }, clusterFields)
}

// describeEach appends the changes of records that belong to no tenant.
func describeEach[T any](changes []Change, records []fsm.Change[T], kind string, id func(*T) string, of func(*T) fields) []Change {
	for _, c := range records {
		before, after := sides(c, of)
		changes = append(changes, compare(object{kind: kind, id: id(cmp.Or(c.After, c.Before))}, before, after)...)
	}
	return changes
}

func describeTenant(c fsm.Change[fsm.ChangedTenant]) []Change {
	id := cmp.Or(c.After, c.Before).Account.ID
	if c.Before != nil && tenancy.IdentityOf(c.Before.Account) == "" { // the account only reserves the id of an import
		c.Before = nil
	}
	if c.After != nil && tenancy.IdentityOf(c.After.Account) == "" {
		return nil
	}
	before, after := sides(c, tenantFields)
	changes := compare(object{"tenant", id.String(), id}, before, after)
	old := cmp.Or(c.Before, &fsm.ChangedTenant{})
	now := cmp.Or(c.After, &fsm.ChangedTenant{})
	for _, name := range keysOfBoth(old.Databases, now.Databases) {
		if before, after := databaseFields(old, name), databaseFields(now, name); !maps.Equal(before, after) {
			changes = append(changes, compare(object{"database", name, id}, before, after)...)
		}
	}
	for _, number := range keysOfBoth(old.Restores, now.Restores) {
		changes = append(changes, compare(object{"restore", fmt.Sprint(number), id}, restoreFields(old, number), restoreFields(now, number))...)
	}
	return changes
}

func sides[T any](c fsm.Change[T], of func(*T) fields) (before, after fields) {
	if c.Before != nil {
		before = of(c.Before)
	}
	if c.After != nil {
		after = of(c.After)
	}
	return before, after
}

// compare returns the fields that differ, in the order of their names.
func compare(o object, before, after fields) (changes []Change) {
	action := actionOf(o.kind, before, after)
	for _, name := range keysOfBoth(before, after) {
		if old, now := before.encode(name), after.encode(name); !bytes.Equal(old, now) {
			field := audit.Change{Object: strings.TrimSpace(o.kind + " " + o.id), Field: name, Old: old, New: now}
			changes = append(changes, Change{Field: field, TenantID: o.tenant.String(), ID: o.id, Action: action})
		}
	}
	return changes
}

// statusActions names the changes of a tenant's status by the new one.
var statusActions = map[any]string{
	tenancy.StatusActive: "resumeTenant", tenancy.StatusSuspended: "suspendTenant", tenancy.StatusDeleted: "deleteTenant",
}

// actionOf names a change as the route does that has the same effect, so that one search finds both.
func actionOf(kind string, before, after fields) string {
	title := strings.ToUpper(kind[:1]) + kind[1:]
	switch {
	case before == nil:
		return "create" + title
	case after == nil && kind == "database":
		return "dropDatabase"
	case after == nil:
		return "delete" + title
	case kind == "tenant" && before["status"] != after["status"]:
		return statusActions[after["status"]]
	case kind == "key" && after["revoked_at"] != nil && (before["revoked_at"] == nil || before["grace_until"] != after["grace_until"]):
		return "revokeKey"
	}
	return "update" + title
}

// encode returns nil for a field that is absent.
func (f fields) encode(name string) json.RawMessage {
	value, present := f[name]
	if !present {
		return nil
	}
	encoded, err := json.Marshal(value)
	if err != nil {
		panic(fmt.Sprintf("attribution: the field %s cannot be encoded: %v", name, err))
	}
	return encoded
}

func keysOfBoth[K cmp.Ordered, V any](a, b map[K]V) []K {
	keys := slices.AppendSeq(slices.Collect(maps.Keys(a)), maps.Keys(b))
	slices.Sort(keys)
	return slices.Compact(keys)
}
