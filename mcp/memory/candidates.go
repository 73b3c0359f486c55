package memory

import (
	"cmp"
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph"
)

// widen repeats a search with more hits while most of them are of another time.
func widen(depth int, search func(limit int) (hits, held int)) {
	for limit := depth; ; limit *= 8 {
		if hits, held := search(min(limit, maxDepth)); hits < limit || 2*held >= depth {
			return
		}
	}
}

func (r *ranking) byWords(depth int) {
	var anywhere, inNames string
	for i := range r.terms {
		t := &r.terms[i]
		anywhere, inNames = anywhere+t.query(r.index, len(wordFields)), inNames+t.query(r.index, nameFields)
	}
	for _, id := range r.find(inNames, maxNamed) {
		r.take(id)
	}
	widen(depth, func(limit int) (hits, held int) {
		for _, id := range r.find(anywhere, limit) {
			hits++
			if r.take(id) != nil {
				held++
			}
		}
		r.crowdedOut = hits == maxDepth && 2*held < depth
		return hits, held
	})
	r.byWordsOfDate(anywhere, depth)
}

// byMeaning adds the nearest by their embeddings. Models differ in how similar unrelated texts are, so a hit counts by its
// place between the worst and the best one.
func (r *ranking) byMeaning(embedding []float32, depth int) {
	const unrelated = 0.5 // the score of vectors at a right angle
	var found []*candidate
	var scores []float64
	widen(depth, func(limit int) (hits, held int) {
		found, scores = nil, nil
		for _, hit := range r.nearest(embedding, limit) {
			hits, r.compared = hits+1, true
			if hit.Score <= unrelated {
				break
			}
			if c := r.take(graph.NodeID(hit.ID)); c != nil {
				found = append(found, c)
				scores = append(scores, hit.Score)
			}
		}
		return hits, len(found)
	})
	for i, c := range found {
		floor := min(scores[len(scores)-1], scores[0]-0.05)
		c.meaning = float32((scores[i] - floor) / (scores[0] - floor))
		for _, e := range c.ends() {
			s := r.standing(e)
			s.meaning = max(s.meaning, c.meaning)
		}
	}
}

// byTypes adds relations whose type matches.
func (r *ranking) byTypes(depth int) {
	types := slices.SortedFunc(maps.Keys(r.types), func(a, b graph.Type) int {
		return cmp.Or(cmp.Compare(r.score(r.types[b]), r.score(r.types[a])), cmp.Compare(r.g.TypeName(a), r.g.TypeName(b)))
	})
	for _, t := range first(types, maxExpanded) {
		scanned, held := 0, 0
		for id := range r.relationshipsOf(t) {
			scanned++
			if scanned > maxScanned || held == depth {
				break
			}
			if r.consider(r.relation(id)) != nil {
				held++
			}
		}
	}
}

// bySource adds the facts that no word may find: those of the question's date, and the latest ones that pass the filter.
func (r *ranking) bySource(depth int) {
	facts := r.ofDate
	if r.filter != (Filter{}) {
		limit := max(depth, maxUnworded)
		if r.crowdedOut {
			limit = maxDepth
		}
		facts = slices.Concat(facts, r.latest(r.filter, r.when, limit))
	}
	for _, f := range facts {
		r.consider(f)
	}
}

// take considers what a node of an index stands for.
func (r *ranking) take(id graph.NodeID) *candidate {
	e := r.entity(id)
	if e == nil {
		return r.consider(r.factAt(id))
	}
	r.takeItems(e)
	return r.consider(&fact{form: asEntity, subject: e, text: cmp.Or(e.kind, "known by name"), properties: brief(r.extras(e))})
}

// takeItems considers the observations in an entity's list that match, and its newest ones.
func (r *ranking) takeItems(e *entity) {
	if s := r.standing(e); !s.listed {
		s.listed = true
		items := r.items(e)
		for i, f := range items {
			if c, _ := r.match(f.text); r.step() && (c != (cover{}) || len(items)-i <= maxBeside) {
				r.consider(f)
			}
		}
	}
}

// expandBest reads the facts of the best candidates' entities.
func (r *ranking) expandBest(depth int) {
	left := maxExpanded
	for _, c := range first(r.candidates, depth) {
		for _, e := range c.ends() {
			if s := r.standing(e); !s.expanded && left > 0 && c.score >= r.candidates[0].score/2 {
				s.expanded = true
				left--
				r.expand(e, depth)
			}
		}
	}
}

// expand considers an entity's relations whose type or other end matches, and some more of its facts.
func (r *ranking) expand(e *entity, depth int) {
	r.takeItems(e)
	scanned := 0
	ofType := 4 * depth
	beside := maxBeside + depth - minDepth
	for x := range r.links(e, graph.Both) {
		scanned++
		if scanned > maxScanned {
			return
		}
		room := &beside
		if r.types[x.Type()] != nil {
			room = &ofType
		}
		if (*room > 0 || r.standings[r.entities[x.Other()]] != nil) && r.consider(r.linked(e, x)) != nil {
			*room--
		}
	}
}
