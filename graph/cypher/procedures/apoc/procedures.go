package apoc

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// Procedures returns all procedures, sorted by name.
func Procedures() []*fn.Procedure {
	all := slices.Concat(utilityProcedures(), queryProcedures(), mergeProcedures(), createProcedures(), metaProcedures(), schemaProcedures(),
		typePropertyProcedures(), refactorProcedures(), renameProcedures(), pathProcedures(), neighborProcedures(), treeProcedures(), everydayProcedures(), periodicProcedures(),
		exportProcedures(), algorithmProcedures(), graphProcedures(), searchProcedures(), statisticsProcedures(), subgraphProcedures(), scriptProcedures(),
		elementProcedures(), atomicProcedures(), distinctProcedures(), lockProcedures(),
	)
	for _, p := range all {
		if refused, ok := refusedNulls[p.Name]; ok {
			p.Check = refused.check(p)
		}
		refuseNullEntities(p)
		refuseDeletedEntities(p)
	}
	slices.SortFunc(all, func(a, b *fn.Procedure) int { return strings.Compare(a.Name, b.Name) })
	return all
}

func utilityProcedures() []*fn.Procedure {
	return []*fn.Procedure{{
		Name: "apoc.util.validate", Description: "ends the query with the message unless the predicate is false",
		Params: []fn.Param{{Name: "predicate", Types: fn.Boolean}, {Name: "message", Types: fn.Text}, {Name: "params", Types: fn.List}},
		Call: func(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
			return validate(c, args[0], args[1], args[2])
		},
	}, {
		Name: "apoc.util.sleep", Description: "waits for some milliseconds, within the time limit. A write, or a batch, can sleep for 1000 ms in all",
		Params: []fn.Param{{Name: "duration", Types: fn.Integer}}, Call: sleep,
	}, {
		Name: "apoc.coll.split", Description: "the parts of the list between the items that equal the value, each in a row; empty ones are left out",
		Params: []fn.Param{{Name: "coll", Types: fn.List}, {Name: "value", Types: fn.Any}}, Columns: []string{"value"}, Call: splitList,
	}}
}

func sleep(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
	sleeper, ok := c.Budget.(fn.Sleeper)
	switch {
	case !ok:
		return invalid("nothing can sleep here")
	case args[0].IsNull():
		return invalid("the duration cannot be null")
	}
	const longest = math.MaxInt64 / int64(time.Millisecond)
	return sleeper.Sleep(time.Duration(min(max(args[0].Int(), 0), longest)) * time.Millisecond)
}

func splitList(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if args[0].IsNull() {
		return nil
	}
	list, start := args[0].List(), 0
	for i := 0; i <= len(list); i++ {
		if i < len(list) {
			if err := cmp.Or(c.Poll(i), c.Worked(list[i])); err != nil {
				return err
			}
			if !value.Equivalent(list[i], args[1]) || args[1].IsNull() {
				continue
			}
		}
		if start < i {
			if err := yield([]value.Value{args[0].Part(start, i)}); err != nil {
				return err
			}
		}
		start = i + 1
	}
	return nil
}
