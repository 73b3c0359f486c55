package exec

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// dynamic is a dynamic label or type. The names in its value are in a slot of the row, as a list of texts.
type dynamic struct {
	slot  int
	value eval
	at    *ast.LabelDynamic
}

func (c *compiler) dynamics(labels []*ast.LabelDynamic) []dynamic {
	var list []dynamic
	for _, label := range labels {
		list = append(list, dynamic{c.query.Dynamic[label], c.expr(label.Value), label})
	}
	return list
}

// name computes dynamic labels for the current row.
func (r *run) name(labels []dynamic) error {
	for i := range labels {
		v, err := labels[i].value(r)
		if err != nil {
			return err
		}
		if v.Kind() == value.KindString {
			v = value.List([]value.Value{v})
		}
		if v.Kind() != value.KindList || slices.ContainsFunc(v.List(), func(name value.Value) bool { return name.Kind() != value.KindString || name.Str() == "" }) {
			return fail(labels[i].at.Value, ast.TypeError, "InvalidArgumentType", "a dynamic label or type must be a string or a list of strings, none of them empty")
		}
		if v, err = r.distinctNames(v); err != nil {
			return err
		}
		r.row[labels[i].slot] = v
	}
	return nil
}

// fewNames is how many dynamic labels are taken as they come.
const fewNames = 16

// distinctNames returns a long list of names without repetitions, so that the work of a write follows its size.
func (r *run) distinctNames(names value.Value) (value.Value, error) {
	if len(names.List()) <= fewNames {
		return names, nil
	}
	const nameBytes = 96 // in the set and the list
	before := r.built
	seen := map[string]struct{}{}
	distinct := []value.Value(nil)
	defer func() { r.built = before }()
	for _, name := range names.List() {
		if err := r.steps(len(name.Str()) / bytesPerStep); err != nil {
			return names, err
		}
		if _, known := seen[name.Str()]; known {
			continue
		}
		if err := r.Charge(nameBytes); err != nil {
			return names, err
		}
		seen[name.Str()] = struct{}{}
		distinct = append(distinct, name)
	}
	if len(distinct) == 1 { // as a type, several equal names stay an error
		distinct = append(distinct, distinct[0])
	}
	return value.List(distinct), nil
}

// nameLabels computes the dynamic labels of a pattern before the first node is found.
func (c *compiler) nameLabels(o *plan.NameLabels) stage {
	labels := c.dynamics(o.Labels)
	return check(func(r *run) (bool, error) { return true, r.name(labels) })
}

// writtenLabels are the labels or types that a clause writes.
type writtenLabels struct {
	names   []string
	dynamic []dynamic
}

func (c *compiler) writtenLabels(l bind.Labels) writtenLabels {
	return writtenLabels{names: l.Names, dynamic: c.dynamics(l.Dynamic)}
}

// all returns all names, once the dynamic ones are computed.
func (l *writtenLabels) all(r *run) []string {
	if len(l.dynamic) == 0 {
		return l.names
	}
	names := slices.Clone(l.names)
	for _, one := range l.dynamic {
		for _, name := range r.row[one.slot].List() {
			names = append(names, name.Str())
		}
	}
	return names
}

// holds reports whether something has the names of a dynamic label: all, or with Any at least one.
func holds(x *ast.LabelDynamic, names []value.Value, has func(name string) bool) bool {
	for _, name := range names {
		if has(name.Str()) == x.Any {
			return x.Any
		}
	}
	return !x.Any
}

// dynamicScan finds the candidates for a node with a dynamic label.
type dynamicScan struct {
	through
	node, names int
	keys        []int
	values      []eval
	start       plan.Start
}

func (c *compiler) dynamicScan(o *plan.DynamicScan) stage {
	made := dynamicScan{node: o.Node.Symbol.Slot, names: c.query.Dynamic[o.Label], values: c.exprs(o.Values), start: o.Start}
	for _, key := range o.Keys {
		made.keys = append(made.keys, c.key(key))
	}
	return func(next operator, _ *pipe) operator {
		s := made
		s.through = through{next}
		return &s
	}
}

func (o *dynamicScan) push(r *run) error {
	cursor, err := o.candidates(r)
	if err != nil {
		return err
	}
	return (&scan{through: o.through, slot: o.node}).walk(r, &cursor)
}

// candidates returns the nodes that an index or the rarest of the labels gives; the plan checks all conditions again.
func (o *dynamicScan) candidates(r *run) (graph.NodeCursor, error) {
	r.hit()
	names := r.row[o.names].List()
	if len(names) == 0 {
		return everyStart(r.graph(), o.start), nil
	}
	var rarest graph.Label
	var best dynamicSeek
	fewest := uint64(0)
	counts := r.graph().Untracked()
	for i, name := range names {
		label, ok := r.graph().Label(name.Str())
		if !ok {
			return graph.NodeCursor{}, nil
		}
		if err := o.improve(r, label, &best); err != nil {
			return graph.NodeCursor{}, err
		}
		if n := counts.LabelCount(label); i == 0 || n < fewest {
			rarest, fewest = label, n
		}
	}
	if best.index != nil {
		return best.index.Seek([]value.Value{best.value}), nil
	}
	return r.graph().NodesWithLabel(rarest), nil
}

// dynamicSeek is an index with the value to look up.
type dynamicSeek struct {
	index *graph.Index
	value value.Value
}

// improve replaces a seek if the label has a more selective index on a known property.
func (o *dynamicScan) improve(r *run, label graph.Label, best *dynamicSeek) error {
	for i, key := range o.keys {
		k, ok := r.key(key)
		if !ok {
			continue
		}
		index, ok := r.graph().Schema().NodeIndex(label, []graph.PropertyKey{k})
		if !ok || best.index != nil && entriesPerValue(index) >= entriesPerValue(best.index) {
			continue
		}
		before := r.charges()
		if v, err := o.values[i](r); err == nil {
			*best = dynamicSeek{index, v}
		} else if !r.recovers(err, before) {
			return err
		}
	}
	return nil
}
