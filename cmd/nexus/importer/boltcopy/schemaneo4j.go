package boltcopy

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// vectorTuning are the settings that Neo4j lists for every vector index, and Nexus only if they were given. What they change in
// Nexus shows in vector.quantization.enabled.
var vectorTuning = []string{"vector.quantization.type", "vector.default_search_expansion_factor"}

// vectorSettings are the settings of a vector index that Nexus knows. Neo4j's others only tune its search.
var vectorSettings = append([]string{
	"vector.dimensions", "vector.similarity_function", "vector.quantization.enabled", "vector.hnsw.m", "vector.hnsw.ef_construction",
}, vectorTuning...)

// neo4jRules reads the schema of Neo4j 4.2 and later, or of Nexus. It uses the columns, as the syntax of createStatement
// depends on the release.
func (d *Download) neo4jRules(ctx context.Context, s *Source) ([]rule, error) {
	indexes, err := d.listSchema(ctx, s, "indexes", "SHOW INDEXES YIELD *")
	if err != nil {
		return nil, err
	}
	constraints, err := d.listSchema(ctx, s, "constraints", "SHOW CONSTRAINTS YIELD *")
	if err != nil {
		return nil, err
	}
	var rules []rule
	owned := map[string]int64{} // the index of a constraint has its name, and the lower id
	for _, index := range indexes {
		if r := ruleOf(index); index["owningConstraint"] != nil || index.text("uniqueness") == "UNIQUE" {
			owned[r.name] = r.id
		} else if d.describeIndex(&r, index) {
			rules = append(rules, r)
		}
	}
	for _, constraint := range constraints {
		r := ruleOf(constraint)
		if id, found := owned[r.name]; found {
			r.id = id
		}
		r.requirement = requirementOf(constraint)
		if r.requirement == "" {
			d.Omitted.add(fmt.Sprintf("the constraint %.60q: %.200q is not supported", r.name, strings.TrimSpace(constraint.text("type")+" "+constraint.text("propertyType"))), "")
			continue
		}
		rules = append(rules, r)
	}
	slices.SortStableFunc(rules, func(a, b rule) int { return cmp.Compare(a.id, b.id) })
	return rules, nil
}

func ruleOf(listed row) rule {
	id, has := listed["id"].(int64)
	if !has {
		id = -1
	}
	return rule{
		id: id, name: listed.text("name"), relationship: listed.text("entityType") == "RELATIONSHIP",
		labels: listed.texts("labelsOrTypes"), properties: listed.texts("properties"),
	}
}

// describeIndex sets kind and settings, and reports whether Nexus has the kind.
func (d *Download) describeIndex(r *rule, listed row) bool {
	options, _ := listed["options"].(map[string]any)
	r.settings, _ = options["indexConfig"].(map[string]any)
	r.index = listed.text("type")
	switch r.index {
	case "BTREE": // Neo4j 4's, whose settings are for points
		r.index = "RANGE"
		r.settings = nil
	case "RANGE", "TEXT", "POINT", "LOOKUP", "FULLTEXT":
	case "VECTOR":
		for _, key := range slices.Sorted(maps.Keys(r.settings)) {
			if !slices.Contains(vectorSettings, key) {
				d.Notes.add(fmt.Sprintf("the index %.60q is created without its setting %.60q", r.name, key), "")
				delete(r.settings, key)
			}
		}
	default:
		d.Omitted.add(fmt.Sprintf("the index %.60q: %.60q is not supported", r.name, r.index), "")
		return false
	}
	return true
}

// requirementOf returns "" for a constraint that Nexus does not have.
func requirementOf(listed row) string {
	switch kind := listed.text("type"); {
	case strings.HasSuffix(kind, "UNIQUENESS"):
		return "UNIQUE"
	case kind == "NODE_KEY", kind == "RELATIONSHIP_KEY":
		return strings.ReplaceAll(kind, "_", " ")
	case strings.HasSuffix(kind, "_PROPERTY_EXISTENCE"):
		return "NOT NULL"
	case strings.HasSuffix(kind, "_PROPERTY_TYPE"):
		return typed(listed.text("propertyType"))
	}
	return ""
}
