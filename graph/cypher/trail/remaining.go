package trail

import (
	"cmp"
	"errors"
	"slices"
)

// listingSlack is how many times the moves of the search for the shortest walks may be spent on listing all paths.
const listingSlack = 3

// errTooMany ends a listing that has used its moves.
var errTooMany = errors.New("too many paths to list")

// offerRemaining lists all paths from the start, and offers those that are still wanted. Where paths are few, as in a tree, that
// costs much less than a search for each end. It returns false, and has offered nothing, if they are many.
func (w *sweep) offerRemaining() (bool, error) {
	memory := account{graph: w.Route.graph}
	defer memory.close()
	paths, err := w.listWanted(&memory, listingSlack*w.moves)
	if errors.Is(err, errTooMany) {
		return false, nil
	}
	slices.SortStableFunc(paths, func(a, b listed) int { return cmp.Compare(a.length, b.length) })
	for i := 0; i < len(paths) && err == nil; i++ {
		if p := w.reached[paths[i].To()]; p.wants(paths[i].length) {
			err = unlessEnough(p.offer(paths[i].path()))
		}
	}
	return true, err
}

// listed is a path, as its last move and the path before that.
type listed struct {
	Move
	before *listed
	length int
}

func (l *listed) path() (moves []Move) {
	for ; l.before != nil; l = l.before {
		moves = append(moves, l.Move)
	}
	slices.Reverse(moves)
	return moves
}

// listWanted returns the paths that are longer than those which their end was offered. It goes depth first.
func (w *sweep) listWanted(memory *account, moves int) (paths []listed, err error) {
	used := w.Route.newTaken(w.From)
	at := &listed{Move: Move{to: state{node: w.From}}}
	var waiting []*listed
	for {
		err := w.Route.successors(at.to, func(m Move) error {
			moves--
			if moves < 0 {
				return errTooMany
			}
			length := at.length + len(m.Over)
			if length > w.Route.longest || used.blocks(m) {
				return nil
			}
			waiting = append(waiting, &listed{Move{slices.Clone(m.Over), m.to}, at, length})
			return memory.spend(markBytes + m.bytes())
		})
		if err != nil || len(waiting) == 0 {
			return paths, err
		}
		next := waiting[len(waiting)-1]
		for ; at != next.before; at = at.before {
			used.remove(at.Move)
		}
		at = next
		waiting = waiting[:len(waiting)-1]
		used.add(at.Move)
		if p := w.reached[at.To()]; p == nil || !p.open() || at.length <= p.offered {
			continue
		}
		if complete, err := w.Route.complete(at.to); err != nil {
			return nil, err
		} else if complete {
			paths = append(paths, *at)
		}
	}
}
