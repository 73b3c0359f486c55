package parse

import (
	"regexp"
	"strings"
)

var (
	// autoPrefix is what Neo4j's browser wants before a statement that commits by itself. Here it means nothing.
	autoPrefix = regexp.MustCompile(`(?i)^\s*:auto(\s|$)`)
	// unterminatedQuery is a command with a query that lacks its semicolon.
	unterminatedQuery = regexp.MustCompile(`(?i)^:(?:explain|profile)\s.*[^;]$`)
	// paramPrefix begins the only command that may have several lines.
	paramPrefix = regexp.MustCompile(`(?i)^:params?\b`)
)

// withoutAuto replaces :auto by spaces, so that columns stay the same.
func withoutAuto(line string) string {
	prefix := autoPrefix.FindString(line)
	return strings.Repeat(" ", len(prefix)) + line[len(prefix):]
}

// openCommand is a :param whose brackets may be open.
type openCommand struct {
	text   strings.Builder
	line   int
	depth  int
	within byte // a quote, or '*' in a comment; otherwise 0
}

// add takes a line, and reports whether it ends the command: all brackets are closed, or it has a semicolon.
func (c *openCommand) add(line string) (ended bool) {
	for i := 0; i < len(line); i++ {
		switch b, rest := line[i], line[i:]; {
		case c.within == '*':
			if strings.HasPrefix(rest, "*/") {
				c.within, i = 0, i+1
			}
		case b == c.within:
			c.within = 0
		case c.within != 0:
			if b == '\\' && c.within != '`' {
				i++
			}
		case strings.HasPrefix(rest, "//"):
			line = line[:i]
		case strings.HasPrefix(rest, "/*"):
			c.within, i = '*', i+1
		case b == '\'' || b == '"' || b == '`':
			c.within = b
		case b == '(' || b == '[' || b == '{':
			c.depth++
		case b == ')' || b == ']' || b == '}':
			c.depth--
		case b == ';':
			ended = true
		}
	}
	c.text.WriteString(line + "\n")
	return ended || c.depth <= 0
}

func (c *openCommand) statement() ScriptStatement {
	return ScriptStatement{Text: strings.TrimRight(c.text.String(), "; \t\r\n"), Line: c.line, Column: 1, Command: true}
}
