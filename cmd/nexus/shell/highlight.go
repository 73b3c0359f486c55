package shell

import (
	"regexp"
	"slices"
	"strings"
)

// token matches a string, quoted name or comment, even one that is not closed yet; a word with the sign before it; or a bracket.
var token = regexp.MustCompile(`(?s)'(?:[^'\\]|\\.)*'?|"(?:[^"\\]|\\.)*"?|` + "`[^`]*`?" + `|//[^\n]*|/\*.*?(?:\*/|$)|\d+\.\d+|[:.$]?[\pL\pN_]+|[()\[\]{}]`)

var keywords = strings.Fields(`ALL AND AS ASC BY CALL CASE CONSTRAINT CONSTRAINTS CONTAINS CREATE CSV DATABASE DATABASES DELETE DESC DETACH DISTINCT DROP ELSE
	END ENDS EXISTS EXPLAIN FALSE FIELDTERMINATOR FOR FOREACH FROM FULLTEXT FUNCTIONS HEADERS IF IN INDEX INDEXES IS LIMIT LOAD MATCH MERGE NOT NULL ON OPTIONAL OPTIONS OR ORDER PROCEDURES
	PROFILE REMOVE REQUIRE RETURN SEARCH SET SHOW SKIP STARTS THEN TRANSACTIONS TRUE UNION UNIQUE UNWIND VECTOR WHEN WHERE WITH XOR YIELD`)

// Colours of a terminal.
const (
	green   = "\x1b[32m"
	yellow  = "\x1b[33m"
	magenta = "\x1b[35m"
	cyan    = "\x1b[36m"
	grey    = "\x1b[90m"
	plain   = "\x1b[0m"
)

func highlight(text string) string {
	return token.ReplaceAllStringFunc(text, func(word string) string {
		switch first := word[0]; {
		case first == '\'' || first == '"':
			return green + word + plain
		case first == '/':
			return grey + word + plain
		case first == ':':
			return yellow + word + plain
		case first == '$' || first >= '0' && first <= '9':
			return magenta + word + plain
		case slices.Contains(keywords, strings.ToUpper(word)):
			return cyan + word + plain
		}
		return word
	})
}
