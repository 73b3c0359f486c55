package memory

import "github.com/hivellm/nexus/graph"

const (
	// neighbourShare is how much a match in the next or previous observation of an episode counts. The one beyond counts half.
	neighbourShare = 0.5
	// neighbourWindow is how many node ids are tried on each side: other calls may have written in between.
	neighbourWindow = 32
)

// addNeighbours lets the best observations pass what they match to those beside them in their episode. In a conversation, an
// answer often lacks the words of its question.
func (r *ranking) addNeighbours(depth int) {
	for _, c := range first(r.candidates, depth) {
		if c.form != asNode || c.Episode == "" || c.worded == (cover{}) {
			continue
		}
		for _, direction := range []int64{-1, 1} {
			share := float32(neighbourShare)
			for distance := int64(1); distance <= neighbourWindow && share >= neighbourShare/2 && r.step(); distance++ {
				id := int64(c.id) + direction*distance
				if id < 0 || !r.is(graph.NodeID(id), labelFact) || r.text(graph.NodeID(id), "episode") != c.Episode {
					continue
				}
				if neighbour := r.consider(r.factAt(graph.NodeID(id))); neighbour != nil {
					neighbour.beside.raise(&c.worded, share)
				}
				share /= 2
			}
		}
	}
}
