package cypher

import (
	"errors"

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
				if taken++; taken == most {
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
