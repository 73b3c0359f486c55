package mcp

import "slices"

// The results of tools, as described by their output schemas. Results may have more members than are described.

var (
	anyValue = kind{}
	count    = kind{name: "integer"}

	fieldTruncated = field{name: "truncated", kind: boolean, required: true, description: "Whether the result is incomplete."}
	// queryFields are in the result of every query.
	queryFields = []field{
		fieldTruncated,
		{name: "more", kind: text, description: "How to get the rest."},
		{name: "stats", kind: anyObject, description: "Number of changes by kind, without zeros."},
		{name: "bookmark", kind: text, description: "Pass it to a later read that must see this state."},
	}
	answerRows = with(queryFields,
		field{name: "columns", kind: listOf(text), required: true, description: "The names of the columns."},
		field{name: "rows", kind: listOf(listOf(anyValue)), required: true, description: "The rows, each a list of values in the order of the columns."},
		field{name: "row_count", kind: count, required: true, description: "Number of rows in this result."},
		field{name: "notes", kind: listOf(text), description: "Warnings about the query."},
	)
	answerPlan = []field{
		{name: "plan", kind: listOf(text), required: true, description: "The plan as lines of text."},
		{name: "tree", kind: anyObject, required: true, description: "The plan as a tree of operators."},
	}
	entityTypes = listOf(openObject(
		field{name: "name", kind: text, required: true, description: "The label or type."},
		field{name: "count", kind: count, required: true, description: "Exact number."},
		field{name: "sampled", kind: count, required: true, description: "Number of entities sampled for the properties."},
		field{name: "properties", kind: listOf(anyObject), required: true, description: "Properties with their types and their frequency in the sample."},
	))
	answerSchema = []field{
		{name: "labels", kind: entityTypes, required: true, description: "Node labels."},
		{name: "relationship_types", kind: entityTypes, required: true, description: "Relationship types."},
		{name: "patterns", kind: listOf(anyObject), required: true, description: "Which labels are connected by which relationship types."},
		{name: "indexes", kind: listOf(anyObject), required: true, description: "The indexes."},
		{name: "constraints", kind: listOf(anyObject), required: true, description: "The constraints."},
		{name: "note", kind: text, required: true, description: "Which numbers are exact and which are sampled."},
		fieldTruncated,
	}
	nameCounts  = listOf(openObject(field{name: "name", kind: text, required: true, description: "The name."}, field{name: "count", kind: count, required: true, description: "Exact number."}))
	answerStats = []field{
		{name: "node_count", kind: count, required: true, description: "Number of nodes."},
		{name: "relationship_count", kind: count, required: true, description: "Number of relationships."},
		{name: "labels", kind: nameCounts, required: true, description: "Number of nodes by label."},
		{name: "relationship_types", kind: nameCounts, required: true, description: "Number of relationships by type."},
		{name: "property_keys", kind: count, required: true, description: "Number of property keys."},
		{name: "indexes", kind: count, required: true, description: "Number of indexes."},
		{name: "storage_bytes", kind: count, required: true, description: "Storage size in bytes."},
		fieldTruncated,
	}
	answerNode         = with(queryFields, field{name: "node", kind: anyObject, required: true, description: "The node after the change."})
	answerRelationship = with(queryFields, field{name: "relationship", kind: anyObject, required: true, description: "The relationship."})
	answerDeleted      = with(queryFields, field{name: "deleted", kind: boolean, required: true, description: "Whether the node existed."})
	fieldCount         = field{name: "count", kind: count, required: true, description: "Number of items in this result."}
	answerNodes        = with(queryFields, fieldCount, field{name: "nodes", kind: listOf(anyObject), required: true, description: "The nodes."},
		field{name: "scores", kind: listOf(anyValue), description: "How well each node matches the text and vector; higher is better."})
	answerNeighbors = with(queryFields, fieldCount, field{name: "neighbors", kind: listOf(openObject(
		field{name: "relationship", kind: anyObject, required: true, description: "The relationship."},
		field{name: "node", kind: anyObject, required: true, description: "The neighbouring node."},
	)), required: true, description: "The relationships and neighbouring nodes."})
	answerPath = with(queryFields,
		field{name: "path", kind: anyValue, required: true, description: "The path, alternating nodes and relationships; null if there is none."},
		field{name: "length", kind: anyValue, required: true, description: "Number of relationships in the path; null if there is none."},
	)
	answerUpsert = with(queryFields,
		field{name: "nodes", kind: count, required: true, description: "Number of nodes in the call."},
		field{name: "relationships", kind: count, required: true, description: "Number of relationships in the call."},
	)
	answerDatabases = []field{{name: "databases", kind: listOf(anyObject), required: true, description: "The databases and their sizes."}}

	fieldTruncatedOptional = field{name: "truncated", kind: boolean, description: "The result is incomplete."}
	fieldEntities          = field{name: "entities", kind: listOf(openObject(unbounded(entityFields)...)), required: true, description: "The entities."}
	fieldRelationsFound    = field{name: "relations", kind: listOf(openObject(unbounded(relationFields)...)), required: true, description: "The relations."}
	answerEntities         = []field{fieldEntities, fieldTruncatedOptional}
	answerRelations        = []field{fieldRelationsFound, fieldTruncatedOptional}
	answerAdded            = []field{{name: "results", kind: listOf(openObject(
		field{name: "entityName", kind: text, required: true, description: "The name of the entity."},
		field{name: "addedObservations", kind: listOf(text), required: true, description: "The observations that were new."},
	)), required: true, description: "The added observations by entity."}, fieldTruncatedOptional}
	answerDone = []field{
		{name: "success", kind: boolean, required: true, description: "Whether the call succeeded."},
		{name: "message", kind: text, required: true, description: "What was done."},
	}
	answerGraph = []field{fieldEntities, fieldRelationsFound, fieldTruncatedOptional, {name: "next_cursor", kind: text, description: "The cursor of the next page."}}

	answerCluster = []field{
		{name: "cluster_id", kind: text, required: true, description: "The cluster's id."},
		{name: "leader", kind: text, required: true, description: "The id of the leader."},
		{name: "term", kind: count, required: true, description: "The Raft term."},
		{name: "commit_index", kind: count, required: true, description: "The Raft commit index."},
		{name: "quorum", kind: boolean, required: true, description: "Whether a majority of nodes responds, which writes need."},
		{name: "failures_tolerated", kind: count, required: true, description: "Number of nodes that may fail without losing the majority."},
		{name: "nodes", kind: listOf(anyObject), required: true, description: "The nodes."},
	}
	answerTenants = []field{
		{name: "tenants", kind: listOf(anyObject), required: true, description: "The tenants."}, fieldCount,
		{name: "total", kind: count, required: true, description: "Number of all tenants."}, fieldTruncated,
	}
	answerUsage = []field{
		{name: "id", kind: text, required: true, description: "The tenant's id."},
		{name: "limits", kind: anyObject, required: true, description: "The tenant's limits."},
		{name: "usage", kind: anyObject, required: true, description: "What the tenant stores."},
	}
)

// with returns first followed by fields.
func with(fields []field, first ...field) []field { return append(first, fields...) }

// unbounded removes the length limits of arguments from fields: Cypher may have stored longer strings.
func unbounded(fields []field) []field {
	free := slices.Clone(fields)
	for i := range free {
		if free[i].kind.name == text.name {
			free[i].kind = text
		}
	}
	return free
}
