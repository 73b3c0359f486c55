package memory

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Counts are numbers of entities and facts.
type Counts struct {
	Entities     int `json:"entities"`
	Observations int `json:"observations"`
	Relations    int `json:"relations"`
}

func (c *Counts) count(f *fact) {
	if f.object == nil {
		c.Observations++
	} else {
		c.Relations++
	}
}

// Deleted says what a call deleted, and what it did not find.
type Deleted struct {
	Counts        Counts    `json:"deleted"`
	NotFound      []Missing `json:"not_found,omitempty"`
	NotFoundCount int       `json:"not_found_count,omitempty"`
	// Kept has the nodes and relations that stay, because an application has added to them.
	Kept      []string `json:"kept_for_application,omitempty"`
	KeptCount int      `json:"kept_for_application_count,omitempty"`
	// Placeholders counts the nodes with labelMentioned that go with their last relation.
	Placeholders int `json:"mentioned_only_deleted,omitempty"`
}

// deletion is a plan that erases.
type deletion struct {
	*plan
	limit  int
	report Deleted
	// traceless is set for a whole episode or scope, whose turns leave no tombstones.
	traceless bool
	kept      map[any]bool // the entities, and the keys of the facts, in report.Kept
}

func (m Memory) delete(ctx context.Context, limit int, choose func(*deletion)) (report Deleted, err error) {
	err = m.write(ctx, func(p *plan) error {
		d := &deletion{plan: p, limit: limit}
		p.erases = true
		choose(d)
		report = d.finish(m)
		return nil
	})
	return report, err
}

// lacks counts something that was not found, and describes it if the report has room.
func (d *deletion) lacks(describe func() Missing) {
	d.report.NotFoundCount++
	if d.report.NotFoundCount <= d.limit {
		d.report.NotFound = append(d.report.NotFound, describe())
	}
}

// keep reports an entity or a fact that stays because of an application's additions.
func (d *deletion) keep(key any, what string, additions []string) {
	if d.kept == nil {
		d.kept = map[any]bool{}
	}
	if !d.kept[key] {
		d.kept[key] = true
		d.bytes += itemBytes
		d.report.Kept = append(d.report.Kept, shorten(what+", because the memory's tools did not write "+strings.Join(additions, ", "), 3*maxLine))
	}
}

// remove erases a fact, unless it is an application's relationship.
func (d *deletion) remove(f *fact) {
	if f.added.external {
		d.keep(f.key(), f.cited()+" stays", f.added.additions())
	} else {
		d.erase(f)
	}
}

// removeEntity erases an entity with its facts, and reports whether its node goes. One with an application's additions keeps those, its name and its type.
func (d *deletion) removeEntity(e *entity) bool {
	additions := d.finder().additionsToEntity(e)
	if len(additions) == 0 {
		d.eraseEntity(e)
		return true
	}
	d.keep(e, "the entity "+shorten(e.name, maxLine)+" loses its facts but stays", additions)
	for _, f := range d.facts(e) {
		d.remove(f)
	}
	d.relink(e, func(end *entity, name string) (*entity, string) {
		if d.kept[end] {
			name = ""
		}
		return end, name
	})
	r := d.record(e)
	r.erasedFields = d.finder().fieldsOf(e)
	for _, name := range slices.Concat(r.erasedFields, []string{"aliases", "embedding", propertyEpisodes, propertyMerged, propertyAdded}) {
		r.set[name] = value.Null
	}
	if !d.isMarked(e) && d.writer == ByApplication {
		d.keepOwnValues(r)
	}
	return false
}

// keepOwnValues leaves an application's entity the aliases and the embedding that the tools have not written.
func (d *deletion) keepOwnValues(r *record) {
	added := d.finder().addedTo(r.entity)
	r.whole = true
	if !slices.Contains(added, "embedding") {
		delete(r.set, "embedding")
	}
	own := slices.DeleteFunc(slices.Clone(r.aliases), func(alias string) bool { return slices.Contains(added, addedAlias+alias) })
	if len(own) == len(r.aliases) {
		delete(r.set, "aliases")
	} else if len(own) > 0 {
		r.set["aliases"] = listOf(own)
	}
}

// removeAllEntities is removeEntity for a whole scope, whose facts may not fit into a query's memory. It only counts the items and the
// plain relations of entities without additions, since those go with the entities' nodes.
func (d *deletion) removeAllEntities() {
	goes := map[*entity]bool{}
	for id := range d.nodes(labelEntity) {
		goes[d.entity(id)] = len(d.finder().additionsToEntity(d.entity(id))) == 0
	}
	for id := range d.nodes(labelEntity) {
		e := d.entity(id)
		if !goes[e] {
			d.removeEntity(e)
			continue
		}
		d.record(e).erased = true
		items := textsOf(d.property(id, "observations"))
		slices.Sort(items)
		d.report.Counts.Observations += len(slices.Compact(items))
		for f := range d.linkedFacts(e) {
			if f.object == nil || f.entry != "" || f.added.unknown || !goes[f.subject] || !goes[f.object] {
				d.erase(f)
			} else if f.subject == e {
				d.report.Counts.Relations++
			}
		}
	}
}

func (d *deletion) finish(m Memory) Deleted {
	if !d.traceless {
		d.leaveTombstones()
	}
	for _, r := range d.touched {
		if r.erased {
			d.report.Counts.Entities++
		}
	}
	placeholders := map[*entity]bool{}
	for _, f := range d.erased {
		if f.joined || !d.step() {
			continue
		}
		d.report.Counts.count(f)
		if f.added.properties != nil {
			d.keep(f.key(), fmt.Sprintf("the relationship [%s] loses its sources and the memory's properties, but stays", f.handle()), f.added.additions())
		}
		if id, found := d.indexed(f); found {
			if additions := d.finder().additionsToFact(id); len(additions) > 0 {
				d.keep(id, fmt.Sprintf("the node %d of [%s] loses the fact but stays", id, f.handle()), additions)
			}
		}
		for _, e := range f.ends() {
			if e.mentioned && !placeholders[e] && (d.records[e] == nil || !d.records[e].erased) && d.isEmpty(e) && len(d.finder().additionsToEntity(e)) == 0 {
				d.report.Placeholders++
			}
			placeholders[e] = true
		}
	}
	d.report.KeptCount = len(d.report.Kept)
	m.trim(d.limit, &d.report.Kept)
	d.report.NotFound = fitting(m, d.report.NotFound, maxListBytes)
	return d.report
}

// missingFact describes a text that no fact has, with those that share the most words with it.
func missingFact(text string, among []*fact) Missing {
	m := Missing{Name: shorten(text, maxLine)}
	wanted := first(keywords(text), maxTerms)
	most := max(1, (len(wanted)+1)/2)
	for _, f := range first(among, maxScanned) {
		shared := 0
		words := wordsOf(f.sentence())
		for _, w := range wanted {
			if slices.ContainsFunc(words, func(own string) bool { return alike(own, w) }) {
				shared++
			}
		}
		if shared > most {
			most, m.Similar = shared, nil
		}
		if shared == most && len(m.Similar) < maxSimilar {
			m.Similar = append(m.Similar, f.cited())
		}
	}
	return m
}

// cited is a fact's line with its id.
func (f *fact) cited() string { return "[" + f.handle() + "] " + f.line() }

// byHandle returns the fact with an id, or nil.
func (v *view) byHandle(handle string) *fact {
	var letter rune
	var id uint64
	if _, err := fmt.Sscanf(handle, "%c%d", &letter, &id); err != nil || id >= 1<<48 {
		return nil
	}
	candidates := []*fact{v.factAt(graph.NodeID(id)), v.relation(graph.RelationshipID(id))}
	if e := v.entity(graph.NodeID(id)); e != nil {
		candidates = append(candidates, v.items(e)...)
	}
	for _, f := range candidates {
		if f != nil && f.handle() == handle {
			return f
		}
	}
	return nil
}
