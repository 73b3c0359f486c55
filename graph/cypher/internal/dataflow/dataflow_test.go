package dataflow_test

import (
	"slices"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/internal/dataflow"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

func TestVerify_FindsAReadWithoutItsWrite(t *testing.T) {
	for query, damage := range map[string]func(plan.Pipeline){
		"MATCH (a)-->(b) WHERE b.x = 1 RETURN a":            func(ops plan.Pipeline) { slices.Reverse(ops[1:3]) },
		"MATCH (a)-->(b) WHERE (b)--() RETURN a":            func(ops plan.Pipeline) { slices.Reverse(ops[1:3]) },
		"OPTIONAL MATCH (a) RETURN a":                       func(ops plan.Pipeline) { ops[0].(*plan.Optional).Nulls = nil },
		"MATCH (a) WITH a, count(*) AS n RETURN a":          func(ops plan.Pipeline) { ops[1].(*plan.Aggregate).Keys = nil },
		"MATCH (a) WITH a ORDER BY a.x RETURN a":            func(ops plan.Pipeline) { ops[2].(*plan.Sort).Out = nil },
		"MATCH (a) SET a.x = 1 RETURN a":                    func(ops plan.Pipeline) { ops[1].(*plan.Update).Clause.Live = nil },
		"MATCH p = ()-[*]->() RETURN p":                     func(ops plan.Pipeline) { ops[1].(*plan.VarExpand).Unlisted = true },
		"MERGE (a) RETURN a":                                func(ops plan.Pipeline) { ops[0].(*plan.Merge).Match = nil },
		"CALL { RETURN 1 AS x UNION RETURN 2 AS x } FINISH": func(ops plan.Pipeline) { ops[0].(*plan.CallSubquery).Inner.Parts[1] = nil },
	} {
		tree, err := parse.Parse(query)
		if err != nil {
			t.Fatal(err)
		}
		q, err := bind.Bind(tree, nil)
		if err != nil {
			t.Fatal(err)
		}
		p := plan.Make(q, graph.Empty(), 0)
		if err := dataflow.Verify(p); err != nil {
			t.Errorf("%s: %v", query, err)
		}
		if damage(p.Root.Parts[0]); dataflow.Verify(p) == nil {
			t.Errorf("%s: the damaged plan passes:\n%s", query, p)
		}
	}
}

func TestVerify_FindsAMissingNeighbour(t *testing.T) {
	tree, err := parse.Parse("MATCH (a)-->(b) WITH a, sum(b.x) AS n ORDER BY a.x LIMIT 1 RETURN n")
	if err != nil {
		t.Fatal(err)
	}
	q, err := bind.Bind(tree, nil)
	if err != nil {
		t.Fatal(err)
	}
	for i, damage := range []func(plan.Pipeline){
		func(ops plan.Pipeline) { ops[1].(*plan.Cutoff).Ends = true },
		func(ops plan.Pipeline) { ops[1].(*plan.Cutoff).Grouped = false },
		func(ops plan.Pipeline) { ops[1].(*plan.Cutoff).Descending = true },
		func(ops plan.Pipeline) { ops[3].(*plan.Aggregate).Weights = []plan.Weight{plan.WeightRepeat} },
		func(ops plan.Pipeline) { ops[5].(*plan.Sort).Limit = nil },
		func(ops plan.Pipeline) { slices.Reverse(ops[5:7]) },
	} {
		p := plan.Make(q, graph.Empty(), plan.AllRules)
		if err := dataflow.Verify(p); err != nil {
			t.Fatal(err)
		}
		if damage(p.Root.Parts[0]); dataflow.Verify(p) == nil {
			t.Errorf("damage %d passes:\n%s", i, p)
		}
	}
}
