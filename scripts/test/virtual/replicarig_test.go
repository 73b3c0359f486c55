package virtual

import (
	"crypto/rand"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/types"
)

// replicas is a cluster with one tenant, whose acknowledged writes it counts.
type replicas struct {
	*apitest.Cluster
	t       *testing.T
	key     string
	written int
}

func startReplicas(t *testing.T, nodes int, options apitest.Options) *replicas {
	options.Network = &apitest.Network{}
	r := &replicas{Cluster: apitest.StartWith(t, nodes, options), t: t}
	_, r.key = r.Tenant(t, "shop")
	r.wantEqual()
	return r
}

// write creates a node with a string that does not compress.
func (r *replicas) write(n *apitest.Node, sizeBytes int) {
	r.t.Helper()
	random := make([]byte, sizeBytes/4*3)
	rand.Read(random)
	body := `{"query":"CREATE (:Order {text: $t})","parameters":{"t":"` + base64.StdEncoding.EncodeToString(random) + `"}}`
	if got := n.Do("POST", "/cypher", r.key, body); got.Code != http.StatusOK {
		r.t.Fatalf("write %d at %s: %s", r.written, n.Name, got.Body)
	}
	r.written++
}

// wantEqual waits until every node itself holds exactly the acknowledged writes, and the cluster is healthy.
func (r *replicas) wantEqual() {
	r.t.Helper()
	for _, n := range r.Nodes {
		apitest.WaitFor(r.t, "all writes at "+n.Name, func() bool {
			got := n.Do("POST", "/cypher", r.key, `{"query":"MATCH (o:Order) RETURN count(o)","consistency":"local"}`)
			return strings.Contains(got.Body.String(), fmt.Sprintf("[[%d]]", r.written)) && r.status(n).Condition == "healthy"
		})
	}
}

func (r *replicas) status(via *apitest.Node) (status types.Cluster) {
	check(r.t, json.Unmarshal(via.Do("GET", "/cluster/status", r.OperatorKey, "").Body.Bytes(), &status))
	return status
}

func (r *replicas) member(via, n *apitest.Node) types.Member {
	members := r.status(via).Nodes
	return members[slices.IndexFunc(members, func(m types.Member) bool { return m.ID == n.Raft.Self().ID })]
}

// wantReported fails unless both the status and the doctor have all of some phrases.
func (r *replicas) wantReported(via *apitest.Node, phrases ...string) {
	r.t.Helper()
	for _, path := range []string{"/cluster/status", "/cluster/doctor"} {
		body := via.Do("GET", path, r.OperatorKey, "").Body.String()
		for _, phrase := range phrases {
			if !strings.Contains(body, phrase) {
				r.t.Errorf("%s at %s lacks %q: %s", path, via.Name, phrase, body)
			}
		}
	}
}

// gauge returns a metric without labels.
func (r *replicas) gauge(n *apitest.Node, name string) (value float64) {
	_, rest, _ := strings.Cut(n.Do("GET", "/metrics", r.OperatorKey, "").Body.String(), "\n"+name+" ")
	succeeded(fmt.Sscan(rest, &value))
	return value
}
