package mcp

import (
	"slices"

	"github.com/hivellm/nexus/tenancy"
)

// Arguments and fields that several tools share.
var (
	cypherFields = []field{fieldQuery, fieldValues, fieldDatabase, fieldLimit, fieldEmbeddings, fieldTimeout, fieldBookmark}
	nodeKey      = []field{
		{name: "label", kind: name, required: true, description: "The label of the node."},
		{name: "key", kind: anyObject, required: true, description: "The properties that identify the node, such as {\"email\": \"a@b\"}."},
	}
	fieldID         = field{name: "id", kind: entityID, required: true, description: "The node's id, from an earlier result."}
	fieldFrom       = field{name: "from", kind: entityID, required: true, description: "The id of the start node."}
	fieldTo         = field{name: "to", kind: entityID, required: true, description: "The id of the end node."}
	fieldProperties = field{name: "properties", kind: anyObject, description: `Strings, numbers, booleans, {"$date": "2026-01-31"}, {"$datetime": …}, or lists of them.`}
	fieldTypes      = field{name: "types", kind: names, description: "Follow only these relationship types; by default all."}
	fieldDirection  = field{name: "direction", kind: oneOf("out", "in", "both"), description: "The direction in which to follow relationships; by default both."}
	fieldSkip       = field{name: "skip", kind: integer(0, 1_000_000_000), description: "Number of items to skip, to continue a truncated result."}
	entityFields    = []field{
		{name: "name", kind: memoryName, required: true, description: "The name of the entity."},
		{name: "entityType", kind: text, required: true, description: "The type of the entity."},
		{name: "observations", kind: listOf(text), required: true, description: "Facts about the entity."},
	}
	relationFields = []field{
		{name: "from", kind: memoryName, required: true, description: "The name of the entity where the relation starts."},
		{name: "to", kind: memoryName, required: true, description: "The name of the entity where the relation ends."},
		{name: "relationType", kind: name, required: true, description: "The type of the relation."},
	}
	fieldRelations = field{name: "relations", kind: listOf(openObject(relationFields...)), required: true, description: "The relations."}
)

// table lists all tools.
var table = slices.Concat([]tool{
	{
		own(tenancy.PermissionMCPReadCypher), "Read with Cypher",
		"Run a Cypher query that only reads, and return its rows. A query that writes is rejected.",
		reading, cypherFields, answerRows, runCypher,
	},
	{
		own(tenancy.PermissionMCPWriteCypher), "Write with Cypher",
		"Run a Cypher query that may create, change or delete data, indexes and constraints. The query is atomic.",
		changing.inOneStatement(), cypherFields, answerRows, runCypher,
	},
	{
		own(tenancy.PermissionMCPExecuteCypher), "Run Cypher",
		"Run any Cypher query, and return its rows. Prefer read_cypher for queries that only read.",
		changing.inOneStatement(), cypherFields, answerRows, runCypher,
	},
	{
		own(tenancy.PermissionMCPGetSchema), "Schema",
		"Return the labels, relationship types, their properties with types, the patterns that connect them, indexes and constraints. Start here. Counts are exact; properties and patterns come from a sample.",
		reading, []field{fieldLines, fieldDatabase}, answerSchema, getSchema,
	},
	{
		own(tenancy.PermissionMCPExplainCypher), "Explain Cypher",
		"Show the plan of a Cypher query without running it.",
		reading, []field{fieldQuery, fieldValues, fieldDatabase}, answerPlan, explainCypher,
	},
	{
		own(tenancy.PermissionMCPGetStats), "Counts",
		"Return exact counts of nodes, relationships, labels and types, and the storage size.",
		reading, []field{fieldLines, fieldDatabase}, answerStats, getStats,
	},
	{
		own(tenancy.PermissionMCPCreateNode), "Create a node",
		"Create a node with labels and properties, and return it with its id. Use upsert_graph for nodes that may already exist.",
		adding.inOneStatement(), []field{
			{name: "labels", kind: names, description: "The labels of the node."},
			fieldProperties, fieldDatabase,
		}, answerNode, createNode,
	},
	{
		own(tenancy.PermissionMCPCreateRelationship), "Create a relationship",
		"Create a relationship between two existing nodes.",
		adding.inOneStatement(), []field{
			fieldFrom, fieldTo,
			{name: "type", kind: name, required: true, description: "The type of the relationship, such as KNOWS."},
			fieldProperties, fieldDatabase,
		}, answerRelationship, createRelationship,
	},
	{
		own(tenancy.PermissionMCPUpdateNode), "Change a node",
		"Set or remove properties and labels of a node. Other properties stay unchanged.",
		replacing.inOneStatement(), []field{
			fieldID,
			{name: "set", kind: anyObject, description: "Properties to set by name; null removes a property."},
			{name: "remove", kind: names, description: "Names of properties to remove."},
			{name: "add_labels", kind: names, description: "Labels to add."},
			{name: "remove_labels", kind: names, description: "Labels to remove."},
			fieldDatabase,
		}, answerNode, updateNode,
	},
	{
		own(tenancy.PermissionMCPDeleteNode), "Delete a node",
		"Delete a node. A node with relationships is deleted only with detach, which deletes them too.",
		removing.inOneStatement(), []field{
			fieldID,
			{name: "detach", kind: boolean, description: "Also delete the node's relationships."},
			fieldDatabase,
		}, answerDeleted, deleteNode,
	},
	{
		own(tenancy.PermissionMCPFindNodes), "Find nodes",
		"Find nodes that have all the given labels and property values. With text or vector, return the best matches of a full-text index, a vector index or both, the best first.",
		reading, []field{
			{name: "labels", kind: names, description: "Labels that the nodes must have; by default any."},
			{name: "properties", kind: anyObject, description: "Property values that the nodes must have."},
			{name: "text", kind: searchText, description: "A question or words to search for. Needs text_index, or embedder with vector_index, or all three."},
			{name: "syntax", kind: oneOf("words", "lucene"), description: "How to read text; by default words. lucene allows operators, phrases and wildcards."},
			{name: "text_index", kind: name, description: "The full-text index to search; get_schema lists the indexes."},
			{name: "vector", kind: listUpTo(maxVector, anyValue), description: "The embedding to search for, as numbers. Needs vector_index."},
			{name: "vector_index", kind: name, description: "The vector index to search."},
			fieldEmbedder, fieldLimit, fieldSkip, fieldEmbeddings, fieldDatabase, fieldBookmark,
		}, answerNodes, findNodes,
	},
	{
		own(tenancy.PermissionMCPGetNeighbors), "Neighbours",
		"List the relationships of a node and the nodes they connect it to.",
		reading, []field{fieldID, fieldDirection, fieldTypes, fieldLimit, fieldSkip, fieldEmbeddings, fieldDatabase, fieldBookmark}, answerNeighbors, getNeighbors,
	},
	{
		own(tenancy.PermissionMCPFindPath), "Shortest path",
		"Find a shortest path of at most 10 relationships between two nodes. The path is null if there is none.",
		reading, []field{
			fieldFrom, fieldTo, fieldDirection, fieldTypes,
			{name: "max_hops", kind: integer(1, maxHops), description: "Maximum number of relationships in the path: 1 to 10, by default 10."},
			fieldEmbeddings, fieldDatabase, fieldBookmark,
		}, answerPath, findPath,
	},
	{
		own(tenancy.PermissionMCPUpsertGraph), "Upsert a graph",
		"Create or update nodes by natural key, and relationships between them, in one transaction. Missing end nodes of relationships are created. Repeating the call changes nothing.",
		replacing.inOneStatement(), []field{
			{name: "nodes", kind: listUpTo(maxUpsert, object(append([]field{}, nodeKey[0], nodeKey[1],
				field{name: "labels", kind: names, description: "Additional labels of the node."}, fieldProperties)...)), description: "The nodes: at most 5000."},
			{name: "relationships", kind: listUpTo(maxUpsert, object(
				field{name: "type", kind: name, required: true, description: "The type of the relationship."},
				field{name: "from", kind: object(nodeKey...), required: true, description: "The start node."},
				field{name: "to", kind: object(nodeKey...), required: true, description: "The end node."},
				fieldProperties)), description: "The relationships: at most 5000. Two nodes have at most one relationship of a type and direction."},
			fieldDatabase,
		}, answerUpsert, upsertGraph,
	},
	{
		own(tenancy.PermissionMCPListDatabases), "Databases",
		"List the databases with their sizes.",
		reading, []field{fieldLines}, answerDatabases, listDatabases,
	},
	{
		own(tenancy.PermissionMCPCreateEntities), "Create entities",
		"Create multiple new entities in the knowledge graph. An entity whose name exists gets the new observations, and is returned as merged.",
		merging, []field{{name: "entities", kind: listOf(openObject(entityFields...)), required: true, description: "The entities."}, fieldUnmarked, fieldLines, fieldScope, fieldDatabase}, answerEntities, createEntities,
	},
	{
		own(tenancy.PermissionMCPCreateRelations), "Create relations",
		"Create multiple new relations between entities in the knowledge graph. Relations should be in active voice. Further fields are stored as properties. An entity that does not exist can be created later.",
		merging, []field{fieldRelations, fieldUnmarked, fieldLines, fieldScope, fieldDatabase}, answerRelations, createRelations,
	},
	{
		own(tenancy.PermissionMCPAddObservations), "Add observations",
		"Add new observations to existing entities in the knowledge graph.",
		merging, []field{
			{name: "observations", kind: listOf(openObject(
				field{name: "entityName", kind: memoryName, required: true, description: "The name of the entity."},
				field{name: "contents", kind: listOf(text), required: true, description: "The observations to add."},
			)), required: true, description: "The observations to add, by entity."},
			fieldLines, fieldScope, fieldDatabase,
		}, answerAdded, addObservations,
	},
	{
		own(tenancy.PermissionMCPDeleteEntities), "Delete entities",
		"Delete entities and their relations from the knowledge graph.",
		removing, []field{{name: "entityNames", kind: listOf(text), required: true, description: "The names of the entities."}, fieldUnmarked, fieldLines, fieldScope, fieldDatabase}, answerDone, deleteEntities,
	},
	{
		own(tenancy.PermissionMCPDeleteObservations), "Delete observations",
		"Delete observations from entities in the knowledge graph.",
		removing, []field{
			{name: "deletions", kind: listOf(openObject(
				field{name: "entityName", kind: memoryName, required: true, description: "The name of the entity."},
				field{name: "observations", kind: listOf(text), required: true, description: "The observations to delete."},
			)), required: true, description: "The observations to delete, by entity."},
			fieldLines, fieldScope, fieldDatabase,
		}, answerDone, deleteObservations,
	},
	{
		own(tenancy.PermissionMCPDeleteRelations), "Delete relations",
		"Delete relations from the knowledge graph.",
		removing, []field{fieldRelations, fieldUnmarked, fieldLines, fieldScope, fieldDatabase}, answerDone, deleteRelations,
	},
	{
		own(tenancy.PermissionMCPReadGraph), "Read the knowledge graph",
		"Read the knowledge graph page by page: entities, each with its current observations and relations.",
		reading, pageFields, answerGraph, readGraph,
	},
	{
		own(tenancy.PermissionMCPSearchNodes), "Search entities",
		"Find entities whose name, type or observations contain a text or its words, the best first, with their relations.",
		reading, with(pageFields, field{name: "query", kind: searchText, required: true, description: "What to search for, ignoring case and accents."}, fieldEmbedding, fieldEmbedder), answerGraph, searchNodes,
	},
	{
		own(tenancy.PermissionMCPOpenNodes), "Open entities",
		"Read entities by name, with their relations.",
		reading, with(pageFields, field{name: "names", kind: listOf(text), required: true, description: "The names of the entities."}), answerGraph, openNodes,
	},
	{
		own(tenancy.PermissionMCPClusterStatus), "Cluster status",
		"Return the cluster's nodes, its leader, and how many node failures it tolerates. For operators.",
		reading, []field{}, answerCluster, clusterStatus,
	},
	{
		own(tenancy.PermissionMCPListTenants), "Tenants",
		"List the tenants with their plans and limits. For operators.",
		reading, []field{fieldLimit, fieldSkip}, answerTenants, listTenants,
	},
	{
		own(tenancy.PermissionMCPTenantUsage), "Usage of a tenant",
		"Return what a tenant stores, and its limits. For operators.",
		reading, []field{{name: "tenant_id", kind: text, required: true, description: "The tenant's id."}}, answerUsage, tenantUsage,
	},
}, memoryTools, scopeTools, copyTools)
