package plan

import (
	"math"
	"math/bits"
	"strconv"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/bind"
)

// Statistics give every node of a label the same degree. In
//
//	MATCH (:Tag {name: $x})<-[:HAS]-(a)-[:HAS]->(:Tag {name: $y})
//
// both ends are then equally good starts, although one tag may be on 200 000 articles and the other on 20. So if a pattern has
// several nodes that an index finds, probes read their real degrees before each run. If those are far apart they become facts,
// and the run takes the plan that is made with them.

// Degrees matter if the highest is at least minMeasuredDegree, and degreeSpread times the lowest.
const (
	minMeasuredDegree = 128
	degreeSpread      = 4
)

// Degree makes a Probe ask how many relationships of a pattern the nodes of its start have.
type Degree struct {
	Node         *bind.Node
	Relationship *bind.Relationship
	Direction    graph.Direction
}

// DegreeFacts returns the facts of probes with a Degree, whose numbers are the degrees that a run has found; none if they do not
// matter. It rounds the numbers in place, so that few plans serve all runs.
func DegreeFacts(measured []Fact) []Fact {
	lowest := uint64(math.MaxUint64)
	highest := uint64(0)
	for i, f := range measured {
		lowest = min(lowest, f.Number)
		highest = max(highest, f.Number)
		measured[i].Number = 1 + (1<<bits.Len64(f.Number))>>1
	}
	if highest < minMeasuredDegree || highest/degreeSpread < lowest {
		return nil
	}
	return measured
}

// measureDegrees gives the links the degrees that the basis has for their nodes, or adds the probes that find them.
func (m *costModel) measureDegrees() {
	if !m.rules.has(RuleJoinOrder) || len(m.links) < 2 || m.isSmall() {
		return
	}
	keyed := map[*bind.Node][]int{} // with their conditions
	for _, node := range m.pattern.Nodes {
		if node.Bound {
			continue
		}
		if a := m.accessOf(step{node: node}, m.bound); !a.scans && a.rows <= maxSecondStart {
			if conditions := m.probedConditions(m.extend(m.begin(), step{node: node})); conditions != nil {
				keyed[node] = conditions
			}
		}
	}
	type end struct {
		link *link
		side int
		node *bind.Node
	}
	var ends []end
	for i := range m.links {
		l := &m.links[i]
		switch left, right := keyed[l.Left] != nil, keyed[l.Right] != nil; {
		case l.Variable || left == right: // between two known nodes the run decides
		case left:
			ends = append(ends, end{l, 0, l.Left})
		default:
			ends = append(ends, end{l, 1, l.Right})
		}
	}
	if len(keyed) < 2 || len(ends) < 2 || len(m.plan.Probes)+len(ends) > maxProbes {
		return
	}
	for _, e := range ends {
		key := factKey{kind: factDegree, name: strconv.Itoa(e.link.Symbol.Slot), with: strconv.Itoa(e.node.Symbol.Slot)}
		if given := m.stats.keyed(key).number; given > 0 {
			e.link.measured[e.side] = float64(given)
		}
		probe := m.probe(step{node: e.node}, keyed[e.node])
		probe.Candidates = maxSecondStart
		probe.Fact = Fact{Kind: uint8(key.kind), Name: key.name, With: key.with}
		probe.Degree = &Degree{e.node, e.link.Relationship, directionFrom(e.link.Relationship, e.node)}
		m.plan.Probes = append(m.plan.Probes, probe)
	}
}
