package eachtenant

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/cypher/parse"
	"github.com/hivellm/nexus/tenancy"
)

// Script is the statements that each tenant gets.
type Script struct {
	migration.Script
	// text is the whole file.
	text string
	// kinds has one for each statement, once they are checked.
	kinds []kind
}

// kind says whether a statement commits by itself.
type kind struct{ commits bool }

// ReadScript splits a script into its statements.
func ReadScript(name string, in io.Reader) (s Script, err error) {
	var text strings.Builder
	if s.Script, err = migration.Read(name, io.TeeReader(input.NewReader(in), &text)); err != nil {
		return s, err
	}
	s.text = text.String()
	s.kinds = make([]kind, len(s.Statements))
	return s, nil
}

// check returns an error for the first statement that cannot run with these options.
func (s *Script) check(o *Options) (err error) {
	for i, statement := range s.Statements {
		if s.kinds[i], err = checkStatement(statement.Text, o); err != nil {
			return fmt.Errorf("the statement in line %d: %w", statement.Line, err)
		}
	}
	return nil
}

func checkStatement(text string, o *Options) (k kind, err error) {
	query, err := cypher.Prepare(text)
	if err != nil {
		return k, err
	}
	for _, name := range query.Parameters() {
		if _, given := o.Parameters[name]; !given {
			return k, fmt.Errorf("it needs the parameter $%s: give it with --param", name)
		}
	}
	if named, err := query.Database(o.Database, nil); err == nil && o.Database != "" && tenancy.CanonicalDatabase(named) != tenancy.CanonicalDatabase(o.Database) {
		return k, fmt.Errorf("--database names %q, and USE names %q: remove one of them", o.Database, named)
	}
	k = kind{query.InTransactions()}
	if o.Once == "" {
		return k, nil
	}
	tree, err := parse.Parse(text)
	switch {
	case err != nil:
	case tree.Use != nil:
		err = errors.New("--once keeps its progress in one database: name that with --database instead of USE")
	case k.commits:
		if _, unfit := migration.BatchesOf(tree); unfit != nil {
			err = fmt.Errorf("%w: %s", unfit, unfit.Hint)
		}
	}
	return k, err
}
