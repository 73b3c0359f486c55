package gds

import (
	"testing"

	"github.com/hivellm/nexus/graph/cypher/fn"
)

func TestNumbering_IsSizedByTheNodes(t *testing.T) {
	for _, ids := range [][]uint64{{1 << 40, 1<<40 + 1, 1<<40 + 9}, {0, 1 << 10, 1 << 20}} {
		n, err := newNumbering(newRunner(&fn.Context{}, 1), ids)
		if u, found := n.of(ids[2]); err != nil || !found || u != 2 || len(n.dense) > 16*len(ids) {
			t.Errorf("%v: got number %d (%v, %v) from a table of %d", ids, u, found, err, len(n.dense))
		}
	}
}
