package cli

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/tenancy"
)

// hubDelay bounds how long a change at HiveHub takes to reach every node. The cluster polls every two seconds, and
// test machines are busy.
const hubDelay = 6 * time.Second

// hubLife DEVJSON: takes a user of the development hub from registration to the end of a key. Every node must
// apply each change.
func hubLife(ts *testscript.TestScript, _ bool, arguments []string) {
	state := readDev(ts, arguments[0])
	as := func(key string) *client.Client {
		made, err := client.New(client.Options{Addresses: []string{state.Hub.URL}, Key: tenancy.NewSecret(key)})
		ts.Check(err)
		return made
	}
	ctx, cancel := context.WithTimeout(context.Background(), awaitTimeout)
	defer cancel()
	var user struct {
		User struct {
			ID string `json:"id"`
		} `json:"user"`
		Token string `json:"access_token"`
	}
	ts.Check(as("").Into(ctx, http.MethodPost, "/api/auth/register", map[string]string{"email": "eve@example.org", "password": "correct horse", "full_name": "Eve"}, &user))
	operator := as(state.Hub.ServiceKey)
	cluster, err := client.New(client.Options{Addresses: []string{state.Nodes[0].HTTP}, Key: tenancy.NewSecret(state.OperatorKey)})
	ts.Check(err)
	admin := cluster.API().Admin()
	tenant, err := admin.CreateTenant(ctx, types.TenantRequest{Name: "eve", UserID: user.User.ID})
	ts.Check(err)
	key, err := admin.CreateKey(ctx, types.KeyRequest{Name: "k", TenantID: tenant.ID, Hub: true, HubPermissions: []string{"read"}})
	ts.Check(err)
	awaitEverywhere(ctx, ts, state, key.Key, "RETURN 1 AS x", "")
	awaitEverywhere(ctx, ts, state, key.Key, "CREATE (n)", apierror.FunctionNotAllowed)

	change := func(status string) {
		_, err := operator.Do(ctx, http.MethodPatch, "/dev/users/"+user.User.ID, map[string]string{"status": status})
		ts.Check(err)
	}
	change("suspended")
	awaitEverywhere(ctx, ts, state, key.Key, "RETURN 1 AS x", apierror.TenantSuspended)
	change("active")
	awaitEverywhere(ctx, ts, state, key.Key, "RETURN 1 AS x", "")
	_, err = operator.Do(ctx, http.MethodPatch, "/dev/keys/"+key.HubKeyID, map[string]time.Time{"expires_at": time.Now()})
	ts.Check(err)
	awaitEverywhere(ctx, ts, state, key.Key, "RETURN 1 AS x", apierror.InvalidToken)
}

// awaitEverywhere waits until every node responds to a query with the given error code, "" for success.
func awaitEverywhere(ctx context.Context, ts *testscript.TestScript, state devState, key, query string, want apierror.Code) {
	began := time.Now()
	ticker := time.NewTicker(5 * time.Millisecond)
	defer ticker.Stop()
	for _, n := range state.Nodes {
		node, err := client.New(client.Options{Addresses: []string{n.HTTP}, Key: tenancy.NewSecret(key)})
		ts.Check(err)
		for {
			_, err := node.Do(ctx, http.MethodPost, "/cypher", map[string]string{"query": query})
			var problem *client.Problem
			if err == nil && want == "" || errors.As(err, &problem) && problem.Code == want {
				break
			}
			select {
			case <-ticker.C:
			case <-ctx.Done():
				ts.Fatalf("node %s: got %v, want %q", n.Name, err, want)
			}
		}
	}
	took := time.Since(began)
	ts.Logf("every node responds with %q after %s", want, took)
	if took > hubDelay {
		ts.Fatalf("the change took %s, want at most %s", took, hubDelay)
	}
}
