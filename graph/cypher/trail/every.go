package trail

import (
	"slices"

	"github.com/hivellm/nexus/graph"
)

// Every visits all paths from a node, depth first. A path is valid only during the call.
func (r *Route) Every(from graph.NodeID, visit func(path []Move) error) error {
	type pending struct {
		Move
		depth, length int // of the path before the move
	}
	memory := account{graph: r.graph}
	defer memory.close()
	var stack []pending
	var path []Move
	at := state{node: from}
	length := 0
	used := r.newTaken(from)
	push := func(m Move) error {
		if used.blocks(m) || length+len(m.Over) > r.longest {
			return nil
		}
		stack = append(stack, pending{Move{slices.Clone(m.Over), m.to}, len(path), length})
		return memory.spend(m.bytes())
	}
	for {
		complete, err := r.complete(at)
		if complete {
			err = visit(path)
		}
		if err == nil && length < r.longest {
			err = r.successors(at, push)
		}
		if err != nil || len(stack) == 0 {
			return err
		}
		next := stack[len(stack)-1]
		freed := int64(0)
		for _, m := range path[next.depth:] {
			used.remove(m)
			freed += m.bytes()
		}
		used.add(next.Move)
		stack = stack[:len(stack)-1]
		path = append(path[:next.depth], next.Move)
		at = next.to
		length = next.length + len(next.Over)
		if err := memory.spend(-freed); err != nil {
			return err
		}
	}
}
