package source

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/script"
	"github.com/hivellm/nexus/graph/value"
)

// readScript reads Cypher statements. Steps take the place of the transactions that a dump asks for.
func (p *Plan) readScript(text io.Reader, sink Sink) error {
	var r record.Record
	for statements := script.NewReader(text); ; p.memory.next() {
		s, err := statements.Next()
		switch {
		case err != nil:
			return err
		case !s.Command:
			r.Reset(record.Statement, s.Line)
			if err := give(sink, &r, takeStatement(&r, s.Text, s.Column)); err != nil {
				return err
			}
		case !strings.EqualFold(s.Text, ":begin") && !strings.EqualFold(s.Text, ":commit"):
			return fmt.Errorf("line %d: the command %.20s is not supported in an import: run the script with nexus shell", s.Line, strings.Fields(s.Text)[0])
		}
	}
}

// takeStatement checks a statement that begins at a column of the record's line.
func takeStatement(r *record.Record, text string, column int) *record.Fault {
	text, err := takeDirective(r, text)
	if err != nil {
		return record.Faultf(r.Line, column, "the comment %s… */ is damaged: %v", record.Directive, err)
	}
	query, err := cypher.Prepare(text)
	var wrong *cypher.Error
	switch {
	case errors.As(err, &wrong) && wrong.Line > 1:
		return record.Faultf(r.Line+wrong.Line-1, wrong.Column, "%s", wrong.Message)
	case wrong != nil:
		return record.Faultf(r.Line, column+max(0, wrong.Column-1), "%s", wrong.Message)
	case err != nil:
		return record.Faultf(r.Line, column, "%v", err)
	case !utf8.ValidString(text):
		return record.Faultf(r.Line, column, "the statement is not UTF-8")
	case query.InTransactions():
		return record.Faultf(r.Line, column, "a statement that commits by itself is not supported in an import: run it with nexus query")
	case query.Kind() == cypher.KindSchemaWrite:
		r.Kind = record.Schema
	}
	for _, name := range query.Parameters() {
		if _, found := slices.BinarySearch(r.Keys, name); !found {
			return record.Faultf(r.Line, column, "the parameter $%s has no value", name)
		}
	}
	r.Names = append(r.Names, text)
	return nil
}

// takeSchema takes the statement in a file of data, which may only create an index or a constraint.
func takeSchema(r *record.Record, text string) *record.Fault {
	if fault := takeStatement(r, text, 0); fault != nil {
		return fault
	}
	if r.Kind != record.Schema || !strings.HasPrefix(strings.ToUpper(text), "CREATE") {
		return record.Faultf(r.Line, 0, "the statement creates neither an index nor a constraint")
	}
	return nil
}

// takeDirective reads the comment of an exported statement, and returns the statement without it.
func takeDirective(r *record.Record, text string) (string, error) {
	word, rest, _ := strings.Cut(text, " ")
	rest, found := strings.CutPrefix(rest, record.Directive)
	if !found || word != "CREATE" && word != "UNWIND" {
		return text, nil
	}
	comment, rest, _ := strings.Cut(rest, "*/")
	if strings.Count(comment, ",") > maxJSONItems {
		return "", errors.New("it has too many values")
	}
	directive, err := value.FromJSON([]byte(comment))
	if err != nil {
		return "", err
	}
	if r.ID = ownID(keyText(directive)); textOf(directive, "type") == "relationship" {
		r.Creates = record.Relationship
	}
	_, err = takeJSONProperties(r, record.Field(directive, "parameters"), record.Field(directive, "types"))
	return word + " " + rest, err
}
