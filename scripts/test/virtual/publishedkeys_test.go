package virtual

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/health"
	"github.com/hivellm/nexus/api/admission/control"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// onePoll is the time within which the listing of keys is read and applied.
const onePoll = hivehub.DefaultUserPoll + 3*time.Second

// keyID returns the id that a caller's key has in the cluster.
func keyID(who caller) string {
	key, _ := tenancy.ParseHubKey(who.key)
	return key.ID
}

func failing(method, part string, status int) func(*http.Request) int {
	return func(r *http.Request) int {
		if r.Method == method && strings.Contains(r.URL.Path+"$", part) {
			return status
		}
		return 0
	}
}

func TestPublished_TheHubDecidesWhatAKeyMayDo(t *testing.T) {
	onBothHubs(t, func(t *testing.T, hub publishedHub) {
		c := startPublished(t, hub, 3, nil)
		n, users := c.Follower(t), hub.newUsers(t, 3)
		c.want(n, c.callerOf(users[2], byGateway), "RETURN 1", "") // its key stays, so that the hub answers for some key
		callers := []caller{c.callerOf(users[0], byGateway), c.callerOf(users[1], byHubKey)}
		for _, who := range callers {
			c.want(n, who, createNode, "")
		}
		_, derived := c.send(n, callers[1], "/keys/derived", `{"name":"d"}`)
		callers = append(callers, c.withKey(callers[1], []byte(derived)))
		const deleteNodes, dropDatabase = "MATCH (n) DELETE n", "DROP DATABASE old IF EXISTS"
		for _, step := range []struct {
			permissions []string
			allowed     string
		}{
			{[]string{"read"}, "RETURN 1"}, {[]string{"write"}, deleteNodes}, {[]string{"delete"}, dropDatabase}, {[]string{"admin"}, ""},
		} {
			for _, who := range callers[:2] {
				hub.permit(t, who.keyID, step.permissions...)
			}
			time.Sleep(onePoll)
			for _, who := range callers {
				for _, query := range []string{"RETURN 1", deleteNodes, dropDatabase} {
					c.want(n, who, query, map[bool]apierror.Code{false: apierror.FunctionNotAllowed}[query == step.allowed])
				}
			}
		}
		for _, who := range callers[:2] {
			hub.revoke(t, who.keyID)
		}
		time.Sleep(onePoll)
		for _, who := range callers {
			for _, n := range c.Nodes {
				c.want(n, who, "RETURN 1", apierror.InvalidToken)
			}
		}
		c.wantDoctor(health.OK, "fresh")
		updates := string(c.admin("GET", "/admin/audit?action=updateKey", "", http.StatusOK))
		for _, id := range []string{callers[0].keyID, keyID(callers[1])} {
			if !strings.Contains(updates, fmt.Sprintf(`"object":"key %s","field":"allowed_functions"`, id)) {
				t.Errorf("the audit log lacks the change of key %s: %s", id, updates)
			}
		}
		if ends := string(c.admin("GET", "/admin/audit?action=revokeKey", "", http.StatusOK)); !strings.Contains(ends, `"object":"key `+callers[0].keyID+`","field":"revoked_at"`) {
			t.Errorf("the audit log lacks the end of key %s: %s", callers[0].keyID, ends)
		}
	})
}

func TestPublished_TheGatewaysKeyMustBeActiveUnexpiredAndForNexus(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		ends := time.Now().Add(30 * time.Second)
		changes := []map[string]any{{"active": false}, {"service": "synap"}, {"expires_at": time.Now()}, {"expires_at": ends}}
		users := hub.newUsers(t, len(changes))
		c.want(n, caller{hubUser: hubUser{users[0].id, "0000dead-1111-4000-8000-000000000000"}}, "RETURN 1", apierror.InvalidToken)
		for i, u := range users {
			for field, value := range changes[i] {
				hub.locked(func() { hub.keys[u.keyID][field] = value })
			}
			c.want(n, c.callerOf(u, byGateway), "RETURN 1", map[bool]apierror.Code{true: apierror.InvalidToken}[i < 3])
		}
		c.line.failWith(func(*http.Request) int { return unreachable })
		time.Sleep(time.Until(ends))
		if c.query(n, c.callerOf(users[3], byGateway), "RETURN 1") == "" {
			t.Error("a key works after its end, while the hub is down")
		}
	})
}

// A key that the hub does not list stops working, but comes back with the hub's data.
func TestPublished_AKeyEndsOnlyByItsOwnAnswer(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		users := hub.newUsers(t, 2)
		callers := []caller{c.callerOf(users[0], byGateway), c.callerOf(users[1], byHubKey)}
		c.want(n, callers[0], "RETURN 1", "")
		var keys map[string]map[string]any
		hub.locked(func() { keys, hub.keys = hub.keys, map[string]map[string]any{} }) // as a hub that has come up without its data
		time.Sleep(3 * onePoll)
		for _, who := range callers {
			if c.query(n, who, "RETURN 1") == "" {
				t.Error("a key works that the hub neither lists nor knows")
			}
		}
		c.wantDoctor(health.Warning, "no other key")
		c.callerOf(hub.newUsers(t, 1)[0], byHubKey) // the hub answers for this key, which says nothing about the older ones
		time.Sleep(2 * onePoll)
		hub.locked(func() { maps.Copy(hub.keys, keys) })
		time.Sleep(onePoll)
		for _, who := range callers {
			c.want(n, who, "RETURN 1", "")
		}
		c.wantDoctor(health.OK, "fresh")
	})
}

// Telling the hub of many revocations takes several polls, and the listings go on meanwhile.
func TestPublished_RevocationsHereDelayNoListing(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		who := c.callerOf(hub.newUsers(t, 1)[0], byHubKey)
		request := fmt.Sprintf(`{"name":"k","tenant_id":%q,"hub":true}`, c.account(n, who.hubUser).ID)
		c.line.failWith(func(r *http.Request) int {
			if r.Method == http.MethodDelete {
				time.Sleep(hivehub.DefaultTimeout - time.Second)
			}
			return 0
		})
		var others []types.Key
		for range 30 {
			var key types.Key
			check(t, json.Unmarshal(c.admin("POST", "/admin/keys", request, http.StatusCreated), &key))
			others = append(others, key)
		}
		for _, key := range others {
			c.admin("POST", "/admin/keys/"+key.KeyID+"/revoke", "", http.StatusOK)
		}
		hub.revoke(t, who.keyID)
		time.Sleep(onePoll)
		c.want(n, who, "RETURN 1", apierror.InvalidToken)
	})
}

func TestPublished_KeysFollowThePolicyForStaleData(t *testing.T) {
	const stale = 10 * time.Minute
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Windows.Stale = stale },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			users := hub.newUsers(t, 3)
			var callers []caller
			for way, u := range users {
				callers = append(callers, c.callerOf(u, way))
				c.want(n, callers[way], createNode, "")
			}
			time.Sleep(2 * stale)
			c.line.failWith(failing("GET", "access-keys", http.StatusBadGateway))
			for _, want := range []apierror.Code{"", apierror.ControlPlaneExpired} {
				time.Sleep(stale * 6 / 10)
				c.want(n, callers[byGateway], createNode, want)
				c.want(n, callers[byHubKey], createNode, want)
				c.want(n, callers[byHubKey], "RETURN 1", "")
				c.want(n, callers[byOwnKey], createNode, "")
			}
			c.wantDoctor(health.Warning, "revocations of keys")
		})
}

func TestPublished_ARevocationHereReachesTheHub(t *testing.T) {
	onBothHubs(t, func(t *testing.T, hub publishedHub) {
		c := startPublished(t, hub, 3, nil)
		users := hub.newUsers(t, 2)
		who := c.callerOf(users[0], byHubKey)
		throughGateway, stranger := caller{hubUser: who.hubUser}, caller{hubUser: hubUser{users[1].id, who.keyID}}
		c.want(c.Nodes[2], throughGateway, "RETURN 1", "")
		c.want(c.Nodes[2], stranger, "RETURN 1", apierror.InvalidToken)

		next := c.withKey(who, c.admin("POST", "/admin/keys/"+keyID(who)+"/rotate", `{"grace_seconds":100}`, http.StatusCreated))
		time.Sleep(onePoll)
		c.want(c.Nodes[2], who, "RETURN 1", "")
		if time.Sleep(2 * onePoll); hub.isActive(t, who.keyID) || !hub.isActive(t, next.keyID) {
			t.Error("after the grace period, only the new key must be active at the hub")
		}

		c.line.failWith(failing("DELETE", "access-keys", http.StatusServiceUnavailable))
		c.admin("POST", "/admin/keys/"+keyID(next)+"/revoke", "", http.StatusOK)
		c.want(c.Nodes[2], next, "RETURN 1", apierror.InvalidToken)
		c.want(c.Nodes[2], caller{hubUser: next.hubUser}, "RETURN 1", apierror.InvalidToken)
		leader := c.Leader(t)
		leader.Stop(t)
		leader.Restart(t)
		time.Sleep(onePoll)
		c.wantDoctor(health.Warning, "is revoked")
		c.line.failWith(func(*http.Request) int { return 0 })
		if time.Sleep(onePoll); hub.isActive(t, next.keyID) {
			t.Error("the new leader has not told the hub")
		}
	})
}

func TestPublished_CreatingAKeyOfTheHub(t *testing.T) {
	allowed, err := control.ParseAllowed([]string{"cypher.read key.derive"})
	check(t, err)
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Published.Allowed = allowed },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			who := c.callerOf(hub.newUsers(t, 1)[0], byHubKey)
			_, derived := c.send(n, who, "/keys/derived", `{"name":"d"}`)
			for _, who := range []caller{who, c.withKey(who, []byte(derived))} {
				c.want(n, who, "RETURN 1", "")
				c.want(n, who, createNode, apierror.FunctionNotAllowed)
			}
			var listed types.KeyList
			check(t, json.Unmarshal(c.admin("GET", "/admin/tenants/t1/keys", "", http.StatusOK), &listed))
			if text := fmt.Sprint(listed); !strings.Contains(text, who.keyID) || strings.Contains(text, who.key) {
				t.Errorf("the list must have the hub's id, and not the key: %s", text)
			}
			c.Tenant(t, "local")
			for fields, want := range map[string]int{
				`"tenant_id":"t2","hub":true`:                                     http.StatusConflict,
				`"tenant_id":"t1","hub":true,"databases":["default"]`:             http.StatusBadRequest,
				`"role":"operator","hub":true`:                                    http.StatusBadRequest,
				`"tenant_id":"t1","hub_permissions":["read"]`:                     http.StatusBadRequest,
				`"tenant_id":"t1","hub":true,"hub_permissions":[]`:                http.StatusBadRequest,
				`"tenant_id":"t1","hub":true,"hub_permissions":null`:              http.StatusBadRequest,
				`"tenant_id":"t1","hub":true,"hub_permissions":["Read"]`:          http.StatusBadRequest,
				`"tenant_id":"t1","hub":true,"allowed_functions":["cypher.read"]`: http.StatusBadRequest,
			} {
				c.admin("POST", "/admin/keys", `{"name":"k",`+fields+`}`, want)
			}
			c.line.failWith(failing("POST", "generate", responseLost))
			c.admin("POST", "/admin/keys", `{"name":"k","tenant_id":"t1","hub":true}`, http.StatusConflict) // UNKNOWN_OUTCOME, which no client repeats
			if calls := c.line.count("generate"); calls != 2 {
				t.Errorf("the hub was asked for %d keys, want 2", calls)
			}
		})
}

// One listing is empty, and there are more keys than can be asked for at once. One of them is really revoked.
func TestPublished_AnIncompleteListingLocksNobodyOut(t *testing.T) {
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Published.Rate = 2 },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			var callers []caller
			for _, user := range hub.newUsers(t, 40) {
				callers = append(callers, c.callerOf(user, byHubKey))
				time.Sleep(2 * time.Second)
			}
			c.line.failWith(func(r *http.Request) int {
				if strings.HasSuffix(r.URL.Path, "/access-keys") {
					return emptyListing
				}
				return 0
			})
			hub.revoke(t, callers[0].keyID)
			for range 2 * onePoll / (5 * time.Second) {
				time.Sleep(5 * time.Second)
				for _, who := range callers[1:] {
					c.want(n, who, "RETURN 1", "")
				}
			}
			c.want(n, callers[0], "RETURN 1", apierror.InvalidToken)
		})
}

// A hub that is being deployed lists nothing and answers 404 for every key, for most of a poll.
func TestPublished_ADeploymentLocksNobodyOut(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		users := hub.newUsers(t, 2)
		callers := []caller{c.callerOf(users[0], byGateway), c.callerOf(users[1], byHubKey)}
		for range 5 { // so that some of them meet a listing
			for _, who := range callers {
				c.want(n, who, "RETURN 1", "")
			}
			var keys map[string]map[string]any
			hub.locked(func() { keys, hub.keys = hub.keys, map[string]map[string]any{} })
			time.Sleep(onePoll * 3 / 4)
			for _, who := range callers {
				c.want(n, who, "RETURN 1", "")
			}
			hub.locked(func() { hub.keys = keys })
			time.Sleep(onePoll + 7*time.Second)
		}
	})
}

// The hub answers 500 to every call about one key and one user, which come first in every order.
func TestPublished_OneFailingItemStopsNoOther(t *testing.T) {
	onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
		var callers []caller
		for _, user := range hub.newUsers(t, 4) {
			callers = append(callers, c.callerOf(user, byHubKey))
		}
		revoked, cancelled, bad := callers[1], callers[2], callers[3]
		c.line.failWith(func(r *http.Request) int {
			return max(failing(r.Method, callers[0].keyID, 500)(r), failing(r.Method, bad.id, 500)(r))
		})
		for _, who := range []caller{callers[0], revoked} {
			c.admin("POST", "/admin/keys/"+n.Machine.Registry().KeysOf(c.account(n, who.hubUser).ID)[0].ID+"/revoke", "", http.StatusOK)
		}
		hub.cancel(t, cancelled.hubUser)
		c.refreshed(n, cancelled)
		c.want(n, cancelled, "RETURN 1", apierror.TenantSuspended)
		if hub.isActive(t, revoked.keyID) {
			t.Error("a revocation has not reached the hub")
		}
	})
}

// The hub fails or hangs for the limits of most users. A healthy user's revocation and new limits arrive all the same.
func TestPublished_FailingUsersHoldUpNobodyElse(t *testing.T) {
	for _, hangs := range []bool{false, true} {
		onMock(t, nil, func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			var callers []caller
			for _, user := range hub.newUsers(t, 20) {
				callers = append(callers, c.callerOf(user, byHubKey))
			}
			healthy := callers[0]
			second := c.addKey(healthy, fmt.Sprintf(`"tenant_id":%q,"hub":true`, c.account(n, healthy.hubUser).ID))
			c.line.failWith(func(r *http.Request) int {
				if !strings.HasSuffix(r.URL.Path, "/database") || strings.Contains(r.URL.Path, healthy.id) {
					return 0
				}
				if hangs {
					<-r.Context().Done()
				}
				return http.StatusInternalServerError
			})
			for range 5 {
				c.refreshed(n, callers...)
			}
			hub.revoke(t, second.keyID)
			hub.setMaxNodes(t, healthy.hubUser, 0)
			c.refreshed(n, slices.Concat(callers[1:], callers[:1])...)
			c.want(n, second, "RETURN 1", apierror.InvalidToken)
			c.want(n, healthy, createNode, apierror.StorageQuotaExceeded)
		})
	}
}

// There are more deleted keys than hivehub.rate allows calls in one poll.
func TestPublished_KeysDeletedInBulkEndWithinOnePoll(t *testing.T) { deleteInBulk(t, 0, onePoll) }

func TestPublished_KeysWhoseRouteFailsEndWithinTwoPolls(t *testing.T) {
	deleteInBulk(t, http.StatusTooManyRequests, 2*onePoll)
}

func deleteInBulk(t *testing.T, routeStatus int, within time.Duration) {
	onMock(t, func(s *control.Settings, _ *apitest.Options) { s.Published.Rate = 2 },
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			var deleted []caller
			for _, user := range hub.newUsers(t, 70) {
				deleted = append(deleted, c.callerOf(user, byHubKey))
				time.Sleep(2 * time.Second)
			}
			kept, deleted := deleted[0], deleted[1:]
			for _, who := range deleted {
				hub.revoke(t, who.keyID)
			}
			c.line.failWith(failing("GET", "access-keys/0", routeStatus))
			time.Sleep(within + 15*time.Second)
			c.line.failWith(func(*http.Request) int { return 0 })
			c.want(n, kept, createNode, "")
			for _, who := range deleted {
				if c.query(n, who, createNode) == "" {
					t.Fatalf("the deleted key %s still writes", who.keyID)
				}
			}
			time.Sleep(10 * onePoll)
			before, _ := c.line.load()
			time.Sleep(onePoll)
			if after, _ := c.line.load(); after-before > len(deleted)/2 {
				t.Errorf("%d calls in a poll: the deleted keys are still asked for", after-before)
			}
			for _, who := range deleted {
				c.want(n, who, createNode, apierror.InvalidToken)
			}
		})
}

func TestPublished_ACommitNeedsThePermissionOfItsWrites(t *testing.T) {
	onMock(t, nil,
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			who := c.callerOf(hub.newUsers(t, 1)[0], byHubKey)
			time.Sleep(onePoll - 20*time.Second) // a transaction's age is limited
			var begun types.Transaction
			_, body := c.send(n, who, "/tx", `{}`)
			check(t, json.Unmarshal([]byte(body), &begun))
			if code, body := c.send(n, who, "/tx/"+begun.ID, `{"query":"CREATE ()"}`); code != "" {
				t.Fatal(body)
			}
			hub.permit(t, who.keyID, "read")
			for range 20 { // the transaction must not become idle
				time.Sleep(time.Second)
				c.send(n, who, "/tx/"+begun.ID, `{"query":"RETURN 1"}`)
			}
			c.want(n, who, createNode, apierror.FunctionNotAllowed)
			if code, body := c.send(n, who, "/tx/"+begun.ID+"/commit", `{}`); code != apierror.FunctionNotAllowed {
				t.Errorf("the commit answered %s", body)
			}
			if nodes := n.Machine.Registry().Usage(c.account(n, who.hubUser).ID).Nodes; nodes != 0 {
				t.Errorf("%d nodes were committed", nodes)
			}
		})
}

// slowReader is a client that takes a while for each part of an answer.
type slowReader struct{ *httptest.ResponseRecorder }

func (r slowReader) Write(p []byte) (int, error) {
	time.Sleep(200 * time.Millisecond)
	return r.ResponseRecorder.Write(p)
}

func TestPublished_ARunningQueryEndsWithItsKey(t *testing.T) {
	onMock(t, func(s *control.Settings, _ *apitest.Options) {
		s.Windows = hivehub.Windows{Fresh: time.Second, Stale: 4 * time.Second}
	},
		func(t *testing.T, hub *mockHub, c *publishedCluster, n *apitest.Node) {
			who := c.callerOf(hub.newUsers(t, 1)[0], byHubKey)
			body := fmt.Sprintf(`{"query":"UNWIND range(1, 9000) AS i RETURN $text","parameters":{"text":%q}}`, strings.Repeat("x", 1<<10))
			request, got := httptest.NewRequest(http.MethodPost, "/cypher", strings.NewReader(body)), slowReader{httptest.NewRecorder()}
			request.Header.Set("Authorization", "Bearer "+who.key)
			request.Header.Set("Accept", "application/x-ndjson")
			time.AfterFunc(100*time.Millisecond, func() { hub.revoke(t, who.keyID) })
			newEndpoint(t, n).ServeHTTP(got, request)
			if text := got.Body.String(); got.Code != http.StatusOK || !strings.Contains(text, string(apierror.InvalidToken)) {
				t.Errorf("got status %d and an answer that ends with %s, want rows and then %s", got.Code, text[max(0, len(text)-300):], apierror.InvalidToken)
			}
		})
}
