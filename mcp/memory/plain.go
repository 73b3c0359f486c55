package memory

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
)

// The writes of the public memory server. They keep no sources, but the alias under which a fact was written.

// Written is an entity of CreateEntities that is new or was changed.
type Written struct {
	Shown
	// Merged says that the entity existed. Observations are then those that it did not have.
	Merged bool   `json:"merged,omitempty"`
	Note   string `json:"note,omitempty"`
}

// CreateEntities creates entities, and adds to those that exist.
func (m Memory) CreateEntities(ctx context.Context, entities []Entity) (written []Written, err error) {
	if _, err := m.createIndexes(needs{}); err != nil {
		return nil, err
	}
	err = m.writePlain(ctx, func(p *plainWriter) error {
		written = nil
		for _, given := range entities {
			if !p.hold(2 * given.Extras.bytes()) {
				return p.err
			}
			if w := p.createEntity(given); !w.Merged || w.Note != "" || len(w.Observations)+len(w.Aliases)+len(w.Properties) > 0 {
				written = append(written, w)
			}
		}
		return nil
	})
	return written, err
}

func (p *plainWriter) createEntity(given Entity) Written {
	kind, fields := given.Type, given.Extras
	given.Extras = p.withoutNulls(fields)
	if len(given.Observations)+len(given.Extras) == 0 { // with nothing to add, it does not matter which entity is meant
		kind = ""
	}
	e := p.mention(given.Name, kind)
	w, extras := Written{Merged: !e.mentioned}, escaped(given.Extras, without(without(ownProperties, "aliases"), "embedding"))
	given.Aliases = textsOf(extras["aliases"])
	delete(extras, "aliases")
	changed := Properties{}
	stored := p.valuesOf(e)
	p.withoutNulls(fields, stored)
	for name := range fields {
		if stored[name].IsNull() && p.hasTopic(e, name) {
			p.fail(apierror.New(apierror.BadRequest, "%q is a topic of %s. Change it with remember, or leave that field out. Nothing was changed", shorten(name, maxLine), shorten(e.name, maxLine)))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(extras)) {
		switch r := p.record(e); {
		case stored[name].IsNull():
			r.newFields = append(r.newFields, name)
		case valueFingerprint(stored[name]) == valueFingerprint(extras[name]):
			continue
		case !e.fresh && !slices.Contains(r.newFields, name) && !p.finder().wrote(e, name):
			p.fail(apierror.New(apierror.BadRequest, "An application has set the property %s of %s. Leave that field out. Nothing was changed", shorten(name, maxLine), shorten(e.name, maxLine)))
		}
		changed[name] = extras[name]
	}
	if len(changed) > 0 {
		w.Properties = brief(extras)
	}
	p.noteDescription(e, given, extras)
	maps.Copy(p.record(e).set, changed)
	p.confirm(e)
	if e.kind == "" {
		p.setKind(e, given.Type)
	} else if e.kind != given.Type {
		w.Note = fmt.Sprintf("it keeps its type, not %q", shorten(given.Type, maxLine))
	}
	for _, alias := range given.Aliases {
		if p.claimAlias(e, alias) {
			w.Aliases = append(w.Aliases, alias)
		}
	}
	p.namedIn(e, given.Name, "")
	w.Name = e.name
	w.Type = e.kind
	w.Observations = p.addItems(e, given.Name, given.Observations)
	return w
}

// escaped returns fields with a prefix on the names to which the memory gives a meaning.
func escaped(fields Properties, reserved []string) Properties {
	p := Properties{}
	for name, v := range fields {
		if slices.Contains(reserved, name) {
			name = "properties." + name
		}
		p[name] = v
	}
	return p
}

// mention is lookUp, but makes a placeholder for an unknown name.
func (p *plan) mention(name, kind string) *entity {
	e := p.lookUp(name, kind)
	if e == nil {
		e = p.create(name)
		e.mentioned = true
		p.claimed = append(p.claimed, name)
	}
	return e
}

// CreateRelations creates relations, and sets the properties of those that exist. It returns what it changed.
func (m Memory) CreateRelations(ctx context.Context, relations []Relation) (written []Link, err error) {
	if _, err := m.createIndexes(needs{}); err != nil {
		return nil, err
	}
	err = m.writePlain(ctx, func(p *plainWriter) error {
		written = nil
		for _, r := range relations {
			if !p.checkpoint() {
				return p.err
			}
			r.Properties = escaped(r.Properties, []string{"episode", "speaker", "said_at", "memory_entry", propertyStatements, propertyFields, propertyNames})
			f := &fact{form: asRelationship, subject: p.mention(r.Subject, ""), object: p.mention(r.Object, ""), text: r.Type, properties: r.Properties}
			p.relyOn(f.subject, f.identity())
			r.Properties = p.withoutNulls(r.Properties, p.heldProperties(f)...)
			f.properties = r.Properties
			if known := p.write(f, [2]string{f.subject.otherName(r.Subject), f.object.otherName(r.Object)}); known == nil {
				written = append(written, linkOf(f))
			} else if adds, contradicts := known.properties.compare(r.Properties); adds || contradicts {
				link := linkOf(f)
				link.Properties = brief(known.allProperties().with(r.Properties))
				link.Merged = true
				written = append(written, link)
			}
		}
		return nil
	})
	return written, err
}

// Added are the new observations of an entity.
type Added struct {
	Name         string   `json:"entityName"`
	Observations []string `json:"addedObservations"`
}

// AddObservations adds observations. If one of the entities does not exist, nothing is added.
func (m Memory) AddObservations(ctx context.Context, entities []Entity) (added []Added, err error) {
	err = m.writePlain(ctx, func(p *plainWriter) error {
		added = nil
		for _, given := range entities {
			e := p.lookUp(given.Name, "")
			if e == nil || e.mentioned {
				refused := apierror.New(apierror.NotFound, "Entity with name %s not found; nothing was added", shorten(given.Name, maxLine))
				if similar := p.similar(given.Name); len(similar) > 0 {
					refused.Hint = fmt.Sprintf("similar names: %q", namesOf(similar))
				}
				return refused
			}
			added = append(added, Added{e.name, p.addItems(e, given.Name, given.Observations)})
		}
		return nil
	})
	return added, err
}

// DeleteEntities deletes entities with their facts.
func (m Memory) DeleteEntities(ctx context.Context, names []string, limit int) (Deleted, error) {
	return m.delete(ctx, limit, func(d *deletion) {
		for _, name := range names {
			found := d.named(name)
			if len(found) == 0 {
				found = slices.DeleteFunc([]*entity{d.existing(name)}, func(e *entity) bool { return e == nil })
			}
			for _, e := range found {
				d.removeEntity(e)
			}
		}
	})
}

// DeleteObservations deletes observations that hold now.
func (m Memory) DeleteObservations(ctx context.Context, entities []Entity, limit int) (Deleted, error) {
	return m.delete(ctx, limit, func(d *deletion) {
		for _, given := range entities {
			if e := d.existing(given.Name); e != nil {
				for i := 0; i < len(given.Observations) && d.step(); i++ {
					d.eraseLike(itemOf(e, given.Observations[i].Text))
				}
			}
		}
	})
}

// DeleteRelations deletes relations that hold now.
func (m Memory) DeleteRelations(ctx context.Context, relations []Relation, limit int) (Deleted, error) {
	return m.delete(ctx, limit, func(d *deletion) {
		for _, r := range relations {
			if ends := []*entity{d.existing(r.Subject), d.existing(r.Object)}; !slices.Contains(ends, nil) {
				d.eraseLike(&fact{form: asRelationship, subject: ends[0], object: ends[1], text: r.Type})
			}
		}
	})
}

// existing returns the entity with a name, or reports it as missing.
func (d *deletion) existing(name string) *entity {
	e := d.lookUp(name, "")
	if e == nil {
		d.lacks(func() Missing { return d.missing(name) })
	}
	return e
}

func (d *deletion) eraseLike(like *fact) {
	found := d.current(like)
	if len(found) == 0 && like.object != nil { // an application's relationship is in no slot
		found = slices.DeleteFunc(d.facts(like.subject), func(f *fact) bool {
			return !f.added.external || f.subject != like.subject || f.object != like.object || f.text != like.text
		})
	}
	if len(found) == 0 {
		d.lacks(func() Missing { return missingFact(like.sentence(), d.facts(like.subject)) })
	}
	for _, f := range found {
		d.remove(f)
	}
}
