package advice

import (
	"regexp"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
)

// mistake is something that is not Cypher, and what to write instead.
type mistake struct {
	pattern *regexp.Regexp
	advice  string
}

// words matches a pattern where it is no part of a name, key, label or parameter.
func words(pattern string) *regexp.Regexp {
	return regexp.MustCompile(`(?is)(?:^|[^\w.:$])(?:` + pattern + `)`)
}

var mistakes = []mistake{
	{words(`I?LIKE\s*['$]`), "Cypher has no LIKE: write x CONTAINS 'a', x STARTS WITH 'a' or x ENDS WITH 'a', without %; toLower(x) ignores case"},
	{words(`BETWEEN\s.+\sAND\b`), "Cypher has no BETWEEN: write x >= a AND x <= b"},
	{words(`NOT\s+IN\b`), "instead of x NOT IN list, write NOT x IN [a, b]"},
	{words(`NOT\s+(CONTAINS|STARTS|ENDS|I?LIKE|BETWEEN)\b`), "NOT stands before the whole condition: NOT x CONTAINS 'a'"},
	{words(`IN\s*\([^()]*,`), "a list has square brackets: x IN [a, b]"},
	{words(`GROUP\s+BY\b`), "Cypher has no GROUP BY: leave it out. The columns without an aggregate make the groups: RETURN n.city, count(*)"},
	{words(`HAVING\s`), "Cypher has no HAVING: write WITH n.city AS city, count(*) AS c WHERE c > 1 RETURN city, c"},
	{words(`SELECT\s`), "Cypher has no SELECT: write MATCH (n:Label) WHERE … RETURN n.key"},
	{words(`JOIN\s`), "Cypher has no JOIN: write MATCH (a:A)-[:TYPE]->(b:B), or OPTIONAL MATCH for a left join"},
	{words(`INSERT\s+INTO\b`), "write CREATE (:Label {key: value})"},
	{words(`UPDATE\s.*\bSET\b`), "write MATCH (n:Label) WHERE … SET n.key = value"},
	{words(`DELETE\s+FROM\b`), "write MATCH (n:Label) WHERE … DETACH DELETE n"},
	{words(`TOP\s+\d|FETCH\s+FIRST\b|LIMIT\s+\d+\s*(,|OFFSET\b|SKIP\b)`), "end the query with ORDER BY … SKIP 20 LIMIT 10, in this order"},
	{words(`NULLS\s+(FIRST|LAST)\b`), "Cypher has no NULLS FIRST or LAST: write ORDER BY x IS NULL, x"},
	{words(`OVER\s*\(`), "Cypher has no window functions: sort with WITH … ORDER BY, then take collect(x)[..3] for each group"},
	{words(`CAST\s*\(`), "convert with toInteger(x), toFloat(x), toString(x) or date(x)"},
	{words(`(NOW|GETDATE)\s*\(|CURRENT_(DATE|TIMESTAMP)\b|INTERVAL\s+['\d]`), "today is date(), now is datetime(), a week ago is date() - duration({days: 7})"},
	{words(`(YEAR|MONTH|DAY|EXTRACT|DATEDIFF)\s*\(`), "the parts of a date are d.year, d.month and d.day; a difference is duration.inDays(a, b).days"},
	{words(`(IFNULL|ISNULL|NVL)\s*\(`), "write coalesce(x, otherwise)"},
	{words(`CONCAT\s*\(`), "join texts with +"},
	{words(`(GROUP_CONCAT|STRING_AGG|ARRAY_AGG)\s*\(`), "collect(x) makes a list of a group's values"},
	{words(`LEN\s*\(|LENGTH\s*\(\w+\.`), "size(x) is the length of a text or list"},
	{words(`(REGEXP|RLIKE)\s`), "write x =~ 'regular expression', which must match the whole text"},
	{words(`IS\s+(NOT\s+)?(TRUE|FALSE)\b`), "write x = true or x = false"},
	{words(`(SIZE|COUNT)\s*\(\s*\([^()]*\)\s*<?-[-\[]`), "count the matches of a pattern with COUNT { (n)-[:TYPE]->() }"},
	{words(`(WHERE|AND)\s+(COUNT|SUM|AVG|MIN|MAX)\s*\(`), "aggregate first, then filter: WITH n, count(*) AS c WHERE c > 1"},
	{words(`RETURN\s[^{}\[\]:]*\bWHERE\b`), "WHERE cannot follow RETURN: write WITH … WHERE … RETURN …"},
	{regexp.MustCompile(`==|&&|!=`), "the operators are =, <>, AND, OR and NOT"},
	{regexp.MustCompile(`(?m)(^|\s)--\s+\pL`), "a comment begins with //"},
	{regexp.MustCompile(`\)\s*(->|<-)\s*\(`), "an arrow has two dashes: (a)-->(b), or (a)-[:TYPE]->(b)"},
	{regexp.MustCompile(`[{,]\s*''\s*:`), "the keys of a map have no quotes: {name: 'Ada'}"},
	{regexp.MustCompile(`[(\[]\w*:\w+[ -]\w+\s*[)\]{]`), "a label or type with a space or dash needs backticks: [:`works at`]"},
	{regexp.MustCompile(`;\s*\S`), "send one query in each call"},
	{regexp.MustCompile(`[‘’“”]`), `a text stands between straight quotes, ' or "`},
}

// literal matches texts, quoted names and comments.
var literal = regexp.MustCompile(`(?s)'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|` + "`[^`]*`" + `|//[^\n]*|/\*.*?\*/`)

// apostrophe matches, in a query whose texts are emptied, a text that ends within a word or never.
var apostrophe = regexp.MustCompile(`''[\pL']|(^|[^'])'($|[^'])`)

// maxQueryBytes is the length above which a query gets no advice.
const maxQueryBytes = 16 << 10

// Hint returns advice on all mistakes that it recognises in a refused query, or "".
func Hint(query string, refused *apierror.Error) string {
	if refused.Cypher != nil && refused.Cypher.Detail == "DeleteConnectedNode" {
		return "DETACH DELETE n deletes a node together with its relationships"
	}
	if refused.Code == apierror.ParameterMissing {
		return `pass its value in the argument parameters, such as {"name": "Ada"} for $name`
	}
	if len(query) > maxQueryBytes || refused.Code != apierror.QuerySyntax && refused.Code != apierror.QuerySemantic && refused.Code != apierror.QueryType {
		return ""
	}
	code := literal.ReplaceAllStringFunc(query, func(found string) string {
		switch found[0] {
		case '/':
			return " "
		case '`':
			return "name"
		}
		return "''"
	})
	var hints []string
	if apostrophe.MatchString(code) {
		hints = append(hints, `a text is not closed, or an apostrophe ends it early: write "O'Brien" or 'O\'Brien', or pass the text as a parameter`)
	}
	for _, m := range mistakes {
		if m.pattern.MatchString(code) {
			hints = append(hints, m.advice)
		}
	}
	return strings.Join(hints, ". Also: ")
}
