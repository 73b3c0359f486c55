package changes

import (
	"bytes"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// maxSelectors bounds the selectors of one read. @neo4j/graphql sends one for each label of its schema.
const maxSelectors = 4096

// The memory of a selector, and of a name in one of its lists.
const selectorBytes, nameBytes = 512, 96

// Selectors choose the changes that match any of them. Without any they choose all.
type Selectors []selector

// selector has the conditions that a change must all meet.
type selector []func(*Change) bool

// Match reports whether the selectors choose a change. Each may look at all of it, so there is a checkpoint between two.
func (list Selectors) Match(c *Change) (bool, error) {
	for _, s := range list {
		if !slices.ContainsFunc(s, func(holds func(*Change) bool) bool { return !holds(c) }) {
			return true, nil
		}
		if err := c.budget.Charge(0); err != nil {
			return false, err
		}
	}
	return len(list) == 0, nil
}

// The fields that each kind of selector may have, besides select, and the fields of a relationship's start and end.
var (
	commonFields   = []string{"operation", "changesTo", "authenticatedUser", "executingUser", "txMetadata"}
	endFields      = []string{"elementId", "labels", "key"}
	selectorFields = map[string][]string{
		"e": commonFields, "n": slices.Concat(commonFields, endFields), "r": slices.Concat(commonFields, []string{"elementId", "type", "key", "start", "end"}),
	}
)

// ParseSelectors reads Neo4j's selectors. A null field is refused, since it would silently select more.
func ParseSelectors(list []value.Value, budget Budget) (Selectors, error) {
	if len(list) > maxSelectors {
		return nil, apierror.New(apierror.BadRequest, "A read of changes can have %d selectors, not %d", maxSelectors, len(list))
	}
	selectors := make(Selectors, len(list))
	for i, item := range list {
		p := selectorParser{budget: budget, refused: budget.Charge(selectorBytes)}
		p.parse(item)
		if p.refused != nil {
			return nil, p.refused
		}
		if p.fault != "" {
			return nil, apierror.New(apierror.BadRequest, "Selector %d is invalid: %s", i+1, p.fault)
		}
		selectors[i] = p.conditions
	}
	return selectors, nil
}

type selectorParser struct {
	conditions selector
	fault      string
	budget     Budget
	refused    error // by the budget
}

func (p *selectorParser) fail(fault string) {
	if p.fault == "" {
		p.fault = fault
	}
}

func (p *selectorParser) require(holds func(*Change) bool) {
	p.conditions = append(p.conditions, holds)
}

func (p *selectorParser) parse(item value.Value) {
	fields := p.mapOf("a selector", item)
	selected, _ := fields.Lookup("select")
	kind := p.oneOf("select", selected, "e", "n", "r")
	if kind != "e" {
		p.require(func(c *Change) bool { return (c.Entity == graph.NodeEntity) == (kind == "n") })
	}
	p.eachField(fields, selectorFields[kind], p.field)
}

func (p *selectorParser) eachField(fields *value.Map, allowed []string, read func(name string, v value.Value)) {
	for i := 0; i < fields.Len() && p.fault == ""; i++ {
		switch name, v := fields.At(i); {
		case slices.Contains(allowed, name):
			read(name, v)
		case name != "select":
			p.fail("it has the field `" + name[:min(len(name), 64)] + "`, and can have " + strings.Join(allowed, ", "))
		}
	}
}

func (p *selectorParser) field(name string, v value.Value) {
	switch name {
	case "operation":
		operation := p.oneOf(name, v, "c", "u", "d")
		p.require(func(c *Change) bool { return string(c.Operation) == operation })
	case "changesTo":
		keys := p.textsOf(name, v)
		p.require(func(c *Change) bool { return all(keys, c.changes) })
	case "authenticatedUser", "executingUser":
		user := p.textOf(name, v)
		p.require(func(c *Change) bool { return c.Origin.User == user })
	case "txMetadata":
		wanted := p.mapOf(name, v)
		p.require(func(c *Change) bool { return contains(c.Origin.Metadata, wanted) })
	case "type":
		wanted := p.textOf(name, v)
		p.require(func(c *Change) bool { return has(c.Subject.Names, wanted) })
	case "labels":
		labels := p.textsOf(name, v)
		p.require(func(c *Change) bool { return c.Entity == graph.NodeEntity && c.hasLabels(labels) })
	case "start":
		p.end(name, v, func(c *Change) *graph.EventEntity { return &c.Start })
	case "end":
		p.end(name, v, func(c *Change) *graph.EventEntity { return &c.End })
	default:
		p.identity(name, v, func(c *Change) (graph.EntityKind, *graph.EventEntity) { return c.Entity, &c.Subject })
	}
}

// end reads the selector of one of a relationship's nodes.
func (p *selectorParser) end(name string, v value.Value, of func(*Change) *graph.EventEntity) {
	fields := p.mapOf(name, v)
	if selected, given := fields.Lookup("select"); given {
		p.oneOf(name+".select", selected, "n")
	}
	p.eachField(fields, endFields, func(field string, v value.Value) {
		if field != "labels" {
			p.identity(field, v, func(c *Change) (graph.EntityKind, *graph.EventEntity) { return graph.NodeEntity, of(c) })
			return
		}
		labels := p.textsOf(field, v)
		p.require(func(c *Change) bool {
			other := c.OtherLabels[0]
			if name == "end" {
				other = c.OtherLabels[1]
			}
			return all(labels, func(label string) bool { return has(of(c).Names, label) }) ||
				all(labels, func(label string) bool { return has(other, label) })
		})
	})
}

// identity reads elementId or key.
func (p *selectorParser) identity(name string, v value.Value, of func(*Change) (graph.EntityKind, *graph.EventEntity)) {
	if name == "key" {
		wanted := p.mapOf(name, v)
		p.require(func(c *Change) bool {
			_, e := of(c)
			return slices.ContainsFunc(e.Keys, func(key graph.EventKey) bool { return isKey(key, wanted) })
		})
		return
	}
	kind, id := fn.ParseElementID(p.textOf(name, v))
	if kind == value.KindNull {
		p.fail("`elementId` is not an element id")
	}
	p.require(func(c *Change) bool {
		entity, e := of(c)
		return e.ID == id && (entity == graph.NodeEntity) == (kind == value.KindNode)
	})
}

func (p *selectorParser) textOf(name string, v value.Value) string {
	if v.Kind() != value.KindString {
		p.fail("`" + name + "` must be a string")
		return ""
	}
	return v.Str()
}

func (p *selectorParser) oneOf(name string, v value.Value, words ...string) string {
	if v.Kind() != value.KindString || !slices.Contains(words, v.Str()) {
		p.fail("`" + name + "` must be one of '" + strings.Join(words, "', '") + "'")
		return ""
	}
	return v.Str()
}

// textsOf returns the distinct items of a list.
func (p *selectorParser) textsOf(name string, v value.Value) (list []string) {
	if v.Kind() != value.KindList {
		p.fail("`" + name + "` must be a list of strings")
		return nil
	}
	seen := map[string]bool{}
	for _, item := range v.List() {
		switch {
		case p.refused != nil:
			return nil
		case item.Kind() != value.KindString:
			p.fail("`" + name + "` must be a list of strings")
			return nil
		case seen[item.Str()]:
			p.refused = p.budget.Charge(0)
		default:
			p.refused = p.budget.Charge(nameBytes)
			seen[item.Str()] = true
			list = append(list, item.Str())
		}
	}
	return list
}

func has(sorted []string, name string) bool {
	_, found := slices.BinarySearch(sorted, name)
	return found
}

func (p *selectorParser) mapOf(name string, v value.Value) *value.Map {
	if v.Kind() != value.KindMap {
		p.fail(name + " must be a map")
		return nil
	}
	return v.Map()
}

func all[T any](list []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(list, func(item T) bool { return !holds(item) })
}

// contains reports whether a map has all entries of another.
func contains(m, part *value.Map) bool {
	for i := range part.Len() {
		key, wanted := part.At(i)
		if v, found := m.Lookup(key); !found || !matches(v, wanted) {
			return false
		}
	}
	return true
}

// isKey reports whether a key has exactly the wanted properties. It decodes no list that is longer than the wanted one.
func isKey(key graph.EventKey, wanted *value.Map) bool {
	return len(key.Properties) == wanted.Len() && all(key.Properties, func(p graph.EventProperty) bool {
		v, found := wanted.Lookup(p.Name)
		return found && (p.Items() == 0 || v.Kind() == value.KindList && len(v.List()) == p.Items()) && matches(p.Value(), v)
	})
}

// matches also takes the text of a date, time or duration for that value, which is all that JSON can say.
func matches(v, wanted value.Value) bool {
	switch v.Kind() {
	case value.KindDate, value.KindLocalTime, value.KindTime, value.KindLocalDateTime, value.KindDateTime, value.KindDuration:
		if wanted.Kind() == value.KindString {
			return value.FormatTemporal(v) == wanted.Str()
		}
	}
	return value.Equivalent(v, wanted)
}

// changes reports whether the event has set, changed or removed a property.
func (c *Change) changes(key string) bool {
	return !bytes.Equal(c.Before.Lookup(key), c.After.Lookup(key)) // 1 and 1.0 differ, as for the store
}

// hasLabels reports whether a node has had all of some labels before the event, or has them after it.
func (c *Change) hasLabels(labels []string) bool {
	had := func(label string) bool { return has(c.Subject.Names, label) }
	if all(labels, had) {
		return true
	}
	return c.Operation == graph.EventUpdate && all(labels, func(label string) bool {
		return has(c.After.Labels, label) || had(label) && !has(c.Before.Labels, label)
	})
}
