package gds

import (
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

const listColumns = "graphName database databaseLocation configuration nodeCount relationshipCount schema schemaWithOrientation degreeDistribution " +
	"density creationTime modificationTime sizeInBytes memoryUsage"

var dropColumns = slices.DeleteFunc(strings.Fields(listColumns), func(name string) bool { return name == "degreeDistribution" })

var catalogProcedures = []*fn.Procedure{{
	Name: "gds.graph.project", Description: "projects the nodes with some labels and the relationships of some types", Optional: 1, Call: projectNative,
	Params:  []fn.Param{graphName, {Name: "nodeProjection", Types: fn.Any}, {Name: "relationshipProjection", Types: fn.Any}, configuration},
	Columns: strings.Fields("graphName nodeProjection nodeCount relationshipProjection relationshipCount projectMillis"),
}, {
	Name: "gds.graph.project.estimate", Description: "the memory of gds.graph.project", Optional: 1, Columns: estimateColumns, Call: estimateNative,
	Params: []fn.Param{{Name: "nodeProjection", Types: fn.Any}, {Name: "relationshipProjection", Types: fn.Any}, configuration},
}, {
	Name: "gds.graph.project.cypher", Description: "projects the nodes of one query and the relationships of another", Optional: 1, Call: projectQueries,
	Params: []fn.Param{graphName, nodeQuery, relationshipQuery, configuration}, DeprecatedBy: "the function gds.graph.project",
	Columns: strings.Fields("nodeQuery relationshipQuery graphName nodeCount relationshipCount projectMillis"),
}, {
	Name: "gds.graph.project.cypher.estimate", Description: "the memory of gds.graph.project.cypher", Optional: 1, Columns: estimateColumns, Call: estimateQueries,
	Params: []fn.Param{nodeQuery, relationshipQuery, configuration}, DeprecatedBy: "gds.graph.project.estimate",
}, {
	Name: "gds.graph.filter", Description: "projects the part of a projection that meets two conditions", Optional: 1, Call: filter,
	Params: []fn.Param{
		graphName, {Name: "fromGraphName", Types: fn.Text}, {Name: "nodeFilter", Types: fn.Text}, {Name: "relationshipFilter", Types: fn.Text}, configuration,
	},
	Columns: strings.Fields("fromGraphName nodeFilter relationshipFilter graphName nodeCount relationshipCount projectMillis"),
}, {
	Name: "gds.graph.exists", Description: "whether a projection exists", Params: []fn.Param{graphName}, Columns: []string{"graphName", "exists"},
	Call: func(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
		found, err := exists(c, args)
		if err != nil {
			return err
		}
		return yield([]value.Value{args[0], found})
	},
}, {
	Name: "gds.graph.list", Description: "the projections of the database, or one of them", Params: []fn.Param{graphName}, Optional: 1,
	Columns: strings.Fields(listColumns), Call: list,
}, {
	Name: "gds.graph.drop", Description: "removes a projection, or a list of them", Optional: 3, Columns: dropColumns, Call: drop,
	Params: []fn.Param{{Name: "graphName", Types: fn.Text | fn.List}, {Name: "failIfMissing", Types: fn.Boolean}, {Name: "dbName", Types: fn.Text}, {Name: "username", Types: fn.Text}},
}}

func exists(c *fn.Context, args []value.Value) (value.Value, error) {
	name, err := nameOf("graphName", args[0])
	if err != nil {
		return value.Null, err
	}
	all, err := projectionsOf(c)
	if err != nil {
		return value.Null, err
	}
	return value.Bool(all.Use(name) != nil), nil
}

func list(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	if c.Projections == nil && database(c) == "" { // programs also ask the system database
		return nil
	}
	projections, err := projectionsOf(c)
	if err != nil {
		return err
	}
	all := projections.All()
	columns := strings.Fields(listColumns)
	yielded := c.Yielded
	for _, name := range slices.Sorted(maps.Keys(all)) {
		if !args[0].IsNull() && args[0].Str() != name && args[0].Str() != "__NO_VALUE" { // the default in GDS's signature
			continue
		}
		row, err := describe(c, name, all[name].(*projection), columns, yielded)
		if err == nil {
			err = yield(row)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func drop(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	names, err := namesOf("graphName", args[0])
	if err != nil {
		return err
	}
	if !args[2].IsNull() && args[2].Str() != "" && args[2].Str() != database(c) || !args[3].IsNull() && args[3].Str() != "" {
		return invalid("gds.graph.drop does not support username, or the dbName of another database: run it on the projection's own")
	}
	all, err := projectionsOf(c)
	if err != nil {
		return err
	}
	for _, name := range names {
		if all.Use(name) == nil && (args[1].IsNull() || args[1].Bool()) {
			return missing(c, name, "gds.graph.drop(name, false) accepts that")
		}
	}
	var rows [][]value.Value
	for _, name := range names { // all before the first row, after which the query may end
		var dropped *projection
		err := all.Update(name, func(current fn.Projection) (fn.Projection, error) {
			dropped, _ = current.(*projection)
			return nil, nil
		})
		if err == nil && dropped != nil {
			rows = append(rows, nil)
			rows[len(rows)-1], err = describe(c, name, dropped, dropColumns, c.Yielded)
		}
		if err != nil {
			return err
		}
	}
	for i := 0; i < len(rows) && err == nil; i++ {
		err = yield(rows[i])
	}
	return err
}

// database returns the name of the statement's database; "" for the system database, and without a server.
func database(c *fn.Context) string {
	if c.Server != nil {
		for _, d := range c.Server.Databases() {
			if d.Current {
				return d.Name
			}
		}
	}
	return ""
}

// describe returns the yielded columns about a projection.
func describe(c *fn.Context, name string, p *projection, columns []string, yielded []int) ([]value.Value, error) {
	row := make([]value.Value, len(columns))
	nodes := float64(len(p.ids))
	var err error
	for k := 0; k < len(yielded) && err == nil; k++ {
		switch v := &row[yielded[k]]; columns[yielded[k]] {
		case "graphName":
			*v = value.String(name)
		case "database":
			*v = value.String(database(c))
		case "databaseLocation":
			*v = value.String("local")
		case "configuration":
			*v = p.configuration
		case "nodeCount":
			*v = integer(len(p.ids))
		case "relationshipCount":
			*v = integer(p.edges())
		case "schema":
			*v, err = p.schema(c, false)
		case "schemaWithOrientation":
			*v, err = p.schema(c, true)
		case "degreeDistribution":
			*v, err = distributionOf(newRunner(c, 1), len(p.ids), p.degree, upperPercentiles, value.Int)()
		case "density":
			*v = value.Float(float64(p.edges()) / max(1, nodes*(nodes-1)))
		case "creationTime":
			*v, err = value.Now(value.KindDateTime, p.created, "")
		case "modificationTime":
			*v, err = value.Now(value.KindDateTime, p.modified, "")
		case "sizeInBytes":
			*v = value.Int(p.Bytes())
		case "memoryUsage":
			*v = value.String(sizeText(p.Bytes()))
		}
	}
	return row, err
}

func (p *projection) degree(u uint32) (n int64) {
	for _, s := range p.relationships {
		n += int64(len(s.graph.Neighbours(u)))
	}
	return n
}

// schemaEntryBytes is the memory of an entry in a map of a schema.
const schemaEntryBytes = 256

func (p *projection) schema(c *fn.Context, withOrientation bool) (value.Value, error) {
	types := map[string]string{}
	for _, one := range p.properties {
		types[one.name] = one.typeName
	}
	properties := func(names []string, typeOf func(string) string) (value.Value, error) {
		entries := map[string]value.Value{}
		for _, name := range names {
			entries[name] = value.String(typeOf(name))
		}
		return mapOf(entries), c.Charge((2 + len(names)) * schemaEntryBytes)
	}
	nodes := map[string]value.Value{}
	relationships := map[string]value.Value{}
	var err error
	for _, l := range p.labels {
		if nodes[l.name], err = properties(l.properties, func(name string) string { return types[name] }); err != nil {
			return value.Null, err
		}
	}
	for _, s := range p.relationships {
		if relationships[s.name], err = properties(s.keys, func(string) string { return typeFloat }); err != nil {
			return value.Null, err
		}
		if withOrientation {
			direction := map[bool]string{false: "DIRECTED", true: "UNDIRECTED"}[s.graph.Undirected]
			relationships[s.name] = mapOf(map[string]value.Value{"direction": value.String(direction), "properties": relationships[s.name]})
		}
	}
	return mapOf(map[string]value.Value{"graphProperties": mapOf(nil), "nodes": mapOf(nodes), "relationships": mapOf(relationships)}), nil
}
