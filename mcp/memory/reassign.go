package memory

import (
	"cmp"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// reassignment gets an end of a statement or a relationship with the name under which that was meant, and returns both as they are to be.
type reassignment func(e *entity, name string) (*entity, string)

// factsOf returns the stored facts of some entities, each once, as the plan's slots have them.
func (p *plan) factsOf(entities ...*entity) (list []*fact) {
	seen := map[*fact]bool{}
	for _, e := range entities {
		p.loadTurns(e)
		for _, f := range p.facts(e) {
			if f.form != asItem {
				f = p.known[f.key()]
			}
			if f != nil && !seen[f] && p.hold(factBytes+textBytes) {
				list = append(list, f)
				seen[f] = true
			}
		}
	}
	return list
}

// reassign moves statements to other entities, and returns the facts that lose some.
func (r *revision) reassign(facts []*fact, owner reassignment) (moved []*fact) {
	r.owner = owner
	for _, f := range facts {
		if !r.step() {
			return nil
		}
		before := len(r.news)
		ends := [2]*entity{f.subject, f.object}
		for _, s := range f.statements() {
			again, to := *s, ends
			for i, e := range ends {
				to[i], again.names[i] = owner(e, s.names[i])
			}
			if r.step() && to != ends {
				if f.form != asItem { // which goes with its entity
					r.retract(f, s)
				}
				r.say(&fact{subject: to[0], object: to[1], text: f.text, turn: f.turn, message: f.message}, &again, r.embeddingOf(f))
				r.news[len(r.news)-1].movedFrom = &event{statement: s, home: f}
			}
		}
		if len(r.news) > before {
			moved = append(moved, f)
			f.moved = true
		}
	}
	return moved
}

// propertyNames is statement.names for a relationship of an application that a merge has moved.
const propertyNames = "memory_names"

// relink is reassign for the relationships that an application has given an entity, and returns how many it changes.
func (p *plan) relink(e *entity, owner reassignment) (count int) {
	for x := range p.links(e, graph.Both) {
		relation := p.relation(x.Relationship())
		if relation != nil && !relation.added.external || p.isAbout(x, labelFact) || p.isAbout(x, labelEntry) {
			continue
		}
		stored := p.rawLink(x)
		p.hold(2 * stored.bytes())
		var was, names [2]string
		copy(was[:], textsOf(stored.properties[propertyNames]))
		f := new(*stored)
		f.subject, names[0] = owner(f.subject, was[0])
		f.object, names[1] = owner(f.object, was[1])
		stays := f.subject == stored.subject && f.object == stored.object
		if p.gone[stored.key()] || stays && names == was {
			continue
		}
		f.properties[propertyNames] = listOf(names[:])
		if names == [2]string{} {
			f.properties[propertyNames] = value.Null
		}
		count++
		if stays {
			p.renamed = append(p.renamed, f)
			continue
		}
		// Only a marked end shows that a relationship between two entities is an application's.
		isMarked := func(e *entity) bool { return p.isMarked(e) || e.fresh && p.marks }
		if relation != nil && slices.ContainsFunc(stored.ends(), isMarked) && !slices.ContainsFunc(f.ends(), isMarked) {
			p.fail(apierror.New(apierror.BadRequest, "%s is an application's, which nothing would show afterwards, since its entities would be from an earlier release. "+
				"Merge in the other direction. Nothing was changed", relation.cited()))
		}
		p.gone[stored.key()] = true
		p.copied = append(p.copied, stored)
		f.fresh = true
		p.added = append(p.added, f)
	}
	return count
}

// rawLink returns a stored relationship as it is, whatever its ends are.
func (p *plan) rawLink(x *graph.Expansion) *fact {
	stored, _ := p.g.Relationship(x.Relationship())
	end := func(id graph.NodeID) *entity { return cmp.Or(p.entity(id), &entity{id: id}) }
	f := &fact{form: asRelationship, id: uint64(x.Relationship()), subject: end(stored.Start), object: end(stored.End), text: p.g.TypeName(x.Type()), properties: Properties{}}
	p.g.VisitRelationshipProperties(x.Relationship(), func(key graph.PropertyKey, v value.Value) bool {
		f.properties[p.g.PropertyKeyName(key)] = v
		return true
	})
	f.added.external = true
	return f
}
