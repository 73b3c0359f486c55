package trail

import (
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
)

// Selection asks for the shortest paths of a route from a node, for each node at which they end.
type Selection struct {
	Route *Route
	From  graph.NodeID
	// Count is the number of paths or, with Groups, of different lengths.
	Count  int64
	Groups bool
	// Offer is called with each path, which counts if it is accepted.
	Offer func(path []Move) (accepted bool, err error)
	// Targets returns all nodes at which a path can end, if they are few. It is called once the search has reached Patience
	// states; the paths to few nodes are then searched from both ends.
	Targets  func() (nodes []graph.NodeID, few bool, err error)
	Patience int
}

// partition is the selection for one end node.
type partition struct {
	*Selection
	to graph.NodeID
	// found counts what was accepted, and last is the length of the last of it.
	found int64
	last  int
	// offered is the length up to which all paths were offered.
	offered int
}

// errEnough ends the listing of paths.
var errEnough = errors.New("enough paths")

func unlessEnough(err error) error {
	if errors.Is(err, errEnough) {
		return nil
	}
	return err
}

// wants reports whether a path of a length would be selected.
func (p *partition) wants(length int) bool { return p.found < p.Count || p.Groups && length == p.last }

func (p *partition) offer(path []Move) error {
	accepted, err := p.Offer(path)
	if !accepted || err != nil {
		return err
	}
	length := lengthOf(path)
	if !p.Groups || p.found == 0 || length > p.last {
		p.found++
	}
	p.last = length
	if !p.wants(length) {
		return errEnough
	}
	return nil
}

// sweep is a selection in progress.
type sweep struct {
	*Selection
	*frontier
	reached map[graph.NodeID]*partition
	// order holds the partitions as they were reached.
	order []*partition
}

// Run offers the paths.
func (s *Selection) Run() error {
	w := &sweep{Selection: s, frontier: s.Route.frontier(false, taken{}), reached: map[graph.NodeID]*partition{}}
	defer w.close()
	if err := w.shortestPaths(); err != nil {
		return err
	}
	open := slices.DeleteFunc(w.order, func(p *partition) bool { return !p.open() })
	if len(open) > 1 {
		if done, err := w.offerRemaining(); done {
			return err
		}
	}
	for _, p := range open {
		if err := unlessEnough(p.longer()); err != nil {
			return err
		}
	}
	return nil
}

// shortestPaths offers, for each end, the paths among the shortest walks to it.
func (w *sweep) shortestPaths() error {
	start := &mark{state: state{node: w.From}}
	if err := w.arrive(start); err != nil {
		return err
	}
	for asked := false; w.radius < w.Route.longest; {
		if !asked && len(w.marks) >= w.Patience {
			asked = true
			if targets, few, err := w.Targets(); err != nil {
				return err
			} else if few {
				return w.connectAll(targets)
			}
		}
		var err error
		if w.radius == 0 {
			err = w.leave(start.state, nil)
		} else {
			err = w.grow()
		}
		if err != nil || w.radius > w.Route.longest {
			return err
		}
		for _, m := range w.layer() {
			if err := w.arrive(m); err != nil {
				return err
			}
		}
	}
	return nil
}

// arrive offers the paths to a mark, if they can end there and no shorter walk has.
func (w *sweep) arrive(m *mark) error {
	p := w.reached[m.node]
	if p != nil && (p.offered < m.distance || !p.wants(m.distance)) {
		return nil
	}
	if ok, err := w.Route.complete(m.state); !ok || err != nil {
		return err
	}
	if p == nil {
		p = w.partition(m.node)
	}
	p.offered = m.distance
	return unlessEnough(w.walks(m, w.Route.newTaken(w.From), p.offer))
}

func (w *sweep) partition(to graph.NodeID) *partition {
	p := &partition{Selection: w.Selection, to: to}
	w.reached[to] = p
	w.order = append(w.order, p)
	return p
}

func (w *sweep) connectAll(targets []graph.NodeID) (err error) {
	for _, to := range targets {
		if w.reached[to] != nil {
			continue
		}
		p := w.partition(to)
		if p.offered, err = w.Route.connect(&branch{}, w.From, to, w.Route.newTaken(w.From), p.offer); unlessEnough(err) != nil {
			return err
		}
	}
	return nil
}
