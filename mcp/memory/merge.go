package memory

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Merged says what a merge moved.
type Merged struct {
	Into  string `json:"into"`
	Moved Counts `json:"merged"`
	// Duplicates counts the facts that the entity had already.
	Duplicates int      `json:"duplicates"`
	Notes      []string `json:"notes,omitempty"`
	Omitted    int      `json:"omitted,omitempty"`
}

// Merge makes one entity of several. Their names become its aliases, and their facts keep their sources and times.
func (m Memory) Merge(ctx context.Context, into string, names []string, limit int) (report Merged, err error) {
	err = m.write(ctx, func(p *plan) error {
		target, err := p.only(into)
		if err != nil {
			return err
		}
		g := merger{plan: p, target: target, report: Merged{Into: shorten(target.name, maxLine)}}
		for _, name := range names {
			if _, err := p.only(name); err != nil {
				return err
			}
			for _, e := range p.called(name) {
				if e != target && !slices.Contains(g.sources, e) {
					g.sources = append(g.sources, e)
				}
			}
		}
		g.merge()
		report = g.report
		return nil
	})
	report.Omitted = m.trim(limit, &report.Notes)
	return report, err
}

type merger struct {
	*plan
	target  *entity
	sources []*entity
	report  Merged
}

func (g *merger) note(format string, arguments ...any) {
	g.report.Notes = append(g.report.Notes, shorten(fmt.Sprintf(format, arguments...), 3*maxLine))
}

func (g *merger) merge() {
	if g.report.Moved.Entities = len(g.sources); len(g.sources) == 0 {
		g.note("these names already mean %s", g.target.name)
		return
	}
	g.confirm(g.target)
	g.namedIn(g.target, "")
	for _, e := range g.sources {
		g.record(e).whole = true
		g.eraseEntity(e)
		g.takeNode(e)
		g.takeForeignLinks(e)
	}
	for _, f := range slices.Clone(g.erased) {
		g.move(f)
	}
}

// takeNode gives the target the names and properties of a node. A value that it has no place for becomes an observation.
func (g *merger) takeNode(e *entity) {
	for _, name := range e.names() {
		g.alias(g.target, name)
	}
	if g.target.kind == "" {
		g.setKind(g.target, e.kind)
	} else if e.kind != "" && typeKey(e.kind) != typeKey(g.target.kind) {
		g.note("%s had the type %s; %s stays %s", e.name, e.kind, g.target.name, g.target.kind)
	}
	r := g.record(g.target)
	r.newLabels = append(r.newLabels, slices.DeleteFunc(g.g.LabelStrings(e.id), func(l string) bool { return l == labelMentioned || l == g.label(labelEntity) })...)
	if embedding := g.property(e.id, "embedding"); !embedding.IsNull() && g.property(r.id, "embedding").IsNull() {
		r.set["embedding"] = embedding
	}
	own := g.extras(g.target).with(r.set)
	for name, v := range g.extras(e) {
		if adds, contradicts := own.compare(Properties{name: v}); adds {
			r.set[name] = v
		} else if contradicts {
			g.addItems(g.target, []Observation{{Text: Properties{name: v}.String()}})
			g.note("%s had another %s, which is an observation now", e.name, name)
		}
	}
}

// takeForeignLinks moves the relationships between a node and nodes that are no part of the memory.
func (g *merger) takeForeignLinks(e *entity) {
	for x := range g.links(e, graph.Both) {
		if o := x.Other(); g.is(o, labelEntity) || g.is(o, labelFact) || g.is(o, labelEntry) {
			continue
		}
		f := &fact{form: asRelationship, subject: g.target, object: &entity{id: x.Other()}, text: g.g.TypeName(x.Type()), properties: Properties{}}
		g.g.VisitRelationshipProperties(x.Relationship(), func(key graph.PropertyKey, v value.Value) bool {
			f.properties[g.g.PropertyKeyName(key)] = v
			return true
		})
		if !x.Outgoing() {
			f.subject, f.object = f.object, f.subject
		}
		g.add(f)
		g.report.Moved.Relations++
	}
}

func (g *merger) move(old *fact) {
	f := *old
	f.embedding, f.entry = g.embeddingOf(old), ""
	for _, end := range []**entity{&f.subject, &f.object} {
		if slices.Contains(g.sources, *end) {
			*end = g.target
		}
	}
	for _, known := range g.relyOn(f.subject, f.identity()) {
		if _, contradicts := known.properties.compare(f.properties); !contradicts && f.To.Equal(known.To) {
			g.absorb(known, &f)
			return
		}
	}
	for _, rival := range g.peek(f.subject, slot{by: byTopic, name: typeKey(f.topic)}) {
		if rival.has(g.now) && f.has(g.now) {
			g.note("%s and %s both hold: remember the right one again to end the other", rival.line(), f.line())
		}
	}
	g.add(&f)
	g.report.Moved.count(&f)
}

// absorb adds to a fact what only its duplicate has.
func (g *merger) absorb(known, f *fact) {
	if g.report.Duplicates++; f.form == asItem || known.form == asItem && known.fresh {
		return
	}
	g.change(known)
	known.said = slices.Concat(known.statements(), f.statements())
	slices.SortStableFunc(known.said, func(a, b *statement) int { return a.start().Compare(b.start()) })
	known.properties, known.topic = known.properties.with(f.properties), cmp.Or(known.topic, f.topic)
	known.Source = cmp.Or(known.Source, f.Source)
	if !f.From.IsZero() && (known.From.IsZero() || f.From.Before(known.From)) {
		known.From = f.From
	}
	if g.embeddingOf(known).IsNull() {
		known.embedding = f.embedding
	}
}
