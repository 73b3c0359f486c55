//go:build system

package batches

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

func TestShapes_FindTheirDataUnderAPlan(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		_, key := c.TenantWith(t, tenants.Spec{Name: "loader", Plan: "pro"})
		send := func(statements ...load.Statement) (last string) {
			for _, s := range statements {
				body, err := json.Marshal(map[string]any{"query": s.Text, "parameters": s.Parameters})
				response := c.Nodes[0].Do("POST", "/cypher", key, string(body))
				if last = response.Body.String(); err != nil || response.Code != http.StatusOK {
					t.Fatalf("%s: got %s, %v", s.Text, last, err)
				}
			}
			return last
		}
		send(Graph(Nexus, 2*perAuthor)...)
		send(Readers(askedReaders)...)
		for _, s := range slices.Concat(Shapes, Requests) {
			before, measured := s.Call(Nexus, 1)
			got := send(append(before, measured)...)
			if !strings.Contains(got, `"rows":[[`) || strings.Contains(got, "[[0]]") != (s.Name == "scan-missing") {
				t.Errorf("%s: got %s", s, got)
			}
		}
	})
}
