package memory

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// Unmerge makes names of an entity entities of their own, with what was said under them.
func (m Memory) Unmerge(ctx context.Context, from string, names []string, limit int) (Merged, error) {
	return m.regroup(ctx, from, limit, func(g *merger) error { return g.separate(names) })
}

func (g *merger) separate(names []string) error {
	list := g.membersOf(g.target)
	owners := map[string]*entity{"": g.target}
	facts := g.factsOf(g.target)
	known := setFrom(g.target.aliases)
	for _, f := range facts {
		if f.owesToOtherNames() {
			g.claimOf(f)
		}
		for _, s := range f.statements() { // earlier releases took similar names for an entity's without making them aliases
			known[s.names[0]] = known[s.names[0]] || f.subject == g.target
			known[s.names[1]] = known[s.names[1]] || f.object == g.target
		}
	}
	for _, name := range union(names, nil) {
		if name == g.target.name {
			return apierror.New(apierror.NotFound, "%q was not merged into %s, but is the entity that stayed. Pass it as into, or swap into and names. Nothing was changed", shorten(name, maxLine), g.report.Into)
		}
		if name == "" || !known[name] {
			return apierror.New(apierror.NotFound, "%q was not merged into %s, whose aliases are %q. Nothing was changed",
				shorten(name, maxLine), g.report.Into, first(g.target.aliases, maxCandidates))
		}
		if slices.ContainsFunc(g.answering(name), func(e *entity) bool { return e != g.target }) {
			return apierror.New(apierror.BadRequest, "Another entity has the name or alias %q. Remove it there with Cypher first. Nothing was changed", shorten(name, maxLine))
		}
		own := list.of(name)
		// A merge takes the whole entity of an alias, so a caller who passes the alias here may mean either.
		outer := list.nearest(list.holder(name).Name, func(above string) bool {
			by := list.named(above).MergedAs
			return by == name || by != "" && own.MergedAs == ""
		})
		if outer != "" && !slices.Contains(names, outer) {
			return apierror.New(apierror.BadRequest, "%q is an alias of %q, which was merged into %s. Pass %[2]q in names to undo that merge, and also %[1]q to separate those two. Nothing was changed",
				shorten(name, maxLine), shorten(outer, maxLine), g.report.Into)
		}
		owners[name] = g.create(name)
		g.sources = append(g.sources, owners[name])
	}
	ownerOf := map[string]*entity{} // of the target's names
	for _, name := range union(g.target.aliases, names) {
		if !g.step() {
			return g.err
		}
		ownerOf[name] = owners[list.nearest(name, func(name string) bool { return owners[name] != nil })]
	}
	owner := func(e *entity, name string) (*entity, string) {
		if e != g.target || ownerOf[name] == nil {
			return e, name
		}
		return ownerOf[name], ownerOf[name].otherName(name)
	}
	for _, f := range g.reassign(facts, owner) {
		g.report.Moved.count(f)
	}
	g.report.Moved.Relations += g.relink(g.target, owner)
	parts := map[*entity]memberList{}
	for _, m := range list {
		e := cmp.Or(ownerOf[m.Name], g.target)
		m.Name = e.otherName(m.Name)
		if m.Name == "" {
			parts[e] = slices.Insert(parts[e], 0, m)
		} else {
			parts[e] = append(parts[e], m)
		}
	}
	for _, e := range append(slices.Clone(g.sources), g.target) { // the others read from the target what it is about to lose
		g.giveNames(e, parts[e], owners)
		g.giveValues(e, parts[e])
		g.copyUnrecorded(e, parts[e][0], facts)
		g.setMembers(e, parts[e])
		g.setMembers(e, g.membersOf(e))
	}
	for _, e := range g.sources {
		e.mentioned = len(parts[e]) == 1 && parts[e][0].Mentioned && all(g.news, func(said *event) bool {
			return g.step() && (said.foreign() && said.claim.like.object != nil || !slices.Contains(said.claim.like.ends(), e))
		})
	}
	g.apply()
	if g.report.Moved.Observations+g.report.Moved.Relations == 0 {
		g.note("no fact is recorded under these names, so all stay with %s", g.target.name)
	}
	return nil
}

// giveNames gives a part of the target the type, aliases and labels of its members. owners has the names that become entities.
func (g *merger) giveNames(e *entity, part memberList, owners map[string]*entity) {
	var aliases, labels []string
	for _, m := range part {
		aliases = slices.Concat(aliases, m.Aliases, m.Shared)
		labels = union(labels, m.Labels)
	}
	r := g.record(e)
	has := setFrom(aliases)
	e.aliases = slices.DeleteFunc(slices.Clone(g.target.aliases), func(alias string) bool { return !has[alias] || owners[alias] != nil })
	r.set["aliases"] = listOf(e.aliases)
	if len(e.aliases) == 0 {
		r.set["aliases"] = value.Null
	}
	if part.kind() != e.kind {
		e.kind, r.set["entityType"] = part.kind(), optional(part.kind())
	}
	for _, label := range labels {
		if slices.Contains(g.g.LabelStrings(g.target.id), label) && e != g.target {
			r.newLabels = append(r.newLabels, label)
			g.note("%s has the label %s again, and %s keeps it", e.name, label, g.target.name)
		}
	}
}

// giveValues leaves a part of the target with those of the target's properties and episodes that its members have.
func (g *merger) giveValues(e *entity, part memberList) {
	r := g.record(e)
	values := g.valuesOf(g.target)
	for _, name := range slices.Sorted(maps.Keys(values)) {
		_, unrecorded := part[0].Properties[name]
		switch has := part.hasValue(name) || unrecorded; {
		case has && e != g.target:
			r.set[name] = values[name]
			if name != "embedding" && g.finder().wrote(g.target, name) {
				r.newFields = append(r.newFields, name)
			}
		case !has && e == g.target:
			r.set[name] = value.Null
			r.erasedFields = append(r.erasedFields, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(part[0].Values)) {
		if !part.hasValue(name) {
			g.note("the property %s of %s was replaced or removed while the entities were one, so it has none now", name, e.name)
		}
	}
	g.setEpisodes(e, slices.DeleteFunc(g.episodesOf(g.target), func(episode string) bool { return !g.step() || !part.hasEpisode(episode) }))
}

// copyUnrecorded reports the properties, and copies the observations, that an earlier release has merged. It did not record who wrote them
// afterwards, so the target keeps them.
func (g *merger) copyUnrecorded(e *entity, m *member, facts []*fact) {
	for _, name := range slices.Sorted(maps.Keys(m.Properties)) {
		g.note("an earlier release has merged %s, so %s keeps the property %s too", e.name, g.target.name, name)
	}
	for _, f := range facts {
		if _, had := m.Items[fingerprint(f.text)]; had && f.object == nil {
			g.say(itemOf(e, f.text), &statement{text: f.text}, value.Null)
			g.report.Moved.Observations++
			g.note("an earlier release has merged %s, so this stays too: %s", e.name, f.cited())
		}
	}
	m.Properties, m.Items = nil, nil
}
