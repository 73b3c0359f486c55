package source

import (
	"bufio"
	"errors"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/value"
)

// A script of nexus export only lists nodes and relationships, so reading them is much faster than running it. But an edited script may
// do anything. The checksum in its last lines decides: only a script that is exactly as it was written is read as data.

// isUnchangedExport reports whether a script ends with the checksum of all that precedes it. A stream's end is not known in advance.
func (in *input) isUnchangedExport() (unchanged bool, err error) {
	if !in.exported || in.Head != nil {
		return false, nil
	}
	err = in.look(func(text io.Reader) error {
		sum := xxhash.New()
		buffered := bufio.NewReader(text)
		endBytes := len(record.ScriptEnd(0))
		for {
			in.plan.memory.next()
			ahead, err := buffered.Peek(buffered.Size())
			body := max(0, len(ahead)-endBytes)
			_, _ = sum.Write(ahead[:body]) // a hash never fails
			if err != nil {
				unchanged = err == io.EOF && string(ahead[body:]) == record.ScriptEnd(sum.Sum64())
				return err
			}
			_, _ = buffered.Discard(body) // these bytes are in the buffer
		}
	})
	return unchanged, err
}

// exportReader turns the statements of an unchanged export into nodes and relationships.
type exportReader struct {
	sink Sink
	// space is that of the nodes' keys, which are their ids in the exported database.
	space string
	// mark is the label, property and constraint by which the script's relationships find their nodes; "" before the first node.
	mark string
	// statement has the first id and the parameters of the current statement, whose text begins in its Line.
	statement, record record.Record
	text              string
	counted           int // the offset in text up to which lines were counted
}

// errNotExported means that the checksum of a script is right, although nexus export has not written it.
var errNotExported = errors.New("the statement is not one that nexus export writes: delete the comment with the checksum to run the script")

// take reads a statement that creates entities, and leaves out one that handles the mark. It returns false for any other.
func (r *exportReader) take(s parse.ScriptStatement) (taken bool, err error) {
	if rest, found := strings.CutPrefix(s.Text, "CREATE CONSTRAINT "); found && r.mark == "" {
		r.mark, _, _ = strings.Cut(rest, " ")
		return true, nil
	}
	if r.mark == "" {
		return false, nil
	}
	if s.Text == "DROP CONSTRAINT "+r.mark || strings.HasPrefix(s.Text, "MATCH (n:"+r.mark+")") {
		return true, nil
	}
	r.statement.Reset(record.Statement, s.Line)
	if r.text, err = takeDirective(&r.statement, s.Text); err == nil && r.text == s.Text {
		return false, nil
	}
	var query *ast.Query
	r.counted = 0
	if err == nil {
		query, err = parse.Parse(r.text)
	}
	if err == nil {
		err = r.entities(query)
	}
	if _, wrong := errors.AsType[*parse.Error](err); wrong || query == nil || errors.Is(err, errNotExported) {
		return true, record.Faultf(s.Line, 0, "%v", errNotExported)
	}
	return true, err
}

func (r *exportReader) entities(query *ast.Query) error {
	whole, ok := query.Statement.(*ast.RegularQuery)
	if !ok {
		return errNotExported
	}
	const creates = 3 // the position of CREATE after UNWIND and the MATCH of each end
	switch clauses := whole.Parts[0].Clauses; first := clauses[0].(type) {
	case *ast.Create:
		return r.nodes(first.Paths)
	case *ast.Unwind:
		rows, isList := first.List.(*ast.ListLiteral)
		if create, ok := clauses[min(creates, len(clauses)-1)].(*ast.Create); ok && isList && len(create.Paths[0].Relationships) == 1 {
			return r.relationships(rows.Items, create.Paths[0].Relationships[0].Types)
		}
	}
	return errNotExported
}

func (r *exportReader) nodes(paths []*ast.PathPattern) error {
	for i, path := range paths {
		node := path.Nodes[0]
		r.begin(record.Node, i, node)
		r.record.Key = r.key(int64(r.record.ID) - 1)
		if err := r.give(node.Labels, node.Properties); err != nil {
			return err
		}
	}
	return nil
}

// relationships reads rows of the form [start, end, properties].
func (r *exportReader) relationships(rows []ast.Expr, kind ast.LabelExpr) error {
	for i, item := range rows {
		row, ok := item.(*ast.ListLiteral)
		if !ok || len(row.Items) != 3 {
			return errNotExported
		}
		start, hasStart := row.Items[0].(*ast.IntegerLiteral)
		end, hasEnd := row.Items[1].(*ast.IntegerLiteral)
		if !hasStart || !hasEnd {
			return errNotExported
		}
		r.begin(record.Relationship, i, row)
		r.record.From, r.record.To = r.key(start.Value), r.key(end.Value)
		if err := r.give(kind, row.Items[2]); err != nil {
			return err
		}
	}
	return nil
}

// begin starts the record for an item of the statement. The items have consecutive ids.
func (r *exportReader) begin(kind record.Kind, position int, item ast.Node) {
	r.statement.Line += strings.Count(r.text[r.counted:item.Pos().Start], "\n")
	r.counted = item.Pos().Start
	r.record.Reset(kind, r.statement.Line)
	r.record.ID = r.statement.ID + record.ID(position)
}

func (r *exportReader) key(id int64) record.Key {
	return record.Key{Space: r.space, Text: strconv.FormatInt(id, 10)}
}

// give adds the names and properties to the record, without a node's mark, and passes it on.
func (r *exportReader) give(labels ast.LabelExpr, properties ast.Expr) error {
	names, plain := ast.Conjunction(labels)
	literal, isMap := properties.(*ast.MapLiteral)
	if !plain || !isMap || len(names) == 0 {
		return errNotExported
	}
	entries := literal.Entries
	if r.record.Kind == record.Node {
		names = names[:len(names)-1]
		entries = entries[min(1, len(entries)):]
	}
	for _, name := range names {
		r.record.Names = append(r.record.Names, name.Text)
	}
	for i, entry := range entries {
		v, err := r.value(entry.Value)
		if err != nil || i > 0 && entries[i-1].Key.Text >= entry.Key.Text {
			return errNotExported
		}
		r.record.Set(entry.Key.Text, v)
	}
	return r.sink.Record(&r.record)
}

// value reverses record.AppendLiteral.
func (r *exportReader) value(e ast.Expr) (_ value.Value, err error) {
	switch x := e.(type) {
	case *ast.IntegerLiteral:
		return value.Int(x.Value), nil
	case *ast.FloatLiteral:
		return value.Float(x.Value), nil
	case *ast.StringLiteral:
		return value.String(x.Value), nil
	case *ast.BooleanLiteral:
		return value.Bool(x.Value), nil
	case *ast.Parameter:
		if at, found := slices.BinarySearch(r.statement.Keys, x.Name); found {
			return r.statement.Values[at], nil
		}
	case *ast.ListLiteral:
		items := make([]value.Value, len(x.Items))
		for i := 0; i < len(items) && err == nil; i++ {
			items[i], err = r.value(x.Items[i])
		}
		return value.List(items), err
	case *ast.FunctionCall:
		if len(x.Args) > 0 {
			return r.call(x.Name.Text, x.Args[0], x.Args[len(x.Args)-1])
		}
	}
	return value.Null, errNotExported
}

// call evaluates a function that makes a value of its first argument. Only a vector has more, and its last names the type of its numbers.
func (r *exportReader) call(name string, first, last ast.Expr) (value.Value, error) {
	if name == "point" {
		return record.Type{Kind: value.KindPoint}.Parse(first.Pos().Text(r.text), "", nil)
	}
	argument, err := r.value(first)
	if err != nil {
		return argument, err
	}
	if name == "vector" {
		coordinates, known := value.CoordinateTypeNamed(last.Pos().Text(r.text))
		if !known {
			return argument, errNotExported
		}
		name = record.Type{Kind: value.KindVector, Coordinates: coordinates}.String()
	} else if name == "toFloat" {
		name = "double"
	}
	return record.Restore(argument, value.String(name))
}
