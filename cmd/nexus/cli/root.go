package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/config"
	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/cmd/nexus/provision"
	"github.com/hivellm/nexus/tenancy"
)

// defaultAddress is the address of the first node of "nexus dev".
const defaultAddress = "127.0.0.1:15474"

// retryTime is how long a command retries what all nodes refuse temporarily, for example during an election.
const retryTime = 10 * time.Second

// Environment variables of client commands.
const (
	environmentAddress = "NEXUS_ADDR"
	environmentKey     = "NEXUS_API_KEY"
	environmentKeyFile = "NEXUS_KEY_FILE"
	environmentCA      = "NEXUS_CA_FILE"
)

// program is one run of the command line: its streams and global flags.
type program struct {
	in         io.Reader
	out, notes io.Writer
	line       []string // the arguments, as they were typed
	format     string
	addresses  []string
	keyFile    string
	caFile     string
	cell       string
	began      bool // the command has started; earlier errors are usage errors
}

// usageError is an error in the command line.
type usageError struct{ what string }

// Error implements error.
func (e *usageError) Error() string { return e.what }

func usage(format string, args ...any) error { return &usageError{fmt.Sprintf(format, args...)} }

// Main runs the command line of the process, and exits.
func Main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := Run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// Run runs a command line and returns its exit code.
func Run(ctx context.Context, arguments []string, in io.Reader, out, notes io.Writer) int {
	p := &program{in: in, out: out, notes: notes, line: arguments}
	root := p.root()
	root.SetArgs(arguments)
	command, err := root.ExecuteContextC(ctx)
	if err == nil {
		return apierror.ExitOK
	}
	err = client.Adapt(err)
	p.printError(err)
	if !p.began {
		fmt.Fprintf(notes, "  try: %s --help\n", command.CommandPath())
	}
	return p.exitCode(err)
}

func (p *program) root() *cobra.Command {
	root := &cobra.Command{
		Use:           "nexus",
		Short:         "A replicated, multi-tenant property-graph database",
		Version:       versionLine(),
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return c.Help()
		},
		PersistentPreRunE: func(c *cobra.Command, arguments []string) error {
			if p.format == output.FormatCSV {
				if name := c.CommandPath(); name != "nexus query" && name != "nexus shell" {
					return usage("-o csv is only for nexus query and nexus shell")
				}
			} else if p.format != "" {
				if err := output.CheckFormat(p.format); err != nil {
					return usage("%s", err)
				}
			}
			if p.cell != "" && c.Parent() == c.Root() && slices.Contains([]string{"query", "shell", "mcp", "import", "export", "changes", "console"}, c.Name()) {
				return usage("--cell is for operators' commands: a tenant's key finds its own cell")
			}
			if err := cmp.Or(checkEmptyFlags(c), checkLostValues(c, p.line)); err != nil {
				return err
			}
			p.began = true
			return checkPaths(c, arguments)
		},
	}
	root.AddCommand(manCommand())
	flags := root.PersistentFlags()
	flags.StringVarP(&p.format, "output", "o", "", "output format: table, json or yaml; csv for query and shell (default: table on a terminal, else json)")
	flags.StringSliceVar(&p.addresses, "addr", nil, "addresses of nodes, tried in order (default: $"+environmentAddress+" or "+defaultAddress+")")
	flags.StringVar(&p.keyFile, "key-file", "", "file with the API key (default: the key in $"+environmentKey+", or the file in $"+environmentKeyFile+")")
	flags.StringVar(&p.caFile, "ca-file", "", "CA certificate of the nodes' HTTP certificates (default: $"+environmentCA+" or the system's)")
	flags.StringVar(&p.cell, "cell", "", "cell in which an operator's command runs, or a new tenant is created (default: that of the tenant, else of the node)")
	root.AddCommand(p.serveCommand(), p.devCommand(), p.data().queryCommand(), p.data().shellCommand(), p.mcpCommand(), p.cluster().clusterCommand(), p.cluster().upgradeCommand(),
		p.tenants().tenantCommand(), p.tenants().planCommand(), p.keys().keyCommand(), p.keys().oauthCommand(), p.benchCommand(), p.backups().migrateCommand(), p.audit().auditCommand(), p.hubs().hubCommand(), p.versionCommand())
	root.AddCommand(p.data().importCommand(), p.data().exportCommand(), p.data().changesCommand())
	root.AddCommand(p.doctor().doctorCommand(), p.doctor().debugCommand())
	root.AddCommand(p.backups().backupCommand(), p.cells().cellCommand())
	root.AddCommand(p.consoleCommand())
	superviseAll(root.Commands())
	root.SetIn(p.in)
	root.SetOut(p.out) // before the completion command is created, which keeps the writer
	root.SetErr(p.notes)
	addSuggestions(root)
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	completeHelp(root)
	return root
}

// printError writes an error and its hint to the notes.
func (p *program) printError(err error) {
	fmt.Fprintf(p.notes, "nexus: %v\n", err)
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		if problem.Hint != "" {
			fmt.Fprintf(p.notes, "  hint: %s\n", problem.Hint)
		}
		if problem.Code == apierror.Internal && problem.Instance != "" {
			fmt.Fprintf(p.notes, "  request: %s\n", strings.TrimPrefix(problem.Instance, "urn:nexus:request:"))
		}
	}
}

// exitCode returns the exit code for an error.
func (p *program) exitCode(err error) int {
	var (
		usageErr    *usageError
		settings    *config.Error
		problem     *client.Problem
		unreachable *client.Unreachable
		interrupted *client.Interrupted
		partly      *partlyDone
		verdict     *unwell
	)
	switch {
	case !p.began, errors.As(err, &usageErr), errors.As(err, &settings):
		return apierror.ExitUsage
	case errors.As(err, &verdict):
		return verdict.exit
	case errors.As(err, &partly):
		return apierror.ExitPartlyDone
	case errors.As(err, &problem):
		return problem.Exit()
	case errors.As(err, &unreachable):
		return apierror.ExitUnavailable
	case errors.As(err, &interrupted):
		return apierror.UnknownOutcome.Traits().Exit
	}
	return apierror.ExitFailure
}

// partlyDone says that only part of a command's work was done.
type partlyDone struct{ what string }

// Error implements error.
func (e *partlyDone) Error() string { return e.what }

// printer returns the printer for the command's output.
func (p *program) printer() *output.Printer {
	terminal := isTerminal(p.out)
	format := p.format
	if format == "" {
		format = output.FormatJSON
		if terminal {
			format = output.FormatTable
		}
	}
	return &output.Printer{Out: p.out, Notes: p.notes, Format: format, Color: terminal && os.Getenv("NO_COLOR") == ""}
}

func isTerminal(w any) bool {
	file, ok := w.(*os.File)
	return ok && term.IsTerminal(int(file.Fd()))
}

// client returns a client with the settings of flags and environment.
func (p *program) client() (*client.Client, error) {
	addresses := p.addresses
	if len(addresses) == 0 {
		for address := range strings.SplitSeq(os.Getenv(environmentAddress), ",") {
			address = strings.TrimSpace(address)
			if address != "" {
				addresses = append(addresses, address)
			}
		}
	}
	if len(addresses) == 0 {
		addresses = []string{defaultAddress}
	}
	given, keyIsSet := os.LookupEnv(environmentKey)
	key := tenancy.NewSecret(strings.TrimSpace(given))
	keyFile := p.keyFile
	if keyFile == "" && key.Reveal() == "" {
		keyFile = os.Getenv(environmentKeyFile)
		if keyFile != "" && keyIsSet { // the file may have the key of another tenant
			return nil, usage("%s is empty: give it a value, or unset it to use %s", environmentKey, environmentKeyFile)
		}
	}
	if keyFile != "" {
		var err error
		if key, err = provision.ReadKey(keyFile); err != nil {
			return nil, usage("%s", err)
		}
	}
	if err := input.CheckLocalPath(os.Getenv(environmentCA)); err != nil && p.caFile == "" {
		return nil, usage("%s: %s", environmentCA, err)
	}
	made, err := client.New(client.Options{Addresses: addresses, Key: key, CAFile: cmp.Or(p.caFile, os.Getenv(environmentCA)), Patience: retryTime})
	if err != nil {
		return nil, usage("%s", err)
	}
	if p.cell != "" {
		made = made.InCell(p.cell)
	}
	return made, nil
}
