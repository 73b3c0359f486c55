package answer

import "github.com/hivellm/nexus/graph/value"

// The paths of entities below the URL of their database. As in Neo4j since 4.0, nothing is served there: clients take the ids
// from the links.
const (
	nodePath         = "/node/"
	relationshipPath = "/relationship/"
)

// restLink is a member of an entity, as the JSON before it, and what its link adds to the entity's own.
type restLink struct{ before, suffix string }

var (
	entityLinks = []restLink{{`{"self":`, ""}, {`,"properties":`, "/properties"}, {`,"property":`, "/properties/{key}"}}
	nodeLinks   = []restLink{
		{`,"labels":`, "/labels"},
		{`,"create_relationship":`, "/relationships"},
		{`,"all_relationships":`, "/relationships/all"},
		{`,"incoming_relationships":`, "/relationships/in"},
		{`,"outgoing_relationships":`, "/relationships/out"},
		{`,"all_typed_relationships":`, "/relationships/all/{-list|&|types}"},
		{`,"incoming_typed_relationships":`, "/relationships/in/{-list|&|types}"},
		{`,"outgoing_typed_relationships":`, "/relationships/out/{-list|&|types}"},
		{`,"traverse":`, "/traverse/{returnType}"},
		{`,"paged_traverse":`, "/paged/traverse/{returnType}{?pageSize,leaseTime}"},
	}
)

// rest appends a value of ContentREST.
func (w *contentsWriter) rest(v value.Value) {
	switch v.Kind() {
	case value.KindList:
		w.values(v.List(), w.rest)
	case value.KindMap:
		w.object(v.Map(), w.rest)
	case value.KindNode:
		w.restNode(v.NodeID())
	case value.KindRelationship:
		w.restRelationship(v.RelationshipID())
	case value.KindPath:
		w.restPath(v.Path())
	default:
		w.plain(v)
	}
}

func (w *contentsWriter) links(path string, id uint64, links ...restLink) {
	for _, link := range links {
		w.dst = append(append(w.dst, link.before...), '"', LinkBase)
		w.number(path, id)
		w.dst = append(append(w.dst, link.suffix...), '"')
	}
}

func (w *contentsWriter) restNode(id value.NodeID) {
	w.links(nodePath, uint64(id), entityLinks...)
	w.links(nodePath, uint64(id), nodeLinks...)
	w.raw(`,"metadata":`)
	w.identity('n', uint64(id))
	if !w.graph.HasNode(id) {
		w.raw(`,"deleted":true}}`)
		return
	}
	w.raw(`,"labels":`)
	w.labels(id)
	w.raw(`},"data":`)
	w.plain(value.Node(id))
	w.raw("}")
}

func (w *contentsWriter) restRelationship(id value.RelationshipID) {
	r, exists := w.graph.Relationship(id)
	w.links(relationshipPath, uint64(id), entityLinks...)
	w.raw(`,"type":`)
	w.typeName(r, exists)
	w.raw(`,"metadata":`)
	w.identity('r', uint64(id))
	if !exists {
		w.raw(`,"deleted":true}}`)
		return
	}
	w.raw(`,"type":`)
	w.typeName(r, exists)
	w.links(nodePath, uint64(r.Start), restLink{before: `},"start":`})
	w.links(nodePath, uint64(r.End), restLink{before: `,"end":`})
	w.raw(`,"data":`)
	w.plain(value.Relationship(id))
	w.raw("}")
}

func (w *contentsWriter) restPath(p *value.Path) {
	w.links(nodePath, uint64(p.Nodes[0]), restLink{before: `{"start":`})
	w.links(nodePath, uint64(p.Nodes[len(p.Nodes)-1]), restLink{before: `,"end":`})
	w.number(`,"length":`, uint64(len(p.Relationships)))
	w.raw(`,"nodes":`)
	w.array(len(p.Nodes), func(i int) { w.links(nodePath, uint64(p.Nodes[i]), restLink{}) })
	w.raw(`,"relationships":`)
	w.array(len(p.Relationships), func(i int) { w.links(relationshipPath, uint64(p.Relationships[i]), restLink{}) })
	w.raw(`,"directions":`)
	w.array(len(p.Relationships), func(i int) {
		if r, exists := w.graph.Relationship(p.Relationships[i]); exists && r.Start != p.Nodes[i] {
			w.raw(`"<-"`)
		} else {
			w.raw(`"->"`)
		}
	})
	w.raw("}")
}
