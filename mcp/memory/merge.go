package memory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// A merge loses nothing, so that a separation only has to move things back. Each statement and each relationship of an application keeps
// the names of its ends, the rest is recorded in members, and two values of one property are refused.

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
func (m Memory) Merge(ctx context.Context, into string, names []string, limit int) (Merged, error) {
	return m.regroup(ctx, into, limit, func(g *merger) error {
		calledAs := map[*entity]string{}
		for _, name := range names {
			if _, err := g.only(name); err != nil {
				return err
			}
			for _, e := range g.called(name) {
				if e != g.target && !slices.Contains(g.sources, e) {
					g.sources = append(g.sources, e)
					calledAs[e] = name
				}
			}
		}
		return g.merge(into, calledAs)
	})
}

// regroup writes a merge into an entity, or a separation from it.
func (m Memory) regroup(ctx context.Context, name string, limit int, fill func(*merger) error) (report Merged, err error) {
	err = m.write(ctx, func(p *plan) error {
		target, err := p.only(name)
		if err != nil {
			return err
		}
		p.record(target).whole = true
		g := &merger{revision: newRevision(p), target: target, report: Merged{Into: shorten(target.name, maxLine)}}
		err = fill(g)
		report = g.report
		report.Moved.Entities = len(g.sources)
		return err
	})
	report.Omitted = m.trim(limit, &report.Notes)
	return report, err
}

// merger plans a merge of its sources into the target, or their separation from it.
type merger struct {
	*revision
	target  *entity
	sources []*entity
	report  Merged
}

func (g *merger) note(format string, arguments ...any) {
	g.report.Notes = append(g.report.Notes, shorten(fmt.Sprintf(format, arguments...), 3*maxLine))
}

func (g *merger) merge(into string, calledAs map[*entity]string) error {
	if len(g.sources) == 0 {
		g.note("these names already mean %s", g.target.name)
		return nil
	}
	g.confirm(g.target)
	renamed := map[*entity]map[string]string{}
	for _, e := range g.sources {
		g.record(e).whole = true
		list := g.membersOf(g.target)
		if err := g.takeValues(e); err != nil {
			return err
		}
		if !g.target.answersTo(e.name) {
			holder := list.of(g.target.otherName(into))
			holder.Aliases, list.named(e.name).MergedAs = append(holder.Aliases, e.name), calledAs[e]
		}
		renamed[e] = g.takeMembers(e, list)
	}
	owner := func(e *entity, name string) (*entity, string) {
		if renamed[e] == nil {
			return e, name
		}
		return g.target, cmp.Or(renamed[e][name], renamed[e][""])
	}
	g.reportFacts(len(g.reassign(g.factsOf(g.sources...), owner)), g.apply())
	for _, e := range g.sources {
		g.report.Moved.Relations += g.relink(e, owner)
		g.eraseEntity(e)
	}
	return nil
}

// takeValues gives the target the type, properties and episodes of an entity.
func (g *merger) takeValues(e *entity) error {
	if g.target.kind == "" && e.kind != "" {
		g.setKind(g.target, e.kind)
	} else if e.kind != "" && typeKey(e.kind) != typeKey(g.target.kind) {
		g.note("%s had the type %s; %s stays %s", e.name, e.kind, g.target.name, g.target.kind)
	}
	r := g.record(g.target)
	own := g.valuesOf(g.target)
	values := g.valuesOf(e)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		isField := g.finder().wrote(e, name)
		switch _, moved := r.set[name]; {
		case name == "embedding":
			if own[name].IsNull() {
				r.set[name] = values[name]
			} else if valueFingerprint(own[name]) != valueFingerprint(values[name]) && !g.isMarked(e) && !g.finder().isMemorys("the embedding of "+shorten(e.name, maxLine)) {
				return apierror.New(apierror.BadRequest, "The merge would drop the embedding of %s, which the memory's tools did not write. "+
					"Remove it with Cypher first. Nothing was changed", shorten(e.name, maxLine))
			}
		case own[name].IsNull() && isField:
			r.set[name] = values[name]
			r.newFields = append(r.newFields, name)
		case own[name].IsNull():
			r.set[name] = values[name]
			r.erasedFields = append(r.erasedFields, name)
		case isField != (slices.Contains(r.newFields, name) || !moved && g.finder().wrote(g.target, name)):
			return apierror.New(apierror.BadRequest, "%s and %s would share the property %s, which an application has set on only one of them. "+
				"Remove one of the two with Cypher first. Nothing was changed", shorten(e.name, maxLine), g.report.Into, shorten(name, maxLine))
		case valueFingerprint(own[name]) != valueFingerprint(values[name]):
			tool := map[bool]string{true: "create_entities", false: "Cypher"}[isField]
			return apierror.New(apierror.BadRequest, "The entities have different values of the property %s: %s has %.200s, and another %.200s. "+
				"Give all of them the right one with %s first. Nothing was changed", shorten(name, maxLine), shorten(e.name, maxLine),
				value.AppendJSON(nil, values[name]), value.AppendJSON(nil, own[name]), tool)
		}
	}
	g.setEpisodes(g.target, union(g.episodesOf(g.target), g.episodesOf(e)))
	return nil
}

// takeMembers gives the target the names, labels and members of an entity, and returns the name that each of its names has there.
// One that the target has too could not tell the two apart, so what was said under it passes to the name that holds it.
func (g *merger) takeMembers(e *entity, list memberList) map[string]string {
	theirs := g.membersOf(e)
	taken := setFrom(g.target.names())
	renamed := map[string]string{"": g.target.otherName(e.name)}
	for _, alias := range e.aliases {
		renamed[alias] = cmp.Or(theirs.nearest(alias, func(name string) bool { return !taken[name] }), renamed[""])
	}
	r := g.record(g.target)
	theirs[0].Labels = without(without(g.g.LabelStrings(e.id), labelMentioned), g.label(labelEntity))
	theirs[0].Mentioned = e.mentioned
	r.newLabels = union(r.newLabels, theirs[0].Labels)
	for _, m := range theirs {
		for _, alias := range slices.Clone(m.Aliases) {
			if taken[alias] {
				m.Aliases = without(m.Aliases, alias)
				m.Shared = append(m.Shared, alias)
			}
		}
		list.named(cmp.Or(renamed[m.Name], renamed[""])).absorb(m)
	}
	for _, name := range e.names() {
		g.alias(g.target, name)
	}
	g.setMembers(g.target, list)
	return renamed
}

// reportFacts tells what has become of a number of moved facts.
func (g *merger) reportFacts(moved int, outcomes []outcome) {
	for _, o := range outcomes {
		if o.before == nil {
			moved--
			g.report.Moved.count(o.fact)
		}
		held := o.before != nil && o.before.To.IsZero() ||
			slices.ContainsFunc(o.period.events, func(e *event) bool { return e.movedFrom != nil && e.movedFrom.home.To.IsZero() })
		if held && !o.To.IsZero() {
			g.note("%s holds only until %s: remember it again if that is wrong", o.line(), timeText(o.To))
		}
	}
	g.report.Duplicates = max(0, moved)
}
