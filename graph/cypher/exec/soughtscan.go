package exec

import (
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
	"github.com/hivellm/nexus/graph/value"
)

// soughtScan is a label scan with a condition that an index could answer. In a transaction it passes on only what an index
// would find, so that other nodes with the label are not part of what the transaction has read.
type soughtScan struct {
	scan
	label  int
	sought *indexing
}

func (o *soughtScan) push(r *run) error {
	if !r.graph().Tracked() {
		return o.scan.push(r)
	}
	span, ok := o.sought.span(r)
	if !ok {
		return o.scan.push(r)
	}
	r.hit()
	label, known := r.label(o.label)
	key, used := r.key(o.sought.keys[0])
	if !known || !used { // this was recorded
		return nil
	}
	g := r.graph().Look(label, key, span)
	// a version is not written while it is scanned
	cursor := g.NodesWithLabel(label)
	nodes := graph.NewNodeReader(g)
	for id, ok := cursor.Next(); ok; id, ok = cursor.Next() {
		if err := r.visit(); err != nil {
			return err
		}
		if !span.Has(nodes.Property(id, key)) {
			continue
		}
		r.row[o.slot] = value.Node(id)
		if err := r.pass(o.next); err != nil {
			return err
		}
	}
	return nil
}

// span returns the values that meet the conditions on a single property. It returns false for any other condition, and for one that
// cannot be evaluated before there is a node.
func (x *indexing) span(r *run) (graph.Span, bool) {
	var buffer [1]value.Value
	switch p, err := x.part(r, buffer[:0]); {
	case err != nil || p.all || x.in != nil:
		return graph.Span{}, false
	case p.empty:
		return graph.Span{}, true
	case len(p.equal) == 1:
		return graph.SpanOf(p.equal[0]), true
	case p.texts:
		return graph.SpanStartingWith(p.text), true
	default:
		return graph.SpanBetween(p.from, p.to), true
	}
}

// seekIfComplete is a plan.IndexScan with IfComplete. A transaction reads all nodes with the first value, in the index or not,
// since one can become a match without entering the part that is scanned.
func (c *compiler) seekIfComplete(o *plan.IndexScan) stage {
	sought := &plan.IndexScan{Node: o.Node, Over: o.Over, Keys: o.Keys[:1], Equal: o.Equal[:1]}
	whole := c.indexing(o)
	first := c.indexing(sought)
	scan := c.labelScan(&plan.LabelScan{Node: o.Node, Label: o.Over, Sought: sought})
	return func(next operator, p *pipe) operator {
		seek := &indexScan{through{next}, whole}
		return &pushFunc{through{next}, func(r *run) error {
			index, found := whole.find(r)
			leading, err := first.part(r, nil)
			if err != nil {
				return err
			}
			label, _ := r.label(whole.over)
			if !found || leading.all || index.Len() != r.graph().Untracked().LabelCount(label) {
				return scan(tailFunc(func(r *run) error { return unlessCutOff(next.push(r)) }), p).push(r)
			}
			if key, _ := r.key(whole.keys[0]); r.graph().Tracked() {
				for _, v := range leading.equal {
					r.graph().Look(label, key, graph.SpanOf(v))
					index.Seek([]value.Value{v})
				}
			}
			return seek.push(r)
		}}
	}
}
