package bolt_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/neo4j/neo4j-go-driver/v6/neo4j"

	"github.com/hivellm/nexus/api"
	"github.com/hivellm/nexus/api/admin/keys"
	"github.com/hivellm/nexus/api/admin/tenants"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/tenancy"
)

const ring = "UNWIND range(0, 99) AS i CREATE (n:N {i: i}) WITH collect(n) AS all UNWIND range(0, 99) AS i WITH all[i] AS a, all[(i + 1) % 100] AS b CREATE (a)-[:R]->(b)"

// single returns the first value of a statement outside a transaction, or its error, as text.
func (w *world) single(driver neo4j.Driver, query string) string {
	session := driver.NewSession(w.context, neo4j.SessionConfig{})
	defer func() { _ = session.Close(w.context) }()
	result, err := session.Run(w.context, query, nil)
	record, err := neo4j.Single(w.context, result, err)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(record.Values[0])
}

func (w *world) want(driver neo4j.Driver, query, part string) {
	w.t.Helper()
	if got := w.single(driver, query); !strings.Contains(got, part) {
		w.t.Errorf("%s: got %s, want %s", query, got, part)
	}
}

// driverOf connects with a new key of a tenant.
func (w world) driverOf(n *apitest.Node, tenant string, permissions tenancy.PermissionSet) neo4j.Driver {
	key, err := n.Service.Components().Keys.Create(w.context, w.cluster.Operator(w.t, n), keys.Spec{Tenant: tenant, Name: "k", Permissions: permissions})
	w.must(err)
	w.key = key.Text
	apitest.Authenticate(w.t, n, w.key)
	return w.driver("bolt", n)
}

func TestProjections_AreReachedFromAnyNodeByTheirDatabaseAlone(t *testing.T) {
	t.Parallel()
	w := newWorldWith(t, 3, apitest.Options{TimeoutFactor: 8})
	follower := w.cluster.Follower(t)
	driver := w.driver("bolt", follower)
	w.run(driver, ring)
	const components = "CALL gds.wcc.stats('g') YIELD componentCount RETURN componentCount"
	w.want(driver, "CALL gds.graph.project('g', 'N', 'R') YIELD relationshipCount RETURN relationshipCount", "100")
	for _, n := range w.cluster.Nodes {
		at := w.driver("bolt", n)
		w.want(at, components, "1")
		for _, mode := range []neo4j.AccessMode{neo4j.AccessModeRead, neo4j.AccessModeWrite} {
			tx := w.begin(w.session(at, neo4j.SessionConfig{AccessMode: mode}), "MATCH (n) RETURN count(n)")
			result, err := tx.Run(w.context, components, nil)
			_, err = neo4j.Single(w.context, result, err)
			w.must(errors.Join(err, tx.Commit(w.context)))
		}
		w.want(at, "CALL apoc.cypher.run('CALL gds.graph.list()', {}) YIELD value RETURN value", "call gds in the statement itself")
	}
	w.run(driver, "CREATE DATABASE other")
	w.want(driver, "USE other RETURN gds.graph.exists('g')", "false")
	w.want(driver, "USE system CALL gds.graph.list() YIELD graphName RETURN count(*)", "0")
	stranger, _ := w.cluster.Tenant(t, "stranger")
	w.want(w.driverOf(follower, stranger.ID.String(), tenancy.EveryPermission()), components, "Neo.ClientError.Procedure.ProcedureCallFailed")

	reads, err := tenancy.OnlyPermissions("cypher.read")
	w.must(err)
	reader := w.driverOf(follower, apitest.Authenticate(t, follower, w.key).Tenant().String(), reads)
	w.want(reader, "CALL gds.degree.mutate('g', {mutateProperty: 'd'}) YIELD nodePropertiesWritten RETURN *", "100")
	w.want(reader, "CALL gds.degree.write('g', {writeProperty: 'd'})", "cypher.write")
	w.want(reader, "CALL gds.graph.nodeProperties.write('g', 'd')", "cypher.write")
	if set := w.run(driver, "CALL gds.graph.nodeProperties.write('g', 'd')").Counters().PropertiesSet(); set != 100 {
		t.Errorf("%d properties were set", set)
	}

	leader := w.cluster.Leader(t)
	apitest.WaitFor(t, "another leader", func() bool {
		_ = leader.Raft.TransferLeadership(w.context, "") // repeated until it works
		return w.cluster.Leader(t) != leader
	})
	for _, n := range w.cluster.Nodes {
		w.want(w.driver("bolt", n), components, "project it again")
	}
	w.want(driver, "MATCH (n) RETURN sum(n.d)", "100")
}

func TestAlgorithms_KeepThePlansLimits(t *testing.T) {
	w := newWorld(t, 1)
	n := w.cluster.Nodes[0]
	limits := tenancy.Limits{MaxRelationships: tenancy.LimitOf(150), MaxQueryMemoryBytes: tenancy.LimitOf(4 << 20), RequestsPerSecond: tenancy.LimitOf(1000), Burst: tenancy.LimitOf(1000)}
	tenant, err := n.Service.Components().Tenants.Create(w.context, w.cluster.Operator(t, n), tenants.Spec{Name: "small", Plan: "free", Limits: limits})
	w.must(err)
	driver := w.driverOf(n, tenant.ID.String(), tenancy.EveryPermission())
	w.run(driver, ring)
	w.run(driver, "CALL gds.graph.project('g', 'N', 'R')")
	w.want(driver, "CALL gds.allShortestPaths.dijkstra.write('g', {sourceNode: 1, writeRelationshipType: 'P'})", "Quota.StorageExceeded")
	w.want(driver, "MATCH ()-[r]->() RETURN count(r)", "100")
	w.want(driver, "CALL gds.fastRP.stats('g', {embeddingDimension: 65536})", "max_query_memory_bytes")
	refused := ""
	for i := 0; i < 20 && !strings.Contains(refused, "gds.graph.drop"); i++ {
		refused = w.single(driver, fmt.Sprintf("CALL gds.fastRP.mutate('g', {embeddingDimension: 1024, mutateProperty: 'e%d'})", i))
	}
	if held := n.Figure("nexus_queries_memory_bytes"); !strings.Contains(refused, "gds.graph.drop") || held < 3<<20 {
		t.Errorf("the tenant holds %v bytes, and the last call gave %s", held, refused)
	}
	w.run(driver, "CALL gds.graph.drop('g')")
	apitest.WaitFor(t, "the memory's release", func() bool { return n.Figure("nexus_queries_memory_bytes") == 0 })
}

// A write that has to wait for a lock runs again, and must not find the projection of its first run.
func TestProjections_OfAWriteThatRunsAgain(t *testing.T) {
	w := newWorldWith(t, 1, apitest.Options{Configure: func(_ string, c *api.Config) { c.LockWait = time.Hour }})
	n := w.cluster.Nodes[0]
	driver := w.driver("bolt", n)
	w.run(driver, ring)
	holder, written := w.begin(w.session(driver, neo4j.SessionConfig{}), "MATCH (n {i: 7}) SET n.d = 0"), make(chan string)
	go func() {
		written <- w.single(driver, "CALL gds.graph.project('g', 'N', 'R') YIELD graphName CALL gds.degree.write(graphName, {writeProperty: 'd'}) YIELD nodePropertiesWritten AS n RETURN n")
	}()
	apitest.WaitFor(t, "a wait", func() bool { return n.Figure("nexus_lock_waiting") == 1 })
	w.must(holder.Commit(w.context))
	if got := <-written; got != "100" {
		t.Error(got)
	}
}
