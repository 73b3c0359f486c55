package source

import (
	"regexp"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/parse"
)

// unwindBytes is the size of the statements into which one that is too long is divided.
const unwindBytes = 256 << 10

var (
	unwindStart = regexp.MustCompile(`^(?i:UNWIND)\s*\[`)
	unwindAlias = regexp.MustCompile(`^\s*(?i:AS)\s`)
	// acrossRows finds the clauses through which one row can affect the result of another. A name in backticks, a property or a
	// label is none.
	acrossRows = regexp.MustCompile(`(?i)(?:^|[^.:\w])(?:WITH|RETURN|CALL|UNION|ORDER|SKIP|OFFSET|LIMIT|DELETE|REMOVE)\b\s*[^:\s]`)
	backticked = regexp.MustCompile("`[^`]*`")
)

// divideUnwind returns a statement that is too long for the parser as several, if it has the form of APOC's batches: UNWIND [rows]
// AS row, and clauses that take each row by itself. Any other is returned as it is.
func divideUnwind(text string) []string {
	if len(text) <= parse.MaxTextBytes || !unwindStart.MatchString(text) {
		return []string{text}
	}
	from := strings.IndexByte(text, '[') + 1
	cuts, end := cutList(text, from)
	if end < 0 || !unwindAlias.MatchString(text[end+1:]) || acrossRows.MatchString(backticked.ReplaceAllString(text[end+1:], "x")) {
		return []string{text}
	}
	if len(text)-end > unwindBytes { // each part would repeat it
		return []string{text}
	}
	var parts []string
	for _, cut := range append(cuts, end) {
		parts = append(parts, "UNWIND ["+text[from:cut]+text[end:])
		from = cut + 1
	}
	return parts
}

// cutList returns positions of commas between the items of the list that begins at from, about unwindBytes apart, and that of its
// closing bracket; -1 if there is none, or if the list has a comment.
func cutList(text string, from int) (cuts []int, end int) {
	depth := 0
	quote := byte(0)
	last := from
	for i := from; i < len(text); i++ {
		switch c := text[i]; {
		case quote != 0 && c == '\\' && quote != '`':
			i++
		case quote != 0:
			if c == quote {
				quote = 0
			}
		case c == '"' || c == '\'' || c == '`':
			quote = c
		case c == '/' && i+1 < len(text) && (text[i+1] == '/' || text[i+1] == '*'), c == '|' && depth == 0:
			return nil, -1
		case c == '[' || c == '{' || c == '(':
			depth++
		case c == ']' && depth == 0:
			return cuts, i
		case c == ']' || c == '}' || c == ')':
			depth--
		case c == ',' && depth == 0 && i-last >= unwindBytes:
			cuts, last = append(cuts, i), i
		}
	}
	return nil, -1
}
