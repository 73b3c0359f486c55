package gds

import (
	"math"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// version is the release of GDS whose names and options these are.
const version = "2.13.0"

// Procedures returns all procedures.
func Procedures() []*fn.Procedure {
	all := append(systemProcedures(), &fn.Procedure{
		Name: "gds.list", Description: "the procedures and functions of GDS, or those whose names contain a text", Server: true, Call: listLibrary,
		Params: []fn.Param{{Name: "name", Types: fn.Text}}, Optional: 1, Columns: []string{"name", "description", "signature", "type"},
	})
	for _, p := range slices.Concat(catalogProcedures, contentProcedures) {
		marked := *p
		marked.Volatile = true
		marked.Projections = true
		all = append(all, &marked)
	}
	for _, d := range slices.Concat(centralities, communities, searches, similarities) {
		all = append(all, d.procedures()...)
	}
	for _, p := range all {
		declareColumns(p)
		for _, spelling := range deprecated {
			if rest, ok := strings.CutPrefix(p.Name, spelling.now); ok {
				twin := *p
				twin.Name = spelling.old + rest
				twin.Description = "the same as " + p.Name
				twin.DeprecatedBy = p.Name
				all = append(all, &twin)
			}
		}
	}
	return all
}

// deprecated has the beginnings of names that GDS still accepts, and what replaces them.
var deprecated = []struct{ old, now string }{
	{"gds.alpha.allShortestPaths.stream", "gds.allShortestPaths.stream"},
	{"gds.alpha.scc.stream", "gds.scc.stream"},
	{"gds.beta.closeness.", "gds.closeness."},
	{"gds.beta.leiden.", "gds.leiden."},
	{"gds.beta.listProgress", "gds.listProgress"},
	{"gds.beta.graph.project.subgraph", "gds.graph.filter"},
	{"gds.beta.graph.relationships.stream", "gds.graph.relationships.stream"},
	{"gds.graph.streamNodeProperty", "gds.graph.nodeProperty.stream"},
	{"gds.graph.streamNodeProperties", "gds.graph.nodeProperties.stream"},
	{"gds.graph.streamRelationshipProperty", "gds.graph.relationshipProperty.stream"},
	{"gds.graph.writeNodeProperties", "gds.graph.nodeProperties.write"},
}

func listLibrary(_ *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	rows := [][]string{{Project.Name, Project.Description, signature(Project.Name, Project.Params, Project.Optional) + Project.Result.Declared(), "function"}}
	for _, p := range Procedures() {
		rows = append(rows, []string{p.Name, p.Description, procedureSignature(p), "procedure"})
	}
	for _, f := range functions {
		rows = append(rows, []string{f.Name, f.Description, signature(f.Name, f.Params, len(f.Params)-f.MinArgs) + f.Result.Declared(), "function"})
	}
	slices.SortFunc(rows, slices.Compare)
	for _, row := range rows {
		if !args[0].IsNull() && !strings.Contains(row[0], args[0].Str()) {
			continue
		}
		if err := yield(texts(row).List()); err != nil {
			return err
		}
	}
	return nil
}

// Functions returns all scalar functions. The caller may change the slice, but not the functions.
func Functions() []*fn.Function { return slices.Clone(functions) }

// Lookup finds a scalar function by name, in any case.
func Lookup(name string) (*fn.Function, bool) {
	if at := slices.IndexFunc(functions, func(f *fn.Function) bool { return strings.EqualFold(f.Name, name) }); at >= 0 {
		return functions[at], true
	}
	return nil, false
}

func function(f fn.Function, body fn.Body, params ...fn.Param) *fn.Function {
	f.Params = params
	f.MaxArgs = len(params)
	f.MinArgs = len(params)
	return fn.New(f, body)
}

func always(v value.Value) fn.Body {
	return func(*fn.Context, []value.Value) (value.Value, error) { return v, nil }
}

func finite(want bool) fn.Body {
	return func(_ *fn.Context, args []value.Value) (value.Value, error) {
		f, ok := args[0].Number()
		return value.Bool(want == (ok && !math.IsNaN(f-f))), nil
	}
}

var aNumber = fn.Param{Name: "value", Types: fn.Number}

var functions = slices.Concat(utilityFunctions, similarityFunctions)

var utilityFunctions = []*fn.Function{
	function(fn.Function{Name: "gds.isLicensed", Description: "false: the features of GDS's enterprise edition are missing", Result: fn.Boolean}, always(value.Bool(false))),
	function(fn.Function{Name: "gds.version", Description: "the release of GDS that Nexus follows", Result: fn.Text}, always(value.String(version))),
	function(fn.Function{Name: "gds.graph.exists", Description: "whether a projection exists", Result: fn.Boolean, Volatile: true, Projections: true}, exists, graphName),
	function(fn.Function{Name: "gds.util.asNode", Description: "the node with an id, or null", Result: fn.Node, Reads: true},
		func(c *fn.Context, args []value.Value) (value.Value, error) { return asNode(c, args[0]) }, fn.Param{Name: "nodeId", Types: fn.Integer | fn.Node}),
	function(fn.Function{Name: "gds.util.asNodes", Description: "the nodes with some ids, without those that do not exist", Result: fn.List, Reads: true},
		asNodes, fn.Param{Name: "nodeIds", Types: fn.List}),
	fn.New(fn.Function{
		Name: "gds.util.nodeProperty", Description: "a property of a node in a projection", Result: fn.Number | fn.List, Volatile: true, Projections: true, MinArgs: 3, MaxArgs: 4,
		Params: []fn.Param{graphName, {Name: "nodeId", Types: aNode}, {Name: "propertyKey", Types: fn.Text}, {Name: "nodeLabel", Types: fn.Text}},
	}, projectedProperty),
	function(fn.Function{Name: "gds.util.NaN", Description: "NaN", Result: fn.Float}, always(value.Float(math.NaN()))),
	function(fn.Function{Name: "gds.util.infinity", Description: "infinity", Result: fn.Float}, always(value.Float(math.Inf(1)))),
	function(fn.Function{Name: "gds.util.isFinite", Description: "whether a value is neither null, NaN nor infinite", Result: fn.Boolean, TakesNull: true}, finite(true), aNumber),
	function(fn.Function{Name: "gds.util.isInfinite", Description: "whether a value is null, NaN or infinite", Result: fn.Boolean, TakesNull: true}, finite(false), aNumber),
}

func asNode(c *fn.Context, given value.Value) (value.Value, error) {
	if given.IsNull() || given.Kind() == value.KindInt && given.Int() < 0 {
		return value.Null, nil
	}
	id, err := idOf("nodeId", given)
	if err != nil || !c.Graph.HasNode(graph.NodeID(id)) {
		return value.Null, err
	}
	return value.Node(graph.NodeID(id)), nil
}

func asNodes(c *fn.Context, args []value.Value) (value.Value, error) {
	r := newRunner(c, 1)
	ids := args[0].List()
	nodes, err := allocate[value.Value](r, len(ids))
	if err != nil {
		return value.Null, err
	}
	nodes = nodes[:0]
	err = r.each(len(ids), recordUnits, func(i uint32) error {
		node, err := asNode(c, ids[i])
		if !node.IsNull() {
			nodes = append(nodes, node)
		}
		return err
	})
	return value.List(nodes), err
}

func projectedProperty(c *fn.Context, args []value.Value) (value.Value, error) {
	p, err := find(c, args[0])
	if err != nil {
		return value.Null, err
	}
	u, err := (&view{ids: p.ids}).node("nodeId", args[1])
	if err != nil {
		return value.Null, err
	}
	name, err := nameOf("propertyKey", args[2])
	if err != nil {
		return value.Null, err
	}
	column, err := p.property(name)
	if err != nil {
		return value.Null, err
	}
	if len(args) > 3 && args[3].Str() != everything {
		if l, err := p.label(args[3].Str()[:min(len(args[3].Str()), maxName+1)]); err != nil || !l.members.has(u) {
			return value.Null, err
		}
	}
	if err := c.Charge(int(column.rowBytes)); err != nil {
		return value.Null, err
	}
	return column.at(u), nil
}
