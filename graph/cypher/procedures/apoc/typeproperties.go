package apoc

import "github.com/hivellm/nexus/graph/cypher/fn"

// javaTypes names the types of properties as Neo4j's db.schema procedures do.
const javaTypes = `{BOOLEAN: 'Boolean', INTEGER: 'Long', FLOAT: 'Double', STRING: 'String', DATE: 'Date', LOCAL_TIME: 'LocalTime', TIME: 'Time',
	LOCAL_DATE_TIME: 'LocalDateTime', DATE_TIME: 'DateTime', DURATION: 'Duration', POINT: 'Point', ` + "`BYTE[]`: 'ByteArray'}"

// observed counts the properties of the sampled things of each group. A group without properties has one row.
const observed = `
	UNWIND things AS thing UNWIND CASE keys(thing) WHEN [] THEN [null] ELSE keys(thing) END AS propertyName
	WITH *, apoc.meta.cypher.type(thing[propertyName]) AS word
	WITH *, coalesce(` + javaTypes + `[replace(word, 'LIST OF ', '')], 'Any') + CASE WHEN word STARTS WITH 'LIST' THEN 'Array' ELSE '' END AS javaType`

// filters reads the configuration, and wantedNode is the condition that it puts on a node: one of its labels is wanted, and so is one of
// its relationships, if it has any.
const (
	filters = `WITH coalesce(config.labels, []) + coalesce(config.includeLabels, []) AS labels, coalesce(config.excludes, []) + coalesce(config.excludeLabels, []) AS otherLabels,
		coalesce(config.rels, []) + coalesce(config.includeRels, []) AS types, coalesce(config.excludeRels, []) AS otherTypes `
	wantedLabel = `(size(labels) + size(otherLabels) = 0 OR any(l IN labels(n) WHERE (labels = [] OR l IN labels) AND NOT l IN otherLabels))`
	wantedType  = `(types = [] OR type(r) IN types) AND NOT type(r) IN otherTypes`
	wantedNode  = wantedLabel + ` AND (size(types) + size(otherTypes) = 0 OR NOT (n)--() OR EXISTS { (n)-[r]-() WHERE ` + wantedType + ` })`
)

func typePropertyProcedures() []*fn.Procedure {
	config := []fn.Param{{Name: "config", Types: fn.Map}}
	return []*fn.Procedure{{
		Name: "apoc.meta.nodeTypeProperties", Description: "the properties of each combination of labels, from the first 100 000 nodes. `config` can have `includeLabels`, `excludeLabels`, `includeRels` and `excludeRels`", Params: config, Optional: 1,
		Columns: []string{"nodeType", "nodeLabels", "propertyName", "propertyTypes", "mandatory", "propertyObservations", "totalObservations"},
		Query: filters + `MATCH (n) WHERE ` + wantedNode + ` WITH n LIMIT 100000
			WITH labels(n) AS nodeLabels, collect(n) AS things` + observed + `
			WITH nodeLabels, size(things) AS totalObservations, propertyName, count(propertyName) AS propertyObservations, collect(DISTINCT javaType) AS propertyTypes
			RETURN reduce(t = '', l IN nodeLabels | t + ':` + "`' + l + '`" + `') AS nodeType, nodeLabels, propertyName,
				CASE WHEN propertyName IS NOT NULL THEN apoc.coll.sort(propertyTypes) END AS propertyTypes,
				EXISTS { CALL apoc.schema.nodes({labels: nodeLabels, ifPermitted: true}) YIELD label, type, properties
					WHERE type = 'NODE_PROPERTY_EXISTENCE' AND label IN nodeLabels AND properties = [propertyName] RETURN 1 } AS mandatory,
				propertyObservations, totalObservations
			ORDER BY nodeType, propertyName`,
	}, {
		Name: "apoc.meta.relTypeProperties", Description: "the properties of each type between two combinations of labels, from the first 100 000 relationships, with the `config` of `apoc.meta.nodeTypeProperties`", Params: config, Optional: 1,
		Columns: []string{"relType", "sourceNodeLabels", "targetNodeLabels", "propertyName", "propertyTypes", "mandatory", "propertyObservations", "totalObservations"},
		Query: filters + `MATCH (n)-[r]->() WHERE ` + wantedLabel + ` AND ` + wantedType + ` WITH r LIMIT 100000
			WITH type(r) AS name, labels(startNode(r)) AS sourceNodeLabels, labels(endNode(r)) AS targetNodeLabels, collect(r) AS things` + observed + `
			WITH name, sourceNodeLabels, targetNodeLabels, size(things) AS totalObservations, propertyName, count(propertyName) AS propertyObservations,
				collect(DISTINCT javaType) AS propertyTypes
			RETURN ':` + "`' + name + '`" + `' AS relType, sourceNodeLabels, targetNodeLabels, propertyName,
				CASE WHEN propertyName IS NOT NULL THEN apoc.coll.sort(propertyTypes) END AS propertyTypes,
				EXISTS { CALL apoc.schema.relationships({relationships: [name], ifPermitted: true}) YIELD type, properties
					WHERE type = 'RELATIONSHIP_PROPERTY_EXISTENCE' AND properties = [propertyName] RETURN 1 } AS mandatory,
				propertyObservations, totalObservations
			ORDER BY relType, sourceNodeLabels, targetNodeLabels, propertyName`,
	}}
}
