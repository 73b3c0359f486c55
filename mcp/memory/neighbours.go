package memory

import (
	"iter"
	"slices"

	"github.com/hivellm/nexus/graph"
)

const (
	// neighbourShare is how much a match in the next or previous observation of an episode counts. The one beyond counts half.
	neighbourShare = 0.5
	maxNeighbours  = 2
	// replyShare is the same for a reply, outside of the questions that it answers.
	replyShare = 0.6
	// neighbourWindow is how many nodes are tried on each side: other calls may have written in between.
	neighbourWindow = 32
)

// addNeighbours lets the best observations pass what they match to those beside them in their episode. In a conversation, an
// answer often lacks the words of its question.
func (r *ranking) addNeighbours(depth int) {
	for _, c := range slices.Concat(first(r.candidates, depth), first(r.filtered, depth)) {
		if c.form == asNode && (c.worded != (cover{}) || c.turn != "" && c.meaning > 0) {
			r.passOn(c, true)
			r.passOn(c, false)
		}
	}
}

// passOn shares the matches of an observation with its neighbours on one side. A reply counts as if it had the words of the question
// that it answers. A terse reply to something else gets nothing: that "No" would be read as the answer.
func (r *ranking) passOn(c *candidate, before bool) {
	asked, _ := r.match(questionsIn(c.text))
	for i := range asked {
		asked[i] = min(asked[i], c.worded[i])
	}
	asks := asked != cover{}
	neighbours := r.neighboursOf(c.fact, before)
	for i, f := range neighbours {
		reply := !before && (c.turn != "" || asks && i == 0) && answers(c.fact, neighbours[:i+1])
		if !reply && (i >= maxNeighbours || f.terse() && (c.turn == "" && asks || len(r.conversations().answeredBy(f)) > 0)) {
			continue
		}
		switch n := r.consider(f); {
		case n == nil:
		case reply:
			n.beside.raise(&c.worded, replyShare)
			n.beside.raise(&asked, 1)
			n.replies = true
			n.besideMeaning = max(n.besideMeaning, replyShare*c.meaning)
		default:
			n.beside.raise(&c.worded, neighbourShare/float32(i+1))
		}
	}
}

// neighboursOf returns the observations before or after one in its conversation or episode, the nearest first.
func (v *view) neighboursOf(f *fact, before bool) (list []*fact) {
	if f.turn != "" {
		return v.conversations().turnsBeside(f, before, maxExchange)
	}
	if f.Episode == "" {
		return nil
	}
	tried := 0
	for id := range v.nodesBeside(f, before) {
		if v.text(id, "episode") == f.Episode {
			if other := v.factAt(id); other != nil && other.turn == "" {
				list = append(list, other)
			}
		}
		tried++
		if tried == neighbourWindow || len(list) == maxNeighbours {
			break
		}
	}
	return list
}

// nodesBeside returns observations that were created before or after one, the nearest first; with an index, those of its episode.
func (v *view) nodesBeside(f *fact, before bool) iter.Seq[graph.NodeID] {
	low, high := termsOf(f.Episode)
	direction := 1
	if before {
		direction, high.ID = -1, f.id
	} else {
		low.ID = f.id + 1
	}
	return func(yield func(graph.NodeID) bool) {
		if x := v.observationSources(); x != nil {
			x.between("episode", low, high, before)(func(t graph.Term) bool { return yield(graph.NodeID(t.ID)) })
			return
		}
		for distance := 1; distance <= neighbourWindow && v.step(); distance++ {
			if id, found := v.observationBeside(graph.NodeID(f.id), direction*distance); found && !yield(id) {
				return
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
	at += steps
	if at < 0 || at >= len(ids) {
		return 0, false
	}
	return ids[at], true
}
