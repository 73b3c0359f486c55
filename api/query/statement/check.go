package statement

import (
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/idempotency"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// planPermissions maps the kind of a plan to the permission that it needs (LAW 5, ByPlan).
var planPermissions = map[cypher.Kind]tenancy.Permission{
	cypher.KindRead:        tenancy.PermissionCypherRead,
	cypher.KindWrite:       tenancy.PermissionCypherWrite,
	cypher.KindSchemaRead:  tenancy.PermissionSchemaRead,
	cypher.KindSchemaWrite: tenancy.PermissionSchemaWrite,
	cypher.KindDatabase:    tenancy.PermissionDatabaseWrite,
}

// Permission returns the permission that a plan of the given kind needs.
func Permission(kind cypher.Kind) tenancy.Permission { return planPermissions[kind] }

// checkPlan checks the request's permission, and rejects a plan that writes if the request is read-only.
func (pr *Preparer) checkPlan(request Request, query *cypher.Query) error {
	kind := query.Kind()
	if request.OnPlan != nil {
		request.OnPlan(request.permission(kind))
	}
	if err := pr.gate.Check(request.Principal, request.permission(kind)); err != nil {
		return err
	}
	if err := pr.gate.CheckControl(request.Principal, planPermissions[kind]); err != nil {
		return err
	}
	if request.ReadOnly && query.Writes() {
		return apierror.ReadOnly("Only read-only queries are allowed here, but this query would change the %s", changedBy[kind])
	}
	// A tool's or a route's own permission does not cover changes of the schema, once the cluster supports data roles.
	if kind == cypher.KindSchemaWrite && query.Writes() && !definesOwnSchema(request.Permission) && pr.machine.Features().CheckRoles() == nil {
		return pr.gate.Check(request.Principal, tenancy.PermissionSchemaWrite)
	}
	return nil
}

// definesOwnSchema reports whether the schema commands under a permission are written by Nexus and not by the caller: the indexes
// of upsert_graph and of the memory, and the option that ALTER DATABASE sets.
func definesOwnSchema(f tenancy.Permission) bool {
	switch f {
	case tenancy.PermissionMCPUpsertGraph, tenancy.PermissionMCPListScopes, tenancy.PermissionMCPLimitScopes, tenancy.PermissionDatabaseWrite:
		return true
	}
	return f.Memory()
}

// changedBy names, for error messages, what a plan of each kind changes.
var changedBy = map[cypher.Kind]string{cypher.KindWrite: "graph", cypher.KindSchemaWrite: "schema", cypher.KindDatabase: "databases"}

// CheckAnyQuery returns an error if the principal has no permission to run any kind of query.
func (pr *Preparer) CheckAnyQuery(p tenancy.Principal) error {
	for _, permission := range planPermissions {
		if pr.gate.Check(p, permission) == nil && !p.Tenant().IsZero() {
			return nil
		}
	}
	return pr.gate.Check(p, tenancy.PermissionCypherRead)
}

// checkFormat rejects a row format of a later release.
func (pr *Preparer) checkFormat(format answer.Format) error {
	if !format.Known() {
		return apierror.New(apierror.BadRequest, "This node does not support row format %d", format)
	}
	return nil
}

// checkDatabaseID refuses an expected id that Run.ResolveAgain would not check.
func (pr *Preparer) checkDatabaseID(r *Run) error {
	switch {
	case r.Input.DatabaseID == "":
		return nil
	case r.System || r.Query.Kind() == cypher.KindDatabase:
		return apierror.New(apierror.BadRequest, "database_id is for a query on a database's data or schema, not for the system database or a command on databases")
	}
	return pr.machine.Features().CheckDatabaseIDs()
}

// checkOptions validates the consistency level and the idempotency key of a request.
func checkOptions(request Request, query *cypher.Query) error {
	switch request.Consistency {
	case "", Strong, AtBookmark, Local:
	default:
		return apierror.New(apierror.BadRequest, "consistency must be strong, bookmark or local, not %q", string(request.Consistency))
	}
	switch {
	case request.Consistency == Local && query.Writes():
		return apierror.New(apierror.BadRequest, "A query that writes cannot have consistency local: writes always go through the leader")
	case request.Consistency == AtBookmark && request.Bookmark == "":
		return apierror.New(apierror.BadRequest, "consistency bookmark needs a bookmark")
	case request.IdempotencyKey != "":
		return idempotency.CheckKey(request.IdempotencyKey)
	}
	return nil
}
