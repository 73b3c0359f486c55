//go:build system

package chaos

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/seed"
)

const (
	mergeClients  = 64
	mergeEntities = 1_000
	mergeRepeats  = 430 // 30 % of 1430 facts are duplicates
)

// fact is what an agent remembers: two entities and their relationship.
type fact struct{ From, To, Kind int }

// checkMerge has many clients merge the same entities, with and without a unique constraint: there are no duplicates,
// and no client has to retry.
func checkMerge(t *testing.T, c *cluster.Cluster) {
	random := seed.Rand(t)
	for _, constrained := range []bool{false, true} {
		ctx := cluster.Within(t, 2*time.Minute)
		k := tenant(t, ctx, c, fmt.Sprintf("merge-%t", constrained))
		if constrained {
			cluster.Ask(t, ctx, k.Client, c.Nodes[0], cluster.Query{Text: "CREATE CONSTRAINT one FOR (e:Entity) REQUIRE e.name IS UNIQUE"})
		}
		merge(t, ctx, c, k, random)
	}
}

func merge(t *testing.T, ctx context.Context, c *cluster.Cluster, k *cluster.Tenant, random *rand.Rand) {
	t.Helper()
	shares := distribute(random)
	started, facts := time.Now(), 0
	wantFacts := map[fact]bool{}
	for _, own := range shares {
		facts += len(own)
		for _, f := range own {
			wantFacts[f] = true
		}
	}
	err := parallel(ctx, mergeClients, func(ctx context.Context, client int) error {
		for i, f := range shares[client] {
			_, err := runQuery(ctx, k.Client, c.Nodes[(client+i)%len(c.Nodes)], cluster.Query{
				Text: "MERGE (a:Entity {name: $from}) ON CREATE SET a.seen = 1 ON MATCH SET a.seen = a.seen + 1 " +
					"MERGE (b:Entity {name: $to}) MERGE (a)-[r:RELATES {kind: $kind}]->(b) RETURN id(a), id(b), id(r)",
				Parameters: map[string]any{"from": name(f.From), "to": name(f.To), "kind": f.Kind},
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatalf("a client got an error, want none: %v", err)
	}
	t.Logf("%d clients merged %d facts (%d different) in %v", mergeClients, facts, len(wantFacts), time.Since(started).Round(time.Millisecond))
	checkStrongRead(t, ctx, c, k.Client, "MATCH (e:Entity) RETURN count(e)", mergeEntities)
	checkStrongRead(t, ctx, c, k.Client, "MATCH (e:Entity) RETURN count(DISTINCT e.name)", mergeEntities)
	checkStrongRead(t, ctx, c, k.Client, "MATCH ()-[r:RELATES]->() RETURN count(r)", int64(len(wantFacts)))
	checkStrongRead(t, ctx, c, k.Client, "MATCH (a)-[r:RELATES]->(b) RETURN count(DISTINCT a.name + '>' + b.name + '>' + toString(r.kind))", int64(len(wantFacts)))
	agree(t, c, k.ID)
}

func name(entity int) string { return fmt.Sprintf("entity %d", entity) }

// distribute returns the facts of every client. Each entity is the start of one client's fact, and the end may be any
// entity; mergeRepeats facts are duplicates.
func distribute(random *rand.Rand) [mergeClients][]fact {
	var shares [mergeClients][]fact
	var all []fact
	for entity := range mergeEntities {
		f := fact{From: entity, To: random.IntN(mergeEntities), Kind: random.IntN(3)}
		all = append(all, f)
		shares[entity%mergeClients] = append(shares[entity%mergeClients], f)
	}
	for range mergeRepeats {
		client := random.IntN(mergeClients)
		shares[client] = append(shares[client], all[random.IntN(len(all))])
	}
	for client := range shares {
		random.Shuffle(len(shares[client]), func(i, j int) {
			shares[client][i], shares[client][j] = shares[client][j], shares[client][i]
		})
	}
	return shares
}
