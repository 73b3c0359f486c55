package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/backup/restore"
)

// unsupervised are the commands that go on after a signal, or take their time to stop.
var unsupervised = []string{"serve", "dev", "hub", "console", "mcp", "shell", "bench"}

// superviseAll makes all other commands end on a signal or a failed write of a store, whatever they are blocked in.
func superviseAll(commands []*cobra.Command) {
	for _, command := range commands {
		if slices.Contains(unsupervised, command.Name()) {
			continue
		}
		superviseAll(command.Commands())
		run := command.RunE
		if run == nil {
			continue
		}
		command.RunE = func(c *cobra.Command, arguments []string) error {
			hint := "free space on that disk, and run the command again"
			if c.Flags().Lookup("work-dir") != nil {
				hint += "; --work-dir names another directory for the temporary copy of the data"
			}
			err := restore.Supervise(c.Context(), func(ctx context.Context) error {
				c.SetContext(ctx)
				return run(c, arguments)
			})
			if isDiskFull(err) {
				return fmt.Errorf("%w\n  hint: %s", err, hint)
			}
			return err
		}
	}
}

func isDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}
