package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// updaters are the compiled form of the items of SET or REMOVE, in groups that see each other's writes.
type updaters []updater

// updater is a group of items that are computed before the first is written.
type updater struct {
	writes []write
	// searches is true if an item matches a pattern or runs a subquery.
	searches bool
}

type write struct {
	bind.Write
	target eval
	key    eval // nil for a key that is written out
	names  writtenLabels
	value  eval
	alone  bool // the only item of its group
	// oneByOne writes each property with an operation of its own, as the reference plans of tests do.
	oneByOne bool
}

// written is the target, the key and the value of an item. All of them are evaluated before the first one is written.
type written struct {
	target value.Value
	key    string
	value  value.Value
	// unnamed is true if the dynamic labels could not be computed before the other items were written.
	unnamed bool
}

func (c *compiler) updaters(items []bind.Write) (groups updaters) {
	for i, item := range items {
		begins := i == 0 || item.SeesEarlier
		if begins {
			groups = append(groups, updater{})
		}
		u := &groups[len(groups)-1]
		alone := begins && (i == len(items)-1 || items[i+1].SeesEarlier)
		u.writes = append(u.writes, write{item, c.expr(item.Target), c.optionalExpr(item.KeyValue), c.writtenLabels(item.Labels), c.optionalExpr(item.Value), alone, !c.inPlace()})
		u.searches = u.searches || searches(item.Target) || searches(item.Value) || searches(item.KeyValue) || labelsSearch(item.Labels)
	}
	return groups
}

// searches reports whether an expression matches a pattern or runs a subquery.
func searches(e ast.Expr) (found bool) {
	if e == nil {
		return false
	}
	ast.WalkExpr(e, func(x ast.Expr) bool {
		switch x.(type) {
		case *ast.PatternExpr, *ast.PatternComprehension, *ast.Subquery:
			found = true
		}
		return !found
	})
	return found
}

// seeWrites lets expressions read what was written so far. Those that search need a frozen version.
func (r *run) seeWrites(frozen bool) {
	if frozen {
		r.setGraph(r.draft.Graph())
	} else {
		r.setGraph(r.draft.Peek())
	}
}

// apply runs the items for one row. They see what the clause wrote for earlier rows.
func (groups updaters) apply(r *run) error {
	began := r.graph()
	defer r.setGraph(began)
	for i := range groups {
		if err := groups[i].apply(r); err != nil {
			return err
		}
	}
	return nil
}

// apply runs a group, whose items do not see what the others write: `SET n.x = n.y, n.y = n.x` swaps the properties.
func (u *updater) apply(r *run) error {
	r.seeWrites(u.searches)
	r.postponed = r.postponed[:0]
	r.assigned = r.assigned[:0]
	if err := u.write(r); err != nil {
		return err
	}
	if err := r.writeAssigned(); err != nil {
		return err
	}
	return r.writePostponed()
}

func (u *updater) write(r *run) error {
	if len(u.writes) == 1 {
		one, err := u.writes[0].evaluate(r)
		if err != nil {
			r.lockTargets(one)
			return err
		}
		return u.writes[0].apply(r, one)
	}
	all := r.written[:0]
	for i := range u.writes {
		one, err := u.writes[i].evaluate(r)
		if err != nil {
			r.lockTargets(append(all, one)...)
			return err
		}
		all = append(all, one)
	}
	r.written = all
	for i := range u.writes {
		if err := u.writes[i].apply(r, all[i]); err != nil {
			return err
		}
	}
	return nil
}

// lockTargets reports the locks of items that write nothing. If their values cannot be computed, they may be after the holder's commit.
func (r *run) lockTargets(items ...written) {
	for _, item := range items {
		if entity, id, isEntity := kindAndID(item.target); isEntity {
			r.draft.Lock(entity, id)
		}
	}
}

func (w *write) evaluate(r *run) (one written, err error) {
	if one.target, err = w.target(r); err != nil || one.target.IsNull() {
		return one, err
	}
	if one.key, err = w.keyOf(r); err != nil {
		return one, err
	}
	before := r.charges()
	if err = r.name(w.names.dynamic); err != nil && !w.alone && r.recovers(err, before) {
		one.unnamed, err = true, nil
	}
	if err != nil || w.value == nil {
		return one, err
	}
	if one.value, err = w.value(r); err != nil || w.Kind != bind.ReplaceProperties && w.Kind != bind.AddProperties {
		return one, err
	}
	m, err := propertiesOf(w.At, r.graph(), one.value)
	one.value = value.MapOf(m)
	return one, err
}

func (w *write) keyOf(r *run) (string, error) {
	if w.key == nil {
		return w.Key, nil
	}
	v, err := w.key(r)
	if err == nil && v.Kind() != value.KindString {
		err = fail(w.KeyValue, ast.TypeError, "MapElementAccessByNonString", "a property key must be STRING, found %s", v.Kind())
	}
	if err != nil {
		return "", err
	}
	return v.Str(), nil
}

func (w *write) apply(r *run, one written) error {
	target, v := one.target, one.value
	if target.IsNull() {
		return nil
	}
	switch {
	case w.Kind == bind.SetLabels || w.Kind == bind.RemoveLabels:
		return w.labels(r, target, one.unnamed)
	case w.Kind == bind.ReplaceProperties || w.Kind == bind.AddProperties:
		return w.properties(r, target, v)
	case w.alone:
		return w.set(r, target, one.key, v)
	}
	return r.assign(w, target, one.key, v)
}

// unlessDeleted drops the error of setting a property of a deleted entity: it would have gone with that. But a procedure may have
// replaced the entity by another, which should have got the property.
func unlessDeleted(r *run, at ast.Node, target value.Value, err error) error {
	switch {
	case err == nil || !isDeleted(r.draft.Peek(), target):
		return err
	case r.outer != nil || r.program.plan.Query.WritesByProcedure:
		return fail(at, "EntityNotFound", "DeletedEntityAccess", "the %s was deleted or replaced in this statement, perhaps for a later row: "+
			"set the property on what the procedure yields, in one CALL { … } with that procedure", target.Kind())
	}
	return nil
}

func isDeleted(g *graph.Graph, v value.Value) bool {
	return v.Kind() == value.KindNode && !g.HasNode(v.NodeID()) || v.Kind() == value.KindRelationship && !hasRelationship(g, v)
}

func (w *write) labels(r *run, target value.Value, unnamed bool) error {
	if err := r.writeAssigned(); err != nil { // which decide whether a label's constraints hold
		return err
	}
	if unnamed {
		r.seeWrites(true)
		if err := r.name(w.names.dynamic); err != nil {
			return err
		}
	}
	if target.Kind() != value.KindNode {
		return fail(w.At, ast.TypeError, "InvalidArgumentType", "only nodes have labels, found %s", target.Kind())
	}
	if w.Kind == bind.SetLabels {
		err := r.addLabels(target, w.names.all(r))
		if violatesUniqueness(err) {
			r.postponed = append(r.postponed, postponed{write: w, target: target, labels: slices.Clone(w.names.all(r))})
			return nil
		}
		return convertError(w.At, err)
	}
	n, err := r.draft.RemoveLabels(target.NodeID(), w.names.all(r))
	r.stats.LabelsRemoved += uint64(n)
	return convertError(w.At, err)
}

func (r *run) addLabels(node value.Value, labels []string) error {
	r.noteWritten(node)
	n, err := r.draft.AddLabels(node.NodeID(), labels)
	r.stats.LabelsAdded += uint64(n)
	return err
}

func (w *write) properties(r *run, target, v value.Value) error {
	m := v.Map()
	if m.Len() == 0 { // programs lock with SET n += {}
		r.lockTargets(written{target: target})
	}
	if w.Kind == bind.ReplaceProperties {
		if err := r.writeAssigned(); err != nil {
			return err
		}
		if target.Kind() == value.KindMap {
			return fail(w.At, ast.TypeError, "InvalidArgumentType", "properties can only be set on nodes and relationships, found %s", target.Kind())
		}
		now, err := propertiesOf(w.At, r.draft.Peek(), target)
		if err != nil {
			return unlessDeleted(r, w.At, target, err)
		}
		if err := r.supersede(target, func(p *postponed) bool { return p.labels == nil }); err != nil {
			return err
		}
		var gone []string
		for i := range now.Len() {
			if key, _ := now.At(i); !has(m, key) {
				gone = append(gone, key)
			}
		}
		for _, key := range gone {
			if err := r.assign(w, target, key, value.Null); err != nil {
				return err
			}
		}
	}
	for i := range m.Len() {
		key, v := m.At(i)
		if err := r.assign(w, target, key, v); err != nil {
			return err
		}
	}
	return nil
}

func has(m *value.Map, key string) bool {
	_, ok := m.Lookup(key)
	return ok
}

// propertiesOf returns a map, or the properties of a node or relationship that was not deleted.
func propertiesOf(at ast.Node, g *graph.Graph, v value.Value) (*value.Map, error) {
	switch v.Kind() {
	case value.KindMap:
		return v.Map(), nil
	case value.KindNode:
		if !g.HasNode(v.NodeID()) {
			return nil, deleted(at, "node")
		}
		return g.NodeProperties(v.NodeID()), nil
	case value.KindRelationship:
		if !hasRelationship(g, v) {
			return nil, deleted(at, "relationship")
		}
		return g.RelationshipProperties(v.RelationshipID()), nil
	}
	return nil, fail(at, ast.TypeError, "InvalidArgumentType", "expected a map, a node or a relationship, found %s", v.Kind())
}

type update struct {
	barrier
	updaters updaters
}

func (c *compiler) update(o *plan.Update) stage {
	u := c.updaters(o.Clause.Writes)
	w := c.waiting(o, o.Clause.Live, o.Last)
	return func(next operator, p *pipe) operator { return &update{newBarrier(next, p, w), u} }
}

func (o *update) push(r *run) error {
	if err := o.updaters.apply(r); err != nil {
		return err
	}
	return o.keep(r)
}

func (o *update) finish(r *run) error { return o.open(r) }
