package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/api/input"
	"github.com/hivellm/nexus/api/refusal"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/graph/cypher/parse"
)

func (p *program) shellCommand() *cobra.Command {
	var database string
	command := &cobra.Command{
		Use:   "shell",
		Short: "Run Cypher queries interactively or from standard input; end each with a semicolon",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			cluster, err := p.client()
			if err != nil {
				return err
			}
			s := &shell{program: p, cluster: cluster, database: database, prompt: isTerminal(p.in) && isTerminal(p.out)}
			return s.run(c.Context())
		},
	}
	command.Flags().StringVar(&database, "database", "", "database (default: default)")
	return command
}

// shell is a session.
type shell struct {
	program  *program
	cluster  *client.Client
	database string
	prompt   bool
	failed   int
	ran      int
}

const shellHelp = `End a query with a semicolon. The prompt ..' means that a string is not closed, ..* a comment.
  :database NAME   switch to another database
  :help            show this text
  :quit            quit (or press Ctrl-D)`

// run reads queries until the input ends. Without a terminal, a failed query makes the command fail.
func (s *shell) run(ctx context.Context) error {
	lines := bufio.NewScanner(input.NewReader(s.program.in))
	lines.Buffer(make([]byte, 0, 64<<10), maxQueryBytes)
	var queries parse.Statements
	if s.prompt {
		fmt.Fprintln(s.program.notes, "nexus "+version+"; type :help for help")
		// Reading from a terminal cannot be interrupted, so Ctrl-C exits immediately.
		defer context.AfterFunc(ctx, func() { os.Exit(refusal.ExitFailure) })()
	}
	for s.printPrompt(&queries); lines.Scan(); s.printPrompt(&queries) {
		line := lines.Text()
		if queries.Open() == "" && strings.HasPrefix(strings.TrimSpace(line), ":") {
			if s.runCommand(strings.Fields(line)) {
				break
			}
			continue
		}
		for _, query := range queries.Add(line + "\n") {
			s.runQuery(ctx, query)
		}
		if len(queries.Open()) > maxQueryBytes {
			return fmt.Errorf("a query has more than %d bytes", maxQueryBytes)
		}
		if ctx.Err() != nil {
			break
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("read a line: %w", err)
	}
	if query := strings.TrimSpace(queries.Open()); query != "" {
		s.runQuery(ctx, query)
	}
	return s.result()
}

func (s *shell) result() error {
	switch {
	case s.prompt || s.failed == 0:
		return nil
	case s.failed < s.ran:
		return &partlyDone{fmt.Sprintf("%d of %d queries failed", s.failed, s.ran)}
	}
	return fmt.Errorf("%d of %d queries failed", s.failed, s.ran)
}

// printPrompt prints the prompt, which shows an unclosed string or comment.
func (s *shell) printPrompt(queries *parse.Statements) {
	switch {
	case !s.prompt:
	case queries.Within() != 0:
		fmt.Fprintf(s.program.notes, "  ..%c ", queries.Within())
	case queries.Open() != "":
		fmt.Fprint(s.program.notes, "  ... ")
	default:
		fmt.Fprint(s.program.notes, "nexus> ")
	}
}

// runCommand runs a line that begins with a colon. It returns true to quit.
func (s *shell) runCommand(words []string) (leave bool) {
	switch {
	case words[0] == ":quit" || words[0] == ":exit":
		return true
	case words[0] == ":help":
		fmt.Fprintln(s.program.notes, shellHelp)
	case words[0] == ":database" && len(words) == 2:
		s.database = words[1]
	default:
		s.failed++
		s.ran++
		fmt.Fprintf(s.program.notes, "nexus: unknown command %s; type :help for help\n", strings.Join(words, " "))
	}
	return false
}

func (s *shell) runQuery(ctx context.Context, text string) {
	if ctx.Err() != nil {
		return
	}
	s.ran++
	err := checkText(text)
	if err == nil {
		err = s.program.runQuery(ctx, s.cluster, queryRequest{Query: text, Database: s.database})
	}
	if err != nil {
		s.failed++
		s.program.printError(err)
	}
}
