package shell

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/graph/cypher/migration"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

// Query is a statement with what it runs with.
type Query struct {
	Text       string                     `json:"query"`
	Parameters map[string]json.RawMessage `json:"parameters,omitempty"`
	Database   string                     `json:"database,omitempty"`
	// Files says which local files its LOAD CSV may read. Computed names the parameters whose values come from the cluster, and
	// so must not choose a file.
	Files    client.LocalFileScope `json:"-"`
	Computed []string              `json:"-"`
}

// Session is the state of a shell. Set the exported fields, then call Batch or Interact once.
type Session struct {
	Cluster  *client.Client
	Database string
	// Run posts a query to a path and prints its result. Report prints an error.
	Run    func(ctx context.Context, path string, q Query) error
	Report func(error)
	// Print prints a result that the shell has made itself.
	Print func(answer []byte) error
	// Notes gets everything but results.
	Notes io.Writer
	// FailAtEnd lets a script go on after an error. Otherwise its first error ends it.
	FailAtEnd bool
	// Files says which local files LOAD CSV may read, and Name is that of the script of Batch; "" for standard input.
	Files client.LocalFileScope
	Name  string
	// Parameters are sent with each statement.
	Parameters Parameters

	missing      string       // the database of a :use that has failed
	tx           *transaction // nil outside of one
	mode         string       // EXPLAIN or PROFILE for the next statement
	unterminated bool         // the last command may have had only the first line of its query
	reading      []string     // the scripts that are being read, one within the other
	functions    []string     // for completion; nil until they are needed
	outcome      Outcome
	quit         bool
}

// Outcome counts the statements of a script. A command counts only if it fails.
type Outcome struct {
	Ran, Failed int
	// Kept is how many succeeded and were not rolled back.
	Kept int
}

// Batch runs a script. Its error says why it could not be read to its end.
func (s *Session) Batch(ctx context.Context, in io.Reader) (Outcome, error) {
	err := s.script(ctx, in, cmp.Or(s.Name, "standard input"))
	s.leave(ctx)
	return s.outcome, err
}

// Execute runs one statement or command of a script that the caller reads itself. Leave must follow the last one.
func (s *Session) Execute(ctx context.Context, statement parse.ScriptStatement) error {
	err := s.do(ctx, statement)
	if err != nil {
		s.spoil()
	}
	return err
}

// InTransaction reports whether a transaction is open.
func (s *Session) InTransaction() bool { return s.tx != nil }

// Leave rolls back a transaction that is still open, which is an error.
func (s *Session) Leave(ctx context.Context) error {
	if s.tx == nil {
		return nil
	}
	return errors.Join(errors.New("the transaction was not committed, and is rolled back"), s.rollback(ctx, ""))
}

func (s *Session) leave(ctx context.Context) {
	if err := s.Leave(ctx); err != nil {
		s.fail(err)
	}
}

// errNoRate ends a script, so that it never skips a statement for the rate.
var errNoRate = errors.New("the tenant's rate stays used up")

func (s *Session) script(ctx context.Context, in io.Reader, name string) error {
	s.reading = append(s.reading, name)
	defer func() { s.reading = s.reading[:len(s.reading)-1] }()
	statements := parse.NewScriptReader(input.NewReader(in))
	before := s.outcome.Failed
	defer func() {
		if !s.FailAtEnd && s.outcome.Failed > before {
			fmt.Fprintf(s.Notes, "note: %s has stopped at its first error; --fail-at-end would run the rest\n", name)
		}
	}()
	for !s.quit && (s.FailAtEnd || s.outcome.Failed == before) {
		if ctx.Err() != nil {
			return fmt.Errorf("interrupted: the rest of %s was not run", name)
		}
		statement, err := statements.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", name, err)
		}
		if err := s.Execute(ctx, statement); err != nil {
			s.fail(fmt.Errorf("%s, line %d: %w", name, statement.Line, err))
			if problem, ok := errors.AsType[*client.Problem](err); ok && problem.Code == apierror.RateLimitExceeded || errors.Is(err, errNoRate) {
				return fmt.Errorf("%w: the rest of %s was not run", errNoRate, name)
			}
			if strings.HasPrefix(statement.Text, "CALL "+migration.ExpectProcedure) { // it guards all that follows
				return fmt.Errorf("the database does not take this export: the rest of %s was not run", name)
			}
		}
	}
	return nil
}

func (s *Session) fail(err error) {
	s.outcome.Ran++
	s.outcome.Failed++
	s.Report(err)
}

func (s *Session) do(ctx context.Context, statement parse.ScriptStatement) error {
	continues := s.unterminated
	s.unterminated = statement.Unterminated
	if statement.Command {
		return s.command(ctx, statement.Text)
	}
	if continues {
		return errors.New("this may be the rest of the query after :explain or :profile, so it was not run: end that query with a semicolon, or put the command on a line of its own")
	}
	return s.query(ctx, statement.Text)
}

func (s *Session) query(ctx context.Context, text string) error {
	text, s.mode = s.mode+text, ""
	path, err := s.path()
	if err == nil {
		err = s.Run(ctx, path, Query{text, s.Parameters.Values, s.Database, s.Files, s.Parameters.Computed})
	}
	switch {
	case err != nil && ctx.Err() != nil:
		s.spoil()
		return errors.New("the query was ended; if it writes, it may have finished before")
	case err != nil:
		return err
	case s.tx != nil:
		s.tx.statements++
	default:
		s.outcome.Kept++
	}
	s.outcome.Ran++
	return nil
}
