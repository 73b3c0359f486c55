package exec

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// indexing is the compiled form of an index scan, which all executions share.
type indexing struct {
	slot                   int
	relationship           bool
	over                   int // the program's index of a label or type
	keys                   []int
	equal                  []eval
	in, starts             eval
	from, to, inFrom, inTo func(r *run) (bound *graph.Bound, empty bool, err error)
	order                  plan.Order
	nulls                  bool
	// looseOrder is true if the order only serves a cutoff, so that a scan without the index need not sort.
	looseOrder bool
	narrowers  []*indexing
	reaching   pipeline
	// repeated is the result of repeatsScan.
	repeated bool
}

func (c *compiler) indexScan(o *plan.IndexScan) stage {
	if o.Rivals != nil {
		return c.rivalSeeks(o)
	}
	if o.IfComplete {
		return c.seekIfComplete(o)
	}
	repeated := repeatsScan(c, o)
	x := c.indexing(o)
	x.repeated = repeated
	return func(next operator, _ *pipe) operator { return &indexScan{through{next}, x} }
}

func (c *compiler) indexing(o *plan.IndexScan) *indexing {
	x := &indexing{relationship: o.Relationship != nil, order: o.Order, nulls: o.Nulls, from: c.bound(o.From, 1), to: c.bound(o.To, -1)}
	if x.relationship {
		x.slot, x.over = o.Relationship.Symbol.Slot, c.typ(o.Over)
	} else {
		x.slot, x.over = o.Node.Symbol.Slot, c.label(o.Over)
	}
	for _, key := range o.Keys {
		x.keys = append(x.keys, c.key(key))
	}
	for _, narrower := range o.Narrowers {
		x.narrowers = append(x.narrowers, c.indexing(narrower))
	}
	x.reaching = c.pipeline(o.Reaching)
	x.equal = c.exprs(o.Equal)
	x.looseOrder = o.In != nil || o.IfComplete
	if o.In != nil {
		x.in = c.expr(o.In)
		x.inFrom, x.inTo = c.bound(o.InFrom, 1), c.bound(o.InTo, -1)
	}
	if o.StartsWith != nil {
		x.starts = c.expr(o.StartsWith)
	}
	return x
}

// indexScan finds nodes or relationships by an index. If the graph lacks the index, or if the index cannot answer a
// condition, it scans the whole label or type; the plan checks the conditions again.
type indexScan struct {
	through
	shared *indexing
}

func (o *indexScan) push(r *run) error { return unlessCutOff(o.scan(r)) }

func (o *indexScan) scan(r *run) error {
	r.hit()
	x := o.shared
	index, ok := x.find(r)
	var buf [4]value.Value
	part, err := x.part(r, buf[:0])
	if filter, isGate := o.next.(*gate); x.repeated && isGate && ok && !part.all && r.draft == nil && !r.graph().Tracked() && part.ofSmallIntegers() {
		if part.from != nil && part.to == nil { // NaN sorts after all numbers, but is not greater
			part.to = &graph.Bound{Value: value.Float(math.Inf(1)), Inclusive: true}
		}
		o.next = filter.next
		defer func() { o.next = filter }()
	}
	switch {
	case err != nil:
		return err
	case part.empty:
		return nil
	case !ok || part.all:
		return o.everything(r)
	case x.in != nil:
		return o.each(r, index, part)
	case x.nulls && x.order == plan.Descending:
		if err := o.lacking(r, index); err != nil {
			return err
		}
	}
	if err := o.walk(r, index, part); err != nil {
		return err
	}
	if x.nulls && x.order == plan.Ascending {
		return o.lacking(r, index)
	}
	return nil
}

// find returns the index in the current version of the graph.
func (x *indexing) find(r *run) (*graph.Index, bool) {
	var buf [4]graph.PropertyKey
	ids := buf[:0]
	for _, key := range x.keys {
		id, ok := r.key(key)
		if !ok {
			return nil, false
		}
		ids = append(ids, id)
	}
	if x.relationship {
		typ, ok := r.typ(x.over)
		if !ok {
			return nil, false
		}
		return r.graph().Schema().RelationshipIndex(typ, ids)
	}
	label, ok := r.label(x.over)
	if !ok {
		return nil, false
	}
	return r.graph().Schema().NodeIndex(label, ids)
}

// part is the part of an index to scan.
type part struct {
	equal    []value.Value
	from, to *graph.Bound
	text     string // the prefix, if texts is set
	texts    bool
	list     []value.Value // for the property that follows the ones in equal; nil without IN
	empty    bool          // nothing can meet the conditions
	all      bool          // the index cannot answer the conditions
}

// part computes the values of a scan. If one fails, everything is scanned.
func (x *indexing) part(r *run, buf []value.Value) (p part, err error) {
	before := r.charges()
	if p, err = x.evaluate(r, buf); err != nil && r.recovers(err, before) {
		return part{all: true}, nil
	}
	return p, err
}

func (x *indexing) evaluate(r *run, buf []value.Value) (p part, err error) {
	p.equal = buf
	for _, e := range x.equal {
		v, err := e(r)
		if err != nil {
			return p, err
		}
		p.equal = append(p.equal, v)
	}
	if x.in != nil {
		list, err := sortedList(r, x.in)
		if err != nil || list == nil {
			return part{all: true}, err
		}
		if p.list, err = x.withinBounds(r, list); err != nil {
			return p, err
		}
	}
	if x.starts != nil {
		v, err := x.starts(r)
		if err != nil || v.Kind() != value.KindString {
			return part{empty: true}, err
		}
		p.text, p.texts = v.Str(), true
		return p, nil
	}
	return x.bounded(r, p)
}

// withinBounds deletes the values of In that a bound on the same property excludes.
func (x *indexing) withinBounds(r *run, list []value.Value) ([]value.Value, error) {
	from, _, err := x.inFrom(r)
	if err != nil {
		return nil, err
	}
	to, _, err := x.inTo(r)
	beyond := func(v value.Value, b *graph.Bound, side int) bool {
		if b == nil {
			return false
		}
		order, known := value.Less(v, b.Value)
		return known == value.True && (order == side || order == 0 && !b.Inclusive)
	}
	return slices.DeleteFunc(list, func(v value.Value) bool { return beyond(v, from, -1) || beyond(v, to, 1) }), err
}

// sortedList returns nil if the value is no list.
func sortedList(r *run, e eval) ([]value.Value, error) {
	v, err := e(r)
	if err != nil || v.Kind() != value.KindList {
		return nil, err
	}
	list := append([]value.Value{}, v.List()...)
	slices.SortFunc(list, value.Compare)
	return list, nil
}

// bounded evaluates both bounds of a range.
func (x *indexing) bounded(r *run, p part) (part, error) {
	var err error
	var low, high bool
	if p.from, low, err = x.from(r); err != nil {
		return p, err
	}
	if p.to, high, err = x.to(r); err != nil {
		return p, err
	}
	p.empty = low || high
	p.all = !x.ranged(p.from) || !x.ranged(p.to)
	return p, nil
}

// ranged reports whether the index sorts values of the bound's kind as < does.
func (x *indexing) ranged(b *graph.Bound) bool {
	if b == nil {
		return true
	}
	switch b.Value.Kind() {
	case value.KindInt, value.KindFloat, value.KindString, value.KindBool,
		value.KindDate, value.KindLocalTime, value.KindTime, value.KindLocalDateTime, value.KindDateTime:
		return true
	}
	return false
}

// bound compiles a bound of a range. A null bound makes the range empty. tighter is 1 if a greater value excludes more, else -1.
func (c *compiler) bound(b *plan.Bound, tighter int) func(r *run) (bound *graph.Bound, empty bool, err error) {
	if b == nil {
		return func(*run) (*graph.Bound, bool, error) { return nil, false, nil }
	}
	e := c.expr(b.Value)
	also := c.bound(b.Also, tighter)
	return func(r *run) (*graph.Bound, bool, error) {
		v, err := e(r)
		if err == nil && b.Also != nil {
			before := r.charges()
			if other, _, err := also(r); err == nil {
				if order, known := value.Less(other.Value, v); known == value.True && (order == tighter || order == 0 && b.Inclusive) {
					return other, false, nil
				}
			} else if !r.recovers(err, before) {
				return nil, false, err
			}
		}
		return &graph.Bound{Value: v, Inclusive: b.Inclusive}, v.IsNull(), err
	}
}

// each seeks every distinct value of the list, if there is one.
func (o *indexScan) each(r *run, index *graph.Index, p part) error {
	if p.list == nil {
		return unlessCutOff(o.walk(r, index, p))
	}
	next := p
	for i, item := range p.list {
		if i > 0 && value.Equivalent(item, p.list[i-1]) {
			continue
		}
		next.equal = append(slices.Clip(p.equal), item)
		next.list = nil
		if err := unlessCutOff(o.walk(r, index, next)); err != nil {
			return err
		}
	}
	return nil
}

// walk passes on what a part of the index contains.
func (o *indexScan) walk(r *run, index *graph.Index, p part) error {
	if (o.shared.narrowers != nil || o.shared.reaching != nil) && !r.graph().Tracked() { // a transaction would conflict over what was only counted
		return o.walkNarrowing(r, index, p)
	}
	descending := o.shared.order == plan.Descending
	if o.shared.relationship {
		cursor := p.relationships(index, descending)
		return o.relationships(r, &cursor)
	}
	cursor := p.nodes(index, descending)
	return o.nodes(r, &cursor)
}

func (p *part) nodes(index *graph.Index, descending bool) graph.NodeCursor {
	switch {
	case p.texts:
		return index.StartsWith(p.equal, p.text, descending)
	case !descending && p.from == nil && p.to == nil:
		return index.Seek(p.equal)
	}
	return index.Range(p.equal, p.from, p.to, descending)
}

func (p *part) relationships(index *graph.Index, descending bool) graph.RelationshipCursor {
	switch {
	case p.texts:
		return index.StartsWithRelationships(p.equal, p.text, descending)
	case !descending && p.from == nil && p.to == nil:
		return index.SeekRelationships(p.equal)
	}
	return index.RangeRelationships(p.equal, p.from, p.to, descending)
}

func (o *indexScan) nodes(r *run, cursor *graph.NodeCursor) error {
	for id, ok := cursor.Next(); ok; id, ok = cursor.Next() {
		if err := o.pass(r, value.Node(id)); err != nil {
			return err
		}
	}
	return nil
}

func (o *indexScan) relationships(r *run, cursor *graph.RelationshipCursor) error {
	for id, ok := cursor.Next(); ok; id, ok = cursor.Next() {
		if err := o.pass(r, value.Relationship(id)); err != nil {
			return err
		}
	}
	return nil
}

func (o *indexScan) pass(r *run, v value.Value) error {
	if err := r.visit(); err != nil {
		return err
	}
	r.row[o.shared.slot] = v
	return r.pass(o.next)
}

// covered visits everything with the label or type, whether it is in the index or not, in ascending order of ids.
func (x *indexing) covered(r *run, visit func(v value.Value) error) error {
	if x.relationship {
		typ, ok := r.typ(x.over)
		if !ok {
			return nil
		}
		cursor := r.graph().RelationshipsOfType(typ)
		for id, ok := cursor.Next(); ok; id, ok = cursor.Next() {
			if err := visit(value.Relationship(id)); err != nil {
				return err
			}
		}
		return nil
	}
	cursor := labelled(r, x.over)
	for id, ok := cursor.Next(); ok; id, ok = cursor.Next() {
		if err := visit(value.Node(id)); err != nil {
			return err
		}
	}
	return nil
}

// storedProperty returns a property of a node or relationship that exists.
func storedProperty(r *run, v value.Value, key int) value.Value {
	k, ok := r.key(key)
	switch {
	case !ok:
		return value.Null
	case v.Kind() == value.KindRelationship:
		return r.graph().RelationshipProperty(v.RelationshipID(), k)
	}
	return r.graph().NodeProperty(v.NodeID(), k)
}

// count returns the number of nodes or relationships with the label or type, whether they are in the index or not.
func (x *indexing) count(r *run) uint64 {
	if x.relationship {
		if typ, ok := r.typ(x.over); ok {
			return r.graph().TypeCount(typ)
		}
	} else if label, ok := r.label(x.over); ok {
		return r.graph().LabelCount(label)
	}
	return 0
}

// lacking passes on what has the label or type but not the property. Since the index itself is also scanned, a
// transaction that reads both has everything that decides the result in its read set.
func (o *indexScan) lacking(r *run, index *graph.Index) error {
	x := o.shared
	if x.count(r) == index.Len() {
		return nil
	}
	return x.covered(r, func(v value.Value) error {
		if !storedProperty(r, v, x.keys[0]).IsNull() {
			return r.step()
		}
		return o.pass(r, v)
	})
}

// everything scans the whole label or type, in the order of ids or in the requested one.
func (o *indexScan) everything(r *run) error {
	x := o.shared
	if x.order == plan.Unordered || x.looseOrder {
		return x.covered(r, func(v value.Value) error { return unlessCutOff(o.pass(r, v)) })
	}
	rows, held, err := x.inOrder(r)
	defer r.release(held)
	if err != nil {
		return err
	}
	for _, row := range rows {
		if err := o.pass(r, row[0]); err != nil {
			return err
		}
	}
	return nil
}

// inOrder collects and sorts what the index would contain. Each row is a node or relationship and its properties.
func (x *indexing) inOrder(r *run) (rows [][]value.Value, held int64, err error) {
	keys := x.keys[len(x.equal):]
	err = x.covered(r, func(v value.Value) error {
		row := append(make([]value.Value, 0, 1+len(keys)), v)
		size := int64(rowOverhead) + weight(v)
		for _, key := range keys {
			p := storedProperty(r, v, key)
			if p.IsNull() && !x.nulls {
				return r.step()
			}
			size += weight(p)
			row = append(row, p)
		}
		rows = append(rows, row)
		held += size
		if err := r.hold(size); err != nil {
			return err
		}
		return r.step()
	})
	slices.SortStableFunc(rows, func(a, b []value.Value) int {
		for i := range keys {
			if c := value.Compare(a[1+i], b[1+i]); c != 0 && x.order == plan.Descending {
				return -c
			} else if c != 0 {
				return c
			}
		}
		return 0
	})
	return rows, held, err
}
