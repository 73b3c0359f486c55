// Package nexus is a cluster in virtual time on which package interleave plays its cases.
package nexus

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/scripts/test/interleave"
	"github.com/hivellm/nexus/scripts/test/simulation/site"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// turn is the time between two requests. A request that neither waits nor pauses takes less, and a pause outlasts several.
	turn = interleave.Pause / 16
	// patience outlasts all pauses: each of three statements may pause in four runs.
	patience = 12*interleave.Pause + turn
)

type server struct {
	t       *testing.T
	network *apitest.Network
	cluster *apitest.Cluster
	key     string
	random  *rand.Rand
}

// Start starts three nodes and a tenant at read committed. Each session connects to a random node, over Bolt. It must be called in a
// bubble.
func Start(t *testing.T, random *rand.Rand) interleave.Server {
	t.Helper()
	s := &server{t: t, network: &apitest.Network{}, random: random}
	s.cluster = apitest.StartWith(t, 3, apitest.Options{Network: s.network, Unaudited: true})
	settings := tenancy.Settings{Isolation: new(tenancy.ReadCommitted)}
	_, s.key = s.cluster.TenantWith(t, tenants.Spec{Name: "acme", Settings: settings})
	for _, n := range s.cluster.Nodes {
		apitest.Authenticate(t, n, s.key)
	}
	return s
}

func (s *server) Connect() interleave.Session {
	conn, err := s.network.Dial(s.t.Context(), "tcp", s.cluster.Nodes[s.random.IntN(len(s.cluster.Nodes))].BoltAddress)
	if err != nil {
		s.t.Fatal(err)
	}
	session, err := site.OpenBolt(conn, s.key)
	if err != nil {
		s.t.Fatal(err)
	}
	return session
}

func (s *server) Strings(query string) (column []string) {
	body, err := json.Marshal(map[string]string{"query": query})
	if err != nil {
		s.t.Fatal(err)
	}
	var answer struct{ Rows [][]string }
	got := s.cluster.Leader(s.t).Do(http.MethodPost, "/cypher", s.key, string(body))
	if got.Code != http.StatusOK || json.Unmarshal(got.Body.Bytes(), &answer) != nil {
		s.t.Fatalf("%s: %d %s", query, got.Code, got.Body)
	}
	for _, row := range answer.Rows {
		column = append(column, row[0])
	}
	return column
}

func (s *server) Await(running func() int, outlastPauses bool) {
	limit := turn
	if outlastPauses {
		limit = patience
	}
	for began := time.Now(); running() > 0 && time.Since(began) < limit; {
		time.Sleep(turn)
	}
}
