package parse

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// shownName is the word that ends the name of a listing after SHOW.
type shownName struct {
	plural string
	// named: the names of single rows may follow, as in SHOW SETTINGS 'a'.
	named bool
	// executable: EXECUTABLE may follow.
	executable bool
}

var (
	shownIndexes      = shownName{plural: "INDEXES"}
	shownConstraints  = shownName{plural: "CONSTRAINTS"}
	shownFunctions    = shownName{plural: "FUNCTIONS", executable: true}
	shownProcedures   = shownName{plural: "PROCEDURES", executable: true}
	shownDatabases    = shownName{plural: "DATABASES", named: true}
	shownTransactions = shownName{plural: "TRANSACTIONS", named: true}
	shownSettings     = shownName{plural: "SETTINGS", named: true}
)

// shownNames holds the last words of listings, singular and plural.
var shownNames = map[string]shownName{
	"INDEX": shownIndexes, "INDEXES": shownIndexes, "CONSTRAINT": shownConstraints, "CONSTRAINTS": shownConstraints,
	"FUNCTION": shownFunctions, "FUNCTIONS": shownFunctions, "PROCEDURE": shownProcedures, "PROCEDURES": shownProcedures,
	"DATABASE": shownDatabases, "DATABASES": shownDatabases, "TRANSACTION": shownTransactions, "TRANSACTIONS": shownTransactions,
	"SETTING": shownSettings, "SETTINGS": shownSettings, "SERVER": {plural: "SERVERS"}, "SERVERS": {plural: "SERVERS"},
}

// maxShownWords is how many words the name of a listing can have.
const maxShownWords = 4

// showClause reads SHOW or TERMINATE with YIELD and WHERE. Unless it begins the query, names can be variables.
func (p *parser) showClause() *ast.Show {
	start := p.start()
	terminates := p.isText("TERMINATE")
	first := p.at == p.statementAt
	p.refuseGraphType()
	p.step()
	c := &ast.Show{}
	if terminates && !p.isText("TRANSACTION") && !p.isText("TRANSACTIONS") {
		p.unexpected("TRANSACTIONS", keywordTransactions)
	}
	if !p.ownPrivileges(c) && !(roleParser{p}).roleListing(c) && !p.listing(c, first) && !p.refuseSchema("SHOW", 0) {
		p.unexpected("INDEXES, CONSTRAINTS, FUNCTIONS, PROCEDURES, DATABASES, TRANSACTIONS, SETTINGS or CURRENT USER",
			keywordIndexes, keywordConstraints, keywordDatabases, keywordTransactions)
	}
	if terminates {
		c.Listing = ast.Terminate
		if c.Names == nil {
			p.unexpected("the id of a transaction")
		}
	}
	if p.acceptKeyword(keywordYield) {
		p.shownColumns(c)
	} else if terminates && p.isKeyword(keywordWhere) {
		p.fail(detailSyntax, "WHERE after TERMINATE needs YIELD", "it filters the answer, not what is terminated")
	}
	c.Where = p.optionalWhere()
	c.Span = p.span(start)
	return c
}

func (p *parser) atShow() bool { return p.isKeyword(keywordShow) || p.isText("TERMINATE") }

// checkShows notes an error at a SHOW or TERMINATE that does not fit among the clauses. whole says that they are the whole statement.
func (p *parser) checkShows(q *ast.SingleQuery, whole bool) {
	shows := 0
	for _, clause := range q.Clauses {
		c, ok := clause.(*ast.Show)
		if !ok {
			continue
		}
		p.checkInRow(shows, "commands")
		shows++
		if !c.HasYield && (len(q.Clauses) > 1 || !whole) {
			p.failAt(c.Start, detailComposition, "SHOW and TERMINATE need YIELD beside other clauses", "name the columns, as in SHOW INDEXES YIELD name RETURN name")
		}
	}
	if shows == 0 || whole && shows == len(q.Clauses) {
		return
	}
	if last, ok := q.Clauses[len(q.Clauses)-1].(*ast.Show); ok {
		p.failAt(last.End, detailComposition, "a query with other clauses cannot end with SHOW or TERMINATE", "add RETURN")
	}
}

// ownPrivileges reads USER PRIVILEGES, and reports whether that is next.
func (p *parser) ownPrivileges(c *ast.Show) bool {
	for n, word := range [...]string{"USER", "PRIVILEGE"} {
		if t := p.peekAt(n); t.kind != kindName || strings.TrimSuffix(p.textOf(t), "S") != word {
			return false
		}
	}
	p.at += 2
	c.Listing = "USER PRIVILEGES"
	if p.isKeyword(keywordAs) {
		p.unsupported("SHOW USER PRIVILEGES AS COMMANDS", "leave out AS COMMANDS, or write SHOW ROLE name PRIVILEGES AS COMMANDS")
	}
	return true
}

// listing reads the name of a listing and what can follow it, and reports whether there is one.
func (p *parser) listing(c *ast.Show, first bool) bool {
	var words []string
	for n := range maxShownWords {
		t := p.peekAt(n)
		if t.kind != kindName {
			return false
		}
		word := p.textOf(t)
		name, last := shownNames[word]
		if !last && !(word == "USER" && n == 1 && words[0] == "CURRENT") {
			words = append(words, word)
			continue
		}
		if !last {
			name.plural = word
		}
		p.at += n + 1
		c.Listing = strings.Join(append(words, name.plural), " ")
		if name.named {
			c.Names = p.shownRows(first)
		}
		if name.executable && p.acceptWord("EXECUTABLE") {
			p.executableBy()
		}
		return true
	}
	return false
}

// executableBy reads the user after EXECUTABLE. Without one, it is the current user.
func (p *parser) executableBy() {
	if p.acceptKeyword(keywordBy) && !(p.acceptWord("CURRENT") && p.acceptWord("USER")) {
		p.unsupported("EXECUTABLE BY another user", "leave it out")
	}
}

// shownRows reads the names of single rows, or returns nil if there are none. With bare, a name needs no quotes.
func (p *parser) shownRows(bare bool) ast.Expr {
	t := p.peek()
	switch t.keyword {
	case keywordYield, keywordWhere, keywordReturn:
		return nil
	}
	if t.kind == kindEnd || t.kind == ';' {
		return nil
	}
	if bare && isName(t) && p.peekAt(1).kind != '(' {
		name := p.name("a name")
		return &ast.StringLiteral{Span: name.Span, Value: name.Text}
	}
	start := p.start()
	first := p.expr()
	if !p.is(',') {
		return first
	}
	list := &ast.ListLiteral{Items: []ast.Expr{first}}
	for p.accept(',') {
		list.Items = append(list.Items, p.expr())
	}
	list.Span = p.span(start)
	return list
}

// shownColumns reads the part after YIELD.
func (p *parser) shownColumns(c *ast.Show) {
	c.HasYield = true
	if c.Star = p.accept('*'); !c.Star {
		c.Items = append(c.Items, p.shownColumn())
		for p.accept(',') {
			c.Items = append(c.Items, p.shownColumn())
		}
	}
	p.sortAndLimit(&c.Projection)
}

func (p *parser) shownColumn() *ast.ReturnItem {
	start := p.start()
	column := p.variable()
	item := &ast.ReturnItem{Expr: column, Source: column.Span}
	if p.acceptKeyword(keywordAs) {
		item.Alias = p.variable()
	}
	item.Span = p.span(start)
	return item
}
