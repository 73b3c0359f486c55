package parse

import (
	"strings"

	"github.com/hivellm/nexus/graph/cypher/ast"
)

// planningOptions are the options in front of a query that tell Neo4j how to run it. They do not change a result, so they
// are read and have no effect.
var planningOptions = map[string]bool{
	"connectcomponentsplanner": true, "eageranalyzer": true, "expressionengine": true, "inferschemaparts": true,
	"interpretedpipesfallback": true, "operatorengine": true, "parallelruntimesupport": true, "planner": true, "replan": true,
	"runtime": true, "updatestrategy": true,
}

// preamble reads what can precede a statement, in any order: EXPLAIN or PROFILE, and `CYPHER 5 option=value`.
func (p *parser) preamble() ast.Mode {
	mode := ast.ModeRun
	for {
		switch {
		case mode == ast.ModeRun && p.acceptKeyword(keywordExplain):
			mode = ast.ModeExplain
		case mode == ast.ModeRun && p.acceptKeyword(keywordProfile):
			mode = ast.ModeProfile
		case p.acceptWord("CYPHER"):
			p.version()
			for isName(p.peek()) && p.peekAt(1).kind == '=' {
				p.planningOption()
			}
		default:
			return mode
		}
	}
}

// version reads the version of the language, if one comes next.
func (p *parser) version() {
	if !p.is(kindInteger) && !p.is(kindFloat) {
		return
	}
	if !p.isText("5") && !p.isText("25") {
		p.unsupported("Cypher "+p.text[p.peek().start:p.peek().end], "write CYPHER 5 or CYPHER 25")
		return
	}
	p.cypher25 = p.isText("25")
	p.step()
}

func (p *parser) planningOption() {
	name := p.nameText(p.peek())
	if !planningOptions[strings.ToLower(name)] {
		p.unsupported("the query option "+quoteText(name), "leave it out")
		return
	}
	p.step()
	p.expect('=')
	p.name("a value")
}
