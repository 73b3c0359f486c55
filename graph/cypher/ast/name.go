package ast

import (
	"regexp"
	"strings"
	"unicode"
)

// reserved holds the words, sorted and in upper case, that need backticks as a variable.
var reserved = [...]string{
	"AND", "AS", "CASE", "CONTAINS", "CREATE", "DELETE", "DETACH", "DISTINCT", "ELSE", "ENDS", "FALSE", "IN", "IS",
	"LIMIT", "MATCH", "MERGE", "NOT", "NULL", "OPTIONAL", "OR", "ORDER", "REMOVE", "RETURN", "SET", "SKIP", "STARTS",
	"THEN", "TRUE", "UNION", "UNWIND", "WHEN", "WHERE", "WITH", "XOR",
}

// contextual holds words that are keywords in some places only; the printer quotes them as variables.
var contextual = [...]string{
	"ALL", "ALLSHORTESTPATHS", "ANY", "ASC", "ASCENDING", "CALL", "COLLECT", "COUNT", "DESC", "DESCENDING", "END",
	"EXISTS", "FOR", "FOREACH", "IF", "NONE", "ON", "REDUCE", "SHORTESTPATH", "SINGLE", "YIELD",
}

// Reserved reports whether a word, in any case, needs backticks as a variable. Labels, types, property keys, functions
// and parameters may be any word.
func Reserved(word string) bool { return contains(reserved[:], word) }

// IsNameStart reports whether a name may start with the character.
func IsNameStart(r rune) bool {
	if r < 0x80 {
		return r == '_' || 'a' <= r && r <= 'z' || 'A' <= r && r <= 'Z'
	}
	return unicode.IsLetter(r) || unicode.Is(unicode.Nl, r) || unicode.Is(unicode.Pc, r)
}

// IsNamePart reports whether the character may follow the first one of a name.
func IsNamePart(r rune) bool {
	if r < 0x80 {
		return IsNameStart(r) || '0' <= r && r <= '9'
	}
	return IsNameStart(r) || unicode.In(r, unicode.Nd, unicode.Mn, unicode.Mc, unicode.Sc)
}

// QuoteName returns a label, type, property key or function name as it is written in a query: in backticks if it needs
// them.
func QuoteName(name string) string {
	for i, r := range name {
		if i == 0 && !IsNameStart(r) || i > 0 && !IsNamePart(r) {
			return Backtick(name)
		}
	}
	if name == "" {
		return Backtick(name)
	}
	return name
}

// QuoteVariable returns a variable as it is written in a query: in backticks if it needs them.
func QuoteVariable(name string) string {
	if contains(reserved[:], name) || contains(contextual[:], name) {
		return Backtick(name)
	}
	return QuoteName(name)
}

func quoteFunction(name string) string {
	switch strings.ToUpper(name) {
	case "ALL", "ANY", "NONE", "SINGLE", "REDUCE", "SHORTESTPATH", "ALLSHORTESTPATHS":
		return Backtick(name)
	}
	if contains(reserved[:], name) {
		return Backtick(name)
	}
	return QuoteName(name)
}

// escapedBackslash is the only escape sequence of a name in backticks.
const escapedBackslash = `\u005C`

// backslashesBeforeU matches what Neo4j could take for the start of a Unicode escape.
var backslashesBeforeU = regexp.MustCompile(`\\+u`)

// Backtick returns a name in backticks, so that Nexus and Neo4j both read it as that name. Neo4j decodes \uXXXX once in the
// whole query before it looks for the closing backtick, so backslashes before a u are escaped.
func Backtick(name string) string {
	if strings.Contains(name, `\u`) {
		name = backslashesBeforeU.ReplaceAllStringFunc(name, func(run string) string {
			return strings.Repeat(escapedBackslash, len(run)-1) + "u"
		})
	}
	return "`" + strings.ReplaceAll(name, "`", "``") + "`"
}

// Unbacktick reverses Backtick. As in Neo4j, the second of two backslashes starts no escape. Other Unicode escapes than
// \u005C are not decoded, so none can end a name.
func Unbacktick(quoted string) string {
	name := strings.ReplaceAll(quoted[1:len(quoted)-1], "``", "`")
	if !strings.Contains(name, `\u`) {
		return name
	}
	return nameEscapes.Replace(name)
}

var nameEscapes = strings.NewReplacer(`\\`, `\\`, escapedBackslash, `\`, strings.ToLower(escapedBackslash), `\`)

func contains(words []string, word string) bool {
	for _, w := range words {
		if len(w) == len(word) && strings.EqualFold(w, word) {
			return true
		}
	}
	return false
}
