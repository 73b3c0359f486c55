package cypher

import (
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// How long the procedures wait for indexes unless the call says otherwise, and how often they look at most.
const (
	indexPatience = 300 * time.Second
	lookAtIndexes = 200 * time.Millisecond
)

// indexProcedures create indexes, and wait for those that are being built.
func indexProcedures() []*fn.Procedure {
	seconds := fn.Param{Name: "timeOutSeconds", Types: fn.Integer}
	return []*fn.Procedure{
		{
			Name: "db.index.vector.createNodeIndex", Description: "no rows; does what `CREATE VECTOR INDEX` does", Writes: true, Defines: true,
			Params: []fn.Param{
				{Name: "indexName", Types: fn.Text}, {Name: "label", Types: fn.Text}, {Name: "propertyKey", Types: fn.Text},
				{Name: "vectorDimension", Types: fn.Integer}, {Name: "vectorSimilarityFunction", Types: fn.Text},
			},
			Call: createVectorIndex, DeprecatedBy: "CREATE VECTOR INDEX",
		},
		{
			Name: "db.awaitIndexes", Description: "no rows, once this node has built all indexes",
			Params: []fn.Param{seconds}, Optional: 1,
			Call: func(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
				return awaitIndexes(c, args[0], func(graph.IndexDefinition) bool { return true })
			},
		},
		{
			Name: "db.awaitIndex", Description: "no rows, once this node has built the index",
			Params: []fn.Param{{Name: "indexName", Types: fn.Text}, seconds}, Optional: 1,
			Call: func(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
				named, err := indexNamed(c, args[0])
				if err != nil {
					return err
				}
				return awaitIndexes(c, args[1], named)
			},
		},
		{
			Name: "db.resampleIndex", Description: "no rows: the statistics of an index are always exact",
			Params: []fn.Param{{Name: "indexName", Types: fn.Text}},
			Call: func(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
				_, err := indexNamed(c, args[0])
				return err
			},
		},
		{
			Name: "db.resampleOutdatedIndexes", Description: "no rows: no index is ever outdated",
			Call: func(*fn.Context, []value.Value, func([]value.Value) error) error { return nil },
		},
	}
}

func createVectorIndex(c *fn.Context, args []value.Value, _ func([]value.Value) error) error {
	if slices.ContainsFunc(args, func(v value.Value) bool { return v.IsNull() || v.Kind() == value.KindString && v.Str() == "" }) {
		return invalid("no argument of db.index.vector.createNodeIndex can be null or empty")
	}
	return c.Schema.CreateIndex(graph.IndexDefinition{
		Name: args[0].Str(), Kind: graph.VectorIndex, Entity: graph.NodeEntity, LabelsOrTypes: []string{args[1].Str()}, Properties: []string{args[2].Str()},
		Settings: value.NewMap([]string{"vector.dimensions", "vector.similarity_function"}, slices.Clone(args[3:])),
	})
}

// indexNamed returns the test for the index with a name, which must exist.
func indexNamed(c *fn.Context, v value.Value) (func(graph.IndexDefinition) bool, error) {
	name := ""
	if !v.IsNull() {
		name = v.Str()
	}
	named := func(x graph.IndexDefinition) bool { return x.Name == name }
	if !slices.ContainsFunc(c.Indexes(), named) {
		return nil, &fn.Error{Type: fn.ArgumentError, Detail: fn.InvalidArgumentValue, Message: fmt.Sprintf("there is no index %q", name)}
	}
	return named, nil
}

// awaitIndexes returns when the chosen indexes are complete, or an error after some seconds. The context's budget ends it
// with the query.
func awaitIndexes(c *fn.Context, seconds value.Value, chosen func(graph.IndexDefinition) bool) error {
	patience := indexPatience
	if !seconds.IsNull() {
		patience = time.Duration(min(max(seconds.Int(), 0), int64(indexPatience/time.Second))) * time.Second
	}
	for waited, pause := time.Duration(0), time.Millisecond; ; pause = min(2*pause, lookAtIndexes) {
		now := c.Indexes()
		if c.Server != nil {
			var err error
			if now, err = c.Server.Indexes(); err != nil {
				return err
			}
		}
		building := slices.IndexFunc(now, func(x graph.IndexDefinition) bool { return chosen(x) && x.State != graph.IndexOnline })
		if building < 0 {
			return nil
		}
		if now[building].State == graph.IndexFailed {
			return &fn.Error{Type: fn.ArgumentError, Detail: "IndexNotOnline", Message: fmt.Sprintf("the index %s has failed: %v", now[building].Name, graph.ErrIndexTooLarge)}
		}
		if waited >= patience {
			which := "an index"
			if c.CheckSchemaAccess() == nil {
				which = "the index " + now[building].Name
			}
			return &fn.Error{Type: fn.ArgumentError, Detail: "IndexNotOnline", Message: fmt.Sprintf("%s is not complete after %v", which, waited.Round(time.Second))}
		}
		time.Sleep(pause)
		waited += pause
		if err := c.Charge(0); err != nil {
			return err
		}
	}
}
