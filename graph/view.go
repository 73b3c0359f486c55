package graph

import (
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// A view is an ordinary graph with only what a role shows of its source, so whatever reads a graph needs no checks to read a view.
//
// Invariants:
//   - A view has the contents of a new database with the visible entities and properties under their ids, and with the source's
//     indexes. It has no constraints, expiry rules, capture or state records.
//   - It begins as the empty graph, and takes nothing else from its source but the stamp. Its names, their order, its next ids, its
//     columns and its samples follow from its own history.
//   - One function for nodes and one for relationships make an entity equal to its stripped source (viewsync.go). Building a view,
//     adding attributes and catching up differ only in the entities for which they call those.
//   - Attributes only add, since only grants have conditions. A reader's view therefore begins as a version of the view without
//     attributes, and shares its pages.

// View is what a reader sees of one version of a database. It is immutable.
type View struct {
	role          Role
	rules         []rule
	source, graph *Graph
}

// ViewPace is called regularly during the work on a view, with the MemoryBytes of the view so far. Its error ends the work.
type ViewPace func(memoryBytes uint64) error

// Graph returns the view's contents. Their indexes are complete.
func (v *View) Graph() *Graph { return v.graph }

// Source returns the version that the view shows.
func (v *View) Source() *Graph { return v.source }

// NewView builds the view of a reader without attributes.
func NewView(source *Graph, role Role, pace ViewPace) (*View, error) {
	v := &View{role: role, rules: rulesOf(role, nil), source: source.Untracked()}
	s := newViewSync(v, Empty(), pace)
	if err := s.defineIndexes(); err != nil {
		return nil, err
	}
	return s.addGranted(func(*rule) bool { return true })
}

// WithAttributes returns the view of a reader with attributes. v must be that of a reader without any.
func (v *View) WithAttributes(attributes *value.Map, pace ViewPace) (*View, error) {
	own := *v.graph
	own.columns = &columns{}
	own.columns.editions.Store(v.graph.columns.editions.Load()) // a write must raise the edition of the pages that it copies
	s := newViewSync(&View{role: v.role, rules: rulesOf(v.role, attributes), source: v.source}, &own, pace)
	return s.addGranted(func(r *rule) bool { return r.personal })
}

// SameLoad reports whether two versions stem from one load of a database, so that their stamps can be compared.
func SameLoad(a, b *Graph) bool { return a.columns == b.columns }

// SameIndexes reports whether two versions of one load have the same indexes. A view can catch up only between such versions.
func SameIndexes(a, b *Graph) bool {
	return SameLoad(a, b) && a.meta.SchemaVersion == b.meta.SchemaVersion
}

// CatchUp returns the view of another version, for which SameIndexes holds. It reads only the pages that the two do not share.
func (v *View) CatchUp(to *Graph, pace ViewPace) (*View, error) {
	s := newViewSync(&View{role: v.role, rules: v.rules, source: to.Untracked()}, v.graph, pace)
	var err error
	eachUnsharedNode(v.source, s.source, func(id NodeID) bool {
		err = s.node(id)
		return err == nil
	})
	eachUnsharedRelationship(v.source, s.source, func(id RelationshipID) bool {
		if err == nil {
			s.relationships.include(uint64(id))
			err = s.step(0)
		}
		return err == nil
	})
	if err != nil {
		return nil, err
	}
	return s.finish()
}

// Behind returns about how many entities CatchUp would read, counting up to most.
func (v *View) Behind(to *Graph, most int) int {
	return (&Build{at: v.source}).Apart(to, most/pageSize+1) * pageSize
}

// defineIndexes gives an empty view the indexes of its source. Those of constraints and expiry rules become plain ones.
func (s *viewSync) defineIndexes() error {
	for _, x := range s.source.schema.indexes {
		d := x.definition
		d.OwningConstraint = ""
		if d.isRule() {
			d.Settings = nil
		}
		s.m.g.meta.NextSchema = d.ID
		made, err := s.m.schemaChange().newIndex(d)
		if err != nil {
			return err
		}
		s.m.schemaChange().putIndex(made)
		s.m.g.meta.SchemaVersion++
		if err := s.step(0); err != nil {
			return err
		}
	}
	return nil
}

// addGranted syncs the nodes that the chosen grants may match, in the order of their ids, and finishes the view.
func (s *viewSync) addGranted(chosen func(*rule) bool) (*View, error) {
	var candidates worklist
	for i := range s.view.rules {
		r := &s.view.rules[i]
		if r.action != GrantMatch || r.entity != NodeEntity || !chosen(r) {
			continue
		}
		if err := s.collect(r, &candidates); err != nil {
			return nil, err
		}
	}
	ids := candidates.cursor()
	for id, more := ids.next(); more; id, more = ids.next() {
		if err := s.node(NodeID(id)); err != nil {
			return nil, err
		}
	}
	return s.finish()
}

// collect adds the nodes that a grant matches to a set.
func (s *viewSync) collect(r *rule, into *worklist) error {
	bound, satisfiable := bindRule(s.source, r)
	if !satisfiable {
		return nil
	}
	for _, nodes := range s.cursorsFor(bound) {
		for id, more := nodes.Next(); more; id, more = nodes.Next() {
			if len(r.conditions) == 0 || s.filter.satisfies(bound, nodeFields(s.source.nodeRecord(id))) {
				into.include(uint64(id))
			}
			if err := s.step(0); err != nil {
				return err
			}
		}
	}
	return nil
}

// cursorsFor returns cursors that include all nodes which a grant matches: from an index if there is one, and otherwise a scan.
func (s *viewSync) cursorsFor(r boundRule) []NodeCursor {
	if r.name == "" {
		return []NodeCursor{s.source.Nodes()}
	}
	label, known := s.source.Label(r.name)
	if !known {
		return nil
	}
	var best *Index
	var sought []value.Value
	for i, c := range r.conditions {
		x, exists := s.source.Schema().NodeIndex(label, r.conditionKeys[i:i+1])
		if exists && (best == nil || x.distinct > best.distinct) {
			best, sought = x, c.values
		}
	}
	if best == nil {
		return []NodeCursor{s.source.NodesWithLabel(label)}
	}
	var cursors []NodeCursor
	for one := range slices.Chunk(sought, 1) {
		cursors = append(cursors, best.Seek(one))
	}
	return cursors
}
