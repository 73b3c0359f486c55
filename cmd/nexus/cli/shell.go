package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/shell"
)

func (p dataCommands) shellCommand() *cobra.Command {
	s := &shell.Session{Report: p.printError, Notes: p.notes}
	var flagged string // the database of the flag, which :use does not change
	s.Run = func(ctx context.Context, path string, q shell.Query) error {
		request := requestOf(q)
		request.fixed = flagged != "" && q.Database == flagged
		return p.runQuery(ctx, s.Cluster, path, request)
	}
	s.Print = func(answer []byte) error { return p.printer().Result(answer) }
	var history string
	var failFast bool
	command := &cobra.Command{
		Use:   "shell",
		Short: "Run Cypher queries interactively or from standard input; end each with a semicolon",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) (err error) {
			s.FailAtEnd = s.FailAtEnd || !failFast
			flagged = s.Database
			if s.Cluster, err = p.client(); err != nil {
				return err
			}
			s.Cluster = s.Cluster.Paced()
			if s.Name != "" {
				return p.runScriptFile(c.Context(), s)
			}
			if !isTerminal(p.in) || !isTerminal(p.out) {
				return p.runScript(c.Context(), s, p.in)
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
	flags.BoolVar(&failFast, "fail-fast", true, "end a script at its first error")
	flags.BoolVar(&s.FailAtEnd, "fail-at-end", false, "run the rest of a script after an error")
	command.MarkFlagsMutuallyExclusive("fail-fast", "fail-at-end")
	flags.StringVar(&history, "history", "", `file for the input history, "" for none (default: ~/.nexus_history)`)
	flags.StringVarP(&s.Name, "file", "f", "", "run this script instead of standard input")
	addFileFlags(command, &s.Files)
	return command
}

// runScriptFile runs the script that the session names, which may read the files in its folder.
func (p dataCommands) runScriptFile(ctx context.Context, s *shell.Session) error {
	file, err := os.Open(s.Name)
	if err != nil {
		return err
	}
	defer file.Close()
	s.Files.Typed = true // the user has named it
	s.Files = s.Files.Script(s.Name)
	return p.runScript(ctx, s, file)
}

// runScript runs a script. Its error tells whether anything of it has stayed.
func (p dataCommands) runScript(ctx context.Context, s *shell.Session, in io.Reader) error {
	outcome, err := s.Batch(ctx, in)
	if err == nil && outcome.Failed > 0 {
		err = fmt.Errorf("%d of %d queries failed", outcome.Failed, outcome.Ran)
	}
	if err != nil && outcome.Kept > 0 {
		return &partlyDone{err.Error()}
	}
	return err
}
