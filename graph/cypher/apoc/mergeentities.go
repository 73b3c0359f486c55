package apoc

import (
	"errors"
	"slices"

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

// mergeRules reads the properties of a configuration: a mode, or a map from keys or regular expressions to modes. As a
// map has no order, longer expressions come first, and .* last.
func mergeRules(c *fn.Context, config value.Value) ([]mergeRule, error) {
	given, _ := mapOrEmpty(config).Lookup("properties")
	if given.Kind() != value.KindMap {
		mode, err := mergeMode(given)
		return []mergeRule{{mode: mode}}, err
	}
	var rules []mergeRule
	for i := range given.Map().Len() {
		key, v := given.Map().At(i)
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
func mergedProperties(c *fn.Context, all []value.Value, rules []mergeRule) (value.Value, error) {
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
				values[key], order = &items{context: c}, append(order, key)
			}
			if err := values[key].add(v); err != nil {
				return value.Null, err
			}
		}
	}
	out := entries{context: c}
	for _, key := range order {
		merged, err := mergeValues(c, key, values[key].list, rules)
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

func mergeValues(c *fn.Context, key string, values []value.Value, rules []mergeRule) (value.Value, error) {
	mode, err := modeOf(c, key, rules)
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
	if err == nil && len(set.List()) == 1 {
		return set.List()[0], nil
	}
	return set, err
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
		DELETE r WITH * WHERE a <> b OR own OR self
		CREATE (a)-[new:$(name)]->(b) SET new = kept`
	deleteOthers   = `UNWIND others AS other DELETE other`
	changeFirst    = `SET target = properties SET target:$(labels)`
	changeOne      = `SET target = properties`
	parallelOnes   = `MATCH (target)-[r]-() WITH DISTINCT r WITH type(r) AS name, startNode(r) AS a, endNode(r) AS b, collect(r) AS all WHERE size(all) > 1 RETURN all`
	labelsOfAll    = `UNWIND all AS one UNWIND labels(one) AS label RETURN collect(DISTINCT label) AS labels`
	betweenTheSame = `UNWIND all AS r WITH DISTINCT startNode(r) AS a, endNode(r) AS b RETURN count(*) = 1 AS same`
)

func mergeNodes(c *fn.Context, args []value.Value, yield func([]value.Value) error) error {
	all, err := distinctEntities(c, args[0], value.KindNode)
	if err != nil || len(all) == 0 {
		return err
	}
	rules, err := mergeRules(c, args[1])
	if err != nil {
		return err
	}
	properties, err := mergedProperties(c, all, rules)
	if err != nil {
		return err
	}
	labels, err := one(c, labelsOfAll, record("all", value.List(all)))
	if err != nil {
		return err
	}
	target, config := all[0], mapOrEmpty(args[1])
	self, told := config.Lookup("produceSelfRel")
	if !told {
		self = value.Bool(true)
	}
	given := record("target", target, "others", value.List(all[1:]), "self", self, "properties", properties, "labels", labels)
	for _, step := range []string{moveRelationships, deleteOthers, changeFirst} {
		if err := do(c, step, given); err != nil {
			return err
		}
	}
	if enabled(value.MapOf(config), "mergeRels") {
		if err := mergeParallel(c, target, rules); err != nil {
			return err
		}
	}
	return yield([]value.Value{target})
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

// mergeParallel merges the relationships of a node that have the same type, start and end.
func mergeParallel(c *fn.Context, node value.Value, rules []mergeRule) error {
	groups := items{context: c}
	err := c.Queries.Run(parallelOnes, record("target", node).Map(), func(_ []string, row []value.Value) error { return groups.add(row[0]) })
	for _, group := range groups.list {
		if err == nil {
			err = mergeInto(c, group.List(), rules)
		}
	}
	return err
}

// mergeInto merges relationships into the first one.
func mergeInto(c *fn.Context, all []value.Value, rules []mergeRule) error {
	properties, err := mergedProperties(c, all, rules)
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
	rules, err := mergeRules(c, args[1])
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
	if err := mergeInto(c, all, rules); err != nil {
		return err
	}
	return yield(all[:1])
}
