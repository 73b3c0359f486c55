// Package memory keeps what agents learn in a tenant's graph: entities, and facts about them with their sources and times.
// docs/MEMORY.md describes the nodes and relationships.
//
// A walk:
//
//	Memory     one call's access to a database: it reads versions and runs statements
//	view       reads entities and facts from one version
//	cost       estimates the memory that a view holds, and paces its work
//	names      finds an entity by its exact name or alias, and similar ones
//	spelling   says which names are alike; mentions finds them in texts, with a textSet
//	turns      keeps messages in the order of their conversation; converse tells new ones from resent ones by id or position; replies pairs them with what they answer;
//	           tombstones keeps erased ones from returning
//	plan       the changes that a call wants, made on a view: remember, plain, forget, merge, unmerge;
//	           reassign moves statements between entities; members records which name of an entity has what; plainwriter states the facts of plain
//	ownership  tells what an application has added to the memory with Cypher, which no tool deletes, and asks about what has no mark
//	statement  one occasion on which a fact was said; timeline derives from all of them when facts held;
//	           revision loads the statements that a change concerns, and makes the stored facts match; causes keeps what erased facts have caused
//	update     writes a plan with one query, which first checks that nobody has changed what the plan relies on
//	question   turns a question into weighted terms, which guess and associate widen;
//	           rank scores facts by them; recall fits the best into a budget
//	scope      a separate memory within the database; usage measures it, and limits bounds it
//	schema     creates the indexes; sources reads those of episodes, speakers and times, for filter and dated
//	pages      entities with their relations, for the tools of the public memory server
//
// Invariants: a fact is stored in one place. A call changes all or nothing. Only forgetting erases, and leaves no hash of a turn's text.
// What is not stored as
// it was given is reported. A timeline depends only on the set of its statements. A view sees one scope.
// An inexact match may rank, suggest and cause a question, but never merges, discards or erases.
// No caller's text becomes a part of a query, except a plain type of relations in the definition of its index.
//
// It must never know tenants, keys or the protocol.
package memory
