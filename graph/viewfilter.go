package graph

import (
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// rule is the privileges of a role that differ only in their property, with the reader's attributes in place of their names.
type rule struct {
	action Action
	entity EntityKind
	name   string // "" for all
	// properties are those that it grants or denies, unless allProperties is set.
	properties    []string
	allProperties bool
	conditions    []condition
	// personal says that a condition reads an attribute.
	personal bool
}

// condition holds if a property equals one of some values.
type condition struct {
	property string
	values   []value.Value
	ordered  map[string]struct{} // the values as value.AppendOrdered writes them, which is the same for equal ones
}

// rulesOf returns the rules of a role for a reader. A grant that needs a missing attribute is left out.
func rulesOf(role Role, attributes *value.Map) (rules []rule) {
	for rest := role.Privileges; len(rest) > 0; {
		first := rest[0]
		r := rule{action: first.Action, entity: first.Entity, name: first.Name}
		for ; len(rest) > 0 && rest[0].SameTarget(first); rest = rest[1:] {
			r.allProperties = r.allProperties || rest[0].Property == ""
			r.properties = append(r.properties, rest[0].Property)
		}
		for _, c := range first.Conditions {
			r.conditions = append(r.conditions, conditionOf(c, attributes))
			r.personal = r.personal || c.Attribute != ""
		}
		if !slices.ContainsFunc(r.conditions, func(c condition) bool { return len(c.values) == 0 }) {
			rules = append(rules, r)
		}
	}
	return rules
}

func conditionOf(c Condition, attributes *value.Map) condition {
	operand, _ := attributes.Lookup(c.Attribute)
	if c.Attribute == "" {
		operand = decodeProperty(c.Literal)
	}
	candidates := []value.Value{operand}
	if c.In && operand.Kind() == value.KindList {
		candidates = operand.List()
	}
	made := condition{property: c.Property, ordered: map[string]struct{}{}}
	for _, v := range candidates {
		if value.Equal(v, v) == value.True { // null and NaN equal nothing
			made.values = append(made.values, v)
			made.ordered[string(value.AppendOrdered(nil, v))] = struct{}{}
		}
	}
	return made
}

// boundRule is a rule with the ids that its names have in one version.
type boundRule struct {
	*rule
	keys          []PropertyKey
	conditionKeys []PropertyKey
}

// filter decides what a reader sees of the entities of one version. Only one goroutine may use it.
type filter struct {
	onAll  [2][]boundRule            // by the kind of entity
	onName [2]map[uint32][]boundRule // by the id of a label or type

	// The rest is the verdict on the entity that was examined last.
	granted, hidden         bool
	grantsAll, deniesAll    bool
	grantedKeys, deniedKeys map[PropertyKey]struct{}
	ordered                 []byte // scratch
	// comparedBytes is the size of the values that conditions have read since it was reset.
	comparedBytes int
}

// newFilter leaves out the rules that no entity of the version can match.
func newFilter(g *Graph, rules []rule) *filter {
	f := &filter{onName: [2]map[uint32][]boundRule{{}, {}}, grantedKeys: map[PropertyKey]struct{}{}, deniedKeys: map[PropertyKey]struct{}{}}
	for i := range rules {
		r, satisfiable := bindRule(g, &rules[i])
		if !satisfiable {
			continue
		}
		if r.name == "" {
			f.onAll[r.entity] = append(f.onAll[r.entity], r)
		} else if id, known := g.names[r.entity.names()].id(r.name); known {
			f.onName[r.entity][id] = append(f.onName[r.entity][id], r)
		}
	}
	return f
}

func bindRule(g *Graph, r *rule) (bound boundRule, satisfiable bool) {
	bound.rule = r
	for _, name := range r.properties {
		if key, known := g.names[keyNames].id(name); known {
			bound.keys = append(bound.keys, PropertyKey(key))
		}
	}
	for _, c := range r.conditions {
		key, known := g.names[keyNames].id(c.property)
		if !known {
			return bound, false
		}
		bound.conditionKeys = append(bound.conditionKeys, PropertyKey(key))
	}
	return bound, true
}

// showsNode reports whether a node with a record is visible. nil stands for one that does not exist.
func (f *filter) showsNode(record []byte) bool {
	if record == nil {
		return false
	}
	node := nodeFields(record)
	f.begin()
	f.apply(f.onAll[NodeEntity], node)
	labels := scanLabels(record)
	for l, more := labels.next(); more; l, more = labels.next() {
		f.apply(f.onName[NodeEntity][uint32(l)], node)
	}
	return f.granted && !f.hidden
}

// showsType reports whether relationships of a type are visible between visible nodes.
func (f *filter) showsType(t Type) bool {
	f.begin()
	f.apply(f.onAll[RelationshipEntity], fields{})
	f.apply(f.onName[RelationshipEntity][uint32(t)], fields{})
	return f.granted && !f.hidden
}

// showsProperty reports whether a property of the entity that was examined last is visible.
func (f *filter) showsProperty(key PropertyKey) bool {
	_, granted := f.grantedKeys[key]
	_, denied := f.deniedKeys[key]
	return (f.grantsAll || granted) && !f.deniesAll && !denied
}

func (f *filter) begin() {
	f.granted = false
	f.hidden = false
	f.grantsAll = false
	f.deniesAll = false
	clear(f.grantedKeys)
	clear(f.deniedKeys)
}

func (f *filter) apply(rules []boundRule, entity fields) {
	for _, r := range rules {
		keys := f.deniedKeys
		switch {
		case r.action == DenyTraverse:
			f.hidden = true
		case r.action == DenyRead:
			f.deniesAll = f.deniesAll || r.allProperties
		case f.satisfies(r, entity):
			f.granted = true
			f.grantsAll = f.grantsAll || r.allProperties
			keys = f.grantedKeys
		default:
			continue
		}
		for _, key := range r.keys {
			keys[key] = struct{}{}
		}
	}
}

func (f *filter) satisfies(r boundRule, entity fields) bool {
	for i, c := range r.conditions {
		raw := entity.find(r.conditionKeys[i])
		if raw == nil || len(raw) > maxComparedBytes {
			return false
		}
		f.comparedBytes += len(raw)
		f.ordered = value.AppendOrdered(f.ordered[:0], decodeProperty(raw))
		if _, equal := c.ordered[string(f.ordered)]; !equal {
			return false
		}
	}
	return true
}

// maxComparedBytes is above the size of any value that equals an operand: an integer of one byte equals a float of nine.
const maxComparedBytes = 9 * MaxRoleBytes
