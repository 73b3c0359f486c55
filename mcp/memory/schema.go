package memory

import (
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// The names of the indexes. Scopes have their own of words, turns and sources: see indexName.
const (
	nameIndex    = "nexus_memory_names"
	wordIndex    = "nexus_memory_words"
	turnIndex    = "nexus_memory_turns"
	messageIndex = "nexus_memory_messages"
	sourceIndex  = "nexus_memory_sources"
	meaningIndex = "nexus_memory_meaning"
)

var (
	// wordFields are the properties in wordIndex. The last one repeats the name of a fact's entity.
	wordFields = []string{"name", "aliases", "entityType", "observations", "text", "topic", "speaker", "episode", "about"}
	// sourceFields are those in sourceIndex, which has the values of all statements of a fact.
	sourceFields = []string{propertyStatements, "episode", "speaker", "said_at", "valid_from", "valid_to"}
)

// An index of relationships covers only the types that it names, so each frequent type gets a sourceIndex of its own.
const (
	minIndexedRelations = 500
	maxIndexedTypes     = 64
	typeIndexPrefix     = sourceIndex + "_of_"
)

// plainType matches the types that are safe between the backticks of a query.
var plainType = regexp.MustCompile(`^[\pL\pM\pN_ -]+$`)

// needs says what a write is about to store.
type needs struct {
	embeddings, turns, messages, sources bool
	relations                            map[string]uint64 // how many of each type
}

// markBatch is how many nodes one write gives their propertyScope.
const markBatch = 2000

// createIndexes creates the indexes that are missing. crowded says that the quota has no room for one that only saves time: a memory
// from before those indexes must still take writes.
func (m Memory) createIndexes(n needs) (crowded bool, err error) {
	var required, wanted []string
	var unmarked []graph.NodeID
	err = m.read(func(v *view) error {
		required, wanted = v.indexPlanner().missingIndexes(n)
		wanted, unmarked = append(wanted, v.indexPlanner().missingPartitioned(n)...), v.unmarked()
		return nil
	})
	for i := 0; err == nil && i < len(required); i++ {
		err = m.Database.Run(required[i], nil)
	}
	try := func(statement string, parameters *value.Map) {
		if err == nil && !crowded {
			var refused *apierror.Error
			if err = m.Database.Run(statement, parameters); errors.As(err, &refused) && refused.Code == apierror.StorageQuotaExceeded {
				crowded, err = true, nil
			}
		}
	}
	for _, statement := range wanted {
		try(statement, nil)
	}
	for ids := range slices.Chunk(unmarked, markBatch) {
		try("UNWIND $ids AS i MATCH (n) WHERE id(n) = i SET n."+propertyScope+" = $scope",
			Properties{"ids": value.List(each(ids, idValue)), "scope": value.String(m.Scope)}.value().Map())
	}
	return crowded, err
}

func createRange(name, label, property string) string {
	return "CREATE INDEX " + name + " IF NOT EXISTS FOR (n:" + label + ") ON (n." + property + ")"
}

// The settings of the two kinds of full-text index.
const (
	ofWords = "`fulltext.analyzer`: '" + fulltext.FoldingAnalyzer + "'"
	ofTerms = "`fulltext.terms`: true"
)

func createFulltext(name, pattern string, fields []string, settings string) string {
	if slices.Contains(fields, propertyScope) {
		settings += ", `fulltext.partitioned`: true"
	}
	return "CREATE FULLTEXT INDEX " + name + " IF NOT EXISTS FOR " + pattern + " ON EACH [n." + strings.Join(fields, ", n.") + "] OPTIONS {indexConfig: {" + settings + "}}"
}

// indexPlanner finds the indexes that a memory still lacks.
type indexPlanner struct{ *view }

func (v *view) indexPlanner() indexPlanner { return indexPlanner{v} }

// anyNode returns the pattern of all nodes of the view's memory.
func (v indexPlanner) anyNode() string {
	return "(n:" + v.label(labelEntity) + "|" + v.label(labelFact) + "|" + v.label(labelEntry) + ")"
}

// missingIndexes returns the statements that create the indexes which a write needs, and those which only save time.
func (v indexPlanner) missingIndexes(n needs) (required, wanted []string) {
	if label := v.label(labelFact); n.turns && !v.hasRangeIndex(label, propertyTurn) {
		wanted = append(wanted, createRange(v.indexName(turnIndex), label, propertyTurn))
	}
	if label := v.label(labelFact); n.messages && !v.hasRangeIndex(label, propertyMessage) {
		wanted = append(wanted, createRange(v.indexName(messageIndex), label, propertyMessage))
	}
	if n.turns {
		wanted = append(wanted, v.missingTombstoneIndexes()...)
	}
	if v.scope != "" {
		if !v.hasRangeIndex(labelScoped, propertyScope) {
			required = append(required, createRange(scopeIndex, labelScoped, propertyScope))
		}
		return required, wanted
	}
	if !v.hasRangeIndex(labelEntity, "name") {
		required = append(required, createRange(nameIndex, labelEntity, "name"))
	}
	if !v.hasIndex(wordIndex) {
		required = append(required, createFulltext(wordIndex, v.anyNode(), wordFields, ofWords))
	}
	if n.embeddings && !v.hasIndex(meaningIndex) {
		required = append(required, "CREATE VECTOR INDEX "+meaningIndex+" IF NOT EXISTS FOR "+v.anyNode()+" ON n.embedding")
	}
	return required, wanted
}

// missingPartitioned is missingIndexes for the indexes of scopes and of sources.
func (v indexPlanner) missingPartitioned(n needs) (wanted []string) {
	if name := v.indexName(wordIndex); v.scope != "" && !v.hasIndex(name) {
		wanted = append(wanted, createFulltext(name, v.anyNode(), v.indexFields(wordFields), ofWords))
	}
	if name := v.indexName(sourceIndex); n.sources && !v.hasIndex(name) {
		wanted = append(wanted, createFulltext(name, "(n:"+v.label(labelFact)+")", v.indexFields(sourceFields), ofTerms))
	}
	room := maxIndexedTypes - len(v.typeIndexes())
	for _, kind := range slices.Sorted(maps.Keys(n.relations)) {
		name := typeIndexPrefix + fingerprint(kind)
		count := n.relations[kind]
		if room <= 0 || !v.step() || v.hasIndex(name) || !plainType.MatchString(kind) {
			continue
		}
		if t, known := v.g.Type(kind); known && count+v.g.TypeCount(t) >= minIndexedRelations {
			count += v.typeCount(t)
		}
		if count >= minIndexedRelations {
			wanted = append(wanted, createFulltext(name, "()-[n:`"+kind+"`]-()", sourceFields, ofTerms))
			room--
		}
	}
	return wanted
}

// typeIndexes returns the indexes of the sources of relations.
func (v indexPlanner) typeIndexes() []graph.IndexDefinition {
	return slices.DeleteFunc(slices.Clone(v.indexes()), func(d graph.IndexDefinition) bool {
		return d.Entity != graph.RelationshipEntity || len(d.LabelsOrTypes) != 1 || !strings.HasPrefix(d.Name, typeIndexPrefix)
	})
}
