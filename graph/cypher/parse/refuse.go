package parse

import "strings"

// refusal is a clause or command of other Cypher dialects that is not supported, and what to do instead.
type refusal struct{ name, hint string }

// refusals holds, by its first word, each unsupported clause or command that has an error message of its own.
var refusals = map[string]refusal{
	"ALTER":    {"ALTER", "manage databases and tenants over HTTP"},
	"GRANT":    {"GRANT inside a query", ownStatementHint},
	"DENY":     {"DENY inside a query", ownStatementHint},
	"REVOKE":   {"REVOKE inside a query", ownStatementHint},
	"RENAME":   {"RENAME", ""},
	"START":    {"START", "use MATCH"},
	"STOP":     {"STOP", ""},
	"BEGIN":    {"BEGIN", transactionHint},
	"COMMIT":   {"COMMIT", transactionHint},
	"ROLLBACK": {"ROLLBACK", transactionHint},
	"PERIODIC": {"PERIODIC COMMIT", "write USING PERIODIC COMMIT before LOAD CSV, or use CALL { … } IN TRANSACTIONS"},
	"USING":    {"USING at this position", "a hint belongs between the pattern of MATCH and WHERE, and USING PERIODIC COMMIT at the start of a query"},
}

// schemaRefusals holds the words that are refused after CREATE, DROP and SHOW, with a hint.
var schemaRefusals = map[string]string{
	"DATABASE": databaseHint, "DATABASES": databaseHint, "ALIAS": databaseHint, "ALIASES": databaseHint, "COMPOSITE": databaseHint,
	"USER": keyHint, "USERS": keyHint, "ROLE": ownStatementHint, "PRIVILEGE": privilegesHint, "PRIVILEGES": privilegesHint,
	"BTREE": rangeHint, "OR": "use DROP … IF EXISTS, then CREATE",
	"UNIQUE": "write CREATE CONSTRAINT … FOR (n:Label) REQUIRE n.key IS UNIQUE", "SERVER": "", "SERVERS": "", "SUPPORTED": keyHint, "ALL": keyHint,
}

const (
	databaseHint     = "manage databases over HTTP (/databases)"
	keyHint          = "manage API keys and their permissions over HTTP"
	ownStatementHint = "send it as a statement of its own"
	privilegesHint   = "write SHOW ROLE name PRIVILEGES AS COMMANDS, or SHOW USER PRIVILEGES"
	transactionHint  = "use transactions over HTTP (/tx)"
	rangeHint        = "use CREATE INDEX, which creates a range index"
)

// refuseClause notes an error if the next token starts a clause that is refused by name.
func (p *parser) refuseClause() {
	t := p.peek()
	if t.kind != kindName {
		return
	}
	if p.isText("ALTER") && p.refuseGraphType() {
		return
	}
	r, ok := refusals[strings.ToUpper(p.text[t.start:t.end])]
	if ok {
		p.unsupported(r.name, r.hint)
	}
}

// refuseGraphType notes an error if CURRENT GRAPH follows the next token.
func (p *parser) refuseGraphType() bool {
	is := p.textOf(p.peekAt(1)) == "CURRENT" && p.textOf(p.peekAt(2)) == "GRAPH"
	if is {
		p.unsupported("a graph type", "create each constraint with CREATE CONSTRAINT, and list them with SHOW CONSTRAINTS")
	}
	return is
}

// refuseSchema notes an error if the token n after the next one makes this a command that is refused by name.
func (p *parser) refuseSchema(verb string, n int) bool {
	t := p.peekAt(n)
	if t.kind != kindName {
		return false
	}
	word := strings.ToUpper(p.text[t.start:t.end])
	hint, ok := schemaRefusals[word]
	if word == "OR" {
		word = "OR REPLACE"
	}
	if ok {
		p.unsupported(verb+" "+word, hint)
	}
	return ok
}

// unsupported notes at the next token that a feature is not supported.
func (p *parser) unsupported(name, hint string) {
	p.fail(detailUnsupported, name+" is not supported", hint)
}
