package neo4j

import (
	"regexp"
	"slices"
)

// allowance is a difference that the manual lists.
type allowance struct {
	// row is the first cell of its row in docs/CYPHER.md or docs/reference/differences.md.
	row string
	// kinds matches the whole Kind of a case.
	kinds *regexp.Regexp
	// conditions must all hold.
	conditions []condition
	// write is how the row names the very case in which the graph differs. Without it, the graph must be the same.
	write string
}

func whole(pattern string) *regexp.Regexp { return re(`^(?:` + pattern + `)$`) }

func allow(row, kinds string, conditions ...condition) allowance {
	return allowance{row: row, kinds: whole(kinds), conditions: conditions}
}

// allowWrite allows another graph, and the other rows that come with it.
func allowWrite(row, write, kinds string, conditions ...condition) allowance {
	return allowance{row, whole(kinds), conditions, write}
}

// covers reports whether the allowance holds for a case of its kinds.
func (a allowance) covers(o outcome) bool {
	return (a.write != "" || o.how != OtherGraph && o.how != AcceptedWrite) &&
		!slices.ContainsFunc(a.conditions, func(holds condition) bool { return !holds(o) })
}

// allowed returns the row of the manual that lists a difference, or "".
func allowed(o outcome) string {
	for _, a := range allowances {
		if a.kinds.MatchString(o.Kind) && a.covers(o) {
			return a.row
		}
	}
	return ""
}

var (
	rows, refused, counted = is(OtherRows), is(Refused), is(OtherCounters)
	rowsOrRefused          = is(OtherRows, Refused)
	refusedAnalysers       = `armenian|basque|bulgarian|catalan|czech|galician|greek|indonesian|latvian|lithuanian|thai`
	treeIDs                = `(.*\.)?_(id|elementId)`
	operator               = `.*\bX\b.*`
	temporal               = `date|datetime|localdatetime|(local|zoned)_datetime`
	patternsOfDates        = `apoc\.(date\.(convertFormat|fields|format|parse|toYears)|temporal\.(format|toZonedTemporal))`
)

var allowances = slices.Concat(cypherAllowances, apocAllowances)

var cypherAllowances = []allowance{
	allow("statements that would drop data", `.*`, says(`was deleted in this statement`), mentions(`(?s)DELETE .*(properties\(|keys\(|\.\*|mergeNodes\()`)),
	allow("statements that would drop data", `.*`, says(`has no such day|needs a time of day without gaps|needs an offset, and not|needs a sign of its own`)),
	allow("aggregates in subqueries", `.*`, rows, mentions(`(?s)(EXISTS|COUNT|COLLECT|CALL \([^)]*\)) \{.*(WITH|RETURN) [^{}]*(count|sum|collect|min|max|avg)\(`), givenCase),
	allowWrite("aggregates in subqueries", "always have their row", `names and scopes`, is(OtherRows, OtherGraph, OtherCounters),
		mentions(`(EXISTS|COUNT|COLLECT) \{.* WITH (count|sum|max)\([^()]*\) AS `)),
	allow("unrelated keys of a point", `point`, rows, argument(`\{.*name: null\}`), neo4jReturns(`[null]`)),
	allow("numbers in texts", `to(Integer|Float)(OrNull|List)?`, rows, mentions(`' +[-\d.]+ *'|'-?0[xo]|'\d+_\d`)),
	allowWrite("what Neo4j does not store", "they are stored", `.*`,
		neo4jSays(`non-finite coordinate|includes a \w+( \w+)? more than once|not a valid token name|ArrayStoreException|homogeneous list|mixed types|Collections containing mixed`)),
	allowWrite("what Neo4j does not compile", "declares an outer name again", `.*`, neo4jSays(`is shadowing`)),
	allow("what Neo4j does not compile", `.*`, is(Accepted), neo4jRefuses(`expected List<T> but was`)),
	allow("ids", `id|apoc\.(node|rel)\.id`, equalAfter(anyInteger)),
	allow("ids", `elementId|apoc\.convert\.toJson`, equalAfter(idsInText, sortedWords)),
	allow("ids", `apoc\.(convert\.toTree|paths\.toJsonTree)`, equalAfter(without(treeIDs))),
	allow("`keys()`", `keys|db\.schema\.visualization`, rows, inAnotherOrder),
	allow("unused names", `db\.propertyKeys|apoc\.meta\.stats`, equalAfter(unusedKeys, without(`propertyKeyCount`))),
	allow("characters above U+FFFF", `replace|split|string\.regexReplace|apoc\.text\..*`, rowsOrRefused, mentions("😀")),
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
	allow("bugs of Neo4j", `coth`, rows, neo4jReturns(`[{"$float":"nan"}]`)),
	allow("bugs of Neo4j", `replace`, rows, mentions(`\['', '', .*, 0\]`), returns(`[""]`)),
	allow("patterns of durations and zones", `format`, says(`has "[EXZaGF]+", which is not supported`), argument(`duration.*`)),
	allow("patterns of durations and zones", `duration`, says(`does not match the pattern`), argument(`''`)),
	allowWrite("bugs of Neo4j 5.26", "runs them, also if they write", `names and scopes`, is(OtherRows, OtherGraph, OtherCounters),
		mentions(`COLLECT \{.*RETURN (count|sum)\([^()]*\) AS \w+ ORDER BY \w+( DESC)? \}|COLLECT \{[^{}]*RETURN count\(\*\) AS \w+ ORDER BY`)),
	allow("bugs of Neo4j 5.26", `generated query`, rows, mentions(`SKIP 0 MATCH ANY SHORTEST \(p = \(a\)-\[rs[^\]]*\*[2-9][^\]]* \{`)),
	allow("bugs of Neo4j 5.26", `names and scopes`, rows, mentions(`COUNT \{ CALL \(\*\) \{.*EXISTS \{.*UNION ALL`)),
	allowWrite("bugs of Neo4j 5.26", "runs them, also if they write", `names and scopes`, mentions(`(EXISTS|COUNT|COLLECT) \{ [^{}]*CALL`),
		neo4jSays(`^Variable .* not defined|^The variable .* is shadowing|not possible to access variables declared before`)),
	allow("bugs of Neo4j 2026.08", `generated query`, rows, mentions(`SKIP 0 MATCH (ANY|ALL) SHORTEST ACYCLIC`)),
	allow("bugs of Neo4j 2026.08", `names and scopes`, is(OtherRows, OtherCounters), mentions(`CALL \(.*OPTIONAL CALL`), mentions(`THEN \{`)),
	allowWrite("hints", "That includes queries that write", `generated query`, neo4jSays(`Cannot use \w+ hint|Failed to fulfil the hints`)),
	allowWrite("`shortestPath` from a node to itself", "instead of an error", `generated query`, neo4jSays(`start and end nodes are the same`)),
	allow("a variable named `all`", `keyword: .*`, rows, mentions(`RETURN all( \+ 1|\[0\])`)),
	allow("a dynamic type with a variable length", `generated query`, rows, mentions(`:\$\w*\(\$\w+\)\*`)),
	allow("zones such as `GMT+08:00`", `(zoned_)?datetime|apoc\.temporal\.toZonedTemporal`, rows, mentions(`GMT\+08:00`)),
	allow("counters", `(apoc|db\.create)\..*`, counted, mentions(`CALL `)),
	allow("counters", `loader|generated query`, counted, onlyPropertiesSet),
	allow("analysers", `.*`, says(`lists, and not "(`+refusedAnalysers+`)"`)),
	allow("analysers", `db\.index\.fulltext\.listAvailableAnalyzers`, equalAfter(without(`description|stopwords`), inNeo4j(withoutRows("analyzer", refusedAnalysers)),
		inNexus(withoutRows("analyzer", `english-folding`)))),
	allow("analysers", `analyser classic`, equalAfter(inNeo4j(withoutOtherForms(`[-_\pM\x{200c}]`)))),
	allow("analysers", `analyser romanian`, rows, mentions(`"q":"și"`)),
	allow("analysers", `analyser spanish`, equalAfter(inNexus(withoutOtherForms(`[áéíóú]`)))),
	allow("a write after `IN TRANSACTIONS`", `.*`, refused, mentions(`IN TRANSACTIONS`), givenCase),
}

const (
	percentiles = "`apoc.agg.percentiles`, `apoc.agg.statistics`, `apoc.stats.degrees`"
	accepted    = "accepted, where APOC gives an error or null"
)

var apocAllowances = []allowance{
	allow("sets", `apoc\.(agg\.graph|coll\.(disjunction|intersection|subtract|union)|nodes?\.relationship\.types|graph\.from.*|neighbors\.byhop|path\.subgraphAll|schema\.properties\.distinct)`, rows, inAnotherOrder),
	allow("sets", `apoc\.coll\.duplicates`, rows, argument(`\[1, 1\.0\]`)),
	allow("sets", `apoc\.path\.expandConfig`, rows, mentions(`RELATIONSHIP_LEVEL`)),
	allow("null for an argument", `apoc\.(coll\.(insert(All)?|set|remove|sort(Maps|Nodes))|date\.add|map\.(fromNodes|groupBy(Multi)?|updateTree|removeKeys|set(Lists|Pairs|Values)))`, says(`must not be null`)),
	allow("null for an argument", `apoc\.(agg\.percentiles|text\.(slug|sorensenDiceSimilarity))`, rows, argument(`null`)),
	allow("null for an argument", `apoc\.(algo\.dijkstra|coll\.sortMulti|create\.setLabels|map\.values|refactor\.(categorize|extractNode|rename\..*|setType))`, says(`(?i)null|a dynamic label`), mentions(`null`)),
	allow("values as text", `apoc\.(coll\.frequenciesAsMap|map\.(fromValues|setValues)|text\.format)`, rows, mentions(`\[\[|\[\{|null`)),
	allow("arguments of another type", `apoc\.(label\.exists|number\.arabicToRoman)`, says(`expects|must be`)),
	allow("arguments of another type", `apoc\.convert\.to((Node|Relationship)?List|Set)`, rows, mentions(`\([pq]\)`)),
	allow("arguments of another type", `apoc\.convert\.to(Node|Relationship)List`, equalAfter(inNexus(nullUnlessEntity))),
	allow("arguments out of range", `apoc\.(coll\.partition|number\.(arabicToRoman|exact\.toInteger))`, says(`positive|1 to 3999|precision must be`)),
	allow("arguments out of range", `apoc\.(coll\.(insert(All)?|set)|map\.(un)?flatten|text\.byte(s|Count)|util\.(de)?compress)`, says(`outside of the list|would get the same key|also begins the key|the charset lacks|no text in that charset|invalid UTF-8`)),
	allow("arguments out of range", `apoc\.agg\.(maxItems|minItems)`, rows, argument(`0(\.0)?`)),
	allow("arguments out of range", `apoc\.(agg\.slice|algo\.allSimplePaths)`, rows, argument(`-1`)),
	allow("arguments out of range", `apoc\.coll\.containsAllSorted`, rows, argument(`\[3, 1, 2, 1\]|\[1\.5, -2\.5\]`)),
	allow("arguments out of range", `apoc\.text\.indexOf`, rows, argument(`''`)),
	allow("arguments out of range", `apoc\.atomic\.(add|subtract)`, says(`overflow`)),
	allow("bugs of APOC", `apoc\.coll\.(pairs|dropDuplicateNeighbors)`, rows, argument(`\[(7|null)\]`)),
	allow("bugs of APOC", `apoc\.algo\.aStarConfig`, rows, mentions(`aStarConfig\(c, a|aStarConfig\(a, c`)),
	allow("bugs of APOC", `apoc\.(math\.(coth|tanh)|text\.sorensenDiceSimilarity)`, rows, neo4jReturns(`[{"$float":"nan"}]`)),
	allow("bugs of APOC", `apoc\.convert\.toTree`, equalAfter(without(treeIDs), inNeo4j(rootWithoutRelationship))),
	allow("bugs of APOC", `apoc\.map\.unflatten`, rows, argument(`'a'`)),
	allow("bugs of APOC", `apoc\.json\.path`, rows, mentions(`NaN`)),
	allow("bugs of APOC", `apoc\.number\.arabicToRoman`, rows, argument(`1994`), returns(`["MCMXCIV"]`)),
	allow("bugs of APOC", `apoc\.text\.doubleMetaphone`, equalAfter(inNeo4j(replacing(`null`, "")))),
	allow("bugs of APOC", `apoc\.meta\.nodes\.count`, rows, argument(`\['A', ('New'|null)\]`), returns(`[2]`)),
	allow("bugs of APOC", `apoc\.meta\.(node|rel)TypeProperties`, equalAfter(inNeo4j(countedForEachLabel))),
	allow("bugs of APOC", `apoc\.stats\.degrees`, rows, returns(`["None","BOTH",0,0,0,0,0,0,0,0,0,0.0]`), argument(`'None'`)),
	allowWrite("mixed types", "keep the fraction", `apoc\.atomic\.(add|subtract)`, is(OtherGraph, OtherRows), argument(`-?\d+\.\d*[1-9]|0\.0 / 0\.0`)),
	allow("mixed types", `apoc\.coll\.max`, rows, argument(`\['.*, 1.*`)),
	allow("mixed types", `apoc\.atomic\.concat`, equalAfter(inNexus(oldValueAsText))),
	allowWrite("mixed types", "appends to a list", `apoc\.atomic\.concat`, is(OtherGraph, OtherRows), argument(`'tags'`), writes(`"tags":\["x","y","[^"]*"\]`)),
	allow(percentiles, `apoc\.(agg\.(percentiles|statistics)|stats\.degrees)`, equalAfter(fourDigits, without(`0\.75|p75`), withoutThirdQuartile)),
	allow(percentiles, `apoc\.agg\.percentiles`, equalAfter(onlyNulls), neo4jReturns(`[[null,null,null,null,null,null]]`)),
	allow("patterns of dates", patternsOfDates, says(`does not match the date format|is not a date and time|is not supported|no time zone|has no offsetSeconds`)),
	allow("patterns of dates", patternsOfDates, rows, mentions(`\+05:30|w W F|XXX`)),
	allow("numbers in texts", `apoc\.number\.exact\..*`, says(`"２０" is no decimal number`)),
	allow("numbers in texts", `apoc\.number\.exact\..*`, says(`is no decimal number`), argument(`''`)),
	allow("numbers in texts", `apoc\.number\.parse(Float|Int)`, rows, argument(`'(-1\.5e3| 7 |\+3|２０|1e400|NaN)'`)),
	allow("numbers in texts", `apoc\.number\.parseInt`, rows, returns(`[null]`), neo4jReturns(`[9223372036854775807]`)),
	allow("numbers in texts", `apoc\.number\.parse(Float|Int)`, says(`has a separator where|goes on after its number`)),
	allow("`apoc.text.toCypher`", `apoc\.text\.toCypher`, rows, mentions(`date|time|point|duration`)),
	allow("numbers in texts", `apoc\.text\.format`, rows, argument(`'%x'`), argument(`\[-.*`)),
	allow("words in texts", `apoc\.text\.((de)?capitalizeAll|snakeCase|toUpperCase)`, rows, argument(`' a,b;c '|'fooBar_baz-qux'|'Ärger ß'`)),
	allow("`apoc.util.compress`", `apoc\.util\.compress`, equalAfter(decompressed)),
	allow("reports", `apoc\.export\.csv\..*`, equalAfter(idsInText, sortedLines)),
	allow("reports", `apoc\.export\.(cypher|json)\..*`, equalAfter(without(`batchSize|batches`), idsInText, sortedWords, sortedLines)),
	allow("reports", `apoc\.cypher\.runMany(ReadOnly)?`, equalAfter(without(`time`))),
	allow("reports", `apoc\.refactor\.collapseNode`, equalAfter(replacing(`^[Nn]ode \d+ has .*(\d) (?:outgoing and|or incoming) (\d).*`, "$1 $2"))),
	allow("reports", `apoc\.meta\.data\.of`, equalAfter(inNexus(withoutRows("type", `RELATIONSHIP`)), inNexus(withoutRows("elementType", `relationship`)))),
	allow("reports", `apoc\.meta\.(graph|graphSample|subGraph)`, equalAfter(inNexus(without(`indexes|constraints`)), sortedLists)),
	allow("reports", `apoc\.schema\.(nodes|relationships)`, equalAfter(inNeo4j(withoutRows("type", `LOOKUP`)))),
	allow("`apoc.refactor.*`, `apoc.cypher.runMany`", `apoc\.cypher\.runMany(ReadOnly)?`, says(`a node pattern expects a node`)),
	allowWrite("`apoc.refactor.*`, `apoc.cypher.runMany`", "a pattern cannot declare one of their names", `apoc\.periodic\.commit`, is(OtherGraph, OtherRows), argument(`\{.*\bn: .*`), writesNothing),
	allowWrite("`apoc.refactor.*`, `apoc.cypher.runMany`", "`categorize` needs no constraint", `apoc\.refactor\.categorize`, neo4jSays(`must define an unique constraint`)),
	allowWrite(accepted, "null for the properties to set in `apoc.merge.*`", `apoc\.merge\..*`, neo4jSays(`Expected \$on(Create|Match)Props to be a map`)),
	allowWrite(accepted, "begins a missing property", `apoc\.atomic\..*`, neo4jSays(`No such property|"retryAttempts" is null`)),
	allowWrite(accepted, "`remove` takes a single value", `apoc\.atomic\.remove`, neo4jSays(`ClassCastException|not an array`)),
	allowWrite(accepted, "Null means the default", `apoc\.(nodes\.delete|periodic\.iterate|refactor\.(categorize|cloneNodes|cloneSubgraph))`,
		mentions(`null`), neo4jSays(`NoValue cannot be cast|"(config|copiedKeys|params|withRelationships)" is null`)),
	allowWrite(accepted, "null for `config` of `apoc.refactor.cloneSubgraphFromPaths`", `apoc\.refactor\.cloneSubgraphFromPaths`, neo4jSays(`"config" is null`)),
	allowWrite(accepted, "a node, relationship or path in `apoc.convert.setJsonProperty`", `apoc\.convert\.setJsonProperty`, neo4jSays(`Document nesting depth`)),
}
