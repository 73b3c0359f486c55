package cli

import (
	"context"
	"io"
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/node"
)

func (p *program) serveCommand() *cobra.Command {
	var file string
	var join []string
	var skip []uint
	var stopWithInput, discardStore bool
	command := &cobra.Command{
		Use:   "serve --config FILE",
		Short: "Run a node",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			load := func() (*config.Config, error) { return config.Load(file, os.LookupEnv, c.Flags()) }
			settings, err := load()
			if err != nil {
				return err
			}
			if settings.Cluster.TokenFile != "" {
				if err := node.Join(c.Context(), settings); err != nil {
					return err
				}
				if settings, err = load(); err != nil {
					return err
				}
			}
			if len(join) > 0 {
				settings.Cluster.Join = join
				settings.Cluster.Bootstrap = false
			}
			settings.SkipEntries = indexesOf(skip)
			settings.DiscardStore = discardStore
			if len(skip) > 0 {
				if stopWithInput {
					return usage("--skip-entry and --stop-with-input both use standard input and cannot be combined")
				}
				if err := p.confirmSkip(c.Context(), settings.SkipEntries); err != nil {
					return err
				}
			}
			ctx := c.Context()
			if stopWithInput {
				ended, cancel := untilEOF(ctx, p.in)
				defer cancel()
				ctx = ended
			}
			logger, level := newLogger(p.notes, settings.Log)
			return node.Reloading{Load: load, Level: level}.Run(ctx, settings, node.Release{Version: version, Revision: revision()}, logger)
		},
	}
	flags := command.Flags()
	flags.StringVar(&file, "config", "", "the node's configuration file")
	flags.StringSliceVar(&join, "join", nil, "peer addresses of a running cluster to join")
	flags.UintSliceVar(&skip, "skip-entry", nil, "skip this log entry, which no node can apply; needed on all nodes, asks for confirmation")
	flags.BoolVar(&discardStore, "discard-store", false, "delete the outdated store if a snapshot does not fit beside it, even if the other voters are no majority")
	flags.BoolVar(&stopWithInput, "stop-with-input", false, "stop when standard input ends")
	_ = flags.MarkHidden("stop-with-input")
	optionalConfig(command, &file)
	config.Flags(flags)
	return command
}

// untilEOF returns a context that ends when the stream does. Its goroutine reads until then: the stream is the
// process's standard input.
func untilEOF(ctx context.Context, in io.Reader) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		_, _ = io.Copy(io.Discard, in) // an error also ends the context
		cancel()
	}()
	return ctx, cancel
}

// newLogger returns a logger, and its level for later changes.
func newLogger(out io.Writer, settings config.Log) (*slog.Logger, *slog.LevelVar) {
	level := new(slog.LevelVar)
	_ = level.UnmarshalText([]byte(settings.Level)) // the configuration was checked
	options := &slog.HandlerOptions{Level: level}
	if settings.Format == "json" {
		return slog.New(slog.NewJSONHandler(out, options)), level
	}
	return slog.New(slog.NewTextHandler(out, options)), level
}
