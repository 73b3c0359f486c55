package parse

import "strings"

// Any keyword can be a variable. In the place of an operand, a reserved word is one if what follows could follow a variable: `order`
// is one in `RETURN order.id`, but in `RETURN ORDER BY x` an operand is missing. NOT, CASE and DISTINCT can be followed by an
// operand, and so by the same tokens. They are then variables only in a query that declares them.

// noteDeclaredWords finds the keywords that stand where a variable is declared.
func (p *parser) noteDeclaredWords() {
	for i := 1; i < len(p.tokens)-1; i++ {
		before := p.tokens[i-1]
		word := p.tokens[i].keyword
		after := p.tokens[i+1]
		if p.tokens[i].kind == kindQuoted && strings.EqualFold(p.nameText(p.tokens[i]), "all") {
			p.declared[keywordAll] = true
		}
		if word == notKeyword {
			continue
		}
		opened := before.kind == '(' || before.kind == '['
		p.declared[word] = p.declared[word] || before.keyword == keywordAs || before.keyword == keywordYield || isEqualSign(after) && before.kind != '.' ||
			opened && (after.kind == ')' || after.kind == ']' || after.kind == ':' || isIn(after) && !endsItem(p.tokens[min(i+2, len(p.tokens)-1)]))
	}
}

func endsItem(t token) bool { return t.kind == ')' || t.kind == ',' || t.kind == '.' }

// wordIsVariable reports whether the next token, a reserved word in the place of an operand, is a variable.
func (p *parser) wordIsVariable() bool {
	t, next := p.peek(), p.peekAt(1)
	if !canBeVariable(t) {
		return false
	}
	prefix := t.keyword == keywordNot || t.keyword == keywordCase || t.keyword == keywordDistinct
	switch next.kind {
	case kindEnd, '.', ',', ')', ']', '}', ':', ';', '|', '=', '<', '>', '/', '%', '^',
		kindNotEqual, kindLessEqual, kindGreaterEqual, kindMatches, kindConcat, kindPlusEqual, kindDotDot:
		return true
	case '+', '-', '*', '[', '{':
		return !prefix || next.kind == '{' && p.peekAt(2).kind == '.' || t.keyword == keywordCase && p.declared[keywordCase] && !p.caseFollows()
	}
	switch {
	case t.keyword == keywordCase && p.declared[keywordCase]:
		return (afterOperand[next.keyword] || next.keyword == keywordWhen) && !p.caseFollows()
	case prefix:
		isOperand := p.declared[next.keyword] && !p.declared[t.keyword] || p.peekAt(2).kind == '.' || next.keyword == keywordFor && !isIn(p.peekAt(3))
		return afterOperand[next.keyword] && !isOperand || next.keyword == keywordWhen && t.keyword != keywordCase && !isOperand
	}
	return afterOperand[next.keyword] || next.keyword == keywordWhen || p.declared[t.keyword] && next.kind == kindName
}

// maxCaseLookahead is how many tokens are looked at to tell the variable `case` from the keyword, which it is if they do not suffice.
const maxCaseLookahead = 256

// caseFollows reports whether the next token, CASE, has a WHEN and an END of its own.
func (p *parser) caseFollows() bool {
	brackets := 0
	ends := 0
	when := false
	for n := 1; n <= maxCaseLookahead; n++ {
		switch t := p.peekAt(n); {
		case t.kind == '(' || t.kind == '[' || t.kind == '{':
			brackets++
		case t.kind == ')' || t.kind == ']' || t.kind == '}':
			brackets--
			if brackets < 0 {
				return false
			}
		case t.kind == kindEnd, brackets == 0 && !when && (t.kind == ',' || t.keyword == keywordAs || t.keyword == keywordThen || t.keyword == keywordElse):
			return false
		case brackets == 0 && t.keyword == keywordWhen:
			when = true
		case brackets == 0 && t.keyword == keywordEnd && p.peekAt(n-1).kind != '.':
			ends++
			if when && ends > p.cases {
				return true
			}
		}
	}
	return true
}

// projectionFollows reports whether the brace after the next token opens a map projection, and not a subquery.
func (p *parser) projectionFollows() bool {
	first := p.peekAt(2)
	second := p.peekAt(3)
	return first.kind == '.' || isName(first) && (second.kind == ':' || second.kind == ',' || second.kind == '}' && first.keyword != keywordFinish)
}

// afterOperand holds the words that can follow an operand: operators, the next part of a clause, the next clause.
var afterOperand = wordSet(
	keywordAnd, keywordOr, keywordXor, keywordIn, keywordContains, keywordStarts, keywordEnds, keywordIs, keywordAs, keywordAsc,
	keywordAscending, keywordDesc, keywordDescending, keywordWhere, keywordThen, keywordElse, keywordEnd, keywordOrder, keywordSkip,
	keywordLimit, keywordReturn, keywordWith, keywordMatch, keywordOptional, keywordUnwind, keywordCreate, keywordMerge, keywordSet,
	keywordRemove, keywordDelete, keywordDetach, keywordForeach, keywordCall, keywordUnion, keywordOn, keywordYield, keywordFor,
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
		return p.isKeyword(keywordDistinct) && !(p.declared[keywordDistinct] && p.wordIsVariable()) && p.acceptKeyword(keywordDistinct)
	}
	switch next := p.peekAt(1); next.kind {
	case kindName, kindQuoted, kindInteger, kindFloat, kindString, kindInterpolated, kindParameter:
		if !afterOperand[next.keyword] && !startsClause(next.keyword) || next.keyword == keywordFor && !isIn(p.peekAt(3)) {
			p.step()
		}
	case '(':
		if p.peekAt(3).keyword != keywordIn { // all(x IN …) is the predicate
			p.step()
		}
	case '*':
		if after := p.peekAt(2); after.kind == kindEnd || after.kind == ',' || after.kind == ';' || after.kind == '}' || p.cypher25 && !p.declared[keywordAll] {
			p.step()
		}
	case '[', '{', '-', '+': // these can also follow a variable
		if p.cypher25 && !p.declared[keywordAll] {
			p.step()
		}
	}
	return false
}
