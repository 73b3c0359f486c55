//go:build system

package chaos

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
)

// TestHubLife follows a user of a development hub on three nodes: registered, given a key with a list of functions,
// suspended, resumed, revoked. Pushed changes apply on all nodes within a second, lost pushes within one poll; a node
// that is cut off from the others refuses requests after auth.max_staleness.
func TestHubLife(t *testing.T) {
	poll, staleness := time.Duration(cluster.Size(2, 10))*time.Second, time.Duration(cluster.Size(3, 10))*time.Second // full: the defaults
	c := cluster.New(t, cluster.Options{Hub: true, Env: []string{"NEXUS_HIVEHUB_POLL=" + poll.String(), "NEXUS_AUTH_MAX_STALENESS=" + staleness.String()}})
	ctx := cluster.Within(t, 4*time.Minute)
	user, err := c.Hub.Register(ctx, "ann", "enterprise")
	if err != nil {
		t.Fatal(err)
	}
	var id string
	var k *cluster.Client
	status := func(word string) func() error {
		return func() error { return user.Change(ctx, map[string]any{"status": word}) }
	}
	pushLost := func(change func() error) func() error {
		return func() error { return withoutPush(ctx, c.Hub, change) }
	}
	// A poll comes within ±20 % of its time. Quick runs share the machine with other tests.
	slack := time.Duration(cluster.Size(4, 1)) * time.Second
	once, onePoll := slack, poll*6/5+slack
	for _, step := range []struct {
		name   string
		change func() error
		query  string
		code   string // "" for a good answer
		most   time.Duration
	}{
		{"given a key", func() (err error) { id, k, err = user.Key(ctx, "cypher.read", "stats.read"); return err }, "RETURN 1", "", once},
		{"function not allowed", func() error { return nil }, "CREATE (n)", "FUNCTION_NOT_ALLOWED", once},
		{"suspended", status("suspended"), "RETURN 1", "TENANT_SUSPENDED", once},
		{"resumed", status("active"), "RETURN 1", "", once},
		{"suspended, push lost", pushLost(status("suspended")), "RETURN 1", "TENANT_SUSPENDED", onePoll},
		{"resumed, push lost", pushLost(status("active")), "RETURN 1", "", onePoll},
	} {
		checkTakesEffect(t, ctx, c, step.name, step.change, &k, step.query, step.code, step.most)
	}
	for _, leads := range []bool{true, false} {
		checkCutOff(t, ctx, c, user, k, leads, staleness, slack)
		checkTakesEffect(t, ctx, c, "suspended while a node was cut off", func() error { return nil }, &k, "RETURN 1", "TENANT_SUSPENDED", onePoll)
		checkTakesEffect(t, ctx, c, "resumed", status("active"), &k, "RETURN 1", "", once+pushPause)
	}
	checkTakesEffect(t, ctx, c, "revoked", func() error { return user.Revoke(ctx, id) }, &k, "RETURN 1", "INVALID_TOKEN", once)
}

// pushPause is the longest time between two attempts to push to a node that was paused; later pushes wait for it.
const pushPause = 10 * time.Second

// withoutPush makes a change at the hub without notifying any node.
func withoutPush(ctx context.Context, hub *cluster.Hub, change func() error) error {
	if err := hub.Faults(ctx, map[string]any{"drop": true}); err != nil {
		return err
	}
	if err := change(); err != nil {
		return err
	}
	return hub.Faults(ctx, nil)
}

// checkTakesEffect makes a change at the hub and waits until every node responds accordingly. The time includes the
// change itself, so no push can be acknowledged before it starts.
func checkTakesEffect(t *testing.T, ctx context.Context, c *cluster.Cluster, name string, change func() error, k **cluster.Client, query, code string, most time.Duration) {
	t.Helper()
	began := time.Now()
	if err := change(); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	for _, n := range c.Nodes {
		last := "nothing"
		err := cluster.Until(ctx, name+" on "+n.Name, func() (bool, error) {
			var err error
			last, err = codeOf(ctx, *k, n, query)
			return last == code, err
		})
		if err != nil {
			t.Fatalf("%v: got code %q, want %q", err, last, code)
		}
	}
	took := time.Since(began)
	t.Logf("%-36s code %q on every node after %v", name, code, took.Round(time.Millisecond))
	if took > most {
		t.Errorf("%s: took %v, want at most %v", name, took, most)
	}
}

// codeOf returns the error code of a node's response to a query, "" for success.
func codeOf(ctx context.Context, k *cluster.Client, n *cluster.Node, query string) (string, error) {
	answer, _, err := k.Cypher(ctx, n, cluster.Query{Text: query})
	if err != nil || answer.Problem == nil {
		return "", err
	}
	return answer.Problem.Code, nil
}

// checkCutOff pauses all nodes but one, then suspends the user. The remaining node, which cannot learn of it, may serve
// requests for auth.max_staleness at most.
func checkCutOff(t *testing.T, ctx context.Context, c *cluster.Cluster, user *cluster.User, k *cluster.Client, leads bool, staleness, slack time.Duration) {
	t.Helper()
	left, err := c.Leader(ctx)
	if err != nil {
		t.Fatal(err)
	}
	if !leads {
		left = c.Nodes[(slices.Index(c.Nodes, left)+1)%len(c.Nodes)]
	}
	began := time.Now()
	for _, n := range c.Nodes {
		if n != left {
			if err := n.Pause(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := user.Change(ctx, map[string]any{"status": "suspended"}); err != nil {
		t.Fatal(err)
	}
	served := 0
	err = cluster.Until(ctx, left.Name+" to refuse", func() (bool, error) {
		answer, _, err := k.Cypher(ctx, left, cluster.Query{Text: "RETURN 1", Consistency: "local"})
		switch {
		case err != nil:
			return false, err
		case answer.Problem == nil:
			served++
		case answer.Problem.Code == "AUTH_STALE":
			return true, nil
		case answer.Problem.Code == "STALE": // authenticated just before the limit, read just after it
		case answer.Problem.Code != "RATE_LIMIT_EXCEEDED": // a node without a leader may admit only a few requests
			return false, answer.Err()
		}
		return false, nil
	})
	took := time.Since(began)
	for _, n := range c.Nodes {
		if n != left {
			if err := n.Resume(); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("cut off (leader: %v): %d requests served, refused after %v; auth.max_staleness is %v", leads, served, took.Round(time.Millisecond), staleness)
	if took > staleness+slack || served == 0 {
		t.Errorf("%s served %d requests for %v, want at least one and at most %v", left.Name, served, took, staleness+slack)
	}
	if err := c.Ready(ctx); err != nil {
		t.Fatal(fmt.Errorf("after %s was cut off: %w", left.Name, err))
	}
}
