package apoc

import (
	"cmp"
	"errors"
	"slices"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/cypher/regex"
	"github.com/hivellm/nexus/graph/value"
)

// mergeRule says what becomes of the properties with a key, or whose keys match.
type mergeRule struct {
	key     string
	pattern *regex.Pattern // nil for all
	mode    string
}

// merging is how the properties of nodes, or of relationships, are merged.
type merging struct {
	rules []mergeRule
	// alwaysList keeps a combined property a list even if it has a single value.
	alwaysList bool
}

// newMerging reads a configuration. Without its setting properties, those of nodes are overwritten and those of relationships combined.
func newMerging(c *fn.Context, config value.Value, kind value.Kind) (m merging, err error) {
	s := settings{m: mapOrEmpty(config)}
	given := s.get("properties", fn.Any)
	if given.IsNull() && kind == value.KindRelationship {
		given = value.String("combine")
	}
	m.alwaysList = s.flag("singleElementAsArray", false)
	m.rules, err = mergeRules(c, given)
	return m, cmp.Or(err, s.err)
}

// mergeRules reads a mode, or a map from keys or regular expressions to modes. As a map has no order, longer expressions come
// first, and .* last.
func mergeRules(c *fn.Context, given value.Value) ([]mergeRule, error) {
	if given.Kind() != value.KindMap {
		mode, err := mergeMode(given)
		return []mergeRule{{mode: mode}}, err
	}
	var rules []mergeRule
	for i := range given.Map().Len() {
		key, v := given.Map().At(i)
		if v.IsNull() {
			return nil, invalid("the mode for %q cannot be null", key)
		}
		mode, err := mergeMode(v)
		if err != nil {
			return nil, err
		}
		pattern, err := regex.CompileWithin(key, c.Charge)
		if errors.As(err, new(*regex.SyntaxError)) {
			return nil, invalid("the key %q is not a regular expression: %v", key, err.Error())
		} else if err != nil {
			return nil, err
		}
		rules = append(rules, mergeRule{key, pattern, mode})
	}
	slices.SortStableFunc(rules, func(a, b mergeRule) int { return len(b.key) - len(a.key) })
	return append(rules, mergeRule{mode: "overwrite"}), nil
}

func mergeMode(v value.Value) (string, error) {
	if v.IsNull() {
		return "overwrite", nil
	}
	if v.Kind() == value.KindString {
		switch v.Str() {
		case "overwrite", "override":
			return "overwrite", nil
		case "discard", "combine":
			return v.Str(), nil
		}
	}
	return "", invalid("properties must be 'overwrite', 'discard' or 'combine', or a map from keys to these")
}

// mergedProperties returns the properties of several entities as one map.
func mergedProperties(c *fn.Context, all []value.Value, how merging) (value.Value, error) {
	values := map[string]*items{}
	var order []string
	for _, v := range all {
		properties, err := fn.PropertiesOf(c, v)
		if err != nil {
			return value.Null, err
		}
		for i := range properties.Len() {
			key, v := properties.At(i)
			if values[key] == nil {
				values[key] = &items{context: c}
				order = append(order, key)
			}
			if err := values[key].add(v); err != nil {
				return value.Null, err
			}
		}
	}
	out := entries{context: c}
	for _, key := range order {
		merged, err := mergeValues(c, key, values[key].list, how)
		if err == nil {
			err = out.set(key, merged)
		}
		if err != nil {
			return value.Null, err
		}
	}
	return out.value(), nil
}

// modeOf returns the mode of the first rule for a key. One that names it comes before all expressions.
func modeOf(c *fn.Context, key string, rules []mergeRule) (string, error) {
	for _, rule := range rules {
		if rule.key == key {
			return rule.mode, nil
		}
	}
	for _, rule := range rules {
		if rule.pattern == nil {
			return rule.mode, nil
		}
		if matches, err := rule.pattern.MatchWithin(key, c.Charge); err != nil || matches {
			return rule.mode, err
		}
	}
	return "", nil
}

func mergeValues(c *fn.Context, key string, values []value.Value, how merging) (value.Value, error) {
	mode, err := modeOf(c, key, how.rules)
	switch {
	case err != nil:
		return value.Null, err
	case mode == "discard" || len(values) == 1:
		return values[0], nil
	case mode == "overwrite":
		return values[len(values)-1], nil
	}
	flat, err := flatten(c, []value.Value{value.List(values), value.Bool(false)})
	if err != nil {
		return value.Null, err
	}
	set, err := toSet(c, []value.Value{flat})
	if err != nil {
		return value.Null, err
	}
	list := set.List()
	if len(list) == 1 && !how.alwaysList {
		return list[0], nil
	}
	if !slices.ContainsFunc(list, func(v value.Value) bool { return v.Kind() != list[0].Kind() }) {
		return set, nil
	}
	return c.ListOf(len(list), func(i int) (value.Value, error) { // values of different types are kept as strings
		text, err := textOf(c, list[i])
		return value.String(text), err
	})
}

// distinctEntities returns the nodes or relationships of a list, each one once.
func distinctEntities(c *fn.Context, list value.Value, kind value.Kind) ([]value.Value, error) {
	if list.IsNull() {
		return nil, nil
	}
	set, err := bagOf(c, list.List())
	if err != nil {
		return nil, err
	}
	kept, err := set.list(func(e *entry) bool { return !e.item.IsNull() })
	if err != nil {
		return nil, err
	}
	for _, v := range kept.List() {
		if v.Kind() != kind {
			return nil, invalid("expected a list of %s, found %s", kind.String(), v.Kind())
		}
	}
	return kept.List(), nil
}

// The steps of merging nodes. The others are deleted before the first one gets their properties, as a constraint may
// require that these are unique.
const (
	moveRelationships = `UNWIND others AS other MATCH (other)-[r]-() WITH DISTINCT r, others, target, self
		WITH r, type(r) AS name, properties(r) AS kept, startNode(r) = endNode(r) AS own, self,
			CASE WHEN startNode(r) IN others THEN target ELSE startNode(r) END AS a, CASE WHEN endNode(r) IN others THEN target ELSE endNode(r) END AS b
		DELETE r WITH * WHERE self OR NOT own
		CREATE (a)-[new:$(name)]->(b) SET new = kept`
	deleteOthers = `UNWIND others AS other DELETE other`
	changeFirst  = `SET target = properties SET target:$(labels)`
	changeOne    = `SET target = properties`
	loopsOfFirst = `MATCH (target)-[r]->(target) RETURN collect(r) AS loops`
	deleteLoops  = `MATCH (target)-[r]->(target) WHERE NOT r IN preserved DELETE r`
	parallelOnes = `MATCH (target)-[r]-() WHERE NOT r IN preserved WITH DISTINCT r ORDER BY id(r)
		WITH type(r) AS name, startNode(r) AS a, endNode(r) AS b, collect(r) AS all WHERE size(all) > 1 RETURN all`
	labelsOfAll    = `UNWIND all AS one UNWIND labels(one) AS label RETURN collect(DISTINCT label) AS labels`
	betweenTheSame = `UNWIND all AS r WITH DISTINCT startNode(r) AS a, endNode(r) AS b RETURN count(*) = 1 AS same`
)

func mergeNodes(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	all, err := distinctEntities(c, args[0], value.KindNode)
	if err != nil || len(all) == 0 {
		return err
	}
	target := all[0]
	if !exists(c, target) {
		return fn.Deleted(target)
	}
	all = slices.DeleteFunc(all, func(v value.Value) bool { return !exists(c, v) }) // an earlier row has merged them
	s := settings{m: mapOrEmpty(args[1])}
	self := s.flag("produceSelfRel", true)
	mergeRels := s.flag("mergeRels", false)
	preserve := s.flag("preserveExistingSelfRels", true)
	how, err := newMerging(c, args[1], value.KindNode)
	err = cmp.Or(err, s.err)
	if err != nil {
		return err
	}
	if len(all) == 1 {
		return yield(all)
	}
	preserved := empty
	if mergeRels && preserve {
		if preserved, err = one(c, loopsOfFirst, record("target", target)); err != nil {
			return err
		}
	}
	if err = absorb(c, all, how, self); err == nil && mergeRels {
		err = mergeParallel(c, record("target", target, "preserved", preserved), args[1], self)
	}
	if err != nil {
		return err
	}
	return yield(all[:1])
}

// absorb gives the first node the relationships, labels and properties of the others, and deletes them. Without self, it drops their loops.
func absorb(c *fn.Context, all []value.Value, how merging, self bool) error {
	properties, err := mergedProperties(c, all, how)
	if err != nil {
		return err
	}
	labels, err := one(c, labelsOfAll, record("all", value.List(all)))
	if err != nil {
		return err
	}
	given := record("target", all[0], "others", value.List(all[1:]), "self", value.Bool(self), "properties", properties, "labels", labels)
	for _, step := range []string{moveRelationships, deleteOthers, changeFirst} {
		if err := do(c, step, given); err != nil {
			return err
		}
	}
	if c.Absorbed == nil {
		c.Absorbed = map[graph.NodeID]bool{}
	}
	for _, v := range all[1:] {
		c.Absorbed[v.NodeID()] = true
	}
	return nil
}

// do runs a query without looking at its rows.
func do(c *fn.Context, text string, given value.Value) error {
	return c.Queries.Run(text, given.Map(), func([]string, []value.Value) error { return nil })
}

// one runs a query and returns the first value of its last row.
func one(c *fn.Context, text string, given value.Value) (value.Value, error) {
	found := value.Null
	err := c.Queries.Run(text, given.Map(), func(_ []string, row []value.Value) error {
		found = itemAt(row, 0)
		return nil
	})
	return found, err
}

// mergeParallel merges the relationships of a target that have the same type, start and end, except for the preserved ones.
// Without self, it deletes its loops instead.
func mergeParallel(c *fn.Context, given, config value.Value, self bool) error {
	how, err := newMerging(c, config, value.KindRelationship)
	if err == nil && !self {
		err = do(c, deleteLoops, given)
	}
	if err != nil {
		return err
	}
	groups := items{context: c}
	err = c.Queries.Run(parallelOnes, given.Map(), func(_ []string, row []value.Value) error { return groups.add(row[0]) })
	for _, group := range groups.list {
		if err == nil {
			err = mergeInto(c, group.List(), how)
		}
	}
	return err
}

// mergeInto merges relationships into the first one.
func mergeInto(c *fn.Context, all []value.Value, how merging) error {
	properties, err := mergedProperties(c, all, how)
	if err != nil {
		return err
	}
	given := record("target", all[0], "others", value.List(all[1:]), "properties", properties)
	if err := do(c, deleteOthers, given); err != nil {
		return err
	}
	return do(c, changeOne, given)
}

func mergeRelationships(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	all, err := distinctEntities(c, args[0], value.KindRelationship)
	if err != nil || len(all) == 0 {
		return err
	}
	how, err := newMerging(c, args[1], value.KindRelationship)
	if err != nil {
		return err
	}
	same, err := one(c, betweenTheSame, record("all", value.List(all)))
	if err != nil {
		return err
	}
	if !same.Bool() {
		return invalid("all relationships to merge must have the same start node and the same end node")
	}
	if err := mergeInto(c, all, how); err != nil {
		return err
	}
	return yield(all[:1])
}
