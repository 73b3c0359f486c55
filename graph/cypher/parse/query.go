package parse

import (
	"cmp"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// query reads the whole text.
func (p *parser) query() *ast.Query {
	q := &ast.Query{Text: p.text}
	start := p.start()
	q.Mode = p.preamble()
	p.database = p.use()
	batches := p.periodicCommit()
	q.Use, q.Statement = p.database, p.statement()
	q.Unbatched = batches != nil && p.err == nil && !inBatches(q.Statement, batches)
	q.Span = p.span(start)
	if p.accept(';') && !p.is(kindEnd) {
		p.fail(detailSyntax, "one query at a time: nothing may follow the semicolon", "")
	}
	return q
}

func (p *parser) statement() ast.Statement {
	if s := (roleParser{p}).roleStatement(); s != nil {
		return s
	}
	if s := (schemaParser{p}).schemaStatement(); s != nil {
		return s
	}
	p.statementAt = p.at
	query := p.regularQuery(endReturning)
	p.checkCalls(query)
	return query
}

// ending says which clauses can end a query.
type ending uint8

const (
	endReturning ending = iota // RETURN, a writing clause or CALL
	endAny                     // any clause, for EXISTS { } and COUNT { }
)

// regularQuery reads queries joined by NEXT. Several become one sequence of clauses.
func (p *parser) regularQuery(end ending) *ast.RegularQuery {
	start := p.start()
	q := p.union(end)
	at := p.peek()
	if !p.acceptWord("NEXT") {
		return q
	}
	sequence := &ast.SingleQuery{Clauses: p.segment(q)}
	for more := true; more && p.err == nil; more = p.acceptWord("NEXT") {
		sequence.Clauses = append(sequence.Clauses, &ast.Next{Span: p.spanOf(at)})
		sequence.Clauses = append(sequence.Clauses, p.segment(p.union(end))...)
		at = p.peek()
	}
	sequence.Span = p.span(start)
	return &ast.RegularQuery{Span: sequence.Span, Parts: []*ast.SingleQuery{sequence}}
}

// segment returns the clauses that stand for a query beside NEXT.
func (p *parser) segment(q *ast.RegularQuery) []ast.Clause {
	if len(q.Parts) == 1 && q.When == nil {
		return q.Parts[0].Clauses
	}
	p.checkInQueryCalls(q)
	return []ast.Clause{&ast.CallSubquery{Span: q.Span, Braced: true, Query: q}}
}

// union reads single queries joined by UNION, or a conditional query.
func (p *parser) union(end ending) *ast.RegularQuery {
	if p.isKeyword(keywordWhen) {
		return p.conditional(end)
	}
	q := &ast.RegularQuery{}
	start := p.start()
	q.Parts = append(q.Parts, p.singleQuery(end))
	for p.isKeyword(keywordUnion) {
		at := p.start()
		p.step()
		all := p.acceptKeyword(keywordAll)
		if !all {
			p.acceptKeyword(keywordDistinct)
		}
		if len(q.Parts) > 1 && all != q.All {
			p.failAt(at, detailComposition, "UNION and UNION ALL cannot be mixed in one query", "put one of them in CALL { … }")
		}
		q.All = all
		q.Parts = append(q.Parts, p.singleQuery(end))
	}
	q.Span = p.span(start)
	return q
}

// conditional reads WHEN condition THEN query, once or more, and ELSE query.
func (p *parser) conditional(end ending) *ast.RegularQuery {
	q := &ast.RegularQuery{All: true}
	start := p.start()
	for p.acceptKeyword(keywordWhen) {
		q.When = append(q.When, p.predicate())
		p.expectKeyword(keywordThen)
		q.Parts = append(q.Parts, p.singleQuery(end))
	}
	if p.acceptKeyword(keywordElse) {
		q.When, q.Parts = append(q.When, nil), append(q.Parts, p.singleQuery(end))
	}
	q.Span = p.span(start)
	return q
}

// braced reads `{ query }` as a part of a union or of a conditional query.
func (p *parser) braced(end ending) *ast.SingleQuery {
	outer := p.enter()
	defer p.leave(outer)
	start := p.start()
	p.step()
	c := &ast.CallSubquery{Braced: true, Query: p.regularQuery(end)}
	p.checkInQueryCalls(c.Query)
	p.expect('}')
	c.Span = p.span(start)
	return &ast.SingleQuery{Span: c.Span, Clauses: []ast.Clause{c}}
}

// singleQuery reads clauses until none follows or RETURN has been read.
func (p *parser) singleQuery(end ending) *ast.SingleQuery {
	p.useAgain()
	if p.is('{') {
		return p.braced(end)
	}
	q := &ast.SingleQuery{}
	start := p.start()
	whole := p.at == p.statementAt
	for {
		clause := p.clause()
		if clause == nil {
			break
		}
		q.Clauses = append(q.Clauses, clause)
		if _, ok := clause.(*ast.Finish); ok {
			break
		}
		if _, ok := clause.(*ast.Return); ok {
			p.nothingAfterReturn()
			break
		}
	}
	p.checkShows(q, whole && !p.isKeyword(keywordUnion) && !p.isText("NEXT")) // the caller refuses any other word
	p.checkEnding(q, end)
	q.Span = p.span(start)
	return q
}

func (p *parser) nothingAfterReturn() {
	p.refuseClause()
	if k := p.peek().keyword; k == keywordOrder || k == keywordSkip || k == keywordOffset {
		p.fail(detailSyntax, "unexpected "+p.describe(p.peek()), "after RETURN the order is ORDER BY, SKIP, LIMIT")
	} else if startsClause(k) {
		p.fail(detailSyntax, p.describe(p.peek())+" cannot follow RETURN, which ends a query", "use WITH instead of RETURN to continue")
	}
}

// checkEnding notes an error if there is no clause, or if the last one cannot end a query.
func (p *parser) checkEnding(q *ast.SingleQuery, end ending) {
	if p.err != nil {
		return
	}
	if len(q.Clauses) == 0 {
		p.unexpected("a clause such as MATCH, CREATE or RETURN", clauseWords...)
		return
	}
	if end == endAny {
		return
	}
	var name string
	switch c := q.Clauses[len(q.Clauses)-1].(type) {
	case *ast.Match:
		name = "MATCH"
	case *ast.Unwind:
		name = "UNWIND"
	case *ast.LoadCSV:
		name = "LOAD CSV"
	case *ast.With:
		name = cmp.Or(c.Short, "WITH")
	default:
		return
	}
	p.unexpected("RETURN or another clause, as a query cannot end with "+name, clauseWords...)
}

// startsClause reports whether a keyword starts a clause.
func startsClause(k keyword) bool {
	switch k {
	case keywordMatch, keywordOptional, keywordUnwind, keywordWith, keywordReturn, keywordCreate, keywordMerge,
		keywordSet, keywordRemove, keywordDelete, keywordDetach, keywordForeach, keywordCall, keywordUse, keywordLoad,
		keywordFor, keywordInsert, keywordNodetach, keywordFinish, keywordLet, keywordFilter, keywordOrder, keywordSkip, keywordOffset, keywordLimit:
		return true
	}
	return false
}

// clause reads the next clause, or returns nil if there is none.
func (p *parser) clause() ast.Clause {
	switch p.peek().keyword {
	case keywordMatch, keywordOptional:
		if p.isKeywords(keywordOptional, keywordCall) {
			return p.callClause()
		}
		return p.match()
	case keywordLet, keywordFilter, keywordOrder, keywordSkip, keywordOffset, keywordLimit:
		return p.shortWith()
	case keywordFinish:
		return &ast.Finish{Span: p.spanOf(p.step())}
	case keywordUse:
		p.unsupported("USE after another clause", oneDatabaseHint)
	case keywordUnwind:
		return p.unwind()
	case keywordFor:
		return p.forClause()
	case keywordLoad:
		return p.loadCSV()
	case keywordWith:
		return p.with()
	case keywordReturn:
		return p.returnClause()
	case keywordCall:
		return p.callClause()
	}
	if p.atShow() {
		return p.showClause()
	}
	if clause := p.writingClause(); clause != nil {
		return clause
	}
	p.refuseClause()
	return nil
}

// writingClause reads the next clause if it is a writing one.
func (p *parser) writingClause() ast.Clause {
	k := p.peek().keyword
	switch k {
	case keywordCreate, keywordMerge, keywordSet, keywordRemove, keywordDelete, keywordDetach, keywordForeach, keywordInsert, keywordNodetach:
	default:
		return nil
	}
	if p.readOnly {
		p.fail(detailComposition, keywordWords[k]+" cannot be used in EXISTS, COUNT or COLLECT { … }, which only read", "use CALL { … } to write")
	}
	switch k {
	case keywordCreate, keywordInsert:
		return p.create()
	case keywordMerge:
		return p.merge()
	case keywordSet:
		return p.set()
	case keywordRemove:
		return p.remove()
	case keywordForeach:
		return p.foreach()
	default:
		return p.deleteClause()
	}
}
