package neo4j

import (
	"slices"
	"strings"
)

// Operators returns every operator and form of expression with every pair of some values of all types.
func Operators() (cases []Case) {
	operands := slices.Concat(constants, temporals[2:6], durations[1:3], points[1:3], values(`null ¦ 0.0 ¦ 0.0 / 0.0 ¦ 9223372036854775807 ¦ 'ab' ¦ [[1], 2]
		{a: 2} ¦ {b: 0} ¦ {a: 1, b: null} ¦ 'year' ¦ apoc.util.compress('aÿ', {compression: 'NONE'})`))
	for _, form := range values(`X + Y ¦ X - Y ¦ X * Y ¦ X / Y ¦ X % Y ¦ X ^ Y ¦ X || Y ¦ X = Y ¦ X <> Y ¦ X < Y ¦ X <= Y ¦ X > Y ¦ X >= Y ¦ X AND Y ¦ X OR Y ¦ X XOR Y
		X IN Y ¦ X STARTS WITH Y ¦ X[Y] ¦ X[..Y] ¦ X[Y..] ¦ CASE X WHEN Y THEN 1 END ¦ [X] < [Y] ¦ [X] <= [Y] ¦ {k: X} >= {k: Y}
		COLLECT { UNWIND [X, Y] AS v RETURN v ORDER BY v } ¦ COUNT { UNWIND [X, Y] AS v RETURN DISTINCT v }`) {
		for _, x := range operands {
			for _, y := range operands {
				cases = append(cases, expression(form, x, y))
			}
		}
	}
	for _, form := range values(`-X ¦ +X ¦ NOT X ¦ X.a ¦ X.year ¦ X.x ¦ CASE WHEN X THEN 1 ELSE 0 END ¦ [v IN X | v] ¦ [v IN [1] WHERE X] ¦ any(v IN X WHERE v = 1)
		reduce(s = 0, v IN X | s + 1) ¦ [v IN [X] | v {.a, .year}] ¦ [v IN [X] | v {a: 0, .*}] ¦ COUNT { UNWIND X AS v RETURN v } ¦ valueType(X) ¦ X IS :: LIST<INTEGER>
		COUNT { WITH 1 AS v WHERE X RETURN v } ¦ size(X) ¦ isEmpty(X) ¦ head(X) ¦ last(X) ¦ tail(X) ¦ reverse(X) ¦ keys(X) ¦ range(0, 3, X) ¦ toStringList(X)
		point.distance(X, point({x: 0, y: 0})) ¦ toLower(X) ¦ abs(X) ¦ left('abc', X) ¦ split('a1b', X) ¦ apoc.coll.toSet(X) ¦ apoc.text.join(X, '-')`) {
		for _, x := range operands {
			cases = append(cases, expression(form, x))
		}
	}
	return cases
}

var operandNames = strings.NewReplacer("XOR", "XOR", "BY", "BY", "X", "$a[0]", "Y", "$a[1]")

func expression(form string, operands ...string) Case {
	return Case{Kind: form, Query: "RETURN " + operandNames.Replace(form) + " AS x", Arguments: operands}
}
