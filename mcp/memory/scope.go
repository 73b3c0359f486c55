package memory

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"math"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// A scope is a memory of its own within a database. Its nodes have other labels than those of the default memory, so they are in
// none of that one's indexes, and they have propertyScope. The full-text indexes of the scopes are partitioned by that, so no
// statistic includes another scope.
const (
	propertyScope = "memory_scope"
	scopeIndex    = "nexus_memory_scopes"
	labelScoped   = "ScopedEntity"
)

// scopedLabel has the label of the scopes for each of the default memory.
var scopedLabel = map[string]string{labelEntity: labelScoped, labelFact: "ScopedFact", labelEntry: "ScopedRelation"}

// label returns the stored form of a label.
func (v *view) label(name string) string {
	if v.scope == "" {
		return name
	}
	return cmp.Or(scopedLabel[name], name)
}

// scopeNodes returns the nodes of the view's scope that have a label, by id.
func (v *view) scopeNodes(label string) []graph.NodeID {
	if ids, found := v.members[label]; found {
		return ids
	}
	var ids []graph.NodeID
	if label == labelEntity {
		ids = slices.Collect(v.withScope(labelScoped, v.scope))
	} else {
		for _, id := range v.scopeNodes(labelEntity) {
			for x := range v.links(v.entity(id), graph.Incoming) {
				if v.is(x.Other(), label) {
					ids = append(ids, x.Other())
				}
			}
		}
	}
	slices.Sort(ids)
	v.members[label] = slices.Compact(ids)
	v.bytes += 8 * int64(len(ids))
	return v.members[label]
}

// marked returns the properties of a new node, with its scope.
func (v *view) marked(p Properties) value.Value {
	if v.scope != "" {
		p[propertyScope] = value.String(v.scope)
	}
	return p.value()
}

// unmarked returns the scope's nodes that lack its propertyScope, and so are not in its partitions: an earlier release or Cypher
// has made them. They are looked for only if the index of words does not have as many nodes as the scope.
func (v *view) unmarked() []graph.NodeID {
	if v.scope == "" || v.outsiders != nil {
		return v.outsiders
	}
	v.outsiders = []graph.NodeID{}
	if isIndexedWhole(v) {
		return nil
	}
	for _, id := range slices.Concat(v.scopeNodes(labelFact), v.scopeNodes(labelEntry)) {
		if v.step() && v.text(id, propertyScope) != v.scope {
			v.outsiders = append(v.outsiders, id)
		}
	}
	return v.outsiders
}

// isIndexedWhole reports whether the scope's index of words has as many nodes as its entities lead to.
func isIndexedWhole(v *view) bool {
	search, found := v.partition(wordIndex, wordFields)
	if !found {
		return false
	}
	count := uint64(0)
	for id := range v.nodes(labelEntity) {
		count += 1 + v.aboutDegree(id)
	}
	index, err := search.Texts()
	v.fail(err)
	return err != nil || index.Len() == count
}

// aboutDegree returns how many nodes are about an entity.
func (v *view) aboutDegree(id graph.NodeID) uint64 {
	if t, known := v.g.Type(typeAbout); known {
		return v.g.Degree(id, graph.Incoming, []graph.Type{t})
	}
	return 0
}

// withScope returns the nodes that have a label and a value of propertyScope.
func (v *view) withScope(name, scope string) iter.Seq[graph.NodeID] {
	return func(yield func(graph.NodeID) bool) {
		label, hasLabel := v.g.Label(name)
		key, hasKey := v.g.PropertyKey(propertyScope)
		if !hasLabel || !hasKey {
			return
		}
		ids := v.labelled(name)
		if index, ready := v.g.Schema().NodeIndex(label, []graph.PropertyKey{key}); ready {
			cursor := index.Seek([]value.Value{value.String(scope)})
			ids = drain(v, cursor.Next)
		}
		for id := range ids {
			if v.text(id, propertyScope) == scope && !yield(id) {
				return
			}
		}
	}
}

// ownRelationships returns the relationships that leave the memory's entities by type, each in the order of their ids. It is nil if
// the database has no scopes: its own counts and lists serve then.
func (v *view) ownRelationships() map[graph.Type][]graph.RelationshipID {
	if v.relationships != nil {
		return v.relationships
	}
	if v.scope == "" && v.labelCount(labelScoped) == 0 {
		return nil
	}
	v.relationships = map[graph.Type][]graph.RelationshipID{}
	for id := range v.nodes(labelEntity) {
		v.aboutCount += v.aboutDegree(id)
		for x := v.g.Expand(id, graph.Outgoing, nil); v.step() && x.Next(); {
			v.relationships[x.Type()] = append(v.relationships[x.Type()], x.Relationship())
			v.bytes += 8
		}
	}
	if t, _ := v.g.Type(typeAbout); v.aboutCount > 0 && v.relationships[t] == nil {
		v.relationships[t] = []graph.RelationshipID{}
	}
	for _, ids := range v.relationships {
		slices.Sort(ids)
	}
	return v.relationships
}

// ownTypes returns the types that the memory's relationships can have.
func (v *view) ownTypes() []graph.Type {
	if own := v.ownRelationships(); own != nil {
		return slices.Sorted(maps.Keys(own))
	}
	return each(v.g.TypeNames(), func(name string) graph.Type {
		t, _ := v.g.Type(name)
		return t
	})
}

// typeCount returns how many of the memory's relationships have a type.
func (v *view) typeCount(t graph.Type) uint64 {
	if own := v.ownRelationships(); own != nil {
		if v.g.TypeName(t) == typeAbout {
			return v.aboutCount
		}
		return uint64(len(own[t]))
	}
	return v.g.TypeCount(t)
}

// relationshipsOf returns the memory's relationships of a type.
func (v *view) relationshipsOf(t graph.Type) iter.Seq[graph.RelationshipID] {
	if own := v.ownRelationships(); own != nil {
		return slices.Values(own[t])
	}
	cursor := v.g.RelationshipsOfType(t)
	return drain(v, cursor.Next)
}

// nearestInScope compares an embedding with all those of the scope. Its scores are those of a vector index by cosine.
func (v *view) nearestInScope(embedding []float32, limit int) (hits []graph.Hit) {
	var other []float32
	keepBest := func() {
		slices.SortStableFunc(hits, func(a, b graph.Hit) int { return cmp.Compare(b.Score, a.Score) })
		hits = first(hits, limit)
	}
	for _, label := range []string{labelEntity, labelFact, labelEntry} {
		for id := range v.nodes(label) {
			stored := v.property(id, "embedding")
			if stored.Kind() != value.KindVector || stored.Vector().Len() != len(embedding) {
				continue
			}
			other = stored.Vector().AppendFloat32(other[:0])
			var dot, a, b float64
			for i, x := range embedding {
				y := float64(other[i])
				dot += float64(x) * y
				a += float64(x) * float64(x)
				b += y * y
			}
			if b > 0 {
				hits = append(hits, graph.Hit{ID: uint64(id), Score: (1 + dot/math.Sqrt(a*b)) / 2})
			}
			if len(hits) > 2*limit {
				keepBest()
			}
		}
	}
	keepBest()
	return hits
}

// EraseScope erases all that the memory's scope has.
func (m Memory) EraseScope(ctx context.Context, limit int) (report Forgotten, err error) {
	if m.Scope == "" {
		return report, apierror.New(apierror.BadRequest, "everything needs a scope. Nothing was changed")
	}
	report.Preview = m.Preview
	report.Deleted, err = m.delete(ctx, limit, func(d *deletion) {
		d.removeAllEntities()
		d.traceless, d.tombstones.deleted = true, slices.AppendSeq(d.orphans(), d.withScope(labelTombstone, d.scope))
	})
	return report, err
}
