package api_test

import (
	"context"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/cluster/operation"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/raft/peer"
)

// audited returns the records of a path of the audit log.
func (c httpCaller) audited(path string) []types.Audit {
	c.t.Helper()
	return decoded[types.AuditPage](c.t, c.want("GET "+path, "", 200)).Records
}

// changesIn writes each change as "object field old>new".
func changesIn(records []types.Audit) (changes []string) {
	for _, record := range records {
		for _, change := range record.Changes {
			changes = append(changes, fmt.Sprintf("%s %s %s>%s", change.Object, change.Field, string(change.Old), string(change.New)))
		}
	}
	return changes
}

// wantAudited waits for the one record of a search, and checks that it has changes which begin as wanted.
func (c httpCaller) wantAudited(search, function string, wanted ...string) types.Audit {
	c.t.Helper()
	var records []types.Audit
	apitest.WaitFor(c.t, "a record for "+search, func() bool {
		records = c.audited("/admin/audit?" + search)
		return len(records) > 0
	})
	changes := changesIn(records)
	for _, want := range wanted {
		if !slices.ContainsFunc(changes, func(got string) bool { return strings.HasPrefix(got, want) }) {
			c.t.Errorf("%s: got the changes %q, want %q among them", search, changes, want)
		}
	}
	if len(records) != 1 || records[0].Function != function {
		c.t.Errorf("%s: got %+v, want one record of %s", search, records, function)
	}
	return records[0]
}

func TestAudit_SaysWhatAnOperatorChanged(t *testing.T) {
	for _, asked := range []string{"leader", "follower"} {
		t.Run(asked, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
				operator := httpCaller{t, map[string]*apitest.Node{"leader": c.Leader(t), "follower": c.Follower(t)}[asked], c.OperatorKey}
				checkOperatorsChanges(t, operator, httpCaller{t, c.Nodes[0], c.OperatorKey})
			})
		})
	}
}

func checkOperatorsChanges(t *testing.T, operator, reader httpCaller) {
	operator.want("POST /admin/tenants", `{"name":"bob","plan":"pro"}`, 201)
	id := decoded[types.Tenant](t, operator.want("POST /admin/tenants", `{"name":"ann","plan":"pro","limits":{"max_nodes":900}}`, 201)).ID
	key := decoded[types.Key](t, operator.want("POST /admin/keys", `{"tenant_id":"`+id+`","name":"app"}`, 201))
	ann, tenant, path := httpCaller{t, operator.node, key.Key}, "tenant "+id, "/admin/tenants/"+id
	derived := decoded[types.Key](t, ann.want("POST /keys/derived", `{"name":"private-name","scope":"private-scope"}`, 201))
	ann.want("POST /cypher", `{"query":"CREATE DATABASE sales"}`, 200)
	ann.want("DELETE /databases/sales", "", 204)
	operator.want("PATCH "+path, `{"limits":{"max_nodes":10}}`, 200)
	operator.want("POST "+path+"/suspend", "", 200)
	ann.want("GET /stats", "", 403)
	operator.want("POST "+path+"/resume", "", 200)
	if own := changesIn(ann.audited("/audit?action=suspendTenant")); !slices.Equal(own, []string{tenant + ` status "active">"suspended"`}) {
		t.Errorf("the tenant reads %q of its suspension", own)
	}
	operator.want("POST /admin/keys/"+key.KeyID+"/revoke", "", 200)
	operator.want("DELETE "+path, "", 204)
	operator.want("POST /admin/plans", `{"name":"gold","from":"pro"}`, 201)
	operator.want("PATCH /cluster/limits", `{"max_database_bytes":1000000}`, 200)

	const ofAnn = "tenant_name=ann&action="
	reader.wantAudited(ofAnn+"createTenant", "tenant.write", tenant+` name >"ann"`, tenant+` plan >"pro"`, tenant+" limits.max_nodes >900")
	reader.wantAudited(ofAnn+"createKey", "key.write", "key "+key.KeyID+` name >"app"`, "key "+key.KeyID+" allowed_functions >null")
	reader.wantAudited(ofAnn+"deriveKey", "key.derive", "key "+derived.KeyID+" scoped >true")
	if made := reader.wantAudited(ofAnn+"createDatabase", "database.write", "database sales number >1"); *made.KeyID != key.KeyID {
		t.Errorf("got %+v, want the key that created the database", made)
	}
	reader.wantAudited(ofAnn+"dropDatabase", "database.write", "database sales number 1>")
	lowered := reader.wantAudited(ofAnn+"updateTenant", "tenant.write", tenant+" limits.max_nodes 900>10", tenant+" overrides.max_nodes 900>10")
	if len(lowered.Changes) != 2 || lowered.TenantName != "ann" || lowered.Node != operator.node.Name {
		t.Errorf("got %+v, want the two changed fields, in the log of the node that was asked", lowered)
	}
	reader.wantAudited(ofAnn+"resumeTenant", "tenant.write", tenant+` status "suspended">"active"`)
	reader.wantAudited(ofAnn+"revokeKey", "key.write", "key "+key.KeyID+` revoked_at >"20`)
	reader.wantAudited(ofAnn+"deleteTenant", "tenant.write", tenant+` status "active">"deleted"`, "database default number 0>")
	reader.wantAudited("action=createPlan", "tenant.write", `plan gold name >"gold"`)
	reader.wantAudited("action=changeClusterLimits", "cluster.write", "cluster max_database_bytes")

	all := reader.audited("/admin/audit?tenant_name=ann")
	refused := slices.IndexFunc(all, func(r types.Audit) bool { return r.Code == "TENANT_SUSPENDED" })
	if refused < 0 || all[refused].Function != "stats.read" || *all[refused].KeyID != key.KeyID || all[refused].TenantName != "ann" {
		t.Errorf("got %+v, want the suspended tenant's request with its key and permission", all)
	}
	if slices.ContainsFunc(all, func(r types.Audit) bool { return *r.TenantID != id }) {
		t.Errorf("got %+v, want only the records of %s", all, id)
	}
	if none := reader.audited("/admin/audit?tenant_name=nobody"); len(none) != 0 {
		t.Errorf("got %+v for an unknown name", none)
	}
	reader.want("GET /admin/audit?tenant_name=ann&tenant_id=t1", "", 400)
	if first := decoded[types.AuditPage](t, reader.want("GET /admin/audit?action=createTenant&limit=1", "", 200)); !first.More {
		t.Errorf("got %+v, want a page that says that more follow", first)
	}
	whole := fmt.Sprint(reader.audited("/admin/audit?limit=1000"), changesIn(all))
	for _, secret := range []string{key.Key[len(key.Key)-16:], derived.Key[len(derived.Key)-16:], "private-", "sha256"} {
		if strings.Contains(whole, secret) {
			t.Errorf("the log has %q", secret)
		}
	}
}

func TestAudit_SaysWhatTheHubChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := &apitest.Network{}
		hub := apitest.StartHubOn(t, network)
		c := apitest.StartWith(t, 3, apitest.Options{Network: network, Control: hub.Settings(func(s *control.Settings) { s.Poll = time.Second })})
		operator := httpCaller{t, c.Follower(t), c.OperatorKey}
		user, token := hub.User("ann@example.org", "pro")
		keyID, _ := hub.Key(token, `["cypher.read"]`)
		tenant := "tenant " + *operator.wantAudited("action=createTenant", "hivehub.change").TenantID
		operator.wantAudited("action=createKey", "hivehub.change", "key "+keyID+` allowed_functions >["cypher.read"]`)
		hub.Change(user, `{"plan":"free"}`)
		operator.wantAudited("action=updateTenant", "hivehub.change", tenant+` plan "pro">"free"`, tenant+" limits.max_nodes ")
		hub.Change(user, `{"status":"suspended"}`)
		hub.Revoke(token, keyID)
		operator.wantAudited("action=suspendTenant", "hivehub.change", tenant+` status "active">"suspended"`)
		operator.wantAudited("action=revokeKey", "hivehub.change", "key "+keyID+" revoked_at >")
	})
}

func TestAudit_TheLeaderRecordsChangesForAnEarlierRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{}})
		leader, follower := c.Leader(t), c.Follower(t)
		operator := httpCaller{t, follower, c.OperatorKey}
		ann, _ := c.Tenant(t, "ann")

		// A node of 0.23.0 sends an operation without an extension.
		principal := c.Operator(t, follower)
		body, _ := peer.Marshal(ann.ID.String())
		request, _ := peer.Marshal(operation.Request{Name: "tenant.delete", KeyID: principal.KeyID(), AuthVersion: principal.AuthVersion(), Body: body})
		if _, err := follower.Raft.Call(t.Context(), leader.Raft.Self().ID, operation.Method, request); err != nil {
			t.Fatal(err)
		}
		if deleted := operator.wantAudited("action=deleteTenant", "tenant.write"); deleted.Node != leader.Name || *deleted.KeyID != principal.KeyID() {
			t.Errorf("got %+v, want the leader's record with the operator's key", deleted)
		}
	})
}

// Clients hang up after more and more time, so some do while their command waits for a majority.
func TestAudit_AClientCannotHideAChangeByHangingUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 3, apitest.Options{Network: &apitest.Network{Delay: func() time.Duration { return time.Millisecond }}})
		operator, limit, unanswered := httpCaller{t, c.Leader(t), c.OperatorKey}, 1000000, 0
		for _, n := range []*apitest.Node{c.Leader(t), c.Follower(t)} {
			for patience := 500 * time.Microsecond; patience < 8*time.Millisecond; patience += time.Millisecond {
				limit++
				ctx, cancel := context.WithCancel(t.Context())
				time.AfterFunc(patience, cancel)
				response := httptest.NewRecorder()
				request := apitest.Request("PATCH", "/cluster/limits", c.OperatorKey, fmt.Sprintf(`{"max_database_bytes":%d}`, limit))
				n.HTTP.Handler().ServeHTTP(response, request.WithContext(ctx))
				cancel()
				time.Sleep(2 * time.Second)
				if n.Machine.MaxDatabaseBytes() != uint64(limit) {
					continue
				}
				if response.Code != 200 {
					unanswered++
				}
				if changes := fmt.Sprint(changesIn(operator.audited("/admin/audit?action=changeClusterLimits"))); strings.Count(changes, fmt.Sprint(">", limit)) != 1 {
					t.Errorf("%s, after %v: got %s, want the change to %d once", n.Name, patience, changes, limit)
				}
			}
		}
		if unanswered == 0 {
			t.Error("no change was applied without an answer")
		}
	})
}

func TestAudit_SaysWhatAPublishedHubChanged(t *testing.T) {
	hub := &oneUserHub{}
	n := startPublished(t, hub, control.Published{})
	addWitness(n)
	operator, caller := httpCaller{t, n.Node, n.cluster.OperatorKey}, apitest.Authenticate(t, n.Node, hubKey)
	search, tenant, key := "tenant_id="+caller.Tenant().String()+"&action=", "tenant "+caller.Tenant().String(), "key "+caller.KeyID()
	await := func(wanted func(error) bool) {
		t.Helper()
		apitest.WaitFor(t, "a poll", func() bool { // only a user who sends requests is polled
			_, refused := n.Service.Authenticate(hubKey)
			return wanted(refused)
		})
	}
	operator.wantAudited(search+"createTenant", "hivehub.change", tenant+" limits.max_nodes >1000")
	operator.wantAudited(search+"createKey", "key.write", key+` hub_key_id >"`+hubKeyID)
	hub.cancelled.Store(true)
	await(func(err error) bool { return err != nil })
	operator.wantAudited(search+"suspendTenant", "hivehub.change", tenant+` status "active">"suspended"`)
	hub.cancelled.Store(false)
	await(func(err error) bool { return err == nil })
	hub.revoked.Store(true)
	await(func(err error) bool { return err != nil })
	operator.wantAudited(search+"revokeKey", "hivehub.change", key+" revoked_at >")
}
