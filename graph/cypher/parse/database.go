package parse

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// createDatabase reads what follows CREATE DATABASE, or with replace CREATE OR REPLACE DATABASE.
func (p schemaParser) createDatabase(start int, replace bool) ast.Statement {
	s := &ast.CreateDatabase{Name: p.schemaName("a database name"), IfNotExists: p.ifNotExists(), Replace: replace}
	if p.acceptKeyword(keywordAs) {
		p.expectWord("COPY")
		p.expectWord("OF")
		s.CopyOf = new(p.schemaName("a database name"))
	}
	switch {
	case p.err != nil:
	case s.CopyOf != nil && s.CopyOf.Parameter == nil && s.CopyOf.Text == "":
		p.failAt(s.CopyOf.Start, detailSyntax, "the name after AS COPY OF is empty", "name a database")
	case !replace:
	case s.CopyOf == nil:
		p.failAt(start, detailUnsupported, "CREATE OR REPLACE DATABASE without AS COPY OF is not supported", schemaRefusals["OR"])
	case s.IfNotExists:
		p.failAt(start, detailUnsupported, "OR REPLACE together with IF NOT EXISTS is not supported", "leave one of them out")
	}
	if s.CopyOf != nil && p.isKeyword(keywordOptions) {
		p.unsupported("OPTIONS of a copy", "a copy has those of its source: change them with ALTER DATABASE")
	} else if p.acceptKeyword(keywordOptions) {
		s.Capture = p.databaseOptions()
	}
	p.wait()
	s.Span = p.span(start)
	return s
}

// databaseOptions reads the map after OPTIONS, and returns the value of its one option, or nil.
func (p schemaParser) databaseOptions() (capture *ast.SchemaName) {
	p.expect('{')
	if p.accept('}') {
		return nil
	}
	for more := true; more && p.err == nil; more = p.accept(',') {
		p.optionName()
		p.expect(':')
		capture = p.captureMode()
	}
	p.expect('}')
	return capture
}

// alterDatabase reads what follows ALTER DATABASE.
func (p schemaParser) alterDatabase(start int) ast.Statement {
	s := &ast.AlterDatabase{Name: p.schemaName("a database name"), IfExists: p.ifExists()}
	if p.err == nil && s.Name.Parameter == nil && s.Name.Text == "" {
		p.failAt(s.Name.Start, detailSyntax, "the name after ALTER DATABASE is empty", "name a database")
		return s
	}
	verb := p.peek().keyword
	if verb != keywordSet && verb != keywordRemove || p.textOf(p.peekAt(1)) != "OPTION" {
		p.unsupported("ALTER DATABASE without SET OPTION or REMOVE OPTION", "write SET OPTION "+ast.CaptureOption+" 'FULL'; permissions belong to API keys, and every node has every database")
		return s
	}
	p.at += 2
	p.optionName()
	if verb == keywordSet {
		s.Capture = p.captureMode()
	}
	p.wait()
	s.Span = p.span(start)
	return s
}

func (p schemaParser) optionName() {
	start := p.start()
	if name := p.schemaName("the name of an option"); p.err == nil && !strings.EqualFold(name.Text, ast.CaptureOption) {
		p.failAt(start, detailUnsupported, "this option of a database is not supported", "the only one is "+ast.CaptureOption)
	}
}

// captureMode reads a parameter, or one of the modes as a string.
func (p schemaParser) captureMode() *ast.SchemaName {
	start := p.start()
	mode := &ast.SchemaName{}
	switch x := p.expr().(type) {
	case *ast.Parameter:
		mode.Parameter = x
	case *ast.StringLiteral:
		mode.Text = strings.ToUpper(x.Value)
	}
	mode.Span = p.span(start)
	if p.err == nil && mode.Parameter == nil && mode.Text != "OFF" && mode.Text != "DIFF" && mode.Text != "FULL" {
		p.failAt(start, detailSyntax, "the value of "+ast.CaptureOption+" is not a mode", "write 'OFF', 'DIFF', 'FULL' or a parameter")
	}
	return mode
}

// dropDatabase reads what follows DROP DATABASE.
func (p schemaParser) dropDatabase(start int) ast.Statement {
	s := &ast.DropDatabase{Name: p.schemaName("a database name"), IfExists: p.ifExists()}
	if p.acceptWord("DUMP") {
		p.unsupported("DUMP DATA", "leave it out")
	}
	if p.acceptWord("DESTROY") && !p.acceptWord("DATA") {
		p.unexpected("DATA")
	}
	p.wait()
	s.Span = p.span(start)
	return s
}

// wait reads WAIT or NOWAIT. They mean nothing here: an answered command has taken effect on a majority of the nodes.
func (p schemaParser) wait() {
	if p.acceptWord("NOWAIT") || !p.acceptWord("WAIT") {
		return
	}
	if !p.accept(kindInteger) {
		return
	}
	for _, unit := range []string{"SECONDS", "SECOND", "SEC"} {
		if p.acceptWord(unit) {
			return
		}
	}
}

const oneDatabaseHint = "a query runs on one database: name it with USE at its start"

// use reads `USE name` or `USE graph.byName(name)`, or returns nil.
func (p *parser) use() *ast.SchemaName {
	if !p.acceptKeyword(keywordUse) {
		return nil
	}
	start := p.start()
	name := &ast.SchemaName{}
	if p.callFollows() {
		p.graphByName(name)
	} else if *name = p.schemaName("a database name"); p.is('.') {
		p.unsupported("USE of a composite database", oneDatabaseHint)
	}
	name.Span = p.span(start)
	if name.Text == "" && name.Parameter == nil {
		p.failAt(start, detailUnsupported, "USE of a computed or empty name is not supported", "write USE name or USE graph.byName($name)")
	}
	return name
}

// graphByName reads a call, and sets the name if it is graph.byName of a text or a parameter.
func (p *parser) graphByName(name *ast.SchemaName) {
	call := p.function().(*ast.FunctionCall)
	if !strings.EqualFold(call.FullName(), "graph.byName") || len(call.Args) != 1 {
		return
	}
	switch x := call.Args[0].(type) {
	case *ast.StringLiteral:
		name.Text = x.Value
	case *ast.Parameter:
		name.Parameter = x
	}
}

// useAgain reads USE in a subquery or after UNION, which can only repeat that of the query.
func (p *parser) useAgain() {
	if name := p.use(); name != nil && (p.database == nil || !sameDatabase(name, p.database)) {
		p.failAt(name.Start, detailUnsupported, "USE of another database inside a query is not supported", oneDatabaseHint)
	}
}

func sameDatabase(a, b *ast.SchemaName) bool {
	if a.Parameter != nil && b.Parameter != nil {
		return a.Parameter.Name == b.Parameter.Name
	}
	return strings.EqualFold(a.Text, b.Text)
}
