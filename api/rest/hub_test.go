package rest_test

import (
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/hivehub"
)

// When a signed event is answered with 204, the node has the changes. Anything else gets 401.
func TestHubEvent_PullsBeforeItAnswers(t *testing.T) {
	hub := apitest.StartHub(t)
	cluster := apitest.StartWith(t, 1, apitest.Options{Control: hub.Settings(nil)})
	server := cluster.Nodes[0].HTTP
	w := &world{t: t, cluster: cluster, server: server, operator: cluster.OperatorKey}
	user, token := hub.User("ann@example.org", "pro")
	_, key := hub.Key(token, "")
	push := func(e hivehub.SignedEvent, headers ...string) int {
		t.Helper()
		return w.do("POST", "/hivehub/events", "", string(e.Body), append([]string{
			hivehub.HeaderSignature, e.Signature, hivehub.HeaderTimestamp, e.Timestamp, hivehub.HeaderNonce, e.Nonce,
		}, headers...)...).Code
	}
	apitest.WaitFor(t, "the first pull from the hub", func() bool { return push(hub.Event()) == 204 })
	w.want(w.do("GET", "/health", key, ""), 200)
	hub.Change(user, `{"status":"suspended"}`)
	if got := push(hub.Event()); got != 204 {
		t.Fatalf("status %d, want 204", got)
	}
	w.refused(w.do("GET", "/health", key, ""), 403, "TENANT_SUSPENDED")
	wantIn(w, w.want(w.do("GET", "/cluster/status", w.operator, ""), 200), `"hivehub":{"state":"fresh","last_pull":"`)

	again := hub.Event()
	if got := push(again); got != 204 {
		t.Fatalf("status %d, want 204", got)
	}
	long := hub.Event()
	long.Body = []byte(`{"type":"` + strings.Repeat("x", hivehub.MaxEventBody) + `"}`)
	for name, got := range map[string]int{
		"again": push(again), "too long": push(long), "another encoding": push(hub.Event(), "Content-Encoding", "gzip"),
		"a forged user": w.do("GET", "/health", "", "", "X-Hivehub-User-Id", user).Code,
	} {
		if got != 401 {
			t.Errorf("%s: status %d, want 401", name, got)
		}
	}
	hub.Faults(`{"status":503}`)
	if got := push(hub.Event()); got != 503 {
		t.Errorf("an event while the hub fails: status %d, want 503", got)
	}
}
