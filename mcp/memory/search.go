package memory

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/fulltext"
)

const (
	// searchDepth is how many facts a search for entities ranks.
	searchDepth = 200
	// maxPartial bounds the entities that match only a part of a search.
	maxPartial = 10
	// onlySimilar keeps an agent from taking those for what it looked for.
	onlySimilar = "no entity has all these words; these come nearest"
)

// Search returns a page of entities, the best first: those that contain the text, as in the public memory server, and those
// that have all its words. Where there are none, or with an embedding, the best partial matches count too.
func (m Memory) Search(text string, embedding []float32, paging Paging) (Page, error) {
	return m.page(paging, func(p *pager) {
		part := fulltext.Fold(text)
		var containing, best, others []*entity
		contains := map[*entity]bool{}
		for id := range p.nodes(labelEntity) {
			if e := p.entity(id); !e.mentioned && p.contains(e, part) {
				containing = append(containing, e)
				contains[e] = true
			}
		}
		r := p.rank(inquiry{text: text, embedding: embedding, when: moment(p.now)}, searchDepth)
		p.relevance = func(f *fact) float32 {
			c, _ := r.match(f.sentence())
			if f.object == nil && strings.Contains(fulltext.Fold(f.text), part) {
				return 1 + r.score(&c)
			}
			return r.score(&c)
		}
		complete := func(e *match) bool { return len(r.terms) > 0 && slices.Min(e.own[:len(r.terms)]) >= guessedWeight }
		loose := embedding != nil || len(containing) == 0 && !slices.ContainsFunc(r.subjects(false), complete)
		if loose && embedding == nil {
			if !slices.ContainsFunc(r.candidates, r.comesClose) {
				return
			}
			p.Note = onlySimilar
			p.room -= len(`,"note":""` + onlySimilar)
		}
		exact := 0
		for _, e := range r.subjects(loose) {
			switch {
			case slices.ContainsFunc(e.names(), func(name string) bool { return sameSpelling(name, text) }):
				best = slices.Insert(best, 0, e.entity)
				exact++
			case e.mayAnswerTo(text):
				best = slices.Insert(best, exact, e.entity)
			case contains[e.entity] || loose && len(best) < maxPartial && e.score >= leastShare*r.candidates[0].score:
				best = append(best, e.entity)
			case complete(e):
				others = append(others, e.entity)
			}
		}
		p.addAll(slices.Concat(best, containing, others))
	})
}

// comesClose reports whether a fact has a meaningful word of the question, or one close to it.
func (r *ranking) comesClose(c *candidate) bool {
	for i, t := range r.terms {
		if c.own[i] >= closeWeight && !stopWords[t.word] {
			return true
		}
	}
	return false
}

// contains reports whether a folded text is a part of an entity's names, type or current observations.
func (v *view) contains(e *entity, part string) bool {
	has := func(text string) bool { return v.step() && strings.Contains(fulltext.Fold(text), part) }
	if has(e.kind) || slices.ContainsFunc(e.names(), has) || slices.ContainsFunc(textsOf(v.property(e.id, "observations")), has) {
		return true
	}
	for x := range v.links(e, graph.Incoming) {
		if id := x.Other(); v.is(id, labelFact) && has(v.text(id, "text")) && v.observation(e, id).has(v.now) {
			return true
		}
	}
	return false
}

// match is an entity with the score of its best fact, and with what its names and observations cover.
type match struct {
	*entity
	score float32
	own   cover
}

// subjects returns the entities of the facts that match by themselves, the best first; with relations, also both ends of
// those that match.
func (r *ranking) subjects(relations bool) (list []*match) {
	found := map[*entity]*match{}
	for _, c := range r.candidates {
		for _, e := range c.ends() {
			own := &c.own
			if c.object != nil {
				own = &r.standing(e).own
			}
			if *own == (cover{}) && c.meaning == 0 && (!relations || c.own == cover{}) {
				continue
			}
			if found[e] == nil {
				found[e] = &match{entity: e, score: c.score}
				list = append(list, found[e])
			}
			found[e].own.raise(own, 1)
		}
	}
	return list
}
