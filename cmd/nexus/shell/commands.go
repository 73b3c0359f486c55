package shell

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

// command is a line that begins with a colon.
type command struct {
	name, alias string
	argument    string // as the help shows it; in brackets if it is optional
	help        string
	run         func(s *Session, ctx context.Context, argument string) error
}

func commands() []command {
	return []command{
		{":help", "", "", "show this text", (*Session).help},
		{":use", ":database", "NAME", "switch to another database", (*Session).use},
		{":param", ":params", "[NAME => VALUE]", "set $NAME; also :param {a: 1, b: 2} and :param clear. Alone, it lists them", (*Session).param},
		{":begin", "", "", "begin a transaction", (*Session).begin},
		{":commit", "", "", "commit it", (*Session).commit},
		{":rollback", "", "", "undo it", (*Session).rollback},
		{":explain", "", "[QUERY]", "show the plan of this query, or of the next one, without running it", inMode("EXPLAIN ")},
		{":profile", "", "[QUERY]", "run it, and show the rows and hits of each operator", inMode("PROFILE ")},
		{":schema", "", "", "list the labels, relationship types, indexes and constraints", (*Session).showSchema},
		{":source", "", "FILE", "run the statements of a file", (*Session).source},
		{":quit", ":exit", "", "quit (or press Ctrl-D)", func(s *Session, _ context.Context, _ string) error { s.quit = true; return nil }},
	}
}

func (s *Session) command(ctx context.Context, line string) error {
	name, _, _ := strings.Cut(strings.Fields(line)[0], ";")
	argument := strings.TrimSpace(line[len(name):])
	for _, c := range commands() {
		if !strings.EqualFold(name, c.name) && !strings.EqualFold(name, c.alias) {
			continue
		}
		if (argument == "") != (c.argument == "") && !strings.HasPrefix(c.argument, "[") {
			if c.name == ":begin" && s.tx == nil { // like any other :begin that fails
				s.tx = &transaction{spoiled: true}
			}
			return fmt.Errorf("write %s on a line of its own", strings.TrimSpace(c.name+" "+c.argument))
		}
		return c.run(s, ctx, argument)
	}
	return fmt.Errorf("unknown command %s; type :help for help", name)
}

func (s *Session) help(context.Context, string) error {
	fmt.Fprintln(s.Notes, "A semicolon ends a query. Tab completes, Up and Ctrl-R find earlier input, Ctrl-C ends a query or drops the input.")
	for _, c := range commands() {
		fmt.Fprintf(s.Notes, "  %-24s%s\n", c.name+" "+c.argument, c.help)
	}
	return nil
}

// use switches to a database that exists. After a failure, the rest of a script or of pasted text runs no query until the next
// :use, so that what was meant for that database does not run in another one.
func (s *Session) use(ctx context.Context, name string) error {
	if s.tx != nil {
		return errors.New("a transaction stays in its database: :commit or :rollback first")
	}
	name = strings.Trim(name, "`")
	if strings.TrimSpace(name) == "" {
		s.missing = "``"
		return errors.New("the name of the database is empty")
	}
	if err := s.findDatabase(ctx, name); err != nil {
		s.missing = name
		return err
	}
	s.Database, s.missing = name, ""
	return nil
}

// findDatabase asks for the schema, which costs nothing, or else for a plan. A key that may do neither cannot find out.
func (s *Session) findDatabase(ctx context.Context, name string) error {
	if name == "system" {
		return nil
	}
	_, err := s.Cluster.Do(ctx, http.MethodGet, client.Path("/schema/labels", url.Values{"database": {name}}), nil)
	if notAllowed(err) {
		_, err = s.Cluster.Do(ctx, http.MethodPost, "/cypher", Query{Text: "EXPLAIN RETURN 1", Database: name})
	}
	if notAllowed(err) {
		return nil
	}
	return err
}

func notAllowed(err error) bool {
	problem, ok := errors.AsType[*client.Problem](err)
	return ok && problem.Code == apierror.FunctionNotAllowed
}

func (s *Session) checkDatabase() error {
	if s.missing != "" {
		return fmt.Errorf("not run, because :use %s has failed", s.missing)
	}
	return nil
}

func inMode(mode string) func(*Session, context.Context, string) error {
	return func(s *Session, ctx context.Context, text string) error {
		s.mode = mode
		if text == "" {
			return nil
		}
		return s.query(ctx, text)
	}
}

// maxScripts bounds the files that are read one within the other.
const maxScripts = 16

func (s *Session) source(ctx context.Context, name string) error {
	name = strings.Trim(name, `"'`)
	if slices.Contains(s.reading, name) || len(s.reading) == maxScripts {
		return fmt.Errorf("%s includes itself, or files include each other more than %d deep", name, maxScripts)
	}
	if err := input.CheckLocalPath(name); err != nil {
		return err
	}
	file, err := s.Files.OpenScript(name)
	if err != nil {
		return err
	}
	defer file.Close()
	outer := s.Files
	defer func() { s.Files = outer }()
	s.Files = outer.Script(name)
	return s.script(ctx, file, name)
}
