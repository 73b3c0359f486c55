package plan

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/bind"
)

// SkipWorse is the shortcut that spares a TopK the nodes of a label scan that it would drop: it compares a column of their
// property Key, the first of ORDER BY, with the last row that the TopK has kept.
type SkipWorse struct {
	Scan       *LabelScan
	Key        string
	Descending bool
}

func (o *SkipWorse) line() string { return "SkipWorse " + name(o.Scan.Node.Symbol) + "." + o.Key }

// minSkipped is the number of nodes from which the shortcut pays.
const minSkipped = 4096

// skipWorse adds the shortcut to a pipeline that begins with a label scan, and is about to be sorted by a property of its nodes.
func (p *planner) skipWorse(ops Pipeline, first bind.SortKey) Pipeline {
	if len(ops) == 0 || !p.mayShortcut(RuleColumns) {
		return ops
	}
	scan, ok := ops[0].(*LabelScan)
	if !ok || slices.ContainsFunc(ops, reorders) {
		return ops
	}
	of := p.origin(first.Expr, ops)
	if of.symbol != scan.Node.Symbol || p.stats.label(scan.Label) < minSkipped {
		return ops
	}
	return slices.Insert(ops, 0, Op(&SkipWorse{scan, of.key, first.Descending}))
}
