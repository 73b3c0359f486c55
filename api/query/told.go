package query

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/members"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/fsm"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

// told is what a query may learn about the server. Everything comes from the principal that asks: its tenant's databases and
// limits, and the queries of its own key.
type told struct {
	ctx       context.Context // of the query
	engine    *Engine
	principal tenancy.Principal
	database  fsm.Database
	metadata  *value.Map
}

var (
	_ fn.Server      = (*told)(nil)
	_ fn.SchemaGuard = (*told)(nil)
)

// CheckSchemaAccess implements fn.SchemaGuard.
func (t *told) CheckSchemaAccess() error {
	return t.engine.gate.Allow(t.principal, tenancy.FunctionSchemaRead)
}

// User returns the name of the key, or its id if it has no name.
func (t *told) User() string {
	if record, ok := t.engine.machine.Registry().Key(t.principal.KeyID()); ok && record.Name != "" {
		return record.Name
	}
	return t.principal.KeyID()
}

// Databases implements fn.Server.
func (t *told) Databases() []fn.Database {
	leads := t.engine.leader.Term() != 0
	var list []fn.Database
	for _, d := range t.engine.machine.Registry().Databases(t.principal.Tenant()) {
		known := fn.Database{
			ID: strconv.FormatUint(uint64(d.Number), 10), Name: shownName(d.Name), Created: time.UnixMilli(d.CreatedAtMs),
			Default: d.Number == tenancy.DefaultDatabaseID, Current: d.Name == t.database.Name, Writer: leads, Address: t.engine.node.Self().Bolt,
		}
		if known.Default {
			known.Aliases = []string{d.Name}
		}
		list = append(list, known)
	}
	if t.engine.isSystemOf(t.principal.Tenant(), systemDatabase) {
		list = append(list, fn.Database{Name: systemDatabase, System: true, Writer: leads})
	}
	return list
}

// shownName returns the name under which a database is shown: programs look for the one that Neo4j gives the default database.
func shownName(database string) string {
	if database == tenancy.DefaultDatabase {
		return tenancy.DatabaseAlias
	}
	return database
}

// Metadata implements fn.Server.
func (t *told) Metadata() *value.Map { return t.metadata }

// Terminate implements fn.Server.
func (t *told) Terminate(ids []string) (ended []string, err error) {
	here := t.engine.node.Self().ID + "."
	others := slices.DeleteFunc(slices.Clone(ids), func(id string) bool { return strings.HasPrefix(id, here) })
	if len(others) > 0 {
		ended = t.askLeader(others).Ended
		others = slices.DeleteFunc(others, func(id string) bool { return slices.Contains(ended, id) })
	}
	if len(others) > 0 {
		var more []string
		more, err = t.terminateElsewhere(others)
		ended = append(ended, more...)
	}
	return append(ended, t.engine.terminateHere(t.principal.KeyID(), ids)...), err // last, since this query may be among them
}

// terminateElsewhere ends the key's queries on other nodes.
func (t *told) terminateElsewhere(ids []string) (ended []string, err error) {
	e := t.engine
	answers, missing := members.Everyone(t.ctx, e.node, methodQueries, nil, func(context.Context) (queryList, error) { return queryList{}, nil })
	for i := range answers {
		for _, q := range answers[i].all() {
			if q.KeyID != t.principal.KeyID() || !slices.Contains(ids, q.ID) {
				continue
			}
			if err := e.kill(t.ctx, q.ID, byOwnKey); err == nil {
				ended = append(ended, q.ID)
			} else if !admission.IsNotFound(err) {
				return nil, err
			}
		}
	}
	if len(missing) > 0 && len(ended) < len(ids) {
		return nil, refusal.New(refusal.NotReady, "%d of %d queries of other nodes were ended; the others may run on nodes that do not reply", len(ended), len(ids))
	}
	return ended, nil
}

// Indexes implements fn.Server.
func (t *told) Indexes() ([]graph.IndexDefinition, error) {
	pinned, err := t.engine.machine.Pin(t.ctx, t.principal.Tenant(), t.database.Number)
	if err != nil {
		return nil, err
	}
	defer pinned.Release()
	return pinned.Graph.Indexes(), nil
}

// Settings implements fn.Server, with the names that Neo4j gives to what programs ask for.
func (t *told) Settings() []fn.Setting {
	account, ok := t.engine.machine.Registry().Account(t.principal.Tenant())
	if !ok {
		return nil
	}
	return []fn.Setting{
		{Name: "client.allow_telemetry", Value: "false", Description: "Whether client programs may send usage data to their makers"},
		{Name: "db.memory.transaction.max", Value: strconv.FormatUint(number(account.Limits.MaxQueryMemoryBytes), 10) + "B", Description: "The memory of a query; 0B is unlimited"},
		{Name: "db.transaction.timeout", Value: strconv.FormatUint(number(account.Limits.MaxQueryMs), 10) + "ms", Description: "The time of a query; 0ms is unlimited"},
		{Name: "dbms.security.auth_enabled", Value: "true", Description: "Whether requests need a key"},
		{Name: "initial.dbms.default_database", Value: shownName(tenancy.DefaultDatabase), Description: "The database of a query that names none"},
	}
}
