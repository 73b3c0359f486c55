package mcp

import (
	"github.com/hivellm/nexus/mcp/memory"
	"github.com/hivellm/nexus/tenancy"
)

// Sizes of the memory's answers.
const (
	recallCharacters = 4000
	pageCharacters   = 20_000
	recallFacts      = 10
	reportLines      = 20
	connectHops      = 6
	connectPaths     = 3
)

// Arguments of the memory's tools.
var (
	factText = kind{name: "string", min: 1, max: 100_000}
	instant  = kind{name: "string", min: 1, max: maxTemporalBytes}

	fieldLines     = field{name: "limit", kind: integer(1, maxRows), description: "Most items in each list of the answer."}
	fieldUnmarked  = field{name: "unmarked", kind: oneOf(string(memory.ByMemory), string(memory.ByApplication)), description: "If an error asks."}
	fieldEmbedding = field{name: "embedding", kind: listUpTo(maxVector, kind{name: "number"})}
	fieldEmbedder  = field{name: "embedder", kind: name, description: "A service that the operator allows, to compute embeddings."}
	fieldValidFrom = field{name: "valid_from", kind: instant, description: "When it began to hold."}
	fieldValidTo   = field{name: "valid_to", kind: instant, description: "When it ended. Send a known fact with this to end it."}
	fieldAsOf      = field{name: "as_of", kind: instant, description: "What held in this year, month, day or moment (ISO 8601); by default now."}
	pageFields     = []field{
		{name: "limit", kind: integer(1, maxRows), description: "Most entities."},
		{name: "max_characters", kind: integer(500, maxAnswerBytes), description: "Size of the page; by default 20000."},
		{name: "cursor", kind: text, description: "next_cursor of the page before."},
		fieldScope, fieldDatabase, fieldBookmark,
	}

	lessonEntity = object(
		field{name: "name", kind: memoryName, required: true, description: "The fullest name known."},
		field{name: "entityType", kind: text, description: "Such as person or project."},
		field{name: "aliases", kind: listUpTo(50, memoryName)},
		field{name: "observations", description: "Short sentences, one fact each.", kind: listOf(textOr(
			field{name: "text", kind: factText, required: true},
			field{name: "topic", kind: name, description: "Such as diet. Ends the entity's earlier observation of this topic."},
			field{name: "replaces", kind: factText, description: "Id or text of the observation that this one ends."},
			fieldValidFrom, fieldValidTo, fieldEmbedding,
		))},
		field{name: "properties", kind: anyObject, description: `What has one value at a time, such as {"city": "Oslo"}. A new value ends the old one.`},
		fieldEmbedding,
	)
	lessonRelation = openObject(
		field{name: "from", kind: memoryName, required: true},
		field{name: "relationType", kind: name, required: true, description: "In active voice, such as works_at."},
		field{name: "to", kind: memoryName, required: true},
		field{name: "properties", kind: anyObject},
		field{name: "replaces", kind: boolean, description: "Ends the other relations of this type from this entity, as a new employer does."},
		field{name: "takes_over", kind: boolean, description: "Ends those of others to this target, as a new owner does."},
		fieldValidFrom, fieldValidTo, fieldEmbedding,
	)
)

// memoryTools are the rows of the table for the memory with sources and times.
var memoryTools = []tool{
	{
		own(tenancy.PermissionMCPRemember), "Remember",
		"Store any number of facts. Entities are matched by exact name or alias, or created; a known fact is not stored twice. A fact that ends is kept as history. " +
			"Times are ISO 8601: a year, month, day or moment. The answer says what changed, and which names may be the same.",
		adding, []field{
			{name: "entities", kind: listOf(lessonEntity)},
			{name: "relations", kind: listOf(lessonRelation)},
			{name: "messages", description: "A conversation, word for word.", kind: listOf(object(
				field{name: "speaker", kind: memoryName, required: true}, field{name: "text", kind: factText, required: true},
				field{name: "id", kind: kind{name: "string", max: 200}, description: "Makes it safe to send again."}, field{name: "said_at", kind: instant}, fieldEmbedding,
			))},
			{name: "position", kind: integer(0, 1_000_000_000), description: "Turns of the episode before the first message. Needed to continue one without ids."},
			{name: "episode", kind: name, description: "The conversation or document that the facts come from."},
			{name: "speaker", kind: name, description: "Who said them."},
			{name: "said_at", kind: instant, description: "When; by default now."},
			fieldEmbedder, fieldUnmarked, fieldLines, fieldScope, fieldDatabase,
		}, []field{
			{name: "entities_created", kind: count, required: true},
			{name: "facts_added", kind: count, required: true},
			{name: "facts_updated", kind: count, required: true},
			{name: "facts_known", kind: count, required: true},
			{name: "facts_ended", kind: count, required: true},
			{name: "forgotten_skipped", kind: count},
			{name: "merged", kind: listOf(text), description: "Aliases, each with its entity."},
			{name: "similar", kind: listOf(text), description: "New entities that may be known ones."},
		}, remember,
	},
	{
		own(tenancy.PermissionMCPRecall), "Recall",
		"Find the facts that best match a question, with their sources, times and surroundings. Letter case, accents and small typing errors do not matter.",
		reading, []field{
			{name: "query", kind: factText, description: "A question, a name or some words. Without one: the latest facts."},
			fieldAsOf,
			{name: "history", kind: boolean, description: "Include facts that have ended."},
			{name: "episode", kind: name},
			{name: "speaker", kind: name},
			{name: "from", kind: instant, description: "Only what was said from then on."},
			{name: "to", kind: instant, description: "And until then."},
			{name: "max_characters", kind: integer(100, maxAnswerBytes), description: "Size of the answer; by default 4000."},
			{name: "limit", kind: integer(1, maxRows), description: "Most facts; by default 10."},
			fieldEmbedding, fieldEmbedder, fieldScope, fieldDatabase, fieldBookmark,
		}, []field{
			{name: "facts", kind: listOf(anyObject), required: true, description: "The best first."},
			{name: "entities", kind: listOf(anyObject), description: "Their entities, with a few more facts."},
			fieldTruncatedOptional,
		}, recall,
	},
	{
		own(tenancy.PermissionMCPForget), "Forget",
		"Erase for good, with history: entities with their facts, facts, an episode or a span of time. Several conditions narrow each other. " +
			"For a fact that merely ended, use remember.",
		removing, []field{
			{name: "entities", kind: listUpTo(maxRows, memoryName), description: "Exact names.", narrows: true},
			{name: "mentions", kind: oneOf("all", "none"), description: "Which of others' facts with these names to erase. Without it, they are only listed."},
			{name: "mention_ids", kind: listOf(name), description: "Or only these."},
			{name: "facts", kind: listOf(factText), description: "Ids from recall, or whole texts.", narrows: true},
			{name: "episode", kind: name, narrows: true},
			{name: "from", kind: instant, description: "The first year, month, day or moment of the span.", narrows: true},
			{name: "to", kind: instant, description: "The last one.", narrows: true},
			{name: "by", kind: oneOf("said_at", "valid_from"), description: "The time that must be in the span; by default said_at."},
			{name: "everything", kind: boolean, description: "Erase the whole scope."},
			{name: "preview", kind: boolean, narrows: true, description: "Only show what would go."},
			{name: "offset", kind: integer(0, 1_000_000_000)},
			fieldUnmarked, fieldLines, fieldScope, fieldDatabase,
		}, []field{{name: "deleted", kind: anyObject, required: true, description: "Numbers of entities, observations and relations."}}, forget,
	},
	{
		own(tenancy.PermissionMCPMergeEntities), "Merge entities",
		"Make one entity of several that are the same. It gets all their facts, and their names as aliases.",
		replacing, []field{
			{name: "into", kind: memoryName, required: true, description: "The entity that stays."},
			{name: "names", kind: listUpTo(100, memoryName), required: true, description: "The others."},
			{name: "undo", kind: boolean, description: "Separate them again."},
			fieldUnmarked, fieldLines, fieldScope, fieldDatabase,
		}, []field{{name: "merged", kind: anyObject, required: true, description: "Numbers of entities, observations and relations."}}, mergeEntities,
	},
	{
		own(tenancy.PermissionMCPConnect), "Connect",
		"Show the shortest chains of relations between two entities.",
		reading, []field{
			{name: "a", kind: memoryName, required: true, description: "A name."},
			{name: "b", kind: memoryName, required: true, description: "Another name."},
			fieldAsOf,
			{name: "max_hops", kind: integer(1, maxHops), description: "By default 6."},
			fieldLines, fieldScope, fieldDatabase, fieldBookmark,
		}, []field{{name: "paths", kind: listOf(listOf(text)), required: true, description: "Each with its relations from a to b."}}, connect,
	},
}
