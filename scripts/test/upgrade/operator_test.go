//go:build system

package upgrade

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// operateAttempts limits how often an operator starts again.
const operateAttempts = 3

// operator runs administrative requests through one node, and checks the effect on every node.
type operator struct {
	c   *cluster.Cluster
	via *cluster.Node
	k   *cluster.Client // the operator's
}

// keyRow is a new key as returned to its creator.
type keyRow struct {
	ID   string `json:"key_id"`
	Text string `json:"key"`
}

// operateWithRetry runs operate, and starts again if an outcome is unknown because leadership changed, or after a
// refusal with an excused code.
func operateWithRetry(ctx context.Context, c *cluster.Cluster, via *cluster.Node, name string, excused ...string) error {
	for attempt := 1; ; attempt++ {
		err := operate(ctx, c, via, fmt.Sprintf("%s, attempt %d", name, attempt))
		refusal := (*cluster.Refusal)(nil)
		if attempt == operateAttempts || !errors.As(err, &refusal) || refusal.Code != "UNKNOWN_OUTCOME" && !slices.Contains(excused, refusal.Code) {
			return err
		}
	}
}

// operate creates a tenant, changes everything that can be changed, and deletes it.
func operate(ctx context.Context, c *cluster.Cluster, via *cluster.Node, name string) error {
	o := operator{c, via, c.Client(c.Operator)}
	var made struct{ ID, Name string }
	if err := o.call(ctx, o.k, http.MethodPost, "/admin/tenants", map[string]any{"name": name, "plan": "unlimited"}, &made); err != nil {
		return err
	}
	tenant := "/admin/tenants/" + made.ID
	if err := o.call(ctx, o.k, http.MethodPatch, tenant, map[string]any{"name": name + " renamed"}, &made); err != nil {
		return err
	}
	if made.Name != name+" renamed" {
		return fmt.Errorf("%s: name of the renamed tenant: got %q, want %q", via.Name, made.Name, name+" renamed")
	}
	var first, second keyRow
	if err := o.call(ctx, o.k, http.MethodPost, "/admin/keys", map[string]any{"tenant_id": made.ID, "name": "first"}, &first); err != nil {
		return err
	}
	if err := errors.Join(o.answers(ctx, first, ""), o.database(ctx, &cluster.Tenant{ID: made.ID, Client: c.Client(first.Text)})); err != nil {
		return err
	}
	if err := o.call(ctx, o.k, http.MethodPost, "/admin/keys/"+first.ID+"/rotate", nil, &second); err != nil {
		return err
	}
	if err := errors.Join(o.answers(ctx, first, "INVALID_TOKEN"), o.answers(ctx, second, "")); err != nil {
		return err
	}
	for _, step := range []struct{ path, code string }{
		{tenant + "/suspend", "TENANT_SUSPENDED"},
		{tenant + "/resume", ""},
		{"/admin/keys/" + second.ID + "/revoke", "INVALID_TOKEN"},
	} {
		if err := o.call(ctx, o.k, http.MethodPost, step.path, nil, nil); err != nil {
			return err
		}
		if err := o.answers(ctx, second, step.code); err != nil {
			return err
		}
	}
	return o.call(ctx, o.k, http.MethodDelete, tenant, nil, nil)
}

// call sends a request to the operator's node, and retries it while there is no leader.
func (o operator) call(ctx context.Context, k *cluster.Client, method, path string, in, out any) error {
	ctx, cancel := context.WithTimeout(ctx, retryWindow)
	defer cancel()
	return cluster.Until(ctx, method+" "+path, func() (bool, error) {
		err := k.Call(ctx, method, o.via, path, in, out)
		if refusal := (*cluster.Refusal)(nil); errors.As(err, &refusal) && refusal.Status == 503 {
			return false, nil
		}
		return err == nil, err
	})
}

// answers waits until every node responds to a key with the given code, "" for success: keys are replicated through the
// log.
func (o operator) answers(ctx context.Context, key keyRow, code string) error {
	ctx, cancel := context.WithTimeout(ctx, retryWindow)
	defer cancel()
	k := o.c.Client(key.Text)
	for _, n := range o.c.Nodes {
		last := ""
		err := cluster.Until(ctx, fmt.Sprintf("%s to respond to a key with the code %q", n.Name, code), func() (bool, error) {
			err := k.Call(ctx, http.MethodGet, n, "/stats", nil, nil)
			refusal := (*cluster.Refusal)(nil)
			if last = ""; errors.As(err, &refusal) {
				last, err = refusal.Code, nil
			}
			return err == nil && last == code, err
		})
		if err != nil {
			return fmt.Errorf("%w (last code: %q)", err, last)
		}
	}
	return nil
}

// database creates a database with an index and a constraint, uses it, and drops it.
func (o operator) database(ctx context.Context, k *cluster.Tenant) error {
	if err := o.call(ctx, k.Client, http.MethodPost, "/databases", map[string]string{"name": "scratch"}, nil); err != nil {
		return err
	}
	for i, text := range []string{
		"CREATE (:Few {n: 1, name: 'one'})",
		"CREATE INDEX few_names FOR (f:Few) ON (f.name)",
		"CREATE CONSTRAINT few_once FOR (f:Few) REQUIRE f.n IS UNIQUE",
		"MERGE (f:Few {n: 2}) SET f.name = 'two' RETURN f",
		"DROP INDEX few_names",
	} {
		if _, err := askWithRetry(ctx, k, o.via, cluster.Query{Text: text, Database: "scratch", Key: fmt.Sprint("scratch-", i)}); err != nil {
			return err
		}
	}
	return o.call(ctx, k.Client, http.MethodDelete, "/databases/scratch", nil, nil)
}

// drain begins to drain the leader and cancels it. An open transaction keeps the node from leaving in between.
func drain(ctx context.Context, c *cluster.Cluster, via *cluster.Node, k *cluster.Client) error {
	o := operator{c, via, c.Client(c.Operator)}
	leader, err := c.Leader(ctx)
	if err != nil {
		return err
	}
	var tx *cluster.Tx
	err = cluster.Until(ctx, "a transaction at "+leader.Name, func() (bool, error) {
		begun, answer, err := k.Begin(ctx, leader, cluster.TxSpec{})
		tx = begun
		return tx != nil, unexpected(answer, err)
	})
	if err != nil {
		return err
	}
	path := "/cluster/members/" + leader.Name + "/drain"
	for _, step := range []struct{ method, state string }{{http.MethodPost, "draining"}, {http.MethodDelete, "none"}} {
		var now struct{ State string }
		if err := o.call(ctx, o.k, step.method, path, nil, &now); err != nil {
			return err
		}
		if now.State != step.state {
			return fmt.Errorf("%s: state after %s %s: got %q, want %q", via.Name, step.method, path, now.State, step.state)
		}
	}
	if _, _, err := tx.Rollback(ctx, leader); err != nil {
		return err
	}
	return c.Ready(ctx)
}
