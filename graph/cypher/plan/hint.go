package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// obeyHints starts the pattern where its hints say, and warns of those that it cannot follow.
func (o *ordering) obeyHints() {
	for _, h := range o.pattern.Hints {
		if reason := o.obey(h); reason != "" {
			o.plan.Warnings.Add(bind.Warning{Code: "HINT_NOT_FOLLOWED", Title: "The plan does not follow a hint", Description: ast.String(h) + ": " + reason})
		}
	}
}

// obey follows a hint, or returns why not.
func (o *ordering) obey(h *ast.Hint) (reason string) {
	if h.Kind == ast.HintJoin {
		return "patterns are joined on a node by following relationships, never by a hash join"
	}
	x, ok := o.hinted(h)
	if !ok {
		return "the pattern cannot start at this variable with this label or type"
	}
	op := o.hintedAccess(h, x)
	if op == nil {
		return "no such index is online that answers a condition of the MATCH"
	}
	// A second start is combined with each row of the first, which is bearable for equal values only.
	if scan, ok := op.(*IndexScan); o.pattern.Selector == nil && (!ok || len(scan.Equal) == 0) {
		o.expandAll()
	}
	switch {
	case o.known[x.symbol]:
		return "the variable is reached from an earlier start"
	case x.node != nil:
		o.startAt(x.node, op)
	default:
		o.startAtRelationship(x.relationship, op)
	}
	return ""
}

// hinted finds the node or relationship of a hint.
func (o *ordering) hinted(h *ast.Hint) (indexed, bool) {
	symbol, nodes := o.query.Refs[h.Variables[0]], o.pattern.Nodes
	if o.pattern.Selector != nil {
		left, right := ends(o.pattern)
		nodes = []*bind.Node{left, right}
	}
	for _, node := range nodes {
		if node.Symbol == symbol {
			return ofNode(node), slices.Contains(labels(node), h.Over.Text)
		}
	}
	for _, r := range o.pattern.Relationships {
		if r.Symbol == symbol && !r.Bound && !r.Variable && r.Body == nil && r.Shortest == ast.ShortestNone {
			return ofRelationship(r), slices.Equal(typeNames(r), []string{h.Over.Text})
		}
	}
	return indexed{}, false
}

// hintedAccess returns the operator that a hint asks for, or nil.
func (o *ordering) hintedAccess(h *ast.Hint, x indexed) Op {
	switch {
	case h.Kind == ast.HintScan && x.node != nil:
		return &LabelScan{Node: x.node, Label: h.Over.Text, Hinted: true}
	case h.Kind == ast.HintScan:
		return &TypeScan{Relationship: x.relationship, Types: []string{h.Over.Text}, Hinted: true}
	}
	for _, d := range o.stats.indexes(x.entity(), h.Over.Text) {
		same := slices.EqualFunc(d.Properties, h.Properties, func(key string, name ast.Name) bool { return key == name.Text })
		if !same || h.Index != nil && h.Index.String() != d.Kind.String() {
			continue
		}
		if op, _ := o.use(x, d); op != nil && (h.Kind != ast.HintSeek || !scansWhole(op)) {
			return op
		}
	}
	return nil
}
