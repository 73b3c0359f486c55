// Package dialect names the rules in which Nexus's Cypher differs from Neo4j's because programs for Nexus may rely on them. A tenant's
// setting cypher chooses all of Neo4j's rules or none.
//
// The dialect is a part of a prepared query: the parser puts it into the tree, the binder into the bound query, and a run into the
// context of its functions. The code for a rule asks Dialect.Has.
//
// Where Cypher 5 and Cypher 25 differ, a rule holds for only one of them, and the prefix CYPHER 25 of a query chooses.
//
// To add a rule: a constant and its row in Table. `go test ./graph/cypher -run Dialect -rewrite` updates docs/CYPHER.md.
package dialect

// Dialect is a set of Neo4j's rules. A single rule is a Dialect too.
type Dialect uint32

// The rules. Table describes them.
const (
	SetOrder Dialect = 1 << iota
	NullCounts
	MergeNaN
	EmptyNames
	MixedLists
	EmbeddingChecks
	SinglePrecision
	RepeatedNames
	ElementIDs
	LabelOrder
	ShowOrder
	Milliseconds
	Fractions
	ZoneBesideParts
	FloatByZero
	Conditions
	IntegerConversion
	WhiteSpace
	CaseFolding
	Escapes
	Points
	MapOrder
	Aggregates
	SubqueryAggregates
	ImportedKeys
	Listings
	Shadowing
	ProjectionColumns
	StaticTypes
	ShortestList
	APOC

	// Nexus and Neo4j are the values of the setting.
	Nexus Dialect = 0
	Neo4j         = APOC<<1 - 1

	// prefixed is no rule. It says that the query begins with CYPHER 25.
	prefixed Dialect = 1 << 31
	// only5 and only25 are the rules of one language.
	only5  = SubqueryAggregates
	only25 = ImportedKeys | Listings
)

// Has reports whether the dialect follows Neo4j in a rule.
func (d Dialect) Has(rule Dialect) bool {
	if d.Is25() {
		return d&rule&^only5 != 0
	}
	return d&rule&^only25 != 0
}

// In25 returns the dialect for a query with the prefix CYPHER 25, or for one without.
func (d Dialect) In25(yes bool) Dialect {
	if yes {
		return d | prefixed
	}
	return d &^ prefixed
}

// Is25 reports whether the query has the prefix CYPHER 25.
func (d Dialect) Is25() bool { return d&prefixed != 0 }

// Score returns a similarity or the score of a search with the precision of the rule SinglePrecision.
func (d Dialect) Score(x float64) float64 {
	if d.Has(SinglePrecision) {
		return float64(float32(x))
	}
	return x
}

// Row describes a rule in Markdown. Its example, on an empty graph, has another outcome with that rule alone.
type Row struct {
	Rule                  Dialect
	Example, Nexus, Neo4j string
}

// Table has a row for each rule.
var Table = []Row{
	{
		SetOrder, "CREATE (n) SET n = {a: '1'}, n.a = toInteger(n.a) RETURN n.a",
		"all items of a `SET` are computed first. The notification `SET_ORDER` says where that matters", "[items run from left to right](#what-a-clause-sees)",
	},
	{NullCounts, "CREATE (n) SET n.a = null, n.b = 1", "null counts as a property set only if it removes one", "in a map or among several items it always counts"},
	{MergeNaN, "MERGE ({a: toFloat('NaN')})", "creates a node each time", "fails"},
	{EmptyNames, "CREATE (n) SET n[''] = 1", "stores a property without a name", "fails"},
	{MixedLists, "CREATE ({a: [1, 'x']})", "stores the list, with the notification `MIXED_LIST`", "fails"},
	{
		EmbeddingChecks, "CREATE (n) WITH n CALL db.create.setNodeVectorProperty(n, 'e', null)",
		"stores any list, and null removes the property", "takes only finite numbers",
	},
	{
		SinglePrecision, "RETURN vector.similarity.euclidean([1, 0], [1, 2])",
		"similarities, the scores of searches, and what `db.create.set…VectorProperty` stores have 64 bits", "they are rounded to 32 bits",
	},
	{RepeatedNames, "CREATE INDEX FOR (n:A) ON (n.x, n.x)", "creates an index or constraint that repeats a name", "fails"},
	{ElementIDs, "CREATE (n) RETURN elementId(n)", "`n:0` and `r:0`", "`4:nexus:0` and `5:nexus:0`"},
	{LabelOrder, "CREATE (:B) CREATE (n:A:B) RETURN labels(n)", "sorted", "in the order in which the database first saw them"},
	{
		ShowOrder, "SHOW FUNCTIONS YIELD name, category WHERE name = 'pi' RETURN *",
		"`*` sorts the columns. Indexes and constraints come in the order of their creation", "`*` keeps the order of `YIELD`. They come by name",
	},
	{Milliseconds, "RETURN datetime().nanosecond % 1000000", "the times of the statement and the transaction have nanoseconds", "they have milliseconds"},
	{Fractions, "RETURN toString(localtime('09:30:00.5'))", "a fraction has 3, 6 or 9 digits", "it ends with no zero"},
	{ZoneBesideParts, "RETURN date({year: 2024, timezone: 'UTC'})", "a value without a zone ignores `timezone`", "fails"},
	{FloatByZero, "WITH 1.0 AS x RETURN x / 0", "infinity", "fails. `x / 0.0` and `1.0 / 0` are infinity"},
	{Conditions, "WITH {a: 'x'} AS m RETURN CASE WHEN m.a THEN 1 END", "`WHEN` takes a string or a number for false", "fails"},
	{IntegerConversion, "RETURN toInteger(0.0 / 0.0), toInteger('２')", "null and null", "0 and 2. With `CYPHER 25`, `toInteger` and `toFloat` also read literals such as `' 0x1F '` and `'1_000'`"},
	{WhiteSpace, `RETURN trim('\u00A0a')`, "removes no-break spaces too", "keeps them"},
	{CaseFolding, "RETURN 'É' =~ '(?i)é'", "`(?i)` ignores the case of all letters", "only that of ASCII letters, unless it is `(?iu)`"},
	{Escapes, `RETURN '\U0001F600'`, "`\\U` with eight digits is a character, and a backslash escapes a backtick", "both stay as written"},
	{
		Points, "RETURN point({x: 1, y: 2, name: null})",
		"other keys are ignored, coordinates may be infinite or NaN, and a parameter is taken as it comes",
		"any null gives null, and coordinates must be finite. A parameter is checked and wrapped as by `point()`",
	},
	{MapOrder, "RETURN {a: 1} < {a: 2}", "null. Maps are sorted by their first key", "maps are compared and sorted by size, then keys, then values"},
	{
		Aggregates, "UNWIND [] AS x RETURN stDev(x)", "0.0. `percentileCont` always gives a float, and `avg` keeps hours as hours",
		"null. `percentileCont` gives an integer that it hits, and `avg` carries 24 hours into a day",
	},
	{
		SubqueryAggregates, "CREATE (a) RETURN COUNT { MATCH (a)-->(b) WITH count(b) AS n RETURN n }",
		"`WITH` and an aggregate give a row even if nothing matched",
		"not directly in `EXISTS`, `COUNT` or `COLLECT` that uses an outer variable, with the notification `AGGREGATE_WITHOUT_ROW`. They do with `CYPHER 25`",
	},
	{
		ImportedKeys, "CYPHER 25 CREATE (a) CALL (a) { MATCH (a)-->() WITH *, count(*) AS n RETURN n } RETURN n",
		"`*` makes an imported variable a grouping key, and its use beside an aggregate does not", "with `CYPHER 25`, it is the other way round, and `WHEN` imports the columns before `NEXT`",
	},
	{
		Listings, "CYPHER 25 SHOW CONSTRAINTS",
		"the columns and types of Neo4j 5",
		"with `CYPHER 25`, [`SHOW`](#show) has its new columns, `NODE_PROPERTY_UNIQUENESS` and times as `ZONED DATETIME`, and `db.schema.*TypeProperties` has the names of `valueType()`",
	},
	{Shadowing, "WITH 1 AS x RETURN COUNT { WITH 2 AS x RETURN x }", "a subquery declares an outer name again, with the notification `SHADOWED_VARIABLE`", "is refused"},
	{
		ProjectionColumns, "WITH {a: 1} AS m RETURN m, m {.a}",
		"names the map's column after its expression. `RETURN m {.a} ORDER BY m.b` sorts by the original's `b`",
		"is refused, since both columns are `m`. `ORDER BY` and `WHERE` read the new map, unless they [repeat an item](#names-in-order-by-and-where)",
	},
	{
		StaticTypes, "WITH 1 AS x RETURN 1 IN x",
		"runs. So does a union such as `INTEGER NOT NULL \\| FLOAT`, which includes null, with the notification `MIXED_NULLABILITY`", "both are refused",
	},
	{ShortestList, "CREATE ()-[:R]->() WITH 1 AS x MATCH shortestPath(()-[r]->()) RETURN valueType(r)", "without `*`, `r` is a relationship", "it is a list"},
	{
		APOC, "RETURN apoc.coll.contains([null], null)",
		"APOC's functions have [their earlier answers](APOC.md#the-setting-cypher) for some nulls and odd arguments", "they have those of APOC",
	},
}
