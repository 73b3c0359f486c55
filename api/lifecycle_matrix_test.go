package api_test

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/frontend/lifecycle"
	"github.com/hivellm/nexus/tenancy"
	"github.com/hivellm/nexus/tenancy/ledger"
)

var (
	reading     = sampleStatement{"RETURN 1", tenancy.PermissionCypherRead, tenancy.PermissionMCPReadCypher}
	writing     = sampleStatement{"CREATE (:A)", tenancy.PermissionCypherWrite, tenancy.PermissionMCPWriteCypher}
	inDefault   = sampleStatement{"USE neo4j CREATE (:A)", tenancy.PermissionCypherWrite, tenancy.PermissionMCPWriteCypher}
	readSchema  = sampleStatement{"SHOW INDEXES", tenancy.PermissionSchemaRead, tenancy.PermissionMCPExecuteCypher}
	writeSchema = sampleStatement{"DROP INDEX none IF EXISTS", tenancy.PermissionSchemaWrite, tenancy.PermissionMCPExecuteCypher}
	failing     = sampleStatement{"UNWIND [0] AS x RETURN 1 / x", tenancy.PermissionCypherRead, tenancy.PermissionMCPReadCypher}
	malformed   = sampleStatement{"RETUR 1", tenancy.PermissionCypherRead, tenancy.PermissionMCPReadCypher}

	free, oneRead, oneWrite = ledger.Units{}, ledger.Units{Requests: 1}, ledger.Units{Requests: 1, Writes: 1}
)

// caller is a kind of key.
type caller uint8

const (
	permitted      caller = iota // has only the permission that the statement needs
	otherwise                    // has all others
	powerless                    // has none
	operator                     // has no tenant
	unknownKey                   // was never created
	revoked                      // after its login
	suspended                    // its tenant is, after its login
	withoutRate                  // its tenant's rate is zero
	withoutMonthly               // its tenant's monthly quota of writes is zero
	inDatabase                   // is bound to the database default
	elsewhere                    // is bound to another database
	inScope                      // is bound to a scope of the memory
	derived                      // from a permitted key
	orphaned                     // is derived from a key that is revoked after the login
	expired                      // a token, as the following
	unsigned
	foreign // is for another audience
)

// records describes the audit record of a request for each frontend: its function, and whether it has the caller's key and
// tenant. "" stands for the statement's permission with both.
type records [4]string

const (
	unplanned = "(by plan), key, tenant"
	stranger  = "authenticate, key"
)

type row struct {
	name      string
	caller    caller
	statement sampleStatement
	outcome   audit.Outcome
	code      string
	charge    ledger.Units
	records   records
}

// matrix is what every frontend must do with a request. Where their records differ, the order is REST, MCP, Bolt, RPC. Neo4j's
// HTTP interfaces have those of REST.
var matrix = []row{
	{"read", permitted, reading, audit.OK, "", oneRead, records{}},
	{"write", permitted, writing, audit.OK, "", oneWrite, records{}},
	{"read the schema", permitted, readSchema, audit.OK, "", oneRead, records{}},
	{"write the schema", permitted, writeSchema, audit.OK, "", oneWrite, records{}},
	{"fail while running", permitted, failing, audit.Failed, "QUERY_SEMANTIC", oneRead, records{}},
	{"fail to parse", permitted, malformed, audit.Failed, "QUERY_SYNTAX", free, records{unplanned, "", unplanned, unplanned}},

	{"read with other permissions", otherwise, reading, audit.Denied, "FUNCTION_NOT_ALLOWED", free, records{}},
	{"write with other permissions", otherwise, writing, audit.Denied, "FUNCTION_NOT_ALLOWED", free, records{}},
	{"read the schema with other permissions", otherwise, readSchema, audit.Denied, "FUNCTION_NOT_ALLOWED", free, records{}},
	{"write the schema with other permissions", otherwise, writeSchema, audit.Denied, "FUNCTION_NOT_ALLOWED", free, records{}},
	{"no permission", powerless, reading, audit.Denied, "FUNCTION_NOT_ALLOWED", free, records{}},
	{"operator", operator, reading, audit.Denied, "FUNCTION_NOT_ALLOWED", free, records{"(by plan), key", "mcp.read_cypher, key", "(by plan), key", "(by plan), key"}},

	{"bound to the database", inDatabase, inDefault, audit.OK, "", oneWrite, records{}},
	{"bound to another database", elsewhere, inDefault, audit.Denied, "FUNCTION_NOT_ALLOWED", free, records{}},
	{"bound to a scope", inScope, reading, audit.Denied, "FUNCTION_NOT_ALLOWED", free, records{}},
	{"derived key", derived, writing, audit.OK, "", oneWrite, records{}},

	// A node records 20 failed authentications a second one by one. These are 18.
	{"unknown key", unknownKey, writing, audit.Denied, "INVALID_TOKEN", free, records{stranger, stranger, stranger, stranger}},
	{"revoked key", revoked, writing, audit.Denied, "INVALID_TOKEN", free, records{stranger, stranger, unplanned, stranger}},
	{"revoked parent", orphaned, writing, audit.Denied, "INVALID_TOKEN", free, records{stranger, stranger, unplanned, stranger}},
	{"suspended tenant", suspended, writing, audit.Denied, "TENANT_SUSPENDED", free, records{unplanned, "(any key), key, tenant", unplanned, "authenticate, key, tenant"}},

	{"no rate", withoutRate, writing, audit.Denied, "RATE_LIMIT_EXCEEDED", free, records{unplanned, "(any key), key, tenant", unplanned, unplanned}},
	{"no quota", withoutMonthly, writing, audit.Denied, "QUOTA_EXCEEDED", free, records{}},
}

// TestFrontends_AdmitChargeAndAuditOnce sends each row of the matrix through each frontend, as a tenant of its own on the plan
// pro. The request must be answered, charged, audited and timed as the row says, and only once.
func TestFrontends_AdmitChargeAndAuditOnce(t *testing.T) {
	runMatrix(t, startNode(t), matrix, newAccount)
}

func rowsOf(callers ...caller) []row {
	return slices.DeleteFunc(slices.Clone(matrix), func(r row) bool { return !slices.Contains(callers, r.caller) })
}

func runMatrix(t *testing.T, n *node, rows []row, newAccount func(*testing.T, *node, caller, tenancy.Permission) *account) {
	log := &auditReader{log: n.Audit}
	for _, f := range frontends {
		for _, row := range rows {
			t.Run(f.name+"/"+row.name, func(t *testing.T) {
				permission := f.permission(row.statement)
				a := newAccount(t, n, row.caller, permission)
				timed := n.timed(f.histogram)
				send, err := f.connect(t, cmp.Or(n.entry, n), a.key)
				loggedIn := err == nil
				if loggedIn {
					a.afterLogin(row.caller)
					err = send(row.statement)
				}
				if (err == nil) != (row.outcome == audit.OK) {
					t.Errorf("got the error %v, want the outcome %s", err, row.outcome)
				}
				want := fmt.Sprintf("%s %s: %s", row.outcome, row.code, cmp.Or(row.records[f.column], permission.Name()+", key, tenant"))
				record := log.next(t)
				if (row.outcome != audit.Denied || row.caller == elsewhere) && record.Database != tenancy.DefaultDatabase {
					t.Errorf("audited with the database %q", record.Database)
				}
				if got := a.describe(record); got != want {
					t.Errorf("audited as %q, want %q", got, want)
				}
				if got := a.charged(); got != row.charge {
					t.Errorf("charged %+v, want %+v", got, row.charge)
				}
				if got := n.timed(f.histogram) - timed; loggedIn && got != 1 {
					t.Errorf("%s has %d more observations, want 1", f.histogram, got)
				}
			})
		}
	}
	n.do("GET", "/cluster/status", n.cluster.OperatorKey, "") // a second record of any request above is read in the place of the next
	if last := log.next(t); last.Function != tenancy.PermissionClusterRead.Name() {
		t.Errorf("the last request was audited again: %+v", last)
	}
}

// account is a tenant and the key of a caller.
type account struct {
	t           *testing.T
	service     *api.Service
	operator    tenancy.Principal
	tenant, key string
	keyID       string       // of a token
	parent      string       // the id of a derived key's parent
	before      ledger.Units // what deriving it has cost
}

func newAccount(t *testing.T, n *node, c caller, permission tenancy.Permission) *account {
	a := &account{t: t, service: n.Service, operator: n.cluster.Operator(t, n.Node)}
	limits := map[caller]tenancy.Limits{
		withoutRate:    {RequestsPerSecond: tenancy.LimitOf(0), Burst: tenancy.LimitOf(0)},
		withoutMonthly: {WritesPerMonth: tenancy.LimitOf(0)},
	}
	tenant := tenants.Spec{Name: t.Name(), Plan: "pro", Limits: limits[c]}
	if n.entry != nil {
		if _, _, err := a.service.Components().Tenants.Place(t.Context(), a.operator, tenant, n.cell); err != nil {
			t.Fatal(err)
		}
	}
	a.tenant = succeeded(a.service.Components().Tenants.Create(t.Context(), a.operator, tenant)).ID.String()
	permissions, binding := []string{permission.Name()}, tenancy.Binding{}
	if permission == tenancy.PermissionMCPExecuteCypher { // the tool of the statement that writes the schema
		permissions = append(permissions, tenancy.PermissionSchemaWrite.Name())
	}
	switch c {
	case operator:
		a.key = n.cluster.OperatorKey
		return a
	case unknownKey:
		secret, _, err := tenancy.NewKeySecret("live", make([]byte, tenancy.KeyIDBytes), make([]byte, tenancy.KeySecretBytes))
		a.key = succeeded(secret, err).Reveal()
		return a
	case inDatabase:
		binding = succeeded(tenancy.NewBinding([]string{"default"}, ""))
	case elsewhere:
		binding = succeeded(tenancy.NewBinding([]string{"other"}, ""))
	case inScope:
		binding = succeeded(tenancy.NewBinding(nil, "ann"))
	case derived, orphaned:
		permissions = append(permissions, tenancy.PermissionKeyDerive.Name())
	case powerless:
		permissions = nil
	case otherwise:
		permissions = nil
		for _, f := range tenancy.Permissions() {
			if f.Grantable() && !f.Administrative() && f != permission {
				permissions = append(permissions, f.Name())
			}
		}
	}
	spec := keys.Spec{Tenant: a.tenant, Name: "k", Permissions: succeeded(tenancy.OnlyPermissions(permissions...)), Binding: binding}
	a.key = succeeded(a.service.Components().Keys.Create(t.Context(), a.operator, spec)).Text
	if c == derived || c == orphaned {
		parent := succeeded(a.service.Authenticate(a.key))
		a.key = succeeded(a.service.Components().Keys.Derive(t.Context(), parent, keys.DerivedSpec{Name: "k", Permissions: tenancy.EveryPermission()}, nil)).Text
		a.parent, a.before = parent.KeyID(), a.charged()
	}
	return a
}

func (a *account) id() string { return cmp.Or(a.keyID, lifecycle.KeyIDOf(a.key)) }

func (a *account) afterLogin(c caller) {
	switch c {
	case revoked:
		succeeded(a.service.Components().Keys.Revoke(a.t.Context(), a.operator, a.id()))
	case orphaned:
		succeeded(a.service.Components().Keys.Revoke(a.t.Context(), a.operator, a.parent))
	case suspended:
		succeeded(a.service.Components().Tenants.Update(a.t.Context(), a.operator, tenants.Change{ID: a.tenant, Status: new(tenancy.StatusSuspended)}))
	}
}

func (a *account) charged() ledger.Units {
	used := succeeded(a.service.Components().Tenants.Usage(a.t.Context(), a.operator, a.tenant)).Running().Used()
	used.Requests, used.Writes = used.Requests-a.before.Requests, used.Writes-a.before.Writes
	return used
}

// describe returns a record as the matrix writes it. The ids of others stay as they are.
func (a *account) describe(r audit.Record) string {
	names := map[string]string{a.id(): "key", a.tenant: "tenant"}
	parts := []string{r.Function, cmp.Or(names[r.KeyID], r.KeyID), cmp.Or(names[r.TenantID], r.TenantID)}
	return fmt.Sprintf("%s %s: %s", r.Outcome, r.Code, strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", "))
}

// auditReader reads the records of requests in their order.
type auditReader struct {
	log    *audit.Log
	from   uint64
	unread []audit.Entry
}

func (r *auditReader) next(t *testing.T) audit.Record {
	t.Helper()
	apitest.WaitFor(t, "an audit record", func() bool {
		page := succeeded(r.log.Read(r.from, audit.Filter{}, audit.MaxPage))
		r.from = page.Next
		r.unread = append(r.unread, slices.DeleteFunc(page.Entries, func(e audit.Entry) bool { return e.RequestID == "" })...)
		return len(r.unread) > 0
	})
	first := r.unread[0]
	r.unread = r.unread[1:]
	return first.Record
}

// timed returns the number of observations that /metrics shows for a histogram, without those of the scrapes.
func (n *node) timed(histogram string) (count int) {
	text := n.do("GET", "/metrics", n.cluster.OperatorKey, "").Body.String()
	for _, found := range regexp.MustCompile(`\n`+histogram+`_count\{function="(.*)"\} (\d+)`).FindAllStringSubmatch(text, -1) {
		if found[1] != tenancy.PermissionMetricsRead.Name() {
			count += succeeded(strconv.Atoi(found[2]))
		}
	}
	return count
}
