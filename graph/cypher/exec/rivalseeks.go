package exec

import (
	"math"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/plan"
)

// rivalSeeks takes, for each row, the seek whose index is the most selective by then. All give their entities in the order of ids.
func (c *compiler) rivalSeeks(o *plan.IndexScan) stage {
	seeks := []*indexing{c.indexing(o)}
	for _, rival := range o.Rivals {
		seeks = append(seeks, c.indexing(rival))
	}
	return func(next operator, _ *pipe) operator {
		return &pushFunc{through{next}, func(r *run) error {
			best := indexScan{through{next}, seeks[0]}
			least := math.Inf(1)
			for _, seek := range seeks {
				if index, ok := seek.find(r); ok && entriesPerValue(index) < least {
					best.shared, least = seek, entriesPerValue(index)
				}
			}
			return best.push(r)
		}}
	}
}

// entriesPerValue ranks the indexes that can answer a seek. A unique one comes first.
func entriesPerValue(x *graph.Index) float64 {
	if x.IsUnique() {
		return -1
	}
	return float64(x.Len()) / float64(max(1, x.DistinctEstimate()))
}
