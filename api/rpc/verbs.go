package rpc

import (
	"cmp"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// verb is a row of the table.
type verb struct {
	// permission is what the key needs. It is zero for the verbs that need no key, which run in the session's goroutine.
	permission tenancy.Permission
	arguments  []argument
	handle     func(*call) error
	// filtered marks a verb that reaches data only through package views. Any other refuses a key with a data role.
	filtered bool
	// changesSession marks a verb that is answered before the next request is read.
	changesSession bool
	// long marks a verb whose time the service limits.
	long bool
}

type argument struct {
	name     string
	kind     value.Kind
	optional bool // it may be absent or Null
}

func text(name string) argument { return argument{name: name, kind: value.KindString} }

func optional(name string, kind value.Kind) argument { return argument{name, kind, true} }

// verbs is the table. With PermissionByPlan, the service checks the function that the query's plan needs.
var verbs = map[string]verb{
	"HELLO": {arguments: []argument{optional("version", value.KindInt)}, handle: (*call).hello},
	"AUTH":  {arguments: []argument{text("key-or-user"), optional("key", value.KindString)}, handle: (*call).auth},
	"QUIT":  {handle: (*call).quit},

	"PING":   {permission: tenancy.PermissionHealthRead, filtered: true, handle: (*call).ping},
	"HEALTH": {permission: tenancy.PermissionHealthRead, filtered: true, handle: (*call).health},

	"CYPHER":             {permission: tenancy.PermissionByPlan, filtered: true, arguments: []argument{text("query"), optional("parameters", value.KindMap)}, handle: (*call).cypher, long: true},
	"NODE_CREATE_EXT":    {permission: tenancy.PermissionCypherWrite, arguments: []argument{text("json")}, handle: (*call).createNode},
	"NODE_GET_BY_EXT_ID": {permission: tenancy.PermissionCypherRead, filtered: true, arguments: []argument{text("id")}, handle: (*call).findNode},

	"STATS":         {permission: tenancy.PermissionStatsRead, filtered: true, handle: (*call).stats},
	"LABELS":        {permission: tenancy.PermissionSchemaRead, filtered: true, handle: fromSchema(labels)},
	"REL_TYPES":     {permission: tenancy.PermissionSchemaRead, filtered: true, handle: fromSchema(relationshipTypes)},
	"PROPERTY_KEYS": {permission: tenancy.PermissionSchemaRead, filtered: true, handle: fromSchema(propertyKeys)},
	"INDEXES":       {permission: tenancy.PermissionSchemaRead, filtered: true, handle: fromSchema(indexes)},

	"DB_LIST":    {permission: tenancy.PermissionDatabaseRead, handle: (*call).listDatabases},
	"DB_CREATE":  {permission: tenancy.PermissionDatabaseWrite, arguments: []argument{text("name")}, handle: (*call).createDatabase},
	"DB_DROP":    {permission: tenancy.PermissionDatabaseWrite, arguments: []argument{text("name")}, handle: (*call).dropDatabase},
	"DB_USE":     {permission: tenancy.PermissionDatabaseRead, arguments: []argument{text("name")}, handle: (*call).useDatabase, changesSession: true},
	"DB_CURRENT": {permission: tenancy.PermissionAnyKey, filtered: true, handle: (*call).currentDatabase},
}

// verbNamed returns a row of the table. An unknown verb has no handler, and only a valid key learns that.
func verbNamed(name string) verb {
	if v, known := verbs[name]; known {
		return v
	}
	return verb{permission: tenancy.PermissionAnyKey}
}

func (v verb) needsKey() bool { return !v.permission.IsZero() }

// takes reports whether the arguments have the verb's number and types.
func (v verb) takes(given []value.Value) bool {
	for i, a := range v.arguments {
		if absent := i >= len(given) || given[i].IsNull(); absent && !a.optional || !absent && given[i].Kind() != a.kind {
			return false
		}
	}
	return len(given) <= len(v.arguments)
}

// tags are the protocol's names for the types of arguments.
var tags = map[value.Kind]string{value.KindString: "Str", value.KindInt: "Int", value.KindMap: "Map"}

// usage returns how a verb is written, such as "CYPHER query:Str [parameters:Map]".
func (v verb) usage(name string) string {
	for _, a := range v.arguments {
		written := a.name + ":" + tags[a.kind]
		if a.optional {
			written = "[" + written + "]"
		}
		name += " " + written
	}
	return name
}

// given returns an optional argument, and whether it is there.
func (c *call) given(i int) (value.Value, bool) {
	if i >= len(c.arguments) {
		return value.Null, false
	}
	return c.arguments[i], !c.arguments[i].IsNull()
}

// fields is a map in a response.
type fields map[string]value.Value

func (f fields) value() value.Value {
	var m value.MapBuilder
	for key, v := range f {
		m.Set(key, v)
	}
	return value.MapOf(m.Map())
}

// answer writes the value of a successful response. A large one takes time slices and reserves its memory, and may be refused.
func (c *call) answer(v value.Value) (err error) {
	defer c.load.Yield()
	c.out.Has = func(length int) bool {
		if err == nil && length > max(c.reserved, uncountedBytes) {
			err = cmp.Or(c.reserve(2*length), c.load.Pace())
		}
		return err == nil
	}
	c.out.Value(v)
	return err
}

// reserve raises the memory that the load has for the response.
func (c *call) reserve(bytes int) error {
	if bytes <= c.reserved {
		return nil
	}
	err := c.load.Grow(int64(bytes - c.reserved))
	if err == nil {
		c.reserved = bytes
	}
	return err
}
