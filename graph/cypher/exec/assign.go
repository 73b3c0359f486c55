package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/value"
)

// The items of SET and REMOVE take effect together, so a row collects the properties of each entity and writes the entity once. Only the
// keys of uniqueness constraints are written in their turn, since they may have to be postponed.

// assignment has the properties that a row has yet to write to one entity.
type assignment struct {
	target value.Value
	writes []graph.PropertyWrite
	items  []*write // of each write
	unique []string // the keys of the entity's uniqueness constraints
}

// A row writes what it has collected when it reaches maxAssigned entities, or maxAssignedWrites properties of one.
const maxAssigned, maxAssignedWrites = 8, 4096

// assign collects one property.
func (r *run) assign(w *write, target value.Value, key string, v value.Value) error {
	entity, id, isEntity := kindAndID(target)
	if !isEntity {
		return w.set(r, target, key, v) // which fails
	}
	if v.IsNull() && w.Kind != bind.RemoveProperty && !hasProperty(r.draft.Peek(), target, key) {
		r.stats.PropertiesSet++
	}
	i := slices.IndexFunc(r.assigned, func(a assignment) bool { return a.target == target })
	if i < 0 && len(r.assigned) == maxAssigned || i >= 0 && len(r.assigned[i].writes) == maxAssignedWrites {
		if err := r.writeAssigned(); err != nil {
			return err
		}
		i = -1
	}
	if i < 0 {
		i = len(r.assigned)
		r.assigned = slices.Grow(r.assigned, 1)[:i+1]
		a := &r.assigned[i]
		*a = assignment{target, slices.Grow(a.writes[:0], 8), slices.Grow(a.items[:0], 8), r.draft.AppendUniqueKeys(a.unique[:0], entity, id)}
	}
	a := &r.assigned[i]
	if slices.Contains(a.unique, key) {
		return w.set(r, target, key, v)
	}
	a.writes = append(a.writes, graph.PropertyWrite{Key: key, Value: v})
	a.items = append(a.items, w)
	return nil
}

// writeAssigned writes the collected properties.
func (r *run) writeAssigned() error {
	all := r.assigned
	r.assigned = all[:0]
	for i := range all {
		a := &all[i]
		done, err := a.writeTogether(r)
		for j := 0; !done && err == nil && j < len(a.writes); j++ {
			err = a.items[j].set(r, a.target, a.writes[j].Key, a.writes[j].Value)
		}
		clear(a.writes)
		if err != nil {
			return err
		}
	}
	return nil
}

// writeTogether returns false if the properties must be written one by one, for example to find the item that fails.
func (a *assignment) writeTogether(r *run) (bool, error) {
	if len(a.writes) < 2 || a.items[0].oneByOne {
		return false, nil
	}
	if err := r.steps(setSteps + len(a.writes)); err != nil {
		return false, err
	}
	entity, id, _ := kindAndID(a.target)
	r.noteWritten(a.target)
	count, done, err := r.draft.TrySetProperties(entity, id, a.writes)
	if !done {
		return false, convertError(a.items[0].At, err)
	}
	r.stats.PropertiesSet += uint64(count)
	for i := range a.writes {
		r.warner().noteStored(a.writes[i].Key, a.writes[i].Value)
	}
	return true, nil
}

func hasProperty(g *graph.Graph, entity value.Value, name string) bool {
	kind, id, _ := kindAndID(entity)
	return !g.PropertyNamed(kind, id, name).IsNull()
}

func kindAndID(v value.Value) (kind graph.EntityKind, id uint64, ok bool) {
	switch v.Kind() {
	case value.KindNode:
		return graph.NodeEntity, uint64(v.NodeID()), true
	case value.KindRelationship:
		return graph.RelationshipEntity, uint64(v.RelationshipID()), true
	}
	return 0, 0, false
}

// setSteps is what writing an entity counts for.
const setSteps = 16

// set writes one property.
func (w *write) set(r *run, target value.Value, key string, v value.Value) error {
	if err := r.steps(setSteps); err != nil {
		return err
	}
	if target.Kind() != value.KindNode && target.Kind() != value.KindRelationship {
		return fail(w.At, ast.TypeError, "InvalidArgumentType", "properties can only be set on nodes and relationships, found %s", target.Kind())
	}
	if len(r.postponed) > 0 {
		if err := r.supersede(target, func(p *postponed) bool { return p.labels == nil && p.key == key }); err != nil {
			return err
		}
	}
	err := r.store(target, key, v)
	if violatesUniqueness(err) {
		err = r.postpone(postponed{write: w, target: target, key: key, value: v})
	}
	if err == nil {
		return nil
	}
	if err = unlessDeleted(r, w.At, target, convertError(w.At, err)); err == nil && !v.IsNull() {
		r.stats.PropertiesSet++
	}
	return err
}

// store sets a property of a node or relationship, and counts it.
func (r *run) store(target value.Value, key string, v value.Value) error {
	changed, err := r.setProperty(target, key, v)
	if changed || err == nil && !v.IsNull() {
		r.stats.PropertiesSet++
		r.warner().noteStored(key, v)
	}
	return err
}

func (r *run) setProperty(target value.Value, key string, v value.Value) (changed bool, err error) {
	if target.Kind() == value.KindNode {
		r.noteWritten(target)
		return r.draft.SetNodeProperty(target.NodeID(), key, v)
	}
	return r.draft.SetRelationshipProperty(target.RelationshipID(), key, v)
}
