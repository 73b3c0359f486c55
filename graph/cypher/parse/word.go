package parse

// A reserved word in the place of an operand is a variable unless its own syntax could continue with the next token:
// `order` is one in `RETURN order.id`, but in `RETURN ORDER BY x` an operand is missing.

// wordIsVariable reports whether the next token, a reserved word in the place of an operand, is a variable.
func (p *parser) wordIsVariable() bool {
	t, next := p.peek(), p.peekAt(1)
	if !canBeVariable(t) {
		return false
	}
	switch next.kind {
	case kindEnd, '.', ',', ')', ']', '}', ':', ';', '|', '=', '<', '>', '/', '%', '^',
		kindNotEqual, kindLessEqual, kindGreaterEqual, kindMatches, kindConcat, kindPlusEqual, kindDotDot:
		return true
	case '+', '-', '*', '[':
		return t.keyword != keywordNot && t.keyword != keywordCase // NOT and CASE can be followed by a sign or a list
	}
	return afterOperand[next.keyword]
}

// afterOperand holds the words that can follow an operand: operators, the next part of a clause, the next clause.
var afterOperand = wordSet(
	keywordAnd, keywordOr, keywordXor, keywordIn, keywordContains, keywordStarts, keywordEnds, keywordIs, keywordAs, keywordAsc,
	keywordAscending, keywordDesc, keywordDescending, keywordWhere, keywordThen, keywordElse, keywordEnd, keywordOrder, keywordSkip,
	keywordLimit, keywordReturn, keywordWith, keywordMatch, keywordOptional, keywordUnwind, keywordCreate, keywordMerge, keywordSet,
	keywordRemove, keywordDelete, keywordDetach, keywordForeach, keywordCall, keywordUnion, keywordOn, keywordYield,
)

func wordSet(words ...keyword) (set [len(keywordWords)]bool) {
	for _, word := range words {
		set[word] = true
	}
	return set
}

// distinct reads DISTINCT or ALL, if one comes before an operand, and reports whether it was DISTINCT.
func (p *parser) distinct() bool {
	if !p.isKeyword(keywordAll) {
		return p.acceptKeyword(keywordDistinct)
	}
	switch next := p.peekAt(1); next.kind {
	case kindName, kindQuoted, kindInteger, kindFloat, kindString, kindParameter:
		if !afterOperand[next.keyword] && !startsClause(next.keyword) {
			p.step()
		}
	case '(':
		if p.peekAt(3).keyword != keywordIn { // all(x IN …) is the predicate
			p.step()
		}
	}
	return false
}
