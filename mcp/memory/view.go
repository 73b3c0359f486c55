package memory

import (
	"iter"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// view reads the memory in one version. After an error its loops end early, and Memory.read returns that error.
type view struct {
	g      graph.Reserving
	scope  string
	writer Writer
	marks  bool // see Memory.Marks
	now    time.Time
	pacer

	entities map[graph.NodeID]*entity            // so that an entity has one address
	entries  map[*entity]map[string]graph.NodeID // their nodes with labelEntry, once they were needed
	index    *fulltext.Index                     // nil until words is called
	// namesOnly means that only names will be searched, so an index that is built for this view needs no facts.
	namesOnly     bool
	members       map[string][]graph.NodeID             // see scopeNodes
	relationships map[graph.Type][]graph.RelationshipID // see ownRelationships
	turns         []graph.NodeID                        // see scanTurns
	messages      map[string]graph.NodeID               // see turnOf
	aboutCount    uint64                                // of the relationships with typeAbout, set with relationships
	definitions   []graph.IndexDefinition               // see indexes
	outsiders     []graph.NodeID                        // see unmarked
	byName        map[string][]*entity                  // instead of a missing index; nil until it is needed
}

// tick is the resolution of a view's time.
const tick = time.Millisecond

func newView(g *graph.Graph, scope string, pace func(int64) error) *view {
	v := &view{
		scope: scope, members: map[string][]graph.NodeID{}, pacer: pacer{pace: pace}, now: time.Now().UTC().Truncate(tick),
		entities: map[graph.NodeID]*entity{}, entries: map[*entity]map[string]graph.NodeID{},
	}
	v.g = graph.Reserving{Graph: g, Reserve: v.holdDecoded}
	return v
}

// is reports whether a node has a label. An entity must also be in the view's scope; other nodes are reached only through entities.
func (v *view) is(id graph.NodeID, label string) bool {
	l, known := v.g.Label(v.label(label))
	return known && v.g.HasLabel(id, l) && (v.scope == "" || label != labelEntity || v.text(id, propertyScope) == v.scope)
}

// property returns a node's property. A large one counts as much work, for what the caller will do with it.
func (v *view) property(id graph.NodeID, name string) value.Value {
	key, known := v.g.PropertyKey(name)
	if !known {
		return value.Null
	}
	x := v.g.NodeProperty(id, key)
	if x.Spread() > largeValueBytes {
		v.checkpoint()
	}
	return x
}

// text returns a property as a text. That of a list is new memory.
func (v *view) text(id graph.NodeID, name string) string {
	x := v.property(id, name)
	text := TextOf(x)
	if x.Kind() == value.KindList {
		v.hold(int64(len(text)))
	}
	return text
}

// nodes returns the memory's nodes with a label, by id.
func (v *view) nodes(label string) iter.Seq[graph.NodeID] {
	if v.scope == "" {
		return v.labelled(label)
	}
	return func(yield func(graph.NodeID) bool) {
		for _, id := range v.scopeNodes(label) {
			if !v.step() || !yield(id) {
				break
			}
		}
	}
}

// labelled returns the nodes of the whole database that have a label, by id.
func (v *view) labelled(name string) iter.Seq[graph.NodeID] {
	return func(yield func(graph.NodeID) bool) {
		if label, known := v.g.Label(name); known {
			cursor := v.g.NodesWithLabel(label)
			drain(v, cursor.Next)(yield)
		}
	}
}

// drain returns the ids that a cursor has left. Each counts as a step.
func drain[ID any](v *view, next func() (ID, bool)) iter.Seq[ID] {
	return func(yield func(ID) bool) {
		for id, more := next(); more && v.step() && yield(id); id, more = next() {
		}
	}
}

// entity returns nil for a node that is none.
func (v *view) entity(id graph.NodeID) *entity {
	e := v.entities[id]
	if e == nil && v.is(id, labelEntity) {
		e = &entity{
			id: id, name: v.text(id, "name"), kind: v.text(id, "entityType"), aliases: textsOf(v.property(id, "aliases")),
			mentioned: v.is(id, labelMentioned),
		}
		v.entities[id] = e
		v.bytes += itemBytes + textBytes*int64(len(e.aliases))
	}
	return e
}

// ownProperties are those of an entity's node that the memory gives a meaning.
var ownProperties = []string{"name", "entityType", "aliases", "observations", "embedding", propertyEpisodes, propertyScope, propertyMerged, propertyWrites, propertyFields, propertyAdded}

// extras returns the other properties of an entity's node.
func (v *view) extras(e *entity) Properties {
	p := Properties{}
	if !e.fresh {
		v.g.VisitNodeProperties(e.id, func(key graph.PropertyKey, x value.Value) bool {
			if name := v.g.PropertyKeyName(key); !slices.Contains(ownProperties, name) {
				p[name] = x
			}
			return true
		})
	}
	return p
}

// links returns the relationships of an entity's node.
func (v *view) links(e *entity, d graph.Direction) iter.Seq[*graph.Expansion] {
	return func(yield func(*graph.Expansion) bool) {
		if e.fresh {
			return
		}
		x := v.g.Expand(e.id, d, nil)
		for v.step() && x.Next() && yield(&x) {
		}
	}
}

// items returns the observations in an entity's list.
func (v *view) items(e *entity) []*fact {
	if e.fresh {
		return nil
	}
	texts := textsOf(v.property(e.id, "observations"))
	if !v.holdList(factBytes * int64(len(texts))) {
		return nil
	}
	list := make([]*fact, 0, len(texts))
	for i := 0; i < len(texts) && v.step(); i++ {
		list = append(list, itemOf(e, texts[i]))
	}
	return list
}

// facts returns an entity's observations and its relations in both directions, of all times.
func (v *view) facts(e *entity) []*fact {
	list := v.items(e)
	bytes := factBytes * int64(len(list))
	for f := range v.linkedFacts(e) {
		list = append(list, f)
		bytes = bytes + f.bytes()
		v.holdList(bytes)
	}
	return list
}

// eachFact is facts for a caller that needs no list.
func (v *view) eachFact(e *entity) iter.Seq[*fact] {
	return func(yield func(*fact) bool) {
		if all(v.items(e), yield) {
			v.linkedFacts(e)(yield)
		}
	}
}

// linkedFacts is facts without the items.
func (v *view) linkedFacts(e *entity) iter.Seq[*fact] {
	return func(yield func(*fact) bool) {
		for x := range v.links(e, graph.Both) {
			if f := v.linked(e, x); f != nil && !yield(f) {
				return
			}
		}
	}
}

// linked returns the fact behind a relationship of an entity's node, or nil.
func (v *view) linked(e *entity, x *graph.Expansion) *fact {
	if v.isAbout(x, labelFact) {
		return v.observation(e, x.Other())
	}
	return v.relation(x.Relationship())
}

// allFacts returns every fact once.
func (v *view) allFacts() iter.Seq[*fact] {
	return func(yield func(*fact) bool) {
		for id := range v.nodes(labelEntity) {
			for f := range v.eachFact(v.entity(id)) {
				if f.subject.id == id && (!v.step() || !yield(f)) {
					return
				}
			}
		}
	}
}

func (v *view) observation(e *entity, id graph.NodeID) *fact {
	f := &fact{form: asNode, id: uint64(id), subject: e, text: v.text(id, "text"), topic: v.text(id, "topic"), turn: v.conversations().positionOf(id)}
	if f.turn != "" {
		f.message = v.text(id, propertyMessage)
	}
	for _, name := range [...]string{"episode", "speaker", "said_at", "valid_from", "valid_to", propertyStatements} {
		f.load(name, v.property(id, name))
	}
	return f
}

// relation returns nil for a relationship that does not connect two entities.
func (v *view) relation(id graph.RelationshipID) *fact {
	r, exists := v.g.Relationship(id)
	if !exists || v.entity(r.Start) == nil || v.entity(r.End) == nil {
		return nil
	}
	f := &fact{form: asRelationship, id: uint64(id), subject: v.entity(r.Start), object: v.entity(r.End), text: v.g.TypeName(r.Type)}
	fields := value.Null
	v.g.VisitRelationshipProperties(id, func(key graph.PropertyKey, x value.Value) bool {
		if name := v.g.PropertyKeyName(key); name == propertyFields {
			fields = x
		} else if name == propertyNames { // a merge has moved it as an application's
			f.added.external = true
		} else {
			f.load(name, x)
		}
		return true
	})
	v.separateAdditions(f, fields)
	return f
}

// subjectOf returns the entity that a node is about, or nil, and the relationship that says so. Any later one is an application's.
func (v *view) subjectOf(id graph.NodeID) (e *entity, about graph.RelationshipID) {
	for x := v.g.Expand(id, graph.Outgoing, nil); x.Next(); {
		if (e == nil || x.Relationship() < about) && v.g.TypeName(x.Type()) == typeAbout && v.entity(x.Other()) != nil {
			e = v.entity(x.Other())
			about = x.Relationship()
		}
	}
	return e, about
}

// factAt returns the fact that a node with labelFact or labelEntry stands for; nil if Cypher has deleted a part of it.
func (v *view) factAt(id graph.NodeID) *fact {
	e, _ := v.subjectOf(id)
	if e == nil {
		return nil
	}
	if v.is(id, labelFact) {
		return v.observation(e, id)
	}
	key, _ := v.g.PropertyKey("memory_entry")
	if entry := v.property(id, "memory_entry"); !entry.IsNull() {
		for x := range v.links(e, graph.Outgoing) {
			if value.Equivalent(v.g.RelationshipProperty(x.Relationship(), key), entry) {
				return v.relation(x.Relationship())
			}
		}
	}
	return nil
}

// indexed is the reverse of factAt.
func (v *view) indexed(f *fact) (id graph.NodeID, found bool) {
	if f.entry == "" {
		return graph.NodeID(f.id), f.form == asNode && !f.fresh
	}
	if v.entries[f.subject] == nil {
		v.entries[f.subject] = map[string]graph.NodeID{}
		for x := range v.links(f.subject, graph.Incoming) {
			v.entries[f.subject][v.text(x.Other(), "memory_entry")] = x.Other()
		}
	}
	id, found = v.entries[f.subject][f.entry]
	return id, found
}

// embeddingOf returns the embedding that a fact was given, now or earlier.
func (v *view) embeddingOf(f *fact) value.Value {
	if id, found := v.indexed(f); found && f.embedding.IsNull() {
		return v.property(id, "embedding")
	}
	return f.embedding
}
