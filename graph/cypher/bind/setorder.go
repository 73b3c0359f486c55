package bind

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// SET runs for one row after another, and its items from left to right, in groups. Adjacent items `x.key = …` or `x['key'] = …` of one
// target are a group, and are computed together, so that they can swap values. Every other item is a group by itself.
//
// Neo4j's planner may put a barrier between two groups, at a place that depends on the rest of the query. Nexus has none, since a barrier
// at any other place changes what rows with a common target write. What is found out here only saves work, or leads to a notification.

// access is what items read or write of the entities of one variable.
type access struct {
	keys map[string]bool
	// anyKey and labels are true for properties whose keys are not written out, and for labels.
	anyKey, labels bool
}

func (a *access) add(key string) {
	if a.keys == nil {
		a.keys = map[string]bool{}
	}
	a.keys[key] = true
}

func (a *access) include(more *access) {
	a.anyKey = a.anyKey || more.anyKey
	a.labels = a.labels || more.labels
	for key := range more.keys {
		a.add(key)
	}
}

// meets costs as much as a has keys.
func (a *access) meets(b *access) bool {
	for key := range a.keys {
		if b.keys[key] || b.anyKey {
			return true
		}
	}
	return a.labels && b.labels || a.anyKey && (b.anyKey || len(b.keys) > 0)
}

// operands returns the expressions that an item computes.
func (w *Write) operands() []ast.Expr {
	all := []ast.Expr{w.KeyValue, w.Value}
	if _, named := w.Target.(*ast.Variable); !named {
		all = append(all, w.Target)
	}
	for _, label := range w.Labels.Dynamic {
		all = append(all, label.Value)
	}
	return slices.DeleteFunc(all, func(e ast.Expr) bool { return e == nil })
}

// reads returns what an item may read of nodes and relationships.
func (b *binder) reads(w *Write) *access {
	_, literal := w.Value.(*ast.MapLiteral)
	a := &access{anyKey: (w.Kind == ReplaceProperties || w.Kind == AddProperties) && !literal && b.query.mayHoldEntity(w.Value)}
	for _, e := range w.operands() {
		ast.Walk(e, func(n ast.Node) bool {
			switch x := n.(type) {
			case *ast.Property:
				if b.query.mayHoldEntity(x.Target) {
					a.add(x.Key.Text)
				}
			case *ast.Index:
				key, written := x.Index.(*ast.StringLiteral)
				if _, item := x.Index.(*ast.IntegerLiteral); item || !b.query.mayHoldEntity(x.Target) {
					break
				} else if written {
					a.add(key.Value)
				}
				a.anyKey = a.anyKey || !written
			case *ast.MapProjection:
				a.anyKey = a.anyKey || b.query.mayHoldEntity(x)
			case *ast.LabelTest:
				a.labels = true
			case *ast.PathPattern:
				a.include(&access{anyKey: true, labels: true})
			case *ast.FunctionCall:
				runsQuery := strings.HasPrefix(strings.ToLower(x.FullName()), "apoc.cypher.")
				if read := readByFunction(x.FullName()); read != nil && (b.query.mayHoldEntity(x) || runsQuery) {
					a.include(read)
				}
			}
			return true
		})
	}
	return a
}

// readByFunction returns what a function may read of the entities in its arguments, or nil.
func readByFunction(name string) *access {
	name = strings.ToLower(name)
	switch {
	case name == "labels":
		return &access{labels: true}
	case name == "properties", name == "keys", name == "isempty", name == "point":
		return &access{anyKey: true}
	case strings.HasPrefix(name, "apoc."):
		return &access{anyKey: true, labels: true}
	}
	return nil
}

// mayHoldEntity reports whether a value may be a node or relationship, or have one inside.
func (q *Query) mayHoldEntity(e ast.Expr) (may bool) {
	ast.Walk(e, func(n ast.Node) bool {
		switch x := n.(type) {
		case *ast.Property:
			if v, named := x.Target.(*ast.Variable); named && q.Refs[v] != nil && q.Refs[v].Type.is(fn.Entity) {
				return false
			}
		case *ast.Variable:
			s := q.Refs[x]
			may = may || s == nil || s.Type.can(fn.Entity|fn.List|fn.Path|fn.Map) && !s.root().plain
		case *ast.PathPattern:
			may = true
		}
		return !may
	})
	return may
}

func (w *Write) writes() *access {
	a := &access{labels: w.Kind == SetLabels, anyKey: w.Kind == ReplaceProperties || w.Kind == AddProperties || w.KeyValue != nil}
	if literal, ok := w.Value.(*ast.MapLiteral); ok && w.Kind == AddProperties {
		a.anyKey = false
		for _, entry := range literal.Entries {
			a.add(entry.Key.Text)
		}
	} else if w.Kind == SetProperty && w.KeyValue == nil {
		a.add(w.Key)
	}
	return a
}

// continues reports whether an item belongs to the group of the one before it.
func (b updateBinder) continues(before, w *Write) bool {
	named := func(w *Write) bool {
		_, literal := w.KeyValue.(*ast.StringLiteral)
		return w.Kind == SetProperty && (w.KeyValue == nil || literal)
	}
	return named(before) && named(w) && b.sameTarget(before, w)
}

func (b updateBinder) sameTarget(before, w *Write) bool {
	if symbol := b.symbolAt(w.Target); symbol != nil {
		return symbol == b.symbolAt(before.Target)
	}
	return ast.Structure(w.Target, nameOf) == ast.Structure(before.Target, nameOf)
}

// mayRead reports whether an item may read the graph other than by namedKeys. Unlike reads, the two trust no variable and no parameter,
// since a procedure can pass entities to a query.
func mayRead(w *Write) (may bool) {
	_, literal := w.Value.(*ast.MapLiteral)
	may = (w.Kind == ReplaceProperties || w.Kind == AddProperties) && !literal
	for _, e := range w.operands() {
		ast.Walk(e, func(n ast.Node) bool {
			switch x := n.(type) {
			case *ast.Index, *ast.LabelTest, *ast.PathPattern, *ast.MapProjection, *ast.Subquery:
				may = true
			case *ast.FunctionCall:
				may = may || len(x.Args) > 0
			}
			return !may
		})
	}
	return may
}

// namedKeys returns the keys that an item reads by name, of whatever value.
func namedKeys(w *Write) *access {
	a := &access{}
	for _, e := range w.operands() {
		ast.Walk(e, func(n ast.Node) bool {
			if p, ok := n.(*ast.Property); ok {
				a.add(p.Key.Text)
			}
			return true
		})
	}
	return a
}

// orderWrites marks the groups that may read what an earlier one writes. Any other is computed together with the one before it.
func (b updateBinder) orderWrites(items []Write) {
	if len(items) < 2 {
		return
	}
	var earlier, group, readEarlier, readInGroup access
	// first is where the group begins.
	first := 0
	for i := range items {
		w := &items[i]
		if w.SeesEarlier { // a later part of MERGE
			earlier = access{}
			group = access{}
			readEarlier = access{}
			readInGroup = access{}
			first = i
		} else if i > 0 && !b.continues(&items[i-1], w) {
			earlier.include(&group)
			readEarlier.include(&readInGroup)
			group = access{}
			readInGroup = access{}
			first = i
		}
		reads := b.reads(w)
		writes := w.writes()
		group.include(writes)
		readInGroup.include(reads)
		if first > 0 && (mayRead(w) || namedKeys(w).meets(&earlier)) {
			items[first].SeesEarlier = true
		}
		if reads.meets(&earlier) || writes.meets(&readEarlier) && !b.rowByRow {
			b.warnOfOrder()
		}
	}
}

func (b updateBinder) warnOfOrder() {
	if !b.inProcedure {
		b.query.Warnings.Add(Warning{
			"SET_ORDER", "Items of SET may depend on each other",
			"They run from left to right, for one row after another. To swap values, read them in a WITH first. To finish an item for all rows first, give it a SET of its own",
		})
	}
}

// enterRowByRow sets rowByRow until the result is called.
func (b *binder) enterRowByRow() (leave func()) {
	outside := b.rowByRow
	b.rowByRow = true
	return func() { b.rowByRow = outside }
}
