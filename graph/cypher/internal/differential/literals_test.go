package differential

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/scripts/test/cluster"
	"github.com/hivellm/nexus/scripts/test/size"
)

// A cache runs a text with its literals as parameters. That must give the same columns, rows in their order, errors with their
// positions, notifications and graph, from the same statistics.
func TestLiterals_AsParametersChangeNothing(t *testing.T) {
	graphs := cluster.Size(size.Long(3, 100), 100)
	for round := range cluster.Size(1, 10) {
		compareTemplates(t, firstSeed(t)+round*graphs, graphs)
	}
}

// literalOnTheLeft finds a literal that stays in a template. The planner cannot tell there that `0 < n.x OR n.x = 0` has one bound,
// so it may read other indexes, and return the rows in another order unless the query sorts them.
var literalOnTheLeft = regexp.MustCompile(`[ (]\d+ [<>]=? v\d+\.`)

// compareTemplates counts templates by the length of one cache, so the queries of all its graphs must fit into it.
func compareTemplates(t *testing.T, first, graphs int) {
	cache, queries := cypher.NewCache(1<<30), 0
	for seed := first; seed < first+graphs; seed++ {
		g := newGenerator(uint64(seed))
		nodes := g.fewNodes()
		if seed == first {
			nodes = g.manyNodes()
		}
		d := load(t, g.graph(nodes))
		for range 60 {
			q := g.next()
			text := q.written
			want, columns := d.run(text, allRules, smallBudget), d.prepared.Columns()
			shared, err := cache.Prepare(text)
			if err != nil || shared.Text() != text || !slices.Equal(shared.Columns(), columns) || !slices.Equal(shared.Parameters(), d.prepared.Parameters()) {
				t.Fatalf("seed %d: %s is prepared differently: %v", seed, text, err)
			}
			d.prepared, queries = shared, queries+1
			got := d.run(text, allRules, 10*smallBudget)
			if want.tooLarge {
				continue
			}
			same := fmt.Sprint(got.rows, got.checksum) == fmt.Sprint(want.rows, want.checksum) ||
				literalOnTheLeft.MatchString(text) && q.differences(got, want) == ""
			if !same || !reflect.DeepEqual(got.err, want.err) || !reflect.DeepEqual(got.notifications, want.notifications) {
				t.Errorf("seed %d: %s\ngives %.300v, %v, %v\nwant  %.300v, %v, %v", seed, text, got.rows, got.err, got.notifications, want.rows, want.err, want.notifications)
			}
		}
	}
	if templates := cache.Len() - queries; templates < queries/10 {
		t.Errorf("only about %d of %d queries have a template", templates, queries)
	}
}
