package apoc

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/procedures/algorithm"
	"github.com/hivellm/nexus/graph/value"
)

// weightedBranch is a path with the sum of its weights. serial numbers the paths in the order of their discovery.
type weightedBranch struct {
	*branch
	weight float64
	serial int
}

// heavier orders paths by weight, then by serial. An unknown weight (NaN) is the highest.
func (a weightedBranch) heavier(b weightedBranch) bool {
	return cmp.Or(cmp.Compare(-a.weight, -b.weight), b.serial-a.serial) < 0 // Compare puts NaN first
}

// detour is the lightest of the paths that begin with its first fork relationships, and do not go on with a banned one.
type detour struct {
	weightedBranch
	fork   int
	banned []graph.RelationshipID
}

// lightest finds the lightest paths to a node that repeat no node, by the method of Yen and Lawler. Unlike algorithm.Yen it needs
// no projection: it reads, checks and charges only the relationships that it reaches.
type lightest struct {
	context *fn.Context
	to      graph.NodeID
	steps   []follow
	weight  func(graph.RelationshipID) (float64, error)
	detours algorithm.Heap[detour]
	serial  int
}

func lightestPaths(c *fn.Context, args []value.Value, name, otherwise value.Value, wanted int64, yield func([]value.Value) error) error {
	from, to, steps, err := route(c, args)
	if err != nil || wanted < 1 {
		return err
	}
	key, known := c.Graph.PropertyKey(textOrEmpty(name))
	l := lightest{context: c, to: to, steps: steps, weight: func(id graph.RelationshipID) (float64, error) {
		stored := value.Null
		if known {
			stored = c.Graph.RelationshipProperty(id, key)
		}
		return weightOf(when(stored.IsNull(), otherwise, stored))
	}}
	l.detours.Before = func(a, b detour) bool { return a.heavier(b.weightedBranch) }
	err = l.addDetour(weightedBranch{branch: &branch{node: from}}, nil)
	for err == nil && len(l.detours.Items) > 0 {
		best := l.detours.Pop()
		err = yield([]value.Value{best.path(), value.Float(best.weight)})
		wanted--
		if wanted == 0 {
			break
		}
		if err == nil {
			err = l.divide(best)
		}
	}
	return err
}

// divide splits the other paths of a detour's set by the node at which they leave it, and adds the lightest of each part.
func (l *lightest) divide(d detour) error {
	var steps []*branch
	for at := d.branch; at.before != nil; at = at.before {
		steps = append(steps, at)
	}
	sum := 0.0
	for _, step := range slices.Backward(steps) {
		if depth := step.before.depth; depth >= d.fork {
			banned := append(slices.Clip(when(depth == d.fork, d.banned, nil)), step.via)
			if err := l.addDetour(weightedBranch{branch: step.before, weight: sum}, banned); err != nil {
				return err
			}
		}
		weight, err := l.weight(step.via)
		if err != nil {
			return err
		}
		sum += weight
	}
	return nil
}

// addDetour adds the lightest path that begins with start, and does not go on with a banned relationship.
func (l *lightest) addDetour(start weightedBranch, banned []graph.RelationshipID) error {
	var found weightedBranch
	err := briefly(l.context, func() (err error) {
		found, err = l.search(start, banned)
		return err
	})
	if err != nil || found.branch == nil {
		return err
	}
	if err := l.context.Charge((2+found.depth-start.depth)*branchBytes + 8*len(banned)); err != nil {
		return err
	}
	l.serial++
	found.serial = l.serial
	l.detours.Push(detour{found, start.depth, banned})
	return nil
}

// search is Dijkstra's. Its result has no branch if there is no path.
func (l *lightest) search(start weightedBranch, banned []graph.RelationshipID) (none weightedBranch, err error) {
	c, serial := l.context, 0
	open := algorithm.Heap[weightedBranch]{Items: []weightedBranch{start}, Before: weightedBranch.heavier}
	visited := map[graph.NodeID]bool{}
	for at := start.before; at != nil && err == nil; at = at.before {
		visited[at.node] = true
		err = c.Charge(seenBytes)
	}
	for len(open.Items) > 0 && err == nil {
		b := open.Pop()
		if b.node == l.to {
			return b, nil
		}
		if visited[b.node] {
			err = c.Charge(0)
			continue
		}
		visited[b.node] = true
		err = eachRelationship(c, b.node, l.steps, func(e *graph.Expansion) error {
			if visited[e.Other()] || b.branch == start.branch && slices.Contains(banned, e.Relationship()) {
				return nil
			}
			weight, err := l.weight(e.Relationship())
			if err = cmp.Or(err, c.Charge(2*branchBytes+seenBytes)); err != nil {
				return err
			}
			serial++
			open.Items = value.Append(open.Items, weightedBranch{})[:len(open.Items)] // a long array grows in steps
			open.Push(weightedBranch{&branch{node: e.Other(), via: e.Relationship(), before: b.branch, depth: b.depth + 1}, b.weight + weight, serial})
			return nil
		})
	}
	return none, err
}
