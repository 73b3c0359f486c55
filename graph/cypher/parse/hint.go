package parse

import (
	"strings"

	"github.com/hivellm/nexus/graph/value"
)

// clauseWords are the keywords that can start or continue a clause; a misspelt name is compared with them.
var clauseWords = []keyword{
	keywordMatch, keywordOptional, keywordWhere, keywordReturn, keywordWith, keywordUnwind, keywordCreate, keywordMerge,
	keywordSet, keywordRemove, keywordDelete, keywordDetach, keywordForeach, keywordCall, keywordUnion, keywordOrder,
	keywordSkip, keywordLimit, keywordAnd, keywordOr, keywordXor, keywordNot, keywordStarts, keywordEnds, keywordContains,
	keywordAs, keywordYield, keywordOn, keywordShow, keywordDrop, keywordExplain, keywordProfile,
}

// hint returns advice on an unexpected token, or "".
func (p *parser) hint(t token, candidates []keyword) string {
	if t.kind == kindString && p.at > 0 && p.tokens[p.at-1].kind == kindString && p.tokens[p.at-1].end == t.start {
		return `escape a quote in a string with a backslash`
	}
	if t.kind != kindName {
		return ""
	}
	word := strings.ToUpper(p.text[t.start:t.end])
	if t.keyword != notKeyword && reserved[t.keyword] && len(candidates) == 0 {
		return "to use " + word + " as a name, put it in backticks"
	}
	if t.keyword != notKeyword || len(word) > longestKeyword {
		return ""
	}
	best, distance := notKeyword, 3
	for _, candidate := range candidates {
		if d, _ := value.EditDistance([]byte(word), []byte(keywordWords[candidate]), distance-1); d < distance && (d == 1 || word[0] == keywordWords[candidate][0]) {
			best, distance = candidate, d
		}
	}
	if best == notKeyword || 2*distance >= len(word) {
		return ""
	}
	return "did you mean " + keywordWords[best] + "?"
}
