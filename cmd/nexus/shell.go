package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/shell"
)

func (p *program) shellCommand() *cobra.Command {
	s := &shell.Session{Report: p.printError, Notes: p.notes}
	s.Run = func(ctx context.Context, path string, q shell.Query) error {
		return p.runQuery(ctx, s.Cluster, path, queryRequest{Query: q.Text, Parameters: q.Parameters, Database: q.Database})
	}
	var history string
	command := &cobra.Command{
		Use:   "shell",
		Short: "Run Cypher queries interactively or from standard input; end each with a semicolon",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			if s.Cluster, err = p.client(); err != nil {
				return err
			}
			if !isTerminal(p.in) || !isTerminal(p.out) {
				return p.runScript(c.Context(), s)
			}
			if home, err := os.UserHomeDir(); err == nil && !c.Flags().Changed("history") {
				history = filepath.Join(home, ".nexus_history")
			}
			fmt.Fprintln(p.notes, "nexus "+version+"; type :help for help")
			return s.Interact(c.Context(), shell.Terminal{HistoryFile: history, Color: p.printer().Color})
		},
	}
	flags := command.Flags()
	flags.StringVar(&s.Database, "database", "", "database (default: default)")
	flags.BoolVar(&s.FailFast, "fail-fast", false, "end a script at its first error")
	flags.StringVar(&history, "history", "", `file that keeps what was typed, "" for none (default: ~/.nexus_history)`)
	return command
}

// runScript runs standard input. Its error tells whether anything of it has stayed.
func (p *program) runScript(ctx context.Context, s *shell.Session) error {
	outcome, err := s.Batch(ctx, p.in)
	if err == nil && outcome.Failed > 0 {
		err = fmt.Errorf("%d of %d queries failed", outcome.Failed, outcome.Ran)
	}
	if err != nil && outcome.Kept > 0 {
		return &partlyDone{err.Error()}
	}
	return err
}
