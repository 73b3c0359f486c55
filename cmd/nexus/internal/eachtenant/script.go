package eachtenant

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"

	"github.com/hivellm/nexus/api/input"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/graph/cypher/script"
)

// maxScriptBytes bounds a script, which is sent to each tenant.
const maxScriptBytes = 32 << 20

// Script is the statements that each tenant gets.
type Script []statement

type statement struct {
	text string
	line int
	// checksum is that of this statement and all before it.
	checksum string
	// schema says that it changes indexes or constraints, and commits that it commits by itself. Script.Check sets both.
	schema, commits bool
}

// ReadScript splits a script into its statements.
func ReadScript(in io.Reader) (s Script, err error) {
	reader, sum, size := script.NewReader(input.NewReader(in)), sha256.New(), 0
	for {
		next, err := reader.Next()
		switch {
		case err == io.EOF && len(s) == 0:
			return nil, errors.New("the script has no statement")
		case err == io.EOF:
			return s, nil
		case err != nil:
			return nil, err
		case next.Command:
			return nil, fmt.Errorf("line %d: commands of the shell, such as %.20s, are not supported: each statement is a transaction, and --param sets parameters", next.Line, next.Text)
		}
		if err := input.Check(next.Text); err != nil {
			return nil, fmt.Errorf("line %d: the statement is not UTF-8: %w", next.Line, err)
		}
		if size += len(next.Text); size > maxScriptBytes {
			return nil, fmt.Errorf("the script has more than %d MiB: use nexus import for data", maxScriptBytes>>20)
		}
		fmt.Fprintf(sum, "%s;\n", next.Text)
		s = append(s, statement{text: next.Text, line: next.Line, checksum: hex.EncodeToString(sum.Sum(nil))})
	}
}

// checksum returns that of the first statements.
func (s Script) checksum(count int) string {
	if count == 0 {
		return ""
	}
	return s[count-1].checksum
}

// check returns an error for the first statement that cannot run in a dialect, or with these options.
func (s Script) check(d cypher.Dialect, o *Options) error {
	for i := range s {
		if err := s[i].check(d, o); err != nil {
			return fmt.Errorf("the statement in line %d: %w", s[i].line, err)
		}
	}
	return nil
}

func (s *statement) check(d cypher.Dialect, o *Options) error {
	query, err := cypher.PrepareIn(d, s.text)
	if err != nil {
		return err
	}
	for _, name := range query.Parameters() {
		if _, given := o.Parameters[name]; !given {
			return fmt.Errorf("it needs the parameter $%s: give it with --param", name)
		}
	}
	s.schema, s.commits = query.Kind() == cypher.KindSchemaWrite, query.InTransactions()
	if o.Once == "" {
		return nil
	}
	tree, err := parse.ParseIn(d, s.text)
	switch {
	case err != nil:
		return err
	case s.commits:
		return errors.New("it commits by itself, so --once cannot tell how far it got: run it without --once, written so that a repetition is harmless")
	case tree.Use != nil:
		return errors.New("--once keeps its progress in one database: name that with --database instead of USE")
	case s.schema && !isRepeatable(tree.Statement):
		return errors.New("a change of the schema may be repeated after a kill, so --once needs CREATE … IF NOT EXISTS or DROP … IF EXISTS")
	}
	return nil
}

func isRepeatable(s ast.Statement) bool {
	switch s := s.(type) {
	case *ast.CreateIndex:
		return s.IfNotExists
	case *ast.CreateConstraint:
		return s.IfNotExists
	case *ast.DropIndex:
		return s.IfExists
	case *ast.DropConstraint:
		return s.IfExists
	}
	return false
}
