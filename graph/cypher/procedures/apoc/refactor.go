package apoc

import "github.com/hivellm/nexus/graph/cypher/fn"

func refactorProcedures() []*fn.Procedure {
	rel := fn.Param{Name: "relationship", Types: fn.Relationship}
	node := fn.Param{Name: "newNode", Types: fn.Node}
	nodes := fn.Param{Name: "nodes", Types: fn.List}
	rels := fn.Param{Name: "rels", Types: fn.List}
	config := fn.Param{Name: "config", Types: fn.Map}
	changed := []string{"input", "output", "error"}
	// moved replaces a relationship, as neither its type nor its nodes can change.
	const moved = ` WHERE a IS NOT NULL AND b IS NOT NULL WITH *, id(relationship) AS input, properties(relationship) AS kept DELETE relationship
		CREATE (a)-[output:$(name)]->(b) SET output = kept RETURN input, output, null AS error`
	return []*fn.Procedure{
		{
			Name: "apoc.refactor.mergeNodes", Writes: true, Params: []fn.Param{nodes, config}, Optional: 1, Columns: []string{"node"}, Call: mergeNodes,
			Description: "merges nodes into the first one, which gets all labels, relationships and properties. `{properties: …}` says what becomes of a property " +
				"that several have: `'overwrite'` (the last one stays), `'discard'` (the first one), `'combine'` (a list), or a map from keys to these. " +
				"Without it, nodes overwrite and relationships combine. With `{mergeRels: true}`, relationships of a type between the same nodes become one. " +
				"`config` can also have `produceSelfRel`, `preserveExistingSelfRels` and `singleElementAsArray`",
		}, {
			Name: "apoc.refactor.mergeRelationships", Writes: true, Params: []fn.Param{rels, config}, Optional: 1, Columns: []string{"rel"}, Call: mergeRelationships,
			Description: "merges relationships between the same nodes into the first one, with `properties` as for `apoc.refactor.mergeNodes`",
		}, {
			Name: "apoc.refactor.setType", Writes: true, Params: []fn.Param{rel, {Name: "newType", Types: fn.Text}}, Columns: changed,
			Description: "replaces a relationship by one of another type",
			Query:       `WITH relationship, startNode(relationship) AS a, endNode(relationship) AS b, newType AS name` + moved,
		}, {
			Name: "apoc.refactor.invert", Writes: true, Params: []fn.Param{rel}, Columns: changed,
			Description: "replaces a relationship by one in the other direction",
			Query:       `WITH relationship, endNode(relationship) AS a, startNode(relationship) AS b, type(relationship) AS name` + moved,
		}, {
			Name: "apoc.refactor.from", Writes: true, Params: []fn.Param{rel, node}, Columns: changed,
			Description: "replaces a relationship by one from another node",
			Query:       `WITH relationship, newNode AS a, endNode(relationship) AS b, type(relationship) AS name` + moved,
		}, {
			Name: "apoc.refactor.to", Writes: true, Params: []fn.Param{rel, node}, Columns: changed,
			Description: "replaces a relationship by one to another node",
			Query:       `WITH relationship, startNode(relationship) AS a, newNode AS b, type(relationship) AS name` + moved,
		}, {
			Name: "apoc.refactor.cloneNodes", Writes: true, Columns: changed, Optional: 2,
			Params:      []fn.Param{nodes, {Name: "withRelationships", Types: fn.Boolean}, {Name: "skipProperties", Types: fn.List}},
			Description: "copies nodes with their labels and properties, and with their relationships if asked to. A copy that would not be unique fails the statement",
			Call:        cloneNodes,
		}, {
			Name: "apoc.refactor.collapseNode", Writes: true, Params: []fn.Param{{Name: "nodes", Types: fn.Any}, {Name: "relType", Types: fn.Text}}, Columns: changed,
			Description: "replaces each node between two others by a relationship. A node without exactly one relationship in each direction stays, and gives an `error`",
			Query: `CALL apoc.nodes.get(nodes) YIELD node WITH node, relType, id(node) AS input
				CALL (node, relType) {
					WHEN COUNT { (node)-->() } = 1 AND COUNT { (node)<--() } = 1 AND NOT (node)-->(node) THEN {
						MATCH (a)-[first]->(node)-[second]->(b)
						WITH a, b, apoc.map.mergeList([properties(second), properties(first), properties(node)]) AS kept
						DETACH DELETE node CREATE (a)-[output:$(relType)]->(b) SET output = kept RETURN output, null AS error
					} ELSE {
						RETURN null AS output, 'node ' + id(node) + ' has ' + COUNT { (node)-->() } + ' outgoing and ' + COUNT { (node)<--() } +
							' incoming relationships, but needs one to and one from another node' AS error
					}
				}
				RETURN input, output, error`,
		}, {
			Name: "apoc.refactor.extractNode", Writes: true, Columns: changed,
			Params:      []fn.Param{{Name: "rels", Types: fn.Any}, labelList, {Name: "outType", Types: fn.Text}, {Name: "inType", Types: fn.Text}},
			Description: "replaces each relationship by a node between the two others. A node that would not be unique fails the statement",
			Call:        extractNodes,
		}, {
			Name: "apoc.refactor.normalizeAsBoolean", Writes: true,
			Params:      []fn.Param{{Name: "entity", Types: fn.Entity}, {Name: "propertyKey", Types: fn.Text}, {Name: "trueValues", Types: fn.List}, {Name: "falseValues", Types: fn.List}},
			Description: "replaces the values of a property by `true`, `false` or nothing",
			Query: `WITH *, entity[propertyKey] AS old WITH *, coalesce(old IN trueValues, false) AS yes, coalesce(old IN falseValues, false) AS no
				WHERE NOT (yes AND no) SET entity[propertyKey] = CASE WHEN yes THEN true WHEN no THEN false WHEN old IS :: BOOLEAN THEN old END`,
		},
	}
}

// The columns of renaming, with figures as for a single batch.
var renamed = []string{
	"batches", "total", "timeTaken", "committedOperations", "failedOperations", "failedBatches", "retries", "errorMessages", "batch", "operations", "constraints", "indexes",
}

const renamedRow = ` RETURN 1 AS batches, total, 0 AS timeTaken, total AS committedOperations, 0 AS failedOperations, 0 AS failedBatches, 0 AS retries, {} AS errorMessages,
	{total: 1, committed: 1, failed: 0, errors: {}} AS batch, {total: total, committed: total, failed: 0, errors: {}} AS operations, `

const (
	// nodeSchema and relationshipSchema are what the old label or type still has, and must be created for the new one.
	nodeSchema = `COLLECT { CALL apoc.schema.nodes({labels: [oldLabel], ifPermitted: true}) YIELD name, status WHERE status = '' RETURN name } AS constraints,
		COLLECT { CALL apoc.schema.nodes({labels: [oldLabel], ifPermitted: true}) YIELD name, status WHERE status <> '' RETURN name } AS indexes`
	relationshipSchema = `COLLECT { CALL apoc.schema.relationships({relationships: [oldType], ifPermitted: true}) YIELD name, status WHERE status = '' RETURN name } AS constraints,
		COLLECT { CALL apoc.schema.relationships({relationships: [oldType], ifPermitted: true}) YIELD name, status WHERE status <> '' RETURN name } AS indexes`
)

func renameProcedures() []*fn.Procedure {
	text := func(name string) fn.Param { return fn.Param{Name: name, Types: fn.Text} }
	nodes := fn.Param{Name: "nodes", Types: fn.List}
	rels := fn.Param{Name: "rels", Types: fn.List}
	config := fn.Param{Name: "config", Types: fn.Map}
	return []*fn.Procedure{{
		Name: "apoc.refactor.rename.label", Writes: true, Params: []fn.Param{text("oldLabel"), text("newLabel"), nodes}, Optional: 1, Columns: renamed,
		Description: "renames a label of all nodes, or of the given ones. `constraints` and `indexes` are what the new label lacks",
		Query: `CALL (*) { MATCH (n:$(oldLabel)) WHERE size(coalesce(nodes, [])) = 0 OR n IN nodes REMOVE n:$(oldLabel) SET n:$(newLabel) RETURN count(n) AS total }` +
			renamedRow + nodeSchema,
	}, {
		Name: "apoc.refactor.rename.type", Writes: true, Params: []fn.Param{text("oldType"), text("newType"), rels, config}, Optional: 2, Columns: renamed,
		Description: "renames a type, by replacing its relationships",
		Query: `CALL (*) { MATCH (a)-[r:$(oldType)]->(b) WHERE size(coalesce(rels, [])) = 0 OR r IN rels
			WITH *, properties(r) AS kept DELETE r CREATE (a)-[new:$(newType)]->(b) SET new = kept RETURN count(new) AS total }` + renamedRow + relationshipSchema,
	}, {
		Name: "apoc.refactor.rename.nodeProperty", Writes: true, Params: []fn.Param{text("oldName"), text("newName"), nodes, config}, Optional: 2, Columns: renamed,
		Description: "renames a property of all nodes, or of the given ones",
		Query: `CALL (*) { MATCH (n) WHERE n[oldName] IS NOT NULL AND (size(coalesce(nodes, [])) = 0 OR n IN nodes)
			WITH *, n[oldName] AS kept REMOVE n[oldName] SET n[newName] = kept RETURN count(n) AS total }` + renamedRow + `[] AS constraints, [] AS indexes`,
	}, {
		Name: "apoc.refactor.rename.typeProperty", Writes: true, Params: []fn.Param{text("oldName"), text("newName"), rels, config}, Optional: 2, Columns: renamed,
		Description: "renames a property of all relationships, or of the given ones",
		Query: `CALL (*) { MATCH ()-[r]->() WHERE r[oldName] IS NOT NULL AND (size(coalesce(rels, [])) = 0 OR r IN rels)
			WITH *, r[oldName] AS kept REMOVE r[oldName] SET r[newName] = kept RETURN count(r) AS total }` + renamedRow + `[] AS constraints, [] AS indexes`,
	}}
}
