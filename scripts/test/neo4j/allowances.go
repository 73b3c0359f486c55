package neo4j

import (
	"regexp"
	"slices"
)

// allowance is a difference that the manual lists.
type allowance struct {
	// row is the first cell of its row in docs/CYPHER.md or docs/APOC.md.
	row string
	// kinds matches the whole Kind of a case.
	kinds *regexp.Regexp
	// conditions must all hold.
	conditions []condition
}

func allow(row, kinds string, conditions ...condition) allowance {
	return allowance{row, regexp.MustCompile(`^(?:` + kinds + `)$`), conditions}
}

// allowed returns the row of the manual that lists a difference, or "".
func allowed(o outcome) string {
	for _, a := range allowances {
		if a.kinds.MatchString(o.Kind) && !slices.ContainsFunc(a.conditions, func(holds condition) bool { return !holds(o) }) {
			return a.row
		}
	}
	return ""
}

// ManualRows returns the rows of the manual that the allowances name.
func ManualRows() (rows []string) {
	for _, a := range allowances {
		rows = append(rows, a.row)
	}
	return rows
}

var (
	rows, refused, counted = is(OtherRows), is(Refused), is(OtherCounters)
	rowsOrRefused          = is(OtherRows, Refused)
	operator               = `.*\bX\b.*`
	temporal               = `date|datetime|localdatetime`
	patternsOfDates        = `apoc\.(date\.(convertFormat|fields|format|parse|toYears)|temporal\.(format|toZonedTemporal))`
)

var allowances = slices.Concat(cypherAllowances, apocAllowances)

var cypherAllowances = []allowance{
	allow("ids", `id|elementId|apoc\.((node|rel)\.id|convert\.to(Json|Tree)|paths\.toJsonTree)`, rows, mentions(`\(\[?[abcrspq]\b`)),
	allow("`keys()`", `keys`, rows, inAnotherOrder),
	allow("unused names", `db\.propertyKeys|apoc\.meta\.stats`, rows),
	allow("characters above U+FFFF", `replace|split|apoc\.text\..*`, rowsOrRefused, mentions("😀")),
	allow("characters above U+FFFF", `regular expression`, rows, onlyForText("😀")),
	allow("regular expressions", `regular expression`, rows, mentions(`\\R[{*+]|\\R.*\\p\{Space\}|\(\?<?!.*\([^?]`)),
	allow("the last digits of floats", `haversin|vector\.similarity\..*|apoc\.math\..*`, rows, nearly),
	allow("the last digits of floats", `X / Y`, rows, mentions(`^.*\[duration`), nearly),
	allow("overflow", `toInteger(OrNull)?`, rowsOrRefused, argument(`1e19|1\.0 / 0\.0`)),
	allow("overflow", `apoc\.date\.(convert|format|toISO8601)|apoc\.number\.exact\.toInteger`, says(`overflow|out of range|does not fit`)),
	allow("NaN", operator, rowsOrRefused, argument(`0\.0 / 0\.0`)),
	allow("bytes", operator, rowsOrRefused, argument(`apoc\.util\.compress.*`)),
	allow("the order of types", `COLLECT \{ UNWIND \[X, Y\].*`, rows, argument(`point.*`), inAnotherOrder),
	allow("the order of types", `.*`, rows, mentions(`(?s)point\(.*ORDER BY`), givenCase, inAnotherOrder),
	allow("the order of types", `\[X\] < \[Y\]`, rows, argument(`(point|duration).*`)),
	allow("invalid arguments", `left|substring`, says(`cannot be negative`)),
	allow("invalid arguments", temporal, says(`from an empty map`)),
	allow("invalid arguments", `\+X`, says(`must be a number`)),
	allow("invalid arguments", `X / Y`, says(`/ by zero`), argument(`duration.*`)),
	allow("invalid arguments", `toFloat(OrNull)?`, rows, argument(`'1f'`)),
	allow("invalid arguments", `apoc\.coll\.toSet\(X\)`, says(`found MAP`)),
	allow("bugs of Neo4j", `range`, rows, returns(`[[]]`)),
	allow("bugs of Neo4j", `-X`, rows, argument(`0\.0`)),
	allow("bugs of Neo4j", `split`, rows, argument(`\['a', null\]`)),
	allow("a dynamic type with a variable length", `generated query`, rows, mentions(`:\$\w*\(\$\w+\)\*`)),
	allow("zones such as `GMT+08:00`", `datetime|apoc\.temporal\.toZonedTemporal`, rows, mentions(`GMT\+08:00`)),
	allow("counters", `(apoc|db\.create)\..*`, counted, mentions(`CALL `)),
	allow("counters", `loader`, counted, onlyPropertiesSet),
	allow("analysers", `.*`, says(`lists, and not "(armenian|basque|bulgarian|catalan|czech|galician|greek|indonesian|latvian|lithuanian|thai)"`)),
	allow("analysers", `db\.index\.fulltext\.listAvailableAnalyzers`, rows),
	allow("analysers", `analyser (classic|spanish)`, rows),
	allow("a write after `IN TRANSACTIONS`", `.*`, refused, mentions(`IN TRANSACTIONS`), givenCase),
}

var apocAllowances = []allowance{
	allow("sets", `apoc\.(agg\.graph|coll\.(disjunction|intersection|subtract|union)|nodes?\.relationship\.types|graph\.from.*|neighbors\.byhop|path\.subgraphAll)`, rows, inAnotherOrder),
	allow("sets", `apoc\.coll\.duplicates`, rows, argument(`\[1, 1\.0\]`)),
	allow("sets", `apoc\.path\.expandConfig`, rows, mentions(`RELATIONSHIP_LEVEL`)),
	allow("null for an argument", `apoc\.(coll\.sort(Maps|Nodes)|date\.(add|convert)|map\.(fromNodes|groupBy(Multi)?|removeKey|updateTree))`, rows, argument(`null`), returns(`[null]`)),
	allow("null for an argument", `apoc\.(agg\.percentiles|text\.(slug|sorensenDiceSimilarity))`, rows, argument(`null`)),
	allow("null for an argument", `apoc\.(algo\.dijkstra|coll\.sortMulti|map\.values|refactor\.(extractNode|rename\..*|setType))`, says(`(?i)null|a dynamic label`), mentions(`null`)),
	allow("values as text", `apoc\.(coll\.frequenciesAsMap|map\.(fromValues|setValues)|text\.format)`, rows, mentions(`\[\[|\[\{|null`)),
	allow("arguments of another type", `apoc\.(label\.exists|number\.arabicToRoman)`, says(`expects|must be`)),
	allow("arguments of another type", `apoc\.convert\.to(Node|Relationship)List`, rows),
	allow("arguments of another type", `apoc\.convert\.to(List|Set)`, rows, mentions(`\([pq]\)`)),
	allow("arguments out of range", `apoc\.(coll\.partition|number\.(arabicToRoman|exact\.toInteger))`, says(`positive|1 to 3999|precision must be`)),
	allow("arguments out of range", `apoc\.agg\.(maxItems|minItems)`, rows, argument(`0(\.0)?`)),
	allow("arguments out of range", `apoc\.(agg\.slice|algo\.allSimplePaths)`, rows, argument(`-1`)),
	allow("arguments out of range", `apoc\.coll\.containsAllSorted`, rows, argument(`\[3, 1, 2, 1\]|\[1\.5, -2\.5\]`)),
	allow("arguments out of range", `apoc\.text\.indexOf`, rows, argument(`''`)),
	allow("bugs of APOC", `apoc\.coll\.(pairs|dropDuplicateNeighbors)`, rows, argument(`\[(7|null)\]`)),
	allow("bugs of APOC", `apoc\.number\.arabicToRoman|apoc\.text\.doubleMetaphone|apoc\.schema\.properties\.distinct(Count)?|apoc\.meta\.(nodes\.count|(node|rel)TypeProperties)`, rows),
	allow("bugs of APOC", `apoc\.algo\.aStarConfig`, rows, mentions(`aStarConfig\(c, a|aStarConfig\(a, c`)),
	allow("bugs of APOC", `apoc\.(math\.(coth|tanh)|text\.sorensenDiceSimilarity)`, rows, neo4jReturns(`[{"$float":"nan"}]`)),
	allow("bugs of APOC", `apoc\.map\.unflatten`, rows, argument(`'a'`)),
	allow("bugs of APOC", `apoc\.json\.path`, rows, mentions(`NaN`)),
	allow("mixed types", `apoc\.coll\.max`, rows, argument(`\['.*, 1.*`)),
	allow("mixed types", `apoc\.atomic\.(add|subtract|concat)`, rows),
	allow("`apoc.agg.percentiles`, `apoc.agg.statistics`, `apoc.stats.degrees`", `apoc\.(agg\.(percentiles|statistics)|stats\.degrees)`, rows),
	allow("patterns of dates", patternsOfDates, says(`does not match the date format|is not a date and time|is not supported|no time zone|has no offsetSeconds`)),
	allow("patterns of dates", patternsOfDates, rows, mentions(`\+05:30|w W F|XXX`)),
	allow("numbers in texts", `apoc\.number\.exact\..*`, says(`"２０" is no decimal number`)),
	allow("numbers in texts", `apoc\.number\.exact\..*`, says(`is no decimal number`), argument(`''`)),
	allow("numbers in texts", `apoc\.number\.parse(Float|Int)`, rows, argument(`'(-1\.5e3| 7 |\+3|２０|1e400|NaN)'`)),
	allow("numbers in texts", `apoc\.number\.parseInt`, rows, returns(`[null]`), neo4jReturns(`[9223372036854775807]`)),
	allow("numbers in texts", `apoc\.number\.parse(Float|Int)`, rows, argument(`'1,234\.5'|'de'`), argument(`'[#0.][^']*'`)),
	allow("numbers in texts", `apoc\.text\.format`, rows, argument(`'%x'`), argument(`\[-.*`)),
	allow("words in texts", `apoc\.text\.((de)?capitalizeAll|snakeCase|toUpperCase)`, rows, argument(`' a,b;c '|'fooBar_baz-qux'|'Ärger ß'`)),
	allow("`apoc.util.compress`", `apoc\.util\.compress`, rows),
	allow("reports", `apoc\.(export\..*|cypher\.runMany(ReadOnly)?|refactor\.collapseNode|meta\.(data\.of|graph|graphSample|subGraph)|schema\.(nodes|relationships))`, rows),
	allow("`apoc.refactor.*`, `apoc.cypher.runMany`", `apoc\.cypher\.runMany(ReadOnly)?`, says(`a node pattern expects a node`)),
	allow("`apoc.refactor.*`, `apoc.cypher.runMany`", `apoc\.periodic\.commit`, rows, argument(`\{.*\bn: .*`)),
}
