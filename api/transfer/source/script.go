package source

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/value"
)

// rowsParameter sets the rows of the next statement in a dump of APOC.
var rowsParameter = regexp.MustCompile(`^:param rows => \[`)

// scriptReader turns the statements of a script into records.
type scriptReader struct {
	*input
	translator
	sink   Sink
	export *exportReader // nil unless the script is an unchanged export
	record record.Record
	rows   string // the value of $rows
	begins bool   // the next record begins a step
	// afterSchema says that the last record changes the schema, so that it is a step by itself.
	afterSchema bool
}

// addScript adds a script, which runs before the data files if it is named before all of them.
func (in *input) addScript() error {
	p, order := in.plan, firstScripts
	if len(p.tables)+p.graphs > 0 {
		order = lastScripts
	}
	unchanged, err := in.isUnchangedExport()
	space := fmt.Sprint("script ", len(p.Parts))
	p.Parts = append(p.Parts, Part{in, order, func(text io.Reader, sink Sink) error {
		reader := &scriptReader{input: in, translator: translator{indexes: map[string]bool{}}, sink: sink}
		if unchanged && !p.Merge { // scripts are not merged
			reader.export = &exportReader{sink: sink, space: space}
		}
		return reader.read(text)
	}})
	return err
}

// read reads Cypher statements. Steps take the place of its transactions.
func (r *scriptReader) read(text io.Reader) error {
	marks := watchScript(text)
	var transactions Transactions
	statements := parse.NewScriptReader(marks)
	statements.SetPace(func() error { return r.plan.memory.checkpoint(0) })
	for {
		s, err := statements.Next()
		var part TransactionPart
		if err == nil {
			part, err = transactions.Add(&s)
		}
		switch {
		case err == io.EOF && marks.unpaired():
			return r.sink.Fault(cutFault(marks.lines))
		case err == io.EOF:
			return cmp.Or(transactions.End(), err)
		case err != nil:
			return err
		case !s.Command:
			if err := r.statement(s, part); err != nil {
				return err
			}
		case rowsParameter.MatchString(s.Text):
			r.rows = s.Text[strings.IndexByte(s.Text, '['):]
		case !strings.EqualFold(s.Text, ":begin") && !strings.EqualFold(s.Text, ":commit"):
			return fmt.Errorf("line %d: the command %.20s is not supported in an import: run the script with nexus shell", s.Line, strings.Fields(s.Text)[0])
		}
		if r.rows == "" {
			r.plan.memory.next()
		}
	}
}

func (r *scriptReader) statement(s parse.ScriptStatement, part TransactionPart) error {
	r.begins = r.begins || part.BeginsStep
	if err := s.CheckUse(); err != nil || s.Text == "" {
		return err
	}
	if r.export != nil {
		if taken, err := r.export.take(s); taken {
			return cmp.Or(err, r.plan.memory.checkpoint(0))
		}
	}
	if rest, found := strings.CutPrefix(s.Text, "UNWIND $rows AS "); found && r.rows != "" {
		s.Text = "UNWIND " + r.rows + " AS " + rest
		r.rows = ""
	}
	translated, why := r.translate(s.Text)
	if why != "" {
		r.note("left out: line %d, %.80q: %s", s.Line, s.Text, why)
	}
	for _, whole := range translated {
		for _, text := range divideUnwind(whole) {
			r.record.Reset(record.Statement, s.Line)
			fault := takeStatement(&r.record, text, s.Column, r.plan.memory.checkpoint)
			if err := r.plan.memory.checkpoint(0); err != nil { // which is no fault of the statement
				return err
			}
			switch {
			case part.Whole && fault != nil: // to leave the statement out would write the rest of its transaction
				return fault
			case part.Whole && !r.begins && (r.record.Kind == record.Schema || r.afterSchema):
				return needsSession(s.Line, "the transaction mixes statements that one step cannot hold")
			}
			r.record.BeginsStep = r.begins
			r.record.Whole = part.Whole
			r.begins = false
			r.afterSchema = r.record.Kind == record.Schema
			if err := give(r.sink, &r.record, fault); err != nil {
				return err
			}
		}
	}
	return nil
}

// takeStatement checks a statement that begins at a column of the record's line.
func takeStatement(r *record.Record, text string, column int, pace cypher.Checkpoint) *record.Fault {
	text, err := takeDirective(r, text)
	if err != nil {
		return record.Faultf(r.Line, column, "the comment %s… */ is damaged: %v", record.Directive, err)
	}
	query, err := cypher.PreparePaced(text, pace)
	var wrong *cypher.Error
	switch {
	case errors.As(err, &wrong) && wrong.Line > 1:
		return record.Faultf(r.Line+wrong.Line-1, wrong.Column, "%s", wrong.Message)
	case wrong != nil:
		return record.Faultf(r.Line, column+max(0, wrong.Column-1), "%s", wrong.Message)
	case err != nil:
		return record.Faultf(r.Line, column, "%v", err)
	case query.LoadsFiles():
		return record.Faultf(r.Line, column, "a script with LOAD CSV must be named by itself to nexus import: not in a directory, an archive, a pipe or a request")
	case query.Kind() == cypher.KindDatabase:
		return record.Faultf(r.Line, column, "a script with CREATE DATABASE, ALTER DATABASE or DROP DATABASE must be named by itself to nexus import: not in a directory, an archive, a pipe or a request")
	case query.UsesProjections():
		return record.Faultf(r.Line, column, "the projections of gds are not supported in an import: run the statement with nexus query")
	case query.InTransactions():
		return record.Faultf(r.Line, column, "a statement that commits by itself is not supported in an import: run it with nexus query")
	case query.Kind() == cypher.KindSchemaWrite:
		r.Kind = record.Schema
	}
	r.OnlyReads = query.Kind() == cypher.KindRead
	for _, name := range query.Parameters() {
		if _, found := slices.BinarySearch(r.Keys, name); !found {
			return record.Faultf(r.Line, column, "the parameter $%s has no value", name)
		}
	}
	r.Names = append(r.Names, text)
	return nil
}

// takeSchema takes the statement in a file of data, which may only create an index, a constraint or a role, pause expiry, or carry the record of
// migrations or the mode of capture.
func takeSchema(r *record.Record, text string) *record.Fault {
	const maxSymbolBytes = 1 << 20 // far more than those statements have
	other := errors.New("the statement creates neither an index nor a constraint")
	fault := takeStatement(r, text, 0, func(bytes int64) error {
		if bytes > maxSymbolBytes {
			return other
		}
		return nil
	})
	if fault != nil {
		return fault
	}
	isRecord := strings.HasPrefix(text, "CALL "+migration.ExpectProcedure+"(") || strings.HasPrefix(text, "CALL "+migration.SetProcedure+"(") ||
		strings.HasPrefix(text, record.SetCapture+"(")
	if r.Kind != record.Schema || !strings.HasPrefix(strings.ToUpper(text), "CREATE") && !isRecord && text != record.PauseExpiry && !record.IsOnRole(text) {
		return record.Faultf(r.Line, 0, "%v", other)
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
	r.ID = ownID(keyText(directive))
	if textOf(directive, "type") == "relationship" {
		r.Creates = record.Relationship
	}
	_, err = takeJSONProperties(r, record.Field(directive, "parameters"), record.Field(directive, "types"))
	return word + " " + rest, err
}
