package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

// queryRequest is a query with the local files that it may read.
type queryRequest struct {
	// fixed says that a flag has named the database, so that USE must agree with it.
	fixed bool
	types.CypherRequest

	parameters map[string]json.RawMessage // postQuery copies them into the body
	files      client.LocalFileScope
	computed   []string // the parameters whose values come from the cluster
}

// dataCommands read and write the data of one tenant.
type dataCommands struct{ *program }

func (p *program) data() dataCommands { return dataCommands{p} }

func (p dataCommands) queryCommand() *cobra.Command {
	var q queryRequest
	var parameters []string
	command := &cobra.Command{
		Use:   "query [TEXT|-]",
		Short: "Run a Cypher query; - reads it from standard input",
		Args:  cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			var err error
			if q.Query, err = p.queryText(arguments[0]); err != nil {
				return err
			}
			if q.parameters, err = parseParameters(parameters); err != nil {
				return err
			}
			q.files.Typed = arguments[0] != "-"
			cluster, err := p.client()
			if err != nil {
				return err
			}
			q.fixed = q.Database != ""
			return p.runQuery(c.Context(), cluster, "/cypher", q)
		},
	}
	flags := command.Flags()
	flags.StringVar(&q.Database, "database", "", "database (default: default)")
	flags.StringArrayVar(&parameters, "param", nil, "parameter as NAME=JSON, or NAME=@FILE for the JSON in a file; can be repeated")
	flags.StringVar((*string)(&q.Consistency), "consistency", "", "strong, bookmark or local (default: strong)")
	flags.StringVar(&q.Bookmark, "bookmark", "", "bookmark of an earlier result; the query sees at least that state")
	flags.Int64Var(&q.TimeoutMs, "timeout-ms", 0, "time limit in milliseconds (default: the tenant's)")
	addFileFlags(command, &q.files)
	return command
}

// maxQueryBytes is the maximum size of a query from standard input; the server's limit is lower.
const maxQueryBytes = 4 << 20

func (p dataCommands) queryText(argument string) (string, error) {
	text := argument
	if argument == "-" {
		read, err := readText(p.in, "standard input", maxQueryBytes)
		if err != nil {
			return "", fmt.Errorf("read the query: %w", err)
		}
		text = string(read)
	}
	if strings.TrimSpace(text) == "" {
		return "", usage("the query is empty")
	}
	if !utf8.ValidString(text) { // an argument, which would reach the cluster changed
		return "", usage("the query is not UTF-8")
	}
	return text, nil
}

// maxParameterBytes bounds the file of a parameter. Nodes have a limit of their own, http.max_body_bytes.
const maxParameterBytes = 256 << 20

// readParameter returns the JSON in a file.
func readParameter(path string) (string, error) {
	text, err := readTextFile(path, maxParameterBytes)
	if err != nil {
		return "", err
	}
	if err := json.Unmarshal(text, new(json.RawMessage)); err != nil {
		return "", fmt.Errorf("%s is not one JSON value: %w", path, err)
	}
	return string(text), nil
}

func parseParameters(list []string) (map[string]json.RawMessage, error) {
	parameters := map[string]json.RawMessage{}
	for _, parameter := range list {
		name, text, ok := strings.Cut(parameter, "=")
		if path, isFile := strings.CutPrefix(text, "@"); isFile && name != "" {
			var err error
			if text, err = readParameter(path); err != nil {
				return nil, usage("--param %s: %v", name, err)
			}
		}
		if !ok || name == "" || !json.Valid([]byte(text)) {
			return nil, usage("--param %s is not NAME=JSON (strings need quotes: --param 'name=\"Ada\"')", name)
		}
		if _, twice := parameters[name]; twice {
			return nil, usage("--param %s is repeated", name)
		}
		parameters[name] = json.RawMessage(text)
	}
	return parameters, nil
}

// runQuery runs a query and prints its result. With a table or CSV, notes show the changes.
func (p dataCommands) runQuery(ctx context.Context, cluster *client.Client, path string, q queryRequest) error {
	answer, err := postQuery(ctx, cluster, path, q)
	if err != nil {
		return err
	}
	printer := p.printer()
	if err := printer.Result(answer); err != nil {
		return err
	}
	if printer.Format == output.FormatTable && path == "/cypher" { // for a person, outside a transaction that may have added names
		defer noteUnknownNames(ctx, cluster, printer, q, answer)
	}
	if printer.Format == output.FormatTable || printer.Format == output.FormatCSV {
		if err := noteSummary(printer, answer); err != nil {
			return err
		}
	}
	return checkBatches(answer)
}

// checkBatches returns an error for the result of a statement that has lost batches.
func checkBatches(answer []byte) error {
	var result struct{ Notifications []types.Notification }
	if err := json.Unmarshal(answer, &result); err != nil {
		return err
	}
	return client.CheckBatches(result.Notifications)
}

// noteSummary prints the number of rows and the changes.
func noteSummary(printer *output.Printer, answer []byte) error {
	tree, err := output.ParseTree(answer)
	if err != nil {
		return err
	}
	var changes []string
	stats := tree.Member("stats")
	for i, item := range stats.Items {
		if item.Text != "0" {
			changes = append(changes, item.Text+" "+strings.ReplaceAll(stats.Names[i], "_", " "))
		}
	}
	note := fmt.Sprintf("%d rows in %s ms from %s", len(tree.Member("rows").Items), tree.Member("execution_time_ms").Text, tree.Member("node").Text)
	if len(changes) > 0 {
		note += ": " + strings.Join(changes, ", ")
	}
	printer.Note("%s", note)
	for _, n := range tree.Member("notifications").Items {
		printer.Note("note: %s", n.Member("description").Text)
	}
	return nil
}

// caretError is an error in a query, with its position marked by a caret.
type caretError struct {
	problem *client.Problem
	caret   string
}

// Error implements error.
func (e *caretError) Error() string { return e.problem.Error() + e.caret }

// Unwrap returns the error of the cluster.
func (e *caretError) Unwrap() error { return e.problem }

// withCaret adds the position to an error in a query.
func withCaret(err error, query string) error {
	problem, ok := err.(*client.Problem)
	if !ok || problem.Position == nil {
		return err
	}
	lines := strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(query), "\n")
	line, column := problem.Position.Line, problem.Position.Column
	if line < 1 || line > len(lines) || column < 1 {
		return err
	}
	shown := strings.ReplaceAll(lines[line-1], "\t", " ")
	return &caretError{problem, fmt.Sprintf("\n  %s\n  %s^ line %d, column %d", shown, strings.Repeat(" ", column-1), line, column)}
}
