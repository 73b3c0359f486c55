package virtual

import (
	"context"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/scripts/test/size"
	"github.com/hivellm/nexus/tenancy"
)

// historySteps take a small number. Some are refused, depending on what came before.
var historySteps = []string{
	"CREATE INDEX x%d FOR (n:A) ON n.k", "CREATE INDEX unused%[1]d FOR (n:unused%[1]d) ON n.unused%[1]d", "CREATE TEXT INDEX x%d FOR (n:A) ON n.k",
	"CREATE FULLTEXT INDEX x%d FOR (n:A) ON EACH [n.k]", "CREATE INDEX x%d FOR ()-[r:R]-() ON r.k", "DROP INDEX x%d", "DROP INDEX x%d",
	"CREATE CONSTRAINT c%d FOR (n:A) REQUIRE n.k IS UNIQUE", "CREATE CONSTRAINT c%d FOR (n:A) REQUIRE n.k IS NOT NULL",
	"CREATE CONSTRAINT c%d FOR (n:A) REQUIRE n.k IS :: INTEGER", "CREATE CONSTRAINT c%d FOR ()-[r:R]-() REQUIRE r.k IS NOT NULL", "DROP CONSTRAINT c%d",
	"CREATE (a:A {k: %d})-[:R {k: 1}]->(a)", "MATCH (a) WHERE a.k >= %d DETACH DELETE a", "MATCH ({k: %d})-[r]->() DELETE r",
}

// pieceTarget sends every piece twice, as after a lost response.
type pieceTarget struct {
	put func(*restores.ImportPiece) (restores.ImportState, error)
}

func (p pieceTarget) Send(_ context.Context, encoded []byte) (_ restore.CopyState, err error) {
	var piece *restores.ImportPiece
	var state restores.ImportState
	if encoded != nil {
		piece, err = restores.DecodeImportPiece(encoded)
	}
	for i := 0; i < 2 && err == nil; i++ {
		state, err = p.put(piece)
	}
	return restore.CopyState{Digest: state.Digest.String()}, err
}

func succeeded[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}

func versionAt(t *testing.T, n *apitest.Node, tenant, name string) *graph.Graph {
	id := succeeded(tenancy.ParseID(tenant))
	database, _ := n.Machine.Registry().Database(id, name)
	pinned := succeeded(n.Machine.Pin(t.Context(), id, database.Number))
	defer pinned.Release()
	return pinned.Graph
}

// TestCopies_HaveTheDigestAndTheNextIDsOfTheirSource covers the three receivers of a copy. Restores of a tenant, its import and
// migrations all send to the first.
func TestCopies_HaveTheDigestAndTheNextIDsOfTheirSource(t *testing.T) {
	withCells(t, func(t *testing.T, s *service, home, east *cell) {
		ctx, n := t.Context(), home.Nodes[0]
		for seed := range uint64(size.Long(6, 100)) {
			r := rand.New(rand.NewPCG(seed, 0))
			shop, key := s.tenantIn(home, fmt.Sprint("shop", seed), "home")
			for range r.IntN(60) {
				home.query(0, key.Key, fmt.Sprintf(historySteps[r.IntN(len(historySteps))], r.IntN(3)))
			}
			if seed%4 == 0 { // only used ids are left
				for i := range 3 {
					for _, step := range []string{"DROP CONSTRAINT c%d IF EXISTS", "DROP INDEX x%d IF EXISTS", "DROP INDEX unused%d IF EXISTS", "MATCH (a {k: %d}) DETACH DELETE a"} {
						home.must(t, key.Key, fmt.Sprintf(step, i))
					}
				}
			}
			source := versionAt(t, n, shop.ID, "default")
			meta := source.Meta()
			compare := func(way string, at *apitest.Node, tenant string) {
				got := versionAt(t, at, tenant, "default").Meta()
				if got.Digest != meta.Digest || got.NextNode != meta.NextNode || got.NextRelationship != meta.NextRelationship || got.NextSchema != meta.NextSchema {
					t.Errorf("seed %d, %s: got %+v, want %+v", seed, way, got, meta)
				}
			}
			imported, _ := s.tenantIn(home, fmt.Sprint("imported", seed), "home")
			succeeded(restore.CopyDatabase(ctx, source, pieceTarget{func(piece *restores.ImportPiece) (restores.ImportState, error) {
				return n.Service.Components().Restores.Import(ctx, home.Operator(t, n), restores.Import{Tenant: imported.ID, Database: "default", Piece: piece})
			}}, func(_, _ uint64) {}))
			compare("import", n, imported.ID)

			replaced, _ := s.tenantIn(home, fmt.Sprint("replaced", seed), "home")
			prepared := succeeded(n.Service.Components().Restores.Prepare(ctx, home.Operator(t, n), restores.Plan{Tenant: replaced.ID, Databases: []command.RestoreDatabase{
				{Name: "default", Digest: meta.Digest, Size: command.Size{Nodes: meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes}},
			}}))
			id := restores.ID{Tenant: replaced.ID, Set: prepared.Set.ID}
			succeeded(restore.CopyDatabase(ctx, source, pieceTarget{func(piece *restores.ImportPiece) (restores.ImportState, error) {
				return n.Service.Components().Restores.Fill(ctx, home.Operator(t, n), restores.Piece{Restore: id, Database: "default", Piece: piece})
			}}, func(_, _ uint64) {}))
			succeeded(n.Service.Components().Restores.Swap(ctx, home.Operator(t, n), restores.Swap{Restore: id, Keep: time.Hour}))
			compare("restore in place", n, replaced.ID)
			s.move(shop.ID, east)
			compare("move", east.Nodes[0], shop.ID)
		}
	})
}
