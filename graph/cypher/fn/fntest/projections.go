package fntest

import (
	"maps"

	"github.com/hivellm/nexus/graph/cypher/fn"
)

// Projections implements fn.Projections without limits, for statements that run once and one at a time.
type Projections map[string]fn.Projection

// Use implements fn.Projections.
func (p Projections) Use(name string) fn.Projection { return p[name] }

// All implements fn.Projections.
func (p Projections) All() map[string]fn.Projection { return maps.Clone(p) }

// Update implements fn.Projections.
func (p Projections) Update(name string, change func(fn.Projection) (fn.Projection, error)) error {
	next, err := change(p[name])
	if err == nil {
		p[name] = next
		if next == nil {
			delete(p, name)
		}
	}
	return err
}

// Restart implements fn.Projections.
func (Projections) Restart() {}
