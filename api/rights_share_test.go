package api_test

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

func TestRights_ManyViewsDisplaceNoNeighbor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := apitest.StartWith(t, 1, apitest.Options{Network: &apitest.Network{}})
		r, neighbor, n := newRestricted(t, c, 1), newRestricted(t, c, 2), c.Nodes[0]
		write(t, n, r.owner, 4)
		write(t, n, neighbor.owner, 4)
		r.run("MATCH (t:Text) SET t.team = 'all'", "GRANT MATCH {*} ON GRAPH * FOR (t:Text) WHERE t.team IN auth.attribute('teams') TO member")
		neighbor.run("GRANT MATCH {*} ON GRAPH * NODES Text TO member")
		const countTexts = "MATCH (t:Text) RETURN count(t)"

		again(t, n, 4*n.Machine.Residency().ResidentBytes())
		neighbor.want(neighbor.ann, countTexts, "[2000]")
		ofNeighbor := n.Figure("nexus_views")
		for i := range 12 {
			r.want(r.derive(fmt.Sprintf(`"data_role": "member", "attributes": {"teams": ["all", "%d"]}`, i)), countTexts, "[2000]")
		}
		before := n.Figure("nexus_views")
		if before >= 12+ofNeighbor {
			t.Fatalf("all %v views fit", before)
		}
		neighbor.want(neighbor.ann, countTexts, "[2000]")
		if !n.Machine.Residency().Resident(neighbor.tenant, tenancy.DefaultDatabaseID) || n.Figure("nexus_views") != before {
			t.Errorf("the neighbor's views were evicted: there were %v views before its read, and are %v now", before, n.Figure("nexus_views"))
		}
	})
}
