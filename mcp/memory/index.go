package memory

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// indexes returns those that have one of the memory's names.
func (v *view) indexes() []graph.IndexDefinition {
	if v.definitions == nil {
		v.definitions = slices.DeleteFunc(v.g.Schema().Indexes(), func(d graph.IndexDefinition) bool { return !strings.HasPrefix(d.Name, "nexus_memory_") })
	}
	return v.definitions
}

func (v *view) hasIndex(name string) bool {
	return slices.ContainsFunc(v.indexes(), func(d graph.IndexDefinition) bool { return d.Name == name })
}

// indexName returns the name that an index of the default memory has for the view's memory.
func (v *view) indexName(name string) string {
	if v.scope == "" {
		return name
	}
	return name + "_scoped"
}

// indexFields is indexName for the properties of a full-text index.
func (v *view) indexFields(fields []string) []string {
	if v.scope == "" {
		return fields
	}
	return append(slices.Clip(fields), propertyScope)
}

func (v *view) hasRangeIndex(label, property string) bool {
	return slices.ContainsFunc(v.g.Schema().IndexesOver(graph.NodeEntity, label), func(d graph.IndexDefinition) bool {
		return d.Kind == graph.RangeIndex && slices.Equal(d.Properties, []string{property})
	})
}

// rangeIndex returns nil if there is no such index. If it is still being built, the view fails, and is shown again after that.
func (v *view) rangeIndex(label, property string) *graph.Index {
	l, hasLabel := v.g.Label(label)
	key, hasKey := v.g.PropertyKey(property)
	if index, ready := v.g.Schema().NodeIndex(l, []graph.PropertyKey{key}); hasLabel && hasKey && ready {
		return index
	}
	if v.hasRangeIndex(label, property) {
		v.fail(graph.ErrBuilding)
	}
	return nil
}

// named returns the entities with exactly this name. Only Cypher can make several.
func (v *view) named(name string) (found []*entity) {
	label, hasLabel := v.g.Label(v.label(labelEntity))
	key, hasKey := v.g.PropertyKey("name")
	if !hasLabel || !hasKey || !v.step() {
		return nil
	}
	if index, ok := v.g.Schema().NodeIndex(label, []graph.PropertyKey{key}); ok && v.scope == "" {
		cursor := index.Seek([]value.Value{value.String(name)})
		for id, more := cursor.Next(); more; id, more = cursor.Next() {
			found = append(found, v.entity(id))
		}
		return found
	}
	if v.byName == nil {
		if v.scope == "" && v.hasRangeIndex(labelEntity, "name") { // the checks of an update need it too
			v.fail(graph.ErrBuilding)
		}
		v.byName = map[string][]*entity{}
		for id := range v.nodes(labelEntity) {
			e := v.entity(id)
			v.byName[e.name] = append(v.byName[e.name], e)
		}
	}
	return v.byName[name]
}

// words returns the index of words; nil after an error. For a memory that has none yet, it builds one for this view.
func (v *view) words() *fulltext.Index {
	if v.index == nil && v.err == nil {
		open := v.buildWords
		if search, found := v.ownIndex(wordIndex, wordFields); found {
			open = search.Texts
		}
		index, err := open()
		v.fail(err)
		if err == nil {
			v.index = index
		}
	}
	return v.index
}

// ownIndex returns a full-text index of the view's memory, if there is one that has all of it.
func (v *view) ownIndex(name string, fields []string) (graph.Search, bool) {
	search, found := v.partition(name, fields)
	return search, found && len(v.unmarked()) == 0
}

// partition returns a full-text index, narrowed to the view's scope.
func (v *view) partition(name string, fields []string) (graph.Search, bool) {
	name = v.indexName(name)
	if !v.hasIndex(name) {
		return graph.Search{}, false
	}
	search, err := v.search(name, graph.FulltextIndex, v.indexFields(fields))
	if err == nil && v.scope != "" {
		search, err = search.Partition(v.scope)
	}
	v.fail(err)
	return search, err == nil
}

// search returns one of the memory's indexes, and refuses another one that has its name.
func (v *view) search(name string, kind graph.IndexKind, properties []string) (graph.Search, error) {
	for _, d := range v.indexes() {
		if d.Name == name && (d.Kind != kind || !slices.Equal(d.Properties, properties) || !slices.Contains(d.LabelsOrTypes, v.label(labelFact))) {
			return graph.Search{}, apierror.New(apierror.Conflict, "The memory needs the index name %s, which another index has: create that one under another name", name)
		}
	}
	return v.g.Search(name, kind)
}

// The analysis of a text takes about analysisFactor times its size in memory. That is reserved for a node with longTextBytes or more.
const longTextBytes, analysisFactor = 4 << 10, 32

func (v *view) buildWords() (*fulltext.Index, error) {
	index, err := fulltext.New(fulltext.Config{Analyzer: fulltext.FoldingAnalyzer, Fields: wordFields})
	if err != nil {
		return nil, err
	}
	var ids []graph.NodeID
	labels := []string{labelEntity, labelFact, labelEntry}
	fields := wordFields
	if v.namesOnly {
		labels, fields = labels[:1], fields[:nameFields]
	}
	for _, label := range labels {
		ids = slices.AppendSeq(ids, v.nodes(label))
	}
	slices.Sort(ids)
	builder := index.Build(1, func() error { return v.pace(v.bytes) })
	for _, id := range slices.Compact(ids) {
		var texts []fulltext.Text
		before := v.bytes
		for field, name := range fields {
			for _, text := range textsOf(v.property(id, name)) {
				texts = append(texts, fulltext.Text{Field: field, Text: text})
				v.bytes += textBytes + int64(len(text))
			}
		}
		if size := v.bytes - before; size >= longTextBytes {
			if err := v.pace(v.bytes + analysisFactor*size); err != nil {
				return nil, err
			}
		}
		v.fail(builder.Add(uint64(id), texts))
		if !v.step() {
			return nil, v.err
		}
	}
	return &index, builder.Finish()
}

// verbatim is the analyser for queries whose words are stems already.
const verbatim = "whitespace"

// find returns the best nodes for a query of stems in Lucene's syntax.
func (v *view) find(query string, limit int) []graph.NodeID {
	index := v.words()
	if query == "" || !v.step() {
		return nil
	}
	parsed, err := index.ParseQuery(query, verbatim)
	v.fail(err)
	if err != nil {
		return nil
	}
	hits, err := index.Search(parsed, limit, v.meter())
	v.fail(err)
	return each(hits, func(h fulltext.Hit) graph.NodeID { return graph.NodeID(h.ID) })
}

// meter counts the memory of one search.
func (v *view) meter() func(int) error {
	held := v.bytes
	return func(bytes int) error {
		held += int64(bytes)
		return v.pace(held)
	}
}

// nearest returns the nodes whose embeddings are nearest to one.
func (v *view) nearest(embedding []float32, limit int) []graph.Hit {
	if embedding != nil && v.scope != "" {
		return v.nearestInScope(embedding, limit)
	}
	if embedding == nil || !v.hasIndex(meaningIndex) {
		return nil
	}
	s, err := v.search(meaningIndex, graph.VectorIndex, []string{"embedding"})
	v.fail(err)
	if err != nil {
		return nil
	}
	hits, err := s.Nearest(graph.Nearest{Vector: embedding, K: limit, Charge: v.meter()})
	v.fail(err)
	return hits
}
