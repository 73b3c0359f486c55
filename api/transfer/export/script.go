package export

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// A statement is full with this many items or bytes.
	statementItems = 200
	statementBytes = 64 << 10
	// literalBytes bounds a statement's values; beyond it they are parameters, since a query's text has at most 1 MiB.
	literalBytes = 512 << 10
	// unmarkNodes is the number of nodes that one statement takes the mark from.
	unmarkNodes = 1000
)

// script writes Cypher that any server can run. Relationships find their nodes by a mark: a label, a property and a
// constraint of one name, which the end of the script removes.
type script struct {
	mark   string
	nodes  int
	unmark []uint64       // the ids at which the statements that remove the mark begin
	sum    *xxhash.Digest // of all that was written
	last   string         // the statement that stores the record of migrations, or ""

	// The open statement, whose items have consecutive ids:
	first      item
	count      uint64
	text       []byte
	parameters value.MapBuilder
}

func beginScript(w *walk) (encoder, []byte, error) {
	s := &script{mark: fmt.Sprintf("_import_%.8s", w.graph.Meta().Digest), sum: xxhash.New()}
	return s, s.hash(0, []byte(record.ScriptFirst+"\n")), nil
}

// hash adds the text from an offset on to the checksum, and returns the text.
func (s *script) hash(from int, text []byte) []byte {
	_, _ = s.sum.Write(text[from:]) // a hash never fails
	return text
}

func (s *script) item(dst []byte, it *item) []byte { return s.hash(len(dst), s.add(dst, it)) }

func (s *script) add(dst []byte, it *item) []byte {
	switch {
	case it.kind != record.Schema:
	case strings.HasPrefix(it.names[0], "CALL "+migration.ExpectProcedure), it.names[0] == record.PauseExpiry, strings.HasPrefix(it.names[0], record.SetCapture):
		return append(dst, it.names[0]+";\n"...)
	case record.IsOnRole(it.names[0]):
		return append(s.flush(dst), it.names[0]+";\n"...)
	case strings.HasPrefix(it.names[0], "CALL "+migration.SetProcedure):
		s.last = it.names[0] + ";\n"
		return dst
	}
	if it.kind != s.first.kind || it.id != s.first.id+s.count || it.kind != record.Node && !slices.Equal(it.names, s.first.names) ||
		s.count == statementItems || len(s.text) > statementBytes || s.parameters.Len() > 0 {
		dst = s.flush(dst)
	}
	s.count++
	if s.count == 1 {
		s.first = *it
	} else {
		s.text = append(s.text, ',')
	}
	switch it.kind {
	case record.Schema:
		s.text = append(s.text, strings.TrimPrefix(it.names[0], "CREATE")...)
	case record.Node:
		dst = s.node(dst, it)
	default:
		s.text = fmt.Appendf(s.text, "\n  [%d, %d, {", it.start, it.end)
		s.properties(it.properties, "")
		s.text = append(s.text, "}]"...)
	}
	return dst
}

func (s *script) node(dst []byte, it *item) []byte {
	if s.nodes == 0 {
		dst = fmt.Appendf(dst, "CREATE CONSTRAINT %s FOR (n:%[1]s) REQUIRE n.%[1]s IS UNIQUE;\n", s.mark)
	}
	s.nodes++
	if s.nodes%unmarkNodes == 1 {
		s.unmark = append(s.unmark, it.id)
	}
	s.text = append(s.text, "\n  ("...)
	for _, label := range it.names {
		s.text = append(append(s.text, ':'), ast.QuoteName(label)...)
	}
	s.text = fmt.Appendf(s.text, ":%s {%[1]s: %d", s.mark, it.id)
	s.properties(it.properties, ", ")
	s.text = append(s.text, "})"...)
	return dst
}

func (s *script) properties(properties *value.Map, before string) {
	for i := range properties.Len() {
		key, v := properties.At(i)
		named := fmt.Appendf(s.text, "%s%s: ", before, ast.QuoteName(key))
		text, written := record.AppendLiteral(named, v)
		if !written || len(text) > literalBytes {
			name := "p" + strconv.Itoa(i)
			s.parameters.Set(name, v)
			text = append(named, "$"+name...)
		}
		s.text, before = text, ", "
	}
}

// flush ends the open statement.
func (s *script) flush(dst []byte) []byte {
	if s.count == 0 {
		return dst
	}
	directive := appendHead(nil, &s.first)
	if s.parameters.Len() > 0 {
		// A string must not end the comment. A Unicode escape would not do: Neo4j decodes those in comments too.
		directive = bytes.ReplaceAll(appendValues(directive, "parameters", s.parameters.Map()), []byte("*/"), []byte(`*\/`))
	}
	if s.first.kind == record.Relationship {
		dst = fmt.Appendf(dst, "UNWIND %s%s}*/ [%s\n] AS row MATCH (a:%s {%[4]s: row[0]}) MATCH (b:%[4]s {%[4]s: row[1]}) CREATE (a)-[r:%s]->(b) SET r = row[2];\n",
			record.Directive, directive, s.text, s.mark, ast.QuoteName(s.first.names[0]))
	} else {
		dst = fmt.Appendf(dst, "CREATE %s%s}*/%s;\n", record.Directive, directive, s.text)
	}
	s.count = 0
	s.text = s.text[:0]
	s.parameters = value.MapBuilder{}
	return dst
}

func (s *script) end(dst []byte) []byte {
	begin := len(dst)
	dst = s.flush(dst)
	for _, from := range slices.Backward(s.unmark) {
		dst = fmt.Appendf(dst, "MATCH (n:%s) WHERE n.%[1]s >= %d REMOVE n:%[1]s, n.%[1]s;\n", s.mark, from)
	}
	if s.nodes > 0 {
		dst = fmt.Appendf(dst, "DROP CONSTRAINT %s;\n", s.mark)
	}
	dst = s.hash(begin, append(dst, s.last...))
	return append(dst, record.ScriptEnd(s.sum.Sum64())...)
}
