package plan

import (
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// slotSet is a set of the slots of a row.
type slotSet map[int]bool

// slotsRead returns all slots that an expression may read, including those of its own variables.
func (p *planner) slotsRead(e ast.Expr) slotSet {
	read := slotSet{}
	p.visitWritten(e, func(symbol *bind.Symbol) { read[symbol.Slot] = true })
	ast.Walk(e, func(n ast.Node) bool {
		x, _ := n.(ast.Expr)
		if slot, computed := p.query.Slots[x]; computed {
			read[slot] = true
		}
		if item := p.query.Repeated[x]; item != nil {
			read[item.Slot] = true
		}
		return true
	})
	return read
}

func (s slotSet) meets(other slotSet) bool {
	for slot := range s {
		if other[slot] {
			return true
		}
	}
	return false
}

func slotsOf(symbols ...*bind.Symbol) slotSet {
	set := slotSet{}
	for _, symbol := range symbols {
		set[symbol.Slot] = true
	}
	return set
}

// postponement divides the end of a pipeline into what a TopK or SKIP needs, and what only the remaining rows do.
type postponement struct {
	*planner
	early, late Pipeline
	// needed is read before the rows are dropped. The late operators read inputs, write outputs, and must not read barred.
	needed, inputs, outputs, barred slotSet
	// copied is what they only assign to another variable, and saves is true if they do more.
	copied slotSet
	saves  bool
}

// postpone takes the projections and scalar subqueries that a TopK does not need from the end of a pipeline, and makes the TopK
// keep what they read. Without a TopK, s is nil.
func (p *planner) postpone(ops Pipeline, s *Sort) (early, late Pipeline) {
	if !p.mayOmitWork(RuleTopK) {
		return ops, nil
	}
	d := p.divide(ops, s, nil)
	if s != nil && d.saves {
		if large := largeSlots(ops, s); d.inputs.meets(large) {
			d = p.divide(ops, s, large)
		}
	}
	if !d.saves {
		return ops, nil
	}
	if s != nil {
		maps.Copy(d.inputs, d.copied)
		for _, slot := range slices.Sorted(maps.Keys(d.inputs)) {
			s.Out = append(s.Out, &bind.Symbol{Slot: slot})
		}
		s.Out = slices.DeleteFunc(s.Out, func(symbol *bind.Symbol) bool { return d.outputs[symbol.Slot] })
	}
	return d.early, d.late
}

func (p *planner) divide(ops Pipeline, s *Sort, barred slotSet) *postponement {
	d := &postponement{planner: p, needed: slotSet{}, inputs: slotSet{}, outputs: slotSet{}, copied: slotSet{}, barred: barred}
	for i := 0; s != nil && i < len(s.Keys); i++ {
		maps.Copy(d.needed, p.slotsRead(s.Keys[i].Expr))
	}
	rest := len(ops)
	for rest > max(0, len(ops)-maxPulled) && d.take(ops[rest-1]) {
		rest--
	}
	slices.Reverse(d.early)
	slices.Reverse(d.late)
	d.early = slices.Concat(ops[:rest], d.early)
	maps.DeleteFunc(d.inputs, func(slot int, _ bool) bool { return d.outputs[slot] })
	return d
}

// take assigns the operator before those so far. It returns false if nothing can be moved past it.
func (d *postponement) take(op Op) bool {
	switch o := op.(type) {
	case *Filter:
		maps.Copy(d.needed, d.slotsRead(o.Expr))
		d.early = append(d.early, o)
		return true
	case *Project:
		d.takeItems(o)
		return true
	case *CallSubquery:
		if isScalar(o.Clause) && d.moves(slotsOf(o.Clause.Live...), slotsOf(o.Clause.Query.Out...)) {
			d.late = append(d.late, o)
			return true
		}
	}
	return false
}

func (d *postponement) takeItems(o *Project) {
	early := &Project{partial: o.partial, late: o.late}
	late := &Project{partial: true, late: true}
	for _, item := range o.Items {
		switch reads := d.slotsRead(item.Expr); {
		case d.passedOn(item) != nil:
			early.Items = append(early.Items, item)
		case isVariable(item.Expr) && !d.needed[item.Out.Slot] && !d.inputs[item.Out.Slot]:
			maps.Copy(d.copied, reads)
			d.outputs[item.Out.Slot] = true
			late.Items = append(late.Items, item)
		case d.moves(reads, slotsOf(item.Out)):
			late.Items = append(late.Items, item)
		default:
			maps.Copy(d.needed, reads)
			early.Items = append(early.Items, item)
		}
	}
	if len(late.Items) > 0 {
		d.late = append(d.late, late)
		early.partial = true
	}
	if len(early.Items) > 0 {
		d.early = append(d.early, early)
	}
}

// moves postpones some work if it can.
func (d *postponement) moves(reads, writes slotSet) bool {
	maps.DeleteFunc(reads, func(slot int, _ bool) bool { return writes[slot] })
	if writes.meets(d.needed) || reads.meets(d.barred) {
		return false
	}
	maps.Copy(d.inputs, reads)
	maps.Copy(d.outputs, writes)
	d.saves = true
	return true
}

// largeSlots returns the slots in which a pipeline may put large values that a TopK does not keep. Keeping a list in the place of
// its size could exceed the memory limit.
func largeSlots(ops Pipeline, s *Sort) slotSet {
	large := slotSet{}
	add := func(symbols ...*bind.Symbol) {
		for _, symbol := range symbols {
			large[symbol.Slot] = symbol.Type.Kinds&^(fn.Entity|fn.Number|fn.Boolean) != 0
		}
	}
	for _, op := range ops {
		for _, item := range itemsOf(op) {
			add(item.Out)
		}
		switch o := op.(type) {
		case *Aggregate:
			for _, a := range o.Aggregates {
				large[a.Slot] = true
			}
		case *Unwind:
			add(o.Clause.Out)
		case *BuildPath:
			add(o.Path.Symbol)
		case *Call:
			add(o.Clause.Out...)
		case *CallSubquery:
			add(o.Clause.Query.Out...)
		}
	}
	for _, kept := range s.Out {
		delete(large, kept.Slot)
	}
	return large
}

func givesOneRow(op Op) bool {
	call, ok := op.(*CallSubquery)
	return ok && isScalar(call.Clause)
}

// isScalar reports whether a subquery only reads, and gives exactly one row.
func isScalar(c *bind.CallSubquery) bool {
	if c.Writes || c.Transactions != nil || c.Given != nil || c.Where != nil || !c.Returns || len(c.Query.Parts) != 1 || c.Query.When != nil {
		return false
	}
	for _, clause := range slices.Backward(c.Query.Parts[0].Clauses) {
		project, ok := clause.(*bind.Project)
		if !ok || project.Where != nil || project.Skip != nil || project.Limit != nil {
			return false
		}
		if project.Aggregating && len(project.Items) == 0 {
			break
		}
	}
	return true
}

// determinedKeys takes from the keys of an aggregation those that read only nodes and relationships that are keys themselves.
// They are computed once for each group, and not hashed.
func (p *planner) determinedKeys(c *bind.Project) (keys, determined []bind.Item) {
	items := c.Items
	if len(items) < 2 || !p.mayOmitWork(RulePushAggregates) {
		return items, nil
	}
	entities := map[int]bind.Item{}
	kept := slotSet{}
	for _, item := range items {
		if of := p.symbolOf(item.Expr); of != nil && of.Type.Kinds&^fn.Entity == 0 {
			entities[of.Slot], kept[item.Out.Slot] = bind.Item{Expr: item.Expr, Out: of}, true
		}
	}
	for _, item := range items {
		reads := p.slotsRead(item.Expr)
		maps.DeleteFunc(reads, func(slot int, _ bool) bool { return slot >= c.FirstSlot }) // the item's own variables
		slots := slices.Sorted(maps.Keys(reads))
		if isVariable(item.Expr) || len(slots) == 0 || slices.ContainsFunc(slots, func(slot int) bool { return entities[slot].Out == nil }) {
			keys = append(keys, item)
			continue
		}
		determined = append(determined, item)
		for _, slot := range slots {
			if !kept[slot] { // a column of RETURN has another slot than its variable
				kept[slot] = true
				keys = append(keys, entities[slot])
			}
		}
	}
	return keys, determined
}
