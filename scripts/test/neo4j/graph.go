package neo4j

import (
	"regexp"
	"slices"
)

// The queries that show a database. A relationship is told from its like by its nodes, as ids are not compared.
const (
	showData = `RETURN COLLECT { MATCH (n) RETURN n } + COLLECT { MATCH (a)-[r]->(b) RETURN [a, r, b] } AS parts`
	// Generated names differ, and so do the names of the types of constraints.
	showIndexes = `SHOW INDEXES YIELD type, entityType, labelsOrTypes, properties, owningConstraint WHERE type <> 'LOOKUP'
		RETURN collect([type, entityType, labelsOrTypes, properties, owningConstraint IS NOT NULL]) AS parts`
)

// mayChangeSchema matches the queries after which the indexes are read too.
var mayChangeSchema = regexp.MustCompile(`(?i)\b(INDEX|CONSTRAINT)\b|CALL (apoc\.(schema|periodic|refactor|cypher)|db\.index\.\S+create)`)

// parts returns what one of the queries above shows, sorted. An error is a part too.
func (s *Server) parts(run runner, show string) (parts []Value) {
	a := s.ask(run, show, nil, &Case{})
	if a.Error != "" {
		return []Value{ValueOf(a.Error + ": " + a.Message)}
	}
	for _, part := range a.Rows[0].decode().([]any)[0].([]any) {
		parts = append(parts, ValueOf(part))
	}
	slices.Sort(parts)
	return parts
}

// changes returns ["-", part] for each part that is gone, and ["+", part] for each new one. Both lists are sorted.
func changes(before, after []Value) (list []Value) {
	for len(before)+len(after) > 0 {
		switch {
		case len(after) == 0 || len(before) > 0 && before[0] < after[0]:
			list, before = append(list, `["-",`+before[0]+`]`), before[1:]
		case len(before) == 0 || after[0] < before[0]:
			list, after = append(list, `["+",`+after[0]+`]`), after[1:]
		default:
			before, after = before[1:], after[1:]
		}
	}
	return list
}
