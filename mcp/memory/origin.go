package memory

import (
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// propertyEpisodes marks an entity that exists only because episodes spoke of it. It lists those that described the entity, or named it without a
// fact; "" stands for any other source. The entity is forgotten with the last of those episodes and of its facts.
const propertyEpisodes = "memory_episodes"

// noteEpisode maintains propertyEpisodes for the entities of a lesson.
func (l *learner) noteEpisode(listed []Entity) {
	type naming struct {
		*entity
		name string
	}
	withFacts := map[naming]bool{}
	for _, e := range l.news {
		withFacts[naming{e.claim.like.subject, e.names[0]}], withFacts[naming{e.claim.like.object, e.names[1]}] = true, true
	}
	for _, f := range l.added {
		if f.turn != "" {
			withFacts[naming{f.subject, f.statements()[0].names[0]}] = true
		}
	}
	for _, r := range l.touched {
		if r.fresh && l.source.Episode != "" {
			r.set[propertyEpisodes] = listOf(nil)
		}
	}
	for i, given := range listed {
		if e := l.listed[i]; !withFacts[naming{e, e.otherName(given.Name)}] || l.record(e).isDescribed() {
			l.namedIn(e, given.Name, l.source.Episode)
		}
	}
}

// isDescribed reports whether the plan gives an entity a type, an alias or an embedding. Those outlast the facts that come with them.
func (r *record) isDescribed() bool {
	return r.typed || len(r.newAliases) > 0 || !r.set["embedding"].IsNull()
}

// episodesOf returns an entity's propertyEpisodes with the plan's changes. An entity without it has another source.
func (p *plan) episodesOf(e *entity) []string {
	stored := p.planned(e, propertyEpisodes)
	if stored.IsNull() {
		return []string{""}
	}
	return union(textsOf(stored), p.record(e).newEpisodes)
}

// setEpisodes replaces the propertyEpisodes of an entity that the plan guards as a whole.
func (p *plan) setEpisodes(e *entity, episodes []string) {
	p.record(e).set[propertyEpisodes] = listOf(episodes)
	if slices.Equal(episodes, []string{""}) {
		p.record(e).set[propertyEpisodes] = value.Null
	}
}

// namedIn records that an episode has used a name of an entity.
func (p *plan) namedIn(e *entity, name, episode string) {
	r := p.record(e)
	episodes := p.episodesOf(e)
	if !p.planned(e, propertyMerged).IsNull() {
		list := p.membersOf(e)
		m := list.of(e.otherName(name))
		m.Episodes = union(m.Episodes, []string{fingerprint(episode)})
		p.setMembers(e, list)
	} else if p.planned(e, propertyEpisodes).IsNull() {
		return
	}
	switch {
	case slices.Contains(episodes, episode):
	case e.fresh || r.whole:
		p.setEpisodes(e, append(episodes, episode))
	default:
		r.newEpisodes = []string{episode}
	}
}

// forgetOrigins removes the episode from propertyEpisodes, and erases the entities of which nothing is left.
func (f *forgetting) forgetOrigins() {
	lost := map[*entity]bool{}
	gains := map[*entity]bool{}
	for _, erased := range f.erased {
		lost[erased.subject], lost[erased.object] = true, true
	}
	for _, added := range f.added {
		gains[added.subject], gains[added.object] = true, true
	}
	for id := range f.nodes(labelEntity) {
		stored := f.property(id, propertyEpisodes)
		if stored.IsNull() {
			continue
		}
		e := f.entity(id)
		episodes := textsOf(stored)
		others := without(episodes, f.Episode)
		switch named := len(others) < len(episodes); {
		case len(others) == 0 && (named || lost[e]) && !gains[e] && f.isEmpty(e):
			f.record(e).whole = true
			f.forgetEntity(e)
		case named:
			f.record(e).whole = true
			f.setEpisodes(e, others)
			f.setMembers(e, f.membersOf(e))
		}
	}
}

// isEmpty reports whether an entity has no facts or fields besides those that the plan erases. An application's additions do not count.
func (p *plan) isEmpty(e *entity) bool {
	for x := range p.links(e, graph.Both) {
		if f := p.linked(e, x); f != nil && !f.added.external && !p.gone[f.key()] {
			return false
		}
	}
	return len(p.items(e)) == 0 && (len(p.extras(e)) == 0 || p.isMarked(e) && len(p.finder().fieldsOf(e)) == 0)
}
