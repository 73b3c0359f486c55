package memory

import (
	"slices"

	"github.com/hivellm/nexus/graph"
)

const (
	// neighbourShare is how much a match in the next or previous observation of an episode counts. The one beyond counts half.
	neighbourShare = 0.5
	// neighbourWindow is how many nodes are tried on each side: other calls may have written in between.
	neighbourWindow = 32
)

// addNeighbours lets the best observations pass what they match to those beside them in their episode. In a conversation, an
// answer often lacks the words of its question.
func (r *ranking) addNeighbours(depth int) {
	for _, c := range first(r.candidates, depth) {
		if c.form != asNode || c.Episode == "" || c.worded == (cover{}) {
			continue
		}
		for _, direction := range []int{-1, 1} {
			share := float32(neighbourShare)
			for distance := 1; distance <= neighbourWindow && share >= neighbourShare/2 && r.step(); distance++ {
				id, found := r.observationBeside(graph.NodeID(c.id), direction*distance)
				if !found || r.text(id, "episode") != c.Episode {
					continue
				}
				if neighbour := r.consider(r.factAt(id)); neighbour != nil {
					neighbour.beside.raise(&c.worded, share)
				}
				share /= 2
			}
		}
	}
}

// observationBeside returns the node that was created some steps after an observation, if it is one too. In a scope, only the
// scope's own observations count as steps.
func (v *view) observationBeside(id graph.NodeID, steps int) (graph.NodeID, bool) {
	if v.scope == "" {
		other := int64(id) + int64(steps)
		return graph.NodeID(other), other >= 0 && v.is(graph.NodeID(other), labelFact)
	}
	ids := v.scopeNodes(labelFact)
	at, _ := slices.BinarySearch(ids, id)
	if at += steps; at < 0 || at >= len(ids) {
		return 0, false
	}
	return ids[at], true
}
