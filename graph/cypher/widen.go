package cypher

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

// widening is by how much a search grows while the condition after it leaves out too many.
const widening = 4

// widen yields the best hits until yield has taken most of them, all if most is 0, and searches deeper while it leaves out too many. find
// returns the best hits down to a depth, the best first, and whether there may be more.
func widen[H any](most, depth int, find func(depth int) ([]H, bool, error), id func(H) uint64, yield func(H) error) error {
	var tested map[uint64]struct{} // looked up only
	for taken := 0; ; depth *= widening {
		hits, more, err := find(depth)
		if err != nil {
			return err
		}
		for _, h := range hits {
			if _, again := tested[id(h)]; again {
				continue
			}
			switch err := yield(h); {
			case errors.Is(err, fn.ErrEnough):
				return nil
			case errors.Is(err, fn.ErrLeftOut):
			case err != nil:
				return err
			default:
				taken++
				if taken == most {
					return nil
				}
			}
		}
		if !more {
			return nil
		}
		if tested == nil {
			tested = make(map[uint64]struct{}, len(hits))
		}
		for _, h := range hits {
			tested[id(h)] = struct{}{}
		}
	}
}

// byVisibleScore returns the best hits as their scores of 32 bits order them, equal ones by id. Rounding makes scores equal that a
// search tells apart, so the hits with the last score are left out if there may be more.
func byVisibleScore(hits []graph.Hit, more bool) []graph.Hit {
	if more && len(hits) > 0 {
		last := float32(hits[len(hits)-1].Score)
		hits = hits[:slices.IndexFunc(hits, func(h graph.Hit) bool { return float32(h.Score) == last })]
	}
	slices.SortFunc(hits, func(a, b graph.Hit) int {
		return cmp.Or(cmp.Compare(float32(b.Score), float32(a.Score)), cmp.Compare(a.ID, b.ID))
	})
	return hits
}
