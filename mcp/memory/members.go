package memory

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// A separation gives each name what was written under it. Statements know their names. The rest of an entity has no statements, so its
// members record which name has what. They hold no value: a separation divides what the node has at that time, and so brings nothing back
// that was overwritten or erased.

// propertyMerged lists an entity's members in JSON. It is absent while the entity's own name has everything.
const propertyMerged = "memory_merged"

// member is what an entity has under one of its names.
type member struct {
	// Name is "" for the entity's own.
	Name string `json:"name"`
	Type string `json:"type,omitempty"`
	// MergedAs is the name or alias by which a caller has merged it; "" if it never was an entity.
	MergedAs string `json:"merged_as,omitempty"`
	// Mentioned says that it had labelMentioned, and that nobody has described it since.
	Mentioned bool `json:"mentioned,omitempty"`
	// Aliases were given under this name, or merged into its entity. Each alias is in one such list, so the names form a tree.
	Aliases []string `json:"aliases,omitempty"`
	// Shared has the aliases that another member had first.
	Shared []string `json:"shared,omitempty"`
	Labels []string `json:"labels,omitempty"`
	// Values has the fingerprints of its properties; "" for one that the node no longer has with that value.
	Values map[string]string `json:"values,omitempty"`
	// Episodes has the fingerprints of its part of propertyEpisodes.
	Episodes []string `json:"episodes,omitempty"`
	// Properties and Items are from earlier releases: the names of its properties, and the fingerprints of the observations in its list.
	Properties map[string]bool `json:"properties,omitempty"`
	Items      map[string]bool `json:"items,omitempty"`
}

// memberList begins with that of the entity's own name.
type memberList []*member

func valueFingerprint(v value.Value) string { return fingerprint(fmt.Sprint(v.Kind(), TextOf(v))) }

// holder returns the member under whose name an alias was given, or else the first.
func (list memberList) holder(alias string) *member {
	return list[max(0, slices.IndexFunc(list, func(m *member) bool { return slices.Contains(m.Aliases, alias) }))]
}

// nearest returns a name if it meets a condition, or else the first one above it that does; "" for none.
func (list memberList) nearest(name string, meets func(string) bool) string {
	for range len(list) + 1 { // Cypher may have made a cycle
		if name == "" || meets(name) {
			return name
		}
		name = list.holder(name).Name
	}
	return ""
}

// named returns the member with a name, and adds it if there is none.
func (list *memberList) named(name string) *member {
	if i := slices.IndexFunc(*list, func(m *member) bool { return m.Name == name }); i >= 0 {
		return (*list)[i]
	}
	m := &member{Name: name, Values: map[string]string{}}
	*list = append(*list, m)
	return m
}

// kind returns the type that the members give their entity.
func (list memberList) kind() string {
	return cmp.Or(each(list, func(m *member) string { return m.Type })...)
}

func (list memberList) hasValue(property string) bool {
	return slices.ContainsFunc(list, func(m *member) bool { return m.Values[property] != "" })
}

func (list memberList) hasEpisode(episode string) bool {
	return slices.ContainsFunc(list, func(m *member) bool { return slices.Contains(m.Episodes, fingerprint(episode)) })
}

// planned returns a property of an entity with the plan's changes to it.
func (p *plan) planned(e *entity, name string) value.Value {
	if v, changed := p.record(e).set[name]; changed || e.fresh {
		return v
	}
	return p.property(e.id, name)
}

// valuesOf returns the further properties and the embedding of an entity, with the plan's changes.
func (p *plan) valuesOf(e *entity) Properties {
	values := p.extras(e).with(p.record(e).set).with(Properties{"embedding": p.planned(e, "embedding")})
	maps.DeleteFunc(values, func(name string, v value.Value) bool {
		return v.IsNull() || name != "embedding" && slices.Contains(ownProperties, name)
	})
	return values
}

// membersOf returns an entity's members, brought up to date with its node: they lose what that has lost, and the first gets what none has.
func (p *plan) membersOf(e *entity) (list memberList) {
	own := list.named("")
	earlier := false
	for i, text := range textsOf(p.planned(e, propertyMerged)) {
		m := &member{}
		if p.step() && json.Unmarshal([]byte(text), m) == nil {
			earlier = earlier || i == 0 && m.Name != ""
			if earlier { // such a list repeats the aliases of an inner merge in the outer one
				m.Aliases = slices.DeleteFunc(m.Aliases, func(alias string) bool { return list.holder(alias) != own })
				m.MergedAs = m.Name
				m.Episodes = []string{fingerprint("")}
				own.Episodes = []string{fingerprint("")}
				own.Type = e.kind
			}
			list.named(e.otherName(m.Name)).absorb(m)
		}
	}
	current := map[string]string{}
	episodes := p.episodesOf(e)
	for name, v := range p.valuesOf(e) {
		current[name] = valueFingerprint(v)
	}
	held := setFrom(nil)
	known := setFrom(each(episodes, fingerprint))
	for _, m := range list {
		m.Episodes = slices.DeleteFunc(m.Episodes, func(episode string) bool { return !known[episode] })
		m.Aliases = slices.DeleteFunc(m.Aliases, func(alias string) bool { return !p.step() || !slices.Contains(e.aliases, alias) })
		maps.Copy(held, setFrom(m.Aliases))
		for name, had := range m.Values {
			if had != current[name] {
				m.Values[name] = ""
			}
		}
	}
	for _, alias := range e.aliases {
		if !held[alias] {
			m := list[max(0, slices.IndexFunc(list, func(m *member) bool { return slices.Contains(m.Shared, alias) }))]
			m.Aliases, m.Shared = append(m.Aliases, alias), without(m.Shared, alias)
		}
	}
	for name, has := range current {
		if !list.hasValue(name) {
			own.Values[name] = has
		}
	}
	for _, episode := range episodes {
		if p.step() && !list.hasEpisode(episode) {
			own.Episodes = append(own.Episodes, fingerprint(episode))
		}
	}
	if list.kind() != e.kind {
		own.Type = e.kind
	}
	return list
}

// absorb adds what another member has.
func (m *member) absorb(o *member) {
	m.Type = cmp.Or(m.Type, o.Type)
	m.Labels = union(m.Labels, o.Labels)
	m.Episodes = union(m.Episodes, o.Episodes)
	m.MergedAs = cmp.Or(m.MergedAs, o.MergedAs)
	m.Aliases = union(m.Aliases, o.Aliases)
	m.Shared = union(m.Shared, o.Shared)
	m.Mentioned = m.Mentioned || o.Mentioned
	maps.Copy(m.Values, o.Values)
	if len(o.Properties)+len(o.Items) > 0 {
		m.Properties = o.Properties
		m.Items = o.Items
	}
}

// setMembers stores the members of an entity, if they have changed.
func (p *plan) setMembers(e *entity, list memberList) {
	var texts []string
	for _, m := range list {
		encoded, _ := json.Marshal(m) // it has only strings and booleans
		texts = append(texts, string(encoded))
	}
	stored := listOf(texts)
	if len(list) == 1 {
		stored = value.Null
	}
	if !value.Equivalent(stored, p.planned(e, propertyMerged)) {
		p.record(e).set[propertyMerged], p.record(e).whole = stored, true
	}
}

// noteDescription records the name under which a caller gives a type, aliases and values. It must precede those changes.
func (p *plan) noteDescription(e *entity, given Entity, values Properties) {
	aliases := slices.DeleteFunc(slices.Clone(given.Aliases), e.answersTo)
	if p.planned(e, propertyMerged).IsNull() && (given.Name == e.name || len(aliases)+len(given.Extras) == 0) {
		return
	}
	list := p.membersOf(e)
	m := list.of(e.otherName(given.Name))
	m.Type = cmp.Or(m.Type, given.Type)
	m.Aliases = union(m.Aliases, aliases)
	m.Mentioned = false
	for name, v := range values {
		has := valueFingerprint(v)
		for _, other := range list {
			delete(other.Properties, name)
			if other == m {
				m.Values[name] = has
			} else if had := other.Values[name]; had != "" && had != has {
				other.Values[name] = ""
			}
		}
	}
	p.setMembers(e, list)
}

// of is named for an alias, which has the type of the member that holds it.
func (list *memberList) of(alias string) *member {
	before := len(*list)
	m := list.named(alias)
	if len(*list) > before {
		m.Type = list.holder(alias).Type
	}
	return m
}
