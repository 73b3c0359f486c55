package bolt_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/audit"
	"github.com/hivellm/nexus/api/bolt"
	"github.com/hivellm/nexus/graph/value"
	"github.com/hivellm/nexus/tenancy"
)

const forbidden, expired = "FAILURE Security.Forbidden", "FAILURE " + codeUnauthorized

// statementOf has a statement for each function that a plan can need.
var statementOf = map[tenancy.Permission]string{
	tenancy.PermissionCypherRead:    "MATCH (n) RETURN count(n)",
	tenancy.PermissionCypherWrite:   "CREATE (:Walked)",
	tenancy.PermissionSchemaRead:    "SHOW INDEXES",
	tenancy.PermissionSchemaWrite:   "DROP INDEX none IF EXISTS",
	tenancy.PermissionDatabaseWrite: "DROP DATABASE none IF EXISTS",
}

// sample is a valid use of a request, after a login.
type sample struct {
	name string
	// needs are the functions of which a key must have one.
	needs []tenancy.Permission
	send  func(c *rawClient)
}

// samples returns those of every request in the table that asks for anything by itself.
func samples(t *testing.T) (all []sample) {
	anyPlan := slices.Collect(maps.Keys(statementOf))
	for tag, r := range bolt.Requests() {
		switch tag {
		case tagRun:
			for f, text := range statementOf {
				all = append(all, sample{text, []tenancy.Permission{f}, func(c *rawClient) { c.send(tag, value.String(text), options(), options()) }})
			}
			large := options("x", value.String(strings.Repeat("x", 100<<10)))
			all = append(all, sample{"a large RUN", []tenancy.Permission{tenancy.PermissionCypherRead}, func(c *rawClient) {
				c.send(tag, value.String("RETURN 1"), large, options())
			}})
		case tagBegin:
			all = append(all, sample{r.Name(), anyPlan, func(c *rawClient) { c.send(tag, options()) }})
		case tagRoute:
			all = append(all, sample{r.Name(), anyPlan, func(c *rawClient) { c.send(tag, options(), value.List(nil), options("db", "neo4j")) }})
		case tagPull, tagDiscard, tagCommit, tagRollback: // they go on with what RUN or BEGIN was allowed
		case tagHello, tagLogon, tagLogoff, tagTelemetry: // they reach nothing of a tenant
		default:
			t.Fatalf("%s has no sample", r.Name())
		}
	}
	return all
}

// matrix makes callers of every kind.
type matrix struct {
	*world
	node     *apitest.Node
	operator tenancy.Principal
	tenant   string
}

func (m *matrix) newKey(spec keys.Spec) keys.Issued {
	spec.Name = "walker"
	made, err := m.node.Service.Components().Keys.Create(m.context, m.operator, spec)
	m.must(err)
	return made
}

func (m *matrix) keyWith(permissions []tenancy.Permission) string {
	var names []string
	for _, f := range permissions {
		names = append(names, f.Name())
	}
	only, err := tenancy.OnlyPermissions(names...)
	m.must(err)
	return m.newKey(keys.Spec{Tenant: m.tenant, Permissions: only}).Text
}

func (m *matrix) loginWith(key string) *rawClient {
	m.key = key
	return m.login()
}

// losers returns a key and a tenant's key that are valid until lose is called.
func (m *matrix) losers(name string) (revoked, suspended string, lose func()) {
	key := m.newKey(keys.Spec{Tenant: m.tenant, Permissions: tenancy.EveryPermission()})
	account, suspended := m.cluster.Tenant(m.t, name)
	return key.Text, suspended, func() {
		_, err := m.node.Service.Components().Keys.Revoke(m.context, m.operator, key.Record.ID)
		m.must(err)
		_, err = m.node.Service.Components().Tenants.Update(m.context, m.operator, tenants.Change{ID: account.ID.String(), Status: new(tenancy.StatusSuspended)})
		m.must(err)
	}
}

func (m *matrix) digests() string {
	_, list, err := m.node.Service.ClusterDigest(m.context, m.operator)
	m.must(err)
	return fmt.Sprint(list)
}

// denials counts the refusals in the audit log.
func (m *matrix) denials() (count int) {
	page, err := m.node.Audit.Read(0, audit.Filter{}, audit.MaxPage)
	m.must(err)
	for _, e := range page.Entries {
		if e.Outcome == audit.Denied && e.RequestID != "" {
			count++
		}
	}
	return count
}

// TestMatrix sends every request of the table as every kind of caller, as TestDoor/Law5 of api/rest does with routes.
func TestMatrix(t *testing.T) {
	w := newWorld(t, 1)
	n := w.cluster.Nodes[0]
	m := &matrix{w, n, w.cluster.Operator(t, n), apitest.Authenticate(t, n, w.key).Tenant().String()}
	refusals := m.walkOpenTransactions()
	for i, s := range samples(t) {
		refusals += m.walk(s, fmt.Sprint("suspended", i))
	}
	apitest.WaitFor(t, "a record of every refusal", func() bool { return m.denials() == refusals })
	m.walkLogins()
	m.walkWithoutLogin()
}

func TestRoute_WithoutADatabaseNeedsOnlyAKeyOfAnActiveTenant(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	n := w.cluster.Nodes[0]
	m := &matrix{w, n, w.cluster.Operator(t, n), apitest.Authenticate(t, n, w.key).Tenant().String()}
	revoked, suspended, lose := m.losers("spare")
	clients := map[*rawClient]string{
		m.loginWith(revoked): expired, m.loginWith(suspended): forbidden, m.loginWith(m.cluster.OperatorKey): forbidden, m.loginWith(m.keyWith(nil)): "SUCCESS",
	}
	lose()
	for c, want := range clients {
		c.send(tagRoute, options(), value.List(nil), options())
		c.expect(want)
	}
}

// A malformed message shows whether it was decoded: that would end the connection with another failure.
func TestLargeMessage_IsNotDecodedForASuspendedTenant(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 1)
	n := w.cluster.Nodes[0]
	m := &matrix{w, n, w.cluster.Operator(t, n), apitest.Authenticate(t, n, w.key).Tenant().String()}
	revoked, suspended, lose := m.losers("spare")
	clients := map[*rawClient]string{m.loginWith(revoked): expired, m.loginWith(suspended): forbidden}
	lose()
	for c, want := range clients {
		c.send(tagRun, value.Null, value.String(strings.Repeat("x", 100<<10)), options())
		c.expect(want)
	}
}

// walk returns the number of refusals.
func (m *matrix) walk(s sample, spareTenant string) int {
	others := slices.DeleteFunc(tenancy.Permissions(), func(f tenancy.Permission) bool {
		return !f.Grantable() || f.Administrative() || slices.Contains(s.needs, f)
	})
	revoked, suspended, lose := m.losers(spareTenant)
	cells := []struct {
		name   string
		client *rawClient
		want   string
	}{
		{"revoked since the login", m.loginWith(revoked), expired},
		{"suspended since the login", m.loginWith(suspended), forbidden},
		{"no function", m.loginWith(m.keyWith(nil)), forbidden},
		{"all other functions", m.loginWith(m.keyWith(others)), forbidden},
		{"the operator", m.loginWith(m.cluster.OperatorKey), forbidden},
	}
	lose()
	before := m.digests()
	for _, c := range cells {
		s.send(c.client)
		m.check(s.name+", "+c.name, c.client, c.want)
	}
	if m.digests() != before {
		m.t.Errorf("%s: a refused request changed data", s.name)
	}
	for _, f := range s.needs {
		client := m.loginWith(m.keyWith([]tenancy.Permission{f}))
		s.send(client)
		client.expect("SUCCESS")
		if s.name == statementOf[tenancy.PermissionCypherWrite] { // it must be over before the next digests
			client.send(tagDiscard, options("n", -1))
			client.expect("SUCCESS")
		}
		m.must(client.conn.Close())
	}
	return len(cells)
}

// walkOpenTransactions: a key that loses its right within a transaction can neither go on nor commit.
func (m *matrix) walkOpenTransactions() int {
	revoked, suspended, lose := m.losers("interrupted")
	write := value.String(statementOf[tenancy.PermissionCypherWrite])
	var clients []*rawClient
	for _, key := range []string{revoked, suspended, revoked, suspended} {
		c := m.loginWith(key)
		c.send(tagBegin, options())
		c.send(tagRun, write, options(), options())
		c.send(tagPull, options("n", -1))
		c.expect("SUCCESS", "SUCCESS", "SUCCESS")
		clients = append(clients, c)
	}
	lose()
	before := m.digests()
	for i, want := range []string{expired, forbidden} {
		clients[i].send(tagRun, write, options(), options())
		m.check("RUN in a transaction", clients[i], want)
		clients[2+i].send(tagCommit)
		m.check("COMMIT", clients[2+i], "FAILURE Security.")
	}
	if m.digests() != before {
		m.t.Error("a refused transaction changed data")
	}
	return len(clients)
}

// walkLogins sends keys that are not valid, in LOGON and in the HELLO of older versions.
func (m *matrix) walkLogins() {
	const unauthorized = "FAILURE " + codeUnauthorized
	revoked, suspended, lose := m.losers("absent")
	lose()
	unknown, _, err := tenancy.NewKeySecret("live", make([]byte, tenancy.KeyIDBytes), make([]byte, tenancy.KeySecretBytes))
	m.must(err)
	for _, c := range []struct{ name, scheme, key, want string }{
		{"no scheme", "none", "", unauthorized},
		{"no key", "basic", "", unauthorized},
		{"another scheme", "kerberos", m.key, unauthorized},
		{"malformed", "bearer", "nx_live_x", unauthorized},
		{"unknown", "basic", unknown.Reveal(), unauthorized},
		{"revoked", "basic", revoked, unauthorized},
		{"expired", "basic", m.newKey(keys.Spec{Tenant: m.tenant, ExpiresAtMs: 1}).Text, unauthorized},
		{"suspended tenant", "basic", suspended, forbidden},
	} {
		credentials := options("scheme", c.scheme, "credentials", c.key)
		old, _ := m.dial(0, 0, 4, 4)
		old.send(tagHello, credentials)
		m.check("HELLO, "+c.name, old, c.want)
		client := m.loggedOff()
		client.send(tagLogon, credentials)
		m.check("LOGON, "+c.name, client, c.want)
	}
}

// walkWithoutLogin sends every request but LOGON after a LOGOFF.
func (m *matrix) walkWithoutLogin() {
	for tag, r := range bolt.Requests() {
		if tag != tagLogon {
			client := m.loggedOff()
			client.send(tag, slices.Repeat([]value.Value{options()}, r.Fields())...)
			m.check(r.Name()+" without a login", client, "FAILURE cannot be sent")
		}
	}
}

func (m *matrix) loggedOff() *rawClient {
	client := m.login()
	client.send(tagLogoff)
	client.expect("SUCCESS")
	return client
}

// check compares a client's next answer as expect does, and disconnects it.
func (m *matrix) check(cell string, c *rawClient, want string) {
	kind, part, _ := strings.Cut(want, " ")
	if got := c.receive(); !strings.HasPrefix(got, kind) || !strings.Contains(got, part) {
		m.t.Errorf("%s: got %s, want %s", cell, got, want)
	}
	m.must(c.conn.Close())
}
