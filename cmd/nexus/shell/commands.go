package shell

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/internal/localpath"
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

func (s *Session) database() string { return cmp.Or(s.Database, "default") }

// use switches even to a database that does not exist, so that what was meant for it does not run in another one.
func (s *Session) use(ctx context.Context, name string) error {
	if s.tx != nil {
		return errors.New("a transaction stays in its database: :commit or :rollback first")
	}
	if s.Database = strings.Trim(name, "`"); len(s.reading) > 0 || s.Database == "system" {
		return nil
	}
	var problem *client.Problem
	if _, err := s.schema(ctx); errors.As(err, &problem) && problem.Code == refusal.NotFound {
		return err
	}
	return nil
}

func inMode(mode string) func(*Session, context.Context, string) error {
	return func(s *Session, ctx context.Context, text string) error {
		if s.mode = mode; text == "" {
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
	if err := localpath.Check(name); err != nil {
		return err
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	return s.script(ctx, file, name)
}

var (
	assignment = regexp.MustCompile("^\\$?(`[^`]+`|[\\pL\\pN_]+)(?:\\s*(?:=>|=|:)\\s*|\\s+)(.+)$")
	notJSON    = regexp.MustCompile(`DATE|TIME|DURATION|POINT|VECTOR|NODE|RELATIONSHIP|PATH`)
)

func (s *Session) param(ctx context.Context, text string) (err error) {
	var values map[string]json.RawMessage
	switch parts := assignment.FindStringSubmatch(text); {
	case text == "":
		for _, name := range slices.Sorted(maps.Keys(s.parameters)) {
			fmt.Fprintf(s.Notes, "%s => %s\n", name, s.parameters[name])
		}
	case text == "clear":
		s.parameters = nil
	case text[0] == '{':
		if json.Unmarshal([]byte(text), &values) != nil {
			values, err = s.evaluate(ctx, text)
		}
	case parts == nil:
		return errors.New("write :param NAME => VALUE")
	case json.Valid([]byte(parts[2])):
		values = map[string]json.RawMessage{strings.Trim(parts[1], "`"): json.RawMessage(parts[2])}
	default:
		values, err = s.evaluate(ctx, "{`"+strings.Trim(parts[1], "`")+"`: "+parts[2]+"\n}")
	}
	if s.parameters == nil {
		s.parameters = map[string]json.RawMessage{}
	}
	maps.Copy(s.parameters, values)
	return err
}

// evaluate has the cluster compute a map.
func (s *Session) evaluate(ctx context.Context, expression string) (values map[string]json.RawMessage, err error) {
	path, err := s.path()
	if err != nil {
		return nil, err
	}
	var answer struct{ Rows [1][2]json.RawMessage }
	query := Query{"WITH " + expression + "\nAS m RETURN m, [key IN keys(m) | valueType(m[key])]", s.parameters, s.Database}
	if err := s.Cluster.Into(ctx, http.MethodPost, path, query, &answer); err != nil {
		return nil, err
	}
	if notJSON.Match(answer.Rows[0][1]) {
		return nil, errors.New("a parameter holds only what JSON has: set a text, and convert it in the query, as in date($day)")
	}
	err = json.Unmarshal(answer.Rows[0][0], &values)
	return values, err
}
