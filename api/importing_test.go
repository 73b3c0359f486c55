package api_test

import (
	"testing"

	"github.com/hivellm/nexus/api/admin/restores"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/apitest"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/graph"
)

// TestImport_RefusesAChangedPiece: asking for the state creates no database, a piece that does not result in its digest is
// refused completely, and the original piece is then accepted.
func TestImport_RefusesAChangedPiece(t *testing.T) {
	t.Parallel()
	c := apitest.Start(t, 1)
	account, key := c.Tenant(t, "ann")
	n := c.Nodes[0]
	source := graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{})
	if _, err := source.CreateNode([]string{"A"}, nil); err != nil {
		t.Fatal(err)
	}
	pieces := graph.NewCopy(source.Graph(), graph.DraftLimits{}, nil)
	changes, err := pieces.Next()
	if err != nil {
		t.Fatal(err)
	}
	sent := restores.ImportPiece{Changes: changes, After: pieces.Made().Digest}
	changed := sent
	changed.After[0] ^= 1
	put := func(piece *restores.ImportPiece) (restores.ImportState, error) {
		return n.Service.Components().Restores.Import(t.Context(), c.Operator(t, n), restores.Import{Tenant: account.ID.String(), Database: "copy", Piece: piece})
	}
	if state, err := put(nil); err != nil || state != (restores.ImportState{}) {
		t.Errorf("without a database: got %+v and error %v, want an empty state", state, err)
	}
	if _, err := ask(n, key, statement.Request{Query: "RETURN 1 AS x", Database: "copy"}); code(err) != apierror.NotFound {
		t.Errorf("asking for the state created a database: got %v, want NOT_FOUND", err)
	}
	_, err = put(&changed)
	wantSaid(t, "a changed piece", err, apierror.BadRequest, "corrupted in transit")
	if state, err := put(nil); err != nil || state.Nodes != 0 {
		t.Errorf("after the changed piece: got %+v and error %v, want no nodes", state, err)
	}
	if state, err := put(&sent); err != nil || state.Nodes != 1 || state.Digest != sent.After {
		t.Errorf("after the original piece: got %+v and error %v, want 1 node", state, err)
	}
}
